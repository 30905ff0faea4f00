# SPDX-License-Identifier: GPL-2.0
"""What every client must be able to do, in turn on one socket.

A client is a function that sends a command with NLM_F_ACK, in its library's ordinary way, and
returns the reply.  Attributes are dictionaries with the names of the specification.
"""

import errno
import json
import sys
import time
from functools import partial

from common import LabError, run_steps, tool, until

INFLIGHT_MAX = 256
TRIMMED = 200


class Refused(Exception):
    """The kernel has answered with an error, whose positive number is the argument."""


def expect(got, wanted):
    if got != wanted:
        raise LabError(f"wanted {wanted!r:.300}, got {got!r:.300}")


def results(client, command, **attributes):
    reply = client(command, {"group": "kv", **attributes})
    if not isinstance(reply, dict):
        raise LabError(f"wanted one reply, got {reply!r:.300}")
    return reply["result"]


def expect_chosen(answers, values):
    expect([answer["error"] for answer in answers], [0] * len(values))
    first = min(answer["slot"] for answer in answers)
    log = tool("paxosctl", "learn", "kv", "--sync", "--raw", "--from", str(first)).split()
    expect([log[answer["slot"] - first] for answer in answers], values)


def proposes(client, count):
    values = [f"{count}.{number}" for number in range(count)]
    answers = results(client, "propose", proposal=[{"value": text.encode()} for text in values])
    expect_chosen(answers, values)


def barrier(client):
    slot = int(tool("paxosctl", "-b", "propose", "kv", "before"))
    answer, = results(client, "barrier")
    expect((answer["error"], answer["slot"], answer["last-value"]), (0, slot, slot))


def describes_log(head):
    """head(GROUP) returns the last value, log id and snapshot of a dump's first message."""
    entry = json.loads(tool("paxosctl", "-j", "learn", "kv", "--tail", "1"))
    last_value, log_id, snapshot = head("kv")
    expect((last_value, log_id.replace("-", ""), snapshot),
           (entry["slot"], entry["log_id"].replace("-", ""), None))


def add_late_node():
    """Add a learner that lacks the slots through TRIMMED, which both voters have trimmed."""
    cluster = json.loads(tool("paxosctl", "-j", "status", "kv"))["cluster"]
    tool("paxosctl", "-B", "-", input=f"""
        wait peer chosen {TRIMMED}
        trim kv {TRIMMED}
        trim peer {TRIMMED}
        format /dev/ram2 --cluster {cluster} --node 3 --join --force
        group add late --device /dev/ram2 --listen 127.0.0.1:7403
        peer add late 1 127.0.0.1:7401
        peer add late 2 127.0.0.1:7402
        member add kv 3 127.0.0.1:7403
    """)


def names_snapshot(*heads):
    add_late_node()
    until("the learner needs a snapshot",
          lambda: '"snapshot-needed"' in tool("paxosctl", "-j", "status", "late"))
    expect([head("late")[2] for head in heads], [TRIMMED] * len(heads))


def refusal(client):
    try:
        raise LabError(f"accepted: {results(client, 'propose', proposal=[{'value': b''}])}")
    except Refused as refused:
        expect(refused.args, (errno.EINVAL,))


def deletion(client):
    expect(client("group-del", {"group": "peer"}), {"group": "peer"})
    time.sleep(3)  # for the other node to notice


def failures(client):
    """The first proposal is the last to fail."""
    proposals = [{"value": b"x", "timeout-ms": 500, "client": 7, "sequence": 1}]
    proposals += [{"value": b"x", "timeout-ms": 1}] * (INFLIGHT_MAX - 1)
    wanted = [(errno.ETIMEDOUT, "timed out: the value may still be chosen")]
    wanted += [(errno.EHOSTUNREACH,
                "no quorum: the value was never sent and is withdrawn")] * (INFLIGHT_MAX - 1)
    answers = results(client, "propose", proposal=proposals)
    expect([(answer["error"], answer["message"]) for answer in answers], wanted)


def failed_barrier(client):
    answers = results(client, "barrier", **{"timeout-ms": 100})
    expect([answer["error"] for answer in answers], [errno.EHOSTUNREACH])


def run(client, with_quorum=()):
    sys.exit(run_steps([
        ("a proposal returns its slot", partial(proposes, client, 1)),
        ("a second request on the socket gets its own reply", partial(proposes, client, 2)),
        ("the largest batch returns all results in order", partial(proposes, client, INFLIGHT_MAX)),
        ("a barrier returns the last slot", partial(barrier, client)),
        ("an empty value is refused", partial(refusal, client)),
        *with_quorum,
        ("a deletion returns its reply", partial(deletion, client)),
        ("without a quorum, each proposal returns its error and text", partial(failures, client)),
        ("and so does a barrier", partial(failed_barrier, client)),
    ]))
