// SPDX-License-Identifier: GPL-2.0
/*
 * The LEARN dump, which reads chosen values from the log.  Each dump keeps its position in a
 * structure in cb->args[0].
 *
 * The first part of a dump is generated inside the caller's sendmsg(), under the global generic
 * netlink lock, so it contains only the header message.  The entries are generated in recvmsg(),
 * where waiting for the disk delays only the reader.
 */
#include <linux/slab.h>
#include <net/netlink.h>
#include <net/sock.h>

#include "../compat.h"
#include "../disk/log.h"
#include "../extack.h"
#include "../group.h"
#include "family.h"

struct learn {
	struct paxos_group *group;	/* holds a reference */
	u64 next, last;			/* inclusive range of slots still to be sent */
	bool header_sent;		/* the header message was sent */
	bool read;			/* @chosen holds slot @next */
	struct paxos_chosen chosen;
	u64 last_value;			/* when the dump began */
};

static struct learn **learn_of(struct netlink_callback *cb)
{
	return (struct learn **)&cb->args[0];
}

/* Set the range of slots to dump.  The caller holds group->readers. */
static int choose_slots(struct learn *learn, struct nlattr **attrs,
			struct netlink_ext_ack *extack)
{
	const struct paxos_log *log = learn->group->log;
	u64 first = paxos_log_first(log);
	u64 count = U64_MAX;

	if (READ_ONCE(learn->group->published.phase) == PAXOS_PHASE_STARTING) {
		paxos_extack(extack, NULL, "group %s is starting: try again when it is ready",
			     learn->group->name);
		return -EAGAIN;
	}
	learn->next = attrs[PAXOS_A_SLOT] ? nla_get_u64(attrs[PAXOS_A_SLOT]) : first;
	if (!learn->next) {
		NL_SET_ERR_MSG_ATTR(extack, attrs[PAXOS_A_SLOT], "slot numbers start at 1");
		return -EINVAL;
	}
	if (learn->next < first) {
		paxos_extack(extack, attrs[PAXOS_A_SLOT],
			     "slot %llu is trimmed; the oldest is %llu", learn->next, first);
		return -ESTALE;
	}
	if (attrs[PAXOS_A_COUNT])
		count = nla_get_u64(attrs[PAXOS_A_COUNT]);
	/* This is read first, so that the dump reaches it. */
	spin_lock(&learn->group->published.lock);
	learn->last_value = learn->group->published.view.last_value;
	spin_unlock(&learn->group->published.lock);
	learn->last = paxos_log_delivered(log);
	if (learn->last >= learn->next && count < learn->last - learn->next + 1)
		learn->last = learn->next + count - 1;
	return 0;
}

int paxos_nl_learn_start(struct netlink_callback *cb, struct netlink_ext_ack *extack)
{
	struct nlattr **attrs = genl_info_dump(cb)->attrs;
	struct learn *learn;
	int err;

	learn = kzalloc(sizeof(*learn), GFP_KERNEL_ACCOUNT);
	if (!learn)
		return -ENOMEM;
	learn->group = paxos_nl_group_to_read(cb->skb, attrs[PAXOS_A_GROUP], extack);
	if (IS_ERR(learn->group)) {
		err = PTR_ERR(learn->group);
		goto free;
	}
	err = -ENOENT;
	if (!paxos_group_read_trylock(learn->group))
		goto drop;
	err = choose_slots(learn, attrs, extack);
	paxos_group_read_unlock(learn->group);
	if (err)
		goto drop;
	*learn_of(cb) = learn;
	return 0;
drop:
	paxos_group_drop(learn->group);
free:
	kfree(learn);
	return err;
}

