// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl inspect: what stands on a node's device, whether it is damaged, and what
 * a start of the node would come to.  Only reads.
 *
 * What it says of the journal comes from the module's own code (core.h), so that it
 * and a start agree.  Damage is wherever something does not hold what was written
 * there, even if nothing is lost by it: then the exit status is 4.
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../commands.h"
#include "../disk/signature.h"
#include "../disk/udev.h"
#include "../config/conf.h"
#include "inspect.h"

/* A device in use may change under our eyes: damage must be seen so often. */
#define LOOKS_MAX 3

void inspect_damage(struct inspection *seen, uint64_t offset, uint64_t bytes, uint64_t batch,
		    const char *format, ...)
{
	struct damage *last = seen->damages ? &seen->damage[seen->damages - 1] : NULL;
	struct damage here = { .offset = offset, .bytes = bytes, .batch = batch };
	va_list list;

	va_start(list, format);
	vsnprintf(here.what, sizeof(here.what), format, list);
	va_end(list);
	if (last && last->offset + last->bytes == offset && last->batch == batch &&
	    !strcmp(last->what, here.what))
		last->bytes += bytes;
	else if (seen->damages < DAMAGES_MAX)
		seen->damage[seen->damages++] = here;
	else
		seen->damages_more++;
}

void inspect_outcome(struct inspection *seen, enum outcome outcome, const char *format, ...)
{
	va_list list;

	seen->outcome = outcome;
	va_start(list, format);
	vsnprintf(seen->reason, sizeof(seen->reason), format, list);
	va_end(list);
}

static bool sound(const struct inspection *seen)
{
	return seen->outcome == OUTCOME_OK && !seen->damages;
}

void inspect_signature(struct inspection *seen)
{
	char found[SIGNATURE_TEXT_MAX];
	int error = signature_find_foreign(seen->image.fd, found);

	if (error)
		inspect_outcome(seen, OUTCOME_REFUSED, "cannot check for other data: %s",
				strerror(-error));
	else if (found[0])
		inspect_outcome(seen, OUTCOME_REFUSED,
				"device holds %s, so something else may use it", found);
}

int inspect_replay(struct inspection *seen, inspect_record_fn *show)
{
	struct image image = seen->image;
	int code;

	free(seen->live);
	memset(seen, 0, sizeof(*seen));
	seen->image = image;
	code = inspect_super(seen);
	if (code)
		return code;
	if (seen->good)
		inspect_journal(seen, show);
	inspect_signature(seen);
	return EXIT_DONE;
}

static bool is_fresh(const struct paxos_super *super)
{
	return super->state == PAXOS_SUPER_FRESH && !super->alone && !super->trim &&
	       !super->promised;
}

bool inspect_is_unused(const char *path)
{
	struct inspection *seen = must(calloc(1, sizeof(*seen)));
	bool unused = !image_open(path, &seen->image) && !inspect_super(seen) && seen->good &&
		      is_fresh(seen->super);

	/* The superblock lags behind the journal. */
	if (unused) {
		inspect_journal(seen, NULL);
		unused = sound(seen) && is_fresh(&seen->now) && !seen->vow.promised &&
			 !seen->slot_last && !seen->delivered;
	}
	image_close(&seen->image);
	free(seen->live);
	free(seen);
	return unused;
}

int inspect_find_device(const char **word, char device[PAXOS_DEVICE_PATH_MAX + 1])
{
	const char *suffix = strrchr(*word, '.');
	struct device_label label;
	char standard[PATH_MAX];
	struct conf conf;
	bool is_group;
	int code;

	snprintf(standard, sizeof(standard), CONF_FOLDER "/%s.conf", *word);
	is_group = !strchr(*word, '/') && !access(standard, F_OK);
	if ((!is_group && (!suffix || strcmp(suffix, ".conf"))) || device_label(*word, &label))
		return EXIT_DONE;
	code = conf_read(*word, &conf);
	if (!code)
		*word = strcpy(device, conf.device);
	return code;
}

static int inspect(struct inspection *seen, bool records)
{
	inspect_record_fn *show = settings.json ? record_json : record_print;
	int code, looks = 0;

	do {
		code = inspect_replay(seen, records && !looks ? show : NULL);
		if (!code && seen->good)
			inspect_ring(seen);
	} while (!code && seen->image.in_use && !sound(seen) && ++looks < LOOKS_MAX);
	if (code)
		return code;
	/* The disk is intact, so the commands that copy or salvage it still accept it. */
	if (seen->diverged)
		inspect_outcome(seen, OUTCOME_SUSPENDED,
				"this log differs from the majority's by slot %llu; keep a copy, because it may have the only record of some values",
				(unsigned long long)seen->diverged);
	if (settings.json)
		print_json(inspect_json(seen));
	else
		inspect_print(seen);
	return sound(seen) ? EXIT_DONE : EXIT_UNHEALTHY;
}

static const struct option_row inspect_options[] = {
	{ "records", .help = "also print every journal record" },
	{ "udev", .help = "print only the disk's properties for udev" },
	{ 0 },
};

static int inspect_run(const struct args *args)
{
	char device[PAXOS_DEVICE_PATH_MAX + 1];
	const char *path = args->count ? args->word[0] : NULL;
	struct inspection *seen;
	int code = args_words(args, 1, 1) ?: inspect_find_device(&path, device);

	if (code)
		return code;
	if (args_has(args, "udev")) {
		if (args->options > 1 || settings.json)
			return args_fail(args, "--udev cannot be combined with --records or --json");
		return udev_identify(path);
	}
	seen = must(calloc(1, sizeof(*seen)));
	code = image_open(path, &seen->image);
	if (!code) {
		code = inspect(seen, args_has(args, "records"));
		image_close(&seen->image);
	}
	free(seen->live);
	free(seen);
	return code;
}

COMMAND(inspect, "inspect", inspect_run, CATEGORY_RECOVERY, "DEVICE|IMAGE|GROUP",
	"check a disk without modifying it; exit 4 if it is corrupt", .example = "/dev/vdb",
	.options = inspect_options);
