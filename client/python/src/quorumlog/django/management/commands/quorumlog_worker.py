"""The worker of the backend for django.tasks."""

import os
import threading
from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import connections
from django.tasks import DEFAULT_TASK_BACKEND_ALIAS, task_backends

from quorumlog import JobsError, Worker
from quorumlog._worker.worker import DEFAULT_GRACE_PERIOD
from quorumlog.django._tasks import discover_tasks, task_router
from quorumlog.django.backend import Backend

_EXIT_TIME = 5


class Command(BaseCommand):  # type: ignore[misc]
    help = "Runs the tasks of a quorumlog backend until SIGTERM or SIGINT."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("queues", nargs="*", help="The queues, most urgent first. The default is all of QUEUES.")
        parser.add_argument("--backend", default=DEFAULT_TASK_BACKEND_ALIAS, help="The backend's alias in TASKS.")
        parser.add_argument("--concurrency", type=int, default=1, help="How many tasks run at once. The default is 1.")
        parser.add_argument("--rotate", action="store_true", help="Lets the queues take turns.")
        parser.add_argument(
            "--time-limit",
            type=float,
            metavar="SECONDS",
            help="Cancels async tasks after this time. The worker exits if overdue tasks hold every slot.",
        )
        parser.add_argument(
            "--grace-period",
            type=float,
            default=DEFAULT_GRACE_PERIOD,
            metavar="SECONDS",
            help="How long running tasks may take after a signal. The default is %(default)s.",
        )

    def run_from_argv(self, argv: list[str]) -> None:
        try:
            super().run_from_argv(argv)
        finally:
            # Python waits for thread pools when it exits, and a hung task may block one for ever.
            timer = threading.Timer(_EXIT_TIME, os._exit, [1])
            timer.daemon = True
            timer.start()

    def handle(self, **options: Any) -> None:
        backend = _backend(options["backend"])
        names = options["queues"] or backend.queue_names
        worker = _worker(backend, names, options)
        tasks = discover_tasks(backend.options.get("imports", ()))
        if not tasks:
            raise CommandError("there are no tasks; define them in an app's tasks.py, or set the option 'imports'")
        connections.close_all()  # This thread runs no task.
        if options["verbosity"] > 0:
            self.stdout.write(f"Queues: {', '.join(names)}\nTasks: {', '.join(sorted(tasks))}")
            self.stdout.flush()
        try:
            worker.run(task_router(backend.alias, tasks))
        except JobsError as error:
            raise CommandError(error) from error


def _backend(alias: str) -> Backend:
    backend = task_backends[alias] if alias in task_backends.settings else None
    if not isinstance(backend, Backend):
        raise CommandError(f"TASKS[{alias!r}] must have the BACKEND 'quorumlog.django.backend.Backend'")
    return backend


def _worker(backend: Backend, names: list[str], options: dict[str, Any]) -> Worker:
    for name in names:
        if backend.queues and name not in backend.queues:
            raise CommandError(f"the queue {name!r} is unknown; use one of {backend.queue_names}, or add it to QUEUES")
    try:
        return backend.jobs.worker(
            *map(backend.queue, names),
            concurrency=options["concurrency"],
            rotate=options["rotate"],
            time_limit=options["time_limit"],
            fail_when_hung=options["time_limit"] is not None,
            grace_period=options["grace_period"],
        )
    except ValueError as error:
        raise CommandError(error) from error
