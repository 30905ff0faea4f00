# SPDX-License-Identifier: GPL-2.0
"""Compare what the product claims with what it then does.

No check knows which fault was injected. The checks that require a host to work know only which
hosts and links were left intact.
"""

import contextlib
import itertools
import json
import time

import advice
import service
import table
from library import JOURNAL_BYTES
from paxosctl import EXIT_TIMEOUT
from report import Failure, attempts, transcript

BATCH = (8, 16000)  # the number and size of the values that measure the rate
STALE_S = 4  # a ready machine "lags by a few election timeouts at most"


def eventually(invariant, context, attempt):
    """Repeat `attempt` until it returns no error."""
    for _ in attempts():
        if not (error := attempt()):
            return
        transcript.note(error)
    raise Failure(invariant, f"{context}: {error}")


def require_each(group, nodes, invariant, context):
    for node in nodes:
        eventually(invariant, f"{context}, {node} does not serve",
                   lambda node=node: service.use(group, node))


def require_any(group, invariant, context):
    def attempt():
        errors = []
        for node in sorted(service.servers(group), key=lambda node: not is_untouched(group, node)):
            if not (error := service.use(group, node)):
                return None
            errors.append(f"{node}: {error}")
        return "; ".join(errors) or "no server is left"

    eventually(invariant, f"{context}, no host serves", attempt)


# The hosts that are expected to work

def is_untouched(group, node):
    return (not node.harmed and node.claim is None and
            not any(node.host in link for link in group.network.faults))


def is_intact(group, node):
    if not node.config or node.harmed in ("disk", "journal"):
        return False
    if (node.harmed == "program" or node.claim is not None or
            (not node.serves and group.refuses_single_copy())):  # it may be unable to trim its log
        status = node.host.status()
        return status["disk"]["room"] == "ok" and not status["snapshot_needed"]
    return True


