// SPDX-License-Identifier: GPL-2.0
/*
 * ChaCha20-Poly1305 (RFC 8439) and HChaCha20 for seal.c, built on the kernel's crypto library.
 *
 * The library's chacha20poly1305_encrypt() generates the Poly1305 key in a separate call, and
 * computes that single block without vector instructions.  For a short message that is most of the
 * work.  This file generates the Poly1305 key and encrypts a short message in one call, which gives
 * the same bytes in half the time.
 *
 * The functions keep no state.  They run in the context of their callers in seal.c.
 */
#include <crypto/algapi.h>
#include <crypto/chacha20poly1305.h>
#include <crypto/poly1305.h>

#include "../compat.h"
#include "seal.h"

/* Enough for a small value in libpaxos's envelope.  More would exceed KASAN's stack frame limit. */
#define SHORT_MAX	(4 * CHACHA_BLOCK_SIZE)		/* bytes */
#define HDR_MAX		(8 * POLY1305_BLOCK_SIZE)	/* bytes */

/* The input and output of one ChaCha20 call. */
struct stream {
	u8 key[CHACHA_BLOCK_SIZE];	/* block 0; its first half is the Poly1305 key */
	u8 text[SHORT_MAX];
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

/* Fill @stream with the Poly1305 key, and with @text XORed with the key stream. */
static void xor_stream(struct stream *stream, const u8 *text, u32 length, u64 nonce, const u8 *key)
{
	__le64 input[] = { 0, cpu_to_le64(nonce) };	/* block counter 0, then the nonce */
	u32 words[PAXOS_KEY_SIZE / sizeof(u32)];
	struct chacha_state state;

	memset(stream->key, 0, sizeof(stream->key));
	memcpy(stream->text, text, length);
	load_key(words, key);
	chacha_init(&state, words, (const u8 *)input);
	chacha20_crypt(&state, stream->key, stream->key, sizeof(stream->key) + length);
	memzero_explicit(words, sizeof(words));
	memzero_explicit(&state, sizeof(state));
}

/* Copy @data to @at and pad it with zeros to whole blocks.  Return the end of the padding. */
static inline u8 *append_padded(u8 *at, const u8 *data, u32 length)
{
	memcpy(at, data, length);
	memset(at + length, 0, POLY1305_BLOCK_SIZE);
	return at + length + -length % POLY1305_BLOCK_SIZE;
}

/*
 * Compute the Poly1305 tag.  A library call costs more than copying a short message, so the input
 * is gathered for a single update.
 */
static void make_tag(u8 *tag, const u8 *key, const u8 *hdr, u32 hdr_size, const u8 *sealed,
		     u32 length)
{
	__le64 lengths[] = { cpu_to_le64(hdr_size), cpu_to_le64(length) };
	u8 input[HDR_MAX + SHORT_MAX + sizeof(lengths)] __uninitialized;
	struct poly1305_desc_ctx poly __uninitialized;
	u8 *end;

	end = append_padded(append_padded(input, hdr, hdr_size), sealed, length);
	memcpy(end, lengths, sizeof(lengths));
	poly1305_init(&poly, key);
	poly1305_update(&poly, input, end + sizeof(lengths) - input);
	poly1305_final(&poly, tag);
}

/* Encrypt the @length bytes of @text into @to, and append a tag over @hdr and the ciphertext. */
void paxos_encrypt(u8 *to, const u8 *text, u32 length, const u8 *hdr, u32 hdr_size, u64 nonce,
		   const u8 *key)
{
	struct stream stream __uninitialized;

	if (length > SHORT_MAX || hdr_size > HDR_MAX) {
		chacha20poly1305_encrypt(to, text, length, hdr, hdr_size, nonce, key);
		return;
	}
	xor_stream(&stream, text, length, nonce, key);
	memcpy(to, stream.text, length);
	make_tag(to + length, stream.key, hdr, hdr_size, to, length);
	memzero_explicit(&stream, sizeof(stream));
}

/*
 * Decrypt the @length bytes at @sealed in place.  Their tag follows them.  Return false if the tag
 * is wrong.
 */
bool paxos_decrypt(u8 *sealed, u32 length, const u8 *hdr, u32 hdr_size, u64 nonce, const u8 *key)
{
	u8 tag[PAXOS_TAG_SIZE];
	struct stream stream __uninitialized;
	bool valid;

	if (length > SHORT_MAX || hdr_size > HDR_MAX)
		return chacha20poly1305_decrypt(sealed, sealed, length + PAXOS_TAG_SIZE, hdr,
						hdr_size, nonce, key);
	xor_stream(&stream, sealed, length, nonce, key);
	make_tag(tag, stream.key, hdr, hdr_size, sealed, length);
	valid = !crypto_memneq(tag, sealed + length, sizeof(tag));
	if (valid)
		memcpy(sealed, stream.text, length);
	memzero_explicit(&stream, sizeof(stream));
	memzero_explicit(tag, sizeof(tag));
	return valid;
}
