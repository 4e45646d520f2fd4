"""Lets async code await the blocking calls.

They avoid the loop's default executor, because during an outage they would fill it, and so stop its DNS lookups.
"""

import asyncio
import functools
from collections.abc import Callable, Coroutine
from typing import Any, Concatenate, ParamSpec, Protocol, TypeVar

from .._connection.link import T
from .producer import Producer


class _Sender(Protocol):
    _producer: Producer


class _Queue(_Sender, Protocol):
    def _sends_need_thread(self) -> bool: ...


S = TypeVar("S", bound=_Sender)
Q = TypeVar("Q", bound=_Queue)
P = ParamSpec("P")


def awaitable(
    method: Callable[Concatenate[S, P], T], pool: str = "call"
) -> Callable[Concatenate[S, P], Coroutine[Any, Any, T]]:
    """Returns an async method that runs this one, or what overrides it, in one of the client's threads."""

    @functools.wraps(method, assigned=["__doc__"])
    async def call(self: S, /, *args: P.args, **kwargs: P.kwargs) -> T:
        bound: Callable[P, T] = getattr(self, method.__name__)
        future = self._producer.calls.submit(lambda: bound(*args, **kwargs), pool)
        return await asyncio.wrap_future(future)

    call.__qualname__ = "a" + method.__name__  # The warning about a missing await shows this name.
    return call


def awaitable_send(
    method: Callable[Concatenate[Q, P], T], without_thread: Callable[..., Coroutine[Any, Any, T]], pool: str = "call"
) -> Callable[Concatenate[Q, P], Coroutine[Any, Any, T]]:
    """Like `awaitable`, but takes a thread only for the application's code: middleware, an override or a mock."""
    in_thread = awaitable(method, pool)

    @functools.wraps(in_thread)
    async def call(self: Q, /, *args: P.args, **kwargs: P.kwargs) -> T:
        is_overridden = getattr(getattr(self, method.__name__), "__func__", None) is not method
        if is_overridden or self._sends_need_thread():
            return await in_thread(self, *args, **kwargs)
        return await without_thread(self, *args, **kwargs)

    return call
