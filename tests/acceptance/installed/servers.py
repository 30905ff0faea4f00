# SPDX-License-Identifier: GPL-2.0
"""More cases for cases.py: threads that share a replica, forked children, and submitters."""

import asyncio
import errno
import gc
import os
import shutil
import signal
import sys
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor

import paxos.aio
from cases import (Counter, case, current, equal, new_sandbox, on_value, raises, replica, run,
                   sandbox, without_quorum)

PROMPT = 0.02       # virtual seconds; a thread that nobody wakes sleeps for 0.1


def timed(function, *arguments):
    began = time.monotonic()
    function(*arguments)
    return time.monotonic() - began


def spawn(function, *arguments):
    if pid := os.fork():
        return pid
    try:
        function(*arguments)
        os._exit(0)
    except BaseException:
        traceback.print_exc()
        os._exit(1)


def join(*pids):
    equal([os.waitpid(pid, 0)[1] for pid in pids], [0] * len(pids))


@case
def threads_are_served_promptly():
    def write(pause):
        times = []
        for _ in range(8):
            times += timed(one.submit, b"+1"), timed(one.read), timed(one.info)
            time.sleep(pause)
        return max(times)

    new_sandbox()
    with ThreadPoolExecutor(5) as pool, replica(1, Counter()) as one:
        one.submit(b"+1")
        for _ in "without a server", "with one":
            slowest = max(write(0.013), *pool.map(write, [0, 0.001, 0.007, 0.013]))
            assert slowest < PROMPT, slowest
            pool.submit(one.serve_forever)


@case
def threads_share_slots_and_see_whole_states():
    def apply_slowly(value):
        inside.append(value)
        time.sleep(0.0001)
        equal(inside, [value])
        inside.clear()

    inside = []
    with ThreadPoolExecutor(40) as pool, replica(1, machine := Counter()) as one:
        count, slot = one.submit(b"+1"), one.info().applied
        machine.hook = apply_slowly
        futures = [pool.submit(one.submit, b"%d" % i) for i in range(200)]
        while not all(future.done() for future in futures):
            with one.paused():
                before = machine.count
                time.sleep(0.001)
                equal((inside, machine.count), ([], before))
            time.sleep(0.005)
        for i, future in enumerate(futures):
            equal(machine.values[future.result() - count - 201], b"%d" % i)
        assert one.info().applied - slot < 150, one.info().applied - slot
        with one.paused():
            for call in one.read, one.process, one.serve_forever:
                with raises(RuntimeError):
                    call()
    with raises(paxos.Stopped), one.paused():
        pass


@case
def pausing_waits_for_a_restore_in_the_background():
    class Slow(Counter, paxos.DiskStateMachine):
        def sync(self):
            return self.position

        def restore_path(self, path):
            self.count = None
            return lambda: (time.sleep(0.05), setattr(self, "count", 0))

    with replica(1, Counter()) as one:
        one.read()
        one.snapshot()
    shutil.copytree("/tmp/state/1", "/tmp/state/copy")
    with paxos.Replica("sandbox1", machine := Slow(), "/tmp/state/copy") as one:
        while machine.count is not None:
            one.process(None)
        with one.paused():
            equal(machine.count, 0)


@case
def closing_wakes_all_threads():
    descriptors = os.listdir("/proc/self/fd")
    with ThreadPoolExecutor(4) as pool, replica(1, Counter()) as one:
        one.read()
        with without_quorum():
            calls = one.serve_forever, one.serve_forever, lambda: one.submit(b"+1"), one.read
            futures = [pool.submit(call) for call in calls]
            time.sleep(0.23)
            assert timed(lambda: (one.close(), pool.shutdown())) < PROMPT
    equal([type(future.exception()) for future in futures],
          [paxos.Stopped] * 2 + [paxos.UnknownOutcome] * 2)
    equal(os.listdir("/proc/self/fd"), descriptors)


@case
def failure_of_apply_reaches_all_threads():
    with ThreadPoolExecutor(1) as pool, replica(1, machine := Counter()) as one:
        one.read()
        machine.hook = on_value(b"bad in a thread", lambda: 1 / 0)
        server = pool.submit(one.serve_forever)
        with raises(paxos.UnknownOutcome, cause=ZeroDivisionError):
            one.submit(b"bad in a thread")
        for call in server.result, one.info, one.paused().__enter__:
            with raises(paxos.Stopped, cause=ZeroDivisionError):
                call()


