// SPDX-License-Identifier: LGPL-2.1-only
/* The handlers of fork(), and the list of descriptors that they take from the child. */
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "fork.h"

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;	/* protects the list */
static struct unshared *first;
static unsigned int depth;

static void lock(void)
{
	pthread_mutex_lock(&mutex);
}

static void unlock(void)
{
	pthread_mutex_unlock(&mutex);
}

static void unlink_entry(struct unshared *entry)
{
	*entry->link = entry->next;
	if (entry->next)
		entry->next->link = entry->link;
	entry->link = NULL;
}

/*
 * The numbers stay in use, so that a stale copy of one cannot refer to another file.  The
 * replacement is readable, so an event loop calls the library and gets its error.
 */
static void enter_child(void)
{
	int saved = errno, inert = first ? eventfd(1, EFD_CLOEXEC | EFD_NONBLOCK) : -1;

	depth++;
	for (; first; unlink_entry(first))
		if (inert < 0 || dup3(inert, first->fd, O_CLOEXEC) < 0)
			close(first->fd);
	if (inert >= 0)
		close(inert);
	unlock();
	errno = saved;
}

static void __attribute__((constructor)) watch_forks(void)
{
	pthread_atfork(lock, unlock, enter_child);
}

void unshared_add(struct unshared *entry, int fd)
{
	if (fd < 0)
		return;
	lock();
	*entry = (struct unshared){ .next = first, .link = &first, .fd = fd };
	if (first)
		first->link = &entry->next;
	first = entry;
	unlock();
}

void unshared_remove(struct unshared *entry)
{
	lock();
	if (entry->link)
		unlink_entry(entry);
	unlock();
}

unsigned int fork_depth(void)
{
	return depth;
}
