# SPDX-License-Identifier: GPL-2.0
"""What all of the lab uses."""

import pathlib
import subprocess

HERE = pathlib.Path(__file__).resolve().parent
MAX_GUESTS = 7


class LabError(Exception):
    """A guest or the lab itself failed (not: a command that exits non-zero)."""


def tool(*command, **keywords):
    """Run a host command that must work; return its output."""
    done = subprocess.run(command, capture_output=True, text=True, check=False, **keywords)
    if done.returncode:
        raise LabError(f"{' '.join(map(str, command))}: {done.stderr.strip() or done.returncode}")
    return done.stdout.strip()


def run_steps(steps):
    """Each (what, function) until one fails, as TAP; return the exit status."""
    print(f"1..{len(steps)}", flush=True)
    for number, (what, step) in enumerate(steps, 1):
        try:
            step()
        except (LabError, ValueError, KeyError) as error:
            print(f"not ok {number} - {what}")
            print("\n".join(f"# {line}" for line in str(error).splitlines()))
            return 1
        print(f"ok {number} - {what}", flush=True)
    return 0
