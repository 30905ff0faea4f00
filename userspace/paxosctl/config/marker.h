/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_MARKER_H
#define PAXOSCTL_MARKER_H

#include <limits.h>
#include <stdint.h>
#include <sys/types.h>

/* One fact about a node, which holds if the file exists. */
struct marker {
	char path[PATH_MAX];
};

/* This host has started @node of @cluster. */
void marker_started(struct marker *marker, const uint8_t cluster[16], uint16_t node);
/* A link to the file from which that node was last started or reloaded. */
void marker_configured(struct marker *marker, const uint8_t cluster[16], uint16_t node);
/* That node was removed from its group, and "paxosctl retire" has not finished. */
void marker_removed(struct marker *marker, const uint8_t cluster[16], uint16_t node);
/* The administrator has dropped @key (0: none) from that node. */
void marker_retired(struct marker *marker, const uint8_t cluster[16], uint16_t node,
		    uint32_t key);
/* The administrator has put this host on standby for the locks of @group. */
void marker_standby(struct marker *marker, const char *group);

bool marker_exists(const struct marker *marker);
/* Creates the file durably.  Returns 0 or a negative errno. */
int marker_set(const struct marker *marker);
/* The same, and lets every user test for it, whatever the umask was. */
int marker_publish(const struct marker *marker);
/* Makes it a link to @target, which need not survive a reboot.  Returns 0 or a negative errno. */
int marker_link(const struct marker *marker, const char *target);
/* Removes the file durably.  Returns 0 or a negative errno. */
int marker_remove(const struct marker *marker);
void marker_clear(const struct marker *marker);
/* Clears every fact about @node of @cluster. */
void marker_clear_node(const uint8_t cluster[16], uint16_t node);

/* The state directory, which may not exist yet. */
const char *marker_directory(void);
/* Creates a directory and its parents durably.  Returns 0 or a negative errno. */
int marker_create_directory(const char *path, mode_t mode);

#endif
