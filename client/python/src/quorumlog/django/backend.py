"""A backend for django.tasks. Its worker is the management command quorumlog_worker.

    INSTALLED_APPS = [..., "quorumlog.django"]
    TASKS = {"default": {"BACKEND": "quorumlog.django.backend.Backend"}}

Its OPTIONS are the arguments of `Jobs`, with "middleware" as dotted paths. "queues" maps a queue's name to the
arguments of `Jobs.declare`, and "imports" lists further modules with tasks.
"""

import inspect
from collections.abc import Mapping, Sequence
from typing import Any

from django.core import checks
from django.core.signals import setting_changed
from django.tasks import DEFAULT_TASK_QUEUE_NAME, Task, TaskResult, signals
from django.tasks.backends.base import BaseTaskBackend
from django.utils import timezone
from django.utils.module_loading import import_string

from .._errors import JobsError
from .._jobs import Jobs
from .._queues.queue import Queue
from ._connections import DatabaseConnections
from ._tasks import job_fields, new_result

_OWN_OPTIONS = ("imports", "middleware", "queues")

# Django makes a backend for each thread and async request. Those of one alias share their client and queues.
_clients: dict[str, Jobs] = {}
_queues: dict[tuple[str, str], Queue] = {}


def _forget_clients(setting: str, **details: object) -> None:
    if setting == "TASKS":
        _clients.clear()
        _queues.clear()


setting_changed.connect(_forget_clients)


class Backend(BaseTaskBackend):  # type: ignore[misc]
    """It has no priorities, and stores no results."""

    supports_defer = True
    supports_async_task = True

    def __init__(self, alias: str, params: Mapping[str, Any]) -> None:
        super().__init__(alias, params)
        self.queue_names: list[str] = list(params.get("QUEUES") or [DEFAULT_TASK_QUEUE_NAME])

    @property
    def jobs(self) -> Jobs:
        """The client, which connects at its first use."""
        if self.alias not in _clients:
            arguments = {name: value for name, value in self.options.items() if name not in _OWN_OPTIONS}
            middleware = [import_string(path)() for path in self.options.get("middleware", ())]
            _clients.setdefault(self.alias, Jobs(**arguments, middleware=[DatabaseConnections(), *middleware]))
        return _clients[self.alias]

    def queue(self, name: str = DEFAULT_TASK_QUEUE_NAME) -> Queue:
        """Returns a queue, which is declared at its first use."""
        if (self.alias, name) not in _queues:
            options = self.options.get("queues", {}).get(name, {})
            _queues[self.alias, name] = self.jobs.declare(name, **options, lazy=True)
        return _queues[self.alias, name]

    def enqueue(self, task: Task, args: Sequence[object], kwargs: Mapping[str, object]) -> TaskResult:
        self.validate_task(task)
        result = new_result(task, args, kwargs)
        queue = self.queue(task.queue_name)
        if task.run_after is None:
            queue.send(job_fields(result))
        elif timezone.is_aware(task.run_after):
            queue.send_at(task.run_after, job_fields(result))
        else:
            queue.send_at(task.run_after.astimezone(), job_fields(result))
        signals.task_enqueued.send(type(self), task_result=result)
        return result

    def check(self, **kwargs: object) -> list[checks.Error]:
        """Finds wrong options without asking the cluster."""
        try:
            self._check_options()
        except (ImportError, JobsError, TypeError, ValueError) as error:
            return [checks.Error(f"TASKS[{self.alias!r}] has wrong OPTIONS: {error}", id="quorumlog.E001")]
        except OSError as error:  # A build that runs management commands may lack the TLS files.
            return [checks.Warning(f"TASKS[{self.alias!r}] can't connect: {error}", id="quorumlog.W001")]
        return []

    def _check_options(self) -> None:
        known = sorted({*inspect.signature(Jobs).parameters, *_OWN_OPTIONS})
        for option in self.options:
            if option not in known:
                raise ValueError(f"{option!r} is unknown; use one of {known}")
        for name in [*self.queue_names, *self.options.get("queues", ())]:
            if self.queues and name not in self.queues:
                raise ValueError(f"the queue {name!r} has options, but is unknown; add it to QUEUES")
            self.queue(name)
