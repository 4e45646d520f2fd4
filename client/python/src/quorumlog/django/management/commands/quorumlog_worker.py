"""The worker of the backend for django.tasks."""

from argparse import ArgumentParser
from functools import partial
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import connections
from django.tasks import DEFAULT_TASK_BACKEND_ALIAS, task_backends

from quorumlog import JobRouter, JobsError, Worker
from quorumlog._command.options import add_worker_options, limit_exit_time, worker_arguments
from quorumlog._values.errors import is_retriable
from quorumlog.django._child import load_in_child
from quorumlog.django._recurring import owner_of
from quorumlog.django._registration import Registration
from quorumlog.django._schedule import Schedule
from quorumlog.django._tasks import task_modules, task_router
from quorumlog.django.backend import Backend


class Command(BaseCommand):  # type: ignore[misc]
    help = "Runs the tasks of a quorumlog backend until SIGTERM or SIGINT."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("queues", nargs="*", help="The queues, most urgent first. The default is all of QUEUES.")
        parser.add_argument("--backend", default=DEFAULT_TASK_BACKEND_ALIAS, help="The backend's alias in TASKS.")
        add_worker_options(parser)

    def run_from_argv(self, argv: list[str]) -> None:
        try:
            super().run_from_argv(argv)
        finally:
            limit_exit_time()

    def handle(self, **options: Any) -> None:
        backend = _backend(options["backend"])
        names = options["queues"] or _default_queues(backend, options)
        tasks = backend._discover_tasks()
        router = task_router(backend.alias, tasks)
        worker = _worker(backend, names, router, options)
        if not tasks:
            raise CommandError("there are no tasks; define them in an app's tasks.py, or set the option 'imports'")
        connections.close_all()  # This thread runs no task.
        if options["verbosity"] > 0:
            self.stdout.write(f"Queues: {', '.join(names)}\nTasks: {', '.join(sorted(tasks))}")
            self.stdout.flush()
        try:
            with Registration(worker, partial(self._register, backend, worker, names, options["verbosity"])):
                worker.run(router)
        except JobsError as error:
            raise CommandError(error) from error

    def _register(self, backend: Backend, worker: Worker, names: list[str], verbosity: int) -> list[Schedule]:
        recurring = backend._recurring_tasks()

        def schedule_of(name: str) -> Schedule:
            tasks = [task for task in recurring if task.queue == name]
            return Schedule(backend.queue(name), tasks, owner_of(backend.alias), worker._name)

        if "recurring" not in backend.options:
            return list(filter(_try_round, map(schedule_of, dict.fromkeys(names))))
        queues = dict.fromkeys([*backend.queue_names, *names, *(task.queue for task in recurring)])
        schedules = list(map(schedule_of, queues))
        for schedule in schedules:
            schedule.register_all()
        for schedule in schedules:
            schedule.run_round()
        if verbosity > 0:
            self.stdout.write(f"Recurring: {', '.join(task.key for task in recurring) or 'none'}")
            self.stdout.flush()
        return schedules


def _try_round(schedule: Schedule) -> bool:
    """A project without the option may lack the right to list scheduled jobs, and its queues may have no schedule."""
    try:
        schedule.run_round()
    except JobsError as error:
        if is_retriable(error):
            raise
        return False
    return True


def _backend(alias: str) -> Backend:
    backend = task_backends[alias] if alias in task_backends.settings else None
    if not isinstance(backend, Backend):
        raise CommandError(f"TASKS[{alias!r}] must have the BACKEND 'quorumlog.django.backend.Backend'")
    try:
        backend._check_options()  # The system checks may have been skipped.
    except (ImportError, JobsError, OSError, TypeError, ValueError) as error:
        raise CommandError(f"TASKS[{alias!r}] has wrong OPTIONS: {error}") from error
    return backend


def _default_queues(backend: Backend, options: dict[str, Any]) -> list[str]:
    is_unordered = isinstance(task_backends.settings[backend.alias].get("QUEUES"), (set, frozenset))
    if is_unordered and options["weights"] is not None:
        raise CommandError("--weights follows the order of the queues, but QUEUES is a set; name them in the command")
    return backend.queue_names


def _worker(backend: Backend, names: list[str], router: JobRouter, options: dict[str, Any]) -> Worker:
    for name in names:
        if backend.queues and name not in backend.queues:
            raise CommandError(f"the queue {name!r} is unknown; use one of {backend.queue_names}, or add it to QUEUES")
    try:
        arguments = worker_arguments(options, router) | backend._worker_arguments()
        worker = backend.jobs.worker(*map(backend.queue, names), **arguments)
    except ValueError as error:
        raise CommandError(error) from error
    worker._child_loader = partial(load_in_child, backend.alias, task_modules())
    return worker
