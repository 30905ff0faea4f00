// SPDX-License-Identifier: GPL-2.0
/*
 * The EVENT and LEARNED multicasts.  They are sent from process context, normally by the engine
 * thread, and their allocations do not wait.  A message is lost if memory or a listener's receive
 * buffer runs out.  Events carry a sequence number, so a listener can detect the loss.
 *
 * The put_*() helpers return true if the skb is full.
 */
#include <linux/ktime.h>
#include <net/netlink.h>

#include "../status/events.h"
#include "family.h"

/* Payload size of an event with the longest text. */
#define EVENT_ALLOC	(NLMSG_ALIGN(GENL_HDRLEN) + 256u + PAXOS_NAME_MAX + PAXOS_REASON_MAX)

static bool put_u64(struct sk_buff *skb, int type, u64 value)
{
	return nla_put_u64_64bit(skb, type, value, PAXOS_EVENT_A_PAD);
}

static bool put_node(struct sk_buff *skb, const struct paxos_group_event *event)
{
	return event->node && nla_put_u16(skb, PAXOS_EVENT_A_NODE, event->node);
}

static bool put_text(struct sk_buff *skb, int type, const struct paxos_group_event *event)
{
	return event->text && *event->text && nla_put_string(skb, type, event->text);
}

static bool put_change(struct sk_buff *skb, int now, int was, const struct paxos_group_event *event)
{
	return nla_put_u8(skb, now, event->now) || (event->was && nla_put_u8(skb, was, event->was));
}

/* Append the attributes that are specific to the event's type. */
static bool put_details(struct sk_buff *skb, const struct paxos_group_event *event)
{
	switch (event->type) {
	case PAXOS_HAPPENED_STATE:
		return put_change(skb, PAXOS_EVENT_A_STATE, PAXOS_EVENT_A_STATE_WAS, event) ||
		       put_text(skb, PAXOS_EVENT_A_REASON, event) ||
		       (event->reason_code &&
			nla_put_u16(skb, PAXOS_EVENT_A_REASON_CODE, event->reason_code));
	case PAXOS_HAPPENED_ROLE:
		return put_change(skb, PAXOS_EVENT_A_ROLE, PAXOS_EVENT_A_ROLE_WAS, event);
	case PAXOS_HAPPENED_LEADER:
		return put_node(skb, event) ||
		       (event->node && put_u64(skb, PAXOS_EVENT_A_BALLOT, event->number));
	case PAXOS_HAPPENED_PEER:
		return put_node(skb, event) ||
		       put_change(skb, PAXOS_EVENT_A_HEALTH, PAXOS_EVENT_A_HEALTH_WAS, event);
	case PAXOS_HAPPENED_MEMBER:
		return put_node(skb, event) ||
		       nla_put_u8(skb, PAXOS_EVENT_A_MEMBER, event->member) ||
		       nla_put_u8(skb, PAXOS_EVENT_A_VOTER, event->voter) ||
		       put_u64(skb, PAXOS_EVENT_A_SLOT, event->number);
	case PAXOS_HAPPENED_COMPLETE:
	case PAXOS_HAPPENED_TRIMMED:
	case PAXOS_HAPPENED_REPAIRED:
		return put_u64(skb, PAXOS_EVENT_A_SLOT, event->number);
	case PAXOS_HAPPENED_TWO_VALUES:
		return put_node(skb, event) || put_u64(skb, PAXOS_EVENT_A_SLOT, event->number);
	case PAXOS_HAPPENED_REFUSED:
	case PAXOS_HAPPENED_REFUSED_US:
		return put_node(skb, event) || put_text(skb, PAXOS_EVENT_A_WHY, event);
	case PAXOS_HAPPENED_ROOM:
		return nla_put_u8(skb, PAXOS_EVENT_A_ROOM, event->now) ||
		       put_text(skb, PAXOS_EVENT_A_CLAIM, event);
	case PAXOS_HAPPENED_FILLING:
		return put_text(skb, PAXOS_EVENT_A_CLAIM, event);
	case PAXOS_HAPPENED_DAMAGED:
		return put_u64(skb, PAXOS_EVENT_A_COUNT, event->number);
	default:
		return put_node(skb, event);
	}
}

static bool put_event(struct sk_buff *skb, const char *name, u64 sequence,
		      const struct paxos_group_event *event)
{
	struct nlattr *nest;

	if (nla_put_string(skb, PAXOS_A_GROUP, name))
		return true;
	nest = nla_nest_start(skb, PAXOS_A_EVENT);
	if (!nest || nla_put_u8(skb, PAXOS_EVENT_A_TYPE, event->type) ||
	    put_u64(skb, PAXOS_EVENT_A_SEQUENCE, sequence) ||
	    put_u64(skb, PAXOS_EVENT_A_TIME_NS, ktime_get_real_ns()) || put_details(skb, event))
		return true;
	nla_nest_end(skb, nest);
	return false;
}

/* Multicast an event of group @name.  Process context; the event may be lost. */
void paxos_nl_event(struct net *net, const char *name, u64 sequence,
		    const struct paxos_group_event *event)
{
	struct sk_buff *skb;
	void *hdr;

	if (!genl_has_listeners(&paxos_family, net, PAXOS_MULTICAST_EVENTS))
		return;
	skb = genlmsg_new(EVENT_ALLOC, GFP_NOWAIT | __GFP_NOWARN | __GFP_NOMEMALLOC);
	if (!skb) {
		/* Report the loss to the listeners. */
		genl_set_err(&paxos_family, net, 0, PAXOS_MULTICAST_EVENTS, -ENOBUFS);
		return;
	}
	hdr = genlmsg_put(skb, 0, 0, &paxos_family, 0, PAXOS_CMD_EVENT);
	if (!hdr || put_event(skb, name, sequence, event)) {
		nlmsg_free(skb);
		return;
	}
	genlmsg_end(skb, hdr);
	genlmsg_multicast_netns(&paxos_family, net, skb, 0, PAXOS_MULTICAST_EVENTS,
				GFP_NOWAIT | __GFP_NOWARN);
}

/*
 * Multicast that the slots through @slot were delivered.  Called by announce.c.  The name must stay
 * the first attribute, because listeners filter by it.
 */
void paxos_nl_announce(struct net *net, const char *name, u64 slot)
{
	struct sk_buff *skb;
	void *hdr;

	skb = genlmsg_new(nla_total_size(PAXOS_NAME_MAX + 1) + nla_total_size_64bit(sizeof(u64)),
			  GFP_NOWAIT | __GFP_NOWARN | __GFP_NOMEMALLOC);
	if (!skb) {
		/* ENOBUFS prompts the listeners to check the log themselves. */
		genl_set_err(&paxos_family, net, 0, PAXOS_MULTICAST_LEARNED, -ENOBUFS);
		return;
	}
	hdr = genlmsg_put(skb, 0, 0, &paxos_family, 0, PAXOS_CMD_LEARNED);
	if (!hdr || nla_put_string(skb, PAXOS_A_GROUP, name) ||
	    nla_put_u64_64bit(skb, PAXOS_A_SLOT, slot, PAXOS_A_PAD)) {
		nlmsg_free(skb);
		return;
	}
	genlmsg_end(skb, hdr);
	genlmsg_multicast_netns(&paxos_family, net, skb, 0, PAXOS_MULTICAST_LEARNED,
				GFP_NOWAIT | __GFP_NOWARN);
}
