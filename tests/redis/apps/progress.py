# SPDX-License-Identifier: GPL-2.0
"""What the Python applications share: their side of the protocol in ../applications."""
import os
import sys
import time

import redis
from kombu.exceptions import OperationalError

URL = os.environ["REDIS_URL"]
JOBS = int(os.environ["JOBS"])


def report(line):
    with open(os.environ["PROGRESS"], "a") as file:
        file.write(f"{line}\n")


def square(number):
    report(f"done {number}")
    return number * number


def produce(send):
    for number in map(int, sys.stdin):
        while True:
            try:
                send(number)
                break
            except (redis.ConnectionError, OperationalError):
                time.sleep(0.1)
        report(f"sent {number}")


def check(result_of):
    for number in range(JOBS):
        while (result := result_of(number)) is None:
            time.sleep(0.1)
        assert result == number * number, (number, result)
