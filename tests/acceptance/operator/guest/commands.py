# SPDX-License-Identifier: GPL-2.0
"""A command seed: run a group with create, join, key rotate, resize, backup and recover.

The operator edits no file. Half of the commands are killed at a random step, and repeated.
"""

import contextlib
import json
import os
import signal
import time

import advice
import invariants
import library
import oracle
import procedures
import service
from group import Group
from report import Failure, attempts, transcript

KINDS = {"log": "raw", "Redis": "redis --gid 100", "libpaxos": "libpaxos --gid 100",
         "locks": "locks", "machine": "machine"}
COMMAND_S = 90
BACKUP = "/tmp/backup.img"


class ManagedGroup(Group):
    """Only paxosctl writes the files, so a node's `config` is just the operator's expectation."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.used_ids = set()

    def write_file(self, node, config=None):
        raise Failure("procedure", f"the file of {node} needs an edit")

    def expect(self, node):
        node.files = [self.config_for(node)]
        node.config = node.files[-1]

    def erase(self, node):
        super().erase(node)
        for entry in os.scandir(node.host.home):
            if entry.name.startswith(("kv.conf", "kv.key")):
                os.unlink(entry)
        if self.with_machine:
            with self.load.paused():
                self.load.tables.reload()


# Running a command

def run_once(group, node, command, kill_at, meanwhile):
    """Return the command's result, or None if it was killed."""
    transcript.note(f"{node}: paxosctl {command}")
    group.load.wake()
    with node.host.paxosctl.spawn(command, kill_at) as process:
        for _ in attempts(COMMAND_S):
            if process.poll() is not None:
                break
            meanwhile()
        else:
            process.kill()
            raise Failure("procedure", f"{node}: paxosctl {command} hangs")
        output = process.stdout.read().decode().strip()
    transcript.note(f"{node}: exit {process.returncode}: {output}")
    if kill_at and process.returncode == -signal.SIGKILL:
        return None
    if process.returncode:
        raise Failure("procedure", f"{node}: paxosctl {command}: {output}")
    return json.loads(output.rpartition("\n")[2])


def carry_out(group, node, command, meanwhile=lambda: None):
    kill_at = group.rng.choice([None, group.rng.randint(1, 7)])
    return (run_once(group, node, command, kill_at, meanwhile) or
            run_once(group, node, command, None, meanwhile))


def require_unchanged(group, node, command):
    if (result := group.must(node, command))["changed"]:
        raise Failure("procedure", f"{node}: repeating '{command}' took steps {result['steps']}")


def options_of(group, node):
    return f"--for {KINDS[group.application]} --device {node.host.device}"


def creation(group, node):
    hosts = " ".join(voter.host.ip_address for voter in group.voters)
    return f"create kv {hosts} {options_of(group, node)}" + "".join(
        f" --tie-breaker {voter.host.ip_address}" for voter in group.voters if not voter.serves)


def enroll(group, node, command):
    """Run create or join on a blank host, and start the application as soon as that is possible."""
    def attend():
        if status := node.host.status():
            group.supervise(node)
            if status["state"] == "snapshot-needed" and group.application == "log":
                advice.follow(group, node)

    result = carry_out(group, node, command, attend)
    if result["node"] in group.used_ids:
        raise Failure("procedure", f"{node} got the used id {result['node']}")
    node.id, group.cluster = result["node"], result["cluster"]
    group.used_ids.add(node.id)
    group.expect(node)
    group.supervise(node)
    require_unchanged(group, node, command)


def blank_host(group, serves=True, host=None):
    node = group.new_node()
    node.host, node.serves = host or node.host, serves
    node.host.install_key(group.key, "kv.key")
    return node


def join(group, serves=True, options=""):
    member, node = group.pick(), blank_host(group, serves)
    enroll(group, node, f"join kv {member.host.ip_address} {options_of(group, node)} {options}" +
           " --tie-breaker" * (not serves))
    group.voters.append(node)


def lose(group, node):
    group.stop(node)
    group.voters.remove(node)
    group.erase(node)


# The steps

def create(group):
    group.create_voters(3)
    first, *others = group.voters
    enroll(group, first, creation(group, first))
    with open(f"{first.host.home}/kv.key") as key, open(group.key, "w") as copy:
        copy.write(key.read())
    for node in group.rng.sample(others, len(others)):
        node.host.install_key(group.key, "kv.key")
        enroll(group, node, creation(group, node))


def add_and_remove(group):
    old = group.rng.choice(service.servers(group))
    join(group)
    check(group)
    group.must(group.pick(old), f"member remove kv {old.id}")
    lose(group, old)


def replace_dead_host(group):
    old = group.pick()
    group.stop(old)
    join(group, old.serves, f"--replace {group.rng.choice([old.id, old.host.ip_address])}")
    lose(group, old)


