/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_FIELDS_H
#define PAXOSCTL_FIELDS_H

#include <stddef.h>

#include "../../lib/ipc.h"

enum field_type { FIELD_BOOL, FIELD_U8, FIELD_U16, FIELD_U32, FIELD_U64 };

/* A member of struct ipc_status that JSON and the metrics report unchanged. */
struct field {
	size_t offset;
	enum field_type type;
	const char *key;	/* in the JSON status object; NULL: none */
	bool zero_is_null;	/* in JSON */
	const char *metric;	/* name of the gauge; NULL: none */
	const char *help;
};

extern const struct field status_fields[];

#define FIELD(member)	offsetof(struct ipc_status, member)
#define FIELDS_END	sizeof(struct ipc_status)

/* Returns the row of a FIELD(), or the last row for FIELDS_END. */
const struct field *field_at(size_t offset);
uint64_t field_value(const struct field *field, const struct ipc_status *status);

#endif
