/* SPDX-License-Identifier: GPL-2.0 */
/*
 * What tables.c asks of a core, of whatever version: bytes go in and come out, so that it
 * needs none of its headers.
 */
#ifndef _UPGRADE_CORE_H
#define _UPGRADE_CORE_H

#include <stdbool.h>
#include <stdint.h>

struct core {
	unsigned int format;	/* the newest log format that it supports */
	/* An empty log, of voters 1 .. @members. */
	void (*begin)(unsigned int members);
	/*
	 * An entry, as it is on the wire, is chosen in the next slot.  Returns the type that
	 * it is delivered as; 0: this version cannot read it.
	 */
	int (*apply)(const void *entry, uint32_t length, uint64_t *first);
	uint32_t (*write)(uint8_t *table);
	bool (*read)(const uint8_t *table, uint32_t length);
};

#endif /* _UPGRADE_CORE_H */
