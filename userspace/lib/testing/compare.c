// SPDX-License-Identifier: LGPL-2.1-only
/*
 * Compares the states of the handles, by their digests or else by what they save.  The saved data
 * goes to a scratch file, so that a check does not change what a later restart finds.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <xxhash.h>

#include "backend.h"

#define SAMPLES_SHOWN 16
#define STATE "/state"

static enum sample_method method_of(const struct member *member)
{
	const struct paxos_options *options = &member->options;

	if (!options->apply || !node_active(member->node))
		return SAMPLE_NONE;
	if (options->digest)
		return SAMPLE_DIGEST;
	return options->save || options->save_path ? SAMPLE_SAVE : SAMPLE_NONE;
}

static int sum_file(const char *path, uint64_t *sum)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK), error;
	unsigned char block[4096];
	ssize_t size;

	if (fd < 0)
		return -errno;
	while ((size = read(fd, block, sizeof(block))) > 0)
		*sum = XXH64(block, size, *sum);
	error = size ? -errno : 0;
	close(fd);
	return error;
}

void sample_end(struct member *member, int error)
{
	member->job_error = error > 0 ? -EIO : error ?: sum_file(member->path, &member->sample.sum);
	member->job = JOB_NONE;
	member->paxos->save.phase = SAVE_IDLE;
	session_wake(member->paxos->session);
	if (member->file >= 0)
		close(member->file);
	if (backend_usable())
		backend_remove(dirname(member->path));
}

/* The file has its own directory, because a database may create others next to it. */
static int create_file(struct member *member)
{
	member->file = -1;
	snprintf(member->path, sizeof(member->path) - sizeof(STATE), "%s/check-XXXXXX",
		 backend->root);
	if (!mkdtemp(member->path))
		return -errno;
	strcat(member->path, STATE);
	if (!member->options.save)
		return 0;
	member->file = open(member->path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	return member->file < 0 ? -errno : 0;
}

static void begin_save(struct member *member)
{
	const struct paxos_options *options = &member->options;
	int result;

	member->job_error = create_file(member);
	if (member->job_error)
		return;
	member->job = JOB_SAMPLE_PENDING;
	/* The library must neither begin a save of its own meanwhile, nor extend this one. */
	member->paxos->save.phase = SAVE_WRITING;
	member->paxos->save.following = false;
	result = options->save ? options->save(options->user, member->file) :
				 options->save_path(options->user, member->path);
	if (result != PAXOS_SAVE_LATER && member->job == JOB_SAMPLE_PENDING)
		sample_end(member, result);
}

void sample_begin(struct member *member)
{
	const struct paxos *paxos = member->paxos;
	struct sample *sample = &member->sample;
	int result;

	member->job = JOB_NONE;
	sample->slot = paxos->replica.applied;
	sample->restored = paxos->recovery.replay_id;
	if (sample->method == SAMPLE_SAVE) {
		begin_save(member);
		return;
	}
	result = member->options.digest(member->options.user, &sample->sum);
	member->job_error = result > 0 ? -EIO : result;
}

static int request_samples(void)
{
	for_each_member() {
		member->sample = (struct sample){
			.method = method_of(member),
			.node = member->node->id,
		};
		member->job_error = 0;
		if (member->sample.method)
			member->job = JOB_SAMPLE;
		session_wake(member->paxos->session);
	}
	return 0;
}

static bool comparable(const struct sample *a, const struct sample *b)
{
	return a->method && a->method == b->method && a->slot == b->slot;
}

/* Equal states get the same letter. */
static int refuse_difference(const struct sample *first)
{
	const struct sample *samples[SAMPLES_SHOWN];
	char letters[SAMPLES_SHOWN], next = 'A', text[SAMPLES_SHOWN * 64] = "";
	unsigned int count = 0;

	for_each_member()
		if (comparable(first, &member->sample) && count < SAMPLES_SHOWN - 1)
			samples[count++] = &member->sample;
	if (comparable(first, &backend->agreed))
		samples[count++] = &backend->agreed;
	for (unsigned int i = 0, same; i < count; i++) {
		size_t length = strlen(text);

		for (same = 0; samples[same]->sum != samples[i]->sum;)
			same++;
		letters[i] = same < i ? letters[same] : next++;
		snprintf(text + length, sizeof(text) - length, "%s node %u %s state %c%s",
			 i ? "," : ":", samples[i]->node,
			 samples[i] == &backend->agreed ? "earlier had" : "has", letters[i],
			 samples[i]->restored ? " (restored from a snapshot)" : "");
	}
	return backend_refuse(-EILSEQ, "the %s differ after slot %" PRIu64 "%s",
			      first->method == SAMPLE_DIGEST ? "digests" : "saved states",
			      first->slot, text);
}

static bool differ(const struct sample *a, const struct sample *b)
{
	return comparable(a, b) && a->sum != b->sum;
}

/* The last check takes part too, so that a restarted program is compared with its predecessor. */
static int compare_samples(void)
{
	unsigned int states = 0, pairs = 0;

	for_each_member() {
		if (member->job_error)
			return backend_refuse(member->job_error, "cannot read the state of node %u: %s",
					      member->node->id, strerror(-member->job_error));
		states += member->options.apply && node_active(member->node);
	}
	for_each_member() {
		if (differ(&member->sample, &backend->agreed))
			return refuse_difference(&member->sample);
		for (struct member *other = member->next; other; other = other->next) {
			pairs += comparable(&member->sample, &other->sample);
			if (differ(&member->sample, &other->sample))
				return refuse_difference(&member->sample);
		}
	}
	if (states > 1 && !pairs)
		return backend_refuse(-EOPNOTSUPP,
				      "cannot compare the states: all replicas need digest(), or all need save() and a directory");
	for_each_member()
		if (member->sample.method)
			backend->agreed = member->sample;
	return 0;
}

int paxos_test_check(struct paxos_test *test)
{
	backend_lock();
	return backend_unlock(backend_settle(test) ?: request_samples() ?: backend_settle(test) ?:
			      compare_samples());
}
