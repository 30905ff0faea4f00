/* SPDX-License-Identifier: GPL-2.0 */
/* Signatures of partition tables, file systems and other users of a device. */
#ifndef PAXOSCTL_SIGNATURE_H
#define PAXOSCTL_SIGNATURE_H

#define SIGNATURE_TEXT_MAX 64

/*
 * These set @text to what they found, worded to follow "holds", or to "" if they found nothing.
 * They only read, and return 0 or a negative errno.
 */

/* Finds any signature on a device that is not a journal. */
int signature_find(int fd, char text[SIGNATURE_TEXT_MAX]);
/* Finds a signature that paxos did not write.  Values and unreadable blocks are ignored. */
int signature_find_foreign(int fd, char text[SIGNATURE_TEXT_MAX]);

/* Erases all signatures.  Returns 0 or a negative errno. */
int signature_wipe(int fd);

#endif
