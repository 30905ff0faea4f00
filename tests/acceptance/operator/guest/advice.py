# SPDX-License-Identifier: GPL-2.0
"""The fourth invariant: following the advice of `paxosctl status` leads to a healthy group.

Nothing is repaired here unless `status` says so. The operator only fills in the
placeholders, and decides conditions such as "if it has moved" from its own record.
In a fault seed or a group with libpaxos, advice that is not listed here is a failure.
"""

import itertools
import os
import re
import signal
import subprocess
import time

from host import ELECTION_S
from report import Failure, attempts, transcript

PATIENCE_S = 2 * ELECTION_S  # let elections finish before acting on advice


def find_node(group, node_id):
    return next((node for node in group.running() if node.id == int(node_id)), None)


def advance_claim(group, node, slot):
    """The application has a snapshot through `slot`, so it moves its claim there."""
    if node.claim is not None:
        node.claim = slot
        group.must(node, f"claim set kv app {slot}")


def confirming(group, node, command, kill_at=None):
    """Run a command that is meant to erase the disk, and add --force if it asks for that."""
    for line in command, f"{command} --force":
        process = node.host.paxosctl.spawn(line, kill_at)
        text = process.communicate()[0].decode()
        transcript.note(f"{node}: paxosctl {line}: exit {process.returncode}: {text}")
        if process.returncode in (0, -signal.SIGKILL):
            return
        if "--force" not in text:
            break
    raise Failure("advice", f"{node} advises a command that fails: {command}: {text}")


def run_join(group, node, command):
    """The command is interrupted while the operator starts the program or installs a snapshot."""
    confirming(group, node, command, kill_at="catch-up")
    node.id, node.config = node.host.status()["node"], node.files[-1]
    group.ids = itertools.count(max(next(group.ids), node.id + 1))
    catch_up(group, node)
    group.must(node, command)
    if node not in group.voters:
        group.voters.append(node)
    node.files = []
    group.distribute([node])


# Each function below receives the node that printed a command, its status, and the match.
# It returns whether it acted.

def rejoin(group, node, status, match):
    """Format the disk to join, and run the membership commands that the advice names."""
    members = [other for other in group.connected() if other is not node]
    if not members:
        raise Failure("advice", f"{node} advises formatting the only copy of the log")
    if any(not member.host.status()["healthy"] for member in members):
        return False
    group.stop(node)
    if "NEW" in " ".join(status["advice"]):
        node.id = next(group.ids)
    node.files, node.claim = [], None
    group.write_file(node)

    def fill(command):
        return command.replace("NEW", str(node.id)).replace("ADDRESS", node.host.address)

    if "DEVICE" in match[1]:
        node.host.erase_disk()  # stands for installing a second, blank disk
    command = fill(match[1]).replace("DEVICE", node.host.device)
    if command.startswith("join"):
        run_join(group, node, command.replace("OTHER_HOST", members[0].host.address))
    elif command.startswith("init"):
        group.start(node, "init --join --force", may_fail=True)
    else:
        confirming(group, node, command)
        group.start(node)
    for command in re.findall(r"paxosctl (member (?:add|replace) kv \w+ [\w.:]*\w)",
                              " ".join(status["advice"])):
        group.must(members[0], fill(command))
        catch_up(group, node)
    return True


def add_member(group, node, status, match):
    if int(match[2]) != node.id:  # the node that is to join knows whether it is ready
        return False
    return not group.attempt(group.connected()[0], f"-t 3 {match[1]}").code


def correct_address(group, node, status, match):
    moved = find_node(group, match[2])
    if not moved or match[3] not in ("ADDRESS", moved.host.address):
        return False
    command = match[1].replace("ADDRESS", moved.host.address)
    if "and member move" not in match.string:
        return not group.attempt(node, f"-t 3 {command}").code
    for other in group.voters:
        if other is not moved:
            group.must(other, command)
    group.must(node, command.replace("peer add", "member move"))
    return True


def correct_files(group, node, status, match):
    moved = find_node(group, match[1])
    if not moved or match[2] != moved.host.address:
        return False
    group.distribute(group.voters)
    group.must(node, f"member move kv {moved.id} {match[2]}")
    return True


def add_key(group, node, status, match):
    sender = find_node(group, match[1])
    if sender not in group.voters or node.config.next_key or sender.config.key == node.config.key:
        return False
    if sender.config.key != group.key and "if it is retired, update key_file" in match.string:
        return correct_file(group, sender, status, match)
    if "next_key_file" in match.string:
        group.write_file(node, node.config._replace(next_key=sender.config.key))
        return group.apply_file(node, "up --reload")
    group.must(node, f"key add kv {sender.config.key}")
    node.config = node.config._replace(next_key=sender.config.key)
    return True


def correct_file(group, node, status, match):
    before = node.config
    group.distribute([node])
    return node.config != before


