// SPDX-License-Identifier: GPL-2.0
/*
 * Are all hosts alike?  Whoever asks gets the digest of the host that he is at; the others have
 * theirs, of the same slot, in INFO paxos and in the server's log.
 */
#include <stdio.h>

#include "../server/call.h"
#include "../clients/command.h"
#include "digest.h"
#include "../log/run.h"

struct digest digest;

static int take(struct redis_ctx *ctx, struct redis_string **argv, int argc)
{
	struct redis_reply *reply;
	const char *text;
	size_t size;

	reply = call_plain(ctx, "DEBUG", "Ec", "DIGEST");
	text = redis.reply_text(reply, &size);
	snprintf(digest.text, sizeof(digest.text), "%.*s", text ? (int)size : 0, text);
	digest.slot = run.slot;
	redis.log(call_ctx, "notice", "paxos: data digest at slot %llu: %s",
		  (unsigned long long)digest.slot, digest.text);
	return call_answer(ctx, reply);
}

void digest_open(void)
{
	command_add("paxos.digest", 1, take, "readonly", 0)->class = COMMAND_WRITE;
}
