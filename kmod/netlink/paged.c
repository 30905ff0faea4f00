// SPDX-License-Identifier: GPL-2.0
/*
 * Long netlink messages, which continue in single pages after the skb's linear buffer.  In
 * fragmented memory, allocating a linear buffer of several pages fails or invokes the OOM killer.
 *
 * nla_put(), nla_nest_end(), genlmsg_end() and genlmsg_cancel() see only the linear buffer, so they
 * must not be used once a message may have left it.
 */
#include <net/sock.h>

#include "family.h"

/* Lengthen @skb by at most @bytes.  Return 0, -EMSGSIZE or -ENOMEM. */
static int extend(struct sk_buff *skb, u32 bytes, gfp_t gfp)
{
	u32 frags = skb_shinfo(skb)->nr_frags, used = skb->data_len % PAGE_SIZE;
	struct page *page;

	if (skb_tailroom(skb)) {
		skb_put(skb, min_t(u32, bytes, skb_tailroom(skb)));
		return 0;
	}
	bytes = min_t(u32, bytes, PAGE_SIZE - used);
	if (used) {
		skb_coalesce_rx_frag(skb, frags - 1, bytes, 0);
		return 0;
	}
	if (frags == MAX_SKB_FRAGS)
		return -EMSGSIZE;
	page = alloc_page(gfp);
	if (!page)
		return -ENOMEM;
	skb_add_rx_frag(skb, frags, page, 0, bytes, PAGE_SIZE);
	/* The skb of a dump is already charged to its socket. */
	if (skb->sk)
		atomic_add(PAGE_SIZE, &skb->sk->sk_rmem_alloc);
	return 0;
}

/* Append @data and its padding.  Return 0, -EMSGSIZE or -ENOMEM. */
int paxos_nl_append(struct sk_buff *skb, const void *data, u32 length, gfp_t gfp)
{
	u32 at = skb->len, end = at + NLA_ALIGN(length);
	static const u8 padding[NLA_ALIGNTO];
	int err = 0;

	while (!err && skb->len < end)
		err = extend(skb, end - skb->len, gfp);
	return err ?: skb_store_bits(skb, at, data, length) ?:
	       skb_store_bits(skb, at + length, padding, end - at - length);
}

/* Like nla_put(), but may also return -ENOMEM. */
int paxos_nl_put_paged(struct sk_buff *skb, int type, u32 length, const void *data, gfp_t gfp)
{
	struct nlattr attr = { .nla_len = nla_attr_size(length), .nla_type = type };

	if (!nla_put(skb, type, length, data))
		return 0;
	return paxos_nl_append(skb, &attr, sizeof(attr), gfp) ?:
	       paxos_nl_append(skb, data, length, gfp);
}

/*
 * End the message that genlmsg_put() began with @hdr, or remove it if @err is set.  Only the first
 * message of a datagram may use pages, because the linear buffer has the size that the reader
 * expects.  Return 0, @err, or -EMSGSIZE if the message must go into the next datagram.
 */
int paxos_nl_finish(struct sk_buff *skb, void *hdr, int err)
{
	struct nlmsghdr *message = genlmsg_nlhdr(hdr);
	u32 start = (u8 *)message - skb->data;

	if (!err && start && skb_is_nonlinear(skb))
		err = -EMSGSIZE;
	if (err)
		return pskb_trim(skb, start) ?: err;
	message->nlmsg_len = skb->len - start;
	return 0;
}

/* Like nla_nest_end(). */
void paxos_nl_nest_end(struct sk_buff *skb, struct nlattr *nest)
{
	nest->nla_len = skb->len - ((u8 *)nest - skb->data);
}
