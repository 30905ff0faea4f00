# SPDX-License-Identifier: GPL-2.0
"""paxos.testing, as a program's own tests would use it. Prints TAP. An argument selects cases."""

import asyncio
import concurrent.futures
import contextlib
import dataclasses
import errno
import io
import itertools
import json
import os
import pathlib
import resource
import signal
import sqlite3
import sys
import tempfile
import threading
import time
import traceback
import unittest
import unittest.mock

import paxos.aio
from database import Database
from paxos.testing import Diverged, Group

CASES = []
case = CASES.append
check = unittest.TestCase()
equal, raises = check.assertEqual, check.assertRaisesRegex


class Journal(paxos.StateMachine):
    """Keeps the first byte of each value."""

    def __init__(self):
        self.values = b""
        self.restores = 0
        self.threads = set()

    def apply(self, value):
        self.threads.add(threading.get_ident())
        self.values += value[:1]
        return len(self.values)

    def save(self, file):
        file.write(self.values)

    def restore(self, file):
        self.values = file.read()
        self.restores += 1


class Forgetful(Journal):
    def restore(self, file):
        self.values = file.read()[:-1]


def replica(group, node, machine=None, kind=paxos.Replica, **keywords):
    return kind(group.name(node), machine or Journal(), group.directory(node), **keywords)


@contextlib.contextmanager
def started(*machines, nodes=3):
    with Group(nodes) as group, contextlib.ExitStack() as stack:
        yield group, *(stack.enter_context(replica(group, node, machine))
                       for node, machine in enumerate(machines, 1))


@case
def a_used_machine_is_refused():
    def is_refused(directory):
        with check.assertRaisesRegex(ValueError, "give each replica a new state machine"):
            paxos.Replica(group.name(1), machine, directory)

    machine = Journal()
    with Group() as group:
        with replica(group, 1, machine) as one:
            equal(one.submit(b"a"), 1)
            one.snapshot()
            is_refused(group.directory(2))
        is_refused(None)
        is_refused(group.directory(1))
        with replica(group, 1) as one:
            equal(one.submit(b"a"), 2)


@case
def an_idle_replica_lags_until_it_reads():
    with started(Journal(), machine := Journal()) as (_, one, two):
        two.read()
        one.submit(b"a")
        equal(machine.values, b"")
        two.read()
        equal(machine.values, b"a")


@case
def one_caller_writes_more_than_the_journals_hold():
    with started(Journal(), Journal(), Journal()) as (group, one, *others):
        with paxos.Replica(group.name(1), observer := Journal()) as follower:
            for _ in range(600):
                one.submit(bytes(30000))
            follower.read()
            equal(len(observer.values), 600)
        assert all(other.info().saved for other in others)


def overfill_the_journals(handle):
    for _ in range(250):
        handle.submit(bytes(60000))


@case
def a_node_without_a_replica_trims_its_journal_in_time():
    with started(Journal(), Journal()) as (group, one, _):
        overfill_the_journals(one)
        group.stop(2)
        equal(one.submit(b"a"), 251)


@case
def a_node_without_a_replica_keeps_the_second_copy_of_a_value():
    with started(Journal(), Journal()) as (group, one, two):
        two.read()
        group.stop(2)
        with raises(paxos.Error, "full"):
            overfill_the_journals(one)
        assert not one.info().ready
        group.start(2)
        two.read()
        one.submit(b"a")


@case
def a_node_that_was_down_fetches_a_snapshot():
    with started(Journal(), Journal(), machine := Journal()) as (group, one, _, three):
        group.stop(3)
        one.submit(b"a")
        group.trim()
        group.start(3)
        equal((three.submit(b"b"), machine.restores), (2, 1))


@case
def a_replica_may_open_after_a_submitter_on_its_node():
    with started(Journal()) as (group, one), paxos.Submitter(group.name(2)) as submitter:
        group.stop(3)
        submitter.submit(b"a")
        with replica(group, 2) as two:
            one.close()
            group.trim()
            group.start(3)
            with replica(group, 3) as three:
                equal((three.submit(b"b"), two.submit(b"c")), (2, 3))


@case
def a_check_leaves_no_snapshot_behind():
    with started(Journal(), Journal()) as (group, one, _):
        one.submit(b"a")
        one.close()
        with replica(group, 1, machine := Journal()) as one:
            one.read()
            equal((machine.values, machine.restores), (b"a", 0))


