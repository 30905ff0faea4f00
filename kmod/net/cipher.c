// SPDX-License-Identifier: GPL-2.0
/*
 * Cipher: what seal.c wants of ChaCha20-Poly1305 (RFC 8439), of the kernel's library.
 *
 * Its chacha20poly1305_encrypt() makes the key of the tag in a call of its own, and one block
 * alone without vector instructions.  Of a short text that is most of the work: so here the key
 * and the text are one call, which gives the same bytes in half the time.
 */
#include <crypto/algapi.h>
#include <crypto/chacha20poly1305.h>
#include <crypto/poly1305.h>

#include "../compat.h"
#include "seal.h"

/* Enough for a small value in libpaxos's envelope.  More would exceed KASAN's stack frame limit. */
#define SHORT_MAX	(4 * CHACHA_BLOCK_SIZE)		/* bytes */
#define HEAD_MAX	(8 * POLY1305_BLOCK_SIZE)	/* bytes */

/* What a ChaCha20 stream is laid over. */
struct cover {
	u8 key[CHACHA_BLOCK_SIZE];	/* of the tag: its first half */
	u8 text[SHORT_MAX];
};

static void load_key(u32 *words, const u8 *key)
{
	memcpy(words, key, PAXOS_KEY_SIZE);
	le32_to_cpu_array(words, PAXOS_KEY_SIZE / sizeof(u32));
}

/* HChaCha20, by which XChaCha20 makes a key of another one and of most of a nonce. */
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

static void lay_over(struct cover *cover, const u8 *text, u32 length, u64 nonce, const u8 *key)
{
	__le64 input[] = { 0, cpu_to_le64(nonce) };	/* from block 0 on */
	u32 words[PAXOS_KEY_SIZE / sizeof(u32)];
	struct chacha_state state;

	memset(cover->key, 0, sizeof(cover->key));
	memcpy(cover->text, text, length);
	load_key(words, key);
	chacha_init(&state, words, (const u8 *)input);
	chacha20_crypt(&state, cover->key, cover->key, sizeof(cover->key) + length);
	memzero_explicit(words, sizeof(words));
	memzero_explicit(&state, sizeof(state));
}

/* Copy @data to @at and pad it with zeros to whole blocks.  Return the end of the padding. */
static inline u8 *append(u8 *at, const u8 *data, u32 length)
{
	memcpy(at, data, length);
	memset(at + length, 0, POLY1305_BLOCK_SIZE);
	return at + length + -length % POLY1305_BLOCK_SIZE;
}

/* Each call of the library costs more than copying a short message, so there is only one. */
static void make_tag(u8 *tag, const u8 *key, const u8 *hdr, u32 hdr_size, const u8 *sealed,
		     u32 length)
{
	__le64 lengths[] = { cpu_to_le64(hdr_size), cpu_to_le64(length) };
	u8 input[HEAD_MAX + SHORT_MAX + sizeof(lengths)] __uninitialized;
	struct poly1305_desc_ctx sum __uninitialized;
	u8 *end;

	end = append(append(input, hdr, hdr_size), sealed, length);
	memcpy(end, lengths, sizeof(lengths));
	poly1305_init(&sum, key);
	poly1305_update(&sum, input, end + sizeof(lengths) - input);
	poly1305_final(&sum, tag);
}

/* @to becomes the @length bytes of @text, sealed, and the tag over them and @hdr. */
void paxos_encrypt(u8 *to, const u8 *text, u32 length, const u8 *hdr, u32 hdr_size, u64 nonce,
		   const u8 *key)
{
	struct cover cover __uninitialized;

	if (length > SHORT_MAX || hdr_size > HEAD_MAX) {
		chacha20poly1305_encrypt(to, text, length, hdr, hdr_size, nonce, key);
		return;
	}
	lay_over(&cover, text, length, nonce, key);
	memcpy(to, cover.text, length);
	make_tag(to + length, cover.key, hdr, hdr_size, to, length);
	memzero_explicit(&cover, sizeof(cover));
}

/* Open the @length bytes at @sealed, behind which their tag stands; false: it is not right. */
bool paxos_decrypt(u8 *sealed, u32 length, const u8 *hdr, u32 hdr_size, u64 nonce, const u8 *key)
{
	u8 tag[PAXOS_TAG_SIZE];
	struct cover cover __uninitialized;
	bool same;

	if (length > SHORT_MAX || hdr_size > HEAD_MAX)
		return chacha20poly1305_decrypt(sealed, sealed, length + PAXOS_TAG_SIZE, hdr,
						hdr_size, nonce, key);
	lay_over(&cover, sealed, length, nonce, key);
	make_tag(tag, cover.key, hdr, hdr_size, sealed, length);
	same = !crypto_memneq(tag, sealed + length, sizeof(tag));
	if (same)
		memcpy(sealed, cover.text, length);
	memzero_explicit(&cover, sizeof(cover));
	memzero_explicit(tag, sizeof(tag));
	return same;
}
