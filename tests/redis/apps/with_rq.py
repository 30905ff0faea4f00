# SPDX-License-Identifier: GPL-2.0
"""RQ for ../applications: with_rq.py produce|work|check"""
import sys

import progress
import redis
from rq import Queue, Worker

queue = Queue(connection=redis.Redis.from_url(progress.URL))

if sys.argv[1] == "produce":
    progress.produce(lambda number: queue.enqueue(progress.square, number, job_id=f"j{number}", result_ttl=3600))
elif sys.argv[1] == "work":
    Worker([queue], connection=queue.connection).work(logging_level="WARNING")
else:
    progress.check(lambda number: queue.fetch_job(f"j{number}").result)
