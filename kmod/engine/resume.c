// SPDX-License-Identifier: GPL-2.0
/*
 * Resume: stops a node whose virtual machine was restored or cloned from a memory snapshot.  This
 * file owns struct paxos_resume, and is driven by the kernel's vmfork notifier.
 *
 * The restored node has the same session as the node that kept running after the snapshot.  It
 * would reuse encryption nonces, vote without knowing the promises made since (rule 7), and
 * overwrite those promises in the journal.  It therefore stops as soon as the kernel detects a new
 * VM generation ID.  After a restart it has a new session, and its peers detect whether its disk
 * was rolled back too (rule 10).
 *
 * A kernel without CONFIG_VMGENID cannot detect a restore, and STATUS reports that.
 */
#include <linux/random.h>

#include "../compat.h"
#include "../disk/journal.h"
#include "../group.h"

/* This prints nothing: a console is slow, and other groups keep running until they are notified. */
static int on_vm_fork(struct notifier_block *notifier, unsigned long action, void *data)
{
	struct paxos_group *group = container_of(notifier, struct paxos_group, resume.notifier);

	WRITE_ONCE(group->resume.resumed, true);
	paxos_journal_disown(group->journal);
	paxos_engine_wake(group);
	return NOTIFY_OK;
}

/* Call this before the group's journal is first read.  Process context. */
void paxos_resume_watch(struct paxos_group *group)
{
	group->resume.notifier.notifier_call = on_vm_fork;
	/* This fails only if the notifier is registered already. */
	WARN_ON_ONCE(register_random_vmfork_notifier(&group->resume.notifier));
}

/* Call this before the journal is closed.  Process context. */
void paxos_resume_unwatch(struct paxos_group *group)
{
	unregister_random_vmfork_notifier(&group->resume.notifier);
}
