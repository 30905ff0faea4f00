// SPDX-License-Identifier: GPL-2.0
/*
 * Builds the messages that answer queued commands: results and acknowledgments.  requester.c
 * decides when they are sent.
 */
#include <net/netlink.h>

#include "../engine/outcome.h"
#include "../group.h"
#include "family.h"
#include "requester.h"
#include "results.h"

#define RESULTS_MAX	64u	/* results per message, for requests without NLM_F_ACK */

/* Size of a successful result, and of the longest one. */
#define CHOSEN_SIZE	(nla_total_size(0) + 2 * nla_total_size(sizeof(u32)) + \
			 4 * nla_total_size_64bit(sizeof(u64)))
#define RESULT_SIZE_MAX	(CHOSEN_SIZE + nla_total_size(PAXOS_MESSAGE_TEXT_MAX + 1))

/* The number of proposals that keeps this node's path busy, if that is more than usual; else 0. */
static u32 wide_window(const struct paxos_request *request)
{
	return request->window > PAXOS_INFLIGHT_MAX ? request->window : 0;
}

static bool has_last_value(const struct paxos_request *request)
{
	return request->kind == PAXOS_KIND_BARRIER && request->last_value;
}

static int put_result_details(struct sk_buff *skb, const struct paxos_request *request)
{
	/* For a failure, enum paxos_why says what the slot means. */
	bool slot = !request->error || request->why == PAXOS_WHY_TRIMMED ||
		    request->why == PAXOS_WHY_DIFFERENT || request->why == PAXOS_WHY_LOST ||
		    request->why == PAXOS_WHY_UNCERTAIN;
	char text[PAXOS_MESSAGE_TEXT_MAX + 1];

	if (slot && nla_put_u64_64bit(skb, PAXOS_RESULT_A_SLOT, request->slot, PAXOS_RESULT_A_PAD))
		return -EMSGSIZE;
	if (!request->error && wide_window(request) &&
	    nla_put_u32(skb, PAXOS_RESULT_A_WINDOW, wide_window(request)))
		return -EMSGSIZE;
	if (has_last_value(request) &&
	    nla_put_u64_64bit(skb, PAXOS_RESULT_A_LAST_VALUE, request->last_value - 1,
			      PAXOS_RESULT_A_PAD))
		return -EMSGSIZE;
	if (!request->error)
		return nla_put_u64_64bit(skb, PAXOS_RESULT_A_BALLOT, request->ballot,
					 PAXOS_RESULT_A_PAD);
	if (request->why == PAXOS_WHY_DELIVERED &&
	    (nla_put_u64_64bit(skb, PAXOS_RESULT_A_SEQUENCE, request->slot, PAXOS_RESULT_A_PAD) ||
	     (request->ballot && nla_put_u64_64bit(skb, PAXOS_RESULT_A_CHECKSUM, request->ballot,
						   PAXOS_RESULT_A_PAD))))
		return -EMSGSIZE;
	paxos_outcome_text(request, text);
	return nla_put_string(skb, PAXOS_RESULT_A_MESSAGE, text);
}

struct attr_u32 {
	struct nlattr hdr;
	u32 value;
};

struct attr_u64 {
	struct nlattr hdr;
	u64 value;
} __packed;

static struct attr_u32 attr_u32(u16 type, u32 value)
{
	return (struct attr_u32) { { sizeof(struct attr_u32), type }, value };
}

static struct attr_u64 attr_u64(u16 type, u64 value)
{
	return (struct attr_u64) { { sizeof(struct attr_u64), type }, value };
}

/*
 * Fast path: append a successful result with a single __skb_put().  Valid only on architectures
 * where 64-bit attributes need no padding.
 */
static int put_success(struct sk_buff *skb, const struct paxos_nl_request *nlreq)
{
	struct {
		struct nlattr nest;
		struct attr_u64 cookie;
		struct attr_u32 error;
		struct attr_u64 slot, ballot;
	} *result;

	if (skb_tailroom(skb) < (int)sizeof(*result))
		return -EMSGSIZE;
	result = __skb_put(skb, sizeof(*result));
	result->nest = (struct nlattr) { sizeof(*result), PAXOS_A_RESULT | NLA_F_NESTED };
	result->cookie = attr_u64(PAXOS_RESULT_A_COOKIE, nlreq->cookie);
	result->error = attr_u32(PAXOS_RESULT_A_ERROR, 0);
	result->slot = attr_u64(PAXOS_RESULT_A_SLOT, nlreq->request.slot);
	result->ballot = attr_u64(PAXOS_RESULT_A_BALLOT, nlreq->request.ballot);
	return 0;
}

static int put_result(struct sk_buff *skb, const struct paxos_nl_request *nlreq)
{
	struct nlattr *nest;

	if (!nlreq->request.error && !wide_window(&nlreq->request) &&
	    !has_last_value(&nlreq->request) && IS_ENABLED(CONFIG_HAVE_EFFICIENT_UNALIGNED_ACCESS))
		return put_success(skb, nlreq);
	nest = nla_nest_start(skb, PAXOS_A_RESULT);
	if (!nest)
		return -EMSGSIZE;
	if (nla_put_u64_64bit(skb, PAXOS_RESULT_A_COOKIE, nlreq->cookie, PAXOS_RESULT_A_PAD) ||
	    nla_put_u32(skb, PAXOS_RESULT_A_ERROR, -nlreq->request.error) ||
	    put_result_details(skb, &nlreq->request)) {
		nla_nest_cancel(skb, nest);
		return -EMSGSIZE;
	}
	nla_nest_end(skb, nest);
	return 0;
}

