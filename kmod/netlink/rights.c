// SPDX-License-Identifier: GPL-2.0
/*
 * Permission checks for netlink commands.  They keep no state and run in the sender's context.
 *
 * CAP_NET_ADMIN in the user namespace that owns the network namespace permits every command.
 * Administrative commands require it, and netlink enforces that through the flags in the operation
 * table.  A group may also be created with a gid.  Members of that Unix group may propose, request
 * barriers, read the log, set claims and read the status, which explains why nothing is being
 * chosen.  Trimming and installing snapshots discard slots that other users may want to read, so
 * they need a separate permission (gid_snapshots).  So do channels, which can supply a snapshot.
 *
 * In an exclusive group nobody may propose or trim, and members of the gid may only read: a flood
 * of their barriers could otherwise delay those of the kernel module that owns the log.  An
 * administrator may, however, ask a state machine for a trim.
 *
 * A socket can be inherited or passed to another process.  Both its opener and the sender must
 * therefore be members of the gid, so that neither can lend its permissions to the other.  A dump
 * is checked only when it starts.
 */
#include <linux/cred.h>
#include <linux/file.h>
#include <linux/net.h>
#include <net/netlink.h>
#include <net/sock.h>

#include "../extack.h"
#include "../group.h"
#include "family.h"

static bool is_admin(const struct sk_buff *request)
{
	return netlink_ns_capable(request, sock_net(request->sk)->user_ns, CAP_NET_ADMIN);
}

static bool cred_in_group(const struct cred *cred, kgid_t gid)
{
	const struct cred *old_cred = override_creds(cred);
	bool member = in_egroup_p(gid);

	revert_creds(old_cred);
	return member;
}

/* Returns 0 if the sender of @request is an administrator or a member of the gid, else -EPERM. */
static int check_gid_access(const struct paxos_group *group, const struct sk_buff *request,
			    const struct nlattr *attr, struct netlink_ext_ack *extack)
{
	const struct file *socket = NETLINK_CB(request).sk->sk_socket->file;
	gid_t gid;

	if (is_admin(request))
		return 0;
	if (!gid_valid(group->gid)) {
		NL_SET_ERR_MSG(extack, "not permitted: needs CAP_NET_ADMIN here (run as root)");
		return -EPERM;
	}
	gid = from_kgid_munged(current_user_ns(), group->gid);
	if (!in_egroup_p(group->gid)) {
		paxos_extack(extack, attr,
			     "not permitted: needs CAP_NET_ADMIN here, or group id %u", gid);
		return -EPERM;
	}
	if (socket && cred_in_group(socket->f_cred, group->gid))
		return 0;
	paxos_extack(extack, attr, "not permitted: the socket was not opened by group id %u",
		     gid);
	return -EPERM;
}

/* The origin of a request that has passed the permission check for @group. */
enum paxos_origin paxos_nl_origin(const struct sk_buff *request, const struct paxos_group *group)
{
	return !gid_valid(group->gid) || is_admin(request) ? PAXOS_ORIGIN_ADMIN : PAXOS_ORIGIN_USER;
}

/* Like paxos_nl_group(), but also check that the sender may read the group's log and status. */
struct paxos_group *paxos_nl_group_to_read(const struct sk_buff *request, const struct nlattr *attr,
					   struct netlink_ext_ack *extack)
{
	struct paxos_group *group = paxos_nl_group(sock_net(request->sk), attr, extack);
	int err;

	if (IS_ERR(group))
		return group;
	err = check_gid_access(group, request, attr, extack);
	if (!err)
		return group;
	paxos_group_drop(group);
	return ERR_PTR(err);
}

static struct paxos_group *refuse_exclusive(struct paxos_group *group, const struct nlattr *attr,
					    struct netlink_ext_ack *extack)
{
	paxos_group_drop(group);
	NL_SET_ERR_MSG_ATTR(extack, attr,
			    "not permitted: the log is reserved for a kernel module, such as paxos_lock");
	return ERR_PTR(-EPERM);
}

/* Look up a group for a barrier, a claim or another command that adds no value to the log. */
struct paxos_group *paxos_nl_group_to_use(const struct sk_buff *request, const struct nlattr *attr,
					  struct netlink_ext_ack *extack)
{
	struct paxos_group *group = paxos_nl_group_to_read(request, attr, extack);

	if (IS_ERR(group) || !group->exclusive || is_admin(request))
		return group;
	return refuse_exclusive(group, attr, extack);
}

/* Look up a group for a proposal. */
struct paxos_group *paxos_nl_group_to_write(const struct sk_buff *request,
					    const struct nlattr *attr,
					    struct netlink_ext_ack *extack)
{
	struct paxos_group *group = paxos_nl_group_to_read(request, attr, extack);

	if (IS_ERR(group) || !group->exclusive)
		return group;
	return refuse_exclusive(group, attr, extack);
}

/* Look up a group for TRIM, SNAPSHOT_INSTALLED or a channel command. */
struct paxos_group *paxos_nl_group_to_trim(const struct sk_buff *request,
					   const struct nlattr *attr,
					   struct netlink_ext_ack *extack)
{
	struct paxos_group *group = paxos_nl_group_to_write(request, attr, extack);

	if (IS_ERR(group) || group->gid_snapshots || is_admin(request))
		return group;
	paxos_group_drop(group);
	NL_SET_ERR_MSG_ATTR(extack, attr,
			    "not permitted: needs CAP_NET_ADMIN here, or a group with gid-snapshots");
	return ERR_PTR(-EPERM);
}

/*
 * Require CAP_NET_ADMIN for the privileged form of a command that members of the gid may otherwise
 * use.  @advice suggests an alternative in the error message.
 */
int paxos_nl_require_admin(const struct sk_buff *request, struct netlink_ext_ack *extack,
			   const char *advice)
{
	if (is_admin(request))
		return 0;
	paxos_extack(extack, NULL, "not permitted: needs CAP_NET_ADMIN here; or %s", advice);
	return -EPERM;
}