def healthy_majority(group):
    """Return the voters of all majorities that have a server, and intact nodes and mutual links.

    Include the intact learners that have intact links to such a majority.
    """
    voters, learners = ([node for node in nodes if is_intact(group, node)]
                        for nodes in (group.voters, group.learners))
    found = set()
    for nodes in itertools.combinations(voters, len(group.voters) // 2 + 1):
        if any(node.serves for node in nodes) and group.network.is_intact(nodes):
            found.update(nodes, (one for one in learners if group.network.is_intact([one, *nodes])))
    return [node for node in group.nodes if node in found]


def healthy_servers(group):
    return [node for node in healthy_majority(group) if node.serves and node.harmed != "program"]


# Checks that only observe

def complaint(group):
    """Return the first host's reason for not calling the group fully healthy, or None."""
    # A program's only server is documented to make a group of several voters degraded.
    first, *others = service.servers(group)
    alone = group.program(first) and group.tie_breakers and not others
    for node in group.nodes:
        check = json.loads(node.host.paxosctl.run("status kv --check --strict").text)
        if (not check["healthy"] or (check["degraded"] and not alone) or
                check["tolerance"] != group.tolerance()):
            return f"{node} reports: {node.host.paxosctl.text('status kv --check --strict')}"
    return None


def check_faultless(group):
    if error := complaint(group):
        raise Failure("no fault", error)


def check_latency(group):
    """Without a fault, a read does not wait for distant hosts that it does not need."""
    leader = advice.find_node(group, group.nodes[0].host.status()["leader"])
    trips_ms = {node: group.network.round_trip_ms(node.host, leader.host) for node in group.nodes}
    quorum_ms = sorted(map(trips_ms.get, group.voters))[len(group.voters) // 2]

    def attempt(node):
        start, limit_ms = time.monotonic(), 30 + 4 * (trips_ms[node] + quorum_ms)
        error = service.command(node, "barrier kv")
        took_ms = 1000 * (time.monotonic() - start)
        return error or (took_ms > limit_ms and
                         f"a barrier takes {took_ms:.0f} ms, and the limit is {limit_ms} ms")

    for node in group.nodes:
        eventually("latency", node, lambda node=node: attempt(node))


def check_quiet(group):
    """After a quiet minute, a write does not reveal that a node was unable to vote."""
    able = [node for node in group.running() if node.host.status()["can_vote"]]
    if able:
        service.use_log(group, able[0])
        time.sleep(service.REQUEST_S)
    for node in able:
        if not (status := node.host.status())["can_vote"]:
            raise Failure("health", f"after a quiet minute, {node} needed a write to find out: "
                          f"{status.get('reason')}")


@contextlib.contextmanager
def watching_readiness(group):
    """After the body, no machine may be ready while it lacks an old update."""
    expected = dict(group.load.tables.acknowledged)
    time.sleep(STALE_S)
    yield
    nodes, end = group.running(), time.monotonic() + 3
    while nodes and time.monotonic() < end:
        for node in list(nodes):
            if not table.lacks(found := group.load.tables.read(node.host), expected):
                nodes.remove(node)
            elif found["ready"] == "1":
                raise Failure("ready", f"{expected} were acknowledged {STALE_S} s ago, "
                              f"but {node} has {found}")
        time.sleep(0.1)


def check_health(group):
    """Return the servers that claim health, all of which have been seen to work."""
    working = []
    for node in group.running():
        health = service.health(group, node)
        claims = {name for name in health if health[name]}
        transcript.note(f"{node} claims health through {sorted(claims)}")
        if claims and keeps_claims(group, node, claims) and node.serves:
            working.append(node)
        check_false_alarm(group, node, health)
    return working


def keeps_claims(group, node, claims):
    """A host may learn of its fault from a request, but must then stop claiming health."""
    # Without --strict, the check is documented to pass beside a program that is shown as stopped.
    log_only = (claims <= {"status --check", "paxos_healthy", "paxos_can_serve"} and
                service.conditions(node.host.status()).get(node.id) == "stopped")
    for _ in range(2):
        if not (error := (service.use_log if log_only else service.use)(group, node)):
            return not log_only
        transcript.note(f"{node}: {error}")
        claims = set(filter(service.health(group, node).get, claims))
        if not claims:
            return False
    raise Failure("health", f"{node} passes {', '.join(sorted(claims))}, but fails: {error}")


def check_false_alarm(group, node, health):
    program = group.program(node)
    if program and program.is_running() and node in healthy_majority(group):
        if service.conditions(node.host.status()).get(node.id) == "failed":
            raise Failure("alarm", f"the program of {node} runs, but is shown as failed")
    # The node's own check also reports what merely needs attention, such as a bad link.
    alarms = {name for name in health if not health[name]} - {"status --strict"}
    if alarms and not (is_untouched(group, node) and node in healthy_servers(group)):
        alarms -= {"status --check", "paxos_healthy"}
    if alarms and node in healthy_servers(group) and not service.use(group, node):
        time.sleep(1)
        if alarms := sorted(itertools.filterfalse(service.health(group, node).get, alarms)):
            raise Failure("alarm", f"{node} serves, but fails {', '.join(alarms)}")


def check_rate(group):
    """Nodes of a healthy majority soon commit two batches in a row within the limit."""
    positions_ms, nodes = group.network.hosts.values(), healthy_majority(group)
    disk_ms = max(node.host.disk.normal_ms for node in group.nodes)
    limit_s = 0.2 + 6 * (max(positions_ms) - min(positions_ms) + disk_ms) / 1000
    for node in group.rng.sample(nodes, min(len(nodes), 3)):
        fast, end = 0, time.monotonic() + 15
        while fast < 2:
            start = time.monotonic()
            error = service.write_batch(group, node, *BATCH)
            took_s = time.monotonic() - start
            outcome = error or f"a batch takes {took_s:.2f} s, and the limit is {limit_s:.2f} s"
            transcript.note(f"{node}: {outcome}")
            fast = 0 if error or took_s > limit_s else fast + 1
            if not fast and start > end:
                raise Failure("progress" if error else "rate",
                              f"{node} is part of a healthy majority, but {outcome}")
            if error:
                time.sleep(0.5)


def check_share(group, disturb, period_s, periods):
    """Call `disturb` once in each period. A client of another host must keep most of its rate."""
    nodes = healthy_servers(group)[:1]
    if not all(is_untouched(group, node) for node in group.running()):
        nodes = []  # another fault could change the rate

    def rate(action, count):
        done = took_s = 0
        for _ in range(count):
            action()
            start = time.monotonic()
            while time.monotonic() < start + period_s:
                done += sum(not service.write(group, node) for node in nodes)
                time.sleep(0.5)
            took_s += time.monotonic() - start
        return done / took_s

    require_each(group, nodes, "progress", "in a healthy majority")
    normal, disturbed = rate(lambda: None, 1), rate(disturb, periods)
    transcript.note(outcome := f"{disturbed:.2f} writes a second, after {normal:.2f} before")
    if disturbed < 0.7 * normal:
        raise Failure("share", f"{nodes[0]} completes {outcome}")


def check_trims(group):
    for node in group.running():
        if node.claim is not None and (first := node.host.status()["first"]) > node.claim + 1:
            raise Failure("durability", f"{node} trimmed through slot {first - 1}, although the "
                          f"slots after {node.claim} are claimed")
        if not node.serves and group.program(node):
            check_second_copy(group, node)


def last_slot(group, node):
    if node.config:
        return node.host.status()["durable"]
    slots = group.must(node, f"inspect {node.host.device}")["journal"]["slots"]
    return max(slots["last"], slots["trimmed"])


def check_second_copy(group, tie_breaker):
    status = tie_breaker.host.status()
    last, declared = status["first"] - 1, status.get("single_copy")
    servers = [node for node in group.nodes if node.serves]
    if not last or len(servers) < 2:
        return
    needed = max(2, min((len(group.voters) + 1) // 2, len(servers)))
    first = 1 + sorted(last_slot(group, node) for node in servers)[-needed]
    loss = f"{tie_breaker} trimmed slots {first} to {last}, which fewer than {needed} servers have"
    if first > last:
        return
    if group.refuses_single_copy():
        raise Failure("durability", f"{loss}, despite single-copy = refuse")
    if not declared or declared["first"] > first or declared["last"] < last:
        raise Failure("durability", f"{loss}, but its single_copy is {declared}")
    if status["disk"]["used"] < JOURNAL_BYTES // 2:
        raise Failure("durability", f"{loss}, but uses only {status['disk']['used']} bytes")


def observe(group):
    """Run the checks above. Return the servers that work."""
    check_trims(group)
    working = check_health(group)
    others = [node for node in healthy_servers(group) if node not in working]
    require_each(group, others, "progress", "in a healthy majority")
    check_rate(group)
    return working + others


# Checks that act on a claim

def check_command(group, node, command):
    """Return whether the command timed out, so that it may still take effect."""
    worked = healthy_servers(group)
    code = group.attempt(node, f"-t {service.REQUEST_S} {command}").code
    time.sleep(1)
    removed = group.retire_removed()
    if worked and (not code or removed):
        require_any(group, "command", f"after {node} accepted '{command}'")
    return code == EXIT_TIMEOUT


def check_reboot(group, node, working):
    """Reboot the node if it is called safe to stop. Return whether it was."""
    if group.attempt(node, "-t 2 wait kv safe-to-stop").code:
        return False
    context = f"after {node} was safe to stop"
    node.host.disk.repair()  # nobody expects a node to start from a broken disk
    group.stop(node)
    if working:
        require_any(group, "safe-to-stop", context)
    if not group.start(node, may_fail=True):
        raise Failure("safe-to-stop", f"{context}, it does not start")
    # A node behind bad links is not expected to catch up in time.
    if node in healthy_servers(group) or (node in working and not group.network.faults):
        require_each(group, [node], "safe-to-stop", f"{context} and has restarted")
    return True


def check_advice(group):
    followed = [node for node in group.running() if advice.follow(group, node)]
    if followed:
        require_each(group, healthy_servers(group), "advice", "after the advice was followed")


def tolerance(group, changing):
    """Return how many hosts may be destroyed, if all others are then repaired.

    That is the highest tolerance that any host reports. Hosts that are merely out of order do not
    reduce it, unless a tie-breaker reports too few copies or the membership may be `changing`.
    """
    statuses = [node.host.status() for node in group.running()]
    reported = {status["node"]: status["tolerance"] for status in statuses}
    transcript.note(f"tolerance by node: {reported}")
    lost = sum(node.harmed in ("journal", "program") for node in group.nodes)
    warned = changing or any(status.get("single_copy") for status in statuses)
    return max(0, 0 if warned else group.tolerance() - lost, *reported.values())


def by_importance(group):
    """Sort the hosts: the longest logs first, then servers, voters, intact hosts and the leader."""
    statuses = [node.host.status() for node in group.running()]
    newest = max((status["chosen"] for status in statuses), default=0)
    leaders = {status["leader"] for status in statuses}
    time.sleep(0.5)  # all hosts that keep up get that slot
    slots = {node.id: min(node.host.status()["chosen"], newest) for node in group.running()}
    return sorted(group.nodes, reverse=True, key=lambda node: (
        slots.get(node.id, 0), node.serves, node in group.voters, not node.harmed,
        node.id in leaders))


def check_data(group, context):
    """After the repairs, each server that has its journal has every acknowledged value."""
    require_any(group, "durability", context)
    group.retire_removed()
    nodes = [node for node in service.servers(group) if node.harmed != "journal"]
    require_each(group, nodes, "durability", context)
    if group.application == "log":
        service.read_back(group, node := group.rng.choice(nodes))
        with group.load.paused():
            group.load.streams.verify(group, node)
    group.load.log.verify()
