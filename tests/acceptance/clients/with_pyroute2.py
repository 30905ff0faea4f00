# SPDX-License-Identifier: GPL-2.0
"""The cases with pyroute2's generic netlink socket."""

import importlib.util
import sys

import cases

# The package's __init__ would import all of its protocols, which is slow under emulation.
sys.modules["pyroute2"] = importlib.util.module_from_spec(importlib.util.find_spec("pyroute2"))

from pyroute2.netlink import NLA_F_NESTED, NLM_F_ACK, NLM_F_DUMP, NLM_F_REQUEST, genlmsg, nla  # noqa: E402
from pyroute2.netlink.exceptions import NetlinkError  # noqa: E402
from pyroute2.netlink.generic import GenericNetlinkSocket  # noqa: E402

COMMANDS = {"group-del": 2, "propose": 7, "learn": 9, "barrier": 12}


class Message(genlmsg):
    nla_map = ((1, "group", "asciiz"), (11, "proposal", "Proposal"), (12, "result", "Result"),
               (25, "timeout-ms", "uint32"), (53, "last-value", "uint64"), (54, "log-id", "cdata"),
               (55, "snapshot", "uint64"))

    class Proposal(nla):
        nla_flags = NLA_F_NESTED
        nla_map = ((1, "value", "cdata"), (3, "timeout-ms", "uint32"), (5, "client", "uint64"),
                   (6, "sequence", "uint64"))

    class Result(nla):
        nla_map = ((2, "error", "uint32"), (3, "slot", "uint64"), (6, "message", "asciiz"),
                   (10, "last-value", "uint64"))


def encode(attributes):
    return [(name, {"attrs": encode(item)} if isinstance(item, dict) else item)
            for name, value in attributes.items()
            for item in (value if isinstance(value, list) else [value])]


def decode(message):
    reply = {"group": message.get_attr("group")}
    for result in message.get_attrs("result"):
        fields = {name: result.get_attr(name) for name in ("error", "slot", "message", "last-value")}
        reply.setdefault("result", []).append(fields)
    return reply


def main():
    socket = GenericNetlinkSocket()
    socket.bind("paxos", Message)

    def client(command, attributes):
        message = Message()
        message.update(cmd=COMMANDS[command], version=1, attrs=encode(attributes))
        try:
            reply, = socket.nlm_request(message, socket.prid, NLM_F_REQUEST | NLM_F_ACK)
        except NetlinkError as error:
            raise cases.Refused(error.code) from error
        return decode(reply) if isinstance(reply, Message) else None

    def head(group):
        message = Message()
        message.update(cmd=COMMANDS["learn"], version=1, attrs=[("group", group)])
        first, *_ = socket.nlm_request(message, socket.prid, NLM_F_REQUEST | NLM_F_DUMP)
        log_id = first.get_attr("log-id") or b""
        return first.get_attr("last-value"), log_id.hex(), first.get_attr("snapshot")

    cases.run(client, [
        ("a dump begins with the last value and the log id", lambda: cases.describes_log(head)),
        ("it names the snapshot that a node needs", lambda: cases.names_snapshot(head)),
    ])