@case
def unknown_outcomes_are_immediate_and_do_as_they_are_told():
    with started(machine := Journal(), Journal()) as (group, one, _):
        for value, applied in (b"a", True), (b"b", False), (b"c" * 400_000, True):
            group.unknown(1, applied=applied)
            with raises(paxos.UnknownOutcome, "forced"):
                one.submit(value)
            group.check()
        with paxos.Submitter(group.name(3)) as submitter:
            group.unknown(3, applied=True)
            check.assertRaises(paxos.UnknownOutcome, submitter.submit, b"d")
            submitter.submit(b"e")
        one.read()
        equal(machine.values, b"acde")


@case
def unknown_outcomes_can_be_pending_together():
    async def submit(one, value):
        if value in b"bd":
            group.unknown(1, applied=value == b"b")
        with contextlib.suppress(paxos.UnknownOutcome):
            await one.submit(value)
            return value

    async def submit_all():
        async with replica(group, 1, machine, paxos.aio.Replica) as one:
            return await asyncio.gather(*(submit(one, bytes([byte])) for byte in b"abcde"))

    with Group() as group:
        machine = Journal()
        equal(asyncio.run(submit_all()), [b"a", None, b"c", None, b"e"])
        equal(bytes(sorted(machine.values)), b"abce")


@case
def a_signal_handler_that_raises_is_not_wrapped_for_good():
    def interrupt(*_):
        if armed:
            raise armed.pop()

    # In Python 3.13, an exception at a loop's backward jump can escape the enclosing with statement.
    def process_until_interrupted(handle):
        while armed:
            handle.process()

    armed = []
    signal.signal(signal.SIGALRM, interrupt)
    with started(Journal()) as (_, one):
        for count in range(500):
            with contextlib.suppress(ZeroDivisionError):
                armed.append(ZeroDivisionError)
                signal.setitimer(signal.ITIMER_REAL, (count + 1) / 1e6)
                process_until_interrupted(one)
        one.submit(b"a")
    equal(signal.signal(signal.SIGALRM, signal.SIG_DFL), interrupt)


@case
def a_signal_handler_may_close_the_handle_at_any_call():
    def signal_at_zero(_, event, __):
        if event in ("call", "c_return") and not next(countdown):
            signal.raise_signal(signal.SIGUSR1)

    signal.signal(signal.SIGUSR1, lambda *_: submitter.close())
    with Group(1) as group:
        for count in range(100):
            submitter, countdown = paxos.Submitter(group.name(1)), itertools.count(-count)
            with check.assertRaises((paxos.Stopped, paxos.UnknownOutcome, paxos.Refused)):
                sys.setprofile(signal_at_zero)
                try:
                    for _ in range(100):
                        submitter.info()
                        submitter.submit(b"a")
                finally:
                    sys.setprofile(None)
    signal.signal(signal.SIGUSR1, signal.SIG_DFL)


@case
def a_wrong_restore_is_caught_and_located():
    message = r"node 1 has state A, node 2 has state B \(restored from a snapshot\), node 3 .* A"
    with started(Forgetful(), Forgetful(), Forgetful()) as (group, one, *_):
        group.stop(2)
        one.submit(b"a")
        group.trim()
        group.start(2)
        with raises(Diverged, message):
            group.check()


@case
def a_single_replica_is_compared_with_its_predecessor():
    with raises(Diverged, "node 1 earlier had state B"), Group(1) as group:
        with replica(group, 1, Forgetful()) as one:
            one.submit(b"a")
            group.trim()
        replica(group, 1, Forgetful()).close()


@case
def a_digest_replaces_the_saved_bytes():
    class Untidy(Journal):
        def save(self, file):
            file.write(os.urandom(8))

        def digest(self):
            return len(self.values)

    with started(Untidy(), machine := Untidy()) as (group, one, _):
        one.submit(b"a")
        group.check()
        machine.values += b"!"
        with raises(Diverged, "digests differ"):
            group.check()


