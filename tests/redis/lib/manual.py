# SPDX-License-Identifier: GPL-2.0
"""The text of paxos-redis(7), for tests that compare it with the module's behavior."""
import os
import re
import subprocess

from .servers import HERE


def differences():
    """The section DIFFERENCES FROM PLAIN REDIS as one line, without markup."""
    page = subprocess.run(["mandoc", "-Tascii", "-Owidth=1000",
                           os.path.join(HERE, "../../../userspace/redis/paxos-redis.7")],
                          check=True, stdout=subprocess.PIPE, text=True).stdout
    section = re.search(r"^DIFFERENCES FROM PLAIN REDIS$(.*?)^\S", re.sub(".\b", "", page), re.MULTILINE | re.DOTALL)
    return " ".join(section[1].split())
