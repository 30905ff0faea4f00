/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_HOLDER_H
#define PAXOSCTL_HOLDER_H

/*
 * Reports that the disk @path is in use, and returns EXIT_REFUSED.  If its node runs in another
 * network namespace, the message says where.  Otherwise it is "PATH is in use" and then @advice.
 */
int holder_fail(const char *path, const char *advice);

#endif