@case
def the_sqlite_example_resumes_and_transfers():
    def write(sequence, statement):
        request = {"client": "a", "sequence": sequence, "write": [[statement]]}
        return json.loads(one.submit(json.dumps(request).encode()))["rows"][0]

    def start(node):
        database = Database(f"{group.directory(node)}.db")
        stack.callback(database.db.close)
        return stack.enter_context(replica(group, node, database))

    with Group() as group, contextlib.ExitStack() as stack:
        one = start(1)
        write(1, "CREATE TABLE t(n)")
        group.trim()
        start(2)
        group.unknown(1, applied=True)
        check.assertRaises(paxos.UnknownOutcome, write, 2, "INSERT INTO t VALUES (7)")
        one.close()
        one = start(1)
        write(2, "INSERT INTO t VALUES (7)")
        equal(write(3, "SELECT * FROM t"), [[7]])


def run_sql(*transactions):
    """Return the replies, on which a host that keeps running and one that restarts must agree."""
    replies = []
    with tempfile.TemporaryDirectory() as directory:
        one = Database(f"{directory}/1")
        for sequence, statements in enumerate(transactions):
            two = Database(f"{directory}/2")
            one.position, two.position = b"1", b"2"
            value = json.dumps({"client": "a", "sequence": sequence,
                                "write": [[text] for text in statements.split(";;")]}).encode()
            replies.append(json.loads(one.apply(value)))
            equal(json.loads(two.apply(value)), replies[-1], statements)
            equal(one.digest(), two.digest(), statements)
            two.db.close()
        one.db.close()
    return replies


@case
def the_sqlite_example_refuses_sql_that_would_split_or_stop_the_hosts():
    largest = f"INSERT INTO t(rowid) VALUES ({2**63 - 1});; INSERT INTO t VALUES (0)"
    refused = ["SELECT random()", "SELECT changes()", "SELECT last_insert_rowid()", "COMMIT",
               "SELECT fts3_tokenizer('simple')", "EXPLAIN SELECT * FROM json_each('1')", largest,
               "CREATE TABLE a(n INTEGER PRIMARY KEY AUTOINCREMENT)", "ATTACH '' AS other",
               "PRAGMA query_only = 1", "CREATE TRIGGER temp.g DELETE ON t BEGIN SELECT 1; END",
               "DROP TABLE _position", "SELECT length(zeroblob(1e8))", "SELECT zeroblob(5e6)"]
    first, *replies = run_sql("CREATE TABLE t(n);; CREATE TABLE pragma_function_list(n)", *refused)
    assert "rows" in first, first
    equal([text for text, reply in zip(refused, replies) if "error" not in reply], [])
    replies = run_sql("CREATE TABLE t(bytes);; CREATE TABLE w(n PRIMARY KEY) WITHOUT ROWID",
                      "INSERT INTO t SELECT * FROM _position",
                      "INSERT INTO w VALUES (CAST(x'ff' AS TEXT))")
    assert "rows" in replies[-1], replies


@case
def the_sqlite_example_accepts_no_schema_that_it_cannot_open_again():
    with contextlib.closing(sqlite3.connect(":memory:")) as db:
        functions = db.execute("SELECT DISTINCT name, narg FROM pragma_function_list WHERE"
                               " type = 's' AND NOT flags & 0x800").fetchall()
    run_sql(*(f"DROP TABLE IF EXISTS t;; CREATE TABLE t(n CHECK ({name}({', '.join('n' * count)})))"
              for name, valid in functions for count in (valid, valid + 1)), "SELECT * FROM t")


@case
def a_released_class_may_use_the_name_digest():
    class Hashing:
        def digest(self):
            return 7

    class Mixed(Journal, Hashing):
        pass

    @dataclasses.dataclass
    class Record(Journal):
        digest: str
        values: bytes

    equal(Mixed().digest(), 7)
    with started(Record("a", b""), Record("b", b"")) as (group, *_):
        group.check()


@case
def a_storage_that_differs_is_refused_if_it_is_verified():
    class Stored(paxos.DiskStateMachine):
        count = 0

        def apply(self, value):
            self.count += 1

        def sync(self):
            return self.position

        def digest(self):
            return self.count

        save = restore = lambda self, file: None

    with contextlib.closing(Group()) as group, replica(group, 1, Stored()) as one:
        with replica(group, 2, machine := Stored()) as two:
            two.submit(b"a")
        one.read()
        machine.count = 0
        with replica(group, 2, machine, verify_storage=True) as two:
            with raises(paxos.Refused, "storage differs"):
                two.read()
        with replica(group, 2, machine) as two:
            two.read()


