// SPDX-License-Identifier: GPL-2.0
/*
 * The whole output and the exit status of the log commands, against a fake kernel with a virtual
 * clock.  Each command runs in a child process, so that it can end with a signal.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../lib/machine/machine.h"
#include "commands.h"
#include "fake_clock.h"
#include "fake_node.h"
#include "line.h"
#include "tap.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define TEXT_MAX 4096
#define SECOND 1000000ull
#define START_US (100 * SECOND)
#define ELAPSED_US (fake_clock.us - START_US)
#define NO_REPLY 9999
#define NOON_MS 1741953600000	/* 2025-03-14 12:00 UTC */
#define LOG_ID "01000000-0000-0000-0000-000000000000"
#define WARNS "paxosctl: warning: "
#define A_TO_J "a\nb\nc\nd\ne\nf\ng\nh\ni\nj\n"

/* The surroundings of a command. */
static struct scene {
	char log[32];		/* each slot: a letter, a dot (no-op), or an index of samples[] */
	unsigned int late_s;	/* the last slot is delivered at this time */
	unsigned int down_s;	/* the module is unloaded from half a second until this time */
	int result[128];	/* by letter: an errno, NO_REPLY, or a negative errno of send */
	int error;		/* of a queued command or, if negative, of each dump of slots */
	bool unchecked;		/* the client began before log format 6 */
	uint8_t late_format;	/* if not 0, the log's format once the last slot is delivered */
	const char *rival;	/* another run adds these values after this one's first */
	bool elections;		/* each new slot has a ballot of its own */
	bool silent;		/* a queued command gets no result */
	unsigned int change_ms;	/* if not 0, the node has @next_state from this time on */
	uint8_t next_state;
	bool timed;		/* @calls ends with the command's duration, such as "2 s" */
	const char *input;
	const char *later;	/* further input, which comes after a second */
	bool file;		/* the input is a regular file, not a pipe */
	int signal;		/* arrives when the command first has to wait for the kernel */
	int terminals;		/* a bit for each descriptor */
	const char *calls;	/* expected; a message is "a1b2@STREAM ", or "a1! " for a client */
} scene;

static const struct sample {
	struct entry_head head;
	size_t size;
	char body[12];
} samples[] = {
	{ { ENTRY_BATCH, .clock_ms = -1 }, 0, "" },
	{ { ENTRY_BATCH, .clock_ms = NOON_MS - 1, .count = 2 }, 10, "\1\0\0\0x\1\0\0\0y" },
	{ { ENTRY_PART, .clock_ms = NOON_MS, .count = 2 }, 6, "\4\0\0\0lo" },
	{ { ENTRY_PART, .clock_ms = NOON_MS - 1, .count = 2, .part = 1 }, 2, "ng" },
	{ { ENTRY_IMPORT, .count = 1 }, 5, "\1\0\0\0i" },
	/* An unknown kind, a missing value, and a surplus byte. */
	{ { ENTRY_IMPORT + 1, .clock_ms = NOON_MS }, 0, "" },
	{ { ENTRY_BATCH, .clock_ms = NOON_MS, .count = 1 }, 0, "" },
	{ { ENTRY_BATCH, .clock_ms = NOON_MS }, 1, "x" },
};

static struct ipc_status node;
static struct ipc_result replies[16];
static unsigned int reply_count, input_polls;
static int input_pipe[2], send_error;
static uint64_t stream_id;
static char *calls;		/* shared with the child */

#define note(...) snprintf(calls + strlen(calls), TEXT_MAX - strlen(calls), __VA_ARGS__)

int isatty(int fd) { return scene.terminals >> fd & 1; }
unsigned int alarm(unsigned int seconds) { return !note("alarm "); }

/* glibc's declaration marks @fds as write-only. */
int fake_poll(struct pollfd *fds, nfds_t count, int timeout_ms) __asm__("poll");
int fake_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
	usleep(1500);
	if (count == 1 || reply_count)
		return 0;
	if (fds[1].fd >= 0) {
		if (scene.later && ++input_polls == 2) {
			usleep(SECOND);
			dprintf(input_pipe[1], "%s", scene.later);
			close(input_pipe[1]);
		}
		fds[1].revents = POLLIN;
		return 1;
	}
	if (!scene.signal)
		return usleep(timeout_ms * 1000);
	raise(scene.signal);
	raise(SIGTERM);		/* a second signal changes nothing */
	errno = EINTR;
	return -1;
}

static bool is_down(void) { return ELAPSED_US > SECOND / 2 && ELAPSED_US < scene.down_s * SECOND; }
static uint64_t delivered(void) { return strlen(scene.log) - (ELAPSED_US < scene.late_s * SECOND); }

