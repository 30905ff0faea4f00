// SPDX-License-Identifier: GPL-2.0
/*
 * Seal: XChaCha20-Poly1305 over each datagram, by a key that all hosts of a group have.
 *
 * The nonce stands in the head: the sessions of both nodes, and a counter.  A session is drawn
 * anew with each start, and the counter goes on through all that a start sends: to any node, under
 * any key, a piece once more.  So no nonce comes twice.  The head stays readable; the tag is
 * over it, too.  XChaCha20 makes a key of the sessions, and ChaCha20 goes on with that: the key
 * is kept as long as the sessions stay the same.
 *
 * There is no handshake and no state for a session but which counters have come, so who has no
 * key can have nothing done here.  What a node takes is what its administrator gave it, so
 * nobody can talk it into less.
 *
 * Keys change one host after the other: two are taken, and one of them seals.  Who seals with none
 * speaks format 1 as well, which hosts that are not upgraded want; who has a key does not.
 */
#include <crypto/chacha20poly1305.h>

#include "seal.h"

static_assert(sizeof(struct paxos_wire_hdr) - offsetof(struct paxos_wire_hdr, from_session) >=
	      XCHACHA20POLY1305_NONCE_SIZE && PAXOS_KEY_SIZE == CHACHA20POLY1305_KEY_SIZE &&
	      PAXOS_TAG_SIZE == CHACHA20POLY1305_AUTHTAG_SIZE, "the head has a nonce");

static const u8 *nonce_of(const void *hdr)
{
	return (const u8 *)hdr + offsetof(struct paxos_wire_hdr, from_session);
}

/* 32 bytes that only who has @file knows, others for each @purpose (8 bytes) and cluster. */
static void derive(u8 *out, const u8 *file, const char *purpose, const u8 *cluster)
{
	static const u8 zeros[PAXOS_KEY_SIZE];
	u8 sealed[PAXOS_KEY_SIZE + PAXOS_TAG_SIZE];
	u8 nonce[XCHACHA20POLY1305_NONCE_SIZE];

	memcpy(nonce, purpose, 8);
	memcpy(nonce + 8, cluster, 16);
	xchacha20poly1305_encrypt(sealed, zeros, sizeof(zeros), NULL, 0, nonce, file);
	memcpy(out, sealed, PAXOS_KEY_SIZE);
	memzero_explicit(sealed, sizeof(sealed));
}

static u32 id_of(const u8 *file, const u8 *cluster)
{
	u8 name[PAXOS_KEY_SIZE];
	__le32 id;

	derive(name, file, "name....", cluster);
	memcpy(&id, name, sizeof(id));
	memzero_explicit(name, sizeof(name));
	return le32_to_cpu(id) == PAXOS_KEY_NONE ? 1 : le32_to_cpu(id);
}

static struct paxos_key *find(const struct paxos_keys *keys, u32 id)
{
	u32 i;

	for (i = 0; i < PAXOS_KEYS_MAX; i++)
		if (keys->key[i].taken && keys->key[i].id == id)
			return (struct paxos_key *)&keys->key[i];
	return NULL;
}

/* What is known of the keys of @node; NULL: it was not heard. */
const struct paxos_node_keys *paxos_keys_of(const struct paxos_keys_view *view, u16 node)
{
	u32 i;

	for (i = 0; i < PAXOS_MEMBERS_MAX; i++)
		if (view->of[i].node == node)
			return &view->of[i];
	return NULL;
}

static void look(struct paxos_keys *keys)
{
	const struct paxos_key *key = &keys->key[keys->use], *other = &keys->key[!keys->use];

	keys->view.own.format = PAXOS_WIRE_V2;
	keys->view.own.key = key->id;
	keys->view.own.other_key = other->taken ? other->id : key->id;
}

static void close_window(struct paxos_keys *keys, u32 key, struct paxos_window *window)
{
	if (window->session)
		keys->closed[keys->next_closed++ % PAXOS_CLOSED_MAX] = (struct paxos_closed) {
			.session = window->session, .newest = window->newest, .key = key,
		};
	memset(window, 0, sizeof(*window));
}

static void close_windows(struct paxos_keys *keys, struct paxos_key *key)
{
	u32 i;

	for (i = 0; i < PAXOS_MEMBERS_MAX; i++) {
		close_window(keys, key->id, &key->window[i][0]);
		close_window(keys, key->id, &key->window[i][1]);
	}
}

/*
 * Take what is sealed with the key of @file (PAXOS_KEY_SIZE bytes; NULL: with none), too; *@id
 * is that key's then.  The first that is added seals.  False: there are two others.
 */
bool paxos_keys_add(struct paxos_keys *keys, const u8 *file, const u8 *cluster, u32 *id)
{
	struct paxos_key *key = &keys->key[keys->key[0].taken];

	*id = file ? id_of(file, cluster) : PAXOS_KEY_NONE;
	if (find(keys, *id))
		return true;
	if (key->taken)
		return false;
	key->taken = true;
	key->id = *id;
	/* A member that would accept any process's proposals cannot join an exclusive group. */
	if (file)
		derive(key->secret, file, keys->exclusive ? "sealexcl" : "seal....", cluster);
	look(keys);
	return true;
}

