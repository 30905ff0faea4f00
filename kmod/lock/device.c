// SPDX-License-Identifier: GPL-2.0
/*
 * /dev/paxos-lock, and the initialization and exit of paxos_lock.ko.  The uapi header documents the
 * ioctls.
 *
 * Each open descriptor has a struct client.  The file operations run in the calling process, and
 * the client's mutex serializes its ioctls.
 */
#include <linux/capability.h>
#include <linux/miscdevice.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/slab.h>
#include <linux/uaccess.h>
#include <net/net_namespace.h>
#include <paxos/version.h>

#include "holder.h"

/* An open descriptor.  @space and @holder are set at most once. */
struct client {
	struct mutex mutex;		/* serializes its ioctls */
	struct lock_space *space;
	struct lock_holder *holder;
	u64 listed;			/* machine.changes at the last PAXOS_LOCK_LIST */
};

static int select_group(struct client *client, struct paxos_group *group, struct net *net)
{
	struct lock_space *space;

	if (client->space)
		return -EALREADY;
	if (!paxos_group_permits(group, net))
		return -EPERM;
	space = lock_space_get(group);
	if (!space)
		return -ENXIO;
	/* Pairs with device_poll(). */
	smp_store_release(&client->space, space);
	return 0;
}

static int group_ioctl(struct client *client, unsigned int cmd, const void __user *user)
{
	struct net *net = current->nsproxy->net_ns;
	struct paxos_lock_group args;
	struct paxos_group *group;
	int err;

	if (copy_from_user(&args, user, sizeof(args)))
		return -EFAULT;
	if (!memchr(args.name, 0, sizeof(args.name)))
		return -EINVAL;
	if (cmd != PAXOS_LOCK_SELECT && !ns_capable(net->user_ns, CAP_NET_ADMIN))
		return -EPERM;
	if (cmd == PAXOS_LOCK_ATTACH)
		return lock_space_attach(net, args.name);
	group = paxos_group_get(net, args.name);
	if (!group)
		return -ENOENT;
	if (cmd == PAXOS_LOCK_DETACH)
		err = lock_space_detach(group);
	else
		err = select_group(client, group, net);
	paxos_group_put(group);
	return err;
}

static struct paxos_lock_detail describe_row(const struct lock_row *row, u64 now)
{
	const struct lock_request *request = &row->request;
	const struct lock_claim *claim = row->claim;
	struct paxos_lock_detail detail = {
		.entry.token = request->token,
		.entry.term_ms = request->term_ms,
		.entry.node = request->node,
		.entry.flags = (row->first ? PAXOS_LOCK_FIRST : 0) |
			       (request->challenge ? PAXOS_LOCK_CHALLENGED : 0) |
			       (lock_is_note(request) ? PAXOS_LOCK_NOTE : 0) |
			       (request->term_ms == LOCK_TERM_ADMIN_NOTE ? PAXOS_LOCK_ADMIN : 0),
		.age_ms = now - row->appended,
	};

	memcpy(detail.entry.name, request->name, sizeof(detail.entry.name));
	if (claim) {
		const struct lock_holder *holder = container_of(claim, struct lock_holder, claim);

		detail.pid = pid_vnr(holder->requester);
		if (claim->deadline > now && !lock_fence_has_fired(&holder->fence))
			detail.left_ms = claim->deadline - now;
	}
	return detail;
}

