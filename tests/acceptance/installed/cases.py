# SPDX-License-Identifier: GPL-2.0
"""The examples and the Python binding on the sandbox. This runs in a guest, as root."""

import asyncio
import concurrent.futures.thread  # noqa: F401 (imported lazily by asyncio; collect must see it)
import contextlib
import errno
import gc
import logging.handlers
import os
import shutil
import signal
import subprocess
import sys
import threading
import traceback
import warnings
import weakref

import paxos.aio
from common import Tap

NOBODY = 65534
SUBMIT_MAX = 16 << 20
CASES = []


def case(function):
    CASES.append(function)
    return function


class Counter(paxos.StateMachine):
    """Compatible with the examples. `hook` is called with each value before it is counted."""

    def __init__(self):
        self.count = 0
        self.hook = None
        self.values = []

    def apply(self, value):
        if self.hook:
            self.hook(value)
        self.values.append(value[:20])
        self.count += 1
        return self.count

    def save(self, file):
        file.write(b"%d\n" % self.count)

    def restore(self, file):
        self.count = int(file.read())


def equal(actual, expected):
    assert actual == expected, f"expected {expected!r}, got {actual!r}"


@contextlib.contextmanager
def raises(kind, number=None, cause=None):
    try:
        yield
    except kind as error:
        equal(type(error), kind)
        if number:
            equal(error.errno, number)
        if cause:
            equal(type(error.__cause__), cause)
    else:
        raise AssertionError(f"{kind.__name__} was not raised")


def run(*command, status=0, user=None, group=None):
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=120,
                          user=user, group=group, extra_groups=[])
    assert done.returncode == status, f"{command}: exit {done.returncode}: {done.stderr}"
    return done.stderr if status else done.stdout


def sandbox(*arguments):
    run("paxosctl", "sandbox", *arguments)


def new_sandbox():
    sandbox("down")
    shutil.rmtree("/tmp/state", ignore_errors=True)
    os.mkdir("/tmp/state")
    os.chmod("/tmp/state", 0o1777)
    sandbox("up", "--size", "17M", "--gid", str(NOBODY))


@contextlib.contextmanager
def without_quorum():
    sandbox("stop", "2")
    sandbox("stop", "3")
    try:
        yield
    finally:
        sandbox("up")


def counter(program, node, **keywords):
    return int(run(program, f"sandbox{node}", f"/tmp/state/{node}", **keywords))


def replica(node, machine, kind=paxos.Replica, **keywords):
    return kind(f"sandbox{node}", machine, f"/tmp/state/{node}", **keywords)


def current(node=2):
    with replica(node, machine := Counter()) as other:
        other.read()
    return machine


def on_value(wanted, action):
    return lambda value: action() if value == wanted else None


@case
def counters_take_turns_without_privileges():
    turns = [("counter", 1), ("counter.py", 2), ("counter", 3), ("counter", 2), ("counter", 1)]
    equal([counter(*turn, user=NOBODY, group=NOBODY) for turn in turns], [1, 2, 3, 4, 5])


@case
def counters_report_errors():
    for program in "counter", "counter.py":
        said = run(program, "sandbox1", "/tmp/state/other", status=1, user=1, group=1)
        assert said.startswith("counter: ") and said.count("\n") == 1, said
    assert "nowhere" in run("counter", "nowhere", "/tmp/state/nowhere", status=1)


@case
def c_counter_restores_a_python_snapshot():
    with replica(1, Counter()) as one:
        count = one.submit(b"+1")
        one.snapshot()
        info = one.info()
        equal((info.node, info.ready, info.saved), (1, True, info.applied))
    equal(counter("counter", 1), count + 1)


@case
def asyncio_example_serves_tickets():
    async def take():
        reader, writer = await asyncio.open_unix_connection("/tmp/socket")
        with contextlib.closing(writer):
            return int(await reader.read())

    async def clients():
        while not os.path.exists("/tmp/socket"):
            assert server.poll() is None, server.stderr.read()
            await asyncio.sleep(0.1)
        await asyncio.sleep(0.1)        # from bind() to listen()
        return sorted(await asyncio.gather(take(), take(), take()))

    count = current().count
    with subprocess.Popen(["tickets.py", "sandbox3", "/tmp/state/3", "/tmp/socket"],
                          stderr=subprocess.PIPE, text=True) as server:
        try:
            equal(asyncio.run(clients()), [count + 1, count + 2, count + 3])
        finally:
            server.send_signal(signal.SIGINT)
        equal(server.stderr.read().splitlines()[-1], "KeyboardInterrupt")


