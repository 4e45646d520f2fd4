"""Stores a Django task as a job whose type is the task's dotted path, and runs such jobs."""

import os
import socket
import sys
import traceback
import uuid
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import partial
from importlib import import_module
from types import ModuleType
from typing import Any

from django.tasks import Task, TaskContext, TaskResult, TaskResultStatus, signals
from django.tasks.base import DEFAULT_TASK_PRIORITY, TaskError
from django.utils import timezone
from django.utils.module_loading import autodiscover_modules

from .._tracked.job_handle import JobStatus
from .._values.credentials import mask_credentials
from .._values.fields import TYPE, Fields, as_json
from .._values.job import Job, check_handler
from .._values.job_type import JobType
from .._values.payloads import to_json
from .._worker.event_loop import HandlerCaller
from .._worker.router import JobRouter
from ._results import UNKNOWN_WORKER, TrackedResult, UnusableValue, store_error, store_start, store_value, with_status
from ._task_options import options_of


@dataclass
class _Call:
    """A job's payload. A recurring job, or one from another language, may leave out any of it."""

    args: list[Any] = field(default_factory=list)
    kwargs: dict[str, Any] = field(default_factory=dict)
    id: str | None = None
    enqueued_at: datetime | None = None
    run_after: datetime | None = None  # An outcome lacks the job's own time.


def new_result(
    task: Task, args: Sequence[object], kwargs: Mapping[str, object], kind: type[TaskResult] = TaskResult
) -> TaskResult:
    return kind(
        task=task,
        id=uuid.uuid4().hex,
        status=TaskResultStatus.READY,
        enqueued_at=timezone.now(),
        started_at=None,
        last_attempted_at=None,
        finished_at=None,
        args=args,
        kwargs=kwargs,
        backend=task.backend,
        errors=[],
        worker_ids=[],
    )


def job_fields(result: TaskResult) -> Fields:
    call = _Call(result.args, result.kwargs, result.id, result.enqueued_at, result.task.run_after)
    return {TYPE: result.task.module_path, **as_json(to_json(call))}


def stored_result(result_id: str, task: Task, status: JobStatus) -> TaskResult:
    """Arguments that were too large to keep after the task's end are None."""
    result = replace(new_result(task, [], {}, TrackedResult), id=result_id, args=None, kwargs=None, enqueued_at=None)
    if not status._record.has_dropped_fields:
        call = JobType(task.module_path, _Call).payload(status.job)
        task = task.using(run_after=call.run_after)
        result = replace(result, task=task, args=call.args, kwargs=call.kwargs, enqueued_at=call.enqueued_at)
    return with_status(result, status)


def discover_tasks(modules: Sequence[str]) -> dict[str, Task]:
    autodiscover_modules("tasks")
    for module in modules:
        import_module(module)
    return imported_tasks()


def imported_tasks() -> dict[str, Task]:
    """Includes the tasks of other backends, because `using` can send those here."""
    return {task.module_path: task for _, task in _tasks_in_modules()}


def task_modules() -> dict[str, str]:
    """Returns, for each imported task's path, a module that has the task."""
    modules: dict[str, str] = {}
    for name, task in _tasks_in_modules():
        modules.setdefault(task.module_path, name)
    return modules


def _tasks_in_modules() -> Iterator[tuple[str, Task]]:
    for name, module in sys.modules.copy().items():
        if issubclass(type(module), ModuleType):
            # Both vars and isinstance would load lazy modules and objects.
            values = object.__getattribute__(module, "__dict__").copy().values()
            yield from ((name, value) for value in values if issubclass(type(value), Task))


def task_router(alias: str, tasks: Mapping[str, Task]) -> JobRouter:
    router = JobRouter()
    for path, task in tasks.items():
        router.on(JobType(path, _Call), partial(_run, alias, task), **options_of(task.func))
    return router


def _run(alias: str, defined: Task, call: _Call, job: Job) -> None:
    """The signals are sent in the job's thread, so their receivers can use the ORM even for an async task."""
    check_handler(defined.func)
    task = defined.using(backend=alias, queue_name=job.queue, priority=DEFAULT_TASK_PRIORITY, run_after=job.due_at)
    sender = type(task.get_backend())
    result = _running_result(task, call, job)
    context = [TaskContext(task_result=result)] if task.takes_context else []
    caller = HandlerCaller(lambda job: task.func(*context, *call.args, **call.kwargs), None)
    signals.task_started.send(sender, task_result=result)
    try:
        value = caller.call(job) if job._output is None else _call_tracked(caller, job, result)
    except BaseException as error:
        failed = replace(result, status=TaskResultStatus.FAILED, finished_at=timezone.now(), errors=[_describe(error)])
        signals.task_finished.send_robust(sender, task_result=failed)
        raise
    successful = replace(result, status=TaskResultStatus.SUCCESSFUL, finished_at=timezone.now())
    object.__setattr__(successful, "_return_value", value)
    # A receiver's error must not make a finished task run again.
    signals.task_finished.send_robust(sender, task_result=successful)


def _call_tracked(caller: HandlerCaller, job: Job, running: TaskResult) -> object:
    store_start(job, running)
    try:
        value = caller.call(job)
        store_value(job, running, value)
    except BaseException as error:
        store_error(job, running, _describe(error))
        raise
    return value


def _running_result(task: Task, call: _Call, job: Job) -> TaskResult:
    # Django counts attempts by their workers. The number costs a request, so only a task with a context gets it.
    earlier_attempts = job.attempt() - 1 if task.takes_context else 0
    now = timezone.now()
    return replace(
        new_result(task, call.args, call.kwargs),
        id=call.id or job.id,
        status=TaskResultStatus.RUNNING,
        enqueued_at=call.enqueued_at,
        started_at=now,
        last_attempted_at=now,
        worker_ids=[UNKNOWN_WORKER] * earlier_attempts + [f"{socket.gethostname()}:{os.getpid()}"],
    )


def _describe(error: BaseException) -> TaskError:
    if isinstance(error, UnusableValue) and error.__cause__:  # Django's own backends report the cause.
        error = error.__cause__
    path = f"{type(error).__module__}.{type(error).__qualname__}"
    return TaskError(exception_class_path=path, traceback=mask_credentials("".join(traceback.format_exception(error))))
