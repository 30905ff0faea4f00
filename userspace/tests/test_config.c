// SPDX-License-Identifier: GPL-2.0
/*
 * Configuration files, good and bad: what is read, what is said of what is wrong, and
 * of which line.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "config/conf.h"
#include "disk/device.h"
#include "cli/output.h"
#include "tap.h"

#define FOLDER "/tmp/paxos-test-XXXXXX"
#define GROUP "[group]\ndevice = /dev/vdb\nlisten = 10.0.0.1:7400\ninsecure = yes\n"

static char folder[sizeof(FOLDER)];
static char path[sizeof(FOLDER) + 16];
static char printed[2048];
static struct conf conf;
static uint16_t disk_node;	/* whose disk each device is */

bool device_label(const char *device, struct device_label *label)
{
	(void)device;
	label->node = disk_node;
	memset(label->cluster, disk_node, sizeof(label->cluster));
	return disk_node;
}

static int read_whole(const char *text, size_t length, bool place)
{
	FILE *err = stderr, *file = fopen(path, "w");
	int code;

	fwrite(text, 1, length, file);
	fclose(file);
	printed[0] = '\0';
	stderr = fmemopen(printed, sizeof(printed), "w");
	code = conf_read(path, &conf);
	if (!code && place)
		code = conf_place(&conf, 0) ?: conf_require_names(&conf);
	fclose(stderr);
	stderr = err;
	return code;
}

static int read_bytes(const char *text, size_t length)
{
	return read_whole(text, length, false);
}

static int read_text(const char *text)
{
	return read_bytes(text, strlen(text));
}

static void holds(bool right, int code, const char *name)
{
	tap_ok(right, name);
	if (!right)
		printf("# exit %d, printed: %s\n", code, printed);
}

/* @text is wrong in @line (0: none), and @problem is said. */
static void is_wrong(const char *name, const char *text, unsigned int line, const char *problem)
{
	int code = read_text(text);
	char where[64];

	snprintf(where, sizeof(where), line ? "paxosctl: %s:%u: " : "paxosctl: %s: ", path, line);
	holds(code == EXIT_USAGE && !strncmp(printed, where, strlen(where)) &&
	      strstr(printed, problem), code, name);
}

static void is_right(const char *name, const char *text, bool (*as_meant)(void))
{
	int code = read_text(text);

	holds(!code && !printed[0] && as_meant(), code, name);
}

static bool address_is(const union address *address, const char *wanted)
{
	char text[ADDRESS_TEXT_MAX];

	return !strcmp(address_print(address, text), wanted);
}

static bool least_is_meant(void)
{
	return !strcmp(conf.group, "kv") && !strcmp(conf.add.name, "kv") &&
	       !strcmp(conf.add.device, "/dev/vdb") && conf.add.insecure && !conf.peers &&
	       address_is(&conf.add.listen, "10.0.0.1:7400") && !conf.add.mode &&
	       conf.line[SETTING(device)] == 2 && conf.line[SETTING(listen)] == 3;
}

static bool all_is_meant(void)
{
	return conf.add.mode == PAXOS_MODE_BASIC && conf.add.learn == PAXOS_LEARN_BROADCAST &&
	       conf.add.role == PAXOS_ROLE_LEARNER && conf.add.heartbeat_ms == 50 &&
	       conf.add.election_ms == 500 && conf.add.node == 7 && conf.add.shared &&
	       conf.add.gid == 1234 && conf.peers == 2 &&
	       conf.peer[0].node == 2 && address_is(&conf.peer[0].address, "[fd00::2]:7400") &&
	       conf.peer[1].node == 65535 && conf.peer[1].line == 17 &&
	       address_is(&conf.peer[1].address, "[fd00::3]:7400");
}

