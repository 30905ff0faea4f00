// SPDX-License-Identifier: GPL-2.0
/*
 * Resume: a virtual machine that is set back to an image of its memory, or cloned from one.
 *
 * Its node has the session of one that ran on after the image was made.  It would seal with nonces
 * that were used, vote without knowing what it has promised since (rule 7), and write over that in
 * the journal.  So it stops as soon as the kernel hears of another VM generation ID.  Started anew
 * it has another session, and peers see whether its disk was set back, too (rule 10).
 *
 * A kernel without CONFIG_VMGENID never hears of it.
 */
#include <linux/random.h>

#include "../disk/journal.h"
#include "../group.h"

/* It prints nothing: a console is slow, and the other groups run until it is their turn. */
static int on_vm_fork(struct notifier_block *notifier, unsigned long action, void *data)
{
	struct paxos_group *group = container_of(notifier, struct paxos_group, resume.notifier);

	WRITE_ONCE(group->resume.resumed, true);
	paxos_journal_disown(group->journal);
	paxos_engine_wake(group);
	return NOTIFY_OK;
}

/* Before anything of the group's journal is read.  Process context. */
void paxos_resume_watch(struct paxos_group *group)
{
	group->resume.notifier.notifier_call = on_vm_fork;
	/* It fails for one that is registered already, and for nothing else. */
	WARN_ON_ONCE(register_random_vmfork_notifier(&group->resume.notifier));
}

/* Before the journal is closed.  Process context. */
void paxos_resume_unwatch(struct paxos_group *group)
{
	unregister_random_vmfork_notifier(&group->resume.notifier);
}