/* Append the results from @nlreq through @last to @skb, whose linear buffer is full. */
static int put_results_paged(struct sk_buff *skb, struct paxos_nl_request *nlreq,
			     const struct paxos_nl_request *last, gfp_t gfp)
{
	struct sk_buff *scratch = alloc_skb(RESULT_SIZE_MAX, gfp);
	int err;

	if (!scratch)
		return -ENOMEM;
	for (;; nlreq = list_next_entry(nlreq, node)) {
		err = put_result(scratch, nlreq) ?:
		      paxos_nl_append(skb, scratch->data, scratch->len, gfp);
		if (err || nlreq == last)
			break;
		skb_trim(scratch, 0);
	}
	consume_skb(scratch);
	return err;
}

/* Did @a and @b arrive in the same netlink message, as far as its sender can tell? */
static bool same_message(const struct paxos_nl_request *a, const struct paxos_nl_request *b)
{
	return a->header.nlmsg_seq == b->header.nlmsg_seq && a->cmd == b->cmd &&
	       a->group == b->group && a->last == b->last;
}

/* Count the oldest @results that may share a message, and add their size at most to *@size. */
static u32 count_results(struct list_head *results, size_t *size)
{
	struct paxos_nl_request *first = list_first_entry(results, struct paxos_nl_request, node);
	struct paxos_nl_request *nlreq;
	u32 count = 0;

	list_for_each_entry(nlreq, results, node) {
		if (!same_message(first, nlreq) || (count == RESULTS_MAX && !first->last))
			break;
		*size += nlreq->request.error ? RESULT_SIZE_MAX : CHOSEN_SIZE;
		count++;
	}
	return count;
}

/**
 * paxos_results_message() - build a reply from the oldest results
 * @results: completed requests, linked by their @node; not empty
 * @portid: the receiver
 * @gfp: allocation flags
 * @last: set to the last request whose result is in the reply
 *
 * The reply to a netlink message with NLM_F_ACK has all of its results.  Any other fits in a page.
 *
 * Return: the reply, or NULL if out of memory.
 */
struct sk_buff *paxos_results_message(struct list_head *results, u32 portid, gfp_t gfp,
				      struct paxos_nl_request **last)
{
	struct paxos_nl_request *nlreq = list_first_entry(results, struct paxos_nl_request, node);
	size_t size = nla_total_size(PAXOS_NAME_MAX + 1);
	u32 count = count_results(results, &size);
	struct sk_buff *skb;
	void *hdr;

	skb = genlmsg_new(min_t(size_t, size, GENLMSG_DEFAULT_SIZE), gfp);
	if (!skb)
		return NULL;
	hdr = genlmsg_put(skb, portid, nlreq->header.nlmsg_seq, &paxos_family, 0, nlreq->cmd);
	if (!hdr || nla_put_string(skb, PAXOS_A_GROUP, nlreq->group->name) ||
	    put_result(skb, nlreq))
		goto free;
	while (--count && !put_result(skb, list_next_entry(nlreq, node)))
		nlreq = list_next_entry(nlreq, node);
	*last = nlreq->last ?: nlreq;
	if (nlreq != *last && put_results_paged(skb, list_next_entry(nlreq, node), *last, gfp))
		goto free;
	paxos_nl_finish(skb, hdr, 0);
	return skb;
free:
	nlmsg_free(skb);
	return NULL;
}

/*
 * Build the acknowledgment of @request or, with @err and @extack, its refusal.  Returns NULL if out
 * of memory.  netlink_ack() needs the request's whole skb, and drops a message that does not fit.
 */
struct sk_buff *paxos_ack_message(const struct nlmsghdr *request, u32 portid, int err,
				  const struct netlink_ext_ack *extack, gfp_t gfp)
{
	const char *text = err ? extack->_msg : NULL;
	struct nlmsgerr ack = { .error = err, .msg = *request };
	size_t size = text ? nla_total_size(strlen(text) + 1) + nla_total_size(sizeof(u32)) : 0;
	struct sk_buff *skb = nlmsg_new(sizeof(ack) + size, gfp);
	struct nlmsghdr *header;
	size_t offset;

	if (!skb)
		return NULL;
	header = __nlmsg_put(skb, portid, request->nlmsg_seq, NLMSG_ERROR, sizeof(ack),
			     NLM_F_CAPPED | (text ? NLM_F_ACK_TLVS : 0));
	memcpy(nlmsg_data(header), &ack, sizeof(ack));
	if (!text)
		return skb;
	nla_put_string(skb, NLMSGERR_ATTR_MSG, text);
	offset = (unsigned long)extack->bad_attr - (unsigned long)request;
	if (offset < request->nlmsg_len)
		nla_put_u32(skb, NLMSGERR_ATTR_OFFS, offset);
	nlmsg_end(skb, header);
	return skb;
}