@case
def values_arrive_intact_and_foreign_ones_are_skipped():
    values = [b"", b"a\0b", bytearray(b"array"), memoryview(b"view"), os.urandom(100_000)]
    with replica(1, Counter()) as one, replica(2, machine := Counter()) as two:
        two.read()
        machine.hook = (seen := []).append
        run("paxosctl", "propose", "sandbox3", "foreign")
        results = [one.submit(value) for value in values]
        two.read()
        equal(seen, [bytes(value) for value in values])
        equal((results[-1], two.info().skipped), (machine.count, 1))


@case
def misuse_is_reported():
    class Forgetful(paxos.StateMachine):
        def apply(self, value):
            return None

    for kind, arguments in [(TypeError, ("sandbox1", Counter)), (ValueError, ("a\0", Counter())),
                            (TypeError, ("sandbox1", Forgetful(), "/tmp/state/1"))]:
        with raises(kind):
            paxos.Replica(*arguments)
    with raises(ValueError):
        replica(1, Counter(), timeout=0)
    with raises(paxos.Error, errno.ENOENT):
        paxos.Replica("nowhere", Counter())
    with replica(1, machine := Counter()) as one:
        for wrong in "text", 5:
            with raises(TypeError):
                one.submit(wrong)
        with raises(paxos.Refused, errno.EMSGSIZE):
            one.submit(bytes(SUBMIT_MAX + 1))
        with raises(paxos.Error, errno.EADDRINUSE):
            replica(1, Counter())

        def reenter():
            assert one.info().applied
            for call in one.close, one.read, one.process:
                with raises(RuntimeError):
                    call()

        machine.hook = on_value(b"reenter", reenter)
        one.submit(b"reenter")
    with raises(paxos.Stopped):
        one.submit(b"closed")


@case
def exception_in_apply_stops_the_replica():
    with replica(1, machine := Counter()) as one:
        one.read()
        before = machine.count
        machine.hook = on_value(b"bad", lambda: 1 / 0)
        with replica(2, Counter()) as two:
            two.submit(b"bad")
            slot = two.info().applied
            two.submit(b"later")
        with raises(paxos.UnknownOutcome, cause=ZeroDivisionError):
            one.submit(b"own")
        equal(machine.count, before)
        for call in one.read, one.snapshot, one.serve_forever:
            with raises(paxos.Stopped, cause=ZeroDivisionError):
                call()
        try:
            one.read()
        except paxos.Stopped as error:
            assert f"applying slot {slot}: " in str(error), error
    equal(current(1).count, current(2).count)


@case
def status_names_a_value_that_ends_the_program():
    def run_into(value, action):
        if not (pid := os.fork()):
            with contextlib.suppress(paxos.Error), replica(1, machine := Counter()) as one:
                machine.hook = on_value(value, action)
                one.serve_forever()
            os._exit(0)
        os.waitpid(pid, 0)

    for value, action in ((b"raise", lambda: 1 / 0),
                          (b"crash", lambda: os.kill(os.getpid(), signal.SIGSEGV))):
        current(1)
        with replica(2, Counter()) as two:
            two.submit(value)
            slot = two.info().applied
            two.submit(b"later")
            for _ in range(2):
                run_into(value, action)
            for node in 1, 2:
                for _ in range(100):
                    text = run("paxosctl", "status", f"sandbox{node}")
                    if f"applying slot {slot}" in text:
                        break
                    two.process(0.1)
                assert f"applying slot {slot}" in text, text
        run("paxosctl", "status", "sandbox1", "--check", status=4)
    equal(current(1).count, current(2).count)


