# SPDX-License-Identifier: GPL-2.0
"""Format and start the encrypted group "kv", with one node on each of three guests."""

import shlex
import uuid

from common import INSTALL_KEY, KEY_FILE, on_each


class Group:
    def __init__(self, lab, device="/dev/vda", options="", paxosctl="paxosctl", hosts=(1, 2, 3)):
        """The options are those of "group add"."""
        self.lab, self.device, self.options, self.paxosctl = lab, device, options, paxosctl
        self.cluster = uuid.uuid4()
        self.node_on = {host: host for host in hosts}
        self.voters = ",".join(map(str, hosts))

    def format(self, host, options="", join=False):
        self.lab.must(host, f"{self.paxosctl} format {self.device} --cluster {self.cluster}"
                      f" --node {self.node_on[host]}"
                      f" {'--join' if join else '--voters ' + self.voters} {options}")

    def start(self, host):
        """Load the module if necessary, and start the node without waiting for a leader."""
        add = (f"group add kv --device {self.device} --listen 10.77.0.{host}:7400"
               f" --key-file {KEY_FILE} {self.options}")
        self.lab.must(host, f"{INSTALL_KEY} && {{ [ -e /sys/module/paxos ] || insmod /paxos.ko; }}"
                      f" && {self._batch([add, *self._peers(host)])}")

    def add_peers(self, host):
        self.lab.must(host, self._batch(self._peers(host)))

    def _peers(self, host):
        return [f"peer add kv {node} 10.77.0.{other}:7400"
                for other, node in self.node_on.items() if other != host]

    def _batch(self, lines):
        return f"printf '%s\\n' {shlex.join(lines)} | {self.paxosctl} -B -"


class DefaultGroup:
    """The group as the guide creates it, without options.  Its files are below a mount point."""

    def __init__(self, lab, mount_point):
        self.lab = lab
        self.prepare = (
            "printf '10.77.0.%d host%d\\n' 1 1 2 2 3 3 >>/etc/hosts && insmod /paxos.ko &&"
            f" for d in /etc/paxos /var/lib; do mkdir -p $d {mount_point}$d &&"
            f" mount --bind {mount_point}$d $d || exit; done")

    def create(self):
        create = "paxosctl create kv host1 host2 host3"
        on_each(lambda host: self.lab.must(host, self.prepare))
        self.lab.must(1, create, 300)
        key = self.lab.must(1, "cat /etc/paxos/kv.key").strip()
        copy = f"(umask 077 && echo {shlex.quote(key)} >/etc/paxos/kv.key)"
        on_each(lambda host: self.lab.must(host, f"{copy} && {create}", 300), (2, 3))
        on_each(lambda host: self.lab.must(host, "paxosctl -t 60 wait kv ready"))

    def start(self, host):
        self.lab.must(host, f"{self.prepare} && paxosctl up kv")
