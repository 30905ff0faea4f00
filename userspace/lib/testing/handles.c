// SPDX-License-Identifier: LGPL-2.1-only
/* The functions of libpaxos.h: they take the backend's lock, and force unknown outcomes. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "backend.h"

static struct member *orphans;	/* their group was destroyed */

static void on_apply(void *user, const void *value, size_t length, void *request)
{
	struct member *member = member_running();

	member->options.apply(user, value, length, request == member ? NULL : request);
}

static void on_done(void *user, void *request, int error, const char *message)
{
	struct member *member = member_running();

	if (request == &member->job) {
		member->job = JOB_NONE;
		member->job_error = error;
		member->paxos->outcome = 0;
	} else if (request != member && member->options.done) {
		member->options.done(user, request, error, message);
	}
}

static int add_member(struct paxos *paxos, const char *name)
{
	struct member *member = calloc(1, sizeof(*member)), **at = &backend->members;
	bool misnamed;

	if (!member) {
		machine_fail(paxos, -ENOMEM, "out of memory");
		return machine_refuse(paxos, -ENOMEM, "out of memory");
	}
	member->paxos = paxos;
	member->node = embedder_node(name, &misnamed);
	member->options = paxos->options;
	paxos->options.apply = paxos->options.apply ? on_apply : NULL;
	paxos->options.done = on_done;
	while (*at && (*at)->node <= member->node)
		at = &(*at)->next;
	member->next = *at;
	*at = member;
	return 0;
}

int paxos_open(struct paxos **paxos, const struct paxos_options *options)
{
	backend_lock();
	return backend_unlock(real_open(paxos, options) ?: add_member(*paxos, options->group));
}

static struct member **find_member(const struct paxos *paxos)
{
	struct member **at = backend ? &backend->members : &orphans;

	while (*at && (*at)->paxos != paxos)
		at = &(*at)->next;
	if (!*at)
		for (at = &orphans; *at && (*at)->paxos != paxos;)
			at = &(*at)->next;
	return at;
}

struct member *member_of(const struct paxos *paxos)
{
	return *find_member(paxos);
}

void members_orphan(void)
{
	while (backend->members) {
		struct member *member = backend->members;

		machine_fail(member->paxos, -ESHUTDOWN, "the test group was destroyed");
		backend->members = member->next;
		member->next = orphans;
		orphans = member;
	}
}

void paxos_close(struct paxos *paxos)
{
	struct member **at, *member;

	backend_lock();
	at = find_member(paxos);
	member = *at;
	if (member) {
		*at = member->next;
		if (member->job == JOB_SAMPLE_PENDING && member->file >= 0)
			close(member->file);
		waiters_clear(&member->unknown);
		free(member);
	}
	real_close(paxos);
	backend_unlock(0);
}

/*
 * Nothing is applied during the save of paxos_test_trim(), which hides a background save that does
 * not capture its state.  Such a program therefore saves again as the next value arrives.
 */
static void overlap_save(struct member *member)
{
	struct paxos *paxos = member->paxos;

	if (!member->overlaps || !machine_serves(paxos) || member->job ||
	    paxos->replica.applied >= member->node->delivered)
		return;
	member->overlaps = false;
	save_begin(paxos);
}

void member_prepare(struct member *member)
{
	struct paxos *paxos = member->paxos;

	paxos->processing = true;
	waiters_complete(paxos, &member->unknown, 0, -ETIMEDOUT, "the test has forced this");
	if (member->job == JOB_SAMPLE && !paxos->fatal && paxos->save.phase == SAVE_IDLE)
		sample_begin(member);
	overlap_save(member);
	paxos->processing = false;
}

/* A value that is to be applied becomes a request of the backend, so apply() gets no pointer. */
static int submit(struct paxos *paxos, const void *value, size_t length, void *request)
{
	struct member *member = paxos->fatal || !backend_usable() ? NULL : member_of(paxos);
	struct test_node *node = member ? &backend->node[member->node - group.node] : NULL;
	struct waiters forced = { 0 };
	int error;

	if (member && !member_running())
		backend->submitted++;
	if (!node || !node->unknown || length > PAXOS_SUBMIT_MAX ||
	    (length && !value) || paxos->pending + 1 >= PAXOS_PENDING_MAX)
		return real_submit(paxos, value, length, request);
	if (waiters_add(&forced, request, 0))
		return machine_refuse(paxos, -ENOMEM, "out of memory");
	error = node->applied ? real_submit(paxos, value, length, member) : 0;
	if (error) {
		waiters_clear(&forced);
		return error;
	}
	node->unknown = false;
	waiters_move(&forced, &member->unknown);
	paxos->pending++;
	session_wake(paxos->session);
	return 0;
}

int paxos_submit(struct paxos *paxos, const void *value, size_t length, void *request)
{
	backend_lock();
	return backend_unlock(submit(paxos, value, length, request));
}

int paxos_wait(struct paxos *paxos)
{
	struct member *member;
	int error;

	backend_lock();
	error = real_wait(paxos);
	member = member_of(paxos);
	if (member && member->missed && !paxos->processing) {
		if (error != -ETIMEDOUT)
			error = machine_refuse(paxos, member->missed, "%s", member->missed_text);
		member->missed = 0;
	}
	return backend_unlock(error);
}

int paxos_saved(struct paxos *paxos, int error)
{
	struct member *member;

	backend_lock();
	member = member_of(paxos);
	if (member && member->job == JOB_SNAPSHOT && paxos->save.phase == SAVE_WRITING)
		member->overlaps = true;
	if (!member || member->job != JOB_SAMPLE_PENDING)
		return backend_unlock(real_saved(paxos, error));
	sample_end(member, error);
	return backend_unlock(0);
}

int paxos_process(struct paxos *paxos, int timeout_ms)
{
	struct member *member;

	backend_lock();
	member = member_of(paxos);
	/* In a real group, this call would have completed those requests. */
	if (member && !member_offered(member))
		member->missed = 0;
	return backend_unlock(real_process(paxos, timeout_ms));
}

void paxos_abort(struct paxos *paxos, const char *reason)
{
	backend_lock();
	real_abort(paxos, reason);
	backend_unlock(0);
}

int paxos_read(struct paxos *paxos, void *request)
{
	backend_lock();
	return backend_unlock(real_read(paxos, request));
}

int paxos_snapshot(struct paxos *paxos, void *request)
{
	backend_lock();
	return backend_unlock(real_snapshot(paxos, request));
}

int paxos_import(struct paxos *paxos, int fd, void *request)
{
	backend_lock();
	return backend_unlock(real_import(paxos, fd, request));
}

int paxos_info(struct paxos *paxos, struct paxos_info *info)
{
	backend_lock();
	return backend_unlock(real_info(paxos, info));
}

int paxos_fd(struct paxos *paxos)
{
	backend_lock();
	return backend_unlock(real_fd(paxos));
}
