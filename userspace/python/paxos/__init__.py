# SPDX-License-Identifier: LGPL-2.1-only
"""Replicated state machines on the log of paxos.ko, through libpaxos(3).

Subclass StateMachine and pass an instance to Replica, or to paxos.aio.Replica under asyncio.
Other processes on the host write through a Submitter.
The guide is /usr/share/doc/paxos/python.md.
"""

from ._blocking import Replica, Submitter
from ._types import DiskStateMachine, Error, Info, Refused, StateMachine, Stopped, UnknownOutcome

__all__ = ["DiskStateMachine", "Error", "Info", "Refused", "Replica", "StateMachine", "Stopped",
           "Submitter", "UnknownOutcome"]
