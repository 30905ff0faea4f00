/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_ADOPT_H
#define PAXOS_REDIS_ADOPT_H

/* Call before Redis loads its file.  Converts the file if it is portable; NULL, or the error. */
const char *adopt_portable_file(void);

#endif
