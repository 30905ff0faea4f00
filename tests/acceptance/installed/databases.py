# SPDX-License-Identifier: GPL-2.0
"""The parts of tests/library/system/sqlite that run in a guest."""

import hashlib
import json
import os
import random
import sqlite3
import sys
import threading
import time
import traceback

from cases import equal, run
from common import Tap
from stored import Server

PAUSE_MAX = 0.1
server = Server("kv", "/data/db", "/snapshots/kv")


def transaction(client, sequence):
    """The padding fills the journals, and some of it needs several slots."""
    padding = "x" * (90000 if sequence % 10 == 0 else 25000)
    return {"client": client, "sequence": sequence, "write": [
        ["INSERT INTO t(client, sequence, padding) VALUES (?, ?, substr(?, 1, 2000))",
         [client, sequence, padding]],
        ["UPDATE totals SET n = n + 1 WHERE client = ? RETURNING n", [client]]]}


def load(out, client, first, count, kills=0, snapshots=False):
    """Report each acknowledged sequence number. A kill comes while a transaction is in flight."""
    fatal = random.sample(range(first, first + count // 2), kills)
    for sequence in range(first, first + count):
        request = transaction(client, sequence)
        if snapshots and (sequence in fatal or sequence % 10 == 0):
            server.send(server.connect(), snapshot=True)
        if sequence in fatal:
            server.send(**request)
            time.sleep(random.uniform(0, 0.1))
            server.kill()
            server.start()
            print("killed", file=out)
        while (reply := server.ask(**request)).get("retry"):
            time.sleep(0.2)
        # A power cut may have lost the last acknowledgments on their way to the host.
        if reply != {"error": "the sequence is too old"}:
            equal(reply, {"rows": [[], [[sequence]]]})
        print(sequence, file=out)


def inspect(out):
    while (reply := server.ask(read=["SELECT client, sequence FROM t ORDER BY 1, 2"])).get("retry"):
        time.sleep(0.2)
    db, digest = sqlite3.connect(server.database), hashlib.sha256()
    for table in "t", "totals", "_clients":
        digest.update(repr(db.execute(f"SELECT rowid, * FROM {table}").fetchall()).encode())
    json.dump({"rows": reply["rows"][0], "digest": digest.hexdigest(),
               "integrity": db.execute("PRAGMA integrity_check").fetchall()}, out)
    db.close()
    print(file=out)


def ask(out, **request):
    print(json.dumps(server.ask(**request)), file=out)


def serve_commands():
    """Keep the server running, and run the commands that arrive as JSON on a named pipe."""
    server.start()
    while True:
        with open("/tmp/commands") as pipe:
            name, arguments = json.load(pipe)
        with open("/tmp/replies", "w", buffering=1) as out:
            try:
                globals()[name](out, **arguments)
                print("done", file=out)
            except Exception:
                traceback.print_exc(file=out)


def restart_time(one):
    """The median time from a kill to the first write, with nothing in the page cache.

    The integrity check reads the whole database, so its time is returned separately.
    """
    def timed_check(db):
        began = time.monotonic()
        stale = check(db)
        example.check_integrity = check
        with open("/tmp/check", "w") as file:
            print(time.monotonic() - began, file=file)
        return stale

    example, times = sys.modules["database"], []
    check, example.check_integrity = example.check_integrity, timed_check
    for _ in range(5):
        one.kill()
        run("sh", "-c", "sync; echo 1 >/proc/sys/vm/drop_caches")
        began = time.monotonic()
        one.start().write("UPDATE n SET n = n + 1")
        with open("/tmp/check") as file:
            checking = float(file.read())
        times.append((time.monotonic() - began - checking, checking))
    example.check_integrity = check
    return sorted(times)[2]


def longest_write(one):
    """During a snapshot, and while the previous one is freed."""
    stream, times, end, replies = one.send(one.connect(), snapshot=True), [], None, []
    waiter = threading.Thread(target=lambda: replies.append(json.loads(stream.readline())))
    waiter.start()
    while not end or time.monotonic() < end:
        began = time.monotonic()
        one.write("UPDATE n SET n = n + 1")
        times.append(time.monotonic() - began)
        time.sleep(0.002)
        if not end and not waiter.is_alive():
            end = time.monotonic() + 0.5
    equal(replies, [{"rows": []}])
    return max(times), len(times)


def measure():
    tap, restarts, megabytes = Tap(), [], 0
    run("sh", "-ec", "insmod /paxos.ko; paxosctl sandbox up; modprobe brd rd_nr=1 rd_size=2000000;"
        " /bin/mkfs.ext4 -q /dev/ram0; mkdir /data; mount /dev/ram0 /data")
    one = Server("sandbox1", "/data/db", "/data/snapshots").start()
    one.write("CREATE TABLE ballast(b)", "CREATE TABLE n(n)", "INSERT INTO n VALUES (0)")
    for size in 50, 500:
        for megabytes in range(megabytes + 2, size + 1, 2):
            one.write("INSERT INTO ballast VALUES (zeroblob(2000000))")
        for attempt in "a snapshot", "a second snapshot":
            pause, writes = longest_write(one)
            assert os.path.getsize("/data/snapshots/snapshot") > size * 10**6
            (tap.ok if pause < PAUSE_MAX else tap.fail)(
                f"{attempt} of {size} MB pauses writes for less than 100 ms")
            tap.note(f"the longest of {writes} writes took {pause * 1000:.1f} ms")
        restart, checking = restart_time(one)
        restarts.append(restart)
        tap.note(f"a restart with {size} MB takes {restart * 1000:.1f} ms,"
                 f" and {checking * 1000:.1f} ms for the integrity check")
    (tap.ok if restarts[1] <= 2 * restarts[0] else tap.fail)(
        "apart from that check, a restart with 500 MB takes at most twice as long as with 50 MB")
    one.kill()
    sys.exit(tap.finish())
