# SPDX-License-Identifier: GPL-2.0
"""States on disk, work in the background, and the SQLite example. This runs in a guest."""

import asyncio
import errno
import fcntl  # noqa: F401
import gc
import hashlib  # noqa: F401 (these are for database.py; collect must see them)
import importlib
import json
import logging
import os
import pathlib  # noqa: F401
import signal
import socket
import sqlite3
import sys
import threading
import time
import traceback
import urllib.parse  # noqa: F401 (pathlib imports it late since Python 3.13)

import paxos
from cases import Counter, case, equal, new_sandbox, raises, replica, run


class Server:
    """database.py in a forked child, which saves the interpreter's start."""

    def __init__(self, group, database, directory):
        self.group, self.database, self.directory = group, database, directory
        self.address, self.pid, self.stream = f"/tmp/{group}.socket", 0, None

    def start(self, *backup):
        if "database" not in sys.modules:
            sys.path.append("/bin")
        example = importlib.import_module("database")
        self.pid = os.fork()
        if self.pid:
            return self
        try:
            gc.freeze()     # the parent's garbage must not close descriptors that are reused
            os.closerange(3, 256)
            asyncio.run(example.main(self.group, self.database, self.directory, self.address,
                                     *backup))
        except BaseException:
            traceback.print_exc()
        finally:
            os._exit(1)

    def kill(self):
        os.kill(self.pid, signal.SIGKILL)
        os.waitpid(self.pid, 0)
        self.pid, self.stream = 0, None

    def connect(self):
        while True:
            assert os.waitpid(self.pid, os.WNOHANG) == (0, 0), "the server has stopped"
            with socket.socket(socket.AF_UNIX) as connection:
                if not connection.connect_ex(self.address):
                    return connection.makefile("rw")
            time.sleep(0.002)

    def send(self, stream=None, **request):
        self.stream = self.stream or self.connect()
        stream = stream or self.stream
        stream.write(json.dumps(request) + "\n")
        stream.flush()
        return stream

    def ask(self, **request):
        return json.loads(self.send(**request).readline())

    def rows(self, **request):
        reply = self.ask(**request)
        assert "rows" in reply, reply
        return reply["rows"]

    def write(self, *statements):
        """Run a transaction as a client that has its own name."""
        return self.rows(client=os.urandom(8).hex(), sequence=1,
                         write=[[text] for text in statements])


def server(node, base="/tmp/state"):
    return Server(f"sandbox{node}", f"{base}/{node}.db", f"{base}/{node}")


class Payments(paxos.DiskStateMachine):
    """It saves to a file object, and the snapshot has no position."""

    def __init__(self, node=1):
        self.restores = 0
        self.db = sqlite3.connect(f"/tmp/state/{node}.db")
        self.db.execute("CREATE TABLE IF NOT EXISTS payments(amount)")
        self.db.execute("CREATE TABLE IF NOT EXISTS position(id PRIMARY KEY, bytes)")

    def apply(self, value):
        with self.db:
            self.db.execute("INSERT INTO payments VALUES (?)", [int(value)])
            self.db.execute("REPLACE INTO position VALUES (0, ?)", [self.position])

    def sync(self):
        return (self.db.execute("SELECT bytes FROM position").fetchone() or [b""])[0]

    def rows(self):
        return self.db.execute("SELECT * FROM payments").fetchall()

    def save(self, file):
        file.write(json.dumps(self.rows()).encode())

    def restore(self, file):
        self.restores += 1
        with self.db:
            self.db.execute("DELETE FROM payments")
            self.db.executemany("INSERT INTO payments VALUES (?)", json.load(file))
            self.db.execute("REPLACE INTO position VALUES (0, ?)", [self.position])


@case
def state_on_disk_gets_each_value_once():
    new_sandbox()
    with replica(1, Payments()) as one:
        one.submit(b"100")
    with replica(1, machine := Payments()) as one:
        one.snapshot()
        one.submit(b"200")
    equal(machine.rows(), [(100,), (200,)])
    for restores in 0, 1:
        with replica(1, machine := Payments()) as one:
            one.read()
        equal((machine.rows(), machine.restores), ([(100,), (200,)], restores))
        os.remove("/tmp/state/1.db")
    machine = Payments()
    machine.sync = lambda: "text"
    with replica(1, machine) as one, raises(paxos.Stopped, cause=TypeError):
        one.serve_forever()


