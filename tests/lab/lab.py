# SPDX-License-Identifier: GPL-2.0
"""Guests for tests: start them, run commands in them, cut power and network.

A lab is a directory; all state is files in it, so that a shell script (through
the command `guest`) and Python use the same lab. Guest N lives in gN/:

    pid         its QEMU
    console     all that its kernel said
    in out err  its virtio-serial ports, as named pipes (see `init`)
    diskI.img   the disk; diskI.base as it was at boot; diskI.log all written since
                (these two if the lab cuts power)

    with Lab.create(kernel="debug", files=["paxos.ko:/paxos.ko"]) as lab:
        lab.boot(1, 2, 3)
        print(lab.run(1, "ip addr").out)
        lab.cut(1)              # power off: unflushed writes are lost
        lab.boot(1)             # with the disk that is left
        lab.partition([1], [2, 3])
        lab.heal()
"""

import base64
import collections
import contextlib
import fcntl
import json
import os
import pathlib
import random
import re
import select
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

import network
from common import HERE, MAX_GUESTS, LabError, tool

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "paxos-lab"
COVERAGE = os.environ.get("PAXOS_LAB_COVERAGE")

BOOT_TIMEOUT_S = 240
RUN_TIMEOUT_S = 120
# Without five levels of page tables: identify_cpu() forgets for a moment that it has
# them, and an interrupt just then (the host is busy) makes KASAN see wild addresses.
# Without ERMS and FSRM: the kernel would copy and clear with `rep movsb`, which is
# emulated byte by byte.
CPU = "max,la57=off,erms=off,fsrm=off"
CONSOLE_TAIL = 40

# For each architecture: the emulator, and the guest's console.
MACHINES = {
    "amd64": (["qemu-system-x86_64", "-machine", "q35", "-cpu", CPU], "ttyS0"),
    "arm64": (["qemu-system-aarch64", "-machine", "virt", "-cpu", "cortex-a72"], "ttyAMA0"),
}

# Lockdep and the checks of slub_debug only print a report; panic_on_warn turns the rest into a panic.
TROUBLE = re.compile(
    rb"Kernel panic|WARNING:|BUG:|BUG \S+ \(|Oops|UBSAN:|KASAN:|general protection|"
    rb"suspicious RCU usage|INFO: task .* blocked|possible recursive locking|"
    rb"possible circular locking|inconsistent lock state")

KERNEL_ARGUMENTS = (
    "loglevel=5 panic_on_warn=1 oops=panic panic=-1 "
    # an emulated processor stalls when the host is busy
    "log_buf_len=1M watchdog_thresh=60 rcupdate.rcu_cpu_stall_timeout=200 "
    "random.trust_cpu=on mitigations=off "
    # and its timer may not tick while the kernel looks whether it does
    "no_timer_check "
    # code is translated anew for each address at which it runs
    "norandmaps "
    # Debian's kernel tries all its ciphers while it boots
    "cryptomgr.notests")

OWN_PROCESS_GROUP = {"process_group": 0} if sys.version_info >= (3, 11) else {"preexec_fn": os.setpgrp}

Result = collections.namedtuple("Result", "status out err")


def exit_on_signals():
    """Unwind the stack on SIGTERM and SIGHUP, because the guests would outlive a killed process."""
    if threading.current_thread() is threading.main_thread():
        for number in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, lambda number, _: sys.exit(128 + number))


STATE, STARTED = 0, 19  # in process_status()


def process_status(pid):
    """The fields of /proc/PID/stat after the name; empty if the process is gone."""
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return []


def quoted(text):
    """Text as one word of the guest's shell, on one line."""
    escapes = {"\\": "\\\\", "'": "\\'", "\n": "\\n", "\t": "\\t", "\r": "\\r"}
    return "$'" + "".join(escapes.get(c, c) for c in text) + "'"


def prepare_system(kernel_dir, initramfs, files):
    """Build an initramfs for a kernel; return the settings needed to boot both."""
    script = '. "$1/env" && echo "${KERNEL_ARCH:-amd64} $KERNEL_IMAGE"'
    arch, image = tool("bash", "-c", script, "-", kernel_dir).split(" ", 1)
    tool(HERE / "initramfs.sh", kernel_dir, initramfs, *files)
    return {"kernel": kernel_dir, "arch": arch, "image": image, "initramfs": str(initramfs)}


