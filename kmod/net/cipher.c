// SPDX-License-Identifier: GPL-2.0
/*
 * ChaCha20-Poly1305 (RFC 8439) and HChaCha20 for seal.c, built on the kernel's crypto library.
 *
 * The library's chacha20poly1305_encrypt() generates the Poly1305 key in a separate call, and
 * computes that single block without vector instructions, which takes as long as eight blocks with
 * them.  This file generates the key and encrypts the head of the message in one call.  The result
 * is the same.
 *
 * The functions keep no state.  They run in the context of their callers in seal.c.
 */
#include <crypto/algapi.h>
#include <crypto/poly1305.h>

#include "../compat.h"
#include "seal.h"

/* With the key's block, the head fills the eight blocks that AVX2 computes at once. */
#define HEAD_MAX	(7 * CHACHA_BLOCK_SIZE)		/* bytes */
/* Enough for a small value in libpaxos's envelope. */
#define SHORT_MAX	(4 * CHACHA_BLOCK_SIZE)		/* bytes */
#define HDR_MAX		(8 * POLY1305_BLOCK_SIZE)	/* bytes */

static_assert(PAXOS_HDR_SIZE + PAXOS_OTHERS_MAX * PAXOS_OTHER_SIZE <= HDR_MAX, "any header fits");

/* The key stream of one message. */
struct stream {
	struct chacha_state state;	/* at the block after @head */
	u8 key[CHACHA_BLOCK_SIZE];	/* block 0; its first half is the Poly1305 key */
	u8 head[HEAD_MAX];
};

static void load_key(u32 *words, const u8 *key)
{
	memcpy(words, key, PAXOS_KEY_SIZE);
	le32_to_cpu_array(words, PAXOS_KEY_SIZE / sizeof(u32));
}

/* HChaCha20: derive the XChaCha20 @subkey from @key and the first 16 bytes of @nonce. */
void paxos_subkey(u8 *subkey, const u8 *key, const u8 *nonce)
{
	u32 words[PAXOS_KEY_SIZE / sizeof(u32)];
	struct chacha_state state;

	load_key(words, key);
	chacha_init(&state, words, nonce);
	hchacha_block(&state, words, 20);
	cpu_to_le32_array(words, ARRAY_SIZE(words));
	memcpy(subkey, words, sizeof(words));
	memzero_explicit(words, sizeof(words));
	memzero_explicit(&state, sizeof(state));
}

/* Fill @stream with the Poly1305 key, and with the head of @text XORed with the key stream. */
static void stream_begin(struct stream *stream, const u8 *text, u32 length, u64 nonce,
			 const u8 *key)
{
	__le64 input[] = { 0, cpu_to_le64(nonce) };	/* block counter 0, then the nonce */
	u32 words[PAXOS_KEY_SIZE / sizeof(u32)];
	u32 head = min_t(u32, length, HEAD_MAX);

	memset(stream->key, 0, sizeof(stream->key));
	memcpy(stream->head, text, head);
	load_key(words, key);
	chacha_init(&stream->state, words, (const u8 *)input);
	chacha20_crypt(&stream->state, stream->key, stream->key, sizeof(stream->key) + head);
	memzero_explicit(words, sizeof(words));
}

/* Store all of @text, XORed with the key stream, in @to. */
static void stream_finish(struct stream *stream, u8 *to, const u8 *text, u32 length)
{
	memcpy(to, stream->head, min_t(u32, length, HEAD_MAX));
	if (length > HEAD_MAX)
		chacha20_crypt(&stream->state, to + HEAD_MAX, text + HEAD_MAX, length - HEAD_MAX);
}

static void stream_erase(struct stream *stream, u32 length)
{
	memzero_explicit(stream, offsetof(struct stream, head) + min_t(u32, length, HEAD_MAX));
}

/* Copy @data to @at and pad it with zeros to whole blocks.  Return the end of the padding. */
static inline u8 *append_padded(u8 *at, const u8 *data, u32 length)
{
	memcpy(at, data, length);
	memset(at + length, 0, POLY1305_BLOCK_SIZE);
	return at + length + -length % POLY1305_BLOCK_SIZE;
}

/*
 * Compute the Poly1305 tag.  A library call costs more than copying a short message, so everything
 * but the whole blocks of a long message is gathered.  Not inlined, to keep stack frames small.
 */
static noinline void make_tag(u8 *tag, const u8 *key, const u8 *hdr, u32 hdr_size,
			      const u8 *sealed, u32 length)
{
	__le64 lengths[] = { cpu_to_le64(hdr_size), cpu_to_le64(length) };
	u32 whole = length > SHORT_MAX ? round_down(length, POLY1305_BLOCK_SIZE) : 0;
	u8 input[HDR_MAX + SHORT_MAX + sizeof(lengths)] __uninitialized;
	struct poly1305_desc_ctx poly __uninitialized;
	u8 *end = append_padded(input, hdr, hdr_size);

	poly1305_init(&poly, key);
	if (whole) {
		poly1305_update(&poly, input, end - input);
		poly1305_update(&poly, sealed, whole);
		end = input;
	}
	end = append_padded(end, sealed + whole, length - whole);
	memcpy(end, lengths, sizeof(lengths));
	poly1305_update(&poly, input, end + sizeof(lengths) - input);
	poly1305_final(&poly, tag);
}

/*
 * Encrypt the @length bytes of @text into @to, and append a tag over the ciphertext and @hdr, which
 * is a datagram's header.
 */
void paxos_encrypt(u8 *to, const u8 *text, u32 length, const u8 *hdr, u32 hdr_size, u64 nonce,
		   const u8 *key)
{
	struct stream stream __uninitialized;

	stream_begin(&stream, text, length, nonce, key);
	stream_finish(&stream, to, text, length);
	make_tag(to + length, stream.key, hdr, hdr_size, to, length);
	stream_erase(&stream, length);
}

/*
 * Decrypt the @length bytes at @sealed in place.  Their tag follows them.  Return false, and change
 * nothing, if the tag is wrong.
 */
bool paxos_decrypt(u8 *sealed, u32 length, const u8 *hdr, u32 hdr_size, u64 nonce, const u8 *key)
{
	u8 tag[PAXOS_TAG_SIZE];
	struct stream stream __uninitialized;
	bool valid;

	stream_begin(&stream, sealed, length, nonce, key);
	make_tag(tag, stream.key, hdr, hdr_size, sealed, length);
	valid = !crypto_memneq(tag, sealed + length, sizeof(tag));
	if (valid)
		stream_finish(&stream, sealed, sealed, length);
	stream_erase(&stream, length);
	memzero_explicit(tag, sizeof(tag));
	return valid;
}
