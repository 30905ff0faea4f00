# SPDX-License-Identifier: GPL-2.0
"""A simulated host: a network namespace, a RAM disk, a configuration file and applications."""

import collections
import contextlib
import fcntl
import json
import mmap
import os
import struct
import subprocess

from disk import Disk
from kv import Kv
from paxosctl import Paxosctl
from redis import Redis
from report import transcript

DISK_BYTES = 17 << 20
ELECTION_S = 0.5
BLKZEROOUT = 0x127F

# The contents of a configuration file. `peers` maps node ids to addresses, and `others` the names
# of further settings to their values.
Config = collections.namedtuple("Config", "cluster peers key next_key retain leader others")


def ip(*commands, prefix=()):
    subprocess.run([*prefix, "ip", "-batch", "-"], input="\n".join(commands).encode(), check=True)


def create_hosts(count):
    os.mkdir("/etc/paxos")
    subprocess.run(["insmod", "/paxos.ko"], check=True)
    subprocess.run(["modprobe", "brd", f"rd_nr={count}", f"rd_size={DISK_BYTES >> 10}"], check=True)
    subprocess.run(["scratch-ext4", "/srv"], check=True)
    ip("link add br0 up type bridge", "addr add 10.1.255.1/16 dev br0")  # for the clients
    return [Host(number) for number in range(1, count + 1)]


def prepare_for_faults(hosts):
    subprocess.run("insmod /paxos_lock.ko && modprobe -a loop dm-mod && "
                   "mount -t cgroup2 none /sys/fs/cgroup", shell=True, check=True)
    for host in hosts:
        host.ip("link set eth0 gso_max_segs 1")  # the switch must see single datagrams


class Host:
    def __init__(self, number):
        self.number, self.subnet = number, 0
        self.device = f"/dev/ram{number - 1}"
        self.disk = Disk(f"disk{number}", self.device, DISK_BYTES)
        self.home = f"/tmp/host{number}"
        self.file, self.journal_file = f"{self.home}/kv.conf", f"/srv/host{number}.img"
        self.state_directory = f"{self.home}/state"
        self.prefix = ["env", f"PAXOS_STATE_DIR={self.state_directory}",
                       "busybox", "nsenter", "-F", f"-n/run/netns/n{number}"]
        self.paxosctl = Paxosctl(["unshare", "-m", "sh", "-c",
                                  'mount --bind "$0" /etc/paxos && exec "$@"', self.home,
                                  *self.prefix])
        self.redis = Redis(self.prefix, self.home)
        self.kv = Kv(self, self.home)
        self.plugged, self.blocked = True, None
        os.makedirs(self.state_directory)
        ip(f"netns add n{number}",
           f"link add v{number} up master br0 type veth peer name eth0 netns n{number}")
        self.ip("link set lo up", "link set eth0 up", f"addr add {self.ip_address}/16 dev eth0")

    def __str__(self):
        return f"host {self.number}"

    def status(self):
        """Return the status of the group, or None if the group is not running."""
        result = self.paxosctl.run("status kv")
        return None if result.code else json.loads(result.text)

    def install_key(self, source, name=None):
        """Copy a key file to this host, and return the path of the copy."""
        path = f"{self.home}/{name or os.path.basename(source)}"
        with open(source) as key, open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "w") as copy:
            copy.write(key.read())
        return path

    def write_config(self, config):
        settings = {"cluster": config.cluster, "device": self.device,
                    "key_file": self.install_key(config.key),
                    "next_key_file": config.next_key and self.install_key(config.next_key),
                    "retain": config.retain, "leader": config.leader,
                    "election": f"{ELECTION_S}s", **config.others}
        lines = ["[group]", *(f"{name} = {value}" for name, value in settings.items() if value),
                 *(f"[peer {node}]\naddress = {at}" for node, at in config.peers.items())]
        with open(self.file, "w") as file:
            file.write("\n".join(lines) + "\n")

    def reinstall(self):
        """Lose the files that paxosctl and the applications keep on the system disk."""
        self.redis.erase()
        self.kv.erase()
        for entry in os.scandir(self.state_directory):
            os.unlink(entry)

    def reset(self):
        """Return the host to the state of a new machine."""
        self.disk.repair()
        self.redis.kill()
        self.kv.kill()
        self.reinstall()
        if self.paxosctl.run("down kv").code:  # released tools have no --force
            self.paxosctl.run("down kv --force")
        self.erase_disk()
        self.plug(True)
        self.unblock()

    # Network

    @property
    def ip_address(self):
        return f"10.1.{self.subnet}.{self.number}"

    @property
    def address(self):
        return f"{self.ip_address}:7400"

    def ip(self, *commands):
        ip(*commands, prefix=["nsenter", f"--net=/run/netns/n{self.number}"])

    def renumber(self, subnet):
        if subnet != self.subnet:
            old, self.subnet = self.ip_address, subnet
            self.ip(f"addr del {old}/16 dev eth0", f"addr add {self.ip_address}/16 dev eth0")

    def plug(self, plugged):
        if plugged != self.plugged:
            transcript.note(f"{self} is {'reconnected' if plugged else 'disconnected'}")
            ip(f"link set v{self.number} {'master br0' if plugged else 'nomaster'}")
            self.plugged = plugged

    def block(self, other):
        transcript.note(f"packets from {self} to {other} are lost")
        self.blocked = other.ip_address
        self.ip(f"neigh replace {self.blocked} lladdr 02:00:00:00:00:99 dev eth0 nud permanent")

    def unblock(self):
        if self.blocked:
            self.ip(f"neigh del {self.blocked} dev eth0")
            self.blocked = None

    # Disk

    def use_disk(self, write_ms):
        self.device, self.disk.normal_ms = self.disk.path, write_ms
        self.disk.delay(write_ms)

    def use_file(self):
        self.device, self.disk.normal_ms = self.journal_file, 0

    def follow_resize(self):
        """Use the journal file from now on if the configuration file names it."""
        with contextlib.suppress(FileNotFoundError), open(self.file) as file:
            if f"device = {self.journal_file}\n" in file.read():
                self.use_file()

    def open_disk(self):
        return open(os.open(self.disk.backing, os.O_RDWR | os.O_DIRECT), "r+b", buffering=0)

    def erase_disk(self):
        for entry in os.scandir(os.path.dirname(self.journal_file)):
            if entry.path.startswith(self.journal_file):
                os.unlink(entry)
        with self.open_disk() as disk:
            fcntl.ioctl(disk, BLKZEROOUT, struct.pack("QQ", 0, DISK_BYTES))

    def copy_disk(self):
        image = mmap.mmap(-1, DISK_BYTES, mmap.MAP_PRIVATE)  # aligned, as O_DIRECT requires
        with self.open_disk() as disk:
            disk.readinto(image)
        return image

    def restore_disk(self, image):
        with self.open_disk() as disk:
            disk.write(image)