@case
def signal_handlers_can_use_a_shared_replica():
    def finish(number, frame):
        one.submit(b"from a handler")
        pool.submit(one.submit, b"meanwhile").result()
        one.close()

    with ThreadPoolExecutor(1) as pool, replica(1, machine := Counter()) as one:
        one.read()
        signal.signal(signal.SIGALRM, signal.default_int_handler)
        with without_quorum():
            pool.submit(one.process, None)
            signal.setitimer(signal.ITIMER_REAL, 0.01)
            with raises(KeyboardInterrupt):
                one.read()
        one.read()
        assert pool.submit(timed, one.read).result() < PROMPT
        signal.signal(signal.SIGALRM, finish)
        signal.setitimer(signal.ITIMER_REAL, 0.05)
        with raises(paxos.Stopped, errno.EBADF):
            one.serve_forever()
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    equal(machine.values[-2:], [b"from a handler", b"meanwhile"])


@case
def forked_child_is_refused_and_harmless():
    def child():
        for call in (lambda: one.submit(b"refused"), one.read, one.info, one.process, one.fileno,
                     one.serve_forever, one.snapshot, one.paused().__enter__):
            with raises(paxos.Stopped, errno.ECHILD):
                call()
        one.close()
        gc.collect()
        with paxos.Submitter("sandbox1") as own:
            own.submit(b"child")

    def hold():
        with one.paused():      # so that the child inherits a lock that nobody releases
            held.set()
            forked.wait()

    held, forked = threading.Event(), threading.Event()
    with ThreadPoolExecutor(2) as pool, replica(1, machine := Counter()) as one:
        one.read()
        pool.submit(one.serve_forever)
        pool.submit(hold)
        held.wait()
        pid = spawn(child)
        forked.set()
        join(pid)
        assert timed(one.submit, b"parent") < PROMPT
        equal(machine.values[-2:], [b"child", b"parent"])
    equal(current().count, machine.count)


@case
def forked_child_leaves_the_event_loop_alone():
    async def check():
        async with replica(1, Counter(), paxos.aio.Replica) as one:
            await one.read()
            join(spawn(one.close))
            await asyncio.wait_for(one.submit(b"+1"), 5)

    asyncio.run(check())


@case
def forked_child_can_save():
    def save(file):
        if not (pid := os.fork()):
            file.write(b"%d\n" % machine.count)
            sys.exit(7)
        equal(os.waitpid(pid, 0)[1], 7 << 8)

    with replica(1, machine := Counter()) as one:
        count = one.submit(b"+1")
        machine.save = save
        one.snapshot()
    equal((current(1).count, current(1).values), (count, []))


@case
def orphan_does_not_block_a_restart():
    def server():
        one = replica(1, Counter())
        one.read()
        spawn(lambda: (os.write(started[1], b"x"), os.read(ending[0], 1)))
        os._exit(0)

    started, ending = os.pipe(), os.pipe()
    join(spawn(server))
    os.read(started[0], 1)
    try:
        current(1)
    finally:
        os.write(ending[1], b"x")
        for fd in started + ending:
            os.close(fd)


@case
def submitters_work_after_trims_and_restarts():
    async def submit_together():
        async with paxos.aio.Submitter("sandbox3") as own:
            equal(await asyncio.gather(*(own.submit(b"task") for _ in range(50))), [None] * 50)

    with paxos.Submitter("sandbox1") as idle, replica(1, machine := Counter()) as one:
        assert idle.info().ready
        idle.submit(b"before")
        one.submit(b"+1")
        one.snapshot()
        run("paxosctl", "trim", "sandbox1", str(one.info().saved))
        with paxos.Replica("sandbox1", Counter()) as late, raises(paxos.Refused, errno.ESTALE):
            late.read()
        machine.hook = (seen := []).append
        idle.submit(long := os.urandom(400_000))
        sandbox("stop", "1")
        sandbox("up")
        idle.submit(b"restarted")
        asyncio.run(submit_together())
        one.read()
        equal(seen, [long, b"restarted"] + [b"task"] * 50)
    with raises(paxos.Stopped):
        idle.submit(b"closed")
    with paxos.Submitter("sandbox1", timeout=1) as own, without_quorum():
        with raises(paxos.UnknownOutcome, errno.ETIMEDOUT):
            own.submit(b"unknown")
