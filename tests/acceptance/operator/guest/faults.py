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
import oracle
import service
from library import BALLAST_BYTES, JOURNAL_WRITES, write_ballast
from report import attempts, transcript

APPLICATIONS = ("log", "libpaxos", "Redis", "locks", "machine")
PROGRAMS = ("libpaxos", "Redis")


# Links

def damage_links(group, node, fault, directions=(1, -1)):
    """Damage either one link of the node or its whole port."""
    others = [other.host for other in group.nodes if other is not node]
    others = group.rng.choice([others, [group.rng.choice(others)]])
    links = [(node.host, other)[::direction] for other in others for direction in directions]
    transcript.step(", ".join(f"{a.number}>{b.number}" for a, b in links) + f": {fault}")
    group.network.damage(links, fault)


def cut_link(group, node):
    damage_links(group, node, network.CUT)


def partition(group, node):
    """Cut the node off, along with fewer than half of the other hosts."""
    others = [other for other in group.nodes if other is not node]
    side = [node, *group.rng.sample(others, group.rng.randrange((len(others) + 1) // 2))]
    transcript.step("cut off: " + ", ".join(map(str, side)))
    group.network.damage([(a.host, b.host) for a in group.nodes for b in group.nodes
                          if (a in side) != (b in side)], network.CUT)


def one_way_link(group, node):
    damage_links(group, node, network.CUT, [group.rng.choice([1, -1])])


def lossy_link(group, node):
    damage_links(group, node, network.LOSS)


def size_limit(group, node):
    damage_links(group, node, network.SIZE_LIMIT)
    if group.closed:  # paxos(4): an idle group notices this only once it has values to send
        service.write_batch(group, node, 1, service.LARGE)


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
    group.load.count(node.host, 0.3)  # an idle program would not enter apply()
    return lambda: os.unlink(path)


def stopped_node(group, node):
    group.stop(node)


def restart_loop(group, node):
    """The host reboots every 5 s for a minute. A libpaxos program asks for digests, and fails."""
    def reboot():
        group.stop(node)
        group.start(node)

    group.stop(node)
    os.mknod(path := f"{node.host.kv.directory}.damaged")
    try:
        oracle.check_share(group, reboot, period_s=5, periods=12)
    finally:
        os.unlink(path)
    reboot()


def add_ballast(group, node):
    if group.with_machine:
        return service.write_batch(group, node, 2, BALLAST_BYTES // 2)
    return write_ballast(group.program(node))


def fill_journals(group, share):
    """Write that share of a journal's capacity, unless the group stops accepting it."""
    left = int(share * JOURNAL_WRITES)
    for writer in service.servers(group):
        for _ in attempts(3) if left else ():
            while left and not add_ballast(group, writer):
                left -= 1
            if not left:
                return


def long_absence(group, *nodes):
    """The nodes miss either less than a journal holds, or more."""
    before, after = group.rng.choice([(0.35, 0.55), (0.35, 0.55), (0, 1.2)])
    fill_journals(group, before)
    for node in nodes:
        group.stop(node)
    fill_journals(group, after)


def absent_minority(group, node):
    """As many hosts as the group tolerates have a long absence together."""
    others = [other for other in group.voters if other is not node and other.serves]
    long_absence(group, node, *group.rng.sample(others, max(group.tolerance() - 1, 0)))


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
LINK_FAULTS = [
    Row(partition, 3),
    Row(cut_link, 2),
    Row(one_way_link, 3),
    Row(lossy_link, 3),
    Row(size_limit, 4),
    Row(narrow_link, 3),
    Row(queued_link, 3),
]
HOST_FAULTS = [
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
    Row(clock_back, 1, None, ("log", "libpaxos", "locks", "machine")),
    Row(killed_program, 2, "program", PROGRAMS),
    Row(program_not_restarted, 3, "program", PROGRAMS),
    Row(frozen_program, 2, "program", PROGRAMS),
    Row(busy_program, 4, "program", ("libpaxos",)),
    Row(stopped_node, 3),
    Row(restart_loop, 1, "program", PROGRAMS),
    Row(restart_loop, 1, None, ("machine",)),
    Row(long_absence, 3, None, (*PROGRAMS, "machine")),
    Row(foreign_claim, 2, None, PROGRAMS),
]
MINORITY_FAULTS = [  # for five voters or more
    Row(absent_minority, 12, None, (*PROGRAMS, "machine")),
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