@case
def exceptions_in_save_and_restore_lose_nothing():
    def full(file):
        file.write(b"1")
        raise OSError(errno.ENOSPC, "full")

    logging.getLogger("paxos").addHandler(log := logging.handlers.BufferingHandler(10))
    with replica(1, machine := Counter()) as one:
        one.submit(b"+1")
        one.snapshot()
        machine.save = full
        with raises(paxos.Refused, errno.ENOSPC):
            one.snapshot()
        assert log.buffer
        count = one.submit(b"+1")
    machine = Counter()
    machine.restore = lambda file: 1 / 0
    with replica(1, machine) as one, raises(paxos.Stopped, cause=ZeroDivisionError):
        one.serve_forever()
    equal(current(1).count, count)


@case
def a_snapshot_that_restore_rejects_is_replaced_by_a_peers():
    with replica(1, machine := Counter()) as one:
        count = one.submit(b"+1")
        machine.save = lambda file: file.write(b"not a number")
        one.snapshot()

    async def recover():
        async with (replica(2, Counter(), paxos.aio.Replica),
                    replica(1, machine := Counter(), paxos.aio.Replica) as one):
            await one.read()
        return machine.count

    equal(asyncio.run(recover()), count)
    os.remove("/tmp/state/1/snapshot.rejected")


@case
def ctrl_c_waits_for_apply_unless_it_is_repeated():
    def interrupt():
        signal.raise_signal(signal.SIGINT)

    with replica(1, machine := Counter()) as one:
        one.read()
        before = machine.count
        machine.hook = on_value(b"once", interrupt)
        with raises(KeyboardInterrupt):
            one.submit(b"once")
        equal(signal.getsignal(signal.SIGINT), signal.default_int_handler)
        equal(one.submit(b"+1"), before + 2)
        machine.hook = on_value(b"twice", lambda: (interrupt(), interrupt()))
        with raises(KeyboardInterrupt):
            one.submit(b"twice")
        with raises(paxos.Stopped, cause=KeyboardInterrupt):
            one.read()


@case
def signal_handlers_that_raise_lose_no_value():
    async def fill():
        async with replica(2, Counter(), paxos.aio.Replica) as two:
            results = await asyncio.gather(*(two.submit(b"+1") for _ in range(300)))
        equal(sorted(results), list(range(min(results), min(results) + 300)))
        return max(results)

    def alarm(number, frame):
        raise InterruptedError

    count, interrupts = asyncio.run(fill()), 0
    signal.signal(signal.SIGALRM, alarm)
    with replica(1, machine := Counter()) as one:
        while machine.count < count:
            try:
                signal.setitimer(signal.ITIMER_REAL, 0.002)
                while signal.getitimer(signal.ITIMER_REAL)[0]:
                    one.process(None)
                raise AssertionError("the handler's exception was lost")
            except InterruptedError:
                interrupts += 1
                assert interrupts < 300, f"{machine.count} of {count} values were applied"
    signal.signal(signal.SIGALRM, signal.SIG_DFL)


@case
def another_thread_can_use_a_replica():
    results = []
    with replica(1, machine := Counter()) as one:
        thread = threading.Thread(target=lambda: results.append(one.submit(b"+1")))
        thread.start()
        thread.join()
    equal(results, [machine.count])


@case
def nothing_is_leaked():
    class Result:
        pass

    def new_machine():
        machine = Counter()
        machine.apply = lambda value: Result()
        return machine

    async def use(machine):
        async with replica(1, machine, paxos.aio.Replica) as one:
            result = weakref.ref(await one.submit(b"+1"))
            equal(result(), None)

    descriptors = os.listdir("/proc/self/fd")
    gc.collect()
    gc.disable()
    try:
        asyncio.run(use(new_machine()))
        one = replica(1, machine := new_machine())
        equal(weakref.ref(one.submit(b"+1"))(), None)
        machine = weakref.ref(machine)
        with warnings.catch_warnings(record=True, action="always") as caught:
            del one
        equal([warning.category for warning in caught], [ResourceWarning])
        equal((machine(), os.listdir("/proc/self/fd")), (None, descriptors))
    finally:
        gc.enable()


