// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl config check: is a configuration file right, and what does it say?  The
 * kernel is not asked, and nothing is written.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include "../commands.h"
#include "../cli/file.h"
#include "../config/conf.h"
#include "groups.h"
#include "../cli/output.h"
#include "../cli/text.h"

static json_t *peers_json(const struct conf *conf)
{
	char text[ADDRESS_TEXT_MAX];
	json_t *array = json_array();

	for (unsigned int i = 0; i < conf->peers; i++) {
		const struct conf_peer *peer = &conf->peer[i];
		json_t *json = json_pack("{s:i,s:s}", "id", peer->node,
					 "address", address_print(&peer->address, text));

		if (peer->host[0])
			json_object_set_new(json, "host", json_string(peer->host));
		if (peer->second.family)
			json_object_set_new(json, "second_address",
					    json_string(address_print(&peer->second, text)));
		if (peer->priority_line)
			json_object_set_new(json, "priority", json_integer(peer->priority));
		if (peer->leader_line)
			json_object_set_new(json, "never_lead", json_boolean(peer->never_lead));
		json_array_append_new(array, json);
	}
	return array;
}

static json_t *conf_json(const struct conf *conf)
{
	json_t *json = json_pack("{s:o,s:s}", "file", json_text(conf->path), "group", conf->group);
	struct ipc_group_add add = conf_with_defaults(conf);

	add.node = conf->node;
	for (int i = 0; setting_key(i); i++) {
		/* This keeps the released order of the keys. */
		if (i == SETTING(priority))
			json_object_set_new(json, "peers", peers_json(conf));
		if (group_settings[i].json)
			json_object_set_new(json, group_settings[i].json, setting_json(i, &add));
	}
	return json;
}

static void print_node(const struct conf *conf)
{
	static const char *const by[] = {
		[CONF_BY_DISK] = "identified by its disk",
		[CONF_BY_FILE] = "set in this file (the disk is unformatted or unreadable)",
		[CONF_BY_ADDRESS] = "identified by its address (the disk is unformatted or unreadable)",
	};

	if (conf->node)
		printf("  node       %u, %s\n", conf->node, by[conf->known]);
	else
		printf("  node       unknown (the disk is unformatted or unreadable)\n");
}

static void print_conf(const struct conf *conf)
{
	const struct ipc_group_add *add = &conf->add;
	char text[ADDRESS_TEXT_MAX], cluster[UUID_TEXT_MAX];

	output_line("%s: group %s on %s at %s, %u peers: ok", conf->path, conf->group, conf->device,
		    add->listen.family ? address_print(&add->listen, text) :
					 "an undetermined address", conf->peers);
	if (conf->line[SETTING(cluster)])
		printf("  cluster    %s\n", text_uuid(add->cluster, cluster));
	print_node(conf);
	printf("  mode       %s\n  learn      %s\n", text_mode(add->mode), text_learn(add->learn));
	if (add->role)
		printf("  role       %s\n", setting_text(SETTING(role), add, text, sizeof(text)));
	printf("  heartbeat  %u ms\n  election   %u ms\n", conf_heartbeat_ms(conf),
	       conf_election_ms(conf));
	if (add->shared)
		printf("  gid        %" PRIu32 "%s\n", add->gid,
		       add->gid_snapshots ? ", with gid-snapshots" : "");
	if (add->locks)
		puts("  locks      yes");
	if (add->kernel)
		printf("  kernel     %s\n", text_kernel(add->kernel));
	if (add->retain)
		printf("  retain     %" PRIu64 " values\n", add->retain);
	if (conf->line[SETTING(priority)])
		printf("  priority   %u\n", add->priority);
	if (conf->line[SETTING(never_lead)])
		printf("  leader     %s\n", add->never_lead ? "never" : "allowed");
	if (add->copy_rule)
		printf("  single-copy %s\n",
		       setting_text(SETTING(copy_rule), add, text, sizeof(text)));
	if (add->key_file)
		output_line("  key        %s%s", add->key_file,
			    add->insecure ? " (accepted only; this node sends unencrypted)" : "");
	if (add->next_key_file)
		output_line("  next key   %s", add->next_key_file);
	for (unsigned int i = 0; i < conf->peers; i++) {
		const struct conf_peer *peer = &conf->peer[i];

		printf("  peer %-5u %s%s%s", peer->node, address_print(&peer->address, text),
		       peer->host[0] ? ", resolved from " : "", peer->host);
		if (peer->second.family)
			printf(", second address %s", address_print(&peer->second, text));
		if (peer->priority_line)
			printf(", priority %u", peer->priority);
		if (peer->leader_line)
			printf(", leader %s", peer->never_lead ? "never" : "allowed");
		putchar('\n');
	}
}

/* Who may not read them cannot say what is in them. */
static int check_keys(struct conf *conf)
{
	int code = EXIT_DONE;

	if (!conf->add.key_file || !access(conf->add.key_file, R_OK) || errno != EACCES)
		code = group_read_keys(&conf->add);
	group_wipe_keys(&conf->add);
	return code;
}

/* A missing device is accepted: init creates a file, and the disk may be on another host. */
static int check_device(const struct conf *conf)
{
	struct stat status;

	if (stat(conf->device, &status) ? errno != ENOTDIR :
	    S_ISBLK(status.st_mode) || S_ISREG(status.st_mode))
		return EXIT_DONE;
	return conf_fail(conf, EXIT_REFUSED, conf->line[SETTING(device)],
			 "%s is not a block device or a regular file", conf->device);
}

