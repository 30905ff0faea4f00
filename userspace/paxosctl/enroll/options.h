/* SPDX-License-Identifier: GPL-2.0 */
/* The rows that the option tables of create and join share. */
	{ "for", "raw|libpaxos|redis|locks|machine", "the kind of application",
	  AS(host_parse_kind, kind) },
	{ "gid", "GID", "the application's Unix group (default for Redis: redis)", AS_TEXT(gid) },
	{ "device", "DEV", "the journal's device or file (default: a file in /var/lib/paxos)",
	  AS_TEXT(device) },
	{ "size", "BYTES", "the size of a new journal", AS_SIZE(size, PAXOS_RING_MIN) },
	{ "retain", "SLOTS", "keep this many slots of a raw log, and trim older ones",
	  AS_NUMBER(retain, 1, INT64_MAX) },
	{ "key-file", "FILE", "the key (default /etc/paxos/GROUP.key)", AS_TEXT(key_file) },
	{ "address", "ADDR[,ADDR]", "where the others reach this host, if it cannot tell",
	  AS_TEXT(address) },
