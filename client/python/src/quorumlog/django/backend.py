"""A backend for django.tasks. Its worker is the management command quorumlog_worker.

    INSTALLED_APPS = [..., "quorumlog.django"]
    TASKS = {"default": {"BACKEND": "quorumlog.django.backend.Backend"}}

Its OPTIONS are the arguments of `Jobs`, with "middleware" as dotted paths. "queues" maps a queue's name to the
arguments of `Jobs.declare`, and "imports" lists further modules with tasks. With "tracked", tasks are tracked jobs,
whose results `get_result` and `refresh` can read.

The worker uses three more: "retry" and "on_dead" are the arguments of `Jobs.worker` or their dotted paths, and
"recurring" maps names to recurring tasks.
"""

import inspect
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from django.core import checks
from django.core.signals import setting_changed
from django.tasks import DEFAULT_TASK_QUEUE_NAME, Task, TaskResult, signals
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.base import DEFAULT_TASK_PRIORITY
from django.tasks.exceptions import TaskResultDoesNotExist
from django.utils import timezone
from django.utils.module_loading import import_string

from .._client.jobs import Jobs
from .._client.queue import Queue
from .._setup.setup import unless
from .._tracked.job_handle import JobStatus
from .._values.errors import JobsError
from .._values.fields import Fields, as_text
from .._values.job import check_handler
from .._worker.handler_options import HandlerOptions
from ._commit import after_commit
from ._connections import DatabaseConnections
from ._recurring import RecurringTask, read_recurring
from ._results import TrackedResult
from ._tasks import discover_tasks, job_fields, new_result, stored_result

_OWN_OPTIONS = ("imports", "middleware", "on_dead", "queues", "recurring", "retry", "tracked")
_MAX_ID_LENGTH = 63  # Django promises applications that a result's ID is no longer.
_MAX_QUEUE_LENGTH = _MAX_ID_LENGTH - 33  # A tracked task's ID also has a colon and a key of 32 characters.

# Django makes a backend for each thread and async request. Those of one alias share their client and queues.
_clients: dict[str, Jobs] = {}
_queues: dict[tuple[str, str], Queue] = {}
_tasks_by_path: dict[str, Task] = {}


def _forget_clients(setting: str, **details: object) -> None:
    if setting == "TASKS":
        _clients.clear()
        _queues.clear()


setting_changed.connect(_forget_clients)