void ipc_free(struct ipc *ipc) { note("close after %llu s", ELAPSED_US / SECOND); }
int ipc_results_again(struct ipc *ipc) { return !note("again "); }
void ipc_propose_stream(struct ipc *ipc, uint64_t stream) { stream_id = stream; }
int ipc_barrier(struct ipc *ipc, const char *group, uint32_t ms) { return !note("barrier "); }

int ipc_await(struct ipc *ipc, struct ipc_result *result, int timeout_ms)
{
	*result = (struct ipc_result) { .slot = strlen(scene.log), .error = MAX(scene.error, 0) };
	return scene.silent ? usleep(timeout_ms * 1000) - ETIMEDOUT : 0;
}

int ipc_status(struct ipc *ipc, const char *group, struct ipc_status *status)
{
	*status = node;
	status->delivered = delivered();
	if (scene.late_format && delivered() == strlen(scene.log))
		status->log_format = scene.late_format;
	status->state_ms += ELAPSED_US / 1000;
	if (scene.change_ms && ELAPSED_US >= scene.change_ms * 1000)
		status->state = scene.next_state;
	return is_down() ? -ENOENT : 0;
}

int ipc_learn(struct ipc *ipc, const char *group, uint64_t from, uint64_t count,
	      const struct ipc_reader *reader)
{
	int error = is_down() ? -ENOENT : from && from < node.first ? -ESTALE :
		    reader->head(reader->context,
				 &(struct ipc_log) { .first = node.first, .generation = 1 });

	for (uint64_t slot = from ?: node.first; !error && slot <= delivered(); slot++) {
		unsigned char value[ENTRY_HEAD_BYTES + 12] = { scene.log[slot - 1] };
		struct ipc_entry entry = { slot, 1 << 16 | 2, 2, PAXOS_ENTRY_VALUE, value, 1 };

		if (*value == '.') {
			entry.type = PAXOS_ENTRY_NOOP;
		} else if (*value <= '9') {
			const struct sample *sample = &samples[*value - '0'];

			entry_write_head(value, &machine_format, &sample->head);
			memcpy(value + ENTRY_HEAD_BYTES, sample->body, sample->size);
			entry.length = ENTRY_HEAD_BYTES + sample->size;
		}
		error = scene.error < 0 ? scene.error : reader->entry(reader->context, &entry);
		if (!--count)
			break;
	}
	return error;
}

/* The stream checksum of the first @count slots, as paxos(4) defines it. */
static uint64_t stream_checksum(uint64_t count)
{
	uint64_t sum = 1;

	for (uint64_t i = 0; i < count; i++) {
		uint32_t crc = ~0u ^ scene.log[i];

		for (int bit = 0; bit < 8; bit++)
			crc = crc >> 1 ^ (crc & 1 ? 0x82f63b78 : 0);
		sum = (sum ^ ~crc) + 0x9e3779b97f4a7c15;
		sum = (sum ^ sum >> 30) * 0xbf58476d1ce4e5b9;
		sum = (sum ^ sum >> 27) * 0x94d049bb133111eb;
		sum ^= sum >> 31;
	}
	return sum;
}

/* What log format 6 adds to the @reply for a client's retry. */
static void compare_retry(const struct ipc_proposal *proposal, struct ipc_result *reply)
{
	bool old = reply->error;

	if ((!old || proposal->sequence == 1) &&
	    scene.log[proposal->sequence - 1] != *(const char *)proposal->value) {
		reply->error = EEXIST;
		reply->slot *= !old;
	} else if (old) {
		reply->checksum = stream_checksum(reply->newest - PAXOS_CLIENT_WINDOW);
	}
}

/* A client is taken to have proposed the whole log, so its sequence numbers are the slots. */
void ipc_propose_add(struct ipc *ipc, const struct ipc_proposal *proposal)
{
	const int letter = *(const char *)proposal->value;
	const uint64_t newest = strlen(scene.log), sequence = proposal->sequence;
	struct ipc_result reply = { proposal->cookie, scene.result[letter], .newest = newest };

	note("%c%.0d%s", letter, (int)sequence, proposal->ordered ? "!" : "");
	if (reply.error < 0)
		send_error = reply.error;
	if (reply.error < 0 || reply.error == NO_REPLY)
		return;
	if (!reply.error && proposal->client && sequence <= newest) {
		reply.slot = sequence;
		if (sequence + PAXOS_CLIENT_WINDOW <= newest)
			reply.error = proposal->ordered ? EALREADY : ESTALE;
		if (node.log_format >= 6 && !scene.unchecked)
			compare_retry(proposal, &reply);
	} else if (!reply.error && proposal->conditional && proposal->after != newest) {
		reply.error = EBADSLT;
		reply.slot = newest;
	} else if (!reply.error) {
		scene.log[newest] = letter;
		strcat(scene.log, newest ? "" : scene.rival ?: "");
		reply.slot = newest + 1;
		reply.ballot = (scene.elections ? reply.slot : 1) << 16 | 2;
	}
	if (reply.error != EALREADY)
		reply.newest = 0;
	replies[reply_count++] = reply;
}

