# SPDX-License-Identifier: GPL-2.0
"""The checks for durability, agreement and progress. The fourth invariant is in advice.py."""

import advice
from report import Failure, attempts

READ_LIST = """EVAL_RO "return table.concat(redis.call('lrange', KEYS[1], 0, -1), ' ')" 1 list"""


def check(group):
    check_logs(group)
    check_progress(group)


def check_logs(group):
    """Compare the log of every working node with the ledger, whoever started the node."""
    statuses = {node: node.host.status() for node in group.running()}
    working = {node: status for node, status in statuses.items()
               if status["state"] == "ok" and status["cluster"] == group.cluster}
    for node, status in statuses.items():
        advice.review(group, node, status)
    for node, status in working.items():
        read_log(group, node, status)
    group.load.log.verify()
    # An application trims the log by itself. Its data is checked instead.
    if not group.with_redis and not group.with_library and working:
        check_trimming(group, working)


def read_log(group, node, status):
    if group.with_library:  # its logs hold megabytes, which are slow to read
        return
    for _ in attempts():
        first, last = max(node.read + 1, status["first"]), status["delivered"]
        if first > last:
            return
        count = last - first + 1
        lines = node.host.paxosctl.text(f"-b learn kv --from {first} --count {count}").split("\n")
        if len(lines) == count and lines[-1] and not lines[-1].startswith("paxosctl: "):
            group.load.log.observe(node.host, first, lines)
            node.read = last
            return
        status = node.host.status()  # a trim may have overtaken the read
    raise Failure("durability", f"{node} cannot read slots {first} to {last}: {lines[-1]}")


def check_trimming(group, statuses):
    """A value is also lost if it is trimmed without the operator's permission."""
    newest = max(group.load.log.last_acknowledged(),
                 *(status["chosen"] for status in statuses.values()))
    for retain in filter(None, group.retained):
        group.expendable = max(group.expendable, newest - retain)
    group.retained = {node.config.retain for node in group.running()}
    for node, status in statuses.items():
        limit = group.expendable if node.claim is None else min(group.expendable, node.claim)
        if status["first"] - 1 > limit:
            raise Failure("durability", f"{node} trimmed through slot {status['first'] - 1}, "
                          f"but only slots through {limit} may be trimmed")


def awaits_application(group, node):
    """Is the node waiting for a snapshot that, as documented, the operator must install?"""
    automatic = (group.with_redis or group.with_library or
                 (node.config.retain and node.claim is None))
    return not automatic and node.host.status()["state"] == "snapshot-needed"


def check_progress(group):
    """If the connected voters are a majority, each of them commits without the operator's help."""
    nodes, done = group.connected(), []
    for _ in attempts():
        if not group.is_majority(len(nodes)):
            return
        errors = {node: commit(group, node) for node in nodes if node not in done}
        done += [node for node, error in errors.items() if not error]
        nodes = [node for node in nodes if node in done or not awaits_application(group, node)]
        if len(done) == len(nodes):
            return
    raise Failure("progress", f"{len(nodes)} of {len(group.voters)} voters are connected, but " +
                  "; ".join(f"{node} fails: {error}" for node, error in errors.items() if error))


def commit(group, node):
    """Write through a node and check its data. Return None, or the error of the write."""
    load, host = group.load, node.host
    group.supervise(node)
    # A new value must follow all acknowledged ones. If those were lost, it takes the position
    # of one of them, or the node ends up with a shorter sequence.
    expected = load.log.last_acknowledged()
    if error := load.propose(host, host.paxosctl, load.new_value(), "-t 2"):
        return error
    read_log(group, node, status := host.status())
    require_length(load.log, node, status["delivered"], expected)
    if group.with_library and node.serves:
        return load.count(host, 2) or check_counts(load.list, node)
    if group.with_redis:
        return load.append(host, 2) or check_list(load.list, node)
    return None


def check_list(ledger, node, timeout_s=2):
    """Each acknowledged value is in the Redis list. Return None, or the error of the read."""
    expected = ledger.last_acknowledged()
    try:
        elements = node.host.redis.call(READ_LIST, timeout_s).split()
    except OSError as error:
        return f"Redis: {error}"
    ledger.observe(node.host, 1, elements)
    require_length(ledger, node, len(elements), expected)
    return None


def check_counts(ledger, node, timeout_s=2):
    """Each acknowledged value was counted once. Return None, or the error of the read."""
    acknowledged = list(ledger.acknowledged)
    try:
        dump, = node.host.kv.call("DUMP", timeout_s=timeout_s)
    except OSError as error:
        return f"kv: {error}"
    counts = dict(line.split()[1:] for line in dump.splitlines())
    counts.pop("ballast", None)
    total = int(counts.pop("n", 0))
    if lost := [value for _, value, _, _ in acknowledged if value not in counts]:
        raise Failure("durability", f"{node} lacks the acknowledged '{lost[0]}'")
    if set(counts.values()) != {"1"} or total != len(counts):
        raise Failure("durability", f"{node} has counted {total} for {len(counts)} values")
    ledger.verify()
    return None


def require_length(ledger, node, length, expected):
    ledger.verify()
    if length < expected:
        raise Failure("durability", f"{ledger.unit} {expected} was acknowledged, but the last "
                      f"one of {node} is {length}")
