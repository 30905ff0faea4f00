/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The datagrams between "paxosctl join" on a new host and a member, its *sponsor*.
 *
 * The new host has the key file, but no node id and no cluster UUID, so these datagrams have their
 * own format.  Each is a header, a body and a tag, sealed with XChaCha20-Poly1305 and a random
 * nonce.  The secret is derived from the key file alone (net/seal.c).  A request is as long as its
 * answer, so a replay with a forged source amplifies nothing.  Modules without this format drop
 * both as malformed.
 */
#ifndef _PAXOS_CORE_JOIN_H
#define _PAXOS_CORE_JOIN_H

#include "../port.h"

#include "../../../include/paxos/disk.h"

#define PAXOS_MAGIC_JOIN	0x4a585050u	/* "PPXJ": a request */
#define PAXOS_MAGIC_SPONSOR	0x53585050u	/* "PPXS": an answer */
#define PAXOS_JOIN_PURPOSE	"join...."	/* for deriving the secret */

#define PAXOS_JOIN_MEMBERS	22u	/* most members that an answer lists; voters come first */

enum paxos_join_op {
	PAXOS_JOIN_QUERY,		/* changes nothing */
	PAXOS_JOIN_RESERVE,		/* get an unused id */
	PAXOS_JOIN_ADD,			/* begin "member add" for @node */
};

/* What the sponsor's log says about the id and disk in the request. */
enum paxos_standing {
	PAXOS_STANDING_UNKNOWN,
	PAXOS_STANDING_MEMBER,
	PAXOS_STANDING_TAKEN,		/* another disk has that id */
	PAXOS_STANDING_REMOVED,
};

/* Bits of paxos_join_answer.flags */
#define PAXOS_JOIN_EXISTS	0x1	/* the group has been bootstrapped */
#define PAXOS_JOIN_ABLE		0x2	/* the sponsor is a working voter, and has a quorum */
#define PAXOS_JOIN_ACCEPTED	0x4	/* it has acted on this RESERVE or ADD */
#define PAXOS_JOIN_BUSY		0x8	/* an ADD is in progress */
#define PAXOS_JOIN_HOPELESS	0x10	/* repeating the ADD of @failed cannot help */
#define PAXOS_JOIN_EXCLUSIVE	0x20	/* the log is reserved for a kernel module */
#define PAXOS_JOIN_PROFILES	0x40	/* the answer has @names and @profile */

struct paxos_join_request {
	__le64 challenge;		/* random; the answer repeats it */
	__le64 session;			/* RESERVE, ADD: both from the sponsor's latest answer */
	__le64 ticket;
	__u8 op;			/* enum paxos_join_op */
	__u8 profiles;			/* not 0: answer with PAXOS_JOIN_PROFILES */
	__u8 reserved[6];
	struct paxos_config_node node;	/* the new host's id and disk, if any; ADD: its address */
	char name[32];			/* with @profiles: the new host's name for the group */
};

struct paxos_join_names {
	char own[32];			/* the sponsor's name for the group */
	__le16 other_port;		/* of another cluster there with the requested name, or 0 */
};

struct paxos_join_address {
	__u8 family;			/* IP version, 4 or 6; 0: unknown */
	__u8 reserved;
	__le16 port;
	__u8 address[16];
};

struct paxos_join_member {
	__le16 node;
	__u8 voter;
	__u8 reserved;
	struct paxos_join_address first, second;
};

struct paxos_join_answer {
	__le64 challenge;
	__le64 session;
	__le64 ticket;
	__le64 config;			/* slot of the configuration that @member lists */
	__le64 retain;			/* the sponsor's settings, through @kernel */
	__le64 journal_size;
	__u8 cluster[16];
	__le32 heartbeat_ms;
	__le32 election_ms;
	__u8 mode, learn, kernel;
	__u8 flags;
	__u8 standing;			/* enum paxos_standing */
	__u8 members;
	__le16 sponsor;			/* its node id */
	__le16 id;			/* for an accepted RESERVE; 0: all ids are used */
	__le16 failed;			/* the node whose ADD was the last, and failed; or 0 */
	__u8 reserved[4];
	union {
		char error[128];	/* why it failed */
		struct paxos_join_names names;
	};
	union {
		struct paxos_join_member member[PAXOS_JOIN_MEMBERS];
		struct paxos_profile profile[PAXOS_JOIN_MEMBERS];	/* node 0: unknown */
	};
};

struct paxos_join_datagram {
	__le32 magic;			/* this and the next two are authenticated in the clear */
	__le32 reserved;
	__u8 nonce[24];
	union {
		struct paxos_join_request request;	/* padded with zeros */
		struct paxos_join_answer answer;
	};
	__u8 tag[16];
};

#define PAXOS_JOIN_HDR_SIZE	offsetof(struct paxos_join_datagram, answer)

static_assert(sizeof(struct paxos_join_datagram) == 1232, "a datagram fits every IPv6 path");

#endif /* _PAXOS_CORE_JOIN_H */
