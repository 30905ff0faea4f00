// SPDX-License-Identifier: GPL-2.0
/*
 * A cluster-wide blocklist of IPv4 addresses, in the network namespace of insmod.  Every host drops
 * TCP packets from a listed address, and lists any address that connects to its trap port.
 * Read /proc/net/blocklist for the list, and write +ADDRESS or -ADDRESS to change it.
 */
#include <linux/inet.h>
#include <linux/module.h>
#include <linux/netfilter_ipv4.h>
#include <linux/nsproxy.h>
#include <linux/paxos_machine.h>
#include <linux/proc_fs.h>
#include <linux/seq_file.h>
#include <linux/tcp.h>
#include <net/ip.h>

/* This is not a parameter, because apply() must decide identically on all hosts. */
#define CAPACITY 4000

static char *group = "blocklist";
module_param(group, charp, 0444);
MODULE_PARM_DESC(group, "the name of the group");

static ushort trap;
module_param(trap, ushort, 0444);
MODULE_PARM_DESC(trap, "list the sources of connections to this TCP port (default: none)");

struct change {
	u8 op;			/* '+' or '-' */
	__be32 address;
} __packed;

/* A published table never changes.  It is sorted, so equal lists are saved as equal bytes. */
struct table {
	struct rcu_head rcu;
	u32 count;
	__be32 address[];
};

static struct table __rcu *table;
static struct paxos_machine *machine;
static struct net *net;

/* Is @address listed?  Sets *@at to the index at which it belongs. */
static bool find(const struct table *t, __be32 address, u32 *at)
{
	u32 end = t->count, middle;

	for (*at = 0; *at < end;) {
		middle = (*at + end) / 2;
		if (ntohl(t->address[middle]) < ntohl(address))
			*at = middle + 1;
		else
			end = middle;
	}
	return *at < t->count && t->address[*at] == address;
}

static bool is_listed(__be32 address)
{
	bool listed;
	u32 at;

	rcu_read_lock();
	listed = find(rcu_dereference(table), address, &at);
	rcu_read_unlock();
	return listed;
}

/* ---- the state machine: its callbacks run one at a time, and are the only writers ---- */

static struct table *new_table(u32 count)
{
	struct table *t = kvmalloc(struct_size(t, address, count), GFP_KERNEL);

	if (t)
		t->count = count;
	return t;
}

static void publish(struct table *t)
{
	struct table *old = rcu_replace_pointer(table, t, true);

	kvfree_rcu(old, rcu);
}

static int apply(void *ctx, const struct paxos_update *update)
{
	struct table *old = rcu_dereference_protected(table, true), *t;
	const struct change *change = update->value;
	bool add = change->op == '+';
	u32 at;

	/* Halt at an update of a newer version: skipping it would make the hosts differ. */
	if (update->length != sizeof(*change) || (!add && change->op != '-'))
		return -EPROTONOSUPPORT;
	if (find(old, change->address, &at) == add || (add && old->count == CAPACITY))
		return 0;
	t = new_table(add ? old->count + 1 : old->count - 1);
	if (!t)
		return -ENOMEM;		/* the call will be repeated */
	memcpy(t->address, old->address, at * sizeof(__be32));
	if (add)
		t->address[at++] = change->address;
	memcpy(t->address + at, old->address + (add ? at - 1 : at + 1),
	       (t->count - at) * sizeof(__be32));
	publish(t);
	return 0;
}

static int save(void *ctx, void *buffer, u64 slot)
{
	const struct table *t = rcu_dereference_protected(table, true);

	memcpy(buffer, t->address, t->count * sizeof(__be32));
	return t->count * sizeof(__be32);
}

static int restore(void *ctx, const void *buffer, size_t length)
{
	struct table *t;

	if (length % sizeof(__be32))
		return -EPROTONOSUPPORT;
	t = new_table(length / sizeof(__be32));
	if (!t)
		return -ENOMEM;
	memcpy(t->address, buffer, length);
	publish(t);
	return 0;
}

static const struct paxos_machine_ops ops = {
	.name = "blocklist",
	.state_max = CAPACITY * sizeof(__be32),
	.apply = apply,
	.save = save,
	.restore = restore,
};

