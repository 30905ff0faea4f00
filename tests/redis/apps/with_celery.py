# SPDX-License-Identifier: GPL-2.0
"""Celery for ../applications: with_celery.py produce|work [OPTION]...|check"""
import sys

import progress
from celery import Celery

app = Celery(broker=progress.URL, backend=progress.URL)
square = app.task(progress.square, name="square")

if sys.argv[1] == "produce":
    # The checker reads the results, so the producer does not subscribe to them.
    sender = Celery(broker=progress.URL)
    progress.produce(lambda number: sender.send_task("square", (number,), task_id=f"j{number}"))
elif sys.argv[1] == "work":
    app.worker_main(["worker", "--concurrency", "2", "--hostname", progress.URL.removeprefix("redis://"),
                     *sys.argv[2:]])
else:
    progress.check(lambda number: app.AsyncResult(f"j{number}").result)
