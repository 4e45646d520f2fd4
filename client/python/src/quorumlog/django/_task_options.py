"""Gives a task its own retry policy and time limit."""

from collections.abc import Callable
from typing import Any, TypeVar

from .._worker.handler_options import HandlerOptions, RetryOption, TimeLimitOption

_Task = TypeVar("_Task")
_ATTRIBUTE = "_quorumlog_options"


def task_options(*, retry: RetryOption = None, time_limit: TimeLimitOption = None) -> Callable[[_Task], _Task]:
    """Returns a decorator for a task, whose options replace those of the worker. Put it above or below `@task`.

    Other backends ignore it, so the task still works with Django's backends for tests.
    """
    HandlerOptions(retry, time_limit, "a task")  # A wrong value raises where the task is defined.

    def decorate(task: _Task) -> _Task:
        # A Task is frozen, and `using` copies it, so its function has the options.
        setattr(getattr(task, "func", task), _ATTRIBUTE, {"retry": retry, "time_limit": time_limit})
        return task

    return decorate


def options_of(function: Callable[..., object]) -> dict[str, Any]:
    """Returns the arguments for the task's route."""
    return getattr(function, _ATTRIBUTE, {})
