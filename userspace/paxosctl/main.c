// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl: the tool to paxos.ko.
 *
 * Here is the table of commands and how a command line finds its entry.  A
 * command has one or two words; two are preferred where both would match.
 */
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "commands.h"
#include "cli/output.h"
#include "recover/procedures.h"
#include "group/keyrotate.h"
#include "paxos/disk.h"
#include "paxos/version.h"
#include "cli/suggest.h"

/* In the order of the help.  Commands with the same first word must be adjacent. */
static const struct command *const commands[] = {
	&propose_command, &learn_command, &status_command, &barrier_command, &sandbox_up_command,
	&sandbox_stop_command, &sandbox_start_command, &sandbox_down_command,
	&create_command, &join_command, &retire_command, &config_new_command,
	&config_check_command, &config_diff_command, &init_command, &up_command, &down_command,
	&lock_command, &locks_command, &move_command, &standby_command, &wait_command, &top_command,
	&monitor_command, &stats_command, &bench_command, &member_list_command, &member_add_command,
	&member_promote_command, &member_remove_command, &member_replace_command,
	&member_move_command, &leader_command, &leader_transfer_command, &upgrade_finalize_command,
	&genkey_command, &key_rotate_command,
	&key_add_command, &key_use_command, &key_drop_command, &resize_command, &trim_command,
	&snapshot_installed_command, &claim_set_command, &claim_del_command, &claim_list_command,
	&recover_command,
	&backup_command, &compare_command, &inspect_command, &salvage_command, &format_command,
	&group_add_command, &group_del_command, &group_list_command, &peer_add_command,
	&peer_del_command, &peer_list_command, &help_command, &completion_command,
};

#define COMMANDS (sizeof(commands) / sizeof(commands[0]))

const struct command *command_at(size_t at)
{
	return at < COMMANDS ? commands[at] : NULL;
}

static int print_version(void)
{
	if (settings.json)
		print_json(json_pack("{s:s,s:i,s:i}", "version", PAXOS_VERSION,
				     "netlink", PAXOS_GENL_VERSION,
				     "disk", (int)PAXOS_DISK_VERSION));
	else
		printf("paxosctl %s (netlink family version %u, disk format version %u)\n",
		       PAXOS_VERSION, PAXOS_GENL_VERSION, PAXOS_DISK_VERSION);
	return EXIT_DONE;
}

static const struct command *find_command(const char *first, const char *second)
{
	size_t length = strlen(first);

	for (size_t i = 0; i < COMMANDS; i++) {
		const char *name = commands[i]->name;

		if (strncmp(name, first, length))
			continue;
		if (second ? name[length] == ' ' && !strcmp(name + length + 1, second) :
			     !name[length])
			return commands[i];
	}
	return NULL;
}

static bool is_noun(const char *word)
{
	size_t length = strlen(word);

	for (size_t i = 0; i < COMMANDS; i++)
		if (!strncmp(commands[i]->name, word, length) && commands[i]->name[length] == ' ')
			return true;
	return false;
}

/* How far what was typed is from @name; its first word alone if @second is NULL. */
static unsigned int slips(const char *name, const char *first, const char *second)
{
	const char *space = strchr(name, ' ');
	unsigned int distance;
	char noun[SUGGEST_TEXT_MAX];

	if (!space)
		return suggest_distance(first, name);
	snprintf(noun, sizeof(noun), "%.*s", (int)(space - name), name);
	distance = suggest_distance(first, noun);
	if (second)
		distance += suggest_distance(second, space + 1);
	return distance;
}

/* What other tools call it. */
static const char *other_name(const char *word)
{
	static const char *const names[][2] = {
		{ "start", "up" }, { "stop", "down" },
		{ "reload", "up --reload" }, { "delete", "retire" }, { "destroy", "retire" },
		{ "list", "group list" }, { "ls", "group list" }, { "get", "learn" },
		{ "read", "learn" }, { "log", "learn" }, { "put", "propose" },
		{ "set", "propose" }, { "write", "propose" }, { "append", "propose" },
		{ "mkfs", "format" }, { "health", "status --check" },
		{ "watch", "monitor" }, { "events", "monitor" }, { "version", "--version" },
	};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (!strcmp(word, names[i][0]))
			return names[i][1];
	return NULL;
}

/* The command that was most likely meant; NULL: none is near. */
static const char *nearest_command(const char *first, const char *second)
{
	unsigned int nearest = SUGGEST_FAR;
	const char *meant = other_name(first);

	if (meant)
		return meant;
	for (size_t i = 0; i < COMMANDS; i++) {
		unsigned int distance = slips(commands[i]->name, first, second);

		/* In a tie, a name that also explains the second word wins. */
		if (distance < nearest || (distance == nearest && meant && second &&
					   !strchr(meant, ' ') && strchr(commands[i]->name, ' '))) {
			nearest = distance;
			meant = commands[i]->name;
		}
	}
	return meant;
}

/* @argv begins with what may be the second word of @first, or an argument, or NULL. */
static int unknown_command(const struct args *args, const char *first, char **argv)
{
	const char *second = argv[0];
	bool noun = is_noun(first);
	const char *meant = nearest_command(first, second);
	char hint[SUGGEST_TEXT_MAX], word[SUGGEST_TEXT_MAX];

	args_take_json(argv);
	if (!meant && !noun) {
		meant = nearest_command(first, NULL);
		if (meant) {
			snprintf(word, sizeof(word), "%.*s", (int)strcspn(meant, " "), meant);
			meant = word;
		}
	}
	if (!meant)
		return args_fail(args, "unknown command '%s%s%s'", first, noun ? " " : "",
				 noun ? second : "");
	return fail(EXIT_USAGE, "unknown command '%s%s%s'%s", first, noun ? " " : "",
		    noun ? second : "", suggest_text(meant, hint));
}

