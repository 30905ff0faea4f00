/* SPDX-License-Identifier: GPL-2.0 */
#ifndef PAXOS_REDIS_COMMAND_H
#define PAXOS_REDIS_COMMAND_H

#include "../server/args.h"
#include "../server/bytes.h"
#include "../server/names.h"

/* What becomes of a client's command. */
enum command_class {
	COMMAND_LOCAL,		/* Redis does it, on this host */
	COMMAND_CONNECTION,	/* the same, and it is about the connection: never held back */
	COMMAND_READ,		/* after all that was answered before */
	COMMAND_WRITE,		/* in the log */
	COMMAND_OWN,		/* @handle does it */
	COMMAND_REFUSED,
};

struct command {
	char name[32];		/* in small letters */
	const struct command_verdict *verdict;	/* NULL if the table lacks it */
	bool foreign;		/* the server has it, but neither the table nor this module */
	bool from_module;
	bool absent;		/* this server lacks it, or has renamed it */
	bool optional;		/* it is in verdicts_optional[] */
	struct bytes listed;	/* its options in verdicts_optional[] or verdicts_unsafe */
	struct bytes additions;	/* this server's options for it that Redis 7.0 lacks */
	enum command_class class;
	const char *why;	/* it is refused */
	int words;		/* that it has; fewer than none: it may have more */
	bool admin;		/* it is about the server, not about data */
	bool readonly;		/* Redis tracks its keys, even if it is logged, like PFCOUNT */
	bool grows;		/* it is refused when memory is short */
	bool consumes;		/* its reply may have data that it removes */
	bool not_in_scripts;	/* Redis refuses it there */
	bool runs_others;	/* a script: with the rights of who asks for it */
	bool only_clients;	/* it is refused in scripts */
	bool for_scripts;	/* they may call it, though clients are refused */
	bool differs;		/* for rules 1: see command_varies() */
	enum redis_key_type waits_for;	/* a key of this type; REDIS_KEY_EMPTY: it never waits */

	redis_command run;	/* of a command that command_add() has registered */
	/* With these arguments Redis does it, on this host; NULL: as its class says. */
	bool (*is_plain)(struct redis_filter *filter);
	/* For COMMAND_OWN, and to replace a COMMAND_LOCAL outside transactions. */
	int (*handle)(struct redis_ctx *ctx, struct redis_string **argv, int argc);
	/*
	 * Appends it to @operation as it goes into the log; NULL: as it came.  False: there is no
	 * use in that, and @ctx has the answer.
	 */
	bool (*pack)(struct redis_ctx *ctx, struct redis_string **argv, int argc,
		     struct bytes *operation);
	/* Is shown what clients send; NULL: nobody wants to know. */
	void (*seen)(struct redis_filter *filter);
	/* Makes it come to the same on every host; NULL: it does. */
	void (*alike)(struct redis_filter *filter);
	bool in_scripts;	/* @alike is for scripts alone */
};

/* Another module may be loaded. */
extern bool command_other_modules;
/* The server has refused to register one of the module's commands. */
extern bool command_failed;

void command_open(void);
/* NULL: there is none of this name. */
struct command *command_find(const struct redis_string *name);
struct command *command_named(const char *name);
/* Makes it COMMAND_OWN.  @is_plain may be NULL. */
struct command *command_take_over(const char *name, redis_command handle,
				  bool (*is_plain)(struct redis_filter *filter));
/* Gives the commands @names a rewrite hook, for all calls or only for those of scripts. */
void command_adapt(const char *names, void (*alike)(struct redis_filter *filter));
void command_adapt_in_scripts(const char *names, void (*alike)(struct redis_filter *filter));
/* Refuses these names to clients and scripts. */
void command_reserve(const char *names);
/* Registers a reserved command.  Its key is argument @key. */
int command_create(struct redis_ctx *ctx, const char *name, redis_command run, const char *flags,
		   int key);
/* The same, but @run is called only with an argument count that fits @words. */
struct command *command_add(const char *name, int words, redis_command run, const char *flags,
			    int key);
/* An administrative command.  @handle takes the client's request, and @run its log entry. */
void command_add_admin(const char *name, int words, redis_command handle, redis_command run);
/* A command about this host, which clients can run in every state and scripts cannot. */
void command_add_probe(const char *name, int words, redis_command run);
struct command *command_look(const char *name, size_t size);
/* It is like any other, wherever it stands among them. */
bool command_joins(const struct command *command);
/* It is a write that can lose data if its reply is not delivered. */
bool command_consumes(const struct command *command);
/* With so many words Redis does not refuse it at once. */
bool command_fits(const struct command *command, int words);
/* It may add to the data, with @first after its name. */
bool command_may_grow(const struct command *command, const struct redis_string *first);
/* @name and @first begin it.  @first is NULL if it has no arguments. */
bool command_may_write(const struct command *command, const struct redis_string *name,
		       const struct redis_string *first);
/* After another module was loaded or unloaded. */
void command_learn_again(void);
/* Scripts may call it only through its rewrite hook, under these execution rules. */
bool command_varies(const struct command *command, unsigned int rules);
/* It needs the administrator's allowance in scripts, under these execution rules. */
bool command_is_unreviewed(const struct command *command, unsigned int rules);
/* Entries may assume that every host has it, unless their profile says otherwise. */
bool command_is_required(const struct command *command);
bool command_is_usable(const struct command *command);
/* The table lacks @name, but Redis might run a write command for it. */
bool command_may_be_alias(const struct redis_string *name);
/* The position of the item of verdicts_optional[] that has @name, or -1. */
int command_optional(const char *name);
/* The option's suffix in the table ('0' if it has none), or 0 if the table lacks the option. */
char command_option(const struct command *command, const char *option);
/* Writes "command:option".  False if that is too long. */
bool command_option_name(char name[COMMAND_NAME_MAX], const struct command *command,
			 const char *option);
/* Appends how this server differs from Redis 7.0, in the names of log/profile.h. */
void command_list_differences(struct bytes *list);
/* Appends the ACL rules " +name" for the script commands, and for the module's internal ones. */
void command_list_substitutes(struct bytes *list);
void command_list_unreviewed(struct bytes *list);

#endif
