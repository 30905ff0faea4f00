# SPDX-License-Identifier: GPL-2.0
"""What a user can observe on one host: its claims of health, and whether requests complete.

A function that sends requests returns None, or the first error.
"""

import contextlib
import functools
import json
import time

import invariants
from host import ELECTION_S
from library import write_ballast
from report import Failure, transcript

REQUEST_S = 4
LARGE = 4000  # bytes: several datagrams
SURGE_S, IN_FLIGHT = 1.3, 100


def servers(group):
    return [node for node in group.running() if node.serves]


def reply_of(program, request, timeout_s=0.5):
    with contextlib.suppress(OSError):
        return program.call(request, timeout_s=timeout_s)
    return None


def save(group, node):
    reply_of(group.program(node), "SAVE", REQUEST_S)


def health(group, node):
    """Return for each interface whether it claims that the host is healthy."""
    check, strict = (json.loads(node.host.paxosctl.run(f"status kv --check {option}").text)
                     for option in ("", "--strict"))
    metrics = node.host.paxosctl.text("stats kv --prometheus")
    claims = {"status --check": check["healthy"],
              "status --strict": strict["healthy"] and not strict["degraded"]}
    for gauge in ("paxos_healthy", "paxos_can_serve"):
        if sample := metrics.partition(f"\n{gauge}{{")[2].partition("\n")[0]:
            claims[gauge] = sample.endswith(" 1")
    if node.serves and group.with_redis:
        claims["PAXOS.HEALTH"] = reply_of(node.host.redis, "PAXOS.HEALTH") == "OK"
    if node.serves and group.with_library:
        claims["paxos_info"] = "ready=1" in str(reply_of(node.host.kv, "INFO"))
    if group.with_machine:
        claims["paxos_machine_info"] = group.load.tables.read(node.host)["ready"] == "1"
    return claims


def conditions(status):
    """Return the condition of each member's program, by node id."""
    return {host["id"]: host["condition"]
            for application in status.get("applications", ()) for host in application["hosts"]}


def command(node, line):
    result = node.host.paxosctl.run(f"-t {REQUEST_S} {line}")
    return f"{line.split()[0]}: {result.text}" if result.code else None


def use_log(group, node):
    load, host = group.load, node.host
    if group.with_machine:
        return load.tables.use(host, 0, REQUEST_S) or load.tables.use(host, LARGE, REQUEST_S)
    if group.with_locks:
        return load.lock(host, host.paxosctl, REQUEST_S) or command(node, "locks kv")
    for size in (0, LARGE):
        if error := load.propose(host, host.paxosctl, load.new_value(size), f"-t {REQUEST_S}"):
            return f"a {'large' if size else 'small'} write: {error}"
    return command(node, "barrier kv")


def write(group, node):
    """Make a small write through a program or a state machine."""
    if group.with_machine:
        return group.load.tables.write(node.host, 1, 0, REQUEST_S)
    return (group.load.append if group.with_redis else group.load.count)(node.host, REQUEST_S)


def use(group, node):
    """Make a small write, a large write and a read. A program's read checks all its data."""
    load, program = group.load, group.program(node)
    if not program or not node.serves:
        return use_log(group, node)
    write, read = ((load.append, invariants.check_list) if group.with_redis else
                   (load.count, invariants.check_counts))
    return (write(node.host, REQUEST_S) or write_ballast(program, LARGE, REQUEST_S) or
            read(load.list, node, REQUEST_S))


@functools.cache
def file_of_values(count, size):
    with open(f"/tmp/values-{count}-{size}", "w") as file:
        file.write(count * (size * "x" + "\n"))
    return file.name


def write_batch(group, node, count, size):
    """Propose values at once, without recording them. A lock group takes one lock instead."""
    if group.with_locks:
        return group.load.lock(node.host, node.host.paxosctl, REQUEST_S)
    if group.with_machine:
        return group.load.tables.write(node.host, count, size, REQUEST_S)
    return command(node, f"propose kv --lines --file {file_of_values(count, size)}")


@contextlib.contextmanager
def saturated(group, node):
    """Keep the disks busy for SURGE_S. The body runs after two election timeouts of that."""
    transcript.note(f"{node} writes without a pause")
    end = time.monotonic() + SURGE_S
    with contextlib.ExitStack() as stack:
        if group.with_locks:
            group.load.pace(0)
            stack.callback(group.load.pace)
        elif group.with_machine:
            group.load.tables.generate(node.host, int(100 * SURGE_S) * IN_FLIGHT, IN_FLIGHT, 64)
        else:
            line = f"-t 1 bench kv --force --clients {IN_FLIGHT} --size 8 --seconds {SURGE_S}"
            stack.callback(node.host.paxosctl.spawn(line, None).communicate)
        time.sleep(2 * ELECTION_S)
        yield
        time.sleep(max(0, end - time.monotonic()))


def read_back(group, node):
    """Compare the acknowledged slots with the ledger, skipping the batches between them."""
    slots = {reply[0] for reply in group.load.log.acknowledged}
    group.must(node, f"wait kv chosen {max(slots)}")  # another node may have acknowledged it
    firsts, lasts = ([slot for slot in sorted(slots) if slot + step not in slots]
                     for step in (-1, 1))
    for first, last in zip(firsts, lasts, strict=True):
        count = last - first + 1
        text = node.host.paxosctl.text(f"-b -t {REQUEST_S} learn kv --from {first} --count {count}")
        if len(lines := text.splitlines()) != count:
            raise Failure("durability", f"{node} lacks slots {first} to {last}: {text[-200:]}")
        group.load.log.observe(node.host, first, lines)
    group.load.log.verify()
