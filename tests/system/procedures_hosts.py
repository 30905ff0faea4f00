# SPDX-License-Identifier: GPL-2.0
"""Hosts as deploy.md leaves them, and what must be true of them.  procedures-guest is the guest's side."""

import json
import os
import pathlib
import re
import shlex
import shutil

from common import LabError
from lab import Lab
from systemd_hosts import expect

ROOT = pathlib.Path(__file__).resolve().parents[2]
SYSTEMD = "/usr/lib/systemd/systemd"
ALL = (1, 2, 3, 4, 5)
# The application of a raw log keeps a copy of the log in its directory.
FOLLOWER = """#!/bin/bash
exec paxosctl learn "$1" --follow --raw >"$2/values"
"""
# These stand in for Debian's.  The hosts have no journald.
BASE_UNITS = {
    **{f"{name}.target": "[Unit]\nDefaultDependencies=no\n" for name in ("sysinit", "basic", "shutdown")},
    "multi-user.target": "[Unit]\n",
    "default.target": "[Unit]\nRequires=multi-user.target\n",
    "service.d/log.conf": "[Service]\nStandardOutput=append:/var/log/units\n",
}


def create_lab(module, work):
    """The units are the shipped paxos@.service, and the application's unit in deploy.md."""
    userspace = ROOT / "userspace"
    paxosctl, kv = ROOT / "tests/selftests/bin/paxosctl", ROOT / "tests/library/guest/build/kv"
    node = (userspace / "contrib/systemd/paxos@.service.in").read_text().replace("@sbindir@", "/bin")
    guide = (userspace / "docs/deploy.md").read_text()
    application = re.search(r"^```ini\n(\[Unit\].*?)^```", guide, re.M | re.S)[1]
    units = {**BASE_UNITS, "paxos@.service": node}
    texts = {f"usr/lib/systemd/system/{name}": text for name, text in units.items()}
    texts |= {"applications/libpaxos.service": application,
              "applications/raw.service": application.replace("bin/kv ", "bin/follower "),
              "usr/local/bin/follower": FOLLOWER}
    files = []
    for name, text in texts.items():
        path = work / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755 if text.startswith("#!") else 0o644)
        files.append(f"{path}:/{name}")
    files += [f"{path}:{path}" for path in (SYSTEMD, f"{SYSTEMD}-executor") if os.path.exists(path)]
    files += [f"{shutil.which(name)}:/bin/{name}" for name in ("systemctl", "systemd-run", "mkfs.ext4")]
    files += [f"{shutil.which(name)}:/bin/{name}-full" for name in ("unshare", "setpriv")]
    files += [f"{module}/paxos.ko:/", f"{paxosctl}:/bin/paxosctl", f"{kv}:/usr/local/bin/kv",
              f"{ROOT}/tests/system/procedures-guest:/"]
    return Lab.create(files=files, disks=[], memory_mb=1536, virtual_time=True, cuts=False,
                      append="init_on_alloc=0 ipv6.disable_ipv6=1")