static void test_right(void)
{
	is_right("what a group needs at least", GROUP, least_is_meant);
	is_right("comments, blank lines, indents, and no newline at the end",
		 "[group]\n\tdevice = /dev/vdb ; the disk\n  listen:10.0.0.1:7400\n"
		 "; insecure = no\n# insecure = no\n\n   insecure=yes", least_is_meant);
	is_right("lines that end as elsewhere",
		 "[group]\r\ndevice = /dev/vdb\r\nlisten = 10.0.0.1:7400\r\ninsecure = yes\r\n",
		 least_is_meant);
	is_right("all that can be said of a group",
		 "; node 7\n[peer 2]\naddress = [fd00::2]:7400\n[group]\ndevice = /dev/vdb\n"
		 "listen = [fd00::1]:7400\ninsecure = yes\nmode = basic\nlearn = broadcast\n"
		 "role = learner\nheartbeat = 50\nelection = 500\nnode = 7\ngid = 1234\n\n"
		 "[peer 65535] ; the last\naddress = [fd00::3]:7400\n", all_is_meant);
}

static bool others_are_meant(void)
{
	return least_is_meant() && conf.add.heartbeat_ms == 500 && conf.add.election_ms == 2500;
}

/* @text still starts a node, with the settings of GROUP, and a warning that contains @problem. */
static void is_doubtful(const char *name, const char *text, const char *problem)
{
	int code = read_text(text);

	holds(!code && strstr(printed, "warning: ") && strstr(printed, problem) &&
	      least_is_meant() && !conf.add.retain, code, name);
}

static void test_doubts(void)
{
	is_doubtful("a setting after a section name is ignored with a warning",
		    "[group] retain = 5\ndevice = /dev/vdb\nlisten = 10.0.0.1:7400\ninsecure = yes\n",
		    ":1: 'retain = 5' after the section name is ignored");
	is_doubtful("so is a setting after a bare carriage return", GROUP "# keep\rretain = 5\n",
		    ":5: the carriage return");
	is_doubtful("a comment that may be part of a path gets a warning",
		    "[group]\ndevice = /dev/vdb #1.img\nlisten = 10.0.0.1:7400\ninsecure = yes\n",
		    ":2: device is '/dev/vdb', and '1.img' is a comment");
}

/* As people and their editors write them. */
static void test_spellings(void)
{
	static const char *const yes[] = { "Yes", "TRUE", "on", "1", "'yes'", "\"yes\"; plain" };
	static const char *const no[] = { "No", "false", "Off", "0" };
	char text[256];

	is_right("a byte-order mark, capitals, and comments behind values",
		 "\xef\xbb\xbf[Group] # us\r\nDevice = /dev/vdb # spare\r\n"
		 "LISTEN = 10.0.0.1:7400 ; us\r\nInsecure = yes\t#!\r\n", least_is_meant);
	is_right("lines that end in returns alone",
		 "[group]\rdevice = /dev/vdb\rlisten = 10.0.0.1:7400\rinsecure = yes\r",
		 least_is_meant);
	is_right("quotes around values, and what would be a comment inside of them",
		 "[ group ]\ndevice = '/dev/vdb'\nlisten = \"10.0.0.1:7400\" ; us\n"
		 "insecure = \"yes\"\n", least_is_meant);
	is_right("times with their units", GROUP "heartbeat = 0.5s\nelection = 2500 ms\n",
		 others_are_meant);
	for (size_t i = 0; i < sizeof(yes) / sizeof(yes[0]); i++) {
		snprintf(text, sizeof(text), "[group]\ndevice = /dev/vdb\nlisten = 10.0.0.1:7400\n"
			 "insecure = %s\n", yes[i]);
		is_right(yes[i], text, least_is_meant);
	}
	for (size_t i = 0; i < sizeof(no) / sizeof(no[0]); i++) {
		snprintf(text, sizeof(text), "[group]\ndevice = /d\nlisten = 10.0.0.1:1\n"
			 "insecure = %s\n", no[i]);
		is_wrong(no[i], text, 4, "[group] has no key: add key_file = FILE");
	}
	read_text("[group]\ndevice = \"/dev/a ;b # c\"\nlisten = 10.0.0.1:1\ninsecure = yes\n");
	tap_ok(!strcmp(conf.device, "/dev/a ;b # c"), "what stands in quotes is no comment");
}