/* Append the header message, which describes the log. */
static int put_header(struct sk_buff *skb, struct netlink_callback *cb, struct learn *learn)
{
	struct paxos_group *group = learn->group;
	const struct paxos_view *view = &group->published.view;
	u8 log_id[sizeof(view->lineage.id)];
	u64 first, chosen, snapshot;
	bool has_id;
	void *hdr;

	if (!paxos_group_read_trylock(group))
		return -ESHUTDOWN;
	first = paxos_log_first(group->log);
	chosen = paxos_log_delivered(group->log);
	paxos_group_read_unlock(group);
	spin_lock(&group->published.lock);
	chosen = max(chosen, view->commit);
	snapshot = view->snapshot;
	has_id = view->lineage.known;
	memcpy(log_id, view->lineage.id, sizeof(log_id));
	spin_unlock(&group->published.lock);

	hdr = genlmsg_put(skb, NETLINK_CB(cb->skb).portid, cb->nlh->nlmsg_seq, &paxos_family,
			  NLM_F_MULTI, PAXOS_CMD_LEARN);
	if (!hdr || nla_put_string(skb, PAXOS_A_GROUP, group->name) ||
	    nla_put_u64_64bit(skb, PAXOS_A_FIRST, first, PAXOS_A_PAD) ||
	    nla_put_u64_64bit(skb, PAXOS_A_CHOSEN, chosen, PAXOS_A_PAD) ||
	    nla_put_u64_64bit(skb, PAXOS_A_GENERATION, group->generation, PAXOS_A_PAD) ||
	    nla_put_u64_64bit(skb, PAXOS_A_LAST_VALUE, learn->last_value, PAXOS_A_PAD) ||
	    (has_id && nla_put(skb, PAXOS_A_LOG_ID, sizeof(log_id), log_id)) ||
	    (snapshot && nla_put_u64_64bit(skb, PAXOS_A_SNAPSHOT, snapshot, PAXOS_A_PAD)))
		return -EMSGSIZE;
	genlmsg_end(skb, hdr);
	return skb->len;
}

static int put_entry(struct sk_buff *skb, struct netlink_callback *cb,
		     const struct paxos_chosen *chosen)
{
	const struct paxos_value *value = &chosen->entry.value;
	struct nlattr *nest;
	int err = 0;
	void *hdr;

	/* Do not copy a value that paxos_nl_finish() would remove again. */
	if (skb->len && value->length > skb_tailroom(skb))
		return -EMSGSIZE;
	hdr = genlmsg_put(skb, NETLINK_CB(cb->skb).portid, cb->nlh->nlmsg_seq, &paxos_family,
			  NLM_F_MULTI, PAXOS_CMD_LEARN);
	if (!hdr)
		return -EMSGSIZE;
	nest = nla_nest_start(skb, PAXOS_A_ENTRY);
	if (!nest ||
	    nla_put_u64_64bit(skb, PAXOS_ENTRY_A_SLOT, chosen->slot, PAXOS_ENTRY_A_PAD) ||
	    nla_put_u64_64bit(skb, PAXOS_ENTRY_A_BALLOT, chosen->ballot, PAXOS_ENTRY_A_PAD) ||
	    nla_put_u16(skb, PAXOS_ENTRY_A_ORIGIN, chosen->entry.id.origin) ||
	    nla_put_u8(skb, PAXOS_ENTRY_A_TYPE, chosen->type))
		return paxos_nl_finish(skb, hdr, -EMSGSIZE);
	if (chosen->type == PAXOS_ENTRY_VALUE)
		err = paxos_nl_put_paged(skb, PAXOS_ENTRY_A_VALUE, value->length, value->data,
					 GFP_KERNEL);
	paxos_nl_nest_end(skb, nest);
	return paxos_nl_finish(skb, hdr, err);
}

static void release_entry(struct learn *learn)
{
	if (learn->read)
		paxos_buf_put(learn->chosen.entry.value.buf);
	learn->read = false;
}

static int read_error(int err)
{
	switch (err) {
	case -ENOENT:
		/* The slot was trimmed during the dump. */
		return -ESTALE;
	case -EBADMSG:
	case -EUCLEAN:
		/* The value is corrupt on this node, and is being fetched from peers (rule 9). */
		return -EAGAIN;
	default:
		return err;
	}
}

/* Append as many entries as fit.  An entry that does not fit is kept for the next call. */
static int put_entries(struct sk_buff *skb, struct netlink_callback *cb, struct learn *learn)
{
	struct paxos_group *group = learn->group;
	int err;

	while (learn->next <= learn->last) {
		if (!learn->read) {
			err = paxos_log_learn(group->log, &group->pins, learn->next,
					      &learn->chosen);
			if (err)
				return read_error(err);
			learn->read = true;
		}
		err = put_entry(skb, cb, &learn->chosen);
		if (err)
			return skb->len ?: err;
		release_entry(learn);
		learn->next++;
	}
	return skb->len;
}

int paxos_nl_learn_dump(struct sk_buff *skb, struct netlink_callback *cb)
{
	struct learn *learn = *learn_of(cb);
	int result;

	if (!learn->header_sent) {
		learn->header_sent = true;
		return put_header(skb, cb, learn);
	}
	down_read(&learn->group->readers);
	result = learn->group->gone ? -ESHUTDOWN : put_entries(skb, cb, learn);
	up_read(&learn->group->readers);
	return result;
}

int paxos_nl_learn_done(struct netlink_callback *cb)
{
	struct learn *learn = *learn_of(cb);

	if (!learn)
		return 0;
	release_entry(learn);
	paxos_group_drop(learn->group);
	kfree(learn);
	return 0;
}
