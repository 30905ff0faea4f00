/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The operating system, as the library sees it.  The Makefile redirects the library's calls of
 * each NAME in ../intercepted to system_NAME(), which counts resources and injects faults.
 */
#ifndef MODEL_SYSTEM_H
#define MODEL_SYSTEM_H

#include "disk.h"

struct process {
	struct node *node;
	struct disk disk;

	unsigned int fail_memory, fail_files;	/* per mille */
	bool injected;		/* a call has failed for one of these reasons */
	/*
	 * The process dies in the middle of a library call when this many file operations and
	 * kernel requests have been attempted.  The call continues, but has no more effects.
	 */
	unsigned int fuse;
	bool dead;
	uint64_t read_us;	/* the time that pread() takes */
	uint64_t ahead_us;	/* the error of the wall clock */

	size_t memory, peak_memory;
	int descriptors;
	uint64_t written;	/* bytes, by the library itself */
	unsigned int overflows;	/* writes that did not fit on the disk */
	int timer;
	uint64_t timer_us;	/* 0: not armed */
};

/* The process on whose behalf the library runs. */
extern struct process *process;

/* Burns the fuse. */
bool system_alive(void);
/* How many of @size bytes at @offset of a file fit on the disk.  Sets errno unless all do. */
size_t system_fitting(int fd, size_t size, off_t offset);
/* Makes the timer's descriptor readable if it has expired. */
void system_run_timer(void);
void *system_calloc(size_t count, size_t size);
void system_free(void *memory);

#endif
