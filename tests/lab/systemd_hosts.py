# SPDX-License-Identifier: GPL-2.0
"""Three guests that run Debian with systemd, and a service "scheduler" under a lock.

The guests boot with tests/lab/systemd-init, and their lock group is named "locks".
"""

import json
import shlex

from common import LabError, Tap, until

HOSTS = (1, 2, 3)


def expect(actual, expected, what):
    if actual != expected:
        raise ValueError(f"{what}: expected {expected!r}, got {actual!r}")


def await_voters(count, member_list):
    """Wait until a group has only healthy voters. "status --check" also fails on a busy host."""
    until(f"the members are {count} healthy voters",
          lambda: [(member["voter"], member["health"]) for member in member_list()["members"]] ==
          [(True, "ok")] * count)


def others(*hosts):
    return [host for host in HOSTS if host not in hosts]


class Hosts:
    """The three guests, as their administrator sees them."""

    def __init__(self, lab):
        self.lab = lab

    def run(self, host, command, timeout_s=300):
        path = "PATH=/usr/local/bin:/usr/sbin:/usr/bin"
        return self.lab.must(host, f"{path} /bin/chroot /proc/1/root /bin/bash -o pipefail "
                                   f"-c {shlex.quote(command)}", timeout_s).strip()

    def boot(self, *hosts):
        self.lab.boot(*hosts)
        for host in hosts:
            self.lab.must(host, "until [ -e /proc/1/root/run/systemd/private ]; do sleep 1; done")
            self.run(host, "systemctl is-system-running --wait || systemctl --failed")

    def write(self, host, path, text):
        self.run(host, f"install -D -m 644 /dev/null {path} && "
                       f"printf %s {shlex.quote(text)} >{path}")

    def queue(self, host, name):
        """Return the hosts that hold and wait for a lock, in order."""
        locks = json.loads(self.run(host, f"paxosctl -j locks locks {name}"))["locks"]
        return [request["node"] for lock in locks for request in (lock["holder"], *lock["waiters"])]

    def full_queue(self, name):
        def complete():
            queue = self.queue(1, name)
            return sorted(queue) == list(HOSTS) and queue
        return until(f"every host has requested {name}", complete)

    def await_queue(self, name, expected):
        """A host lists its own copy of the table, which lags just after a partition."""
        until(f"every host lists the queue of {name} as {expected}",
              lambda: all(self.queue(host, name) == expected for host in HOSTS))

    def daemon(self, host):
        """Return the pid of the scheduler on a host, or 0."""
        done = self.lab.run(host, "pidof scheduler")
        expect(done.err, "", "errors of pidof")
        return min(map(int, done.out.split()), default=0)

    def sole_daemon(self, host, among=HOSTS):
        """Wait for the scheduler on a host, check that no other runs, and return its pid."""
        pid = until(f"the scheduler runs on host{host}", lambda: self.daemon(host))
        expect([other for other in among if self.daemon(other)], [host], "hosts with a scheduler")
        return pid

    def evictions(self, host):
        return self.run(host, "paxosctl stats --prometheus | grep ^paxos_lock_evictions_total")


def perform(step, hosts):
    try:
        step(hosts)
    except (LabError, ValueError):
        for host in HOSTS:
            if hosts.lab.guests[host].alive():
                Tap.note(hosts.run(host, "journalctl -b -n 25 --no-pager"))
        raise
