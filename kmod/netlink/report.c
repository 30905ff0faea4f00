// SPDX-License-Identifier: GPL-2.0
/*
 * The commands that go into this node's REPORT: CLAIM_REPORT, by which an application says how it
 * is doing, and DISK_TEST.
 */
#include <net/netlink.h>

#include "../compat.h"
#include "../group.h"
#include "family.h"
#include "requester.h"

static u64 u64_or_zero(const struct nlattr *attr)
{
	return attr ? nla_get_u64(attr) : 0;
}

static int parse_report(struct paxos_report *report, struct genl_info *info)
{
	const struct nlattr *nest = info->attrs[PAXOS_A_REPORT];
	struct nlattr *tb[ARRAY_SIZE(paxos_report_request_policy)];
	int err;

	if (!nest) {
		NL_SET_ERR_MSG(info->extack, "missing report");
		return -EINVAL;
	}
	err = nla_parse_nested(tb, ARRAY_SIZE(tb) - 1, nest, paxos_report_request_policy,
			       info->extack);
	if (err)
		return err;
	report->applied = u64_or_zero(tb[PAXOS_REPORT_A_APPLIED]);
	report->ready = nla_get_flag(tb[PAXOS_REPORT_A_READY]);
	report->digest_slot = u64_or_zero(tb[PAXOS_REPORT_A_DIGEST_SLOT]);
	report->digest = u64_or_zero(tb[PAXOS_REPORT_A_DIGEST]);
	if (tb[PAXOS_REPORT_A_UNAPPLIED])
		report->unapplied = nla_get_u32(tb[PAXOS_REPORT_A_UNAPPLIED]);
	if (tb[PAXOS_REPORT_A_ERROR])
		nla_strscpy(report->error, tb[PAXOS_REPORT_A_ERROR], sizeof(report->error));
	return 0;
}

static int parse_application(char *name, struct genl_info *info)
{
	int err = paxos_nl_name(name, "claim", info->attrs[PAXOS_A_CLAIM], info->extack);

	if (err || (paxos_is_application(name) && !paxos_is_machine(name)))
		return err;
	NL_SET_ERR_MSG_ATTR(info->extack, info->attrs[PAXOS_A_CLAIM],
			    "only the claims libpaxos and redis have reports");
	return -EINVAL;
}

static int attach_sender(struct paxos_group *group, u32 application, struct sk_buff *skb,
			 struct genl_info *info)
{
	struct paxos_requester *requester = paxos_requester_get(skb, info);

	if (!requester)
		return -ENOMEM;
	paxos_reports_attach(group, application, requester, false);
	return 0;
}

int paxos_nl_claim_report(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_report report = {};
	char name[PAXOS_NAME_MAX + 1];
	struct paxos_group *group;
	int err;

	group = paxos_nl_group_to_use(skb, info->attrs[PAXOS_A_GROUP], info->extack);
	if (IS_ERR(group))
		return PTR_ERR(group);
	err = parse_application(name, info) ?: parse_report(&report, info) ?:
	      paxos_nl_generation(group, info) ?:
	      attach_sender(group, paxos_application_index(name), skb, info);
	if (!err)
		paxos_reports_set(group, paxos_application_index(name), &report);
	paxos_group_drop(group);
	return err;
}

/* The request waits for the engine's next run, so a flood of them does not occupy the engine. */
int paxos_nl_disk_test(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_group *group;

	group = paxos_nl_group_to_read(skb, info->attrs[PAXOS_A_GROUP], info->extack);
	if (IS_ERR(group))
		return PTR_ERR(group);
	paxos_reports_test_disks(group);
	paxos_group_drop(group);
	return 0;
}