static void warn_of_idle_settings(const struct conf *conf)
{
	if (conf->add.gid_snapshots && !conf->add.shared)
		conf_warn(conf, conf->line[SETTING(gid_snapshots)],
			  "gid-snapshots has no effect without gid: set gid to the application's Unix group");
}

static int config_check_run(const struct args *args)
{
	struct conf conf;
	int code = args_words(args, 1, 1);

	if (!code)
		code = conf_read_strict(args->word[0], &conf) ?: check_device(&conf);
	if (!code)
		code = conf_place(&conf, 0);
	if (!code)
		code = conf_require_names(&conf);
	if (!code)
		code = conf_check_cluster(&conf);
	if (!code)
		code = check_keys(&conf);
	if (code)
		return code;
	warn_of_idle_settings(&conf);
	if (settings.json)
		print_json(conf_json(&conf));
	else if (!settings.brief)
		print_conf(&conf);
	return EXIT_DONE;
}

/*
 * paxosctl config new: a configuration file for a group that is to be, to be copied to
 * all its hosts.  It goes through the same hands as one that was typed.
 */

/* Of several key files, the first one counts. */
static bool keep_first(struct value *value)
{
	return *(const char **)value->field || value_text(value);
}

/* The settings for the file.  Their name is that of the file itself. */
#define OPTIONS_OF struct ipc_group_add
static const struct option_row config_new_options[] = {
	{ "key-file", "FILE", "encrypt with this key", AS(keep_first, key_file) },
	{ "insecure", NULL, "let any host on the network read and change the log",
	  AS_FLAG(insecure) },
	{ "locks", NULL, "make it a lock group", AS_FLAG(locks) },
	{ KERNEL_OPTION },
	{ "output", "FILE", "create this file instead of printing; never overwrites one",
	  AS_TEXT(name) },
	{ 0 },
};

/* Refuses an argument that would not be read back unchanged.  Returns an exit status. */
static int check_writable(const char *value)
{
	if (text_has_control(value))
		return fail(EXIT_USAGE, "'%s' contains a control character", value);
	if (!conf_quote_for(value))
		return fail(EXIT_USAGE, "'%s' needs quotes in the file, but contains both kinds of quote: use another name",
			    value);
	return EXIT_DONE;
}

static char *write_conf(const struct args *args, const struct ipc_group_add *add)
{
	char cluster[UUID_TEXT_MAX], *text = NULL;
	uint8_t drawn[16];
	size_t size;
	FILE *file = must(open_memstream(&text, &size));

	uuid_generate_random(drawn);
	fputs("[group]\n", file);
	conf_write_setting(file, "device", args->word[0]);
	conf_write_setting(file, "cluster", text_uuid(drawn, cluster));
	if (add->locks)
		fputs("locks = yes\n", file);
	if (add->kernel)
		conf_write_setting(file, "kernel", text_kernel(add->kernel));
	if (add->key_file)
		conf_write_setting(file, "key_file", add->key_file);
	else
		fputs("insecure = yes\t; datagrams are neither encrypted nor authenticated\n",
		      file);
	for (int i = 1; i < args->count; i++) {
		char *second = must(strdup(args->word[i])), *first = strsep(&second, ",");

		fprintf(file, "\n[peer %d]\n", i);
		conf_write_setting(file, "address", first);
		if (second)
			conf_write_setting(file, "second_address", second);
		free(first);
	}
	fclose(file);
	return text;
}

static int check_key_choice(const struct args *args, const struct ipc_group_add *add)
{
	if (add->key_file && add->insecure)
		return args_fail(args, "--insecure cannot be combined with --key-file");
	if (!add->key_file && !add->insecure)
		return fail(EXIT_REFUSED, "no key: make one with paxosctl genkey and pass --key-file FILE, or pass --insecure to disable encryption");
	return EXIT_DONE;
}

static int config_new_run(const struct args *args)
{
	struct ipc_group_add add = { 0 };
	int code = args_words(args, 2, 1 + PAXOS_VOTERS_MAX) ?: args_store(args, &add);
	struct conf conf;
	char *text, *copy;

	for (int i = 0; !code && i < args->count; i++)
		code = check_writable(args->word[i]);
	if (!code && add.key_file)
		code = check_writable(add.key_file);
	if (code)
		return code;
	text = write_conf(args, &add);
	copy = must(strdup(text));
	code = conf_read_text("the new file", copy, &conf) ?: check_key_choice(args, &add);
	if (!code && add.name)
		code = file_create(add.name, text, strlen(text));
	else if (!code)
		fputs(text, stdout);
	free(copy);
	free(text);
	return code;
}

COMMAND(config_new, "config new", config_new_run, CATEGORY_STEPS, "DEVICE ADDR:PORT...",
	"print a configuration file for all hosts of a new group",
	.example = "/dev/vdb a:7400 b:7400 c:7400 --key-file /etc/paxos/kv.key",
	.options = config_new_options);
COMMAND(config_check, "config check", config_check_run, CATEGORY_SETUP, "GROUP|FILE",
	"validate a configuration file", .example = "kv");
