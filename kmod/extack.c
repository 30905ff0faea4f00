// SPDX-License-Identifier: GPL-2.0
/* Formatted netlink error messages.  This file has no state, and is called in process context. */
#include <linux/kernel.h>

#include "extack.h"

/**
 * paxos_extack() - set a formatted error message for a netlink request
 * @extack: must be embedded in a struct paxos_extack
 * @attr: the attribute that caused the error, or NULL
 * @format: printf format; the result is truncated to PAXOS_MESSAGE_TEXT_MAX bytes
 *
 * tests/static/extack-lengths checks that no message can exceed that limit.
 */
void paxos_extack(struct netlink_ext_ack *extack, const struct nlattr *attr,
		  const char *format, ...)
{
	struct paxos_extack *own = container_of(extack, struct paxos_extack, extack);
	va_list args;

	va_start(args, format);
	vscnprintf(own->text, sizeof(own->text), format, args);
	va_end(args);
	extack->_msg = own->text;
	extack->bad_attr = attr;
}
