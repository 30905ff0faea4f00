# SPDX-License-Identifier: GPL-2.0
"""What each command of paxosctl does, as a story in a guest with nodes 1 to 4.

A case is (node, arguments, exit, what comes out):

    a string    part of the message on standard error: its exit is not 0
    Text()      what is printed without --json
    else        the JSON of --json, as shapes.py has it: one, or Lines() of them

A string alone is the shell's to run before what follows, with selftests/lib.sh; that is also
how arguments get a standard input. Nodes are network namespaces n1 to n4.
"""

import dataclasses
import re

from shapes import ADDRESS, BALLOT, TIME, UUID


@dataclasses.dataclass
class Lines:
    """So many objects, a line each; None: any number, and one at least."""
    shape: object
    count: int = None


@dataclasses.dataclass
class Text:
    """What all of it is like."""
    pattern: str
    stderr: str = ""


class OnTmpfs(dict):
    """The shape of a result that comes with the warning about a journal on tmpfs."""


class Successor(dict):
    """A result that comes with the warning that the replaced member's retain is unknown."""
    stderr = ('{"warning":{"message":"the group does not know the old member\'s retain, so this node gets '
              'retain = 500: if it had another, correct /tmp/three/made.conf, and reload the node"}}\n')


class Needed(dict):
    """The shape of a result that comes with the warning that the group needs this host."""
    stderr = '{"warning":{"message":"do not stop this host: group kv needs it; see paxosctl status"}}\n'


class Loser(dict):
    """The shape of the result of a condition that fails in an empty log."""
    stderr = '{"error":{"code":7,"message":"not appended: the log has no value yet"}}\n'


class KeepsLog(dict):
    """The shape of a result that comes with the warning that --force has emptied nothing."""
    stderr = ('{"warning":{"message":"group made exists, and keeps its log: --force does not empty it. '
              'For a new, empty group, first run paxosctl retire made on every host"}}\n')



# Here each command is tried on a group that is not there, and by somebody without rights.
SWEEP = object()

CLUSTER = "2d6c1e0a-0000-4000-8000-000000000001"

# Of a key, as a file of bytes 0 to 31 makes one in this cluster.
KEY_ID = "def2e892"
KEY = re.compile("none|[0-9a-f]{8}")

RECORDS = ("accepted", "learned", "chosen", "peer", "confirmed", "table", "diverged")

FORMATTED = {"device": re.compile("/dev/vd[a-e]"), "cluster": CLUSTER, "disk": UUID, "node": int,
             "join": bool, "voters": [int], "ring_bytes": int}
PEER = {"id": int, "address": (ADDRESS, None), "voter": bool, "health": re.compile("[a-z-]+"),
        "rtt_us": (int, None), "heard_ms": (int, None), "used_permille": (int, None),
        "full": bool, "chosen": int, "member": bool,
        "disk": (UUID, None), "key": (KEY, None), "other_key": (KEY, None), "format": (2, None),
        "window": (int, None), "loss_ppm": (int, None), "retransmitted": (int, None),
        "addresses?": [{"address": ADDRESS, "up": bool}]}
ENROLLED = {"group": "made", "node": int, "cluster": UUID, "voter": bool, "state": "ok", "file": str,
            "key_file": str, "changed": bool, "steps": [str]}
GROUP = {"group": "kv", "node": int, "cluster": CLUSTER, "device": str, "listen": ADDRESS}
REPLAY = {"batches": int, "records": int, "slots": int, "bytes": int, "time_us": int,
          "torn": (int, None), "damaged": int, "first_damaged": (int, None),
          "lost": (str, None), "error": (str, None)}
STRAY = {"kind": ("cluster", "node", "refused", "malformed", "moved", "broken", "no-key"), "count": int,
         "ago_ms": int, "address": ADDRESS, "node?": int, "why?": str, "key?": KEY}
CODE = (re.compile("[a-z-]+"), None)
VERSION = re.compile(r"\d+\.\d+\.\d+")
CLAIM = {"name": str, "slot": int, "overtaken": bool}
LOG = {"log_id": (UUID, None), "log_format": int, "ancestors": [{"id": UUID, "through": int}],
       "claims": [{"name": str, "slot": int}]}
HEALTH = {"reason_code": CODE, "degraded": bool, "tolerance": int, "can_serve": bool}
STATUS = {
    "group": "kv", "cluster": CLUSTER, "node": int, "incarnation": int, "address": ADDRESS,
    "role": ("leader", "follower", "candidate", "learner"),
    "state": ("starting", "unconfirmed", "ok", "forgotten", "suspended", "no-quorum", "removed",
              "snapshot-needed", "joining"),
    "healthy": bool, "reason?": str, "advice": [str], "state_ms": (int, None), "voter": bool, "mode": ("multi", "basic"), "learn": ("leader", "broadcast"),
    "progress?": int, "leader": (int, None), "ballot": BALLOT,
    "quorum": {"up": int, "need": int, "voters": int}, "chosen": int, "durable": int,
    "delivered": int, "first": int, "damaged": int, "pending": int, "crypto": ("none", "xchacha20-poly1305"),
    "key": KEY, "other_key": (KEY, None),
    "gid": (int, None), "gid_snapshots": bool, "locks": bool, "retain": (int, None),
    "vmgenid": bool,
    "disk": {"device": str, "size": int, "used": int, "percent_full": int,
             "room": ("ok", "full", "low", None), "error": (str, None)},
    "retained": None, "snapshot_needed": (int, None), "strays": [STRAY],
    **HEALTH, "can_vote": bool, "safe_to_stop": bool, "heartbeat_ms": 100, "election_ms": 1000,
    "priority": int, "pinned": bool, "slow_disk": bool, "bad_link": None, "never_lead": bool,
    "version": VERSION, **LOG, "claims": [CLAIM], "log_format_max": 6,
    "keep_copy": bool, "window": (256, None), "single_copy": None, "kernel": None,
    "upgrade": ({"enables": [str], "waiting_for": [int]}, None),
    "peers": [{**PEER, "lag": int, "can_vote": bool, "reason_code": CODE,
               "version": (VERSION, None), "log_format_max": (int, None),
               "priority": (int, None), "slow_disk": bool, "bad_link": None,
               "never_lead": bool}],
    "replay": (REPLAY, None)}
JUDGED = {"group": "kv", "healthy": bool, "state": str, "reason": (str, None), **HEALTH}
PROPOSED = {"slot": int, "ballot": BALLOT, "latency_us": int}
PROPOSED_LINE = {**PROPOSED, "line": int}
ENTRY = ({"slot": int, "log_id": UUID, "ballot": BALLOT, "origin": int, "type": ("noop", "config"),
          "lost?": True},
         {"slot": int, "log_id": UUID, "ballot": BALLOT, "origin": int, "type": "value", "value": str,
          "encoding?": "base64"})
TRIMMED = {"group": "kv", "trimmed": int, "first": int}
CHANGED = {"group": "kv", "change": ("add", "promote", "remove", "replace", "move"), "id": int,
           "slot": int, "by?": int}
MEMBERS = {"group": "kv", "slot": int, "members": [PEER]}
REACHED = {"group": "kv", "reached": ("ready", "restored", "leader", "voter", "safe-to-stop", "chosen"),
           "state": str, "leader": (int, None), "delivered": int}