/* Each of the @entries is the first @size bytes of a struct paxos_lock_detail. */
static void copy_table(struct client *client, struct paxos_lock_table *table, u8 *entries,
		       size_t size)
{
	bool with_notes = size == sizeof(struct paxos_lock_detail);
	struct lock_space *space = client->space;
	const struct lock_machine *m = &space->machine;
	const struct lock_row *row;
	u64 now;

	table->count = 0;
	spin_lock(&space->lock);
	now = lock_now_ms();
	for (row = m->row; row < m->row + m->count && !m->restoring; row++) {
		if (lock_is_note(&row->request) && !with_notes)
			continue;
		if (table->count < table->capacity) {
			struct paxos_lock_detail detail = describe_row(row, now);

			memcpy(entries + table->count * size, &detail, size);
		}
		table->count++;
	}
	table->slot = m->slot;
	table->node = m->node;
	table->health = m->halted ?: m->restoring ? PAXOS_LOCK_RESTORING : space->health;
	table->counters = m->counters;
	client->listed = m->changes;
	spin_unlock(&space->lock);
	memcpy(table->cluster, space->cluster, sizeof(table->cluster));
	table->lease_min_ms = lock_lease_min_ms(space->election_ms);
	table->counters.fenced = atomic64_read(&space->fences.fenced);
	table->counters.overdue = atomic64_read(&space->fences.overdue);
	table->counters.sweep_max_us = lock_fence_sweep_max_us();
}

static int list_ioctl(struct client *client, void __user *user, size_t size)
{
	struct paxos_lock_table table;
	u8 *entries;
	int err = 0;

	if (copy_from_user(&table, user, sizeof(table)))
		return -EFAULT;
	entries = kvmalloc_array(min_t(u32, table.capacity, LOCK_REQUESTS), size,
				 GFP_KERNEL_ACCOUNT);
	if (!entries)
		return -ENOMEM;
	copy_table(client, &table, entries, size);
	if (copy_to_user(u64_to_user_ptr(table.entries), entries,
			 min(table.count, table.capacity) * size) ||
	    copy_to_user(user, &table, sizeof(table)))
		err = -EFAULT;
	kvfree(entries);
	return err;
}

/* A descriptor can be passed to another process, so check the caller's permission again. */
static bool may_acquire(const struct lock_space *space)
{
	struct net *net = current->nsproxy->net_ns;
	struct paxos_group *group = paxos_group_get(net, space->name);
	bool permitted = group == space->group && paxos_group_permits(group, net);

	paxos_group_put(group);
	return permitted;
}

static int acquire_ioctl(struct client *client, const void __user *user)
{
	struct paxos_lock_acquire args;
	struct lock_holder *holder;
	int fd;

	if (client->holder)
		return -EALREADY;
	if (copy_from_user(&args, user, sizeof(args)))
		return -EFAULT;
	if (!may_acquire(client->space))
		/* A race with the halt only chooses between two errors. */
		return data_race(client->space->machine.halted) ? -ESHUTDOWN : -EPERM;
	fd = lock_holder_add(client->space, &args, &holder);
	if (fd < 0)
		return fd;
	/* Pairs with device_poll(). */
	smp_store_release(&client->holder, holder);
	/* Another thread may be polling, and the request may be decided already. */
	wake_up_all(&client->space->wait);
	return fd;
}

static int status_ioctl(struct client *client, void __user *user)
{
	struct paxos_lock_status answer;

	if (!client->holder)
		return -ENOENT;
	answer = lock_holder_status(client->holder);
	return copy_to_user(user, &answer, sizeof(answer)) ? -EFAULT : 0;
}

static int signal_lineage(struct lock_holder *holder, u32 signal)
{
	return lock_lineage_signal(&holder->fence.lineage, signal);
}

/* An ioctl that passes one number to the descriptor's request. */
static int holder_ioctl(struct client *client, const u32 __user *user,
			int (*call)(struct lock_holder *holder, u32 number))
{
	u32 number;

	if (!client->space)
		return -EBADFD;
	if (get_user(number, user))
		return -EFAULT;
	return client->holder ? call(client->holder, number) : -ENOENT;
}

