/* SPDX-License-Identifier: GPL-2.0 */
/* What the running members of a group tell a host that has its key. */
#ifndef PAXOSCTL_ROSTER_H
#define PAXOSCTL_ROSTER_H

#include "../core.h"
#include "../disk/device.h"
#include "../config/conf.h"

#define ROSTER_SEEDS_MAX (4 * PAXOS_NODES_MAX)
#define ROSTER_SILENCE_MS 2000		/* for any answer */

struct roster_member {
	uint16_t node;
	bool voter;
	bool answers;			/* it is running */
	bool twice;			/* two nodes answer with its id */
	union address first, second;	/* family 0: unknown */
};

struct roster {
	/* Set by the caller, who also erases @secret. */
	uint8_t secret[PAXOS_KEY_SIZE];
	unsigned int seeds;
	union address seed[ROSTER_SEEDS_MAX];

	/* From the best answer, which is all zeros if no member has answered. */
	struct paxos_join_answer answer;
	union address sponsor;		/* where it came from */
	unsigned int members;
	struct roster_member member[PAXOS_JOIN_MEMBERS];

	/* From all answers. */
	uint64_t retain;		/* the most that a member keeps; 0: one keeps everything */
	uint16_t answered[ROSTER_SEEDS_MAX];	/* the node at each seed; 0: none answers */

	/* From roster_fetch_profiles(). */
	struct paxos_profile profile[PAXOS_PROFILES];
	char name[PAXOS_NAME_MAX + 1];	/* if all members that answer use the same; else empty */
	union address namesake;		/* a member's host runs another group of that name here */
};

void roster_set_key(struct roster *roster, const uint8_t key[PAXOS_KEY_SIZE]);
/* Adds an address to ask at.  Ignores one of family 0. */
void roster_add_seed(struct roster *roster, const union address *address);
/* Adds the addresses of the peers of @conf, whose names have been resolved. */
void roster_add_peers(struct roster *roster, const struct conf *conf);
/* Asks the seeds and the members that they name, also about @disk.  Returns an exit status. */
int roster_fetch(struct roster *roster, const struct device_label *disk);
/* After that, asks the members that have answered for profiles, and about the name @group. */
int roster_fetch_profiles(struct roster *roster, const char *group);
/* NULL if @node is not a member. */
const struct roster_member *roster_find(const struct roster *roster, uint16_t node);

/* These ask the sponsor.  False: it did not answer, or did not accept; fetch again and repeat. */
bool roster_reserve(struct roster *roster, uint16_t *node);
bool roster_request_add(struct roster *roster, const struct device_label *disk,
			const union address *address);

static inline bool roster_says(const struct roster *roster, uint8_t flag)
{
	return roster->answer.flags & flag;
}

#endif