int ipc_propose_send(struct ipc *ipc, uint32_t *sequence)
{
	note(stream_id ? "@%d " : " ", (int)stream_id);
	*sequence = strlen(calls);
	return is_down() ? -ENOENT : send_error;
}

int ipc_answers(struct ipc *ipc, const struct ipc_answers *answers, int timeout_ms)
{
	for (unsigned int i = 0; i < reply_count; i++)
		answers->result(answers->context, &replies[i]);
	reply_count = 0;
	return 0;
}

static void run_child(const char *text, int output)
{
	struct line line;
	int code, unused;

	if (pipe2(input_pipe, O_NONBLOCK))
		abort();
	if (scene.file)
		input_pipe[1] = dup2(memfd_create("input", 0), input_pipe[0]);
	dprintf(input_pipe[1], "%s", scene.input ?: "");
	dup2(input_pipe[0], STDIN_FILENO);
	lseek(STDIN_FILENO, 0, SEEK_SET);
	if (!scene.later)
		close(input_pipe[1]);
	stdout = fdopen(dup2(output, STDOUT_FILENO), "w");
	dup2(output, STDERR_FILENO);
	fake_clock = (struct fake_clock) { START_US, .alarm = abort };
	fake_clock.alarm_us = START_US + 100 * SECOND;
	line_split(&line, text);
	unused = dup(STDIN_FILENO);
	close(unused);
	code = command_line(line.count, line.word, false);
	if (scene.timed)
		note("%llu s", ELAPSED_US / SECOND);
	/* A batch continues, so the command must leave the descriptors as they were. */
	exit(scene.later || dup(STDIN_FILENO) == unused ? code : 99);
}

/* A star matches any part of one line. */
static bool matches(const char *pattern, const char *text)
{
	if (*pattern == '*')
		return matches(pattern + 1, text) ||
		       (*text && *text != '\n' && matches(pattern, text + 1));
	return *pattern == *text && (!*text || matches(pattern + 1, text + 1));
}

static void check(const char *name, const char *line, int expected, const char *pattern)
{
	int output = memfd_create("output", 0), status, code;
	char printed[TEXT_MAX] = "";
	bool right;

	*calls = '\0';
	fflush(stdout);
	if (!fork())
		run_child(line, output);
	wait(&status);
	code = WIFSIGNALED(status) ? -WTERMSIG(status) : WEXITSTATUS(status);
	right = pread(output, printed, TEXT_MAX - 1, 0) >= 0 && matches(pattern, printed) &&
		code == expected && matches(scene.calls ?: "*", calls);
	close(output);
	tap_ok(right, name);
	if (!right)
		printf("# %s: status %d, calls '%s', printed: %s\n", line, code, calls, printed);
}

/* @code is the exit status or a negative signal number.  The further arguments set the scene. */
#define CASE(name, line, code, pattern, ...) \
	(scene = (struct scene) { __VA_ARGS__ }, check(name, line, code, pattern))

/* The other peer is not a member, so its old module does not matter. */
static void reset_node(uint8_t log_format)
{
	node = (struct ipc_status) {
		.group = "kv", .state = PAXOS_STATE_OK, .leader = 2, .first = 1, .version = 1,
		.cluster = { 7 }, .lineage = { .known = true, .id = { 1 } },
		.log_format = log_format, .log_format_max = 6, .peers = 2,
		.peer = { { .member = true, .log_format_max = 6 }, { .log_format_max = 4 } },
	};
}

#define LINES "-b propose kv --lines"
#define FOLLOW "learn kv --raw --follow --count 2"
#define CLIENT LINES " --client 7"
#define SKIPPED(lines) WARNS "skipped " lines " that client 7 had already proposed"