EVENT = {"time": TIME, "group": str, "sequence": int, "event": str, "node?": int, "state?": str,
         "was?": str, "reason?": str, "leader?": (int, None), "ballot?": (BALLOT, None),
         "role?": str, "health?": str, "member?": bool, "voter?": bool, "slot?": int,
         "reason_code?": str}
HISTOGRAM = {"count": int, "sum": int, "p50": (int, None), "p99": (int, None),
             "p999": (int, None), "buckets": [{"le": (int, None), "count": int}]}
STATS = {
    "group": "kv", "node": int, "since_ms": int,
    "proposals": {"chosen": int, "unknown": int, "withdrawn": int, "full": int, "stale": int},
    "barriers": {"granted": int},
    "delivered": {"values": int, "noops": int, "configs": int, "bytes": int},
    "leaders": {"changes": int},
    "datagrams": {"received": int, "malformed": int, "foreign": int, "no_memory": int,
                  "sent": int, "unsent": int, "broken": int, "no_key": int, "replayed": int},
    "journal": {"writes": int, "bytes": int}, "commit_us": HISTOGRAM, "write_us": HISTOGRAM}
BENCH = {
    "group": "kv", "loop": ("closed", "open"), "clients": int, "rate": (int, None), "size": int,
    "seconds": float, "sent": int, "chosen": int, "unsent": int,
    "errors": {"timed_out": int, "withdrawn": int, "full": int, "disk": int, "gone": int,
               "refused": int, "other": int},
    "throughput": float,
    "latency_us": {"count": int, "min": (int, None), "mean": (int, None), "p50": (int, None),
                   "p90": (int, None), "p99": (int, None), "p999": (int, None),
                   "max": (int, None), "buckets": [{"le": (int, None), "count": int}]}}
UP = {"group": "kv", "node": int, "cluster": CLUSTER, "peers": [int], "left_out": [int]}
CHECKED = {"file": str, "group": "kv", "device": str, "cluster": (UUID, None), "listen": (ADDRESS, None),
           "node": (int, None), "mode": ("multi", "basic"), "learn": ("leader", "broadcast"),
           "role": ("voter", "learner", None), "heartbeat_ms": int, "election_ms": int,
           "gid": (int, None), "gid_snapshots": bool, "locks": bool, "retain": (int, None),
           "key_file": (str, None), "next_key_file": (str, None), "priority": int,
           "never_lead": bool, "keep_copy": bool, "kernel": None,
           "peers": [{"id": int, "address": ADDRESS, "host?": str, "priority?": int,
                      "never_lead?": bool}]}
RELOADED = {"group": "kv", "added": [int], "changed": [int], "deleted": [int], "settings": [str]}
DIFFERENCES = {"group": "kv", "file": str, "differences": [
    {"setting": str, "line": (int, None), "configured": str, "running": str,
     "obstacle": (str, None)}]}
PLACE = {"offset": int, "bytes": int, "batch": (int, None), "what": str}
COPY = {"offset": int, "sequence?": int,
        "status": ("counts", "same", "older", "differs", "invalid")}
JOURNAL = {
    "batches": int, "bytes": int, "end_offset": int, "next_batch": int,
    "tail": ("end", "torn", "damaged"),
    "records": {kind: int for kind in RECORDS},
    "slots": {"first": int, "last": int, "accepted": int, "learned": int, "chosen": int,
              "delivered": int, "trimmed": int},
    "history?": {"checksum": str, "last_value": int, "widened": int, "diverged": int},
    "promised": BALLOT, "ballot_used": BALLOT}
INSPECTED = {
    "device": str, "bytes": int, "in_use": bool, "cluster": CLUSTER, "node": int, "disk": UUID,
    "state": ("fresh", "ok", "forgotten"), "incarnation": int, "promised": BALLOT,
    "trimmed": int, "format_bytes": int, **LOG,
    "members": [{"node": int, "voter": bool, "disk?": UUID}],
    "ring": {"offset": int, "bytes": int, "start_offset": int, "start_batch": int,
             "table_offset": int},
    "superblocks": [COPY], "journal": JOURNAL,
    "faulty": {"records": int, "lost": int, "more": int,
               "slots": [{"slot": int, "ballot": BALLOT, "batch": (int, None),
                          "repaired": bool}]},
    "map": {"cell_bytes": int, "cells": str}, "damage": {"places": [PLACE], "more": int},
    "start": {"outcome": ("ok", "repair", "forgotten", "suspended", "refused"),
              "reason?": str}}
RECORD = {"batch": (int, None), "offset": int, "record": RECORDS, "node?": int, "slot?": int,
          "ballot?": BALLOT, "type?": ("noop", "value", "config"), "origin?": int,
          "length?": int, "after?": int, "faulty?": bool}
SANDBOX = {"groups": [re.compile("sandbox[12]")], "cluster": UUID,
           "directory": "/var/lib/paxos/sandbox", "gid": 65534}
REQUEST = {"node": 1, "token": int, "term_ms": int, "challenged": False, "movable": False,
           "age_ms": int, "pid": int}
LOCKS = {"group": "kv", "node": 1, "cluster": CLUSTER, "slot": int, "health": "current",
         "stale": False, "locks": [{"name": "held", "holder": REQUEST, "waiters": [REQUEST]}],
         "absent": [{"name": str, "node": int, "reason": str, "age_ms": int}]}

FILE = "/var/lib/paxos/kv.img"
ADD = "group add kv --listen 10.1.0.1:7400 --device /dev/vda"
LOCK_ADD = f"{ADD} --key-file /tmp/kv.key --locks"
STEPS = {"changed": True, "steps": [str]}
BACKED_UP = {"file": "/tmp/backup", "slot": int, "bytes": int, "complete": True}
COMPARED = {"group": "kv", "slot": int, "result": "equal",
            "nodes": [{"id": int, "digest": (re.compile("[0-9a-f]{16}"), None),
                       "reason": (str, None)}]}
END_HOLDERS = "kill $(cat /sys/fs/cgroup/paxos-lock.*/cgroup.procs)"

# Files that cases name, and the network; the module is not loaded before these ran.
PREPARE = """
network_up 4
printf '%s\\n' '[group]' 'device = /dev/vda' 'listen = 10.1.0.1:7400' 'insecure = yes' '' \
	'[peer 2]' 'address = 10.1.0.2:7400' '' '[peer 4]' 'address = 10.1.0.4:7400' >/tmp/kv.conf
sed s/insecure/insecur/ /tmp/kv.conf >/tmp/bad.conf
sed 's:insecure = yes:key_file = /tmp/kv.key:' /tmp/kv.conf >/tmp/sealed.conf
sed s/vda/null/ /tmp/kv.conf >/tmp/null.conf
cp /tmp/kv.conf /tmp/nope.conf
sed /10.1.0.2/s/7400/7500/ /tmp/kv.conf >/tmp/moved && mkdir -p /tmp/other &&
	mv /tmp/moved /tmp/other/kv.conf
mkdir -p /tmp/common
{ grep -v listen /tmp/kv.conf; printf '%s\\n' '[peer 1]' 'address = 10.1.0.1:7400'; } >/tmp/common/kv.conf
mkdir -p /tmp/init /tmp/blank
paxosctl config new /dev/vde 10.1.0.1:7400 10.1.0.2:7400 10.1.0.3:7400 --insecure |
	sed 's/^cluster = .*/cluster = 2d6c1e0a-0000-4000-8000-000000000001/' >/tmp/init/kv.conf
grep -v cluster /tmp/init/kv.conf >/tmp/blank/kv.conf
printf 'one\\ntwo\\nthree\\n' >/tmp/lines
printf 'x\\ny\\0z\\0' >/tmp/records
printf '\\377\\376' >/tmp/binary
echo AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8= >/tmp/kv.key
cp /tmp/kv.key /tmp/read.key
chmod 600 /tmp/kv.key
cp -p /tmp/kv.key /tmp/solo.key && paxosctl genkey >/tmp/next.key && mkdir /tmp/solo
printf '%s\\n' '[group]' 'device = /tmp/solo.img' 'listen = 10.1.0.4:7409' \
	'key_file = /tmp/solo.key' >/tmp/solo/solo.conf
paxosctl format /tmp/solo.img --cluster new --node 1 --voters 1 --size 16M
"""

