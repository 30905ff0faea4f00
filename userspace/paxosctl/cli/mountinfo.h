/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_MOUNTINFO_H
#define PAXOSCTL_MOUNTINFO_H

/* Undoes the octal escapes in a field of /proc/self/mountinfo, in place.  Returns @text. */
char *mountinfo_unescape(char *text);

#endif
