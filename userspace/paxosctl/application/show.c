// SPDX-License-Identifier: GPL-2.0
/* The applications in the output of status: a table or an array, with an entry for each host. */
#include <inttypes.h>

#include "../cli/output.h"
#include "../cli/text.h"
#include "application.h"
#include "show.h"

static bool has_saved_slot(const struct application *app, const struct replica *replica)
{
	return replica->claimed && !app->in_log;
}

static json_t *report_json(const struct ipc_status *status, const struct replica *replica)
{
	const struct ipc_claim *claim = replica->claim;
	char digest[17];

	if (!replica_reported(replica))
		return json_null();
	snprintf(digest, sizeof(digest), "%016" PRIx64, claim->report.digest);
	return json_pack("{s:I,s:I,s:I,s:o,s:o,s:s?}", "ago_ms", (json_int_t)claim->reported_ms,
			 "applied", (json_int_t)claim->report.applied,
			 "lag", (json_int_t)replica_lag(status, replica),
			 "error", replica_error(replica) ? json_text(claim->report.error) :
							   json_null(),
			 "digest_slot", claim->report.digest_slot ?
					json_integer(claim->report.digest_slot) : json_null(),
			 "digest", claim->report.digest_slot ? digest : NULL);
}

static json_t *application_json(const struct ipc_status *status, const struct application *app)
{
	json_t *hosts = json_array();
	bool diverged = false;

	for (const struct replica *replica = app->replica; replica->node; replica++) {
		json_t *saved = has_saved_slot(app, replica) ? json_integer(replica->claim->slot) :
							       json_null();

		diverged |= !!application_rival(app, replica);
		json_array_append_new(hosts, json_pack("{s:i,s:s,s:b,s:o,s:o}", "id", replica->node,
						       "condition",
						       condition_name(replica->condition),
						       "has_state", replica->has_state,
						       "saved", saved,
						       "report", report_json(status, replica)));
	}
	return json_pack("{s:s,s:i,s:b,s:o}", "name", app->name, "copies", application_copies(app),
			 "diverged", diverged, "hosts", hosts);
}

void applications_put(json_t *json, const struct ipc_status *status)
{
	json_t *list = json_array();

	for (struct application app = { 0 }; application_next(status, &app);)
		json_array_append_new(list, application_json(status, &app));
	if (json_array_size(list))
		json_object_set(json, "applications", list);
	json_decref(list);
}

static enum color condition_color(enum condition condition)
{
	if (condition >= CONDITION_NO_STATE)
		return COLOR_BAD;
	if (condition >= CONDITION_STOPPED)
		return COLOR_WARN;
	return condition == CONDITION_READY ? COLOR_GOOD : COLOR_NONE;
}

static void add_row(struct table *table, const struct ipc_status *status,
		    const struct application *app, const struct replica *replica)
{
	char age[AGE_TEXT_MAX];

	table_cell(table, replica == app->replica ? COLOR_HEAD : COLOR_NONE, "%u", replica->node);
	table_cell(table, COLOR_NONE, "%s", app->name);
	table_cell(table, condition_color(replica->condition), "%s",
		   condition_name(replica->condition));
	if (application_suspects(app, replica))
		table_cell(table, COLOR_BAD, "differs");
	else
		table_cell(table, COLOR_NONE, "%s", replica->has_state ? "yes" :
			   replica->condition == CONDITION_UNKNOWN ? "-" :
			   replica->current ? "untested" : "no");
	if (has_saved_slot(app, replica))
		table_cell(table, COLOR_NONE, "%" PRIu64, replica->claim->slot);
	else
		table_cell(table, COLOR_NONE, "-");
	if (replica_reported(replica)) {
		table_cell(table, COLOR_NONE, "%" PRIu64, replica_lag(status, replica));
		table_cell(table, COLOR_NONE, "%s", text_age(replica->claim->reported_ms, age));
	} else {
		table_cell(table, COLOR_NONE, "-");
		table_cell(table, COLOR_NONE, "-");
	}
	table_cell(table, replica_error(replica) ? COLOR_WARN : COLOR_NONE, "%s",
		   replica_error(replica) ?: "-");
}

void applications_print(const struct ipc_status *status)
{
	static const char * const head[] = {
		"ID", "APPLICATION", "CONDITION", "HAS STATE", "SAVED", "LAG", "REPORTED",
		"LAST ERROR",
	};
	struct table *table;

	if (!has_application(status))
		return;
	table = table_new(sizeof(head) / sizeof(head[0]));
	for (size_t i = 0; i < sizeof(head) / sizeof(head[0]); i++)
		table_cell(table, COLOR_HEAD, "%s", head[i]);
	for (struct application app = { 0 }; application_next(status, &app);)
		for (const struct replica *replica = app.replica; replica->node; replica++)
			add_row(table, status, &app, replica);
	table_print(table);
}
