# SPDX-License-Identifier: GPL-2.0
"""Cases for `run --long`: more submitters than a host usually has."""

import os

import paxos
from cases import Counter, case, equal, new_sandbox, replica, run
from servers import join, spawn

CLIENTS_MAX = 512       # that the kernel remembers


@case
def evicted_submitter_continues():
    new_sandbox()
    with paxos.Submitter("sandbox2") as idle, replica(1, machine := Counter()) as one:
        idle.submit(b"first")
        for _ in range(CLIENTS_MAX + 1):
            with paxos.Submitter("sandbox1") as brief:
                brief.submit(b"brief")
        one.read()
        one.snapshot()
        run("paxosctl", "trim", "sandbox2", str(one.info().saved), "--force")
        idle.submit(b"evicted")
        one.read()
    equal(machine.values, [b"first"] + [b"brief"] * (CLIENTS_MAX + 1) + [b"evicted"])


@case
def eighty_processes_submit_at_once():
    def worker(number):
        with paxos.Submitter(f"sandbox{1 + number % 3}") as own:
            os.read(start[0], 1)
            own.submit(b"short %d" % number)
            own.submit((b"long %d" % number).ljust(40_000))

    new_sandbox()
    start = os.pipe()
    with replica(1, machine := Counter()) as one:
        pids = [spawn(worker, number) for number in range(80)]
        os.write(start[1], bytes(80))
        join(*pids)
        one.read()
    for fd in start:
        os.close(fd)
    equal(sorted(value.strip() for value in machine.values),
          sorted(b"%s %d" % (kind, number) for kind in (b"short", b"long") for number in range(80)))