class Guest:
    """One virtual machine."""

    def __init__(self, lab, number):
        self.lab, self.number = lab, number
        self.dir = lab.dir / f"g{number}"

    def system(self):
        """The kernel and initramfs that this guest boots: see `prepare_system`."""
        return self.lab.settings["systems"].get(str(self.number), self.lab.settings)

    # Life

    def start(self, qemu=()):
        """Power on, with these arguments of QEMU's besides; `wait` until it is up."""
        if self.alive():
            raise LabError(f"guest {self.number} is already running")
        self.dir.mkdir(exist_ok=True)
        for port in ("in", "out", "err"):
            for end in ("in", "out"):
                pipe = self.dir / f"{port}.{end}"
                pipe.unlink(missing_ok=True)
                os.mkfifo(pipe)
        (self.dir / "console").write_bytes(b"")
        prefix, command = self._qemu()
        command += qemu
        with open(self.dir / "qemu.out", "wb") as output:
            # Not a new session: the scheduler's autogroups would then ignore the parts' priorities.
            process = subprocess.Popen(prefix + command, stdin=subprocess.DEVNULL, stdout=output,
                                       stderr=output, **OWN_PROCESS_GROUP)
        self.lab.children.append(process)
        (self.dir / "pid.new").write_text(f"{process.pid} {process_status(process.pid)[STARTED]}")
        (self.dir / "pid.new").replace(self.dir / "pid")

    def wait(self, timeout_s=BOOT_TIMEOUT_S):
        """Wait until its agent answers."""
        with self._pipe("out") as out:
            data = b""
            deadline = time.monotonic() + timeout_s
            while b"ready\n" not in data:
                data += self._read(out, deadline, "boot")

    def kill(self):
        """Power off: QEMU ends at once."""
        pid, _ = self._process()
        while self.alive():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
            time.sleep(0.01)
        # Whoever asks what we took of the processor wants to know of our guests, too.
        for process in self.lab.children:
            if process.pid == pid:
                process.wait()

    def alive(self):
        """Is this guest's own QEMU running, and not a later process with its pid?"""
        # The command line cannot tell, because it is empty during each exec().
        pid, started = self._process()
        fields = process_status(pid)
        return bool(fields) and fields[STATE] not in "ZX" and int(fields[STARTED]) == started

    def processor_s(self):
        """What its QEMU has taken of the host's processors, in seconds."""
        fields = process_status(self._process()[0])
        if not fields:
            return 0
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    # Use

    def run(self, command, timeout_s=RUN_TIMEOUT_S, stdout=None, stderr=None):
        """Run a shell command; pass on its output as it comes, if files are given."""
        mark = b"\001%016x " % random.getrandbits(64)
        label = mark.decode().strip("\001 ")
        line = (f"( (eval {quoted(command)}) </dev/null >&3 2>&4 3>&- 4>&- 5<&-; s=$?; "
                f"printf '\\001{label} %d\\n' $s >&3; printf '\\001{label} %d\\n' $s >&4 ) &\n")
        with self._lock(), self._pipe("out") as out, self._pipe("err") as err:
            deadline = time.monotonic() + timeout_s
            self._tell(line)
            # What a command writes to the one port does not wait for the other.
            streams = {out: Stream(mark, stdout), err: Stream(mark, stderr)}
            while not all(stream.status for stream in streams.values()):
                for fd in self._readable(streams, deadline, command):
                    streams[fd].feed(self._take(fd, command))
            self.check()
            status = int(streams[out].status)
            return Result(status, streams[out].text(), streams[err].text())

    def check(self):
        """Fail when the kernel has complained on the console."""
        if TROUBLE.search(self.console()):
            deadline = time.monotonic() + 10
            while self.alive() and time.monotonic() < deadline:  # let it say all
                size = len(self.console())
                time.sleep(0.5)
                if size == len(self.console()):
                    break
            raise LabError(f"the kernel of guest {self.number} reported a problem:\n" + self.tail())

    def save_coverage(self, directory):
        """Store an archive of the modules' gcov counters for lab/coverage."""
        try:
            # The files in debugfs have size 0, so tar needs copies.
            data = self.lab.must(self.number, "cp -a /sys/kernel/debug/gcov /tmp && cd /tmp/gcov && tar c . | base64")
            pathlib.Path(directory, f"{self.lab.dir.name}-{self.number}.tar").write_bytes(base64.b64decode(data))
        except (LabError, ValueError) as error:
            print(f"guest {self.number} gave no coverage: {error}", file=sys.stderr)

    def console(self):
        return (self.dir / "console").read_bytes()

    def tail(self, lines=CONSOLE_TAIL):
        """The end of the console, from the first sign of trouble if there is one."""
        text = self.console()
        found = TROUBLE.search(text)
        if found:
            text = text[text.rfind(b"\n", 0, found.start()) + 1:]
            chosen = text.splitlines()[:2 * lines]
        else:
            chosen = text.splitlines()[-lines:]
        return "\n".join("  | " + line.decode(errors="replace") for line in chosen)

    # Disks

    def disk(self, index, kind):
        return self.dir / f"disk{index}.{kind}"

    def lose_unflushed(self, seed):
        """After `kill`: make each disk what a power cut may leave of it."""
        said = []
        for index, _ in enumerate(self.lab.settings["disks"]):
            image = self.disk(index, "img")
            said.append(tool(HERE / "powercut", self.disk(index, "base"), self.disk(index, "log"),
                             image, str(seed + index)))
        return "; ".join(said)

    # Inside

    def _accelerator(self):
        """QEMU's arguments for the guest's CPU and clock. README.md describes PAXOS_LAB_ACCEL."""
        chosen = os.environ.get("PAXOS_LAB_ACCEL")
        if self.lab.settings["virtual_time"]:
            # The guest sees the same times and random numbers in each run.
            return ["-accel", "tcg", "-icount", "shift=0,sleep=off",
                    "-rtc", "base=2026-01-01,clock=vm", "-seed", "1"]
        if chosen == "fast":
            return ["-accel", "tcg", "-icount", "shift=0,sleep=on"]
        return ["-accel", chosen if chosen and self.system()["arch"] == "amd64" else "tcg"]

    def _qemu(self):
        lab = self.lab
        prefix, netdev = lab.network.attach(self.number)
        system, append = self.system(), lab.settings["append"]
        emulator, console = MACHINES[system["arch"]]
        command = [
            *emulator, "-name", f"guest{self.number}",
            *self._accelerator(), "-smp", str(lab.settings["cpus"]),
            "-m", str(lab.settings["memory_mb"]), "-nodefaults", "-no-user-config",
            "-display", "none", "-no-reboot",
            "-kernel", system["image"], "-initrd", system["initramfs"],
            "-append", f"console={console} {KERNEL_ARGUMENTS} guest={self.number} {append}",
            "-serial", f"file:{self.dir}/console",
            "-netdev", netdev, "-device",
            f"virtio-net-pci,netdev=net0,romfile=,mac=52:54:00:77:00:{self.number:02x}",
            "-device", "virtio-serial-pci",
        ]
        command += lab.settings["qemu"]
        if lab.settings["fua"]:
            command += ["-device", "virtio-scsi-pci"]
        for port in ("in", "out", "err"):
            command += ["-chardev", f"pipe,id={port},path={self.dir}/{port}",
                        "-device", f"virtserialport,chardev={port},name={port}"]
        for index, size in enumerate(lab.settings["disks"]):
            command += self._disk_arguments(index, size)
        return prefix, command

    def _disk_arguments(self, index, size):
        image, base, log = (self.disk(index, kind) for kind in ("img", "base", "log"))
        if not image.exists():
            tool("truncate", "-s", size, image)
        # no-flush: a flush counts when it is logged; the host's own disk need not wait
        command = ["-blockdev",
                   f"driver=file,node-name=f{index},filename={image},cache.no-flush=on"]
        device = "virtio-blk-pci,drive={},serial=disk%d,write-cache=on" % index
        # A merged request can have IOV_MAX vectors, and then fails when the log adds its own.
        unmerged = ",request-merging=off"
        if self.lab.settings["fua"]:
            device, unmerged = "scsi-hd,drive={},dpofua=on,write-cache=on", ""
        if not self.lab.settings["cuts"]:
            return command + ["-device", device.format(f"f{index}")]
        tool("cp", "--sparse=always", image, base)
        log.write_bytes(b"")
        return command + [
            "-blockdev", f"driver=file,node-name=l{index},filename={log},cache.no-flush=on",
            "-blockdev", f"driver=blklogwrites,node-name=b{index},file=f{index},log=l{index},"
                         "log-super-update-interval=1,log-sector-size=512",
            "-device", device.format(f"b{index}") + unmerged,
        ]

    def _process(self):
        """The pid and start time of its latest QEMU."""
        try:
            pid, started = (self.dir / "pid").read_text().split()
        except OSError:
            return 0, 0
        return int(pid), int(started)

    @contextlib.contextmanager
    def _lock(self):
        """One command at a time; others wait."""
        with open(self.dir / "lock", "w", encoding="ascii") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield

    @contextlib.contextmanager
    def _pipe(self, port):
        """Read end of a port. QEMU holds the other, so it has no end of file."""
        fd = os.open(self.dir / f"{port}.out", os.O_RDONLY | os.O_NONBLOCK)
        try:
            yield fd
        finally:
            os.close(fd)

    def _tell(self, line):
        """Give the guest's `init` a line."""
        if not self.alive():
            raise LabError(f"guest {self.number} is off")
        with open(self.dir / "in.in", "r+b", buffering=0) as pipe:  # r+: never waits for QEMU
            pipe.write(line.encode())

    def _readable(self, fds, deadline, what):
        """The pipes that hold something; fails when the guest cannot answer any more."""
        while True:
            ready, _, _ = select.select(list(fds), [], [], 0.2)
            if ready:
                return ready
            if not self.alive():
                self._gone(what)
            self.check()
            if time.monotonic() > deadline:
                self._show_blocked_tasks()
                raise LabError(f"guest {self.number}: timed out: {what}\n{self.tail()}")

    def _take(self, fd, what):
        """What a pipe holds: also what a guest said just before its end."""
        try:
            data = os.read(fd, 65536)
        except BlockingIOError:
            return b""
        if not data and not self.alive():
            self._gone(what)
        return data

    def _gone(self, what):
        raise LabError(f"guest {self.number} exited unexpectedly ({what}):\n{self.tail()}\n" +
                       (self.dir / "qemu.out").read_text(errors="replace"))

    def _read(self, fd, deadline, what):
        self._readable([fd], deadline, what)
        return self._take(fd, what)

    def _show_blocked_tasks(self):
        """Have a hung guest tell on its console what it waits for."""
        with contextlib.suppress(LabError):
            self._tell("echo 8 >/proc/sys/kernel/printk; echo w >/proc/sysrq-trigger\n")
            time.sleep(3)


