/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Seal: the keys of a group, and what they make of its datagrams.
 *
 * Keys have ids, which are no secret.  `none` is one, too: what it seals has a sum for a tag.
 */
#ifndef _PAXOS_SEAL_H
#define _PAXOS_SEAL_H

#include "../core/format/datagram.h"
#include "../core/replica.h"

#define PAXOS_KEYS_MAX		2u	/* one that seals, and one more that is taken */
#define PAXOS_WINDOW_WORDS	64u	/* 4096 datagrams, less a word */
#define PAXOS_CLOSED_MAX	128u	/* windows that are remembered; then the oldest goes */

/* Which datagrams of a session have come, of those that do not overtake each other. */
struct paxos_window {
	u64 session;
	u64 first;			/* lower counters came before it was opened */
	u64 newest;			/* the highest counter */
	u64 seen[PAXOS_WINDOW_WORDS];	/* a bit each */
};

/* What is left of a window when another session, or key, takes its place: both may come back. */
struct paxos_closed {
	u64 session;
	u64 newest;
	u32 key;
};

/* What a key is for all that one session sends to another. */
struct paxos_subkey {
	u64 from_session;		/* 0: none */
	u64 to_session;
	u8 secret[PAXOS_KEY_SIZE];
};

/* A key as a group uses it: another cluster makes another one of the same file. */
struct paxos_key {
	bool taken;			/* false: there is none here, not even `none` */
	u32 id;
	u8 secret[PAXOS_KEY_SIZE];
	/* Made of @secret last, to seal and to open: by the other node's id, modulo. */
	struct paxos_subkey to[PAXOS_MEMBERS_MAX], from[PAXOS_MEMBERS_MAX];
	/*
	 * Of what it sealed, by sender; [1]: of bulk, which may be late by thousands.  Each key has
	 * its own, so that who stole one cannot use up the counters of the next.
	 */
	struct paxos_window window[PAXOS_MEMBERS_MAX][2];
};

/* Which keys a node has, as its heads say. */
struct paxos_node_keys {
	u16 node;			/* 0: it was not heard */
	u8 format;			/* newest of datagrams that it speaks */
	u32 key;			/* that it seals with, */
	u32 other_key;			/* and one more that it takes; the same: no other */
};

/* What may be known of keys: ids. */
struct paxos_keys_view {
	struct paxos_node_keys own;
	struct paxos_node_keys of[PAXOS_MEMBERS_MAX];	/* by index */
};

/* Guarded by the engine's lock. */
struct paxos_keys {
	struct paxos_key key[PAXOS_KEYS_MAX];
	bool exclusive;			/* set before keys are added */
	u32 use;			/* index of the one that seals */
	u64 counter;			/* of the newest datagram; never goes back */
	u16 node;			/* ours */
	u64 session;
	struct paxos_keys_view view;
	struct {
		u64 session;
		u64 counter;
	} heard[PAXOS_MEMBERS_MAX];	/* the sealed datagram that @view has its word from */
	struct paxos_closed closed[PAXOS_CLOSED_MAX];
	u32 next_closed;
};

/* Does a key seal what this node sends?  Then it speaks format 2 alone. */
static inline bool paxos_keys_seal(const struct paxos_keys *keys)
{
	return keys->view.own.key != PAXOS_KEY_NONE;
}

/* The same of node @node, whose index is @member, as far as it was heard. */
static inline bool paxos_keys_peer_seals(const struct paxos_keys *keys, u32 member, u16 node)
{
	return keys->view.of[member].node == node && keys->view.of[member].key != PAXOS_KEY_NONE;
}

const struct paxos_node_keys *paxos_keys_of(const struct paxos_keys_view *view, u16 node);

bool paxos_keys_add(struct paxos_keys *keys, const u8 *file, const u8 *cluster, u32 *id);
void paxos_keys_begin(struct paxos_keys *keys, u16 node, u64 session);
bool paxos_keys_have(const struct paxos_keys *keys, u32 id);
void paxos_keys_use(struct paxos_keys *keys, u32 id);
void paxos_keys_drop(struct paxos_keys *keys, u32 id);

const u8 *paxos_seal(struct paxos_keys *keys, struct paxos_frame *frame, struct paxos_hdr *hdr,
		     const u8 *frag, u32 length, u8 *room);
enum paxos_dropped paxos_unseal(struct paxos_keys *keys, struct paxos_datagram *datagram,
				const u8 *data, size_t length, const u8 *cluster, u8 *room);
void paxos_keys_on_report(struct paxos_keys *keys, u32 member, const struct paxos_hdr *hdr);
bool paxos_keys_replayed(struct paxos_keys *keys, u32 member, const struct paxos_hdr *hdr);
bool paxos_keys_superseded(const struct paxos_keys *keys, u32 member, const struct paxos_hdr *hdr);

/* cipher.c; the key that XChaCha20 makes of @key and the first 16 bytes of @nonce */
void paxos_subkey(u8 *subkey, const u8 *key, const u8 *nonce);
void paxos_encrypt(u8 *to, const u8 *text, u32 length, const u8 *hdr, u32 hdr_size, u64 nonce,
		   const u8 *key);
bool paxos_decrypt(u8 *sealed, u32 length, const u8 *hdr, u32 hdr_size, u64 nonce,
		   const u8 *key);

#endif /* _PAXOS_SEAL_H */