def rebuild_host(group):
    old = group.pick()
    lose(group, old)
    node = blank_host(group, old.serves, old.host)
    group.voters.append(node)
    enroll(group, node, creation(group, node))


def rotate_key(group):
    """In half of the seeds, one host is down until the others have run the command."""
    group.next_key, nodes = group.new_key(), group.rng.sample(group.voters, len(group.voters))
    if group.rng.random() < 0.5:
        group.stop(nodes[-1])
    for node in nodes:
        if not node.config:
            group.start(node)
        carry_out(group, node, f"-t 0.2 key rotate kv {group.next_key}")

    def pending():
        for node in nodes:
            if os.path.exists(f"{node.host.home}/kv.key.rotating"):
                return f"{node} is still rotating"
        return None

    oracle.eventually("progress", "after the last key rotate", pending)
    group.key, group.next_key = group.next_key, None
    for node in nodes:
        group.expect(node)
        require_unchanged(group, node, f"key rotate kv {group.key}")


def resize(group):
    """Move two journals to files, and grow one of those."""
    first, second = group.rng.sample(group.voters, 2)
    for node, size in ((first, 17), (second, 18), (first, 34)):
        command = f"resize kv {node.host.journal_file} --size {size}M"
        with group.without_lock_requests():
            carry_out(group, node, command)
        require_unchanged(group, node, command)
        check(group)


def start_anew(group, survivor, command):
    """Recover the group on one host, and let two blank ones join it."""
    with group.load.paused():
        group.cluster = carry_out(group, survivor, command)["cluster"]
    group.expect(survivor)
    survivor.id = survivor.host.status()["node"]
    group.supervise(survivor)
    require_unchanged(group, survivor, command)
    check(group)
    join(group)
    join(group, not group.tie_breakers)


@contextlib.contextmanager
def no_clients(group):
    group.closed = True
    with group.load.paused():
        pass  # the requests in flight have ended
    if group.with_machine:
        check(group)
    yield
    group.closed = False


def recover(group):
    """The survivor has every acknowledged value, so the checks allow no loss."""
    survivor = group.rng.choice(service.servers(group))
    with no_clients(group):
        slot = group.must(survivor, "barrier kv")["slot"]
        oracle.eventually("progress", f"after a barrier on {survivor}", lambda: (
            survivor.host.status()["durable"] < slot and f"slot {slot} is not durable"))
        for node in [node for node in group.voters if node is not survivor]:
            lose(group, node)
    if program := group.program(survivor):
        program.kill()
    start_anew(group, survivor, "recover kv --force")


def restore(group):
    """Lose every disk, and restore one host's backup on another. Later values may be lost."""
    source, survivor = group.rng.sample(group.voters, 2)
    with contextlib.suppress(FileNotFoundError):
        os.unlink(BACKUP)
    with no_clients(group) if group.with_machine else contextlib.nullcontext():
        acknowledged = group.load.log.last_acknowledged()
        slot = carry_out(group, source, f"backup kv {BACKUP}")["slot"]
        time.sleep(1)
        group.stop(survivor)
        for node in [node for node in group.voters if node is not survivor]:
            lose(group, node)
    with group.load.paused():
        group.load.log.salvage(max(slot, acknowledged))
        if group.with_machine:
            group.load.tables.reload()
    survivor.host.erase_disk()
    start_anew(group, survivor, f"recover kv {BACKUP} --force")


STEPS = [add_and_remove, replace_dead_host, rebuild_host, rotate_key, resize, recover]


def trim(group):
    """Make the next new host need a snapshot."""
    if group.with_library:
        library.save(group)
    elif group.application == "log":
        procedures.trim(group)
    elif group.with_redis:
        for node in service.servers(group):
            service.save(group, node)
        time.sleep(0.6)  # Redis trims from a timer


def check(group):
    for node in group.running():
        group.supervise(node)
    oracle.require_each(group, service.servers(group), "progress", "without a fault")
    if group.application == "log":
        invariants.check_logs(group)


class Commands:
    """Takes every step once, in a random order."""

    def __init__(self, hosts, seed):
        application = list(KINDS)[seed % len(KINDS)]
        tie_breaker = application in ("Redis", "libpaxos") and seed // len(KINDS) % 2 == 1
        self.group = ManagedGroup(hosts, seed, application, tie_breaker)
        self.title = f"seed {seed}, {application}" + ", tie-breaker" * tie_breaker

    def run(self, tally):
        group = self.group
        steps = STEPS + [restore] * (group.application in ("log", "machine"))
        if group.with_machine:
            group.load.tables.reload()
        for step in [create, *group.rng.sample(steps, len(steps)), procedures.reboot_all]:
            transcript.step(step.__name__)
            tally[step.__name__] += 1
            step(group)
            check(group)
            advice.restore_health(group)
            for node in group.voters:
                group.must(node, "config diff kv")
            if group.rng.random() < 0.4:
                trim(group)
