# SPDX-License-Identifier: GPL-2.0
"""The process of a host's application."""


class Program:
    process = None

    def is_alive(self):
        return self.process and self.process.poll() is None

    def is_running(self):
        """Is the process alive, and not stopped by a signal?"""
        if not self.is_alive():
            return False
        with open(f"/proc/{self.process.pid}/stat") as file:
            return file.read().rpartition(") ")[2][0] != "T"

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
        self.process = None