class Stream:
    """One output of a command: everything up to its end mark."""

    def __init__(self, mark, copy_to):
        self.mark, self.copy_to = mark, copy_to
        self.data, self.passed, self.status = b"", 0, None

    def feed(self, data):
        self.data += data
        start = self.data.find(self.mark)
        line = self.data.find(b"\n", start)
        if start >= 0 and line >= 0:
            self.status = self.data[start + len(self.mark):line].decode()
            self.data = self.data[:start]
        elif start < 0:  # the mark may be half there
            half = self.data.find(self.mark[:1], max(0, len(self.data) - len(self.mark)))
            start = half if half >= 0 else len(self.data)
        self._pass_on(min(start, len(self.data)))

    def text(self):
        return self.data.decode(errors="surrogateescape")

    def _pass_on(self, end):
        if self.copy_to and end > self.passed:
            self.copy_to.write(self.data[self.passed:end])
            self.copy_to.flush()
        self.passed = end


class Lab:
    """Up to seven guests and the network between them."""

    def __init__(self, directory):
        self.dir = pathlib.Path(directory).resolve()
        try:
            self.settings = json.loads((self.dir / "settings").read_text())
        except OSError as error:
            raise LabError(f"no lab in {self.dir}: start one with `guest with`") from error
        self.network = network.of(self.settings["network"])
        self.guests = {n: Guest(self, n) for n in range(1, MAX_GUESTS + 1)}
        self.children = []

    @classmethod
    def create(cls, kernel="stock", files=(), disks=("64M",), memory_mb=None, cpus=1, append="",
               virtual_time=False, apic_timer=False, cuts=True, qemu=(), fua=False):
        """A new lab, with nothing running yet; not `cuts`: nobody will cut its power.

        `apic_timer`: keep the usual timer in virtual time, as benchmarks do. See README.md.
        `qemu`: more arguments of QEMU's.
        `fua`: SCSI disks with FUA; the guest must load virtio_scsi and sd_mod.
        """
        exit_on_signals()
        if os.environ.get("PAXOS_LAB_ACCEL") == "fast" and not virtual_time:
            cpus = 1  # with two, the guest's boot times out
        if virtual_time and kernel == "stock" and cpus == 1 and not apic_timer:
            append = f"nolapic_timer {append}"
        kernel_dir = kernel if "/" in kernel else tool(HERE / "kernel.sh", kernel)
        directory = pathlib.Path(tempfile.mkdtemp(prefix="paxos-lab."))
        settings = {
            "systems": {}, "disks": list(disks), "cpus": cpus,
            "memory_mb": memory_mb or (1024 if "/debug-" in kernel_dir else 384),
            "append": append, "network": None, "virtual_time": virtual_time,
            "cuts": cuts, "qemu": list(qemu), "fua": fua,
        }
        try:
            settings |= prepare_system(kernel_dir, directory / "initramfs", files)
            settings["network"] = network.create(directory)
            (directory / "settings").write_text(json.dumps(settings, indent=1))
        except BaseException:
            shutil.rmtree(directory)
            raise
        return cls(directory)

    def __enter__(self):
        return self

    def __exit__(self, *exception):
        self.stop()

    def set_kernel(self, number, kernel_dir, files):
        """Give one guest its own kernel and files, from its next boot."""
        self.settings["systems"][str(number)] = prepare_system(
            kernel_dir, self.dir / f"initramfs{number}", files)
        (self.dir / "settings").write_text(json.dumps(self.settings, indent=1))

    def boot(self, *numbers, timeout_s=BOOT_TIMEOUT_S):
        for number in numbers:
            self.guests[number].start()
        for number in numbers:
            self.guests[number].wait(timeout_s)

    def run(self, number, command, timeout_s=RUN_TIMEOUT_S, **outputs):
        return self.guests[number].run(command, timeout_s, **outputs)

    def must(self, number, command, timeout_s=300):
        """Run a command that has to succeed; return its standard output."""
        done = self.run(number, command, timeout_s)
        if done.status:
            raise LabError(f"host {number}: {command}: exit {done.status}: {done.out}{done.err}")
        return done.out

    def put(self, number, source, destination):
        """Copy a small file into a guest."""
        data = base64.b64encode(pathlib.Path(source).read_bytes()).decode()
        done = self.run(number, f"echo {data} | base64 -d >{quoted(str(destination))}")
        if done.status:
            raise LabError(f"put {destination}: {done.err}")

    def get(self, number, source, destination):
        """Copy a small file out of a guest."""
        done = self.run(number, f"cat {quoted(str(source))}")
        if done.status:
            raise LabError(f"get {source}: {done.err}")
        pathlib.Path(destination).write_bytes(done.out.encode(errors="surrogateescape"))

    def cut(self, number, seed=None):
        """Cut a guest's power: what it did not flush is lost, in part or whole."""
        if not self.settings["cuts"]:
            raise LabError("cannot cut power: this lab was created without a write log")
        seed = random.randrange(2**32) if seed is None else seed
        self.guests[number].kill()
        return self.guests[number].lose_unflushed(seed)

    def off(self, number):
        """Switch a guest off, losing nothing it wrote."""
        self.guests[number].kill()

    def net(self, number, up):
        """Pull or plug a guest's network cable."""
        self.network.link(number, up)

    def block(self, *pairs):
        """Drop what goes from a to b, for each (a, b): a one-way fault."""
        self.network.block(pairs)

    def partition(self, *groups):
        """Guests hear only those of their own group."""
        self.block(*((a, b) for one in groups for other in groups if one is not other
                     for a in one for b in other))

    def heal(self):
        """End every fault of the network."""
        self.network.block([])
        for number, guest in self.guests.items():
            if guest.alive():
                self.network.link(number, True)

    def check(self):
        """Fail when any kernel has complained."""
        for guest in self.guests.values():
            if (guest.dir / "console").exists():
                guest.check()

    def stop(self):
        """End everything; the lab is gone after this."""
        for guest in self.guests.values():
            if COVERAGE and guest.alive():
                guest.save_coverage(COVERAGE)
            guest.kill()
        self.network.remove()
        shutil.rmtree(self.dir, ignore_errors=True)