static void test_wrong_lines(void)
{
	is_wrong("a key before any section", "device = /dev/vdb\n", 1, "begin with [group]");
	is_wrong("a section that is not known", GROUP "[grop]\na = b\n", 5,
		 "unknown section [grop]: did you mean 'group'?");
	is_wrong("a section that is like no other", GROUP "[hosts]\na = b\n", 5,
		 "sections are [group] and [peer ID]");
	is_wrong("a peer without a space", GROUP "[peer2]\na = b\n", 5, "write [peer 2]");
	is_wrong("two sections of the group", GROUP "[group]\nmode = multi\n", 5,
		 "[group] already appears on line 1");
	is_wrong("a key that is not known", GROUP "lisen = x\n", 5,
		 "unknown key 'lisen' in [group]: did you mean 'listen'?");
	is_wrong("a key that is like no other", GROUP "frobnicate = x\n", 5,
		 "unknown key 'frobnicate' in [group]: see paxos.conf(5)");
	is_wrong("a peer's key that is not known", GROUP "[peer 2]\nlisten = x\n", 6,
		 "unknown key 'listen' in [peer 2]");
	is_wrong("a section without a key", GROUP "[peer 2]\n[peer 3]\naddress = 10.0.0.3:1\n", 5,
		 "empty");
	is_wrong("a section without a key at the end", GROUP "[peer 2]\n; address\n", 5, "empty");
	is_wrong("a section that is not closed", GROUP "[peer 2\n", 5, "bracket: write [peer 2]");
	is_wrong("a line without a value", "[group]\ndevice\n", 2, "syntax error");
	is_wrong("the first of two errors counts", "[group]\ndevice\nlisen = x\n", 2,
		 "syntax error");
	is_wrong("the first of two errors counts, and is the other", "[group]\nlisen = x\ndevice\n",
		 2, "unknown key 'lisen'");
	is_wrong("a quote that is not closed", "[group]\ndevice = \"/dev/vdb\n", 2,
		 "the value of device has an unclosed quote");
	is_wrong("words behind a quote", "[group]\ndevice = '/dev/vdb' mine\n", 2,
		 "the value of device has an unclosed quote");
	is_wrong("a key twice", GROUP "device = /dev/vdc\n", 5, "is already set on line 2");
	is_wrong("a peer twice", GROUP "[peer 2]\naddress = 10.0.0.2:1\n[peer 2]\n"
		 "address = 10.0.0.3:1\n", 8, "node 2 is already set on line 6");
	is_wrong("a peer that is no node id", GROUP "[peer 65536]\naddress = 10.0.0.2:1\n", 6,
		 "needs a node id, 1 to 65535");
	is_wrong("a peer without an id", GROUP "[peer]\naddress = 10.0.0.2:1\n", 6, "node id");
}