STORY = [
    # Both at once.
    (1, "init /tmp/blank/kv.conf --join", 1, "has no cluster"),
    (4, "init /tmp/init/kv.conf", 1, "which node this is"),
    (1, "init kv", 5, "/etc/paxos/kv.conf"),
    (1, "init /tmp/init/kv.conf --size 16M", 0, {**UP, "formatted": True}),
    (1, "init /tmp/init/kv.conf", 0, {**UP, "formatted": False}),
    (1, "init /tmp/init/kv.conf", 0, Text(r"group kv: already running on /dev/vde\n.*\n")),
    (1, "down kv", 0, {"group": "kv"}),
    (1, "init /tmp/init/kv.conf --force", 0, Text(r"group kv: kept the existing node[^\n]*\n.*\n")),
    (1, "down kv --force", 0, {"group": "kv"}),

    # Disks.
    (1, f"format /dev/vda --cluster {CLUSTER} --node 1 --voters 1,2,3", 0, FORMATTED),
    (1, f"format /dev/vdb --cluster {CLUSTER} --node 2 --voters 1,2,3 --size 32M", 0, FORMATTED),
    (1, f"format /dev/vdc --cluster {CLUSTER} --node 3 --voters 1,2,3 --force", 0, FORMATTED),
    (1, f"format /dev/vdd --cluster {CLUSTER} --node 4 --join", 0, FORMATTED),
    (1, "format /dev/vde --cluster new --node 9 --voters 9 --force", 0,
     {**FORMATTED, "cluster": UUID}),
    (1, "format /dev/vda --cluster new --node 1 --voters 1", 2, "--force"),
    (1, "format /dev/vdx --cluster new --node 1 --voters 1", 5, "/dev/vdx"),
    (1, "format /dev/null --cluster new --node 1 --voters 1", 2, "not a block device"),
    (1, "format /dev/vda --cluster no-uuid --node 1 --voters 1", 1, "UUID"),
    (1, "format /dev/vda --cluster new --node 0 --voters 1", 1, "1 to 65535"),
    (1, "format /dev/vda --cluster new --node 1", 1, "either --voters or --join"),
    (1, "format /dev/vda --cluster new --voters 1", 1, "--node is missing"),
    (1, "format /dev/vda --node 1 --voters 1", 1, "--cluster is missing"),
    (1, "format /dev/vda --cluster new --node 4 --voters 1,2,3", 1, "not among the voters"),
    (1, "format /dev/vda --cluster new --node 1 --voters 1,1", 1, "twice"),
    (1, f"format /dev/vda --cluster {CLUSTER} --node 1 --voters 1 --join", 1, "cannot be combined"),
    (1, "format /dev/vda --cluster new --node 1 --join", 1, "running group's UUID"),
    (1, "format /dev/vda --cluster new --node 1 --voters 1 --size 1", 1, "16M or more"),
    (1, "format /dev/vda --cluster new --node 1 --voters 1 --size 1T --force", 2, "has space for"),
    (1, "inspect /dev/vda", 0, INSPECTED),
    (1, "inspect /dev/vda --udev", 0, Text(r"ID_FS_TYPE=paxos\n(\w+=[\w-]+\n)+")),
    (1, "inspect /dev/vda --udev --records", 1, "cannot be combined"),
    (1, "inspect /dev/vdx", 5, "/dev/vdx"),
    (1, "inspect /dev/null", 2, "neither a block device nor a file"),
    (1, "inspect /tmp/lines", 5, "paxos"),

    # Files of groups.
    (1, "config check /tmp/kv.conf", 0, CHECKED),
    (1, "config check /tmp/common/kv.conf", 0, {**CHECKED, "node": 1, "listen": "10.1.0.1:7400"}),
    (1, "config check /tmp/sealed.conf", 0, {**CHECKED, "group": "sealed", "key_file": "/tmp/kv.key"}),
    (1, "config check /tmp/bad.conf", 1, "/tmp/bad.conf:4: unknown key 'insecur'"),
    (1, "config new /dev/vda 10.1.0.1:7400", 2, "no key"),
    (1, "config new /dev/vda 10.1.0.1:7400 10.1.0.2:7400 --insecure", 0,
     Text(r"(?s)\[group\]\ndevice = .*")),
    (1, "config new /dev/vda 10.1.0.1:7400 --key-file /etc/paxos/kv.key", 0,
     Text(r"(?s)\[group\]\n.*\nkey_file = /etc/paxos/kv.key\n\n.*")),
    (1, "config new /dev/vda 10.1.0.1:7400 --key-file kv.key", 1, "an absolute path"),
    (1, "config new /dev/vda", 1, "an argument is missing"),
    (1, "config new /dev/vda 10.1.0", 1, "ADDR:PORT"),
    (1, "config check nope", 5, "/etc/paxos/nope.conf"),
    (1, "config check a/b*", 1, "not a valid group name"),

    # Groups.
    (1, f"{ADD} --insecure --mode multi --learn leader --role voter --heartbeat 100 "
        "--election 1000 --node 1 --gid 1234 --gid-snapshots --retain 1000000 --priority 0 "
        "--leader allowed --single-copy allow",
     0, {"group": "kv", "node": 1, "cluster": CLUSTER}),
    (1, f"{ADD} --insecure", 2, "/dev/vda is in use"),
    (1, "group add kv --listen 10.1.0.1:7401 --device /dev/vde --insecure", 2, "group kv exists; delete it"),
    (1, "group add kw --listen 10.1.0.1:7400 --device /dev/vde --insecure", 2, "in use"),
    (1, "group add kw --listen 10.1.0.1:7401 --device /dev/vde", 2, "--insecure"),
    (1, "group add kw --listen 10.1.0.1:7401 --device /dev/vde --key-file /tmp/read.key", 2,
     "other users can access /tmp/read.key"),
    (1, "group add kw --listen 10.1.0.1:7401 --device /dev/vde --key-file ''", 1, "path of a key file"),
    (1, "group add kw --listen 10.1.0.1:7401 --device /dev/vde --insecure --next-key-file /tmp/kv.key",
     2, "a next key requires a key"),
    (1, "group add kv --device /dev/vda --insecure", 1, "--listen is missing"),
    (1, "group add kv --listen 10.1.0.1:7400 --insecure", 1, "--device is missing"),
    (1, f"{ADD} --insecure --listen 10.1.0", 1, "ADDR:PORT"),
    (1, f"{ADD} --insecure --listen [fe80::1]:7400", 1, "needs its interface"),
    (1, f"{ADD} --insecure --mode x", 1, "--mode expects multi or basic"),
    (1, f"{ADD} --insecure --learn x", 1, "--learn expects leader or broadcast"),
    (1, f"{ADD} --insecure --role x", 1, "--role expects voter or learner"),
    (1, f"{ADD} --insecure --heartbeat x", 1, "--heartbeat expects a time"),
    (1, f"{ADD} --insecure --election 0", 1, "--election expects a time"),
    (1, f"{ADD} --insecure --priority 256", 1, "--priority expects a number from 0 to 255"),
    (1, f"{ADD} --insecure --retain all", 1, "--retain expects a positive number"),
    (1, f"{ADD} --insecure --gid no-such-users", 1, "--gid expects a Unix group"),
    (2, "group add kv --listen 10.1.0.2:7400 --device /dev/vdb --insecure --node 3", 2,
     "device belongs to node 2"),
    (2, "group add kv --listen 10.1.0.2:7400 --device /dev/vdb --insecure --role learner", 2,
     "formatted as a voter"),
    (2, "group add a/b --listen 10.1.0.2:7400 --device /dev/vdb --insecure", 2,
     "letters, digits"),
    (2, "group add kv --listen 10.1.0.2:7400 --device /dev/vdb --insecure", 0,
     {"group": "kv", "node": 2, "cluster": CLUSTER}),
    "start_node 3 3",
    (1, "group list", 0, [GROUP]),
    (1, "group list", 0, Text(r"GROUP +NODE +LISTEN +DEVICE +CLUSTER *\nkv +1 .*\n")),
    (1, "peer add kv 2 10.1.0.2:7400", 0, {"group": "kv", "id": 2, "address": "10.1.0.2:7400"}),
    (1, "peer add kv 3 10.1.0.3:7400", 0, {"group": "kv", "id": 3, "address": ADDRESS}),
    (1, "peer add kv 1 10.1.0.9:7400", 2, "is this node itself"),
    (1, "peer add kv 9 10.1.0.9:7400", 2, "not in the configuration"),
    (1, "peer add kv 2 [fd01::2]:7400", 2, "IPv4"),
    (1, "peer add kv two 10.1.0.2:7400", 1, "'two' is not a node id"),
    (1, "peer add kv 2 10.1.0", 1, "ADDR:PORT"),
    "px 2 peer add kv 1 10.1.0.1:7400; px 2 peer add kv 3 10.1.0.3:7400",
    (2, "peer list kv", 0, [PEER]),
    (2, "peer del kv 3", 0, {"group": "kv", "id": 3}),
    (2, "peer del kv 3", 5, "nothing to delete"),
    (2, "peer del kv x", 1, "not a node id"),
    "px 2 peer add kv 3 10.1.0.3:7400",

    # What is true, and when.
    (1, "wait kv ready -t 60", 0, REACHED),
    (2, "wait kv ready -t 60", 0, REACHED),
    (3, "wait kv ready -t 60", 0, REACHED),
    (1, "wait kv leader", 0, REACHED),
    (1, "wait kv voter", 0, REACHED),
    (1, "wait kv restored", 0, REACHED),
    (1, "wait kv safe-to-stop", 0, REACHED),
    (1, "wait kv safe-to-stop --force", 0, REACHED),
    (1, "wait kv chosen 999999 -t 0.2", 3, "timed out after 0.2 s"),
    (1, "wait kv bliss", 1, "ready|restored|leader|voter|safe-to-stop|chosen"),
    (1, "wait kv chosen", 1, "SLOT"),
    (1, "wait kv ready now", 1, "usage: paxosctl wait"),
    (1, "leader kv", 0, {"group": "kv", "leader": int}),
    (1, "leader kv", 0, Text(r"[123]\n")),
    (1, "status kv", 0, STATUS),
    (1, "status", 0, [STATUS]),
    (4, "status", 0, []),
    (1, "status kv --check", 0, {**JUDGED, "healthy": True, "reason": None}),
    (1, "status --check", 0, Text(r"group kv is healthy: node 1, [^\n]*\n")),
    (1, "status kv --check --strict", 0, {**JUDGED, "degraded": False, "tolerance": 1}),
    (4, "status --check", 5, "no groups"),
    (1, "status kv", 0, Text(r"group kv  cluster [^\n]* gid 1234 \(may trim\)\nstate ok[^\n]*\n(.*\n)*"
                             r"ID +ADDRESS +ROLE +VOTER +HEALTH +HEARD +RTT +CHOSEN +DURABLE +LAG +"
                             r"DISK USED +VERSION +LOSS +WINDOW\n1 .*\n2 .*\n3 .*\n")),
    SWEEP,

    # The log.
    (1, "propose kv first --after 1", 7,
     Loser(error={"code": 7, "message": str}, outcome="never", last_slot=0)),
    (1, "propose kv first --after 0", 0, PROPOSED),
    (1, "propose kv second --after 0 -b", 7, Text(r"[1-9]\d*\n")),
    (1, "propose kv a b --after 0", 1, "--after applies to a single value"),
    (1, "propose kv --lines --after 0 </tmp/lines", 1, "--after applies to a single value"),
    (1, "propose kv --null --after 0 </tmp/records", 1, "--after applies to a single value"),
    (1, "propose kv x --after 281474976710655", 1, "--after expects a number from 0"),
    (1, "propose kv x --log 6f1c2a9e-4b7d-4e53-9a08-d3c5e17b42f6", 5, "group kv has log"),
    (1, "propose kv x --log x", 1, "--log expects"),
    (1, "propose kv x --since 1 --client 1 --seq 1", 1, "--since needs --client and --lines"),
    (1, "propose kv --lines --since 9999 --client 1 </tmp/lines", 5, "is from another log"),
    (1, "propose kv hello", 0, PROPOSED),
    (1, "propose kv hello", 0, Text(r"slot \d+  ballot \d+\.\d+  \d+\.\d{3} ms\n")),
    (2, "propose kv a b c", 0, Lines(PROPOSED, 3)),
    (3, "propose kv --file /tmp/binary", 0, PROPOSED),
    (1, "propose kv - </tmp/binary", 0, PROPOSED),
    (1, "propose kv --lines </tmp/lines", 0, Lines(PROPOSED_LINE, 3)),
    (1, "propose kv --lines --file /tmp/lines", 0, Lines(PROPOSED_LINE, 3)),
    (1, "propose kv --null </tmp/records", 0, Lines(PROPOSED_LINE, 2)),
    (1, "propose kv once --client 7 --seq 1", 0, PROPOSED),
    (1, "propose kv other --client 7 --seq 1", 2, "the value differs"),
    (1, "propose kv once --client 7", 1, "--seq"),
    (1, "propose kv once --client 0 --seq 1", 1, "--client"),
    (1, "propose kv once --client 7 --seq x", 1, "--seq"),
    (1, "propose kv x --lines </tmp/lines", 1, "--lines"),
    (1, "propose kv", 1, "usage: paxosctl propose"),
    (1, "propose kv --file /tmp/missing", 5, "/tmp/missing"),
    (1, "propose kv ''", 2, "value is empty"),
    (1, "propose kv x -t 0", 1, "--timeout"),
    (1, "learn kv", 0, Lines(ENTRY)),
    (1, "learn kv --from 2 --count 3", 0, Lines(ENTRY, 3)),
    (1, "learn kv --follow --count 5", 0, Lines(ENTRY, 5)),
    (1, "learn kv --raw", 0, Text(r"(?s).*hello\nhello\na\nb\nc\n.*one\ntwo\nthree\n.*once\n")),
    (1, "learn kv --from 999999", 5, "is not a position in it"),
    (1, "learn kv --from 999999 --local", 0, Text("")),
    (1, "learn kv --decode", 0, Lines(ENTRY)),
    (1, "learn kv --since 2025-03-14", 5, "no entry of libpaxos"),
    (1, "learn kv --since 2025-02-30", 1, "--since expects a local time"),
    (1, "learn kv --decode --raw", 1, "cannot be combined"),
    (1, "learn kv --sync --tail 1 --raw", 0, Text(r"[^\n]+\n")),
    (1, "learn kv --tail 2 --null", 0, Text(r"([^\0]+\0){2}")),
    (1, "learn kv -z --decode", 1, "--null cannot be combined"),
    (1, "learn kv --tail 1 --from 1", 1, "--tail cannot be combined"),
    (1, "learn kv --tail 0", 1, "needs --follow"),
    (1, "learn kv --log 6f1c2a9e-4b7d-4e53-9a08-d3c5e17b42f6", 5, "group kv has log"),
    (1, "learn kv --log x", 1, "--log expects"),
    (1, "learn kv -f", 1, "--follow"),
    (1, "learn kv --from 0", 1, "--from expects a positive number"),
    (1, "learn kv --count x", 1, "--count expects"),
    (1, "barrier kv", 0, {"slot": int, "last_slot": int, "latency_us": int}),
    (1, "leader transfer kv 2", 0, {"group": "kv", "leader": 2}),
    (1, "leader transfer kv 9", 2, "no such member"),
    (1, "leader transfer kv 0", 1, "not a node id"),
    (1, "stats kv", 0, STATS),
    (1, "stats", 0, [STATS]),
    (1, "stats kv --prometheus", 0, Text(r"(# HELP .*\n# TYPE .*\n([a-z_]+\{group=\"kv\".*\n)*)+")),
    (1, "stats kv --prometheus -j", 1, "with --json"),
    (1, "stats --textfile /tmp/paxos.prom", 0, Text("")),
    (1, "stats kv --textfile /tmp/paxos.prom", 1, "cannot be combined"),
    (1, "stats --textfile /tmp/absent/paxos.prom", 5, "cannot write"),
    (1, "stats kv --reset", 0, STATS),
    (1, "stats --reset", 0, [STATS]),
    (1, "bench kv --force --seconds 1 --clients 4", 0, BENCH),
    (1, "bench kv --force --seconds 1 --rate 20 --size 100", 0, BENCH),
    (1, "bench kv", 2, "may be in use"),
    (1, "bench kv --clients 0", 1, "--clients"),
    (1, "bench kv --size 99999", 1, "--size"),
    (1, "bench kv --rate x", 1, "--rate"),
    (1, "bench kv --seconds 0", 1, "--seconds"),
    (1, "bench kv --force --plot /nowhere/x.svg", 1, "/nowhere/x.svg"),
    (1, "top -j", 1, "use status, stats or monitor"),

    # A program on libpaxos.
    (1, "compare kv", 2, "has no program that uses libpaxos"),
    (1, "backup kv /tmp/data /tmp/backup", 2, "has no program that uses libpaxos"),
    (1, "claim set kv redis 0 --force", 0, {"group": "kv", "name": "redis", "slot": 0, "trimmed": 0}),
    (1, "compare kv", 2, "see paxos-redis(7)"),
    (1, "backup kv /tmp/data /tmp/backup", 2, "use paxos-redis backup"),
    (1, "claim del kv redis", 2, "accept the loss with --force"),
    (1, "claim del kv redis --force", 0, {"group": "kv", "name": "redis", "changed": True}),
    # Without its claim, a program refuses a log that has other values.
    "px 1 claim set kv libpaxos 0",
    "nsenter --net=/run/netns/n1 kv kv /tmp/data >/dev/null 2>&1 &"
    " comes_true 60 px 1 compare kv",
    (1, "compare kv", 0, COMPARED),
    (1, "learn kv --since 2001-01-01 --count 1", 0,
     Lines({**ENTRY[1], "time_ms": int, "values": []}, 1)),
    (1, "compare kv -b", 0, Text("equal\n")),
    (1, "backup kv /tmp/data /tmp/backup", 0, BACKED_UP),
    (1, "backup kv /tmp/data /tmp/backup --force", 2, "never replaces a file"),
    (1, "backup kv /tmp/data /tmp/data/backup", 2, "put the backup elsewhere"),
    (1, "backup kv /tmp/data /tmp/backup.2 --through 1000000", 2, "the log ends at slot"),
    (1, "backup kv /tmp/missing /tmp/backup.2", 5, "cannot open /tmp/missing"),
    (1, "backup kv /tmp/data /tmp/missing/backup", 5, "cannot create /tmp/missing/backup"),
    (1, "backup --offline /tmp/other /tmp/backup.2", 5, "has no snapshot"),
    (1, "backup --offline kv /tmp/data /tmp/backup.2", 1, "too many arguments"),
    "cp /tmp/backup /tmp/blank/snapshot",
    (1, "backup --offline /tmp/blank /tmp/backup.2", 0,
     {**BACKED_UP, "file": "/tmp/backup.2", "complete": False}),
    "kill $(pidof kv) && comes_true 60 refuses 3 stopped px 1 compare kv -t 1",
    (1, "compare kv", 3, {**COMPARED, "result": "incomplete"}),
    "px 1 claim del kv libpaxos --force",

    (1, "trim kv 3", 0, TRIMMED),
    (1, "trim kv 3 --force", 0, TRIMMED),
    (1, "trim kv 999999", 2, "slot"),
    (1, "trim kv x", 1, "'x' is not a slot number"),
    "first_is 1 4",
    (1, "learn kv --from 1", 5, "slot 1 is trimmed; the oldest is 4"),
    (1, "snapshot-installed kv 0", 1, "not a slot"),
    (1, "snapshot-installed kv 999999", 2, "slot 999999 is not chosen"),
    (1, "snapshot-installed kv 4", 0, {"group": "kv", "installed": int, "first": int}),
    (1, "snapshot-installed kv 4 --force", 0, {"group": "kv", "installed": int, "first": int}),
    "(sleep 1; px 1 trim kv 6) >/dev/null 2>&1 &",
    (1, "monitor kv --count 1 -t 60", 0, Lines(EVENT, 1)),
    (1, "monitor -t 0.1", 0, Text("")),
    (1, "monitor kv --count 50 -t 0.1", 3, "0 of 50 events"),
    (1, "monitor kv --count 0", 1, "--count expects"),

    # Claims and upgrades.
    (1, "claim set kv backup 6", 0, {"group": "kv", "name": "backup", "slot": 6, "trimmed": 6}),
    (1, "claim set kv backup x", 1, "not a slot number"),
    (1, "claim set kv a/b 6", 2, "letters, digits"),
    (1, "claim list kv", 0, [CLAIM]),
    (1, "claim list kv -b", 0, Text("backup 6\n")),
    (1, "claim del kv backup", 0, {"group": "kv", "name": "backup", "changed": True}),
    (1, "claim del kv backup", 5, "claim"),
    (1, "claim del kv backup --idempotent", 0, {"group": "kv", "name": "backup", "changed": False}),
    (1, "upgrade finalize kv", 0, {"group": "kv", "log_format": 6, "changed": False}),

    # Keys.
    (1, "key add kv none", 0, {"group": "kv", "key": "none"}),
    (1, "key add kv /tmp/kv.key", 0, {"group": "kv", "key": KEY_ID}),
    (1, "key add kv /tmp/read.key", 2, "chmod 600 /tmp/read.key"),
    (1, "key add kv /tmp/missing", 5, "cannot open /tmp/missing"),
    (1, "key add kv /tmp", 1, "is a directory"),
    (1, f"key use kv {KEY_ID} -t 0.1", 2, f"does not accept key {KEY_ID} yet"),
    (1, "key use kv 0000002a", 5, "key 0000002a is not loaded"),
    (1, "key use kv /tmp/kv.key", 1, "is not a key id"),
    (1, "key use kv none", 0, {"group": "kv", "key": "none"}),
    (1, "key drop kv none", 2, "this node sends with key none"),
    (1, "status kv", 0, STATUS),
    (1, f"key drop kv {KEY_ID}", 0, {"group": "kv", "key": KEY_ID}),
    (1, f"key drop kv {KEY_ID}", 5, f"key {KEY_ID} is not loaded"),
    "px 1 key add kv /tmp/kv.key",
    (1, f"key use kv {KEY_ID} --force", 0, {"group": "kv", "key": KEY_ID}),
    (1, "key use kv none --force", 0, {"group": "kv", "key": "none"}),
    (1, f"key drop kv {KEY_ID} --force", 0, {"group": "kv", "key": KEY_ID}),

    # Members.
    "start_joined 4 1 2 3",
    (1, "member list kv", 0, MEMBERS),
    (1, "member add kv 4 10.1.0.4:7400", 0, {**CHANGED, "change": "add", "id": 4}),
    (1, "member add kv 4 10.1.0.4:7400", 2, "member"),
    (1, "member add kv 4 10.1.0.4:7400 --idempotent", 0, {**CHANGED, "changed": False}),
    (1, "member add kv 4 10.1.0", 1, "is not an address"),
    (1, "member add kv x 10.1.0.4:7400", 1, "not a node id"),
    (1, "member move kv 3 10.1.0.3:7400", 0, {**CHANGED, "change": "move", "id": 3}),
    (1, "member move kv 9 10.1.0.3:7400", 5, "no such member"),
    (1, "member move kv 3 10.1.0", 1, "is not an address"),
    (1, "member move kv 3 [fd01::3]:7400", 2, "IPv4"),
    (1, "member replace kv 3 3", 1, "cannot replace itself"),
    (1, "member replace kv 9 4", 5, "no such member"),
    (1, "member replace kv 3 4 --force", 0, {**CHANGED, "change": "replace", "id": 3, "by": 4}),
    (1, "member promote kv 2", 2, "voter"),
    (1, "member promote kv x", 1, "not a node id"),
    (1, "member remove kv 9", 5, "no such member"),
    (1, "member remove kv 0", 1, "not a node id"),
    (1, "member remove kv 10.1.0.9", 5, "no member of group kv is at 10.1.0.9"),
    "px 3 group del kv; join_node 3 5 1 2 4",
    (1, "member add kv 5 10.1.0.3:7400", 0, {**CHANGED, "change": "add", "id": 5}),
    (1, "member promote kv 5", 0, {**CHANGED, "change": "promote", "id": 5}),
    (1, "member remove kv 5 --force", 0, {**CHANGED, "change": "remove", "id": 5}),
    # Who joins later would need a snapshot.
    (1, "trim kv 7 --all", 0, TRIMMED),

    # Without a majority.
    "px 2 group del kv; px 4 group del kv; comes_true 60 says no-quorum field 1 state &&"
    " comes_true 60 refuses 4 'has no leader' px 1 leader kv",
    (1, "status kv --check", 4, {**JUDGED, "healthy": False, "state": "no-quorum"}),
    (1, "status kv --check", 4, Text(r"group kv is not healthy: [^\n]*\n")),
    (1, "propose kv lost -t 1", 4, "no quorum"),
    (1, "propose kv lost -t 1 --client 7 --seq 2", 3, "outcome unknown"),
    (1, "wait kv safe-to-stop -t 0.2", 3, "1 of 3 voters can vote; "),
    (1, "barrier kv -t 1", 4, "no majority confirmed the barrier in time"),
    (1, "leader transfer kv 2 -t 1", 4, "no leader is known"),
    (1, "wait kv ready -t 0.2", 3, "timed out"),
    (1, "member remove kv 4 -t 1", 2, "no quorum, which even a forced change needs"),
    (1, "member remove kv 4 -t 1 --force", 4, "1 of 3 voters up"),

    # A majority that is gone for good.
    (2, "salvage /dev/vdb", 2, "only if a majority is permanently lost"),
    (2, "salvage /dev/vdb --from /dev/vda", 1, "require --to"),
    (2, "salvage /dev/vdb --to /dev/vdb --latest --skip-missing", 1, "which is being read"),
    (2, "salvage /dev/vdb --force", 0, {"device": "/dev/vdb", "node": 2, "cluster": UUID,
                                        "before": CLUSTER, "chosen": int, "last": int, **LOG}),
    (2, "salvage /dev/vdb --force", 2, "it is the only voter of its cluster"),
    (1, "salvage /dev/vda --force", 2, "is in use: stop its group first"),
    (1, "salvage /dev/vdx", 5, "/dev/vdx"),
    (1, "salvage /tmp/lines", 5, "paxos"),

    # Files again.
    (1, "down kv", 0, {"group": "kv"}),
    (1, "down kv --idempotent", 0, {"group": "kv"}),
    (1, "leader kv", 5, "no group kv here"),
    (1, "up /tmp/kv.conf", 0, UP),
    (1, "up /tmp/kv.conf", 2, "already running; up --reload"),
    (1, "up /tmp/kv.conf --idempotent", 0, UP),
    (1, "config diff /tmp/kv.conf", 0, DIFFERENCES),
    (1, "config diff /tmp/other/kv.conf", 4, DIFFERENCES),
    (1, "config diff /tmp/nope.conf", 5, "no group nope here"),
    (1, "up /tmp/other/kv.conf --reload", 0, RELOADED),
    (1, "up /tmp/common/kv.conf --reload", 0, RELOADED),
    (1, "up /tmp/common/kv.conf --reload --force", 0, RELOADED),
    (1, "up /tmp/bad.conf", 1, "/tmp/bad.conf:4:"),
    (1, "up /tmp/null.conf", 2, "/dev/null is not a block device"),
    (1, "up kv", 5, "/etc/paxos/kv.conf"),
    (1, "up /tmp/nope.conf --reload", 5, "no group nope here"),
    (1, "group del kv", 0, {"group": "kv"}),
    (1, "group del kv --force --idempotent", 0, {"group": "kv"}),
    "(sleep 3; until px 1 down kv; do sleep 1; done) >/dev/null 2>&1 &",
    (1, "up /tmp/kv.conf --stay", 0, UP),
    (1, "up /tmp/kv.conf --stay --reload", 1, "cannot be combined"),
    (1, "inspect /dev/vda --records", 0, Lines((INSPECTED, RECORD))),
    "spoil 1 8300 2000",
    (1, "inspect /dev/vda", 4, INSPECTED),

    # A lock group of one node.
    (1, "config new /dev/vda 10.1.0.1:7400 --insecure --locks", 0, Text(r"(?s).*\nlocks = yes\n.*")),
    f"paxosctl format /dev/vda --cluster {CLUSTER} --node 1 --voters 1 --size 16M --force",
    (1, f"{LOCK_ADD} --retain 5", 1, "--retain cannot be combined with --locks"),
    (1, LOCK_ADD, 6, "needs the paxos_lock kernel module"),
    "insmod /paxos_lock.ko",
    (3, "locks kv", 2, "not a lock group"),
    (1, LOCK_ADD, 0, {"group": "kv", "node": 1, "cluster": CLUSTER}),
    (1, "wait kv ready", 0, REACHED),
    (1, "propose kv x", 2, "reserved for a kernel module"),
    (1, "lock kv a -c true", 2, "need cgroup v2"),
    "mount -t cgroup2 none /sys/fs/cgroup",
    (1, r"""lock kv a -c 'echo "[$PAXOS_LOCK_TOKEN, \"$PAXOS_CLUSTER\"]"'""", 0, [(int, CLUSTER)]),
    (1, "lock kv a --no-fork --exclusive --nonblock --lease 5.5 --margin .5 --reset -- echo -j",
     0, Text("-j\n")),
    (1, "lock kv a --address 10.1.0.99 --min-hold 0.1 --command 'ip -o -4 addr; exit 9'", 9,
     Text(r"(?s).* paxoslock0 +inet 10\.1\.0\.99/32 .*")),
    (1, "lock kv a --address 10.1.0.1 -c true", 2, "already assigned to eth0"),
    (1, "lock kv a --user nobody:0 --private-mounts -c 'echo $(id -u) $(id -G) $HOME $USER'", 0,
     Text("65534 0 /tmp nobody\n")),
    (1, "lock kv a --user missing -c true", 2, "there is no user 'missing'"),
    (1, "lock kv a --lease 4.9 -c true", 2, "the minimum is 5 s"),
    (1, "lock kv 'a b' -c true", 1, "invalid lock name"),
    (1, "lock -j kv a -- /tmp/missing", 127, "cannot run /tmp/missing"),
    (1, "lock kv a --grace 1 --kill-rest --movable --check true --check-holder true "
     "--stop-timeout 9 "
     "--check-interval 5 --check-timeout 60 --check-start 5 --check-failures 3 --check-passes 1 "
     "-c 'sleep 600 & echo ran'", 0,
     Text("ran\n", "paxosctl: warning: --kill-rest has stopped processes that the command left behind\n")),
    (1, "lock kv a -e --timeout 0 -c 'echo ran'", 0, Text("ran\n")),
    (1, "standby kv", 0, {"group": "kv", "standby": False, "changed": False}),
    (1, "standby kv on", 0, Needed(group="kv", standby=True, changed=True)),
    (1, "standby kv off", 0, Text("group kv: this host is not on standby\n")),
    (1, "standby kv maybe", 1, "expected on or off"),
    "for i in 1 2; do px 1 lock kv held -- sleep 600 >/dev/null 2>&1 & done; "
    "timeout 60 sh -c 'until nsenter --net=/run/netns/n1 paxosctl locks kv | grep -q waiting; "
    "do sleep 0.2; done'",
    (1, "locks kv", 0, LOCKS),
    (1, "locks kv --watch | head -n 3", 0,
     Text(r"NAME +NODE +TOKEN +STATE +AGE +PID\nheld +1 +\d+ +held .*\nheld +1 +\d+ +waiting .*\n")),
    (1, "move kv held 1", 0,
     {"group": "kv", "name": "held", "from": 1, "to": 1, "token": int, "changed": False}),
    (1, "move kv held 2", 2, "node 2 is not queueing"),
    (1, "locks kv other", 0, Text(r"lock other is not held\n")),
    (1, "lock kv held -n -c 'echo started'", 1, Text("")),
    (1, "lock kv held --wait 0.1 --conflict-exit-code 75 --verbose -c true", 75,
     "held by another command"),
    (1, "down kv", 2, "hold or wait for its locks"),
    f"(sleep 1; {END_HOLDERS}) >/dev/null 2>&1 &",
    (1, "down kv -t 60", 0, {"group": "kv"}),
    f"paxosctl format /dev/vda --cluster {CLUSTER} --node 1 --voters 1 --size 16M --force && "
    f"px 1 {ADD} --insecure && px 1 wait kv ready && px 1 propose kv x && px 1 down kv && "
    f"px 1 {LOCK_ADD} && px 1 wait kv leader && px 1 barrier kv",
    (1, "lock kv a -c true", 4, "another application's data"),
    (1, "status kv --check", 4, {**JUDGED, "healthy": False, "reason_code": "locks-halted"}),
    "px 1 down kv",

    # A file as the device, and the sandbox.  On tmpfs they would warn.
    "mkfs.ext4 -q -F /dev/vde && mkdir -p /var/lib/paxos && mount /dev/vde /var/lib/paxos",
    (1, f"format {FILE} --cluster {CLUSTER} --node 1 --voters 1 --size 16M", 0,
     {**FORMATTED, "device": FILE}),
    (1, f"format {FILE} --cluster new --node 1 --voters 1", 2, "holds node 1"),
    (1, "format /tmp/lines --cluster new --node 1 --voters 1", 2, "contains other data"),
    (1, f"format {FILE}.2 --cluster new --node 1 --voters 1", 2, "cannot allocate 256 MiB"),
    f"rm {FILE}",
    (1, "sandbox start 1", 5, "there is no sandbox"),
    (1, "sandbox up 8", 1, "1 to 7 nodes"),
    (1, "sandbox up --gid nope", 1, "a Unix group"),
    (1, "sandbox up --size 1M", 1, "16M or more"),
    (1, "sandbox up 2 --gid nogroup --size 16M", 0, {**SANDBOX, "created": True}),
    (1, "sandbox up", 0, {**SANDBOX, "created": False}),
    (1, "sandbox up -b", 0, Text(r"sandbox1\nsandbox2\n")),
    (1, "sandbox up 3", 2, "different number of nodes"),
    (1, "sandbox stop 2", 0, {"group": "sandbox2", "node": 2, "changed": True}),
    (1, "sandbox stop 2", 0, {"group": "sandbox2", "node": 2, "changed": False}),
    (1, "sandbox stop 3", 5, "no node 3"),
    (1, "sandbox start 2", 0, {"group": "sandbox2", "node": 2, "changed": True}),
    (1, "sandbox start 2", 0, Text(r"group sandbox2: already started\n")),
    (1, "sandbox down", 0, {"stopped": [re.compile("sandbox[12]")], "removed": True}),
    (1, "sandbox down", 0, Text(r"there is no sandbox\n")),
    (1, "sandbox up 2 --locks --gid nogroup --size 16M", 0, {**SANDBOX, "created": True}),
    (1, "status sandbox1", 0, Text(r"(?s)group sandbox1 [^\n]* locks yes\n.*")),
    "px 1 lock sandbox2 a --min-hold 600 -c true",
    (1, "sandbox down", 2, "sandbox2 is in use"),
    (1, "lock sandbox1 b -w 60 -c 'echo ran'", 0, Text("ran\n")),
    f"{END_HOLDERS} && px 1 sandbox stop 2 -t 60",
    (1, "lock sandbox1 a -n -t 0.3 -c true", 4, "has no quorum"),
    "px 1 sandbox down && rmmod paxos_lock",

    # Groups for other kernel modules.
    (1, "config new /dev/vda 10.1.0.1:7400 --insecure --kernel exclusive", 0,
     Text(r"(?s).*\nkernel = exclusive\n.*")),
    (1, f"{LOCK_ADD} --kernel machine", 1, "--locks cannot be combined with --kernel"),
    (1, "sandbox up --locks --kernel machine", 1, "--locks cannot be combined with --kernel"),
    (1, "sandbox up 2 --kernel machine --gid nogroup --size 16M", 0, {**SANDBOX, "created": True}),
    (1, "status sandbox1", 0, Text(r"(?s)group sandbox1 [^\n]* kernel machine\n.*")),
    (1, "sandbox up --kernel exclusive", 2, "different --kernel"),
    "px 1 sandbox up --kernel machine && px 1 sandbox down",

    # For the administrator.
    (1, "genkey", 0, {"key": re.compile("[A-Za-z0-9+/]{43}=")}),
    (1, "genkey --output /tmp/spare.key", 0, {"file": "/tmp/spare.key", "changed": True, "steps": ["key"]}),
    (1, "config new /dev/vda 10.1.0.1 --key-file /tmp/spare.key --output /tmp/spare.conf", 0, Text("")),
    (1, "config new /dev/vda 10.1.0.1 --insecure --output /tmp/spare.conf", 2, "exists"),
    "scratch-ext4 /srv",
    (1, "create /tmp/one/made.conf 10.1.0.1:7470 --device /tmp/one.img", 2, "keeps files in memory"),
    (1, "create /tmp/one/made.conf 10.1.0.1:7470 --device /srv/one.img --size 16M --for raw "
        "--gid 1234 --retain 500 --key-file /tmp/made.key --address 10.1.0.1:7470", 0, ENROLLED),
    (1, "create /tmp/one/made.conf 10.1.0.1:7470 --force", 0, KeepsLog(ENROLLED, changed=False)),
    (1, "create /tmp/one/made.conf 10.1.0.1:7470 --single-copy allow", 2, "single-copy differs"),
    (1, "create /tmp/one/made.conf 10.1.0.1:7470 --service app --single-copy x", 1, "single-copy"),
    (2, "join /tmp/two/made.conf 10.1.0.1:7470 --server --tie-breaker", 1, "cannot be combined"),
    (2, "join /tmp/two/made.conf 10.1.0.1:7470 --key-file /tmp/made.key --single-copy refuse --service app",
     5, "no unit app"),
    (1, "create /tmp/one/made.conf 10.1.0.1:7470 --tie-breaker 10.1.0.9", 1, "several listed hosts"),
    (2, "join /tmp/two/made.conf 10.1.0.1:7470 --device /srv/two.img --size 16M --for raw --gid 1234 "
        "--retain 500 --key-file /tmp/made.key --address 10.1.0.2:7470 --learner", 0, ENROLLED),
    (3, "join /tmp/three/made.conf 10.1.0.1:7470", 5, "copy the group's key"),
    (3, "join /tmp/three/made.conf 10.1.0.1:7470 --device /srv/three.img --key-file /tmp/made.key "
        "--replace 2 --tie-breaker --force", 0, Successor(ENROLLED)),
    "px 3 down made; px 2 down made; px 1 down made; rm /srv/{one,two,three}.img",
    (1, "completion bash", 0, Text(r"(?s)declare -gA _paxosctl_table=.*")),
    (1, "completion zsh", 0, Text(r"(?s)#compdef paxosctl\n.*")),
    (1, "completion fish", 0, Text(r"(?s)function __paxosctl_table\n.*")),
    (1, "completion csh", 1, "no completion for 'csh'"),

    # All of them.
    (1, "--version", 0, {"version": str, "netlink": int, "disk": int}),
    (1, "--help", 0, Text(r"(?s)Usage: paxosctl \[OPTIONS\] COMMAND \.\.\.\n.*")),
    (1, "", 0, []),
    (1, "-p genkey", 0, Text(r"[A-Za-z0-9+/]{43}=\n")),
    (1, "help", 0, Text(r"(?s)Usage: paxosctl \[OPTIONS\] COMMAND \.\.\.\n.*")),
    (1, "help all", 0, Text(r"(?s)Usage: paxosctl .*\n  group add .*")),
    (1, "help leader transfer", 0, Text(r"(?s)Usage: paxosctl leader transfer GROUP HOST\|ID\n\n.*")),
    (1, "help xyzzy", 1, "unknown command 'xyzzy'"),
    (1, "start kv", 1, "did you mean 'up'?"),
    (1, "leader tranfer kv 2", 1, "did you mean 'leader transfer'?"),
    (1, "stauts", 1, "did you mean 'status'?"),
    (1, "group", 1, "'group' needs a subcommand: add, del, list"),
    (1, "group dell", 1, "unknown command 'group dell': did you mean 'group del'?"),
    (1, "--timeout never status", 1, "--timeout"),
    (1, "--batch /tmp/missing", 5, "cannot open /tmp/missing"),
    (1, "-B - <<<'genkey'", 0, {"key": str}),
    (1, "-B - <<<'leader nope'", 5, "standard input:1: no group nope here"),

    # Procedures, on a lone voter.
    "modprobe loop; px 4 up /tmp/solo/solo.conf && px 4 -t 60 propose solo value",
    (4, "key rotate /tmp/solo/solo.conf /tmp/next.key --force", 0,
     {**STEPS, "group": "solo", "key": KEY, "stage": "complete", "pending": []}),
    (4, "resize /tmp/solo/solo.conf --size 17M -j", 4, "only --force accepts an outage"),
    (4, "resize /tmp/solo/solo.conf --size 17M --force", 0,
     OnTmpfs(STEPS, group="solo", node=1, device="/tmp/solo.img", ring_bytes=17 << 20)),
    (4, "backup solo /tmp/backup.log -t 60", 0,
     {**STEPS, **BACKED_UP, "file": "/tmp/backup.log", "trimmed": 0}),
    "px 4 down solo && mv /tmp/solo.img /tmp/lost.img",
    (4, "recover /tmp/solo/solo.conf --from /tmp/backup.log --to solo.img --latest --skip-missing", 1,
     "absolute path"),
    (4, "recover /tmp/solo/solo.conf /tmp/backup.log --force", 2, "keeps files in memory"),
    "px 4 recover /tmp/solo/solo.conf /tmp/backup.log --to /srv/solo.img --force",
    (4, "recover /tmp/solo/solo.conf --force", 0,
     {**STEPS, "changed": False, "group": "solo", "node": 1, "cluster": UUID, "device": "/srv/solo.img",
      "identical": int}),
    (4, "retire /tmp/solo/solo.conf", 2, "retiring it loses its vote and its log"),
    (4, "retire /tmp/solo/solo.conf --force", 0, {**STEPS, "group": "solo", "kept": [str]}),

    # A module that is installed but does not load.  Lockdown lasts until the guest stops.
    "px 3 down kv; rmmod paxos && echo extra/paxos.ko: >>/lib/modules/$(uname -r)/modules.dep",
    (1, "status", 6, "installed but did not load; run modprobe"),
    "mount -t securityfs none /sys/kernel/security; echo integrity >/sys/kernel/security/lockdown",
    (1, "status", 6, "accepts only signed modules"),
]

# These ask nothing of the kernel.
OFFLINE = {"format", "inspect", "salvage", "config check", "config new", "genkey", "completion", "help"}
# These work without the module, but need root.
CLEANUP = {"sandbox down"}
# These take a group, but not one that has to be there.
NEW_GROUP = {"create", "join", "group add", "up", "init"}
# These print for shells, files, or on a screen.
NO_JSON = {"completion", "config new", "help", "top"}
# These want a terminal, which nobody has here: what they do right is tested elsewhere.
SCREENS = {"top"}
