// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl: the tool to paxos.ko.
 *
 * Here is the table of commands and how a command line finds its entry.  A
 * command has one or two words; two are preferred where both would match.
 */
#include <stdio.h>
#include <string.h>

#include "commands.h"
#include "cli/output.h"
#include "paxos/disk.h"
#include "paxos/version.h"
#include "cli/suggest.h"

static const struct command commands[] = {
	{ "format", format_run, format_options,
	  "DEVICE --cluster UUID|new --node ID (--voters 1,2,3 | --join) "
	  "[--size BYTES[K|M|G]] [--force]",
	  "format a block device or file for one node and print the cluster UUID", true },
	{ "inspect", inspect_run, inspect_options, "DEVICE|IMAGE [--records | --udev]",
	  "check a device without modifying it; exit 4 if it is corrupt", false },
	{ "salvage", salvage_run, salvage_options,
	  "DEVICE [--to BLANK [--from DISK]... [--latest] [--skip-missing]] [--force]",
	  "start a new cluster from the remaining disks after a majority is lost", true },
	{ "group add", group_add_run, group_add_options,
	  "GROUP --device DEV --listen ADDR:PORT --key-file FILE|--insecure "
	  "[--next-key-file FILE] [--mode multi|basic] "
	  "[--learn leader|broadcast] [--role voter|learner] [--heartbeat MS] [--election MS] "
	  "[--node ID] [--gid GID] [--gid-snapshots] [--retain SLOTS] [--priority N] "
	  "[--leader allowed|never] [--locks]",
	  "create a group in this network namespace and start it", true },
	{ "group del", group_del_run, NULL, "GROUP", "stop and remove a group", true },
	{ "group list", group_list_run, NULL, "", "list the groups in this namespace", false },
	{ "peer add", peer_add_run, NULL, "GROUP ID ADDR:PORT [ADDR:PORT]",
	  "set the address of a peer on this node, or its two addresses", true },
	{ "peer del", peer_del_run, NULL, "GROUP ID", "delete the address of a peer", true },
	{ "peer list", peer_list_run, NULL, "GROUP", "list the other nodes of a group", false },
	{ "init", init_run, init_options, "GROUP|FILE [--join] [--size BYTES[K|M|G]] [--force]",
	  "format the disk named in /etc/paxos/GROUP.conf if needed, and start the group", true },
	{ "up", up_run, up_options, "GROUP|FILE [--reload | --stay]",
	  "start a group from /etc/paxos/GROUP.conf, or reload that file", true },
	{ "down", group_del_run, NULL, "GROUP", "stop and remove a group", true },
	{ "sandbox up", sandbox_up_run, sandbox_up_options,
	  "[NODES] [--gid GID] [--size BYTES[K|M|G]] [--locks]",
	  "start or resume a trial cluster on this host, backed by files", true },
	{ "sandbox stop", sandbox_stop_run, NULL, "ID", "stop one node of the sandbox", true },
	{ "sandbox start", sandbox_start_run, NULL, "ID", "restart one node of the sandbox", true },
	{ "sandbox down", sandbox_down_run, NULL, "", "remove the sandbox and all its data", true },
	{ "config new", config_new_run, config_new_options,
	  "DEVICE ADDR:PORT... [--key-file FILE] [--locks]",
	  "print a configuration file for a new group, to be used on all its hosts", false },
	{ "config check", config_check_run, NULL, "GROUP|FILE",
	  "validate a configuration file", false },
	{ "config diff", config_diff_run, NULL, "GROUP|FILE",
	  "compare a file with the running group; exit 4 if they differ", false },
	{ "status", status_run, status_options, "[GROUP] [--check [--strict]]",
	  "show one group or all; --check exits 4 if unhealthy, --strict also if degraded", false },
	{ "propose", propose_run, propose_options,
	  "GROUP VALUE... | - | --file FILE | --lines [--file FILE] [--client ID --seq N]",
	  "append values to the log and print their slots", true },
	{ "learn", learn_run, learn_options,
	  "GROUP [--from SLOT] [--count N] [--follow] [--raw]",
	  "print the chosen values in slot order", false },
	{ "leader", leader_run, NULL, "GROUP", "print the leader's node id", false },
	{ "leader transfer", leader_transfer_run, NULL, "GROUP NODE",
	  "transfer leadership to another voter", true },
	{ "barrier", barrier_run, NULL, "GROUP", "print a slot for a linearizable read", false },
	{ "lock", lock_run, lock_options,
	  "GROUP NAME [-n|--nonblock] [-w|--wait SECONDS] [-E|--conflict-exit-code CODE] "
	  "[-F|--no-fork] [-x|--exclusive] [--verbose] [--lease SECONDS] [--margin SECONDS] "
	  "[--reset] [--min-hold SECONDS] [--address ADDRESS]... [--user USER[:GROUP]] "
	  "[--private-mounts] "
	  "[--grace SECONDS] [--kill-rest] [--movable] [--check STRING] [--check-holder STRING] "
	  "[--check-interval SECONDS] [--check-timeout SECONDS] [--check-start SECONDS] "
	  "[--check-failures N] [--check-passes N] "
	  "(-c|--command STRING | -- COMMAND...)",
	  "run a command under a cluster-wide lock, on at most one host at a time", false },
	{ "locks", locks_run, locks_options, "GROUP [NAME] [--watch]",
	  "list the holders and waiters of a lock group", false },
	{ "move", move_run, NULL, "GROUP NAME NODE",
	  "hand a lock to another node that waits for it", true },
	{ "standby", standby_run, NULL, "GROUP [on|off]",
	  "keep this host from holding movable locks, or let it queue again", true },
	{ "member list", member_list_run, NULL, "GROUP", "list the members of a group", false },
	{ "member add", member_add_run, NULL, "GROUP ID ADDR:PORT",
	  "add a node formatted with --join as a learner", true },
	{ "member promote", member_promote_run, NULL, "GROUP ID",
	  "make a learner a voter, once it has caught up", true },
	{ "member remove", member_remove_run, NULL, "GROUP ID [--force]",
	  "remove a node permanently; its id cannot be reused", true },
	{ "member replace", member_replace_run, NULL, "GROUP OLD NEW [--force]",
	  "make learner NEW a voter in place of OLD", true },
	{ "member move", member_move_run, NULL, "GROUP ID ADDR:PORT",
	  "record a member's new address on all nodes", true },
	{ "trim", trim_run, trim_options, "GROUP SLOT [--all] [--force]",
	  "discard the log through SLOT on this node to free journal space", true },
	{ "snapshot-installed", snapshot_installed_run, NULL, "GROUP SLOT [--force]",
	  "resume learning after installing a snapshot through SLOT", true },
	{ "claim set", claim_set_run, NULL, "GROUP NAME SLOT [--force]",
	  "protect the slots after SLOT from automatic trimming on this node", true },
	{ "claim del", claim_del_run, NULL, "GROUP NAME [--force]", "delete a claim", true },
	{ "claim list", claim_list_run, NULL, "GROUP", "list the claims on this node", false },
	{ "backup", backup_run, backup_options,
	  "GROUP DIRECTORY FILE [--force] | --offline DIRECTORY FILE [--force]",
	  "write the complete state of a libpaxos program to a new file", true },
	{ "compare", compare_run, NULL, "GROUP",
	  "compare the states of a libpaxos program; exit 4 if hosts differ", false },
	{ "upgrade finalize", upgrade_finalize_run, NULL, "GROUP",
	  "adopt the newest log format; this rules out a downgrade", true },
	{ "wait", wait_run, NULL, "GROUP ready|restored|leader|voter|safe-to-stop|chosen SLOT",
	  "wait until a condition holds", false },
	{ "monitor", monitor_run, monitor_options, "[GROUP] [--count N]",
	  "print events of one group or all as they occur", false },
	{ "stats", stats_run, stats_options, "[GROUP] [--prometheus] [--reset] | --textfile FILE",
	  "show counters and latency histograms", false },
	{ "bench", bench_run, bench_options,
	  "GROUP [--clients N] [--size BYTES] [--seconds S] [--rate R] [--plot FILE]",
	  "measure throughput and latency by proposing values", false },
	{ "top", top_run, NULL, "[GROUP]", "show a live view of one group or all", false },
	{ "help", help_run, NULL, "[COMMAND]",
	  "list the commands, or show the usage of one", false },
	{ "genkey", genkey_run, NULL, "", "generate a random group key", false },
	{ "key add", key_add_run, NULL, "GROUP FILE|none",
	  "accept a second key, or unencrypted datagrams, on this node", true },
	{ "key use", key_use_run, NULL, "GROUP ID|none [--force]",
	  "encrypt with a key once all members accept it", true },
	{ "key drop", key_drop_run, NULL, "GROUP ID|none [--force]",
	  "remove a key once no member encrypts with it", true },
	{ "completion", completion_run, NULL, "bash|zsh|fish",
	  "print a shell completion script", false },
};