static void test_wrong_values(void)
{
	is_wrong("a device that is no path", "[group]\ndevice = vdb\n", 2, "not 'vdb'");
	is_wrong("no device", "[group]\ndevice =\n", 2, "device expects a path");
	is_wrong("a short address without a port", "[group]\nlisten = 10.0.1\n", 2,
		 "listen expects ADDR:PORT or [IPv6]:PORT, not '10.0.1': an IPv4 address is four");
	is_wrong("a port that is none", "[group]\nlisten = 10.0.0.1:70000\n", 2,
		 "a port is a number from 1 to 65535");
	is_wrong("a port that is none, of a peer", GROUP "[peer 2]\naddress = there:70000\n", 6,
		 "a port is a number from 1 to 65535");
	is_wrong("an address for all", "[group]\nlisten = *:7400\n", 2, "write 0.0.0.0:PORT");
	is_wrong("a name to listen on", "[group]\nlisten = localhost:7400\n", 2, "not a host name");
	is_wrong("a link-local address without its link", "[group]\nlisten = [fe80::1]:7400\n", 2,
		 "needs its interface");
	is_wrong("a peer's, too", "[group]\ndevice = /d\nlisten = [fd00::1]:1\ninsecure = yes\n"
		 "[peer 2]\naddress = [fe80::2]:1\n", 6, "needs its interface");
	is_wrong("two addresses", GROUP "[peer 2]\naddress = 10.0.0.2:1, 10.1.0.2:1\n", 6,
		 "write one address");
	is_wrong("a mode that is none", GROUP "mode = fast\n", 5,
		 "mode expects multi or basic, not 'fast'");
	is_wrong("a way to learn that is none", GROUP "learn = all\n", 5, "leader or broadcast");
	is_wrong("a role that is none", GROUP "role = boss\n", 5, "voter or learner");
	is_wrong("a group of users that is none", GROUP "gid = no-such-users\n", 5,
		 "a Unix group name or id");
	is_wrong("a group id that none has", GROUP "gid = 4294967295\n", 5, "name or id");
	is_wrong("neither yes nor no", "[group]\ninsecure = maybe\n", 2, "yes or no");
	is_wrong("nor for snapshots", GROUP "gid-snapshots = maybe\n", 5, "yes or no");
	is_wrong("a time with another unit", GROUP "heartbeat = 50us\n", 5, "not '50us'");
	is_wrong("a time with a comma", GROUP "election = 1,000\n", 5, "not '1,000'");
	is_wrong("a part of a millisecond", GROUP "heartbeat = 10.5\n", 5, "not '10.5'");
	is_wrong("a heartbeat that is too fast", GROUP "heartbeat = 9\n", 5, "10 to 10000");
	is_wrong("an election that is too fast", GROUP "election = 299\n", 5, "300 (3 heartbeats)");
	is_wrong("an election that is too fast for the heartbeat",
		 GROUP "election = 500\nheartbeat = 200\n", 5, "600 (3 heartbeats)");
	is_wrong("a number of slots that is none", GROUP "retain = 0\n", 5, "a positive number");
	is_wrong("a priority that is too high", GROUP "priority = 256\n", 5, "from 0 to 255");
	is_wrong("a peer's negative priority", GROUP "[peer 2]\npriority = -1\n", 6, "0 to 255");
	is_wrong("a peer with two priorities", GROUP "[peer 2]\npriority = 1\npriority = 2\n", 7,
		 "already set on line 6");
	is_wrong("a peer with only a priority", GROUP "[peer 2]\npriority = 1\n", 6, "no address");
	is_wrong("a peer with only a second address",
		 GROUP "[peer 2]\nsecond_address = 10.1.0.2:1\n", 6, "no address");
	is_wrong("a host name as the second address",
		 GROUP "[peer 2]\nsecond_address = db2:1\n", 6, "a numeric unicast address");
	is_wrong("a second address that equals the first",
		 GROUP "[peer 2]\naddress = 10.0.0.2:1\nsecond_address = 10.0.0.2:1\n", 7,
		 "node 2 already uses this address");
	is_wrong("a second address of the other family",
		 GROUP "[peer 2]\naddress = 10.0.0.2:1\nsecond_address = [fd00::2]:1\n", 7,
		 "must be IPv4");
	is_wrong("a cluster that is none", GROUP "cluster = kv\n", 5, "expects a UUID");
	is_wrong("a node that is none", GROUP "node = 0\n", 5, "1 to 65535");
	is_wrong("a peer's address for many", GROUP "[peer 2]\naddress = 224.0.0.1:1\n", 6,
		 "a unicast");
	is_wrong("a peer's address for any", GROUP "[peer 2]\naddress = 0.0.0.0:1\n", 6,
		 "a unicast");
}