class Counter(paxos.DiskStateMachine):
    """Its storage is the object itself, which outlasts a replica."""

    count = digests = saves = 0

    def apply(self, value):
        self.count += 1

    def sync(self):
        return self.position

    def digest(self):
        self.digests += 1
        return self.count

    def save(self, file):
        self.saves += 1
        file.write(bytes([self.count]))

    def restore(self, file):
        self.count = file.read()[0]


QUARANTINE = "the storage is in doubt, and waits for another host to confirm it"
VERIFY = {"verify_storage": True}
DOUBT = {"verify_storage": True, "doubt_storage": True}


@contextlib.contextmanager
def stopped_counters(*counts):
    """The counters have applied one value, and were then set to these counts."""
    def start(node, **keywords):
        return stack.enter_context(replica(group, node, machines[node - 1], **keywords))

    machines = [Counter() for _ in counts]
    with contextlib.closing(Group()) as group, contextlib.ExitStack() as stack:
        replicas = [start(node) for node in range(1, len(counts) + 1)]
        replicas[0].submit(b"a")
        for each in replicas:
            each.read()
        stack.close()
        for machine, count in zip(machines, counts):
            machine.count, machine.digests, machine.saves = count, 0, 0
        yield group, start, *machines


def waits_for_confirmation(handle):
    """Return the reason why the handle is not ready."""
    with raises(paxos.Refused, QUARANTINE):
        handle.read()
    assert not handle.info().ready
    return handle.info().reason


@case
def a_storage_that_differs_is_not_saved():
    with stopped_counters(1, 7) as (_, start, _, damaged):
        start(1).read()
        with raises(paxos.Refused, "storage differs"):
            start(2, **VERIFY).snapshot()
        equal(damaged.saves, 0)


@case
def an_unverified_storage_is_saved_without_a_quorum():
    with stopped_counters(1) as (group, start, machine):
        group.stop(2)
        group.stop(3)
        start(1, **VERIFY).snapshot()
        equal(machine.saves, 1)


@case
def a_storage_is_doubted_only_if_it_is_verified():
    with stopped_counters(1) as (_, start, _), raises((paxos.Error, ValueError), "verif"):
        start(1, doubt_storage=True)


@case
def a_lone_storage_is_served_unless_it_is_in_doubt():
    with stopped_counters(1) as (_, start, machine):
        with start(1, **VERIFY) as one:
            one.read()
        one = start(1, timeout=2, **DOUBT)
        equal(waits_for_confirmation(one), QUARANTINE)
        check.assertRaises(paxos.Refused, one.snapshot)
        equal((machine.digests, machine.saves), (0, 0))


@case
def a_running_host_confirms_or_refuses_a_storage_in_doubt():
    with stopped_counters(1, 1, 7) as (_, start, *machines):
        (one := start(1)).read()
        with start(2, **DOUBT) as two:
            two.read()
            assert two.info().ready
        equal([machine.digests for machine in machines], [1, 1, 0])
        with raises(paxos.Refused, "storage differs from that of node 1"):
            start(3, **DOUBT).read()
        one.submit(b"b")


@case
def a_storage_without_a_position_wins_no_tie_if_it_is_in_doubt():
    with stopped_counters(1) as (group, start, _):
        start(1).read()
        (machine := Counter()).count = 7
        with replica(group, 2, machine, **DOUBT) as two, raises(paxos.Refused, "storage differs"):
            two.read()


@case
def storages_in_doubt_confirm_each_other():
    with stopped_counters(1, 1) as (_, start, *_):
        for each in start(1, **DOUBT), start(2, **DOUBT):
            each.read()
            assert each.info().ready


@case
def storages_in_doubt_that_differ_keep_waiting():
    with stopped_counters(1, 0x2a) as (_, start, *_):
        one, two = start(1, timeout=2, **DOUBT), start(2, timeout=2, **DOUBT)
        check.assertRegex(waits_for_confirmation(two), r"it \(slot \d+, digest 0{14}2a\)$")
        check.assertRegex(waits_for_confirmation(one), r"it \(slot \d+, digest 0{15}1\)$")


@case
def a_host_without_a_digest_ends_no_doubt():
    with stopped_counters(1) as (group, start, machine), replica(group, 2) as two:
        two.read()
        waits_for_confirmation(start(1, timeout=2, **DOUBT))
        # The request has outlasted the first comparison, but not the second.
        equal(machine.digests, 2)