#define COMMANDS (sizeof(commands) / sizeof(commands[0]))

const struct command *command_at(size_t at)
{
	return at < COMMANDS ? &commands[at] : NULL;
}

static void print_help(void)
{
	puts("Usage: paxosctl [OPTIONS] COMMAND ...\n\nCommands:");
	for (size_t i = 0; i < COMMANDS; i++)
		printf("  %-19s %s\n", commands[i].name, commands[i].description);
	puts("\nOptions (accepted in any position):\n"
	     "  -j, --json             print results and errors as JSON\n"
	     "  -p, --pretty           indent the JSON output\n"
	     "  -b, --brief            print minimal output for scripts\n"
	     "  -t, --timeout SECONDS  set the maximum time to wait\n"
	     "  -f, --force            override the command's safety check (see paxosctl(8));\n"
	     "                         in a batch, continue after errors\n"
	     "      --idempotent       succeed if the requested change is already in effect\n"
	     "  -B, --batch FILE|-     run the commands in FILE, one per line\n"
	     "      --color[=WHEN]     use color: auto, always or never\n"
	     "  -h, --help             show this help, or the usage of COMMAND\n"
	     "  -V, --version          show the version\n"
	     "\n"
	     "Exit status: 0 done, 1 usage, 2 refused, 3 timed out (outcome unknown), 4 no quorum,\n"
	     "unhealthy or damaged, 5 not found, 6 no kernel module.");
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

static int print_usage(const struct command *command)
{
	printf("Usage: paxosctl %s %s\n\n%s\n", command->name, command->usage,
	       command->description);
	return EXIT_DONE;
}

static const struct command *find_command(const char *first, const char *second)
{
	size_t length = strlen(first);

	for (size_t i = 0; i < COMMANDS; i++) {
		const char *name = commands[i].name;

		if (strncmp(name, first, length))
			continue;
		if (second ? name[length] == ' ' && !strcmp(name + length + 1, second) :
			     !name[length])
			return &commands[i];
	}
	return NULL;
}

static bool is_noun(const char *word)
{
	size_t length = strlen(word);

	for (size_t i = 0; i < COMMANDS; i++)
		if (!strncmp(commands[i].name, word, length) && commands[i].name[length] == ' ')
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
		{ "reload", "up --reload" }, { "create", "group add" }, { "delete", "group del" },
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
		unsigned int distance = slips(commands[i].name, first, second);

		if (distance < nearest) {
			nearest = distance;
			meant = commands[i].name;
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
		if (!strncmp(commands[i].name, noun, length) && commands[i].name[length] == ' ')
			end += snprintf(words + end, sizeof(words) - end, "%s%s",
					end ? ", " : "", commands[i].name + length + 1);
	return args_fail(args, "'%s' needs a subcommand: %s", noun, words);
}

/* Of one command, or of all that begin with its first word. */
int help_run(const struct args *args)
{
	unsigned int found = 0;
	int code = args_words(args, 0, 2);

	if (code)
		return code;
	for (size_t i = 0; args->count && i < COMMANDS; i++) {
		const char *first = args->word[0], *second = is_noun(first) ? args->word[1] : NULL;
		const char *name = commands[i].name;
		size_t length = strlen(first);

		if (strncmp(name, first, length) || (name[length] && name[length] != ' ') ||
		    (second && (!name[length] || strcmp(name + length + 1, second))))
			continue;
		if (found++)
			putchar('\n');
		print_usage(&commands[i]);
	}
	if (args->count && !found)
		return unknown_command(args, args->word[0], args->word + 1);
	if (!args->count)
		print_help();
	return EXIT_DONE;
}

/*
 * A command of one word may be the first of others too (leader): the one of these that is
 * meant where there are more words than it takes; NULL: none.
 */
static const char *mistyped_second(const char *first, char **argv)
{
	size_t length = strlen(first);

	for (size_t i = 0; argv[0] && argv[1] && *argv[1] != '-' && i < COMMANDS; i++)
		if (!strncmp(commands[i].name, first, length) && commands[i].name[length] == ' ' &&
		    suggest_distance(argv[0], commands[i].name + length + 1) < SUGGEST_FAR)
			return commands[i].name;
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
	if (args->command || args->help)
		return EXIT_DONE;
	if (!second)
		return unknown_command(args, first, argv + *next + 1);
	if (second < argc)
		return unknown_command(args, first, argv + second);
	return half_a_command(args, first);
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
	if (code || !args->command)
		return code;
	code = args_parse(args, argc - next, argv + next, false, &words);
	args->word = argv + next + words;
	args->count = argc - next - words;
	return code;
}

int command_line(int argc, char **argv, bool in_batch)
{
	struct args args = { .in_batch = in_batch };
	int code = parse_command(&args, argc, argv);

	if (code)
		return code;
	if (args.version)
		return print_version();
	if (args.help && (!args.command || !args.word)) {
		print_help();
		return EXIT_DONE;
	}
	if (args.help)
		return print_usage(args.command);
	if (args.batch && in_batch)
		return fail(EXIT_USAGE, "--batch cannot be nested");
	if (args.batch && args.word)
		return fail(EXIT_USAGE, "--batch takes its commands from the file, not '%s'",
			    args.command->name);
	if (args.batch)
		return batch_run(args.batch);
	code = args.command->run(&args);
	return args.command->changes ? output_flush_done(code) : code;
}

int main(int argc, char **argv)
{
	int code = output_flush(command_line(argc, argv, false));

	ipc_close();
	return code;
}
