# SPDX-License-Identifier: GPL-2.0
"""The faults and commands of the fault seeds. To add one, write a function and a table row.

Each function receives the group and the node to act on. A fault may return a function that undoes
it. Links, disks, programs and configuration files are repaired without one.
"""

import collections
import os
import signal
import time

import network
import service
from library import JOURNAL_WRITES, write_ballast
from report import attempts, transcript

APPLICATIONS = ("log", "libpaxos", "Redis", "locks")
PROGRAMS = ("libpaxos", "Redis")


# Links

def damage_links(group, node, fault, directions=(1, -1)):
    """Damage either one link of the node or its whole port."""
    others = [other.host for other in group.voters if other is not node]
    others = group.rng.choice([others, [group.rng.choice(others)]])
    links = [(node.host, other)[::direction] for other in others for direction in directions]
    transcript.step(", ".join(f"{a.number}>{b.number}" for a, b in links) + f": {fault}")
    group.network.damage(links, fault)


def cut_link(group, node):
    damage_links(group, node, network.CUT)


def one_way_link(group, node):
    damage_links(group, node, network.CUT, [group.rng.choice([1, -1])])


def lossy_link(group, node):
    damage_links(group, node, network.LOSS)


def size_limit(group, node):
    damage_links(group, node, network.SIZE_LIMIT)


def narrow_link(group, node):
    damage_links(group, node, network.NARROW)


def queued_link(group, node):
    damage_links(group, node, network.QUEUE, [1])


# Disks

def hung_disk(group, node):
    node.host.disk.hang()


def slow_disk(group, node):
    node.host.disk.delay(200)


def failing_disk(group, node):
    node.host.disk.fail()


# Files

def deleted_journal(group, node):
    os.unlink(node.host.device)


def moved_journal(group, node):
    """Move the file as to another file system, and leave a link behind."""
    path = node.host.device
    with open(path, "rb") as old, open(f"{path}.moved", "wb") as new:
        os.sendfile(new.fileno(), old.fileno(), 0, os.path.getsize(path))
    os.unlink(path)
    os.symlink(f"{path}.moved", path)


def deleted_configuration(group, node):
    os.unlink(node.host.file)


def invalid_configuration(group, node):
    with open(node.host.file, "a") as file:
        file.write("adress = 10.1.0.9:7400\n")


def deleted_key(group, node):
    os.unlink(node.host.install_key(group.key))


def overwritten_key(group, node):
    os.rename(group.new_key(), node.host.install_key(group.key))


def emptied_directory(group, node):
    service.save(group, node)
    group.program(node).erase()


# The wall clock, which all hosts share

def step_clock(seconds):
    time.clock_settime(time.CLOCK_REALTIME, time.time() + seconds)


def clock_forward(group, node):
    step_clock(3600)


def clock_back(group, node):
    step_clock(-3600)


# Processes

def killed_program(group, node):
    group.disable(node)


def program_not_restarted(group, node):
    group.disable(node)
    group.stop(node)
    group.start(node)


def frozen_program(group, node):
    group.program(node).process.send_signal(signal.SIGSTOP)


def busy_program(group, node):
    path = f"{node.host.kv.directory}.busy"
    os.mknod(path)
    return lambda: os.unlink(path)


def stopped_node(group, node):
    group.stop(node)


def fill_journals(group, share):
    """Write that share of a journal's capacity, unless the group stops accepting it."""
    left = int(share * JOURNAL_WRITES)
    for writer in service.servers(group):
        for _ in attempts(3) if left else ():
            while left and not write_ballast(group.program(writer)):
                left -= 1
            if not left:
                return


def long_absence(group, node):
    """The node misses either less than a journal holds, or more."""
    before, after = group.rng.choice([(0.35, 0.55), (0.35, 0.55), (0, 1.2)])
    fill_journals(group, before)
    group.stop(node)
    fill_journals(group, after)


def foreign_claim(group, node):
    """Another program still needs the log when the application saves its state."""
    slot = node.host.status()["delivered"]
    if not group.attempt(node, f"claim set kv app {slot}").code:
        node.claim = slot
    time.sleep(1)
    service.save(group, node)


# `harms` is the part of the host that is no longer expected to work: see Node.harmed.
Row = collections.namedtuple("Row", "action weight harms applications",
                             defaults=(None, APPLICATIONS))
FAULTS = [
    Row(cut_link, 2),
    Row(one_way_link, 3),
    Row(lossy_link, 3),
    Row(size_limit, 4),
    Row(narrow_link, 3),
    Row(queued_link, 3),
    Row(hung_disk, 4, "disk"),
    Row(slow_disk, 2, "disk"),
    Row(failing_disk, 2, "disk"),
    Row(deleted_journal, 1, "journal"),
    Row(moved_journal, 1, "journal"),
    Row(deleted_configuration, 0.5, "files"),
    Row(invalid_configuration, 1, "files"),
    Row(deleted_key, 0.5, "files"),
    Row(overwritten_key, 1, "files"),
    Row(emptied_directory, 2, "program", PROGRAMS),
    Row(clock_forward, 1),
    # The timers of the Redis module stop when the clock is set back.
    Row(clock_back, 1, None, ("log", "libpaxos", "locks")),
    Row(killed_program, 2, "program", PROGRAMS),
    Row(program_not_restarted, 3, "program", PROGRAMS),
    Row(frozen_program, 2, "program", PROGRAMS),
    Row(busy_program, 4, "program", ("libpaxos",)),
    Row(stopped_node, 3),
    Row(long_absence, 3, None, PROGRAMS),
    Row(foreign_claim, 2, None, PROGRAMS),
]


# Commands. Each function returns a command line without --force, which `node` may refuse.

def remove_member(group, node):
    return f"member remove kv {group.rng.choice(group.voters).id}"


def transfer_leadership(group, node):
    return f"leader transfer kv {group.rng.choice(group.voters).id}"


def reload_file(group, node):
    return f"up --reload {node.host.file}"


def trim_all(group, node):
    return f"trim kv {node.host.status()['durable']} --all"


def move_journal(group, node):
    return f"resize kv {node.host.journal_file}"


def begin_rotation(group, node):
    return f"key rotate kv {group.new_key()}"


COMMANDS = [
    Row(remove_member, 6),
    Row(transfer_leadership, 2),
    Row(reload_file, 1),
    Row(trim_all, 1, None, PROGRAMS),
    Row(move_journal, 2),
    Row(begin_rotation, 1),
]
