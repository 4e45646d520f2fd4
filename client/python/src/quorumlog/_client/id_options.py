"""Names the remedy for a send with one of the options by which other libraries choose a job's ID."""

import functools
from collections.abc import Callable
from typing import ParamSpec

from .._connection.link import T

P = ParamSpec("P")

_ID_OPTIONS = ("id", "job_id", "task_id", "key")


def refusing_id_options(send: Callable[P, T]) -> Callable[P, T]:
    """The signature stays, so a type checker still refuses every unknown option."""

    @functools.wraps(send)
    def call(*args: P.args, **kwargs: P.kwargs) -> T:
        for name in kwargs:
            if name in _ID_OPTIONS:
                remedy = "use submit(fields, key=...), and find the job with queue.job(key)"
                raise TypeError(f"unknown option {name!r}; {remedy}")
        return send(*args, **kwargs)

    return call
