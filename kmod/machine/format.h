/* SPDX-License-Identifier: GPL-2.0 */
/* The log entries of a state machine.  All numbers are little-endian. */
#ifndef _PAXOS_MACHINE_FORMAT_H
#define _PAXOS_MACHINE_FORMAT_H

#include "../core/port.h"
#include "../../include/uapi/linux/paxos.h"

#define SM_MAGIC	0x4d535850	/* "PXSM" */
#define SM_VERSION	1
#define SM_WRITERS	64

enum sm_type {
	SM_UPDATES = 1,		/* a batch: for each update, a 16-bit length and the bytes */
	SM_PART,		/* SM_PART_BYTES of a checkpoint; the last part may be shorter */
	SM_MORE_UPDATES,	/* a batch without @after, which is @id less the batch's length */
};

#pragma pack(push, 1)

struct sm_header {
	__le32 magic;		/* SM_MAGIC ^ the CRC-32C of paxos_machine_ops.name */
	u8 version;		/* a machine halts at a version that it does not know */
	u8 type;
	__le16 index;		/* of a part; in a batch, the writer's node id */
	union {
		/* The batch takes effect only if the writer's last one had the id @after. */
		struct {
			__le64 id, after;
		};
		/* The checkpoint holds the state as of slot @base, when the log had this @cost. */
		struct {
			__le64 base, cost;
		};
	};
	/* A batch's header ends here. */
	__le32 size, digest;	/* of the whole checkpoint; see sm_digest() */
	__le32 writer;		/* a random number of the machine that proposed this part */
};

#pragma pack(pop)

#define SM_PART_BYTES	((u32)(PAXOS_VALUE_MAX - sizeof(struct sm_header)))

/* The id of each node's last batch, most recent first.  A checkpoint is this and then the state. */
struct sm_writers {
	__le64 history;		/* a digest of the ids and slots of all applied batches */
	__le64 evicted;		/* stands for the id of any node that is not listed */
	__le64 id[SM_WRITERS];
	__le16 node[SM_WRITERS];
};

#endif /* _PAXOS_MACHINE_FORMAT_H */
