"""Tasks that the worker finds only because its options name this module."""

import os
import signal

from django.db import connection
from django.tasks import TaskContext, task

from quorumlog import DeadJob
from quorumlog.django import task_options

from .tasks import save


@task(takes_context=True)
def save_due_time(context: TaskContext) -> None:
    save.func(str(context.task_result.task.run_after))


@task
def crash() -> None:
    os.kill(os.getpid(), signal.SIGKILL)


@task_options(time_limit=1)
@task
def slow_query() -> None:
    connection.cursor().execute("SELECT pg_sleep(3600)")


def save_dead(job: DeadJob) -> None:
    save.func(f"dead {job.type}")
