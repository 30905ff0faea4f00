# SPDX-License-Identifier: GPL-2.0
"""The record of one replicated sequence: the Paxos log, or a list in Redis.

Clients record the replies that they received. Everything that is later read from a node is
compared with those replies, and with everything that was read from any node before.
"""

from report import Failure

VALUE_PREFIX = "value-"  # such values are unique; no-ops and Redis commands need not be


class Ledger:
    def __init__(self, unit):
        self.unit = unit
        self.acknowledged = []  # (position, value, slot, host); clients append to it
        self.withdrawn = set()  # values that clients were told would never be chosen
        self.entries = {}       # position: (entry, the host that it was first read from)
        self.positions = {}     # value: position

    def observe(self, host, first, entries):
        """Record the entries that a healthy node has from position `first` on."""
        for position, entry in enumerate(entries, first):
            known, source = self.entries.setdefault(position, (entry, host))
            if known != entry:
                raise Failure("agreement", f"{self.unit} {position} is '{entry}' on {host}, "
                              f"but was '{known}' on {source}")
            if entry.startswith(VALUE_PREFIX) and \
                    self.positions.setdefault(entry, position) != position:
                raise Failure("durability", f"'{entry}' is duplicated: {self.unit}s "
                              f"{self.positions[entry]} and {position}")

    def verify(self):
        """Compare the replies to clients with each other and with the entries read so far."""
        promised = {}
        for position, value, _, host in self.acknowledged:
            found = promised.setdefault(position, value)
            if position in self.entries:
                found = self.entries[position][0]
            if found != value:
                raise Failure("durability", f"{host} acknowledged '{value}' as {self.unit} "
                              f"{position}, which contains '{found}'")
        if chosen := self.withdrawn & self.positions.keys():
            raise Failure("durability", f"'{min(chosen)}' was reported as withdrawn, but is chosen")

    def last_acknowledged(self):
        return max((reply[0] for reply in self.acknowledged), default=0)

    def salvage(self, through):
        """Forget the values after slot `through`, which a salvage may lose."""
        self.acknowledged = [reply for reply in self.acknowledged if reply[2] <= through]
        last = self.last_acknowledged()
        self.entries = {at: entry for at, entry in self.entries.items() if at <= last}
        self.positions = {value: at for value, at in self.positions.items() if at <= last}
