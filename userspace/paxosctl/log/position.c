// SPDX-License-Identifier: GPL-2.0
/* A slot that a script has saved means something only in the log that it was read from. */
#include <inttypes.h>
#include <uuid/uuid.h>

#include "../commands.h"
#include "../cli/output.h"
#include "../cli/text.h"
#include "../../lib/history.h"
#include "position.h"

#define PAST_THE_END INT64_MAX

bool position_parse_log(struct value *value)
{
	return (!uuid_parse(value->text, value->field) && !uuid_is_null(value->field)) ||
	       value_expects(value, "the log_id that learn --json prints");
}

/* A salvaged log continues its ancestor for a reader that has only read their common slots. */
int position_check(const struct ipc_status *status, const uint8_t saved[16], uint64_t slot)
{
	char saved_id[UUID_TEXT_MAX], id[UUID_TEXT_MAX];
	uint64_t through;

	text_uuid(saved, saved_id);
	text_uuid(status->lineage.id, id);
	if (!history_shared(&status->lineage, saved, &through))
		return fail(EXIT_MISSING, "group %s has log %s, not %s", status->group, id,
			    saved_id);
	if (slot <= through)
		return EXIT_DONE;
	return fail(EXIT_MISSING,
		    "group %s has log %s, which agrees with %s only through slot %" PRIu64,
		    status->group, id, saved_id, through);
}

static int on_head(void *context, const struct ipc_log *log)
{
	*(struct ipc_log *)context = *log;
	return 0;
}

static int on_entry(void *, const struct ipc_entry *)
{
	return 0;
}

int position_read(struct ipc *ipc, const char *group, struct ipc_log *log)
{
	return ipc_learn(ipc, group, PAST_THE_END, 1,
			 &(struct ipc_reader) { log, on_head, on_entry });
}
