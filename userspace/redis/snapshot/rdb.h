/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_RDB_H
#define PAXOS_REDIS_RDB_H

#include "source.h"

#define RDB_MAGIC_BYTES 9	/* "REDIS0010", "VALKEY080" */
#define RDB_MODULES_NAME "paxos-modules"
#define RDB_MODULES_BYTES 16
#define RDB_IMPORT_NAME "paxos-import"
#define RDB_PORTABLE_NAME "paxos-record"	/* see portable.c */

/* What an RDB file contains. */
struct rdb {
	bool valkey;		/* it has the signature of Valkey 9 and later */
	unsigned int version;	/* 0: it is not an RDB file */
	bool has_source;	/* it has this module's record */
	struct source source;	/* without fingerprints */
	bool portable;		/* it has the record in portable form instead */
	bool importing;		/* it was saved during an import */
	bool has_modules;
	uint8_t modules[RDB_MODULES_BYTES];	/* see loadable.c */

	/* Only rdb_scan() sets these. */
	bool intact;
	uint64_t databases;	/* the highest one that has keys, plus 1 */
	char module_type[10];	/* one type of another module, or empty */
};

/* The module type id with which the record begins. */
uint64_t rdb_record_id(void);
/* These may run in any thread.  Each reads more of the file than the previous one. */
void rdb_read_version(int fd, struct rdb *rdb);
void rdb_read_source(int fd, struct rdb *rdb);
void rdb_scan(int fd, struct rdb *rdb);

#endif
