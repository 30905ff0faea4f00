# SPDX-License-Identifier: GPL-2.0
"""Procedures and accidents of a group that runs a libpaxos program.

An accident is repaired only by following the advice of `status`.
"""

import advice
from host import DISK_BYTES
from report import Failure, attempts, transcript

BALLAST_BYTES = 60000
JOURNAL_BYTES = DISK_BYTES - (7 << 20)  # without the journal's reserve
JOURNAL_WRITES = JOURNAL_BYTES // BALLAST_BYTES


def servers(group):
    return [node for node in group.connected() if node.serves]


def write_ballast(program, size=BALLAST_BYTES, timeout_s=2):
    """Return None, or the error of the write."""
    try:
        program.call("SET ballast " + size * "x", timeout_s=timeout_s)
    except OSError as error:
        return f"a large write: {error}"
    return None


def is_full(node):
    return node.host.status()["disk"]["room"] != "ok"


def must_refuse(group, node, command):
    if group.attempt(node, command).code != 2:
        raise Failure("durability", f"{node}: paxosctl {command} was not refused")


def save(group):
    """Trim the servers' logs as far as their snapshots allow."""
    for node in servers(group):
        transcript.note(f"{node}: SAVE")
        try:
            _, _, info = node.host.kv.call("GET n", "SAVE", "INFO", timeout_s=10)
        except OSError as error:
            raise Failure("procedure", f"{node}: SAVE: {error}") from error
        group.must(node, f"trim kv {info.partition('saved=')[2].split()[0]}")


def cycle_journals(group):
    """Write more than a journal holds. Every node has to trim by itself."""
    writer = group.rng.choice(servers(group))
    transcript.note(f"{writer} writes more than a journal holds")
    for _ in range(JOURNAL_WRITES):
        for _ in attempts():
            if not (error := write_ballast(writer.host.kv)):
                break
        else:
            raise Failure("progress", f"{writer} cannot write: {error}")


def full_directories(group):
    """No program can save. Half of the time, they are also killed once the journals are full."""
    with group.load.paused():
        for node in servers(group):
            transcript.note(f"the directory of {node} is full")
            node.host.kv.occupy()
    writer = group.rng.choice(servers(group))
    for _ in range(2 * JOURNAL_WRITES):
        if write_ballast(writer.host.kv):
            break
    for node in group.connected():
        status = node.host.status()
        if status["disk"]["room"] != "ok":
            must_refuse(group, node, f"-t 0.2 trim kv {status['durable']}")
    if not any(map(is_full, group.connected())):
        raise Failure("procedure", "no journal fills up")
    if group.rng.random() < 0.5:
        for node in servers(group):
            node.host.kv.kill()
    advice.restore_health(group)
    for node in servers(group):  # a program that did not have to save has noticed nothing
        node.host.kv.vacate()


def stopped_program(group):
    """A program dies and is not restarted, until its journal is full."""
    node, writer = group.rng.sample(servers(group), 2)
    group.disable(node)
    transcript.note(f"{writer} writes until the journal of {node} is full")
    for _ in range(JOURNAL_WRITES // 4):
        for _ in range(8):
            write_ballast(writer.host.kv)
        if is_full(node):
            break
    must_refuse(group, node, f"-t 0.2 trim kv {node.host.status()['durable']}")
    advice.restore_health(group)


def lost_directory(group):
    save(group)
    node = group.rng.choice(servers(group))
    group.disable(node)
    transcript.note(f"{node} loses its directory")
    node.host.kv.erase()
    advice.restore_health(group)


def blank_replacement(group):
    """Replace a host, but try that before the program runs on the new one."""
    save(group)
    old, member, new = group.rng.choice(group.voters), group.pick(), group.new_node()
    new.serves, new.disabled = old.serves, old.serves
    group.write_file(new)
    group.start(new, "init --join")
    group.must(member, f"member add kv {new.id} {new.host.address}")
    if old in servers(group):
        must_refuse(group, member, f"-t 3 member replace kv {old.id} {new.id}")
        if not group.attempt(new, "-t 1 wait kv restored").code:
            raise Failure("durability", f"{new} is reported as restored without its program")
    new.disabled = False
    advice.catch_up(group, new)
    group.must(new, "wait kv restored")
    group.must(member, f"member replace kv {old.id} {new.id}")
    group.voters[group.voters.index(old)] = new
