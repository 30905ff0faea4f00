# SPDX-License-Identifier: GPL-2.0
"""The distance and the faults of the links between hosts. Client traffic is not affected.

A link is a pair (sender, receiver). It is shaped at the receiver's switch port, so that the sender
gets no hint from its own network stack.
"""

import subprocess

# The faults of a link. All but the last two are options of netem.
CUT, LOSS, NARROW = "loss 100%", "loss 30%", "rate 1mbit limit 100"
SIZE_LIMIT = "no packets of 1024 bytes or more"
QUEUE = "400 ms of other traffic in the sender's best-effort band"

PRIOMAP = "priomap" + 16 * " 0"  # band 1 takes all packets that match no filter


def port_rules(port, links):
    """`links` maps each sender to its delay in ms, and its fault or None."""
    links = {sender: link for sender, link in links.items() if any(link)}
    if not links:
        return
    yield f"qdisc add dev {port} root handle 1: prio bands {len(links) + 2} {PRIOMAP}"
    yield f"qdisc add dev {port} parent 1:2 netem {CUT}"
    for band, (sender, (delay_ms, fault)) in enumerate(links.items(), 3):
        options = "" if fault in (None, SIZE_LIMIT, QUEUE) else fault
        match = (f"filter add dev {port} parent 1: protocol ip prio 1 u32 "
                 f"match ip src {sender.ip_address}")
        yield f"qdisc add dev {port} parent 1:{band:x} netem delay {delay_ms}ms {options}"
        if fault == SIZE_LIMIT:
            yield f"{match} match u16 0 0xfc00 at 2 flowid 1:{band:x}"
        yield f"{match} flowid 1:{2 if fault == SIZE_LIMIT else band:x}"


def queue_rules(receivers):
    """These apply on the sender, because a packet's priority does not leave its host."""
    if receivers:
        yield "qdisc add dev eth0 root handle 1: prio"
        yield f"qdisc add dev eth0 parent 1:2 handle 2: prio {PRIOMAP}"
        yield "qdisc add dev eth0 parent 2:2 netem delay 400ms"
    for receiver in receivers:
        yield ("filter add dev eth0 parent 2: protocol ip prio 1 u32 "
               f"match ip dst {receiver.ip_address} flowid 2:2")


class Network:
    def __init__(self):
        self.hosts = {}      # host: its position on a line, in ms of round trip
        self.faults = {}     # link: fault
        self.installed = {}  # (options of tc, device): rules

    def connect(self, hosts):
        self.hosts = hosts
        self.repair()

    def round_trip_ms(self, host, other):
        return abs(self.hosts[host] - self.hosts[other])

    def is_intact(self, nodes):
        """Do all links between these nodes work?"""
        hosts = {node.host for node in nodes}
        return not any(hosts.issuperset(link) for link in self.faults)

    def damage(self, links, fault):
        self.faults.update(dict.fromkeys(links, fault))
        self.update()

    def repair(self):
        self.faults = {}
        self.update()

    def reset(self):
        self.connect(dict.fromkeys(self.hosts, 0))

    def update(self):
        ports = {}
        for host in self.hosts:
            port, others = f"v{host.number}", [other for other in self.hosts if other is not host]
            inbound = {other: (self.round_trip_ms(other, host) / 2, self.faults.get((other, host)))
                       for other in others}
            queued = [other for other in others if self.faults.get((host, other)) == QUEUE]
            ports[port] = list(port_rules(port, inbound))
            self.install({"eth0": list(queue_rules(queued))}, "-n", f"n{host.number}")
        self.install(ports)

    def install(self, devices, *options):
        commands = []
        for device, rules in devices.items():
            if (old := self.installed.get((options, device), [])) != rules:
                commands += [f"qdisc del dev {device} root"] * bool(old) + rules
                self.installed[options, device] = rules
        if commands:
            subprocess.run(["tc", *options, "-batch", "-"], input="\n".join(commands).encode(),
                           check=True)
