// SPDX-License-Identifier: GPL-2.0
/*
 * Wall clocks may be wrong, so only the steady clock can show how much of a TTL has passed.  That
 * clock survives a restart of the server, and a small file links it to slots.  After a reboot, the
 * file's last moment is taken for the start of the new clock, which leaves out only the downtime.
 *
 * The file is not synced.  If it is old, damaged or missing, keys merely expire later.
 */
#include <fcntl.h>
#include <unistd.h>
#include <xxhash.h>

#include "../log/run.h"
#include "../server/clock.h"
#include "../snapshot/extra.h"
#include "../snapshot/snapshot.h"
#include "../snapshot/source.h"
#include "timeline.h"

#define SAMPLES 160
#define NOTE_MS 900
#define CLOCKS_MS 1000		/* by which the entries' timestamps may be out of order */
#define BOOT_BYTES 36

/* The slots through @slot had been applied at @at. */
struct sample {
	uint64_t slot;
	int64_t at;
	int64_t clock_ms;	/* of the last entry */
};

/* The file, in this host's byte order. */
struct timeline {
	char boot[BOOT_BYTES];
	uint32_t count;
	uint8_t log[SOURCE_ID_BYTES];
	int64_t written;
	struct sample sample[SAMPLES];
	uint64_t checksum;
};

static struct timeline timeline;

static struct {
	char previous[BOOT_BYTES];	/* the boot that wrote the file, if it is another */
	int64_t offset;			/* from that boot's clock to this one's */
	int64_t saved;
} boots;

static int64_t saving;

static uint64_t checksum(void)
{
	return XXH64(&timeline, offsetof(struct timeline, checksum), 0);
}

static bool is_same_log(void)
{
	return !memcmp(timeline.log, source_of_data()->id, sizeof(timeline.log));
}

/* Older samples become sparser.  Their slots then count as applied at the next one. */
static void thin_out(void)
{
	unsigned int kept = 0;

	for (unsigned int i = 0; i < timeline.count; i++)
		if (i >= SAMPLES / 2 || i % 2)
			timeline.sample[kept++] = timeline.sample[i];
	timeline.count = kept;
}

void timeline_note(void)
{
	int64_t now = clock_steady_ms();
	char path[PATH_MAX];
	int fd;

	if (now - timeline.written < NOTE_MS)
		return;
	if (!is_same_log()) {
		timeline.count = 0;
		memcpy(timeline.log, source_of_data()->id, sizeof(timeline.log));
	}
	if (timeline.count == SAMPLES)
		thin_out();
	if (!timeline.count || timeline.sample[timeline.count - 1].slot < run.slot)
		timeline.sample[timeline.count++] = (struct sample){ run.slot, now, run.clock_ms };
	timeline.written = now;
	timeline.checksum = checksum();
	fd = open(snapshot_path(path, ".clock"), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0)
		return;
	if (write(fd, &timeline, sizeof(timeline)) < 0)
		unlink(path);
	close(fd);
}

int64_t timeline_applied(void)
{
	const struct sample *sample = timeline.sample;

	if (!timeline.count || sample[timeline.count - 1].slot < run.slot || !is_same_log())
		return clock_steady_ms();
	while (sample->slot < run.slot)
		sample++;
	/* A group of version 0.1.0 keeps its identity when it is re-created. */
	return run.clock_ms <= sample->clock_ms + CLOCKS_MS ? sample->at : clock_steady_ms();
}

int64_t timeline_saved(void)
{
	return boots.saved;
}

int64_t timeline_saving(void)
{
	return saving;
}

static void save(struct bytes *bytes)
{
	saving = clock_steady_ms();
	bytes_put(bytes, timeline.boot, BOOT_BYTES);
	bytes_put_u64(bytes, saving);
}

static void load(struct reader *reader)
{
	const char *boot = read_bytes(reader, BOOT_BYTES);
	int64_t saved = read_u64(reader), now = clock_steady_ms();

	if (reader->bad || !boot[0])
		saved = now;
	else if (!memcmp(boot, boots.previous, BOOT_BYTES))
		saved = saved + boots.offset < 0 ? saved + boots.offset : 0;
	else if (memcmp(boot, timeline.boot, BOOT_BYTES))
		saved = now;
	boots.saved = saved < now ? saved : now;
}

static bool read_file(const char *path, void *into, ssize_t size)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	bool complete = fd >= 0 && read(fd, into, size) == size;

	if (fd >= 0)
		close(fd);
	return complete;
}

void timeline_open(void)
{
	static struct extra extra = { .name = "paxos-saved", .save = save, .load = load };
	char path[PATH_MAX], boot[BOOT_BYTES] = "";

	if (!read_file("/proc/sys/kernel/random/boot_id", boot, sizeof(boot)) ||
	    !read_file(snapshot_path(path, ".clock"), &timeline, sizeof(timeline)) ||
	    timeline.checksum != checksum() || timeline.count > SAMPLES)
		memset(&timeline, 0, sizeof(timeline));
	if (timeline.count && memcmp(boot, timeline.boot, BOOT_BYTES)) {
		memcpy(boots.previous, timeline.boot, BOOT_BYTES);
		boots.offset = -timeline.written;
		for (unsigned int i = 0; i < timeline.count; i++)
			timeline.sample[i].at += boots.offset;
	}
	timeline.written = 0;
	memcpy(timeline.boot, boot, BOOT_BYTES);
	extra_register(&extra);
}