/* A start of @node has drawn its @session: what is for several nodes names it. */
void paxos_keys_begin(struct paxos_keys *keys, u16 node, u64 session)
{
	keys->node = node;
	keys->session = session;
}

bool paxos_keys_have(const struct paxos_keys *keys, u32 id)
{
	return find(keys, id);
}

/* Seal with @id, which is there. */
void paxos_keys_use(struct paxos_keys *keys, u32 id)
{
	keys->use = find(keys, id) - keys->key;
	look(keys);
}

/* Forget @id, which is there, and does not seal. */
void paxos_keys_drop(struct paxos_keys *keys, u32 id)
{
	struct paxos_key *key = find(keys, id);

	memzero_explicit(key->secret, sizeof(key->secret));
	memzero_explicit(key->to, sizeof(key->to));
	memzero_explicit(key->from, sizeof(key->from));
	close_windows(keys, key);
	/* Who stole it may have named any counter. */
	memset(keys->heard, 0, sizeof(keys->heard));
	key->taken = false;
	look(keys);
}

/* Is @kept for datagrams with @hdr? */
static bool suits(const struct paxos_subkey *kept, const struct paxos_hdr *hdr)
{
	return kept->from_session == hdr->from_session && kept->to_session == hdr->to_session;
}

/* Make it so; @wire is the same head. */
static void make_subkey(struct paxos_subkey *subkey, const struct paxos_key *key,
			const struct paxos_hdr *hdr, const void *wire)
{
	subkey->from_session = hdr->from_session;
	subkey->to_session = hdr->to_session;
	paxos_subkey(subkey->secret, key->secret, nonce_of(wire));
}

/*
 * Make a datagram of the @length bytes at @frag: what goes around them is in @frame, and what
 * stands for them is returned.  That is in @room (PAXOS_TAG_SIZE bytes more), if a key seals.
 */
const u8 *paxos_seal(struct paxos_keys *keys, struct paxos_frame *frame, struct paxos_hdr *hdr,
		     const u8 *frag, u32 length, u8 *room)
{
	struct paxos_key *key = &keys->key[keys->use];
	struct paxos_subkey *subkey = &key->to[hdr->to % PAXOS_MEMBERS_MAX];

	hdr->key = keys->view.own.key;
	hdr->other_key = keys->view.own.other_key;
	hdr->counter = ++keys->counter;
	if (key->id == PAXOS_KEY_NONE) {
		paxos_datagram_frame(frame, hdr, frag, length);
		return frag;
	}
	paxos_datagram_hdr(frame, hdr);
	if (!suits(subkey, hdr))
		make_subkey(subkey, key, hdr, &frame->hdr);
	paxos_encrypt(room, frag, length, (u8 *)&frame->hdr, frame->hdr_size, hdr->counter,
		      subkey->secret);
	memcpy(&frame->tag, room + length, sizeof(frame->tag));
	return room;
}

/* Open @datagram, which lies in @room; false: it is not what was sent. */
static bool open(struct paxos_key *key, const struct paxos_datagram *datagram, u8 *room)
{
	const struct paxos_hdr *hdr = &datagram->hdr;
	struct paxos_subkey *kept = &key->from[hdr->from % PAXOS_MEMBERS_MAX], other;
	u32 hdr_size = datagram->frag - room;
	bool known = suits(kept, hdr), opened;
	u8 *frag = room + hdr_size;

	if (!known)
		make_subkey(&other, key, hdr, room);
	opened = paxos_decrypt(frag, datagram->length, room, hdr_size, hdr->counter,
			       known ? kept->secret : other.secret);
	if (known)
		return opened;
	/* Anybody may name sessions: only who has the key changes what is kept. */
	if (opened)
		*kept = other;
	memzero_explicit(&other, sizeof(other));
	return opened;
}

/*
 * What is for several nodes is for this one alone from here on.  If none of the sessions is ours,
 * it is for an earlier life of ours.
 */
static void pick_own(const struct paxos_keys *keys, struct paxos_hdr *hdr)
{
	const u8 *at = hdr->other_sessions, *end = at + hdr->others * PAXOS_OTHER_SIZE;
	bool shared = false, ours = false;
	__le64 session;

	/* Our own came back: that is for others. */
	if (hdr->from == keys->node)
		return;
	for (; at < end; at += sizeof(session)) {
		memcpy(&session, at, sizeof(session));
		shared |= session != 0;
		ours |= session == cpu_to_le64(keys->session);
	}
	if (!shared)
		return;
	hdr->to = keys->node;
	hdr->to_session = ours ? keys->session : 0;
}

/* Is there a key that opens anything? */
static bool have_secret(const struct paxos_keys *keys)
{
	return keys->view.own.key != PAXOS_KEY_NONE || keys->view.own.other_key != PAXOS_KEY_NONE;
}

/*
 * Take the @length bytes of @data apart; what is sealed is opened in @room, which has place for
 * any datagram, and may be where it lies.  Only if they were not dropped is @datagram to be
 * believed; of PAXOS_DROPPED_NO_KEY it has the head as anybody may have written it.
 */
