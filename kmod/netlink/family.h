/* SPDX-License-Identifier: GPL-2.0 */
/* Functions of the generic netlink family.  include/uapi/linux/paxos.h defines its messages. */
#ifndef _PAXOS_NETLINK_H
#define _PAXOS_NETLINK_H

#include <linux/types.h>
#include <net/genetlink.h>

#include "../request.h"
#include "policy.h"

struct net;
struct netlink_callback;
struct paxos_address;
struct paxos_group;
struct paxos_group_event;
struct paxos_view;

extern struct genl_family paxos_family;

/* args.c */
void paxos_nl_end(struct sk_buff *skb, const struct nlmsghdr *request, int err,
		  struct netlink_ext_ack *extack);
struct sk_buff *paxos_nl_reply_new(struct genl_info *info, u8 cmd, const char *name, void **hdr);
void paxos_nl_wipe_key(struct nlattr *attr);
int paxos_nl_key(u8 *key, struct nlattr *attr, struct netlink_ext_ack *extack);
int paxos_nl_name(char *name, const char *what, const struct nlattr *attr,
		  struct netlink_ext_ack *extack);
int paxos_nl_no_group(struct net *net, const char *name, const struct nlattr *attr,
		      struct netlink_ext_ack *extack);
struct paxos_group *paxos_nl_group(struct net *net, const struct nlattr *attr,
				   struct netlink_ext_ack *extack);
int paxos_nl_generation(const struct paxos_group *group, struct genl_info *info);
int paxos_nl_node(struct genl_info *info, int type, u16 *node);
int paxos_nl_peer_address(const struct paxos_group *group, struct genl_info *info, int type,
			  struct paxos_address *address);
int paxos_nl_timeout(const struct nlattr *attr, u32 *timeout_ms, struct netlink_ext_ack *extack);
int paxos_nl_put_address(struct sk_buff *skb, int type, const struct paxos_address *address);

/* family.c */
int paxos_nl_register(void);
void paxos_nl_unregister(void);

/* rights.c */
enum paxos_origin paxos_nl_origin(const struct sk_buff *request, const struct paxos_group *group);
struct paxos_group *paxos_nl_group_to_read(const struct sk_buff *request, const struct nlattr *attr,
					   struct netlink_ext_ack *extack);
struct paxos_group *paxos_nl_group_to_write(const struct sk_buff *request,
					    const struct nlattr *attr,
					    struct netlink_ext_ack *extack);
struct paxos_group *paxos_nl_group_to_use(const struct sk_buff *request, const struct nlattr *attr,
					  struct netlink_ext_ack *extack);
struct paxos_group *paxos_nl_group_to_trim(const struct sk_buff *request,
					   const struct nlattr *attr,
					   struct netlink_ext_ack *extack);
int paxos_nl_require_admin(const struct sk_buff *request, struct netlink_ext_ack *extack,
			   const char *advice);

/* group.c */
int paxos_nl_group_add(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_group_del(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_group_set(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_peer_add(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_peer_del(struct sk_buff *skb, struct genl_info *info);

/* key.c */
int paxos_nl_key_add(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_key_use(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_key_drop(struct sk_buff *skb, struct genl_info *info);

/* status.c */
int paxos_nl_status(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_status_start(struct netlink_callback *cb, struct netlink_ext_ack *extack);
int paxos_nl_status_dump(struct sk_buff *skb, struct netlink_callback *cb);
int paxos_nl_group_get_dump(struct sk_buff *skb, struct netlink_callback *cb);
int paxos_nl_peer_get_start(struct netlink_callback *cb, struct netlink_ext_ack *extack);
int paxos_nl_peer_get_dump(struct sk_buff *skb, struct netlink_callback *cb);
int paxos_nl_member_get_start(struct netlink_callback *cb, struct netlink_ext_ack *extack);
int paxos_nl_member_get_dump(struct sk_buff *skb, struct netlink_callback *cb);
int paxos_nl_group_dump_done(struct netlink_callback *cb);
/*
 * Append the attributes of @group to @skb, using the buffer @scratch.  Returns 0, -EMSGSIZE
 * if @skb is full, -ENOMEM, or -ENOENT if the group is being deleted.
 */
typedef int (*paxos_put_group_fn)(struct sk_buff *skb, struct paxos_group *group, void *scratch);
/* Called if the reply could not be built or sent.  @scratch is the same buffer. */
typedef void (*paxos_unsent_fn)(struct paxos_group *group, const void *scratch);
int paxos_nl_reply_group(struct paxos_group *group, struct genl_info *info, u8 cmd,
			 paxos_put_group_fn put, size_t scratch_size, paxos_unsent_fn unsent);
int paxos_nl_dump_groups(struct sk_buff *skb, struct netlink_callback *cb, u8 cmd,
			 paxos_put_group_fn put, size_t scratch_size);

/* paged.c */
int paxos_nl_append(struct sk_buff *skb, const void *data, u32 length, gfp_t gfp);
int paxos_nl_put_paged(struct sk_buff *skb, int type, u32 length, const void *data, gfp_t gfp);
int paxos_nl_finish(struct sk_buff *skb, void *hdr, int err);
void paxos_nl_nest_end(struct sk_buff *skb, struct nlattr *nest);

/* stats.c */
int paxos_nl_stats(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_stats_start(struct netlink_callback *cb, struct netlink_ext_ack *extack);
int paxos_nl_stats_dump(struct sk_buff *skb, struct netlink_callback *cb);

/* events.c */
void paxos_nl_announce(struct net *net, const char *name, u64 slot);
void paxos_nl_event(struct net *net, const char *name, u64 sequence,
		    const struct paxos_group_event *event);

/* learn.c */
int paxos_nl_learn_start(struct netlink_callback *cb, struct netlink_ext_ack *extack);
int paxos_nl_learn_dump(struct sk_buff *skb, struct netlink_callback *cb);
int paxos_nl_learn_done(struct netlink_callback *cb);

/* propose.c */
int paxos_nl_propose(struct sk_buff *skb, struct genl_info *info);

/* command.c */
int paxos_nl_barrier(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_leader_transfer(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_member_change(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_trim(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_snapshot_installed(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_claim_set(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_claim_del(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_claim_report(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_disk_test(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_finalize(struct sk_buff *skb, struct genl_info *info);

/* channel.c */
int paxos_nl_channel_open(struct sk_buff *skb, struct genl_info *info);
int paxos_nl_channel_send(struct sk_buff *skb, struct genl_info *info);

/* requester.c */
int paxos_nl_results(struct sk_buff *skb, struct genl_info *info);
int paxos_requesters_init(void);
void paxos_requesters_exit(void);
void paxos_requesters_forget(struct net *net);

#endif /* _PAXOS_NETLINK_H */
