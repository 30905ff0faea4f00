# SPDX-License-Identifier: GPL-2.0
"""redis-py.py SERVICE PORT: writes through Sentinel, and prints the server's process id or the error."""
import sys
import time

import redis

client = redis.Sentinel([(f"127.0.0.{node}", int(sys.argv[2])) for node in (1, 2, 3)]).master_for(sys.argv[1])
while True:
    try:
        client.incr("n")
        print("ok", client.info("server")["process_id"], flush=True)
    except redis.RedisError as error:
        print("error", error, flush=True)
    time.sleep(0.05)