def install_snapshot(group, node, status, match):
    if group.with_redis:  # Redis fetches and installs snapshots by itself
        return False
    command = match[1].replace("SLOT", str(status["snapshot_needed"]))
    if group.with_library:  # the node may have skipped ahead by itself in the meantime
        return not group.attempt(node, command).code
    group.must(node, command)
    advance_claim(group, node, status["snapshot_needed"])
    return True


def skip_ahead(group, node, status, match):
    return not node.serves and not group.attempt(node, match[1]).code


def grow_journal(group, node, status, match):
    """A file grows. A RAM disk cannot, so there the command must be refused without harm."""
    return not group.attempt(node, f"-t 3 {match[1]}").code


def enable(group, nodes):
    disabled = [node for node in nodes if node and node.disabled]
    for node in disabled:
        node.disabled = False
        group.supervise(node)
    return bool(disabled)


def start_program(group, node, status, match):
    return enable(group, [find_node(group, match[1])])


def restart_program(group, node, status, match):
    if failed := find_node(group, match[1]):
        group.disable(failed)
    return enable(group, [failed])


def continue_program(group, node, status, match):
    silent = find_node(group, match[1])
    program = silent and group.program(silent)
    if frozen := program and program.is_alive() and not program.is_running():
        program.process.send_signal(signal.SIGCONT)
    return frozen


def restart_node(group, node, status, match):
    group.overhaul(node)
    return True


def restore_journal(group, node, status, match):
    if os.path.lexists(node.host.device):
        os.rename(node.host.device, f"{node.host.device}.old")
    if subprocess.run(match[1], shell=True, stderr=subprocess.DEVNULL).returncode:
        raise Failure("advice", f"{node} advises a command that fails: {match[1]}")
    node.harmed = None
    return restart_node(group, node, status, match)


def start_programs(group, node, status, match):
    return enable(group, group.running())


def free_directory(group, node, status, match):
    full = find_node(group, match[1])
    return bool(full) and (full.host.kv.vacate() or enable(group, [full]))


REMEDIES = [(re.compile(pattern), remedy) for pattern, remedy in (
    (r"paxosctl (format \S+ --cluster \S+ --node NEW --join(?: --force)?)", rejoin),
    (r"paxosctl (init kv --join)", rejoin),
    (r"^then .*paxosctl (join kv .*)", rejoin),
    (r"paxosctl (member add kv (\d+) [\d.]+:\d+)", add_member),
    (r"paxosctl ((?:member move|peer add) kv (\d+) (ADDRESS|[\d.]+:\d+))", correct_address),
    (r"^node (\d+) sends from (\S+) .* in each node's configuration file", correct_files),
    (r"^node \d+ has no address here: give it a .peer", correct_file),
    (r"^node (\d+) .*(?:paxosctl key add kv FILE|next_key_file to a copy of it) here", add_key),
    (r"paxosctl (snapshot-installed kv SLOT)", install_snapshot),
    (r"that this node has their addresses", correct_file),
    (r"^only if this host is a tie-breaker .*paxosctl (snapshot-installed kv \d+)$", skip_ahead),
    (r"^to add space without discarding .*paxosctl (resize kv --size \w+)$", grow_journal),
    (r"^to keep \d+ values like the present ones: paxosctl (resize kv --size \w+)$", grow_journal),
    (r"^do not stop this node yet; .* write the journal back: (.*)", restore_journal),
    (r"^after correcting the cause .*(?:stop|restart) this node", restart_node),
    (r"^application '\w+' on node (\d+) has failed (?:or hangs )?\(", restart_program),
    (r"^application '\w+' on node (\d+) is running, but has not reported", continue_program),
    (r"^application '\w+' on node (\d+) (?:is stopped|has failed or is busy)", start_program),
    (r"^application '\w+' .*(?:needs|fetches) a snapshot.*: check that it runs",
     start_programs),
    (r"^application '\w+' frees journal space .*start a host that has it", start_programs),
    (r"^only node \d+ has the state .* start the application on another host$", start_programs),
    (r"^application '\w+' on node (\d+) frees journal space .*"
     r"(?:No space left on device|file system has free space)", free_directory),
    (r"^application '\w+' on node (\d+) frees journal space .*but reports", start_program),
    (r"^application '\w+' on node (\d+) reports .*No space left on device", free_directory),
)]

