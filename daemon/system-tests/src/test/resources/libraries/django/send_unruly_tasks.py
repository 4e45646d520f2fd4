"""Sends tasks that fail in a child, each followed by one that must still succeed, and prints their states."""

import os
import time

import django
from django.tasks import Task


def run(task: Task, *args: object) -> None:
    result = task.using(queue_name=os.environ["QUEUE"]).enqueue(*args)
    while not result.is_finished:
        time.sleep(0.05)
        result.refresh()
    print("status", result.status)


def main() -> None:
    django.setup()
    from shop import tasks, unruly

    for failing in (unruly.crash, unruly.slow_query):
        run(failing)
        run(tasks.save, "next")


main()
