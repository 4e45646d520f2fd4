"""Reads the recurring tasks in a backend's OPTIONS, and makes the cluster's schedule match them."""

import inspect
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, get_args

from django.conf import settings
from django.tasks import Task
from django.utils.json import normalize_json
from django.utils.module_loading import import_string

from .._client.queue import Queue
from .._setup.setup import Overlap
from .._values.errors import JobsError
from .._values.fields import TYPE, Fields, as_json, as_text
from .._values.log import log

_KEYS = ("task", "args", "kwargs", "queue", "cron", "zone", "every", "overlap")

# This field names a recurring job's owner. A backend never cancels a job without it, or with another owner.
_DECLARED_BY = "django-backend"

# A queue lists its recurring jobs among all scheduled ones, and a worker's start must not read millions of those.
_MOST_LISTED = 10_000


@dataclass(frozen=True)
class RecurringTask:
    key: str
    queue: str
    fields: Fields
    rule: dict[str, Any]  # The keyword arguments of `Queue.repeat`.


def read_recurring(alias: str, entries: object, queues: Collection[str]) -> list[RecurringTask]:
    """It imports the tasks. Without `queues`, any queue is allowed."""
    if not isinstance(entries, Mapping):
        raise ValueError(f"'recurring' must be a dict from names to recurring tasks, not {entries!r}")
    tasks = []
    for key, entry in entries.items():
        try:
            tasks.append(_read_entry(alias, key, entry, queues))
        except (ImportError, TypeError, ValueError) as error:
            raise ValueError(f"the recurring task {key!r} is wrong: {error}") from error
    return tasks


def _read_entry(alias: str, key: object, entry: object, queues: Collection[str]) -> RecurringTask:
    if not isinstance(key, str) or not key:
        raise ValueError("its name must be text that is not empty")
    if not isinstance(entry, Mapping) or not isinstance(entry.get("task"), str):
        raise ValueError("it must be a dict, whose 'task' is a dotted path such as 'shop.tasks.digest'")
    for name in entry:
        if name not in _KEYS:
            raise ValueError(f"{name!r} is unknown; use one of {list(_KEYS)}")
    task = import_string(entry["task"])
    if not isinstance(task, Task):
        raise ValueError(f"{entry['task']!r} is not a task; decorate it with @task")
    queue = as_text(entry.get("queue", task.queue_name))
    if queues and queue not in queues:
        raise ValueError(f"the queue {queue!r} is unknown; add it to QUEUES")
    fields = {TYPE: task.module_path, **as_json(_read_call(task, entry)), _DECLARED_BY: _owner(alias)}
    return RecurringTask(key, queue, fields, _read_rule(entry))


def _owner(alias: str) -> str:
    """Most projects have the alias "default", and one may list another's queue in order to send tasks to it."""
    return f"{settings.SETTINGS_MODULE or ''}:{alias}"


def _read_call(task: Task, entry: Mapping[str, Any]) -> dict[str, object]:
    args, kwargs = entry.get("args", []), entry.get("kwargs", {})
    if not isinstance(args, list | tuple) or not isinstance(kwargs, Mapping):
        raise ValueError(f"'args' must be a list and 'kwargs' a dict, but they are {args!r} and {kwargs!r}")
    context = [None] if task.takes_context else []
    inspect.signature(task.func, follow_wrapped=False).bind(*context, *args, **kwargs)
    return {"args": normalize_json(args), "kwargs": normalize_json(kwargs)}


def _read_rule(entry: Mapping[str, Any]) -> dict[str, Any]:
    """Only the cluster can check the text of a cron rule."""
    rule = {name: entry.get(name) for name in ("cron", "zone", "every", "overlap")}
    if rule["overlap"] not in (None, *get_args(Overlap)):
        raise ValueError(f"'overlap' must be one of {list(get_args(Overlap))}, not {rule['overlap']!r}")
    if isinstance(rule["cron"], str) and rule["every"] is None:
        return {**rule, "zone": rule["zone"] or settings.TIME_ZONE}
    if isinstance(rule["every"], int | float | timedelta) and rule["cron"] is None and rule["zone"] is None:
        return rule
    raise ValueError("it needs either 'cron' as text, with an optional 'zone', or 'every' as seconds or a timedelta")


def register(alias: str, tasks: Sequence[RecurringTask], names: Collection[str], queue: Callable[[str], Queue]) -> None:
    """Adds or updates the tasks, and then cancels the backend's other ones in the named queues.

    Any number of workers can do so at any time, because repeating a rule neither adds nor postpones a run.
    """
    for task in tasks:
        try:
            queue(task.queue).repeat(task.key, task.fields, **task.rule)
        except JobsError as error:
            raise JobsError(f"could not register the recurring task {task.key!r}: {error}", kind=error.kind) from error
    for name in dict.fromkeys([*names, *(task.queue for task in tasks)]):
        _cancel_others(alias, queue(name), {task.key for task in tasks if task.queue == name})


def _cancel_others(alias: str, queue: Queue, declared: set[str]) -> None:
    owner = _owner(alias).encode()
    listed = queue.scheduled(_MOST_LISTED)
    for each in listed:
        key = each.job.key
        if each.rule and key and key not in declared and each.job.fields.get(_DECLARED_BY) == owner:
            queue.cancel(key)
            log.warning("canceled the recurring task %r of %r, because the settings no longer have it", key, queue.name)
    if len(listed) == _MOST_LISTED:
        message = "only the next %s scheduled jobs of %r were searched for removed recurring tasks; %s"
        log.warning(message, _MOST_LISTED, queue.name, f"to cancel one, run: queue cancel {queue.name} --key NAME")
