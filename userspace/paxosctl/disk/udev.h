/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_UDEV_H
#define PAXOSCTL_UDEV_H

/* Prints the udev properties of the journal on @path.  Returns an exit status. */
int udev_identify(const char *path);

#endif