static void test_wrong_wholes(void)
{
	is_wrong("an empty file", "", 0, "no device");
	is_wrong("no address to listen on", "[group]\ndevice = /dev/vdb\ninsecure = yes\n", 0,
		 "listen = ADDR:PORT");
	is_wrong("no word on keys", "[group]\ndevice = /d\nlisten = 10.0.0.1:1\n", 0,
		 "insecure = yes");
	is_wrong("no key", "[group]\ndevice = /d\nlisten = 10.0.0.1:1\n"
		 "insecure = no\n", 4, "insecure = yes");
	is_wrong("a key file somewhere", "[group]\nkey_file = kv.key\n", 2,
		 "key_file must be an absolute path");
	is_wrong("three keys", GROUP "key_file = /a\nnext_key_file = /b\n", 6,
		 "next_key_file requires key_file");
	is_wrong("two peers at one address", GROUP "[peer 2]\naddress = 10.0.0.2:1\n[peer 3]\n"
		 "address = 10.0.0.2:1\n", 8, "node 2 already uses this address on line 6");
	is_wrong("a peer of the other family", GROUP "[peer 2]\naddress = [fd00::2]:1\n", 6,
		 "IPv4: all nodes must use the same address family");
}

static void test_bytes(void)
{
	static const char zero[] = "[group]\ndev\0ice = /dev/vdb\nlisten = x\n";
	static char many[PAXOS_NODES_MAX * 64 + 1024] = GROUP;
	char line[400];
	int code = read_bytes(zero, sizeof(zero) - 1);

	holds(code == EXIT_USAGE && strstr(printed, "conf:2: "), code, "a zero byte is refused");
	memset(line, 'x', sizeof(line));
	memcpy(line, "[group]\ndevice = /", 18);
	line[sizeof(line) - 1] = '\0';
	code = read_text(line);
	holds(code == EXIT_USAGE && strstr(printed, "conf:2: device expects a path of 1 to 255"),
	      code, "a value that is too long is refused, not cut");
	code = read_bytes("\xff\xfe[\0g\0", 6);
	holds(code == EXIT_USAGE && strstr(printed, "conf:1: the file is UTF-16: save"), code,
	      "UTF-16 is refused, and called that");
	code = read_bytes("[\0g\0r\0", 6);
	holds(code == EXIT_USAGE && strstr(printed, "conf:1: the file is UTF-16: save"), code,
	      "so it is without a mark");
	is_wrong("a no-break space", "[group]\ndevice =\xc2\xa0/dev/vdb\n", 2,
		 "a no-break space: replace it");
	is_wrong("one of Latin-1", "[group]\ndevice =\xa0/dev/vdb\n", 2, "a no-break space");
	is_wrong("one in a section", GROUP "[peer\xc2\xa0" "2]\n", 5, "a no-break space");
	is_wrong("quotes of a word processor", "[group]\ndevice = \xe2\x80\x9c/d\xe2\x80\x9d\n", 2,
		 "a curly quote");
	for (unsigned int i = 0; i <= PAXOS_NODES_MAX; i++)
		snprintf(many + strlen(many), sizeof(many) - strlen(many),
			 "[peer %u]\naddress = 10.0.0.2:%u\n", i + 2, i + 1);
	code = read_text(many);
	holds(code == EXIT_USAGE && strstr(printed, "at most 31 nodes"), code,
	      "more peers than there can be are refused");
}

#define COMMON "[group]\ndevice = /dev/vdb\ninsecure = yes\n[peer 1]\naddress = 127.0.0.1:7400\n" \
	"[peer 2]\naddress = 127.0.0.2:7400\n[peer 3]\naddress = localhost:7403\n"

/* A label over 63 bytes: no name server is asked for it. */
#define NO_HOST "a-host-of-a-name-so-long-that-no-host-can-have-it-anywhere-in-the-world"

/* This host is @node, known by that, listens there, and has that many others. */
static void is_placed(const char *name, const char *text, uint16_t node, enum conf_known known,
		      const char *listen, unsigned int peers)
{
	int code = read_whole(text, strlen(text), true);

	holds(!code && conf.node == node && conf.known == known &&
	      address_is(&conf.add.listen, listen) && conf.peers == peers, code, name);
}