static void test_resumed_streams(void)
{
	reset_node(5);
	CASE("a repeated run adds only the new lines", CLIENT, 0, SKIPPED("1 line") "\n2\n3\n4\n",
	     .log = "a", .input = "a\nb\nc\nd\n", .calls = "barrier a1! b2! c3!d4! ");
	CASE("it jumps to the oldest value that can be compared", CLIENT, 0,
	     SKIPPED("10 lines") "\n", .log = "abcdefghij", .input = A_TO_J,
	     .calls = "barrier a1! c3! d4! *");
	CASE("a different line stops it", CLIENT, 2, "*: line 3 differs from slot 2,*\n",
	     .log = "ab", .input = "a\n\nx\nc", .file = true, .calls = "barrier a1! x2! ");
	CASE("a value that a salvage lost is passed over", CLIENT, 0, SKIPPED("10 lines") "\n",
	     .log = "abcdefghij", .input = A_TO_J, .result['c'] = ENOLINK);
	CASE("but not the newest value", CLIENT, 2, "*already proposed 10 values*\n",
	     .log = "abcdefghij", .input = A_TO_J "k\n", .result['c' ... 'j'] = ENOLINK,
	     .calls = "* j10! ");
	CASE("an evicted client proposes no more", CLIENT, 3, "*client 7 was evicted*\n",
	     .log = "xyz", .input = "a\nb\n", .result['a'] = ESTALE, .calls = "barrier a1! ");
	CASE("a concurrent run can overtake this one", CLIENT, 0,
	     "1\n2\n" WARNS "1 further values are chosen*\n", .input = "a\nb\nc\n",
	     .result['b'] = EALREADY);
	CASE("an incomplete line from a pipe is held back", CLIENT, 2,
	     "*no ending*a newline (echo >>FILE); at least the first 1 lines are chosen; then repeat*\n",
	     .log = "a", .input = "a\nb", .calls = "barrier a1! ");
	CASE("so is that of a file, after the earlier lines", CLIENT, 2,
	     "1\n*no ending*; at least the first 1 lines are chosen; then repeat the run*\n",
	     .input = "a\nb", .file = true, .calls = "barrier a1! ");
	CASE("without a client id, the last line needs no ending", LINES, 0, "1\n2\n",
	     .input = "a\nb", .file = true);
	CASE("a lagging node catches up first", CLIENT, 0, SKIPPED("1 line") "\n",
	     .log = "a", .late_s = 1, .input = "a\n");
	strcpy(node.reason, "slow");
	CASE("or proposes nothing", CLIENT, 4, "*learned only 0 of 1 slots (slow): retry*\n",
	     .log = "a", .late_s = 11, .input = "a\n", .calls = "barrier ");

	reset_node(4);
	CASE("an empty log will keep the order", LINES, 0, "1\n2\n", .input = "a\nb\n",
	     .calls = "barrier a1b2@1 ");
	CASE("an old log takes a client's values singly", CLIENT, 0, SKIPPED("10 lines") "\n11\n12\n13\n",
	     .log = "abcdefghij", .input = A_TO_J "k\nl\nm\n", .calls = "barrier a1 b2 * l12 m13 ");
	CASE("there, only a duplicate rules out an eviction", CLIENT, 3, "*was evicted*\n",
	     .log = "xy", .input = "a\nb\nc\n", .result['a' ... 'c'] = ESTALE, .calls = "barrier a1 b2 ");
	CASE("another failure is not called an eviction", CLIENT, 3, "*line 2 is*suspended*\n",
	     .log = "xy", .input = "a\nb\n", .result['a'] = ESTALE, .result['b'] = EIO);
	CASE("it takes other values singly too, and none after a failure", LINES, 3,
	     "2\n*line 2 is*first 1 lines are chosen, and up to 1 more may follow them in order\n",
	     .log = "x", .input = "a\nb\nc\n", .result['b'] = ETIMEDOUT, .calls = "barrier a b ");
}

