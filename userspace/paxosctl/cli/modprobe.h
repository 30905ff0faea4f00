/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_MODPROBE_H
#define PAXOSCTL_MODPROBE_H

/* Tries to load a kernel module.  The caller checks the result by looking for its device. */
void try_modprobe(const char *module);

#endif
