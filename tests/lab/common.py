# SPDX-License-Identifier: GPL-2.0
"""What all of the lab uses."""

import base64
import concurrent.futures
import os
import pathlib
import subprocess
import time

HERE = pathlib.Path(__file__).resolve().parent
MAX_GUESTS = 7

# As in cache.sh.
os.environ["PATH"] += ":/usr/sbin:/sbin"

# A guest loses its files when it reboots: run INSTALL_KEY after each boot.
KEY_FILE = "/tmp/kv.key"
INSTALL_KEY = f"(umask 077 && echo {base64.b64encode(os.urandom(32)).decode()} >{KEY_FILE})"

# For file systems that lose power.  A cut can tear ext4's superblock, which has two sectors.  Its
# checksum would then prevent the mount that replays the journal, and the guests have no fsck.
EXT4_OPTIONS = ("-q", "-t", "ext4", "-O", "^metadata_csum")


class LabError(Exception):
    """A guest or the lab itself failed (not: a command that exits non-zero)."""


def tool(*command, **keywords):
    """Run a host command that must work; return its output."""
    done = subprocess.run(command, capture_output=True, text=True, check=False, **keywords)
    if done.returncode:
        raise LabError(f"{' '.join(map(str, command))}: {done.stderr.strip() or done.returncode}")
    return done.stdout.strip()


def release_names():
    return tool("bash", "-c", ". ./cache.sh && release_names", cwd=HERE).split()


def previous_release():
    return tool("bash", "-c", ". ./cache.sh && previous_release", cwd=HERE)


def until(what, function, timeout_s=120, pause_s=0.5):
    """Call the function until its result is true, and return that result."""
    deadline = time.monotonic() + timeout_s
    while not (result := function()):
        if time.monotonic() > deadline:
            raise LabError(f"timed out after {timeout_s} s, waiting until {what}")
        time.sleep(pause_s)
    return result


def on_each(function, nodes=(1, 2, 3)):
    """Call function(node) for all nodes concurrently; return the results by node."""
    with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        return dict(zip(nodes, pool.map(function, nodes), strict=True))


class Tap:
    """Print test results in the Test Anything Protocol."""

    def __init__(self):
        self.count = self.failures = 0

    def ok(self, name):
        self.count += 1
        print(f"ok {self.count} - {name}", flush=True)

    def fail(self, name, detail=""):
        self.count += 1
        self.failures += 1
        print(f"not ok {self.count} - {name}", flush=True)
        self.note(detail)

    def skip(self, name, reason):
        self.ok(f"{name} # SKIP {reason}")

    @staticmethod
    def note(text):
        for line in str(text).splitlines():
            print(f"# {line}", flush=True)

    def finish(self):
        """Print the plan; return the exit status."""
        print(f"1..{self.count}", flush=True)
        return int(self.failures > 0)


def run_steps(steps):
    """Run each (name, function) as a test, skipping the rest after a failure; return the status."""
    tap = Tap()
    for name, step in steps:
        if tap.failures:
            tap.skip(name, "an earlier step failed")
            continue
        try:
            step()
        except (LabError, ValueError, KeyError) as error:
            tap.fail(name, error)
        else:
            tap.ok(name)
    return tap.finish()
