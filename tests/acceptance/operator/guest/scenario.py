# SPDX-License-Identifier: GPL-2.0
"""Choose the steps of a seed, and check the invariants after each one."""

import collections

import advice
import invariants
import library
import mistakes
import procedures
from group import Group
from report import transcript

# A step needs `fewest` to `most` voters. With at least `away_from`, one of them may be away.
Step = collections.namedtuple("Step", "action weight fewest most away_from")
NEVER = 6
STEPS = [
    Step(procedures.grow, 25, 1, 2, NEVER),
    Step(procedures.grow, 1, 3, 4, 3),
    Step(procedures.shrink, 1, 2, 3, NEVER),
    Step(procedures.shrink, 6, 4, 5, 4),
    Step(procedures.replace, 4, 1, 5, 3),
    Step(procedures.move, 3, 2, 5, 3),
    Step(procedures.toggle_retain, 2, 1, 5, 3),
    Step(procedures.burst, 2, 1, 5, 3),
    Step(procedures.trim, 3, 1, 5, 3),
    Step(procedures.toggle_claim, 2, 1, 5, 3),
    Step(procedures.rotate_key, 3, 1, 5, 3),
    Step(procedures.transfer_leadership, 1, 2, 5, 3),
    Step(procedures.rolling_reboot, 1, 2, 5, 3),
    Step(procedures.reboot_all, 2, 1, 5, 3),
    Step(procedures.salvage, 3, 2, 5, 3),
    Step(mistakes.blank_disk, 4, 3, 5, 3),
    Step(mistakes.forget_join, 6, 1, 1, NEVER),
    Step(mistakes.forget_join, 2, 2, 4, 3),
    Step(mistakes.reload_stale_file, 3, 1, 5, 3),
    Step(mistakes.boot_stale_file, 3, 1, 5, 3),
    Step(mistakes.boot_stale_disk, 1, 3, 5, NEVER),
    Step(mistakes.one_way_firewall, 1, 3, 5, NEVER),
]

# With libpaxos, these take the place of the steps that trim by hand.
LIBRARY_STEPS = [
    Step(library.cycle_journals, 5, 1, 5, 3),
    Step(library.full_directories, 6, 1, 5, NEVER),
    Step(library.stopped_program, 4, 3, 5, NEVER),
    Step(library.lost_directory, 6, 2, 5, NEVER),
    Step(library.blank_replacement, 8, 1, 5, 3),
    *(step for step in STEPS if step.action not in (procedures.trim, procedures.toggle_claim)),
]
# These steps need every voter to be a server.
NO_TIE_BREAKER = (procedures.grow, procedures.shrink, procedures.replace, procedures.salvage,
                  procedures.transfer_leadership, mistakes.forget_join, mistakes.one_way_firewall)


def is_possible(group, step):
    if group.tie_breakers and step.action in NO_TIE_BREAKER:
        return False
    if not step.fewest <= len(group.voters) <= step.most:
        return False
    if step.action in (mistakes.reload_stale_file, mistakes.boot_stale_file):
        return len(group.voters[0].files) > 1
    if step.action is procedures.burst:
        return bool(group.retain)
    return not (step.action is procedures.toggle_claim and group.with_redis)


def leave(group, node):
    if group.rng.random() < 0.5:
        group.stop(node)
    else:
        node.host.plug(False)
    invariants.check_progress(group)


def come_back(group, node):
    """The node returns with the file and the key that it had when it left."""
    node.host.plug(True)
    if not node.config:
        group.start(node)


def run_while_away(group, action, away):
    """Run a step without one voter. Another voter may fail just before the first returns."""
    leave(group, away)
    action(group)
    invariants.check(group)
    # A tie-breaker cannot supply a snapshot, so its group needs both of the other voters.
    may_fail = len(group.voters) > 2 and not group.tie_breakers
    failed = group.pick() if group.rng.random() < 0.6 and may_fail else None
    if failed:
        group.stop(failed)
    come_back(group, away)
    if failed:
        invariants.check(group)
        come_back(group, failed)


def finish_step(group):
    invariants.check(group)
    troubled = advice.restore_health(group)
    for node in [node for node in group.nodes if node not in group.voters]:
        group.erase(node)
    # Nodes that use an old key go first: the others cannot drop that key until then.
    group.distribute(sorted(group.voters, key=lambda node: node.config.key == group.key))
    if troubled:
        invariants.check(group)


def run(group, steps, tally):
    rng = group.rng
    size, group.retain = rng.choice([1, 3, 3]), rng.choice([None, None, procedures.RETAIN])
    size = 3 if group.tie_breakers else size
    transcript.step(f"bootstrap, voters {size}, retain {group.retain}")
    procedures.bootstrap(group, size)
    finish_step(group)
    for _ in range(steps):
        possible = [step for step in (LIBRARY_STEPS if group.with_library else STEPS)
                    if is_possible(group, step)]
        step, = rng.choices(possible, [step.weight for step in possible])
        name = step.action.__name__
        tally[name] += 1
        if len(group.voters) >= step.away_from and rng.random() < 0.5:
            away = group.pick()
            transcript.step(f"{name}, while {away} is away")
            run_while_away(group, step.action, away)
        else:
            transcript.step(name)
            step.action(group)
        finish_step(group)
    transcript.step("reboot_all, to read all data back from the disks")
    procedures.reboot_all(group)
    finish_step(group)


class Scenario:
    """A procedure seed."""

    def __init__(self, hosts, seed, steps):
        application = "Redis" if seed % 3 == 0 else "libpaxos" if seed % 6 == 1 else "log"
        self.group, self.steps = Group(hosts, seed, application, seed % 12 == 1), steps
        self.title = f"seed {seed}, {application}" + ", tie-breaker" * self.group.tie_breakers

    def run(self, tally):
        run(self.group, self.steps, tally)
