/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOSCTL_TEXT_H
#define PAXOSCTL_TEXT_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <linux/paxos.h>

#include "../../lib/names.h"

bool text_is_utf8(const void *bytes, size_t length);
/* Base64 of @bytes with a NUL, in new memory. */
char *text_base64(const void *bytes, size_t length);
bool text_has_control(const char *text);
/* @text with control characters and invalid UTF-8 escaped, in new memory; NULL if there is none. */
char *text_escape(const char *text);
/* @path as one argument of a shell command.  Returns @path itself if it needs no quotes. */
#define SHELL_TEXT_MAX (4 * PAXOS_DEVICE_PATH_MAX + 8)
const char *text_shell(const char *path, char text[SHELL_TEXT_MAX]);
/* Prints a value for people, on one line, with backslashes and control characters escaped. */
void text_print_value(FILE *file, const void *bytes, size_t length);
/* Adds "value", and "encoding" where it is not UTF-8 text. */
void text_json_value(json_t *object, const void *bytes, size_t length);
/* Prints the same members, exactly as jansson does in its compact format. */
void text_print_json_value(FILE *file, const void *bytes, size_t length);

/* "ROUND.NODE", as ballots are written everywhere. */
#define BALLOT_TEXT_MAX 24
const char *text_ballot(uint64_t ballot, char text[BALLOT_TEXT_MAX]);

/* The id of a key, as it is typed; 0 is none. */
#define KEY_TEXT_MAX 9
const char *text_key(uint32_t id, char text[KEY_TEXT_MAX]);

#define UUID_TEXT_MAX 37
const char *text_uuid(const uint8_t uuid[16], char text[UUID_TEXT_MAX]);

#define VERSION_TEXT_MAX 16
const char *text_version(uint32_t code, char text[VERSION_TEXT_MAX]);

/* Words for what the kernel sends as numbers: the same in text and in JSON. */
const char *text_role(unsigned int role);
const char *text_health(unsigned int health);
/* What a group is that does not say it: as all were before it could be said. */
const char *text_mode(unsigned int mode);
const char *text_kernel(unsigned int kernel);	/* NULL for 0 */
const char *text_learn(unsigned int learn);
/* "0.3 s", "12 s", "5 min", "3 h", "2 d". */
#define AGE_TEXT_MAX 24
const char *text_age(uint64_t ms, char text[AGE_TEXT_MAX]);
const char *text_stray(unsigned int kind);
const char *text_room(unsigned int room);

/* paxosctl reports a joining node as "unconfirmed"; the reason code distinguishes the two. */
static inline const char *text_state(unsigned int state)
{
	return name_of_state(state == PAXOS_STATE_JOINING ? PAXOS_STATE_UNCONFIRMED : state);
}

#endif
