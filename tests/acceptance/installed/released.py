# SPDX-License-Identifier: GPL-2.0
"""Cases for `run --long`: the programs, the library and the directories of the last release."""

import contextlib
import json
import os
import subprocess
import sys
import threading

import paxos
from cases import case, equal, new_sandbox, replica, run

NEW = {"PATH": "/released/bin:" + os.environ["PATH"], "PYTHONHOME": "/usr", "PYTHONUTF8": "1"}
OLD_PACKAGE = NEW | {"PYTHONPATH": "/released/python"}
OLD = OLD_PACKAGE | {"LD_LIBRARY_PATH": "/released/lib"}


def pass_released_tests(environment):
    """They run the released examples, which were built with the released header."""
    script = "import sys; sys.path.insert(0, '/released/tests'); import cases; cases.main()"
    done = subprocess.run([sys.executable, "-S", "-c", script], env=environment, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    run("sh", "-c", "umount /sys/fs/cgroup; rmmod paxos_lock; rm -f /tmp/socket")
    assert not done.returncode and "\nok 19 " in done.stdout, done.stdout


@case
def released_tests_pass_with_the_released_package_on_the_new_library():
    pass_released_tests(OLD_PACKAGE)


@case
def released_tests_pass_with_the_new_package():
    pass_released_tests(NEW)


@contextlib.contextmanager
def server(node, environment):
    """Yield a function that sends a command, and returns the state and the number of restores."""
    def ask(command="read"):
        print(command, file=process.stdin, flush=True)
        *state, restores, released = map(int, process.stdout.readline().split())
        equal(released, environment is OLD)
        return state, restores

    with subprocess.Popen([sys.executable, "-S", "/released/ballast.py", f"sandbox{node}",
                           f"/tmp/state/{node}"], env=environment, text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        yield ask
    equal(process.returncode, 0)


def first_slot(node):
    return json.loads(run("paxosctl", "-j", "status", f"sandbox{node}"))["first"]


def depends_on_tail(node):
    """True if the log no longer has the slot after the snapshot."""
    with open(f"/tmp/state/{node}/snapshot", "rb") as file:
        slot = int.from_bytes(file.read(40)[32:], "little")
    return first_slot(node) > slot + 1


def hand_over(writer, reader):
    new_sandbox()
    with server(1, writer) as one, server(2, reader) as two, paxos.Submitter("sandbox1") as third:
        one("write")
        one("snapshot")
        two("snapshot")
        for count in range(4, 60, 3):
            two("write")
            third.submit(os.urandom(100_000))
            state, _ = one("write")
            equal((state[0], two()[0]), (count, state))
            if depends_on_tail(1) and depends_on_tail(2):
                break
    assert depends_on_tail(1) and depends_on_tail(2)
    for node, environment in (1, reader), (2, writer):      # alone, so that nothing is fetched
        with server(node, environment) as ask:
            equal(ask(), (state, 1))
    run("paxosctl", "trim", "sandbox3", str(first_slot(1) - 1))
    with server(1, writer) as one, server(3, reader) as three:
        equal(three(), (state, 1))
        equal(three("write")[0], one()[0])


@case
def new_library_takes_directories_and_transfers_of_the_released_one():
    hand_over(OLD, NEW)


@case
def released_library_takes_directories_and_transfers_of_the_new_one():
    hand_over(NEW, OLD)


class StoredChain(paxos.DiskStateMachine):
    """The state of ballast.py. The object stands for the storage."""

    count = sum = 0

    def apply(self, value):
        self.count += 1
        self.sum = hash((self.sum, len(value), int.from_bytes(value[:4] + value[-3:])))

    def sync(self):
        return self.position

    def save_path(self, path):
        with open(path, "wb") as file:
            file.write(b"%d %d\n" % (self.count, self.sum))

    def restore_path(self, path):
        with open(path, "rb") as file:
            self.count, self.sum = map(int, file.readline().split())


@case
def state_on_disk_is_exchanged_with_the_released_library():
    def serve():
        with contextlib.suppress(paxos.Stopped):
            one.serve_forever()

    new_sandbox()
    with replica(1, first := StoredChain()) as one:
        threading.Thread(target=serve).start()
        one.submit(bytes(100_000))
        for node in 2, 3:
            run("paxosctl", "barrier", f"sandbox{node}")
            run("paxosctl", "trim", f"sandbox{node}", "2", "--force")
        with server(2, OLD) as two:
            equal(two(), ([1, first.sum], 1))
            one.close()
            with replica(3, third := StoredChain()) as three:
                three.submit(b"12345678")
            equal(two()[0], [2, third.sum])
