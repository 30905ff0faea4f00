# SPDX-License-Identifier: GPL-2.0
"""What a user can observe on one host: its claims of health, and whether requests complete.

A function that sends requests returns None, or the first error.
"""

import contextlib
import functools
import json

import invariants
from library import write_ballast
from report import Failure

REQUEST_S = 4
LARGE = 4000  # bytes: several datagrams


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
        return load.tables.use(host, REQUEST_S)
    if group.with_locks:
        return load.lock(host, host.paxosctl, REQUEST_S) or command(node, "locks kv")
    for size in (0, LARGE):
        if error := load.propose(host, host.paxosctl, load.new_value(size), f"-t {REQUEST_S}"):
            return f"a {'large' if size else 'small'} write: {error}"
    return command(node, "barrier kv")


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
    return command(node, f"propose kv --lines --file {file_of_values(count, size)}")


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