static void test_checked_streams(void)
{
	reset_node(6);
	CASE("checksums confirm the same input", CLIENT, 0, SKIPPED("12 lines") "\n13\n",
	     .log = "abcdefghijkl", .input = A_TO_J "k\nl\nm\n", .calls = "barrier a1! e5! *");
	CASE("even if they cover only the first line", CLIENT, 0, SKIPPED("9 lines") "\n10\n",
	     .log = "abcdefghi", .input = A_TO_J);
	CASE("a different first line is refused", CLIENT, 2, "*: line 1 differs from the value that*\n",
	     .log = "xbcdefghij", .input = A_TO_J "k\n", .calls = "barrier a1! ");
	CASE("so is an old one, before any new line is sent", CLIENT, 2,
	     "*nothing was proposed: the input differs before line 4 *\n", .log = "axcdefghij",
	     .input = "a\nb\n\nc\nd\ne\nf\ng\nh\ni\nj\nk\n", .calls = "barrier a1! c3! ");
	CASE("and the last one", CLIENT, 2, "*: line 10 differs from slot 10, which*\n",
	     .log = "abcdefghix", .input = A_TO_J "k\n", .calls = "* j10! ");
	CASE("an equal rival may overtake a run", CLIENT, 0, "1\n3\n*\n*\n*\n*\n*\n*\n10\n*1 further*\n",
	     .rival = "bcdefghij", .input = A_TO_J);
	CASE("the old lines of another one are noticed", CLIENT, 3,
	     "1\n*: the input differs before line 3 *another run*\n", .rival = "xcdefghij",
	     .input = A_TO_J);
	CASE("a run that ends before that comparison cannot tell", CLIENT, 3,
	     "1\n*before its lines could be compared*\n", .rival = "xcdefghij", .input = "a\nb\n");
	CASE("lines that await it are not in the prefix", CLIENT, -SIGINT,
	     "1\n*at least the first 1 lines are chosen*\n", .rival = "xcdefghij", .input = A_TO_J,
	     .result['c'] = NO_REPLY, .signal = SIGINT);
	CASE("nor are those after a line that differs", CLIENT, 3,
	     "1\n3\n*line 2 is the first*differs*first 1 lines are chosen, but do not repeat*\n",
	     .rival = "x", .input = "a\nb\nc\n");
	CASE("a single value that differs is refused", "propose kv b --client 7 --seq 1", 2,
	     "paxosctl: the value differs*\n", .log = "c");
	CASE("a client from before the upgrade is compared with the log", CLIENT, 2,
	     "*: line 10 differs from slot 10,*\n", .log = "abcdefghix", .input = A_TO_J,
	     .unchecked = true);
	CASE("which needs no warning", CLIENT, 0, SKIPPED("10 lines") "\n", .log = "abcdefghij",
	     .input = A_TO_J, .unchecked = true);
	node.first = 11;
	CASE("unless its slots are trimmed", CLIENT, 0, SKIPPED("10 lines") "; *not compared\n",
	     .log = "abcdefghij", .input = A_TO_J, .unchecked = true);
	CASE("checksums outlast a trim", CLIENT, 0, SKIPPED("2 lines") "\n", .log = "ab",
	     .input = "a\nb\n");
	node.log_format = 5;
	CASE("an older format has none", CLIENT, 0, SKIPPED("2 lines") "; *not compared\n",
	     .log = "ab", .input = "a\nb\n");
}

static void test_conditions(void)
{
	reset_node(6);
	CASE("a winner gets its slot", "-b propose kv b --after 1", 0, "2\n", .log = "a",
	     .calls = "b ");
	CASE("a loser gets the last value's", "propose kv b --after 0", 7,
	     "paxosctl: not appended: the last value is in slot 1\n", .log = "a");
	CASE("--brief prints only that", "-b propose kv b --after 0", 7, "1\n", .log = "a");
	CASE("JSON has it in a field", "-j propose kv b --after 5", 7,
	     "{\"error\":{\"code\":7,*no value yet\"},\"outcome\":\"never\",\"last_slot\":0}\n{*\n");
	CASE("an uncertain loss is no loss", "-b propose kv b --after 5 --client 7 --seq 2", 3,
	     "paxosctl: outcome unknown: the log has not reached slot 5*\n", .result['b'] = ESTALE);
	CASE("that text needs a condition", "propose kv b --client 7 --seq 2", 3, "*too old*\n",
	     .result['b'] = ESTALE);
	CASE("several values are refused", "propose kv a b --after 0", 1, "*a single value*\n");
	node.log_format = 5;
	CASE("a log that is not finalized says so", "propose kv b --after 1", 2,
	     "*has format 5: *upgrade finalize kv\n", .log = "a", .calls = "barrier ");
	CASE("but not on a node that only lags", "-b propose kv b --after 2", 0, "3\n", .log = "aa",
	     .late_s = 1, .late_format = 6);
	CASE("which may fail to catch up", "propose kv b --after 2", 4, "*use another node\n",
	     .log = "aa", .late_s = 11, .late_format = 6);
	CASE("an empty log has no format yet", "-b propose kv b --after 0", 0, "1\n");
}

static const int signals[] = { SIGINT, SIGTERM, SIGHUP, SIGPIPE };