static void is_misplaced(const char *name, const char *text, int code, const char *problem)
{
	int got = read_whole(text, strlen(text), true);

	holds(got == code && strstr(printed, problem), got, name);
}

static void test_places(void)
{
	FILE *err = stderr;
	int code;

	disk_node = 2;
	is_placed("one file for all: the disk tells which node this is", COMMON, 2, CONF_BY_DISK,
		  "127.0.0.2:7400", 2);
	tap_ok(conf.peer[0].node == 1 && conf.peer[1].node == 3 &&
	       address_is(&conf.peer[1].address, "127.0.0.1:7403"),
	       "the others are its peers, and names are looked up");
	disk_node = 1;
	is_placed("a file of its own names the others alone", GROUP "[peer 2]\naddress = 10.0.0.2:1\n",
		  1, CONF_BY_DISK, "10.0.0.1:7400", 1);
	is_placed("or this node as well", GROUP "[peer 1]\naddress = 10.0.0.1:7400\n", 1,
		  CONF_BY_DISK, "10.0.0.1:7400", 0);
	is_placed("who listens on all addresses has one for the others", "[group]\ndevice = /d\n"
		  "insecure = yes\nlisten = 0.0.0.0:7400\n[peer 1]\naddress = no-such-host:7400\n",
		  1, CONF_BY_DISK, "0.0.0.0:7400", 0);
	is_misplaced("another address than that it listens on", GROUP "[peer 1]\naddress = 10.0.0.2:1\n",
		     EXIT_USAGE, "conf:6: node 1 is this node, which listens on 10.0.0.1:7400");
	is_placed("behind NAT, a file that names its node may listen on a private address",
		  GROUP "node = 1\n[peer 1]\naddress = 203.0.113.1:1\n", 1, CONF_BY_DISK,
		  "10.0.0.1:7400", 0);
	is_misplaced("a node does not listen on loopback because its peers' names are missing",
		     "[group]\ndevice = /d\ninsecure = yes\n[peer 1]\naddress = localhost:1\n"
		     "[peer 2]\naddress = " NO_HOST ":1\n", EXIT_USAGE, "set listen = 0.0.0.0:1");
	is_misplaced("another node at this node's address", GROUP "[peer 2]\naddress = 10.0.0.1:7400\n",
		     EXIT_USAGE, "conf:6: this node (node 1) already uses this address on line 3");
	is_misplaced("a name that nobody knows", GROUP "[peer 2]\naddress = " NO_HOST ":1\n",
		     EXIT_MISSING, "conf:6: cannot resolve " NO_HOST);
	is_misplaced("a name that leads back here", GROUP "[peer 2]\naddress = localhost:1\n"
		     "[peer 3]\naddress = 10.0.0.3:1\n", EXIT_USAGE, "which other hosts cannot reach");
	is_placed("a disk of the cluster that the file names",
		  GROUP "cluster = 01010101-0101-0101-0101-010101010101\n", 1, CONF_BY_DISK,
		  "10.0.0.1:7400", 0);
	tap_ok(!conf_check_cluster(&conf), "is this group's");
	is_placed("that of another tells nothing",
		  GROUP "cluster = 01010101-0101-0101-0101-010101010102\n[peer 7]\n"
		  "address = 10.0.0.1:7400\n", 7, CONF_BY_ADDRESS, "10.0.0.1:7400", 0);
	stderr = fmemopen(printed, sizeof(printed), "w");
	code = conf_check_cluster(&conf);
	fclose(stderr);
	stderr = err;
	tap_ok(code == EXIT_REFUSED && strstr(printed, "of another cluster"), "and is not taken");
	is_placed("the port has a default", "[group]\ndevice = /d\ninsecure = yes\n"
		  "[peer 1]\naddress = 10.0.0.1\n", 1, CONF_BY_DISK, "10.0.0.1:7400", 0);
	disk_node = 4;
	is_misplaced("a node that has no address", COMMON, EXIT_USAGE, "(node 4) has no address");
	disk_node = 0;
	is_placed("before the disk is formatted: the node at the address to listen on",
		  GROUP "[peer 1]\naddress = 10.0.0.1:7400\n", 1, CONF_BY_ADDRESS,
		  "10.0.0.1:7400", 0);
	is_placed("or the node that has an address of this host",
		  "[group]\ndevice = /d\ninsecure = yes\n[peer 1]\naddress = 203.0.113.1:1\n"
		  "[peer 2]\naddress = 127.0.0.1:1\n", 2, CONF_BY_ADDRESS, "127.0.0.1:1", 1);
	is_placed("the file may say it", "[group]\ndevice = /d\ninsecure = yes\nnode = 1\n"
		  "[peer 1]\naddress = 203.0.113.1:1\n[peer 2]\naddress = 127.0.0.1:1\n", 1,
		  CONF_BY_FILE, "203.0.113.1:1", 1);
	is_placed("a host that is none of them", "[group]\ndevice = /d\ninsecure = yes\n"
		  "[peer 1]\naddress = 203.0.113.1:1\n[peer 2]\naddress = 203.0.113.2:1\n", 0,
		  CONF_UNKNOWN, "-", 2);
}

