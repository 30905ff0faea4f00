// SPDX-License-Identifier: GPL-2.0
/* paxosctl recover stops a running node only after every check has passed.  The host is a fake. */
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "captured.h"
#include "config/edit.h"
#include "disk/durability.h"
#include "enroll/node.h"
#include "group/groups.h"
#include "inspect/inspect.h"
#include "fake_clock.h"
#include "fake_node.h"
#include "line.h"
#include "recover/procedures.h"
#include "recover/salvage.h"
#include "tap.h"

#define DEVICE "/nonexistent/journal"
#define TARGET "/nonexistent/new"
#define VOLATILE TARGET " is volatile: give --to a block device"

static const struct example {
	const char *name, *options, *calls, *error;
	bool is_volatile;		/* no storage of this host survives a power failure */
	bool preview_fails;
	bool is_salvaged;		/* an interrupted command has written the target */
	bool has_majority;
} examples[] = {
	{ "the node is stopped between the preview and the salvage",
	  "--to " TARGET, "preview stop salvage ", .error = "cannot salvage to " TARGET },
	{ "after a refused preview, it keeps running", "", "preview ", "the preview has failed",
	  .preview_fails = true },
	{ "a target on volatile storage is refused first",
	  "--to " TARGET, "", VOLATILE, .is_volatile = true },
	{ "a recovery in place accepts such storage",
	  "", "preview stop salvage ", "cannot salvage to the same disk", .is_volatile = true },
	{ "a repetition continues from the salvaged target",
	  "--to " TARGET, "stop configure ", "cannot edit /tmp/test_recover.",
	  .is_salvaged = true },
	{ "but not if the group has regained its majority",
	  "--to " TARGET, "", "kv still has a majority",
	  .is_salvaged = true, .has_majority = true },
	{ "nor if that target is volatile",
	  "--to " TARGET, "", VOLATILE, .is_salvaged = true, .is_volatile = true },
};

static const struct example *example;
static char conf_path[32];
static char calls[64];

/* Without a key or a peer, the command asks no other host. */
int conf_read(const char *, struct conf *conf)
{
	*conf = (struct conf) { .group = "kv", .device = DEVICE };
	strcpy(conf->path, conf_path);
	return EXIT_DONE;
}

void conf_identify(struct conf *)
{
}

int conf_place(struct conf *, uint16_t)
{
	return EXIT_DONE;
}

int edit_lock(const char *, int *fd)
{
	*fd = memfd_create("lock", MFD_CLOEXEC);
	return EXIT_DONE;
}

bool device_label(const char *path, struct device_label *label)
{
	*label = (struct device_label) { .node = 1 };
	return !strcmp(path, DEVICE) || example->is_salvaged;
}

int image_open(const char *path, struct image *image)
{
	*image = (struct image) { .path = path, .fd = -1 };
	return EXIT_DONE;
}

int inspect_replay(struct inspection *seen, inspect_record_fn *)
{
	seen->super = &seen->now;
	seen->now.alone = cpu_to_le64(!strcmp(seen->image.path, TARGET));
	seen->readable = true;
	seen->good = true;
	seen->voters = 1;
	seen->is_voter = true;
	return EXIT_DONE;
}

int durability_require(const char *path, const char *advice)
{
	return example->is_volatile ? fail(EXIT_REFUSED, "%s is volatile: %s", path, advice) :
				      EXIT_DONE;
}

int group_read_keys(struct ipc_group_add *)
{
	return EXIT_DONE;
}

int group_check_module(struct ipc *, const struct ipc_group_add *)
{
	return EXIT_DONE;
}

int node_look(const struct conf *, struct ipc_status *status, bool *running)
{
	*status = (struct ipc_status) { .node = 1, .voter = true, .voters = 3 };
	status->leader = example->has_majority ? 2 : 0;
	*running = true;
	return EXIT_DONE;
}

int node_start(const struct conf *, struct ipc_status *)
{
	return EXIT_DONE;
}

int node_stop(const struct conf *)
{
	strcat(calls, "stop ");
	return EXIT_DONE;
}

/* The first change after the stop fails, here or in salvage_disks(), which ends the command. */
int edit_apply(const char *path, const struct edit *)
{
	strcat(calls, "configure ");
	return fail(EXIT_REFUSED, "cannot edit %s", path);
}

int salvage_disks(const struct args *, struct salvage_request request)
{
	strcat(calls, request.preview ? "preview " : "salvage ");
	if (!request.preview)
		return fail(EXIT_REFUSED, "cannot salvage to %s",
			    request.target ?: "the same disk");
	return example->preview_fails ? fail(EXIT_REFUSED, "the preview has failed") : EXIT_DONE;
}

int main(void)
{
	strcpy(conf_path, "/tmp/test_recover.XXXXXX");
	close(mkstemp(conf_path));
	for (example = examples; example < examples + ARRAY_SIZE(examples); example++) {
		char line[LINE_TEXT_MAX];
		int code;

		snprintf(line, sizeof(line), "kv --force %s", example->options);
		calls[0] = '\0';
		capture();
		code = line_run(&recover_command, line);
		release();
		tap_ok(code == EXIT_REFUSED && !strcmp(calls, example->calls) &&
		       strstr(printed, example->error), example->name);
	}
	unlink(conf_path);
	return tap_done();
}