static int half_a_command(const struct args *args, const char *noun)
{
	char words[128] = "";
	size_t length = strlen(noun), end = 0;

	for (size_t i = 0; i < COMMANDS && end < sizeof(words); i++)
		if (!strncmp(commands[i]->name, noun, length) && commands[i]->name[length] == ' ')
			end += snprintf(words + end, sizeof(words) - end, "%s%s",
					end ? ", " : "", commands[i]->name + length + 1);
	return args_fail(args, "'%s' needs a subcommand: %s", noun, words);
}

/* Of one command, or of all that begin with its first word. */
static int help_run(const struct args *args)
{
	unsigned int found = 0;
	int code = args_words(args, 0, 2);

	if (code)
		return code;
	if (args->count == 1 && !strcmp(args->word[0], "all"))
		return help_overview(true);
	for (size_t i = 0; args->count && i < COMMANDS; i++) {
		const char *first = args->word[0], *name = commands[i]->name;
		const char *second = args->count > 1 && is_noun(first) ? args->word[1] : NULL;
		size_t length = strlen(first);

		if (strncmp(name, first, length) || (name[length] && name[length] != ' ') ||
		    (second && (!name[length] || strcmp(name + length + 1, second))))
			continue;
		if (found++)
			putchar('\n');
		help_describe(commands[i]);
	}
	if (args->count && !found)
		return unknown_command(args, args->word[0], args->word + 1);
	return args->count ? EXIT_DONE : help_overview(false);
}

COMMAND(help, "help", help_run, CATEGORY_HELP, "[COMMAND|all]",
	"list the commands, or explain one", .example = "lock");

/*
 * A command of one word may be the first of others too (leader): the one of these that is
 * meant where there are more words than it takes; NULL: none.
 */
static const char *mistyped_second(const char *first, char **argv)
{
	size_t length = strlen(first);

	for (size_t i = 0; argv[0] && argv[1] && *argv[1] != '-' && i < COMMANDS; i++)
		if (!strncmp(commands[i]->name, first, length) &&
		    commands[i]->name[length] == ' ' &&
		    suggest_distance(argv[0], commands[i]->name + length + 1) < SUGGEST_FAR)
			return commands[i]->name;
	return NULL;
}

/* The command that @argv[*next] starts; *@next is moved behind its name's last word. */
static int match_command(struct args *args, int argc, char **argv, int *next)
{
	const char *first = argv[*next], *meant;
	char hint[SUGGEST_TEXT_MAX];
	int second = 0, code;

	if (is_noun(first)) {
		code = args_parse(args, argc - *next, argv + *next, true, &second);
		if (code)
			return code;
		second += *next;
		if (second < argc)
			args->command = find_command(first, argv[second]);
	}
	if (args->command) {
		*next = second;
		return EXIT_DONE;
	}
	args->command = find_command(first, NULL);
	meant = args->command && second ? mistyped_second(first, argv + second) : NULL;
	if (meant) {
		args_take_json(argv + second);
		return fail(EXIT_USAGE, "unknown command '%s %s'%s", first, argv[second],
			    suggest_text(meant, hint));
	}
	if (args->command)
		return EXIT_DONE;
	if (!second)
		return unknown_command(args, first, argv + *next + 1);
	if (second < argc)
		return unknown_command(args, first, argv + second);
	return args->help ? EXIT_DONE : half_a_command(args, first);
}

static int parse_command(struct args *args, int argc, char **argv)
{
	int next, words, code = args_parse(args, argc, argv, true, &next);

	if (code)
		return code;
	if (next == argc) {
		args->command = find_command("status", NULL);
		return EXIT_DONE;
	}
	code = match_command(args, argc, argv, &next);
	if (code)
		return code;
	if (!args->command) {
		args->word = argv + next;	/* "member --help" */
		return EXIT_DONE;
	}
	code = args_parse(args, argc - next, argv + next, false, &words);
	args->word = argv + next + words;
	args->count = argc - next - words;
	return code;
}

/* In "lock GROUP NAME df -h", printing the help would report success without running df. */
static bool lacks_separator(const struct args *args)
{
	return args->command == &lock_command && args->count - args->literal > 2;
}

int command_line(int argc, char **argv, bool in_batch)
{
	struct args args = { .in_batch = in_batch };
	int code = parse_command(&args, argc, argv);

	if (code)
		return code;
	if (args.version && !lacks_separator(&args))
		return print_version();
	if (args.help && !args.word)
		return help_overview(false);
	if (args.help && !args.command)
		return help_run(&(struct args) { .count = 1, .word = args.word });
	if (args.help && !lacks_separator(&args))
		return help_describe(args.command);
	if (args.batch && in_batch)
		return fail(EXIT_USAGE, "--batch cannot be nested");
	if (args.batch && args.word)
		return fail(EXIT_USAGE, "--batch takes its commands from the file, not '%s'",
			    args.command->name);
	if (args.batch)
		return batch_run(args.batch, args.force);
	code = args.command->run(&args);
	return args.command->changes ? output_flush_done(code) : code;
}

/* Keep a socket or a journal from taking the place of a closed standard stream. */
static void reserve_closed_streams(void)
{
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		if (fcntl(fd, F_GETFD) < 0 &&
		    open("/dev/null", (fd == STDIN_FILENO ? O_WRONLY : O_RDONLY) | O_CLOEXEC) < 0)
			return;
}

int main(int argc, char **argv)
{
	int code;

	reserve_closed_streams();
	code = output_flush(command_line(argc, argv, false));
	ipc_close();
	return code;
}
