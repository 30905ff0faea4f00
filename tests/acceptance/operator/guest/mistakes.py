# SPDX-License-Identifier: GPL-2.0
"""Plausible mistakes and accidents. A mistaken command may be refused, but must do no harm."""

import time

import invariants
from host import ELECTION_S
from report import Failure, transcript

UNNOTICED_S = 3 * ELECTION_S  # until the operator looks at the result


def initialize_anyway(group, node, command):
    if not any(group.start(node, command + force, may_fail=True) for force in ("", " --force")):
        raise Failure("procedure", f"{node}: {command} --force did not start the node")


def blank_disk(group):
    """Replace a disk and run `init` under the old id, perhaps with the original list of peers."""
    node = group.rng.choice([group.connected()[0], group.pick()])
    group.stop(node)
    transcript.note(f"{node} gets a blank disk")
    node.host.erase_disk()
    node.mistake, node.claim = True, None
    if group.rng.random() < 0.5:
        node.host.reinstall()
    if group.rng.random() < 0.7:
        peers = node.files[0].peers | {node.id: node.host.address}
        group.write_file(node, group.config_for(node)._replace(peers=peers))
    command = group.rng.choice(["init", "init", "init --join"])
    initialize_anyway(group, node, command)
    time.sleep(UNNOTICED_S)


def forget_join(group):
    """Initialize a new host without --join, and try to add it."""
    node = group.new_node()
    node.mistake = True
    group.write_file(node)
    initialize_anyway(group, node, "init")
    group.attempt(group.pick(), f"-t 3 member add kv {node.id} {node.host.address}")
    time.sleep(UNNOTICED_S)


def settings(node):
    status = node.host.status()
    return (status["key"], status["other_key"], status["retain"],
            {peer["id"]: peer["address"] for peer in status["peers"] if peer["member"]})


def restore_old_file(group):
    node = group.pick()
    old = [config for config in node.files if config != node.config] or node.files
    group.write_file(node, old[int(group.rng.random() * len(old))])
    return node


def reload_stale_file(group):
    node = restore_old_file(group)
    before = settings(node)
    if not group.apply_file(node, "up --reload", may_fail=True) and settings(node) != before:
        raise Failure("procedure", f"a failed reload changed {node} from {before} "
                      f"to {settings(node)}")


def boot_stale_file(group):
    node = restore_old_file(group)
    group.stop(node)
    if not group.start(node, may_fail=True):
        group.write_file(node)
        group.start(node)


def boot_stale_disk(group):
    """Start once from an old copy of the disk, and then from the correct disk."""
    node = group.pick()
    group.stop(node)
    with node.host.copy_disk() as stale:
        group.start(node)
        invariants.check_progress(group)
        time.sleep(0.5)
        group.stop(node)
        current = node.host.copy_disk()
        transcript.note(f"{node} gets an old copy of its disk")
        node.host.restore_disk(stale)
    node.mistake = True
    group.start(node)
    time.sleep(UNNOTICED_S)
    invariants.check(group)
    group.stop(node)
    with current:
        transcript.note(f"{node} gets its correct disk back")
        node.host.restore_disk(current)
    node.mistake = False
    group.start(node)


def one_way_firewall(group):
    """Drop the packets from a follower to the leader. The other nodes still reach both."""
    leader = group.pick()
    group.must(leader, f"leader transfer kv {leader.id}")
    follower = group.pick(leader)
    follower.host.block(leader.host)
    invariants.check(group)
    follower.host.unblock()
