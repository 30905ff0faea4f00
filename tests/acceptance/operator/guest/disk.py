# SPDX-License-Identifier: GPL-2.0
"""A device-mapper device on a host's RAM disk, which can be slow, fail or hang."""

import os
import subprocess


class Disk:
    def __init__(self, name, backing, size):
        self.name, self.backing, self.sectors = name, backing, size // 512
        self.path = f"/dev/mapper/{name}"
        self.target = None  # None while the device is suspended or does not exist
        self.normal_ms = 0  # the duration of a write without a fault

    def dmsetup(self, command, *arguments):
        subprocess.run(["dmsetup", command, self.name, *arguments], check=True,
                       env=os.environ | {"DM_DISABLE_UDEV": "1"})

    def remap(self, target):
        table = f"--table=0 {self.sectors} {target}"
        if not os.path.exists(self.path):
            self.dmsetup("create", table)
        elif target != self.target:
            self.dmsetup("load", table)
            self.dmsetup("resume", "--nolockfs")
        self.target = target

    def delay(self, write_ms):
        self.remap(f"delay {self.backing} 0 0 {self.backing} 0 {write_ms}" if write_ms else
                   f"linear {self.backing} 0")

    def fail(self):
        self.remap(f"flakey {self.backing} 0 0 100000 0")

    def hang(self):
        self.dmsetup("suspend", "--nolockfs")
        self.target = None

    def repair(self):
        if os.path.exists(self.path):
            self.delay(self.normal_ms)