# Advice to look, to wait or to keep something, or that the scenario or `rejoin` carries out.
PASSIVE = re.compile("|".join((
    r"node \d+ at \S+ (was last heard from|has never been heard from|is heard but)",
    r"node \d+ cannot vote \(.*\); for advice, run on that node",
    r"node \d+ has lost durable state and cannot vote",
    r"to find the link that is down",
    r"this node is fetching the log",
    r"this node was removed from the group",
    r"check (routes and packet filters|the cable|that large datagrams)",
    r"on the voters that have not accepted the slot",
    r"check \S+, the CPU load and dmesg",
    r"a write to \S+ failed .* repair the device",
    r"only if the disks of a majority are permanently lost",
    r"check this node's disk and its links",
    r"(after that|to join .*), (stop|restart) this node",
    r"then (start it again|see what can be rebuilt)",
    r"keep \S+, which may hold the only copy",
    r"see dmesg and repair \S+, but keep its contents",
    r"if the device has to be attached or mounted again",
    r"only if that host is permanently gone",
    r"only if fewer values suffice",
    r"the present values fit",
    r"the journal is \d+% full, and keeps the slots after \d+ for node",
    r"(if )?the key rotation (waits|does not finish)",
    r"(this node|node \d+) has (two keys|not finished joining)",
    r"bring back or replace the missing server",
    r"the journal of node \d+ keeps the values that too few servers have",
    r"(to gain time|before you change the members), enlarge the journal of node",
    r"only to accept that values are lost with the running servers",
    r"start a voter that may lead",
    r"the group knows node \d+ with a different disk",
    r"all initial voters must be formatted with the same voter list",
    r"compare the membership here",
    r"to see what was lost",
    r"keep the directories of application",
    r"(then )?update the configuration file for node NEW",
    r"then, on a member: paxosctl member (add kv|replace kv \d+) NEW",
    r"\S+ is a stale copy: start from the current disk",
    r"\S+ (claims to be node|runs node \d+ from a stale|mistakes this node|numbers the hosts)",
    r"\S+(, the address of node \d+,)? belongs to another cluster",
    r"only if this node is the only voter, or no majority of the voters can ever vote again",
)))


def review(group, node, status):
    """Reject advice that the operator would not know how to follow, such as a trim."""
    for line in status["advice"] if group.with_library or group.faulty else ():
        if not PASSIVE.match(line) and not any(pattern.search(line) for pattern, _ in REMEDIES):
            raise Failure("advice", f"{node} gives unknown advice: {line}")


def follow(group, node):
    """Act on the first piece of the node's advice that applies. Return whether one did."""
    status = node.host.status()
    review(group, node, status)
    for line in status["advice"]:
        for pattern, remedy in REMEDIES:
            if (match := pattern.search(line)) and remedy(group, node, status, match):
                transcript.note(f"{node}: that was the advice: {line}")
                time.sleep(ELECTION_S / 2)
                return True
    return False


def catch_up(group, node):
    """Wait for a new learner, which may need a snapshot."""
    for _ in attempts():
        group.supervise(node)
        status = node.host.status()
        if status["state"] == "ok":
            return
        if status["state"] == "snapshot-needed":
            follow(group, node)
    raise Failure("advice", f"{node} was added, but remains {status['state']}")


def problem(group, node):
    """Return why the node does not report a fully healthy group, or None."""
    status = node.host.status()
    if not status["healthy"]:
        return f"{status['state']} ({status['reason']})"
    voters = {peer["id"] for peer in status["peers"] if peer["voter"] and peer["health"] == "ok"}
    voters |= {node.id} if status["voter"] else set()
    expected = {voter.id for voter in group.voters}
    if voters != expected or status["quorum"]["voters"] != len(expected):
        return f"its healthy voters are {sorted(voters)}, not {sorted(expected)}"
    if "tolerance" in status and status["tolerance"] != (len(expected) - 1) // 2:
        return f"it reports a tolerance of {status['tolerance']}"
    return problem_of_programs(group, node, status) if group.with_library else None


def problem_of_programs(group, node, status):
    if node.disabled:
        return "its program does not run"
    hosts = [host for found in status.get("applications", ()) for host in found["hosts"]]
    conditions = {host["id"]: host["condition"] for host in hosts}
    for voter in group.voters:
        if conditions.get(voter.id) != ("ready" if voter.serves else "none"):
            return f"it shows the program of {voter} as {conditions.get(voter.id)}"
    own = hosts[0]["report"]
    if own and own["error"]:
        return f"its program reports: {own['error']}"
    return None


def restore_health(group):
    """Follow advice until all members are healthy. Return whether anything was wrong."""
    applicants = [node for node in group.nodes if node.mistake and node not in group.voters]
    nodes = group.voters + applicants
    troubled = group.connected() != nodes
    for elapsed in attempts():
        problems = {node: text for node in nodes if (text := problem(group, node))}
        if not problems:
            break
        troubled = True
        for node in nodes:
            group.supervise(node)
            if elapsed > PATIENCE_S:
                follow(group, node)
    else:
        raise Failure("advice", "the group does not become healthy: " +
                      "; ".join(f"{node}: {text}" for node, text in problems.items()))
    for node in nodes:
        node.mistake = False
    for node in applicants:
        if node not in group.voters:
            group.must(group.voters[0], f"member promote kv {node.id}")
            group.voters.append(node)
    return troubled