@case
def a_background_save_must_capture_its_state():
    class Captured(Journal):
        def save(self, file):
            return lambda values=self.values: file.write(values)

    class Late(Journal):
        def save(self, file):
            return lambda: file.write(self.values)

    def restore_after_a_trim(kind):
        with started(kind()) as (group, one):
            one.submit(b"a")
            group.trim()
            one.submit(b"b")
            with replica(group, 2, kind()) as two:
                two.read()

    restore_after_a_trim(Captured)
    with raises(Diverged, "restored from a snapshot"):
        restore_after_a_trim(Late)


@case
def files_from_save_path_are_compared():
    class Stored(paxos.DiskStateMachine):
        def __init__(self, contents):
            self.contents = contents

        def save_path(self, path):
            return lambda: pathlib.Path(path).write_text(self.contents)

        def sync(self):
            return b""

        apply = restore_path = lambda self, argument: None

    with started(Stored("a"), machine := Stored("a")) as (group, *_):
        group.check()
        machine.contents = "b"
        check.assertRaises(Diverged, group.check)


@case
def states_that_cannot_be_compared_do_not_pass():
    with raises(paxos.Error, "cannot compare"), Group() as group:
        with paxos.Replica(group.name(1), Journal()), paxos.Replica(group.name(2), Journal()):
            pass


@case
def a_failure_in_the_background_is_not_lost():
    class Broken(Journal):
        def apply(self, value):
            raise ZeroDivisionError

    with raises(paxos.Stopped, "ZeroDivisionError"), started(Journal(), Broken()) as (_, one, _):
        one.submit(b"a")


@case
def a_request_waits_in_real_time_for_a_quorum():
    with started(Journal()) as (group, one), concurrent.futures.ThreadPoolExecutor() as pool:
        group.stop(2)
        group.stop(3)
        with raises(paxos.Error, "no quorum"):
            group.check()
        result = pool.submit(one.submit, b"a")
        time.sleep(0.3)
        group.start(2)
        equal(result.result(), 1)


@case
def threads_share_replicas():
    with started(Journal(), Journal(), Journal()) as (_, *replicas):
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            results = pool.map(lambda i: replicas[i % 3].submit(bytes(30000)), range(400))
        equal(sorted(results), list(range(1, 401)))


@case
def asyncio_replicas_stay_in_their_thread():
    async def serve(group, machine, opened, done):
        async with replica(group, 1, machine, paxos.aio.Replica) as one:
            await asyncio.gather(*(one.submit(b"a") for _ in range(100)))
            group.trim()
            opened.set()
            await asyncio.to_thread(done.wait)

    with Group() as group, concurrent.futures.ThreadPoolExecutor() as pool:
        machine, opened, done = Journal(), threading.Event(), threading.Event()
        server = pool.submit(asyncio.run, serve(group, machine, opened, done))
        try:
            assert opened.wait(60)
            with replica(group, 2) as two:
                equal(two.submit(b"b"), 101)
        finally:
            done.set()
        server.result()
        assert threading.get_ident() not in machine.threads and len(machine.values) == 101


async def coroutine(*_):
    pass


def generator(*_):
    yield


async def async_generator(*_):
    yield


class Stored(Journal, paxos.DiskStateMachine):
    def sync(self):
        return b""


def overriding(base, **methods):
    return type("Machine", (base,), methods)()


@case
def a_method_with_async_or_yield_is_refused():
    with Group() as group:
        for name in "apply", "save", "restore", "sync", "save_path", "restore_path":
            for function in coroutine, generator, async_generator:
                with raises(TypeError, f"Machine.{name}.. is never awaited"):
                    replica(group, 1, overriding(Stored, **{name: function})).close()
        # These methods are never called.
        unused = dict.fromkeys(["save", "restore", "sync"], coroutine)
        paxos.Replica(group.name(1), overriding(Journal, **unused)).close()


@case
def a_save_that_returns_unfinished_work_fails():
    for name in "save", "save_path":
        for make in (coroutine, generator, async_generator, concurrent.futures.Future,
                     lambda: coroutine, lambda: generator):
            machine = overriding(Stored, **{name: lambda *_, make=make: make()})
            with (check.assertLogs("paxos") as logs, raises(paxos.Error, "cannot read the state"),
                  started(machine) as (_, one)):
                one.submit(b"a")
                check.assertRaises(paxos.Refused, one.snapshot)
                equal(one.info().saved, 0)
            assert "never awaited" in logs.output[0]


