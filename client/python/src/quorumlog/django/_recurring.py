"""Reads the recurring tasks in a backend's OPTIONS."""

import inspect
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, get_args

from django.conf import settings
from django.tasks import Task
from django.utils.json import normalize_json
from django.utils.module_loading import import_string

from .._setup.setup import Overlap
from .._values.fields import TYPE, Fields, as_json, as_text

_KEYS = ("task", "args", "kwargs", "queue", "cron", "zone", "every", "overlap")

# This field names a recurring job's owner. A backend never cancels a job without it, or with another owner.
DECLARED_BY = "django-backend"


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
    fields = {TYPE: task.module_path, **as_json(_read_call(task, entry)), DECLARED_BY: owner_of(alias) or ""}
    return RecurringTask(key, queue, fields, _read_rule(entry))


def owner_of(alias: str) -> str | None:
    """Most projects have the alias "default", and one may list another's queue in order to send tasks to it."""
    return f"{settings.SETTINGS_MODULE}:{alias}" if settings.SETTINGS_MODULE else None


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
