// SPDX-License-Identifier: GPL-2.0
/* The ciphers that kmod/net/seal.c needs, for userspace tests, implemented with libsodium. */
#include "../../../kmod/net/seal.h"

#include <crypto/chacha20poly1305.h>
#include <sodium.h>

void xchacha20poly1305_encrypt(u8 *dst, const u8 *src, size_t src_len, const u8 *ad, size_t ad_len,
			       const u8 *nonce, const u8 *key)
{
	crypto_aead_xchacha20poly1305_ietf_encrypt(dst, NULL, src, src_len, ad, ad_len, NULL, nonce,
						   key);
}

bool xchacha20poly1305_decrypt(u8 *dst, const u8 *src, size_t src_len, const u8 *ad, size_t ad_len,
			       const u8 *nonce, const u8 *key)
{
	return !crypto_aead_xchacha20poly1305_ietf_decrypt(dst, NULL, NULL, src, src_len, ad,
							   ad_len, nonce, key);
}

void chacha20poly1305_encrypt(u8 *dst, const u8 *src, size_t src_len, const u8 *ad, size_t ad_len,
			      u64 nonce, const u8 *key)
{
	__le32 wide[3] = { 0, cpu_to_le32(nonce), cpu_to_le32(nonce >> 32) };

	crypto_aead_chacha20poly1305_ietf_encrypt(dst, NULL, src, src_len, ad, ad_len, NULL,
						  (u8 *)wide, key);
}

bool chacha20poly1305_decrypt(u8 *dst, const u8 *src, size_t src_len, const u8 *ad, size_t ad_len,
			      u64 nonce, const u8 *key)
{
	__le32 wide[3] = { 0, cpu_to_le32(nonce), cpu_to_le32(nonce >> 32) };

	return !crypto_aead_chacha20poly1305_ietf_decrypt(dst, NULL, NULL, src, src_len, ad, ad_len,
							  (u8 *)wide, key);
}

/* In the module, kmod/net/cipher.c provides this. */
void paxos_subkey(u8 *subkey, const u8 *key, const u8 *nonce)
{
	crypto_core_hchacha20(subkey, nonce, key, NULL);
}