static long dispatch_ioctl(struct client *client, unsigned int cmd, void __user *user)
{
	switch (cmd) {
	case PAXOS_LOCK_ATTACH:
	case PAXOS_LOCK_DETACH:
	case PAXOS_LOCK_SELECT:
		return group_ioctl(client, cmd, user);
	case PAXOS_LOCK_LIST:
		return client->space ? list_ioctl(client, user, sizeof(struct paxos_lock_entry)) :
				       -EBADFD;
	case PAXOS_LOCK_DESCRIBE:
		return client->space ? list_ioctl(client, user, sizeof(struct paxos_lock_detail)) :
				       -EBADFD;
	case PAXOS_LOCK_LINGER:
		return holder_ioctl(client, user, lock_holder_linger);
	case PAXOS_LOCK_SIGNAL:
		return holder_ioctl(client, user, signal_lineage);
	case PAXOS_LOCK_FEED:
		return holder_ioctl(client, user, lock_holder_feed);
	case PAXOS_LOCK_NETDEV:
		return holder_ioctl(client, user, lock_holder_add_netdev);
	case PAXOS_LOCK_ACQUIRE:
		return client->space ? acquire_ioctl(client, user) : -EBADFD;
	case PAXOS_LOCK_STATUS:
		return client->space ? status_ioctl(client, user) : -EBADFD;
	}
	return -ENOTTY;
}

static long device_ioctl(struct file *file, unsigned int cmd, unsigned long arg)
{
	struct client *client = file->private_data;
	long result;

	if (mutex_lock_killable(&client->mutex))
		return -EINTR;
	result = dispatch_ioctl(client, cmd, (void __user *)arg);
	mutex_unlock(&client->mutex);
	return result;
}

static __poll_t device_poll(struct file *file, poll_table *wait)
{
	struct client *client = file->private_data;
	/* Pairs with select_group(). */
	struct lock_space *space = smp_load_acquire(&client->space);
	struct lock_holder *holder;
	__poll_t events = 0;

	if (!space)
		return EPOLLERR;
	poll_wait(file, &space->wait, wait);
	/* Pairs with acquire_ioctl(). */
	holder = smp_load_acquire(&client->holder);
	spin_lock(&space->lock);
	if (holder && poll_requested_events(wait) & EPOLLPRI)
		lock_space_collect(space, &holder->claim);
	if (client->listed != space->machine.changes)
		events |= EPOLLIN | EPOLLRDNORM;
	if (holder && !lock_claim_waits(&holder->claim))
		events |= EPOLLPRI;
	if (holder && holder->fence.lineage.id && !lock_lineage_is_alive(&holder->fence.lineage))
		events |= EPOLLRDHUP;
	spin_unlock(&space->lock);
	return events;
}

static int device_open(struct inode *inode, struct file *file)
{
	struct client *client = kzalloc(sizeof(*client), GFP_KERNEL_ACCOUNT);

	if (!client)
		return -ENOMEM;
	mutex_init(&client->mutex);
	client->listed = U64_MAX;
	file->private_data = client;
	return nonseekable_open(inode, file);
}

static int device_release(struct inode *inode, struct file *file)
{
	struct client *client = file->private_data;

	if (client->holder)
		lock_holder_put(client->holder);
	if (client->space)
		lock_space_put(client->space);
	kfree(client);
	return 0;
}

static const struct file_operations device_operations = {
	.owner = THIS_MODULE,
	.open = device_open,
	.release = device_release,
	.poll = device_poll,
	.unlocked_ioctl = device_ioctl,
	.compat_ioctl = compat_ptr_ioctl,
};

/* Permissions are checked for each group, so any user may open the device. */
static struct miscdevice device = {
	.minor = MISC_DYNAMIC_MINOR,
	.name = "paxos-lock",
	.fops = &device_operations,
	.mode = 0666,
};

static int __init paxos_lock_init(void)
{
	int err = lock_fence_init();

	if (err)
		return err;
	err = lock_space_init();
	if (err)
		goto exit_fence;
	err = misc_register(&device);
	if (!err)
		return 0;
	lock_space_exit();
exit_fence:
	lock_fence_exit();
	return err;
}
module_init(paxos_lock_init);

/* Attached groups and open descriptors pin the module, so only work items can be left. */
static void __exit paxos_lock_exit(void)
{
	misc_deregister(&device);
	lock_space_exit();
	lock_fence_exit();
}
module_exit(paxos_lock_exit);

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Cluster-wide locks that the kernel enforces");
MODULE_VERSION(PAXOS_VERSION);
