# SPDX-License-Identifier: GPL-2.0
"""Three guests with a lock group, and the contenders for one lock on them."""

import contextlib
import json
import pathlib
import sys
import uuid

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1] / "lab"))

from common import INSTALL_KEY, KEY_FILE, LabError, on_each, tool  # noqa: E402
from lab import Lab  # noqa: E402
from observer import Observer, now, wait_for  # noqa: E402

HOSTS = (1, 2, 3)
GROUP = "locks"
LEASE_S, MARGIN_S = 5, 1    # the defaults
KILLED = 137


def others(host):
    return [other for other in HOSTS if other != host]


def module_files(directory, version):
    return [f"{directory}/{name}.ko:/{version}/" for name in ("paxos", "paxos_lock")]


def mixed_files(release, current):
    module, tools = (tool(HERE.parents[1] / "lab/released", release, part)
                     for part in ("module", "tools"))
    return [*module_files(module, "released"), f"{tools}/paxosctl/paxosctl:/released/",
            *module_files(current, "current")]


@contextlib.contextmanager
def observed_lab(files):
    """Yield a lab and the observer that its guests report to."""
    tool("flock", HERE, "make", "-s", "-C", HERE)     # another part may be building too
    programs = (HERE / "build/holder", HERE / "build/client",
                HERE.parents[2] / "userspace/paxosctl/paxosctl")
    with Observer() as observer, Lab.create(
            files=[*files, *(f"{program}:/bin/" for program in programs)], disks=["24M", "24M"],
            memory_mb=256, qemu=observer.qemu_arguments()) as lab:
        yield lab, observer


class Hosts:
    def __init__(self, lab, observer):
        self.lab, self.observer = lab, observer
        self.clusters = {}
        self.holder = None

    def prepare(self, host):
        """Run after each boot."""
        self.lab.must(host, f"{INSTALL_KEY} && mount -t cgroup2 none /sys/fs/cgroup && modprobe tun"
                      " && echo -1 >/proc/sys/kernel/sched_rt_runtime_us"
                      " && echo 0 >/proc/sys/vm/oom_dump_tasks && mkdir -p /etc/paxos")
        self.configure(host, GROUP, "/dev/vda", 7400, "locks = yes")

    def configure(self, host, group, device, port, setting=""):
        config = "\n".join([
            "[group]", f"device = {device}", f"listen = 10.77.0.{host}:{port}",
            f"key_file = {KEY_FILE}", setting,
            *(f"[peer {peer}]\naddress = 10.77.0.{peer}:{port}" for peer in others(host))])
        self.lab.must(host, f"echo '{config}' >/etc/paxos/{group}.conf")

    def format(self, host, device="/dev/vda", program="paxosctl"):
        cluster = self.clusters.setdefault(device, uuid.uuid4())
        self.lab.must(host, f"{program} format {device} --voters 1,2,3 --cluster {cluster}"
                      f" --node {host}")

    def load(self, host, version):
        self.lab.must(host, f"insmod /{version}/paxos.ko && insmod /{version}/paxos_lock.ko")

    def paxosctl(self, host, command):
        return self.lab.must(host, f"paxosctl -t 120 {command}").strip()

    def up(self, hosts, group=GROUP):
        on_each(lambda host: self.paxosctl(host, f"up {group}"), hosts)
        self.await_ready(hosts, group)

    def await_ready(self, hosts, group=GROUP):
        on_each(lambda host: self.paxosctl(host, f"wait {group} ready"), hosts)

    def leader(self, host):
        return json.loads(self.paxosctl(host, f"-j status {GROUP}"))["leader"]

    def contend(self, host, options=""):
        """Queue a holder on this host."""
        contender = self.observer.add(host)
        files = f"/tmp/{contender.index}"
        self.lab.must(host, f"(ulimit -r 99; paxosctl lock {options} {GROUP} job --"
                      f" holder {contender.index} &"
                      f" echo $! >{files}.pid; wait $!; echo $? >{files}.status)"
                      f" >{files}.log 2>&1 &")
        return contender

    def check_holder(self):
        since = now()
        wait_for(f"an answer from {self.holder}", lambda: self.holder["holder"] > since, 20)

    def hand_over(self, host):
        old, self.holder = self.holder, self.contend(host)
        wait_for("the waiter", lambda: json.loads(
            self.paxosctl(old.host, f"-j locks {GROUP} job"))["locks"][0]["waiters"])
        old["must_exit"] = 1
        self.expect_exit(old, [0])
        self.check_holder()

    def signal_wrapper(self, contender, name):
        self.lab.run(contender.host, f"kill -{name} $(</tmp/{contender.index}.pid)")

    def kill(self, contender, with_wrapper):
        """Return whether the command was still there."""
        wrapper = f"kill -9 $(</tmp/{contender.index}.pid);" if with_wrapper else ""
        return not self.lab.run(
            contender.host, f"{wrapper} kill -9 -- -{contender['process_group']}").status

    def expect_exit(self, contender, expected):
        files = f"/tmp/{contender.index}"
        status, _, log = self.lab.must(
            contender.host, f"until [ -s {files}.status ]; do usleep 20000; done;"
            f" cat {files}.status {files}.log", 60).partition("\n")
        if int(status) not in expected:
            raise LabError(f"paxosctl lock on {contender} exited with {status}: {log}")

    def diagnose(self):
        """The state of each host, after a failure."""
        lines = []
        for host, contender in self.observer.newest.items():
            contender["must_exit"] = 1  # it may be monopolizing the CPU
            try:
                out = self.lab.run(host, f"paxosctl status {GROUP}; paxosctl locks {GROUP};"
                                   f" cat /tmp/{contender.index}.log; dmesg | tail -n 8", 20).out
            except LabError as error:
                out = str(error)
            lines += [f"host {host}:", out]
        return "\n".join(lines)