class Deferring(Counter):
    sync = save_path = "a released program may use these names"

    def save(self, file):
        def write(count=self.count):
            self.may_write.wait()
            file.write(b"%d\n" % (count // self.divisor))
        self.saving = True
        return write


@case
def values_are_applied_during_a_background_save():
    async def main():
        async with replica(1, machine, paxos.aio.Replica) as one:
            await one.submit(b"")
            snapshot = asyncio.create_task(one.snapshot())
            while not machine.saving:
                await one.submit(b"")
            count = await one.submit(b"")
            assert not snapshot.done()
            machine.may_write.set()
            await snapshot
            return count

    new_sandbox()
    machine = Deferring()
    machine.may_write, machine.divisor, machine.saving = threading.Event(), 1, False
    count = asyncio.run(main())
    may_write = machine.may_write
    with replica(1, machine := Deferring()) as one:
        machine.may_write, machine.divisor = may_write, 0
        equal(one.submit(b""), count + 1)
        logging.disable()
        with raises(paxos.Refused, errno.EIO):
            one.snapshot()
        logging.disable(logging.NOTSET)


@case
def failed_background_restore_stops_the_replica():
    class Failing(Payments):
        def restore_path(self, path):
            return lambda: 1 // 0

    new_sandbox()
    with replica(1, Payments()) as one:
        one.submit(b"100")
        one.snapshot()
    os.remove("/tmp/state/1.db")
    logging.disable()
    with replica(1, Failing()) as one, raises(paxos.Stopped, cause=ZeroDivisionError):
        one.serve_forever()
    logging.disable(logging.NOTSET)


@case
def sqlite_example_runs_each_transaction_once():
    new_sandbox()
    one, two = server(1).start(), server(2).start()
    try:
        one.write("CREATE TABLE t(n UNIQUE, r DEFAULT (sqlite_version()))",
                  "CREATE TABLE c(id INTEGER PRIMARY KEY AUTOINCREMENT, n REFERENCES t(n),"
                  " at DEFAULT (strftime('%H:%M:%f')), r DEFAULT (random()))")
        request = {"client": "a", "write": [["INSERT INTO t VALUES (?, 0) RETURNING n", [7]]]}
        for each in one, two:
            equal(each.rows(sequence=2, **request), [[[7]]])
        assert "too old" in two.ask(sequence=1, **request)["error"]
        for number, text in enumerate(["INSERT INTO t(n) VALUES (9)", "INSERT INTO c(n) VALUES (9)",
                                       "INSERT INTO t VALUES (7, 0)", "COMMIT", "nonsense",
                                       "DELETE FROM _clients", "CREATE TEMP TABLE u(n)"]):
            assert "error" in one.ask(client="b", sequence=number,
                                      write=[["INSERT INTO t VALUES (8, 0)"], [text]]), text
        assert "error" in one.ask(write=1) and "error" in one.ask(read=["DELETE FROM t"])
        added = two.write("INSERT INTO c(n) VALUES (7) RETURNING *")
        one.kill()
        one.start()
        for each in one, two:
            equal(each.rows(read=["SELECT n FROM t"]), [[[7]]])
            equal(each.rows(read=["SELECT * FROM c"]), added)
    finally:
        one.kill()
        two.kill()


@case
def sqlite_example_is_backed_up_and_rescued():
    def import_into_new_group(backup):
        new_sandbox()
        one, two = server(1).start(backup), server(2).start()
        try:
            one.write("INSERT INTO t VALUES (0)")
            rows = two.rows(read=["SELECT sum(n) FROM t"])
            run("paxosctl", "compare", "sandbox1")
            return rows
        finally:
            one.kill()
            two.kill()

    new_sandbox()
    one = server(1).start()
    one.write("CREATE TABLE t(n)", "INSERT INTO t VALUES (1)")
    one.rows(snapshot=True)
    one.write("INSERT INTO t VALUES (2)")
    run("paxosctl", "backup", "sandbox1", "/tmp/state/1", "/tmp/sqlite.backup")
    one.kill()
    equal(import_into_new_group("/tmp/sqlite.backup"), [[[3]]])

    # The procedure of paxos_position(3), for a database whose log is gone.
    run("sh", "-c", "mkdir /tmp/rescue && mv /tmp/state/2.db* /tmp/rescue")
    new_sandbox()
    assert "belongs to a different log" in run(
        "python3", "-S", "/bin/database.py", "sandbox2", "/tmp/rescue/2.db", "/tmp/rescue/2",
        "/tmp/socket", status=1)
    db = sqlite3.connect("/tmp/rescue/2.db")
    db.executescript("UPDATE _position SET bytes = x''")
    db.close()
    two = server(2, "/tmp/rescue").start()
    two.rows(snapshot=True)
    two.kill()
    run("cp", "/tmp/rescue/2/snapshot", "/tmp/rescue/backup")
    equal(import_into_new_group("/tmp/rescue/backup"), [[[3]]])