class Hosts:
    """Five hosts.  Those in `servers` are members of the group kv, and run its application."""

    def __init__(self, lab):
        self.lab, self.up = lab, set()
        self.findings = {}      # claim: its violations, which do not end the procedure
        self.passed = False     # every step of the last scenario worked
        lab.boot(1)
        self.guest("hosts_up")
        self.reset("libpaxos")

    def reset(self, kind):
        self.guest("stop_clients && : >/tmp/acknowledged")
        self.power_off(*self.up)
        self.kind, self.servers = kind, set()
        self.stopped = set()    # hosts whose old node must not start again
        self.undone = set()     # acknowledged keys that a restore must remove
        self.prefix, self.addresses = "host", {host: host for host in ALL}

    def guest(self, command):
        return self.lab.must(1, f". /procedures-guest && {command}").strip()

    def attempt(self, host, command):
        return self.lab.run(1, f". /procedures-guest && on {host} {shlex.quote(command)}", 300)

    def run(self, host, command):
        done = self.attempt(host, command)
        if done.status:
            raise ValueError(f"host{host}# {command}\n{done.out}{done.err}[exit status {done.status}]")
        return done.out.strip()

    def ask(self, host, arguments):
        return json.loads(self.run(host, f"paxosctl -j {arguments}"))

    def copy(self, source, path, target, destination=None):
        """Substitutes for scp -p.  A relative path is in root's home directory."""
        path = os.path.join("/root", path)
        destination = path if destination is None else os.path.join("/root", destination)
        self.guest(f"cp -p $(root_of {source}){path} $(root_of {target}){destination}")

    def pause(self, seconds):
        self.guest(f"pause {seconds}")

    def eventually(self, check, seconds=30):
        """Repeat a check until it raises no error.  The limit is in the guest's time."""
        def now():
            return float(self.guest("read -r now _ </proc/uptime && echo $now"))

        end = None
        while True:
            try:
                return check()
            except ValueError:
                end = end or now() + seconds
                if now() > end:
                    raise
            self.pause(2)

    def note(self, claim, violation):
        self.findings.setdefault(claim, []).extend([violation] if violation else [])

    def logs(self):
        return "\n".join(f"host{host}: {line}" for host in sorted(self.up) for line in self.attempt(
            host, "tail -qn 4 /var/log/units /run/join; paxosctl status kv --check --strict").out.splitlines())

    # Names and power

    def names(self, host):
        """Return /etc/hosts, with Debian's line for the host's own name."""
        return "\n".join(f"{'127.0.1.1' if other == host else f'10.0.0.{last}'} {self.prefix}{other}"
                         for other, last in self.addresses.items())

    def publish_names(self):
        for host in self.up:
            self.run(host, f"echo '{self.names(host)}' >/etc/hosts")

    def install(self, *hosts):
        self.lose(*hosts)
        for host in hosts:
            self.guest(f"install_host {host} {self.kind}")
            self.addresses[host] = host
        self.power_on(*hosts)

    def power_on(self, *hosts):
        for host in hosts:
            self.guest(f"power_on {host} '{self.names(host)}'")
            self.up.add(host)

    def power_off(self, *hosts, unsynced=False):
        for host in self.up.intersection(hosts):
            self.guest(f"power_off {host} {'unsynced' if unsynced else ''}")
            self.up.remove(host)

    def lose(self, *hosts):
        self.power_off(*hosts)
        self.servers.difference_update(hosts)
        self.guest("rm -f " + " ".join(f"/tmp/client{host}" for host in hosts))

    def reboot(self, *hosts, orderly=False, unsynced=False):
        for host in hosts if orderly else ():
            self.run(host, "systemctl start shutdown.target")
        self.power_off(*hosts, unsynced=unsynced)
        self.power_on(*hosts)
        self.pause(2)
        self.check_stopped(hosts)

    # The application

    def start_application(self, *hosts):
        for host in hosts:
            self.run(host, "systemctl enable --now kv")

    def start_clients(self):
        self.guest(" && ".join(f"echo {self.kind} >/tmp/client{host}" for host in self.servers))

    def stop_clients(self):
        self.guest("stop_clients")

    def acknowledged(self):
        return set(self.guest("cat /tmp/acknowledged").split())

    def keys(self, host):
        try:
            return set(re.findall(r"^SET (\S+)", self.guest(f"dump {host} {self.kind}"), re.M))
        except LabError as error:
            self.lab.check()
            raise ValueError(f"the application of host{host} does not answer") from error

    # Checks

    def check_stopped(self, hosts):
        """An old node that runs is stopped again, so that the procedure can continue."""
        for host in sorted(self.stopped.intersection(hosts)):
            running = self.run(host, "paxosctl -b group list")
            self.note("no reboot starts a node that the procedure has stopped",
                      running and f"host{host}: " + self.attempt(host, "paxosctl status kv --check").out.strip())
            if running:
                self.run(host, "systemctl stop paxos@kv")

    def check_access(self, host):
        def can_read(*numbers):
            """Until the last host is restored, learn prints the log but cannot confirm it: status 4."""
            groups = ",".join(str(100 + number) for number in numbers)
            return self.attempt(host, f"setpriv-full --reuid 65534 --regid 65534 --groups {groups} "
                                      "paxosctl learn kv >/dev/null").status in (0, 4)

        claim = "the Unix group kv can read the log, and no other"
        self.note(claim, not can_read(host) and f"host{host} refuses kv")
        self.note(claim, can_read(*set(ALL) - {host}) and f"host{host} admits an unrelated group")

    def check_data(self, *hosts):
        wanted = self.acknowledged() - self.undone
        expect(bool(wanted), True, "some writes were acknowledged")

        def check(host):
            keys = self.keys(host)
            if wanted - keys or self.undone & keys:
                raise ValueError(f"the application of host{host} lacks {len(wanted - keys)} of {len(wanted)} "
                                 f"acknowledged keys, and has {len(self.undone & keys)} that were undone")

        for host in hosts:
            self.eventually(lambda host=host: check(host), 10)

    def check(self):
        """The servers are healthy voters that start at boot, take new writes, and have all the data."""
        def writers():
            return {int(key.split("-")[1]) for key in self.acknowledged() - before}

        before = self.acknowledged()
        self.start_clients()
        self.eventually(lambda: expect(writers(), self.servers, "hosts that acknowledge writes"))
        self.check_data(*self.servers)
        for host in self.servers:
            self.eventually(lambda host=host: self.run(host, "paxosctl status kv --check --strict"))
            expect([member["voter"] for member in self.ask(host, "member list kv")["members"]],
                   [True] * len(self.servers), f"voters on host{host}")
            expect(self.run(host, "paxosctl config diff kv >&2 && systemctl is-enabled paxos@kv && "
                                  "systemctl is-active paxos@kv && stat -c %a /etc/paxos/*").split(),
                   ["enabled", "active", "600", "600"], f"unit and files of host{host}")