enum paxos_dropped paxos_unseal(struct paxos_keys *keys, struct paxos_datagram *datagram,
				const u8 *data, size_t length, const u8 *cluster, u8 *room)
{
	enum paxos_dropped dropped;
	struct paxos_hdr *hdr;
	struct paxos_key *key;

	/* Nobody may change it between the look at its tag and its use. */
	if (data != room && have_secret(keys) && length <= PAXOS_DATAGRAM_MAX)
		data = memcpy(room, data, length);
	dropped = paxos_datagram_open(datagram, data, length, cluster);
	if (dropped != PAXOS_DROPPED_NONE && dropped != PAXOS_DROPPED_SEALED)
		return dropped;
	key = find(keys, datagram->hdr.key);
	if (!key || (datagram->format == PAXOS_WIRE_V1 && paxos_keys_seal(keys)))
		return PAXOS_DROPPED_NO_KEY;
	if (dropped == PAXOS_DROPPED_SEALED && !open(key, datagram, room))
		return PAXOS_DROPPED_CORRUPT;
	hdr = &datagram->hdr;
	datagram->trailer = 0;
	if (hdr->frags == 1 && datagram->length > hdr->size) {
		datagram->trailer = datagram->length - hdr->size;
		datagram->length = hdr->size;
	}
	if (hdr->others && hdr->to != keys->node)
		pick_own(keys, hdr);
	return PAXOS_DROPPED_NONE;
}

/* A datagram of @member was opened: its @hdr tells which keys that has. */
void paxos_keys_on_report(struct paxos_keys *keys, u32 member, const struct paxos_hdr *hdr)
{
	struct paxos_node_keys *of = keys->view.of;
	u32 i;

	/* One that was delayed, or recorded, tells how it was. */
	if (hdr->key != PAXOS_KEY_NONE) {
		if (keys->heard[member].session == hdr->from_session &&
		    keys->heard[member].counter > hdr->counter)
			return;
		keys->heard[member].session = hdr->from_session;
		keys->heard[member].counter = hdr->counter;
	}
	/* It may have had another index: what was said by that is old. */
	for (i = 0; of[member].node != hdr->from && i < PAXOS_MEMBERS_MAX; i++)
		if (of[i].node == hdr->from)
			of[i].node = 0;
	of[member] = (struct paxos_node_keys) {
		.node = hdr->from,
		.format = hdr->format,
		.key = hdr->key,
		.other_key = hdr->other_key,
	};
}

static struct paxos_window *window_of(const struct paxos_keys *keys, u32 member,
				      const struct paxos_hdr *hdr)
{
	return &find(keys, hdr->key)->window[member][paxos_message_is_bulk(hdr->type)];
}

/* The lowest counter of the key and the session of @hdr that is beyond all closed windows. */
static u64 first_open(const struct paxos_keys *keys, const struct paxos_hdr *hdr)
{
	const struct paxos_closed *closed;
	u64 first = 0;

	for (closed = keys->closed; closed < keys->closed + PAXOS_CLOSED_MAX; closed++)
		if (closed->session == hdr->from_session && closed->key == hdr->key)
			first = port_max(first, closed->newest + 1);
	return first;
}

/*
 * Of a datagram of @member that was opened, and does not name both present sessions: was it, or a
 * later one of its sender's life, taken already?
 */
bool paxos_keys_superseded(const struct paxos_keys *keys, u32 member, const struct paxos_hdr *hdr)
{
	const struct paxos_window *window = window_of(keys, member, hdr);

	return (window->session == hdr->from_session && hdr->counter <= window->newest) ||
	       hdr->counter < first_open(keys, hdr);
}

/* False: @counter came before, or is too old to tell. */
static bool take(struct paxos_window *window, u64 counter)
{
	u64 word = counter / 64, newest = window->newest / 64, bit = 1ull << counter % 64, fresh;
	u64 *seen = &window->seen[word % PAXOS_WINDOW_WORDS];

	if (counter < window->first || word + PAXOS_WINDOW_WORDS <= newest)
		return false;
	if (counter > window->newest) {
		fresh = port_min(word - newest, PAXOS_WINDOW_WORDS);
		while (fresh--)
			window->seen[(word - fresh) % PAXOS_WINDOW_WORDS] = 0;
		window->newest = counter;
	}
	if (*seen & bit)
		return false;
	*seen |= bit;
	return true;
}

/*
 * Did this datagram, which was opened and is of the present session of @member, come before?
 * What has a sum alone is let through: who replays that could write it as well.
 */
bool paxos_keys_replayed(struct paxos_keys *keys, u32 member, const struct paxos_hdr *hdr)
{
	struct paxos_window *window;

	if (hdr->key == PAXOS_KEY_NONE)
		return false;
	window = window_of(keys, member, hdr);
	if (window->session != hdr->from_session) {
		close_window(keys, hdr->key, window);
		window->session = hdr->from_session;
		window->first = first_open(keys, hdr);
	}
	return !take(window, hdr->counter);
}
