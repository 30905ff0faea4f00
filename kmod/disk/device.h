/* SPDX-License-Identifier: GPL-2.0 */
/* The exclusively opened block device, and synchronous I/O on it.  Private to the journal. */
#ifndef _PAXOS_DEVICE_H
#define _PAXOS_DEVICE_H

#include <linux/bio.h>
#include <linux/list.h>
#include <linux/mutex.h>
#include <linux/sizes.h>

#include "../compat.h"
#include "../core/format/superblock.h"

struct block_device;
struct file;
struct netlink_ext_ack;

/* The most unreadable blocks that one read tolerates.  More count as a device failure. */
#define PAXOS_DEVICE_BAD_MAX	8u

/* The maximum size of a synchronous bio in bytes, large enough for sequential throughput. */
#define PAXOS_DEVICE_CHUNK	SZ_1M

struct paxos_device {
	struct list_head node;		/* in the list of all devices in use */
	struct file *file;
	struct block_device *bdev;
	void (*writer)(void *data, struct bio *bio);	/* see paxos_journal_set_writer() */
	void *writer_data;
	u64 size;			/* bytes */
	bool disowned;			/* all writes fail with -ESTALE; never cleared */
	u64 transfer_us;		/* when @bio was submitted; 0: it is not in flight */
	struct mutex lock;		/* protects @bio and @vecs; serializes transfers */
	struct bio bio;
	struct bio_vec vecs[PAXOS_DEVICE_CHUNK / PAXOS_BLOCK_SIZE];
};

int paxos_device_open(struct paxos_device *device, int fd, struct netlink_ext_ack *extack);
void paxos_device_close(struct paxos_device *device);

size_t paxos_device_map(struct bio *bio, void *data, size_t bytes);
int paxos_device_read(struct paxos_device *device, u64 offset, void *data, size_t bytes);
int paxos_device_read_tolerant(struct paxos_device *device, u64 offset, void *data, size_t bytes);
int paxos_device_write(struct paxos_device *device, u64 offset, void *data, size_t bytes,
		       blk_opf_t flags);

#endif /* _PAXOS_DEVICE_H */
