// SPDX-License-Identifier: GPL-2.0
/*
 * The id of a key, computed as the module does (id_of() in kmod/net/seal.c).  It lets paxosctl
 * compare a key file with a running group without loading the key into that group.
 */
#include <endian.h>
#include <sodium.h>
#include <string.h>

#include "keyfile.h"

/* The cipher needs no sodium_init(), which could block on entropy early in the boot. */
uint32_t key_id(const uint8_t key[PAXOS_KEY_SIZE], const uint8_t cluster[16])
{
	uint8_t nonce[crypto_stream_xchacha20_NONCEBYTES] = "name....";
	uint32_t id = 0;

	memcpy(nonce + 8, cluster, 16);
	/* The module uses the AEAD, whose key stream starts at block 1. */
	crypto_stream_xchacha20_xor_ic((uint8_t *)&id, (uint8_t *)&id, sizeof(id), nonce, 1, key);
	return le32toh(id) ?: 1;
}
