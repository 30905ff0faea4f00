# SPDX-License-Identifier: GPL-2.0
"""The entry point in the guest: run each seed and print TAP."""

import collections
import gc
import re
import sys

from commands import Commands
from host import create_hosts, prepare_for_faults
from report import Failure, comment, transcript
from scenario import Scenario
from trial import Trial

HOSTS = 6  # for procedures and commands


def show_nodes(group):
    for node in group.running():
        comment(f"--- {node}\n{node.host.paxosctl.text('status kv')}\n"
                f"{node.host.redis.log_tail()}{node.host.kv.log_tail()}")


def run(seeds, kind, steps, only, verbose, replay):
    gc.disable()  # collecting once per seed is enough, and cheaper
    hosts, tally, failed = [], collections.Counter(), False
    cases = (Scenario(hosts, seed, steps) if kind == "procedures" else
             {"faults": Trial, "commands": Commands}[kind](hosts, seed) for seed in seeds)
    cases = [(seed, case) for seed, case in zip(seeds, cases) if re.search(only, case.title)]
    if not cases:
        print(f"Bail out! No seed matches '{only}'")
        sys.exit(1)
    hosts += create_hosts(max(case.shape.size for _, case in cases) if kind == "faults" else HOSTS)
    if kind != "procedures":
        prepare_for_faults(hosts)
    for number in range(1, len(cases) + 1):
        seed, case = cases.pop(0)
        group, title = case.group, f"{number} - {case.title}"
        transcript.begin(verbose)
        try:
            with group.load.running():
                case.run(tally)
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
            writes = (len(group.load.log.acknowledged) + len(group.load.list.acknowledged) +
                      sum(group.load.tables.acknowledged.values()))
            print(f"ok {title}: {writes} acknowledged writes")
        group.network.reset()
        for node in list(group.nodes):
            group.erase(node)
        group.load.tables.unload()
        for host in hosts:
            host.renumber(0)
        gc.collect()
    comment("steps: " + ", ".join(f"{name} {count}" for name, count in sorted(tally.items())))
    print(f"1..{number}")
    sys.exit(failed)
