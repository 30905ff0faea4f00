# SPDX-License-Identifier: GPL-2.0
"""Administrative procedures, carried out correctly on the nodes that are connected."""

import time

import advice
import invariants
from report import Failure, transcript

RETAIN = 200


def bootstrap(group, size):
    group.create_voters(size)
    for node in group.voters:
        group.write_file(node)
        group.start(node, "init")


def add_learner(group, member):
    node = group.new_node()
    group.write_file(node)
    group.start(node, "init --join")
    group.must(member, f"member add kv {node.id} {node.host.address}")
    advice.catch_up(group, node)
    return node


def grow(group):
    """Add voters until their number is odd."""
    for _ in range(1 + len(group.voters) % 2):
        member = group.pick()
        node = add_learner(group, member)
        group.must(member, f"member promote kv {node.id}")
        group.voters.append(node)


def shrink(group):
    node = group.rng.choice(group.voters)
    group.must(group.pick(node), f"member remove kv {node.id}")
    group.voters.remove(node)


def replace(group):
    old, member = group.rng.choice(group.voters), group.pick()
    new = add_learner(group, member)
    group.must(member, f"member replace kv {old.id} {new.id}")
    group.voters[group.voters.index(old)] = new


def move(group):
    """Give a host a new address. Half of the time, leave `member move` to the advice."""
    node = group.pick()
    group.stop(node)
    node.host.renumber(node.host.subnet + 1)
    group.write_file(node)
    group.start(node)
    others = len(group.connected()) - 1
    if group.rng.random() < 0.5 and group.is_majority(others):
        group.must(group.pick(node), f"member move kv {node.id} {node.host.address}")
    else:
        node.mistake = True


def toggle_retain(group):
    group.retain = None if group.retain else RETAIN
    group.distribute(group.connected())
    invariants.check_logs(group)
    burst(group)


def burst(group):
    group.load.burst(group.pick().host)


def trim(group):
    """Take a snapshot of the application, and trim the log that the snapshot covers."""
    if group.with_redis:
        for node in group.connected():
            transcript.note(f"{node}: SAVE")
            try:
                node.host.redis.save()
            except OSError as error:
                raise Failure("procedure", f"{node}: SAVE: {error}") from error
        time.sleep(0.6)  # Redis trims from a timer
        return
    node = group.pick()
    slot = node.host.status()["durable"] or 1  # 0 just after the bootstrap
    group.expendable = max(group.expendable, slot)
    advice.advance_claim(group, node, slot)
    group.must(node, f"trim kv {slot} --all")


def toggle_claim(group):
    node = group.pick()
    status = node.host.status()
    if "claims" not in status:
        transcript.note("this version has no claims")
    elif node.claim is None:
        node.claim = status["delivered"]
        group.must(node, f"claim set kv app {node.claim}")
    else:
        node.claim = None
        group.must(node, "claim del kv app")
    (burst if group.retain else trim)(group)


def rotate_key(group):
    """Rotate the key, either with the `key` commands or by reloading the file three times."""
    old, new, nodes = group.key, group.new_key(), group.connected()
    if group.rng.random() < 0.5:
        for group.key, group.next_key in ((old, new), (new, old), (new, None)):
            group.distribute(nodes)
        return
    for node in nodes:
        group.must(node, f"key add kv {new}")
    status = nodes[0].host.status()
    for command in (f"key use kv {status['other_key']}", f"key drop kv {status['key']}"):
        for node in nodes:
            group.must(node, command)
    group.key = new
    group.distribute(nodes)


def transfer_leadership(group):
    group.must(group.pick(), f"leader transfer kv {group.pick().id}")


def rolling_reboot(group):
    for node in group.connected():
        if "safe_to_stop" in node.host.status() and group.is_majority(len(group.connected()) - 1):
            group.must(node, "wait kv safe-to-stop")
        group.stop(node)
        invariants.check_progress(group)
        group.start(node)


def reboot_all(group):
    nodes = group.connected()
    for node in nodes:
        group.stop(node)
    for node in group.rng.sample(nodes, len(nodes)):
        group.start(node)


def salvage(group):
    """Lose every connected node but one, which lacks the newest values, and rebuild from it."""
    survivor = group.pick()
    survivor.host.plug(False)
    invariants.check(group)
    with group.load.paused():
        for node in group.connected():
            group.erase(node)
        delivered = survivor.host.status()["delivered"]
        group.stop(survivor)
        declared = group.must(survivor, f"salvage {survivor.host.device} --force")
        transcript.note(f"delivered through {delivered}; salvage declares {declared}")
        # The commit index on disk may lag. Delivered values that are on the disk must survive too.
        through = max(declared["chosen"], min(declared["last"], delivered))
        group.load.log.salvage(through)
        group.load.list.salvage(through)
    group.cluster, group.voters, survivor.files = declared["cluster"], [survivor], []
    survivor.host.plug(True)
    group.write_file(survivor)
    group.start(survivor)