class Backend(BaseTaskBackend):  # type: ignore[misc]
    """It has no priorities, and stores results only with the option "tracked"."""

    supports_defer = True
    supports_async_task = True

    def __init__(self, alias: str, params: Mapping[str, Any]) -> None:
        super().__init__(alias, params)
        self._is_tracked = bool(self.options.get("tracked"))
        self.queue_names: list[str] = list(params.get("QUEUES") or [DEFAULT_TASK_QUEUE_NAME])
        if self._is_tracked:
            self.supports_get_result = True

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
            if self._is_tracked:
                options = {**options, "tracked": True}
            _queues[self.alias, name] = self.jobs.declare(name, **options, lazy=True)
        return _queues[self.alias, name]

    def enqueue(self, task: Task, args: Sequence[object], kwargs: Mapping[str, object]) -> TaskResult:
        """Inside a transaction, it sends the task when that commits. A wrong argument raises at once."""
        self.validate_task(task)
        result = new_result(task, args, kwargs, TrackedResult if self._is_tracked else TaskResult)
        key = result.id
        if self._is_tracked:
            result = replace(result, id=f"{as_text(task.queue_name)}:{key}")
        after_commit(partial(self._send, result, key, job_fields(result)))
        return result

    def _send(self, result: TaskResult, key: str, fields: Fields) -> None:
        task = result.task
        queue = self.queue(task.queue_name)
        if self._is_tracked:
            queue.submit(fields, key=key, at=None if task.run_after is None else task.run_after.astimezone())
        elif task.run_after is None:
            queue.send(fields)
        elif timezone.is_aware(task.run_after):
            queue.send_at(task.run_after, fields)
        else:
            queue.send_at(task.run_after.astimezone(), fields)
        signals.task_enqueued.send(type(self), task_result=result)

    def get_result(self, result_id: str) -> TaskResult:
        if not self._is_tracked:
            raise NotImplementedError(
                f"results are not stored; add 'tracked': True to TASKS[{self.alias!r}]['OPTIONS']"
            )
        queue, _, key = str(result_id).rpartition(":")
        status = self._find(queue, key)
        if status is None or status.state == "unknown":
            raise TaskResultDoesNotExist(result_id)
        task = self._task(status.type or "").using(backend=self.alias, queue_name=queue, priority=DEFAULT_TASK_PRIORITY)
        return stored_result(result_id, task, status)

    def _find(self, queue: str, key: str) -> JobStatus | None:
        """An ID may come from a URL, so it must neither create a queue nor reach one outside QUEUES."""
        is_own_queue = queue in self.queues if self.queues else bool(queue)
        if not is_own_queue or not re.fullmatch("[0-9a-f]{32}", key):
            return None
        return unless("missing", self.jobs.queue(queue).job(key).status)

    def _task(self, path: str) -> Task:
        """Like the worker, it never imports what a job names."""
        if path not in _tasks_by_path:
            _tasks_by_path.update(self._discover_tasks())
        if path not in _tasks_by_path:
            raise TaskResultDoesNotExist(f"the task {path!r} is unknown; add its module to the option 'imports'")
        return _tasks_by_path[path]

    def _discover_tasks(self) -> dict[str, Task]:
        self._recurring_tasks()  # This imports their modules.
        return discover_tasks(self.options.get("imports", ()))

    def _worker_arguments(self) -> dict[str, Any]:
        """Returns the options that are arguments of `Jobs.worker`."""
        return {name: self._imported_option(name) for name in ("retry", "on_dead")}

    def _imported_option(self, name: str) -> object:
        value = self.options.get(name)
        try:
            return import_string(value) if isinstance(value, str) else value
        except ImportError as error:
            raise ValueError(f"could not import {value!r} for {name!r}: {error}") from error

    def _recurring_tasks(self) -> list[RecurringTask]:
        return read_recurring(self.alias, self.options.get("recurring", {}), self.queues)

    def check(self, **kwargs: object) -> list[checks.Error]:
        """Finds wrong options without asking the cluster."""
        try:
            self._check_options()
        except (ImportError, JobsError, TypeError, ValueError) as error:
            return [checks.Error(f"TASKS[{self.alias!r}] has wrong OPTIONS: {error}", id="quorumlog.E001")]
        except OSError as error:  # A build that runs management commands may lack the TLS files.
            return [checks.Warning(f"TASKS[{self.alias!r}] can't connect: {error}", id="quorumlog.W001")]
        return self._name_errors()

    def _name_errors(self) -> list[checks.Error]:
        names = dict.fromkeys(map(as_text, [*self.queue_names, *self.options.get("queues", ())]))
        return [
            checks.Error(
                f"the queue {name!r} of TASKS[{self.alias!r}] makes a result's ID longer than the {_MAX_ID_LENGTH} "
                "characters that Django allows",
                hint=f"Give the queue a name of at most {_MAX_QUEUE_LENGTH} characters.",
                id="quorumlog.E002",
            )
            for name in names
            if self._is_tracked and len(name) > _MAX_QUEUE_LENGTH
        ]

    def _check_options(self) -> None:
        known = sorted({*inspect.signature(Jobs).parameters, *_OWN_OPTIONS})
        for option in self.options:
            if option not in known:
                raise ValueError(f"{option!r} is unknown; use one of {known}")
        if not isinstance(self.options.get("tracked", False), bool):
            raise ValueError(f"'tracked' must be True or False, not {self.options['tracked']!r}")
        for name in [*self.queue_names, *self.options.get("queues", ())]:
            if self.queues and name not in self.queues:
                raise ValueError(f"the queue {name!r} has options, but is unknown; add it to QUEUES")
            self.queue(name)
        self._recurring_tasks()
        self._check_worker_arguments()

    def _check_worker_arguments(self) -> None:
        arguments = self._worker_arguments()
        HandlerOptions(arguments["retry"], None, "the worker")
        on_dead = arguments["on_dead"]
        if on_dead is not None and not callable(on_dead):
            raise TypeError(f"on_dead needs a function that takes the dead job, not {type(on_dead)}")
        check_handler(on_dead)