static void test_every_cut(void)
{
	static const char whole[] = GROUP "mode = multi\n[peer 2]\naddress = 10.0.0.2:7400\n";
	bool sane = true;

	for (size_t length = 0; length < sizeof(whole); length++)
		for (int bit = 0; bit < 8; bit++) {
			char text[sizeof(whole)];
			int code;

			memcpy(text, whole, sizeof(whole));
			text[length] ^= 1 << bit;
			code = read_bytes(text, length + 1);
			sane = sane && (!code == !printed[0]) && (!code || code == EXIT_USAGE);
		}
	tap_ok(sane, "cut anywhere, and with any bit wrong, it is read or refused");
}

static bool cannot_read(const char *name, int wanted, const char *reason)
{
	FILE *err = stderr;
	int code;

	printed[0] = '\0';
	stderr = fmemopen(printed, sizeof(printed), "w");
	code = conf_read(name, &conf);
	fclose(stderr);
	stderr = err;
	return code == wanted && strstr(printed, reason);
}

static bool is_absent(const char *name, const char *file)
{
	return cannot_read(name, EXIT_MISSING, strerror(ENOENT)) && !strcmp(conf.path, file);
}

static bool is_invalid(const char *name)
{
	return cannot_read(name, EXIT_USAGE, "is not a valid group name");
}

static void test_names(void)
{
	tap_ok(is_absent("no-such-group", "/etc/paxos/no-such-group.conf"),
	       "a name stands for its file in /etc/paxos; none is not found");
	tap_ok(is_absent("./kv", "./kv") && !strcmp(conf.group, "kv"),
	       "a name with a slash is a file's");
	tap_ok(is_absent("kv-1.conf", "kv-1.conf") && !strcmp(conf.group, "kv-1"),
	       "so is one that ends in .conf");
	tap_ok(is_absent("./KV.CONF", "./KV.CONF") && !strcmp(conf.group, "KV"), "in capitals too");
	tap_ok(is_invalid("/tmp/a b.conf") && is_invalid("/tmp/.conf") && is_invalid("") &&
	       is_invalid("/tmp/") && is_invalid("a234567890123456789012345678901x"),
	       "a file that no group can be named after is refused");
	tap_ok(cannot_read("/tmp", EXIT_REFUSED, "directory"), "a folder is no file");
}

int main(void)
{
	strcpy(folder, FOLDER);
	if (!mkdtemp(folder))
		return 1;
	snprintf(path, sizeof(path), "%s/kv.conf", folder);
	test_right();
	test_spellings();
	test_doubts();
	test_places();
	test_wrong_lines();
	test_wrong_values();
	test_wrong_wholes();
	test_bytes();
	test_every_cut();
	test_names();
	unlink(path);
	rmdir(folder);
	return tap_done();
}