@case
def asyncio_reports_a_failure_that_no_task_awaits():
    async def check():
        reports = []
        asyncio.get_running_loop().set_exception_handler(lambda _, report: reports.append(report))
        async with replica(1, machine := Counter(), paxos.aio.Replica) as one:
            machine.hook = on_value(b"unseen", lambda: 1 / 0)
            with replica(2, Counter()) as two:
                two.submit(b"unseen")
            while not reports:
                await asyncio.sleep(0.1)
            equal(type(reports[0]["exception"].__cause__), ZeroDivisionError)
            with raises(paxos.Stopped, cause=ZeroDivisionError):
                await one.serve_forever()

    asyncio.run(asyncio.wait_for(check(), 30))


@case
def cancellation_back_pressure_and_closing():
    async def start(one, *values):
        tasks = [asyncio.create_task(one.submit(value)) for value in values]
        await asyncio.sleep(0)
        return tasks

    async def outcomes(tasks):
        return [type(outcome) for outcome in await asyncio.gather(*tasks, return_exceptions=True)]

    async def check():
        long = [bytes(SUBMIT_MAX)] * 4      # as many bytes as may be pending
        async with replica(1, machine := Counter(), paxos.aio.Replica) as one:
            await one.read()
            started, = await start(one, b"started")
            started.cancel()
            await one.submit(b"+1")
            with without_quorum():
                filling = await start(one, *long)
                cancelled, patient = await start(one, b"cancelled", b"patient")
                cancelled.cancel()
                assert set(await outcomes(filling)) <= {paxos.UnknownOutcome, paxos.Refused}
                assert not one.info().ready
            equal(await patient, machine.count)
            equal([machine.values.count(value) for value in (b"started", b"cancelled")], [1, 0])
            tasks = await start(one, *long, b"waiting")
        equal(await outcomes(tasks), [paxos.UnknownOutcome] * 4 + [paxos.Refused])

    asyncio.run(check())


@case
def timeout_is_an_unknown_outcome():
    with replica(1, Counter(), timeout=1) as one:
        one.read()
        with without_quorum(), raises(paxos.UnknownOutcome, errno.ETIMEDOUT):
            one.submit(b"unknown")


@case
def kernel_example_proposes_and_learns():
    run("insmod", "/paxos_tail.ko", "group=sandbox2")
    run("sh", "-c", "until dmesg | grep 'paxos_tail: slot .* has 5 bytes'; do sleep 1; done")
    run("rmmod", "paxos_tail")


@case
def backup_is_imported_into_a_new_group():
    with replica(1, Counter()) as one:
        count = one.submit(b"+1")
        one.snapshot()
        shutil.copy("/tmp/state/1/snapshot", "/tmp/backup")
        with raises(paxos.Refused, errno.ENOTEMPTY):
            one.import_backup("/tmp/backup")
    new_sandbox()

    async def check():
        async with replica(1, Counter(), paxos.aio.Replica) as one:
            await one.import_backup("/tmp/backup")
            equal(await asyncio.to_thread(counter, "counter", 2), count + 1)

    asyncio.run(check())


@case
def c_counter_saves_a_snapshot_when_the_journal_fills():
    count = counter("counter", 1)
    subprocess.run(["paxosctl", "propose", "sandbox1", "--lines"], check=True,
                   input=(b"x" * 32000 + b"\n") * 200, stdout=subprocess.DEVNULL)
    equal(counter("counter", 1), count + 1)
    with replica(1, machine := Counter()) as one:
        one.read()
    equal(machine.count, count + 1)
    assert len(machine.values) <= 1, "the counter did not save a snapshot"


@case
def command_runs_under_a_lock():
    run("insmod", "/paxos_lock.ko")
    run("mount", "-t", "cgroup2", "cgroup2", "/sys/fs/cgroup")
    sandbox("down")
    sandbox("up", "--size", "17M", "--locks")
    run("paxosctl", "lock", "sandbox1", "job", "--",
        "paxosctl", "lock", "-n", "-E", "9", "sandbox2", "job", "--", "true", status=9)


def main():
    tap = Tap()
    new_sandbox()
    for function in CASES:
        if function.__name__ not in (sys.argv[1:] or [function.__name__]):
            continue
        name = function.__name__.replace("_", " ")
        try:
            if reason := function():
                tap.skip(name, reason)
            else:
                tap.ok(name)
        except BaseException:
            tap.fail(name, traceback.format_exc())
    sandbox("down")
    sys.exit(tap.finish())
