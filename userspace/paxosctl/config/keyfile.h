/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_KEYFILE_H
#define PAXOSCTL_KEYFILE_H

#include <stdint.h>

#include <linux/paxos.h>

/*
 * The key in file @path, as genkey prints it.  An exit status; the error has been printed.
 * Who has it wipes it.
 */
int keyfile_read(const char *path, uint8_t key[PAXOS_KEY_SIZE]);
/* These generate a random key, and write one to a new file.  An exit status. */
int keyfile_draw(uint8_t key[PAXOS_KEY_SIZE]);
int keyfile_create(const char *path, const uint8_t key[PAXOS_KEY_SIZE]);
/* A new key as genkey prints it; the caller wipes and frees *@text.  An exit status. */
int keyfile_generate(char **text);

/* The id by which the nodes of @cluster know @key. */
uint32_t key_id(const uint8_t key[PAXOS_KEY_SIZE], const uint8_t cluster[16]);

#endif
