# SPDX-License-Identifier: GPL-2.0
"""Follow the recipes of a guide on three Debian guests that run systemd."""

import argparse
import functools
import pathlib
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/lab"))
import pages  # noqa: E402
from common import LabError, on_each, run_steps, tool  # noqa: E402
from lab import Lab  # noqa: E402
from systemd_hosts import HOSTS, Hosts, others, perform  # noqa: E402

# Jobs that a change of date would start.
MASKED = ("apt-daily.timer", "apt-daily-upgrade.timer", "dpkg-db-backup.timer", "e2scrub_all.timer",
          "e2scrub_reap.service", "fstrim.timer", "getty.target")
SERVER_PACKAGES = "keepalived nginx curl procps haproxy apache2"


class RecipeHosts(Hosts):
    def follow(self, section, page="locks.md", file_hosts=HOSTS, after_each=lambda command: None):
        """Install the files that a section of a page shows, then run its commands."""
        path = pages.GUIDES / page
        files = [file for file in pages.files(path) if file.section == section]
        commands = [command for command in pages.commands(path) if command.section == section]
        if not files and not commands:
            raise ValueError(f"{page} has no recipe in #{section}")
        for file in files:
            on_each(lambda host, file=file: self.write(host, file.path, file.text), file_hosts)
        for command in commands:
            if "scp -p /etc/paxos/" in command.text:    # the hosts have no sshd
                archive = self.run(1, "tar -C /etc -cz paxos | base64 -w0")
                for host in others(1):
                    self.run(host, f"base64 -d <<<{archive} | tar -C /etc -xzm")
                continue
            for host in command.hosts:
                self.run(int(host), command.text)
            after_each(command.text)


def disable_servers(root):
    """The tie-breaker runs none of SERVER_PACKAGES."""
    for name in "nginx", "keepalived", "haproxy", "apache2":
        (root / f"etc/systemd/system/multi-user.target.wants/{name}.service").unlink()


def make_image(work, module, customize, packages):
    root, image = work / "root", work / "image"
    tool("env", f"PACKAGES={packages}", ROOT / "tests/system/debian-root", root,
         f"{module}/paxos.ko", f"{module}/paxos_lock.ko")
    for unit in MASKED:
        (root / "etc/systemd/system" / unit).symlink_to("/dev/null")
    # Every daemon-reload runs the generators, which takes many seconds on an emulated CPU.
    (root / "etc/systemd/system-generators").mkdir(exist_ok=True)
    for generator in (root / "usr/lib/systemd/system-generators").iterdir():
        if "sysv" not in generator.name:
            (root / "etc/systemd/system-generators" / generator.name).symlink_to("/dev/null")
    customize(root)
    tool("/sbin/mkfs.ext4", "-q", "-d", root, image, "600M")
    return image


def main(description, steps, customize, packages=""):
    """Run the steps, given as {function: name}. customize(root) changes the hosts' files first."""
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("--module", required=True, help="directory that contains the modules")
    options = parser.parse_args()
    try:
        with (tempfile.TemporaryDirectory() as work,
              Lab.create(files=[f"{ROOT}/tests/lab/systemd-init:/"], disks=["600M", "24M"],
                         cuts=False, memory_mb=512,
                         append="rdinit=/systemd-init net.ifnames=0") as lab):
            image = make_image(pathlib.Path(work), options.module, customize, packages)
            for host in HOSTS:
                lab.guests[host].dir.mkdir()
                tool("cp", "--sparse=always", image, lab.guests[host].disk(0, "img"))
            hosts = RecipeHosts(lab)
            return run_steps([(name, functools.partial(perform, step, hosts))
                              for step, name in steps.items()])
    except LabError as error:
        return f"{parser.prog}: {error}"
