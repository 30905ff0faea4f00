// SPDX-License-Identifier: GPL-2.0
/*
 * Storage that stands on a group: a disk whose writes are proposals.
 *
 *	insmod paxos_storage.ko
 *	echo kv >/sys/module/paxos_storage/parameters/group
 *
 * Written to in the network namespace of each node.  There the log is followed, and trimmed;
 * the first has the disk besides, /dev/paxos0.  What is written to it is done when it was
 * chosen.  Nobody keeps it, and what is read is zeros: this is about memory, which the page
 * cache gets back only when the group has done its part.
 */
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/blk-mq.h>
#include <linux/blkdev.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <linux/sizes.h>

#define NODES_MAX	7
#define DEPTH		128		/* values in flight */
#define DISK_SIZE	SZ_1G
#define TRIM_SLOTS	1024		/* between two trims */
#define AGAIN_MS	50		/* until what was refused is proposed again */

struct node {
	struct paxos_group *group;
	struct paxos_user user;
	struct paxos_learner learner;
};

static bool reserves = true;
module_param(reserves, bool, 0444);
MODULE_PARM_DESC(reserves, "say that storage stands on the group; else writes may never end");

static struct node nodes[NODES_MAX];
static unsigned int count;
static struct blk_mq_tag_set tags;
static struct gendisk *disk;

/* What is not trimmed is offered again, and so is tried again. */
static int learn_value(void *ctx, const struct paxos_learned *learned)
{
	struct node *node = ctx;

	if (learned->slot % TRIM_SLOTS)
		return 0;
	return paxos_trim(node->group, learned->slot) ? -EAGAIN : 0;
}

static int learn_trimmed(void *ctx, u64 first)
{
	return 0;
}

static void learn_stopped(void *ctx, int err)
{
	pr_info("a learner ended: error %d\n", err);
}

static const struct paxos_learner_ops learner_ops = {
	.value = learn_value,
	.trimmed = learn_trimmed,
	.stopped = learn_stopped,
};

/* The same bytes to the same place may be chosen twice. */
static void proposed(void *ctx, int err, u64 slot)
{
	struct request *rq = ctx;
	struct request_queue *queue = rq->q;

	if (!err || err == -ESHUTDOWN) {
		blk_mq_end_request(rq, errno_to_blk_status(err));
		return;
	}
	blk_mq_requeue_request(rq, false);
	blk_mq_delay_kick_requeue_list(queue, AGAIN_MS);
}

/* Requests are of one page at most: see disk_new(). */
static blk_status_t queue_rq(struct blk_mq_hw_ctx *context, const struct blk_mq_queue_data *data)
{
	struct request *rq = data->rq;
	struct bio_vec page = req_bvec(rq);
	struct paxos_proposal proposal = { .length = page.bv_len, .owner = THIS_MODULE };
	int err;

	blk_mq_start_request(rq);
	if (req_op(rq) == REQ_OP_READ) {
		memzero_bvec(&page);
		blk_mq_end_request(rq, BLK_STS_OK);
		return BLK_STS_OK;
	}
	if (req_op(rq) != REQ_OP_WRITE)
		return BLK_STS_NOTSUPP;
	proposal.value = bvec_kmap_local(&page);
	err = paxos_propose_async(nodes[0].group, &proposal, GFP_NOWAIT | __GFP_MEMALLOC, proposed,
				  rq);
	kunmap_local(proposal.value);
	if (err == -ENOMEM || err == -ENOBUFS)
		return BLK_STS_RESOURCE;
	return errno_to_blk_status(err);
}

static const struct blk_mq_ops queue_ops = { .queue_rq = queue_rq };
static const struct block_device_operations disk_ops = { .owner = THIS_MODULE };

static struct gendisk *disk_new(void)
{
	/* Later kernels want a disk's limits when it is made. */
#ifdef BLK_FEAT_WRITE_CACHE
	struct queue_limits limits = {
		.logical_block_size = SZ_4K,
		.max_hw_sectors = SZ_4K >> SECTOR_SHIFT,
	};

	return blk_mq_alloc_disk(&tags, &limits, NULL);
#else
	struct gendisk *made = blk_mq_alloc_disk(&tags, NULL);

	if (!IS_ERR(made)) {
		blk_queue_logical_block_size(made->queue, SZ_4K);
		blk_queue_max_hw_sectors(made->queue, SZ_4K >> SECTOR_SHIFT);
	}
	return made;
#endif
}

static int disk_begin(void)
{
	int err;

	tags = (struct blk_mq_tag_set) {
		.ops = &queue_ops,
		.nr_hw_queues = 1,
		.queue_depth = DEPTH,
		.numa_node = NUMA_NO_NODE,
	};
	err = blk_mq_alloc_tag_set(&tags);
	if (err)
		return err;
	disk = disk_new();
	if (IS_ERR(disk)) {
		err = PTR_ERR(disk);
		goto free_tags;
	}
	disk->fops = &disk_ops;
	strscpy(disk->disk_name, "paxos0", sizeof(disk->disk_name));
	set_capacity(disk, DISK_SIZE >> SECTOR_SHIFT);
	err = add_disk(disk);
	if (!err)
		return 0;
	put_disk(disk);
free_tags:
	disk = NULL;
	blk_mq_free_tag_set(&tags);
	return err;
}

static void disk_end(void)
{
	del_gendisk(disk);
	put_disk(disk);
	blk_mq_free_tag_set(&tags);
}

static void leave(struct node *node)
{
	paxos_learn_stop(&node->learner);
	paxos_group_unpin(node->group, &node->user);
	paxos_group_put(node->group);
}

/* Module parameters are set one at a time. */
static int set_group(const char *name, const struct kernel_param *param)
{
	struct node *node = &nodes[count];
	char word[PAXOS_NAME_MAX + 2];
	int err;

	if (count == NODES_MAX)
		return -ENOSPC;
	strscpy(word, name, sizeof(word));
	node->group = paxos_group_get(current->nsproxy->net_ns, strim(word));
	if (!node->group)
		return -ENOENT;
	node->user = (struct paxos_user) { .name = KBUILD_MODNAME, .storage = reserves };
	node->learner = (struct paxos_learner) { .ops = &learner_ops, .ctx = node };
	err = paxos_group_pin(node->group, &node->user);
	if (err)
		goto put;
	err = paxos_learn_start(node->group, 1, &node->learner);
	if (err)
		goto unpin;
	err = disk ? 0 : disk_begin();
	if (err)
		leave(node);
	else
		count++;
	return err;
unpin:
	paxos_group_unpin(node->group, &node->user);
put:
	paxos_group_put(node->group);
	return err;
}

static const struct kernel_param_ops group_ops = { .set = set_group };
module_param_cb(group, &group_ops, NULL, 0200);
MODULE_PARM_DESC(group, "stand on this group, in the writer's namespace");

static int __init storage_begin(void)
{
	return 0;
}

static void __exit storage_end(void)
{
	if (disk)
		disk_end();
	while (count)
		leave(&nodes[--count]);
}

module_init(storage_begin);
module_exit(storage_end);
MODULE_DESCRIPTION("Test of paxos.ko: a disk whose writes are proposals");
MODULE_LICENSE("GPL");