static void test_prefixes(void)
{
	reset_node(5);
	for (unsigned int i = 0; i < 4; i++) {
		CASE("a signal ends the process after a report of the prefix", LINES, -signals[i],
		     "1\n*; the first 1 lines are chosen, and up to 2 more may follow them in order\n",
		     .input = "a\nb\nc\n", .result['b' ... 'c'] = NO_REPLY, .signal = signals[i],
		     .calls = "a1b2c3@1 alarm ");
	}
	signal(SIGHUP, SIG_IGN);
	CASE("an ignored signal stays ignored", LINES, -SIGTERM, "paxosctl: Terminated;*\n",
	     .input = "a\n", .result['a'] = NO_REPLY, .signal = SIGHUP);
	CASE("the prefix includes the skipped lines", CLIENT, -SIGINT,
	     "paxosctl: Interrupt; at least the first 3 lines are chosen; repeat the same input*\n",
	     .log = "ab", .input = "a\n\nb\nc\n", .result['c'] = NO_REPLY, .signal = SIGINT);
	CASE("a silent kernel is left after the timeout", "-t 0.05 propose kv a", 3,
	     "paxosctl: timed out after 0.050 s: outcome unknown*\n", .result['a'] = NO_REPLY,
	     .calls = "a again *close after 5 s");
	CASE("a value can be chosen after its timeout", "-b propose kv a b", 3,
	     "1\n*value 1 timed out, but was chosen later; the first 2 values are chosen, and no o*\n",
	     .result['a'] = ETIMEDOUT, .calls = "a1b2@1 ");
	CASE("JSON has the outcome of each failed line", "-j propose kv --lines", 3,
	     "{\"error\":{\"code\":3,*suspended*},\"outcome\":\"unknown\",\"line\":1}\n"
	     "{\"error\":{\"code\":4,*withdrawn\"},\"outcome\":\"never\",\"line\":2}\n"
	     "{\"error\":{\"code\":3,*line 1 is the first*up to 1 more*\n",
	     .input = "a\nb\n", .result['a'] = EIO, .result['b'] = ECANCELED);
	CASE("a refused message leaves the earlier ones alone", LINES, 2,
	     "1\n*line 2 is the first that failed: out of memory; the first 1 lines*no others*\n",
	     .input = "a\n", .later = "b\n", .result['b'] = -ENOMEM);
	CASE("a failed line matters more than an incomplete one", CLIENT, 2,
	     "*line 1 is the first that failed: Message too long; *; shorten or remove that line*\n",
	     .input = "a\nb", .result['a'] = -EMSGSIZE);
	CASE("a pause starts a new stream, and waits for the group", LINES " -t 5", 0, "1\n2\n",
	     .input = "a\n", .later = "b\n", .down_s = 3, .calls = "a1@1 b1@2 ");
	CASE("a read error is reported", LINES " --file /", 2,
	     "*cannot read the input: Is a directory; the first 0 lines*\n", .calls = "");
}

static void test_values(void)
{
	reset_node(5);
	CASE("a retry is marked", "propose kv a --client 7 --seq 1", 0,
	     "slot 1  ballot *  1.500 ms  duplicate\n", .log = "a");
	CASE("it has a ballot of zero", "-j propose kv a --client 7 --seq 1", 0,
	     "{\"slot\":1,\"ballot\":\"0.0\",*\n", .log = "a");
	CASE("each row has its own ballot", "propose kv a b", 0,
	     "slot 1  ballot 1.2  *\nslot 2  ballot 2.2  *\n", .elections = true);
	CASE("a dash is standard input", "propose kv -", 0, "slot 1  ballot 1.2  1.500 ms\n",
	     .input = "x\ny", .terminals = 6, .calls = "x ");
	CASE("unless other values follow", "-b propose kv - a", 0, "1\n2\n", .calls = "-1a2@1 ");
	CASE("values exclude --lines", "propose kv a --lines", 1, "*cannot be combined*\n");
	CASE("a terminal gets progress and a summary", "propose kv --lines", 0,
	     "\rproposing: 1 chosen, 333/s\033[K\r\033[K2 values chosen, slots 2..3, */s\n",
	     .log = "x", .input = "a\nb\n", .terminals = 6);
	CASE("also of no lines", "propose kv --lines", 0, "0 values chosen\n", .terminals = 6);
	CASE("with -b it gets only rows", LINES, 0, "1\n", .input = "a", .terminals = 6);
	CASE("redirected rows leave room for progress", LINES " -f", 0,
	     "\rproposing: 1 chosen*1\n\r\033[K", .input = "a\n", .terminals = 4);
}

#define NOON "2025-03-14 14:00:00 +0200  node 2  "
#define ZONED_NOON "2025-03-14\t13:00:00\t+0100"	/* spaces would split the argument */
#define BEFORE_NOON "2025-03-14 13:59:59 +0200  node 2  "

