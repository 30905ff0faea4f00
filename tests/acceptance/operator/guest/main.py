# SPDX-License-Identifier: GPL-2.0
"""The entry point in the guest: run each seed and print TAP."""

import collections
import gc
import sys

import scenario
from group import Group
from host import create_hosts
from report import Failure, comment, transcript


def show_nodes(group):
    for node in group.running():
        comment(f"--- {node}\n{node.host.paxosctl.text('status kv')}\n"
                f"{node.host.redis.log_tail()}{node.host.kv.log_tail()}")


def run(seeds, steps, verbose, replay):
    gc.disable()  # collecting once per seed is enough, and cheaper
    hosts, tally, failed = create_hosts(), collections.Counter(), False
    print(f"1..{len(seeds)}")
    for number, seed in enumerate(seeds, 1):
        transcript.begin(verbose)
        group = Group(hosts, seed)
        title = (f"{number} - seed {seed}{', with Redis' * group.with_redis}"
                 f"{', with libpaxos' * group.with_library}"
                 f"{' and a tie-breaker' * group.with_tie_breaker}")
        try:
            with group.load.running():
                scenario.run(group, steps, tally)
        except Failure as failure:
            failed = True
            print(f"not ok {title}: {failure}")
            transcript.show()
            show_nodes(group)
            comment(f"replay: {replay} {seed}")
        except Exception:
            print(f"Bail out! Error in the test itself. Replay: {replay} {seed}")
            transcript.show()
            raise
        else:
            writes = len(group.load.log.acknowledged) + len(group.load.list.acknowledged)
            print(f"ok {title}: {writes} acknowledged writes")
        for node in list(group.nodes):
            group.erase(node)
        for host in hosts:
            host.renumber(0)
        gc.collect()
    comment("steps: " + ", ".join(f"{name} {count}" for name, count in sorted(tally.items())))
    sys.exit(failed)