/* ---- packets: the group uses UDP, so no list can cut it off ---- */

static unsigned int filter(void *priv, struct sk_buff *skb, const struct nf_hook_state *state)
{
	struct change change = { '+', ip_hdr(skb)->saddr };
	struct tcphdr copy, *tcp;

	if (ip_hdr(skb)->protocol != IPPROTO_TCP || state->in->flags & IFF_LOOPBACK)
		return NF_ACCEPT;
	if (is_listed(change.address))
		return NF_DROP;
	tcp = skb_header_pointer(skb, ip_hdrlen(skb), sizeof(copy), &copy);
	if (!trap || !tcp || !tcp->syn || tcp->ack || ntohs(tcp->dest) != trap)
		return NF_ACCEPT;
	/* If the queue is full, the source is listed at its next attempt. */
	paxos_machine_submit(machine, &change, sizeof(change));
	return NF_DROP;
}

static const struct nf_hook_ops hook = {
	.hook = filter,
	.pf = NFPROTO_IPV4,
	.hooknum = NF_INET_LOCAL_IN,
	.priority = NF_IP_PRI_FILTER,
};

/* ---- /proc/net/blocklist ---- */

static int list_show(struct seq_file *file, void *unused)
{
	int i, err = paxos_machine_sync(machine, 0);	/* makes the read linearizable */
	const struct table *t;

	/* After a salvage, this list may be the last copy of the lost updates. */
	if (err == -ESTALE)
		err = 0;
	rcu_read_lock();
	t = rcu_dereference(table);
	for (i = 0; !err && i < t->count; i++)
		seq_printf(file, "%pI4\n", &t->address[i]);
	rcu_read_unlock();
	return err;
}

static int list_open(struct inode *inode, struct file *file)
{
	return single_open_size(file, list_show, NULL, CAPACITY * INET_ADDRSTRLEN + 1);
}

/* Takes one line, and returns when its change is durable. */
static ssize_t list_write(struct file *file, const char __user *from, size_t size, loff_t *offset)
{
	char line[INET_ADDRSTRLEN + 2] = "";
	struct change change;
	const char *end;
	int err;

	if (copy_from_user(line, from, min(size, sizeof(line) - 1)))
		return -EFAULT;
	change.op = line[0];
	if ((change.op != '+' && change.op != '-') ||
	    !in4_pton(line + 1, -1, (u8 *)&change.address, '\n', &end) || *end != '\n')
		return -EINVAL;
	err = paxos_machine_submit(machine, &change, sizeof(change)) ?:
	      paxos_machine_sync(machine, 0);
	if (!err && change.op == '+' && !is_listed(change.address))
		return -ENOSPC;		/* or a concurrent change has removed it again */
	return err ?: end + 1 - line;
}

static const struct proc_ops list_ops = {
	.proc_open = list_open,
	.proc_read = seq_read,
	.proc_write = list_write,
	.proc_lseek = seq_lseek,
	.proc_release = single_release,
};

static void close_list(void)
{
	paxos_machine_close(machine);
	kvfree(rcu_dereference_protected(table, true));
	put_net(net);
}

static int __init blocklist_init(void)
{
	int err;

	RCU_INIT_POINTER(table, new_table(0));
	if (!rcu_access_pointer(table))
		return -ENOMEM;
	net = get_net(current->nsproxy->net_ns);
	machine = paxos_machine_open(net, group, &ops, NULL);
	err = PTR_ERR_OR_ZERO(machine);
	if (err)
		goto close;
	err = -ENOMEM;
	if (!proc_create("blocklist", 0600, net->proc_net, &list_ops))
		goto close;
	err = nf_register_net_hook(net, &hook);
	if (!err)
		return 0;
	remove_proc_entry("blocklist", net->proc_net);
close:
	close_list();
	return err;
}
module_init(blocklist_init);

/* The machine's callers must be gone before it is closed. */
static void __exit blocklist_exit(void)
{
	nf_unregister_net_hook(net, &hook);
	synchronize_net();
	remove_proc_entry("blocklist", net->proc_net);
	close_list();
}
module_exit(blocklist_exit);

MODULE_DESCRIPTION("Example of a state machine on paxos.ko: a cluster-wide blocklist");
MODULE_LICENSE("GPL");