static void test_readers(void)
{
	reset_node(5);
	CASE("--decode prints each kind of entry", "learn kv --decode", 0,
	     "1  1.2  node 2  (no-op)\n2  -  node 2  (no values)\n3  " BEFORE_NOON "x\n"
	     "3  " BEFORE_NOON "y\n4  " NOON "(part 1 of 2) lo\n5  " BEFORE_NOON "(part 2 of 2) ng\n"
	     "6  1970-01-01 02:00:00 +0200  node 2  (import of a backup)\n", .log = ".01234");
	CASE("it leaves other entries as they are", "-b learn kv --decode", 0,
	     "a\nbase64:*\nbase64:*\nbase64:*\nx\ny\n", .log = "a5671");
	CASE("its JSON has the values of a batch", "-j learn kv --decode", 0,
	     "{*" LOG_ID "*,\"time_ms\":1741953599999,\"values\":[{\"value\":\"x\"},{\"value\":\"y\"}]}\n"
	     "{*,\"time_ms\":1741953600000,\"values\":[]}\n", .log = "12");
	CASE("--since omits no later slot", "-b learn kv --since 2025-03-14\t14:00", 0,
	     "(part 1 of 2) lo\n(part 2 of 2) ng\n", .log = "a023");
	CASE("--count starts there", "-b learn kv --from 2 --count 1 --since " ZONED_NOON, 0,
	     "(part 1 of 2) lo\n", .log = "a123");
	CASE("it warns if earlier slots may match", "-b learn kv --from 2 --since 2025-03-14", 0,
	     WARNS "slots before 3 may also be*\nx\ny\n", .log = "101");
	CASE("it excludes --tail", "learn kv --tail 1 --since 2025-03-14", 1, "*be combined*\n");

	CASE("--log names both logs", "learn kv --log 02000000-0000-0000-0000-000000000000", 5,
	     "*has log " LOG_ID ", not 02000000-*\n");
	CASE("a null id is refused", "learn kv --log 00000000-0000-0000-0000-000000000000", 1,
	     "*expects*\n");
	CASE("--tail starts at a value", "-b learn kv --tail 1", 0, "a\n(no-op)\n", .log = "..a.");
	CASE("a corrupt slot is named", "learn kv", 4, "*slot 1 is corrupt*\n", .log = "a",
	     .error = -EAGAIN);
	node.peer[0] = (struct ipc_peer) { .member = true, .health = PAXOS_HEALTH_OK, .chosen = 2 };
	node.stalled_ms = 60000;
	CASE("a stall is noticed", FOLLOW, 0, "a\n" WARNS "*without progress*\nb\n",
	     .log = "ab", .late_s = 60);
	node.stalled_ms = 0;
	node.state = PAXOS_STATE_SNAPSHOT_NEEDED;
	node.snapshot = 2;
	CASE("a follower reports a missing snapshot at once", FOLLOW, 0,
	     "a\n" WARNS "*snapshot through slot 2*\nb\n", .log = "ab", .late_s = 2);
	CASE("with --local, a node that has that slot only warns", "learn kv --raw --local", 0,
	     "a\nb\n" WARNS "this node may have stopped learning*\n", .log = "ab");
}

#define LEARN "learn kv --raw"
#define DOUBT(why) "paxosctl: the output may lack acknowledged values: " why "; see *--local\n"

