"""Makes beat wait for the cluster, because it only logs a failed send, and never repeats it."""

import functools
from collections.abc import Callable
from typing import Any

from celery.beat import Scheduler

from ._calls import caller


def install() -> None:
    # The signal beat_init is too early: a quiet beat imports its transport only when its first task is due.
    Scheduler.apply_async = functools.partialmethod(_send, Scheduler.apply_async)


def _send(scheduler: Any, send: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
    token = caller.set("beat")
    try:
        return send(scheduler, *arguments, **options)
    finally:
        caller.reset(token)
