"""Prepares a child process of `quorumlog_worker --processes`. The child imports this before Django is set up."""

from collections.abc import Mapping

import django
from django.db import connections
from django.tasks import task_backends

from .._values.job import Handler
from .._values.middleware import Chain
from ._tasks import discover_tasks, task_router


def load_in_child(alias: str, modules_by_task: Mapping[str, str]) -> tuple[Handler, Chain]:
    """The parent may know further tasks, because its system checks import the URLs and the views."""
    django.setup()
    backend = task_backends[alias]
    chain = backend.jobs._chain
    found = backend._discover_tasks()
    tasks = discover_tasks([module for path, module in modules_by_task.items() if path not in found])
    connections.close_all()  # The child may be idle for long, so its first task must connect for itself.
    return task_router(alias, tasks), chain
