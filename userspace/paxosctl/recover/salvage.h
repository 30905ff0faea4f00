/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_SALVAGE_H
#define PAXOSCTL_SALVAGE_H

#include "../cli/args.h"

struct inspection;

#define SALVAGE_WORDS_MAX 31	/* the disks that recover takes as arguments */

struct salvage_request {
	/* The disk of the node that continues, then the others. */
	const char *source[1 + SALVAGE_WORDS_MAX + ARGS_OPTIONS_MAX];
	unsigned int sources;
	const char *target;	/* NULL: salvage in place */
	bool latest, skip_missing, force;
	bool preview;		/* only make the checks; the disks may be in use */
	json_t *result;		/* if set, gets the losses, and only they are printed */
};

extern const struct option_row salvage_options[];

/* Without --force, says what would be lost and fails.  Returns an exit status. */
int salvage_disks(const struct args *args, struct salvage_request request);
/* Prints where to get a snapshot, if the host of this salvaged disk may have none. */
void salvage_advise_snapshots(const struct inspection *seen);

#endif