def save_is_refused(save, text):
    with contextlib.closing(Group(1)) as group, check.assertLogs("paxos") as logs:
        with replica(group, 1, overriding(Journal, save=save)) as one:
            one.submit(b"a")
            check.assertRaises(paxos.Refused, one.snapshot)
            equal(one.info().saved, 0)
    assert text in logs.output[-1], logs.output


@case
def a_save_fails_although_a_wrapper_ignores_the_write_error():
    def save(_, file):
        limits = resource.getrlimit(resource.RLIMIT_FSIZE)
        resource.setrlimit(resource.RLIMIT_FSIZE, (file.tell() + 10, limits[1]))
        with unittest.mock.patch("sys.unraisablehook"):
            json.dump(list(range(100)), io.TextIOWrapper(file))
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)

    save_is_refused(save, "File too large")
    save_is_refused(lambda _, file: lambda: save(_, file), "File too large")


@case
def a_save_that_returns_the_state_fails():
    save_is_refused(lambda self, file: self.values, "not return it")


@case
def a_restore_that_returns_unfinished_work_fails():
    for methods in ({"restore": lambda *_: coroutine()}, {"restore_path": lambda *_: coroutine()},
                    {"restore_path": lambda *_: coroutine}):
        with started(Journal()) as (group, one):
            one.submit(b"a")
            group.trim()
            with check.assertLogs("paxos") as logs, check.assertRaises(paxos.Error):
                with replica(group, 2, overriding(Stored, **methods)) as two:
                    two.read()
            assert "never awaited" in logs.output[0]


@case
def a_restore_may_not_leave_its_work_to_a_function():
    for restore in (lambda self, file: lambda: Journal.restore(self, file),
                    lambda self, file: lambda data=file.read(): setattr(self, "values", data)):
        with started(Journal()) as (group, one):
            one.submit(b"a")
            group.trim()
            with check.assertLogs("paxos") as logs, check.assertRaises(paxos.Error):
                with replica(group, 2, overriding(Journal, restore=restore)) as two:
                    two.read()
            assert "never called" in logs.output[0]


@case
def a_restore_may_return_a_harmless_value():
    def restore(self, file):
        Journal.restore(self, file)
        self.handler = equal
        return result

    (finished := concurrent.futures.Future()).set_result(None)
    for result in True, 7, {"a": 1}, Journal, equal, lambda: None, finished:
        with started(Journal()) as (group, one):
            one.submit(b"a")
            group.trim()
            with replica(group, 2, overriding(Journal, restore=restore)) as two:
                equal(two.submit(b"b"), 2)


@case
def apply_may_return_an_iterator_or_a_coroutine_other_than_itself():
    async def apply():
        pass

    results = {b"g": generator, b"r": coroutine, b"c": apply}
    with started(overriding(Journal, apply=lambda _, value: results[value]())) as (_, one):
        equal(list(one.submit(b"g")), [None])
        one.submit(b"r").close()
        with raises(paxos.UnknownOutcome, "never awaited"):
            one.submit(b"c")


@case
def misuse_is_refused():
    with raises(paxos.Error, "1 to 7 nodes"):
        Group(8)
    with Group() as group:
        with raises(paxos.Error, "one test group at a time"):
            Group()
        with raises(ValueError, "no node 4"):
            group.stop(4)
        with raises(paxos.Error, "needs a handle with a directory"):
            group.trim()
        group.stop(2)
        with raises(paxos.Error, "node is stopped"):
            replica(group, 2)
        name, directory, left = group.name(1), group.directory(1), replica(group, 1)
        with left.paused(), raises(RuntimeError, "paused"):
            group.check()
    assert not directory.parent.exists()
    with Group() as other:
        with raises(paxos.Error, "destroyed"):
            left.submit(b"a")
        assert other.name(1) != name
        check.assertRaises(paxos.Error, paxos.Replica, name, Journal())
    with raises(paxos.Error, "closed") as caught:
        group.start(1)
    equal(caught.exception.errno, errno.EBADF)


def main():
    failed = False
    for function in CASES:
        name = function.__name__.replace("_", " ")
        if "".join(sys.argv[1:]) not in name:
            continue
        try:
            function()
            print("ok -", name, flush=True)
        except Exception:
            failed = True
            print(f"not ok - {name}", *traceback.format_exc().splitlines(), sep="\n# ", flush=True)
    sys.exit(failed)


main()
