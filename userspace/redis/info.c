// SPDX-License-Identifier: GPL-2.0
/*
 * INFO paxos: how far this host is, and what is wrong if something is.
 */
#include "server/call.h"
#include "snapshot/away.h"
#include "commands/digest.h"
#include "divergence/vote.h"
#include "expiry/clocks.h"
#include "expiry/tracker.h"
#include "failover/health.h"
#include "info.h"
#include "log/log.h"
#include "log/rules.h"
#include "log/run.h"
#include "log/series.h"
#include "server/version.h"
#include "migrate/import.h"
#include "snapshot/guard.h"
#include "snapshot/snapshot.h"
#include "clients/waiting.h"

void info_message(struct redis_info *info, const char *field, const char *message)
{
	char text[1024];
	size_t length = 0;

	for (; *message && length < sizeof(text) - 1; message++)
		if (*message != ',')
			text[length++] = *message;
	text[length] = '\0';
	redis.info_text(info, field, text);
}

static void tell(struct redis_info *info, int crash)
{
	struct log_status status;
	const char *why;

	if (crash)
		return;
	why = log_status(&status);
	if (!why && !status.reason[0])
		why = away_reason() ?: guard_reason() ?: import_reason();
	redis.info_section(info, "log");
	redis.info_text(info, "state", away() ? "fetching-snapshot" : status.state);
	info_message(info, "reason", why ? why : status.reason);
	redis.info_integer(info, "node", status.node);
	redis.info_integer(info, "leader", status.leader);
	redis.info_integer(info, "executed", run.slot);
	redis.info_integer(info, "chosen", status.chosen);
	redis.info_integer(info, "lag", status.chosen > run.slot ? status.chosen - run.slot : 0);
	redis.info_integer(info, "first", status.first);
	redis.info_integer(info, "saved", snapshot_slot());
	redis.info_integer(info, "deadlines", tracker_count());
	redis.info_integer(info, "waiting", waiting_count());
	redis.info_integer(info, "digest_slot", digest.slot);
	redis.info_text(info, "digest", digest.text);
	redis.info_integer(info, "verified", guard_verified());
	redis.info_integer(info, "claimed", status.claimed);
	health_info(info);
	away_info(info);
	vote_info(info);
	redis.info_integer(info, "rules", rules_finalized() ? 2 : 1);
	redis.info_integer(info, "rules_version", rules_version());
	redis.info_integer(info, "clocks_agree", clocks_agree_with_peers());
	info_message(info, "warning", rules_warning() ?: "");
	redis.info_text(info, "server_series", version_series_name(version_series()).text);
	redis.info_text(info, "group_series", version_series_name(series.group).text);
}

void info_open(void)
{
	redis.register_info(call_ctx, tell);
}