static void test_current_readers(void)
{
	reset_node(5);
	node.election_ms = 1000;
	CASE("learn waits for a value that the node lacks", LEARN, 0, "a\nb\n", .log = "ab",
	     .late_s = 2, .timed = true, .calls = "barrier 2 s");
	CASE("so does --tail", LEARN " --tail 1 --count 1", 0, "b\n", .log = "ab", .late_s = 2);
	CASE("and a range that is incomplete", LEARN " --from 2 --count 2", 0, "b\nc\n",
	     .log = "abc", .late_s = 2);
	CASE("a complete range needs no barrier", LEARN " --from 2 --count 1", 0, "b\n",
	     .log = "abc", .late_s = 2, .calls = "");
	CASE("neither does --local", LEARN " --local", 0, "a\n", .log = "ab", .late_s = 2,
	     .calls = "");
	CASE("--local excludes --sync", LEARN " --local --sync", 1, "*be combined*\n");
	CASE("a node that does not catch up prints its log, and fails", LEARN, 4,
	     "a\n" DOUBT("*only 1 of 2 slots"), .log = "ab", .late_s = 11);
	CASE("a failed barrier has the same status", LEARN, 4, "a\n" DOUBT("*"), .log = "a",
	     .error = EIO);
	CASE("--sync prints nothing then", LEARN " --sync", 4, "paxosctl: no quorum*\n", .log = "a",
	     .error = EHOSTUNREACH);
	CASE("a barrier without an answer times out", LEARN, 4,
	     "a\n" DOUBT("timed out after 10.0 s*"), .log = "a", .silent = true, .timed = true,
	     .calls = "barrier 15 s");
	CASE("a stop leaves no doubt about a barrier's outcome", "barrier kv", 2,
	     "paxosctl: the group was stopped on this node\n", .error = ESHUTDOWN);
	CASE("a group that vanishes after the barrier is an error", LEARN " --sync", 5,
	     "paxosctl: No such file or directory\n", .log = "ab", .late_s = 2, .down_s = 3);
	CASE("the loss of the quorum ends the wait for the barrier", LEARN, 4,
	     "a\n" DOUBT("no-quorum"), .log = "a", .silent = true, .change_ms = 1000,
	     .next_state = PAXOS_STATE_NO_QUORUM, .timed = true, .calls = "barrier 1 s");
	CASE("and the wait for its slot", LEARN, 4, "a\n" DOUBT("no-quorum"), .log = "ab",
	     .late_s = 9, .change_ms = 1000, .next_state = PAXOS_STATE_NO_QUORUM,
	     .timed = true, .calls = "barrier 1 s");
	CASE("the next slot is a position", LEARN " --from 3", 0, "", .log = "ab");
	CASE("a later one is not", LEARN " --from 4", 5, "*ends at slot 2, so slot 4*\n", .log = "ab");
	CASE("unless the node may lag", LEARN " --from 4 --local", 0, "", .log = "ab");
	CASE("or is known to", LEARN " --from 4", 4, DOUBT("*"), .log = "ab", .error = EIO);

	node.state = PAXOS_STATE_NO_QUORUM;
	node.peer[0].voter = true;
	CASE("a node that has just started waits for its peers", LEARN, 0, "a\n", .log = "a",
	     .change_ms = 900, .next_state = PAXOS_STATE_OK, .calls = "barrier ");
	CASE("but only for an election timeout", LEARN, 4, "a\n" DOUBT("no-quorum"), .log = "a",
	     .timed = true, .calls = "1 s");
	node.state_ms = node.election_ms;
	CASE("and not at all once that has passed", LEARN, 4, "a\n" DOUBT("no-quorum"), .log = "a",
	     .change_ms = 1, .next_state = PAXOS_STATE_OK, .calls = "");
	node.state_ms = 0;
	node.peer[0].heard = true;
	CASE("a node that has lost its quorum fails at once", LEARN, 4, "a\n" DOUBT("no-quorum"),
	     .log = "a", .timed = true, .calls = "0 s");
	node.state = PAXOS_STATE_UNCONFIRMED;
	CASE("a new node waits for its confirmation", LEARN, 0, "a\n", .log = "a",
	     .change_ms = 900, .next_state = PAXOS_STATE_OK, .calls = "barrier ");
	node.state = PAXOS_STATE_JOINING;
	CASE("and a joining one for its admission", LEARN, 0, "a\n", .log = "a",
	     .change_ms = 900, .next_state = PAXOS_STATE_OK, .calls = "barrier ");
}

static void test_guards(void)
{
	reset_node(5);
	CASE("config new needs a key", "config new /d 10.0.0.1", 2, "*--key-file*--insecure*\n");
	CASE("or --insecure, but not both", "config new /d 10.0.0.1 --insecure --key-file /k", 1,
	     "*cannot be combined*\n");
	CASE("bench refuses a log with a value", "bench kv", 2, "*may be in use*--force\n",
	     .log = "..a.", .calls = "barrier ");
	CASE("even if that is its only slot", "bench kv", 2, "*may be in use*\n", .log = "a");
	CASE("also on a node that lacks it yet", "bench kv", 2, "*may be in use*\n", .log = "..a",
	     .late_s = 1);
	node.first = 3;
	CASE("or whose values are trimmed", "bench kv", 2, "*may be in use*\n", .log = "aa.");
	node.first = 1;
	node.claims = 1;
	CASE("or that has a claim", "bench kv", 2, "*may be in use*\n", .log = ".");
}

int main(void)
{
	calls = mmap(NULL, TEXT_MAX, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	setenv("TZ", "EET-2", 1);
	/* A background job or nohup inherits some of them as ignored. */
	for (unsigned int i = 0; i < 4; i++)
		signal(signals[i], SIG_DFL);
	test_resumed_streams();
	test_checked_streams();
	test_conditions();
	test_prefixes();
	test_values();
	test_readers();
	test_current_readers();
	test_guards();
	return tap_done();
}
