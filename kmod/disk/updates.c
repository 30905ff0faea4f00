// SPDX-License-Identifier: GPL-2.0
/*
 * Superblock updates of a running node that leave the start of the journal unchanged: its state,
 * its log format, and the claims, applications and profiles.  marks.c makes the other updates.
 *
 * One work item at a time writes the superblocks (engine/diskwork.c).
 */
#include <linux/string.h>

#include "private.h"

/**
 * paxos_journal_forget() - record permanently that this node has lost durable state (rule 7)
 * @journal: open journal
 *
 * Process context, one caller at a time; sleeps.
 *
 * Return: 0 when all superblock copies hold PAXOS_SUPER_FORGOTTEN, or a negative error, in which
 * case the journal has failed.
 */
int paxos_journal_forget(struct paxos_journal *journal)
{
	struct paxos_super *draft;
	int err;

	if (journal->supers.now.state == PAXOS_SUPER_FORGOTTEN)
		return 0;
	draft = paxos_supers_draft(&journal->supers);
	draft->state = PAXOS_SUPER_FORGOTTEN;
	err = paxos_supers_commit(&journal->supers);
	if (err)
		paxos_journal_fail(journal, err);
	return err;
}

/**
 * paxos_journal_set_format() - raise the disk's version to a new log format
 * @journal: open journal
 * @log_format: the log format version that the journal is about to use
 *
 * Modules without @log_format then refuse the disk.  Otherwise they could misread the new records.
 * Process context, one caller at a time; sleeps.
 *
 * Return: 0 when all superblock copies have at least this version, or a negative error, in which
 * case the journal has failed.
 */
int paxos_journal_set_format(struct paxos_journal *journal, u32 log_format)
{
	int err;

	if (paxos_journal_has_format(journal, log_format))
		return 0;
	paxos_supers_draft(&journal->supers)->version = cpu_to_le32(log_format);
	err = paxos_supers_commit(&journal->supers);
	if (err)
		paxos_journal_fail(journal, err);
	else if (journal->wake)
		journal->wake(journal->wake_data);
	return err;
}

static int commit_draft(struct paxos_journal *journal)
{
	int err = paxos_journal_error(journal) ?: paxos_supers_commit(&journal->supers);

	if (err)
		paxos_journal_fail(journal, err);
	return err;
}

/**
 * paxos_journal_set_claims() - replace the applications' claims on the log
 * @journal: replayed journal
 * @claims: array of PAXOS_DISK_CLAIMS claims
 *
 * Needs no space in the ring.  Process context, one caller at a time; sleeps.
 *
 * Return: 0 when all superblock copies hold the claims, or a negative error, in which case the
 * journal has failed.
 */
int paxos_journal_set_claims(struct paxos_journal *journal, const struct paxos_super_claim *claims)
{
	struct paxos_super *draft = paxos_supers_draft(&journal->supers);

	memcpy(draft->claim, claims, sizeof(draft->claim));
	return commit_draft(journal);
}

/* As paxos_journal_set_claims(), for the mask of the peers' applications, if that has changed. */
int paxos_journal_set_applications(struct paxos_journal *journal, u64 applications)
{
	if (le64_to_cpu(journal->supers.now.applications) == applications)
		return 0;
	paxos_supers_draft(&journal->supers)->applications = cpu_to_le64(applications);
	return commit_draft(journal);
}

/* The same for the @list of PAXOS_PROFILES profiles. */
int paxos_journal_set_profiles(struct paxos_journal *journal, const struct paxos_profile *list)
{
	size_t size = sizeof(journal->supers.now.profile);

	if (!memcmp(journal->supers.now.profile, list, size))
		return 0;
	memcpy(paxos_supers_draft(&journal->supers)->profile, list, size);
	return commit_draft(journal);
}

/* No lock is needed: supers.now is durable in all copies, and its version only increases. */
bool paxos_journal_has_format(const struct paxos_journal *journal, u32 log_format)
{
	return le32_to_cpu(READ_ONCE(journal->supers.now.version)) >= log_format;
}
