# SPDX-License-Identifier: GPL-2.0
"""Builds what is measured and what it is measured with, and says what a guest needs."""

import os
import pathlib
import subprocess
from collections.abc import Sequence

from common import LabError, tool

BENCH = pathlib.Path(__file__).resolve().parent
TESTS = BENCH.parent
USERSPACE = TESTS.parent / "userspace"

# As a host has it: modules lie still, and the clock is the processor's.
APPEND = "nokaslr tsc=reliable clocksource=tsc"
MEMORY_MB = 4096
NO_HISTORY = 77                         # the exit status of lab/released

Files = dict[pathlib.Path, str]         # of this machine; where they go in the guest


def prepare(module: pathlib.Path | None = None) -> pathlib.Path:
    """The folder with paxos.ko: this tree's, or the one that was given."""
    headers = tool("bash", "-c", '. "$(tests/lab/kernel.sh stock)/env" && echo "$KERNELDIR"',
                   cwd=TESTS.parent)
    module = module or pathlib.Path(tool(TESTS / "lab/build-module", headers))
    for folder in (USERSPACE, TESTS / "selftests", BENCH):
        tool("make", "-s", "-C", folder)
    # kbuild does not rerun modpost when only KBUILD_EXTRA_SYMBOLS has changed.
    (BENCH / "module/Module.symvers").unlink(missing_ok=True)
    tool("make", "-s", "-C", headers, f"M={BENCH / 'module'}", "W=1",
         f"KBUILD_EXTRA_SYMBOLS={module / 'Module.symvers'}", "modules")
    return module


def peer_files(system: str) -> Files:
    """The programs that the guest needs in order to measure another system."""
    if system == "raft":
        tool("make", "-s", "-C", BENCH, "build/raft")
        return {BENCH / "build/raft": "/bench/raft"}
    if system == "etcd":
        etcd = pathlib.Path(tool(BENCH / "peers/etcd.sh"))
        return {etcd: "/bench/etcd", etcd.with_name("etcdctl"): "/bench/etcdctl"}
    if system == "nats":
        tool("make", "-s", "-C", BENCH, "build/publisher", "build/nats.pem")
        return {pathlib.Path(tool(BENCH / "peers/nats.sh")): "/bench/nats-server",
                BENCH / "build/publisher": "/bench/publisher",
                BENCH / "build/nats.pem": "/bench/nats.pem"}
    return {}


def unordered_producer() -> Files:
    """The last paxosctl whose --lines keeps no order, or nothing if the tree lacks the git history."""
    done = subprocess.run([TESTS / "lab/released", "0.5.0", "tools"], stdout=subprocess.PIPE,
                          text=True, check=False)
    if done.returncode == NO_HISTORY:
        return {}
    if done.returncode:
        raise LabError("cannot build the tools of release 0.5.0")
    return {pathlib.Path(done.stdout.strip()) / "paxosctl/paxosctl": "/bench/released-paxosctl"}


def redis_files() -> Files:
    """The Redis module and its server.  Debian's redis-check-rdb is the server's binary."""
    return {pathlib.Path("/usr/bin/redis-check-rdb"): "/bin/redis-server",
            pathlib.Path("/usr/bin/redis-cli"): "/bin/redis-cli",
            pathlib.Path("/usr/bin/setpriv"): "/bin/setpriv-full",
            USERSPACE / "redis/paxos.so": "/paxos.so"}


def xfs_files() -> Files:
    pairs = (line.split(":") for line in tool(TESTS / "lab/xfs-files").splitlines())
    return {pathlib.Path(source): target for source, target in pairs}


def profiler(symbols: pathlib.Path, output: pathlib.Path) -> tuple[Files, list[str]]:
    """Files and QEMU's arguments for a guest that is profiled."""
    tool("make", "-s", "-C", BENCH, "build/plugin.so")
    return ({BENCH / "profiler/window.sh": "/bench/window.sh"},
            ["-plugin", f"{BENCH / 'build/plugin.so'},symbols={symbols},output={output}"])


def guest_options(module: pathlib.Path, others: Files,
                  qemu: Sequence[str] = ()) -> dict[str, object]:
    """Arguments for Lab.create()."""
    files = others | {
        module / "paxos.ko": "/paxos.ko",
        BENCH / "module/paxos_bench.ko": "/paxos_bench.ko",
        BENCH / "build/probe": "/bin/probe",
        BENCH / "build/loadgen": "/bin/loadgen",
        BENCH / "build/neighbor": "/bin/neighbor",
        BENCH / "build/holder": "/bin/holder",
        BENCH / "guest": "/bench",
        BENCH / "peers/measure.sh": "/bench/peers.sh",
        USERSPACE / "paxosctl/paxosctl": "/bin/paxosctl",
        TESTS / "selftests": "/selftests",
        pathlib.Path("/sbin/mke2fs"): "/bench/mke2fs",
    }
    # A released module, given with --module, may lack these.
    files |= {module / name: f"/{name}" for name in ("paxos_lock.ko", "paxos_rivals.ko")
              if (module / name).exists()}
    return {"kernel": "stock", "virtual_time": True, "apic_timer": True, "cuts": False,
            "disks": ["16M"], "memory_mb": MEMORY_MB, "append": APPEND,
            "files": [f"{os.fspath(source)}:{target}" for source, target in files.items()],
            "qemu": qemu}
