"""Lets async code await a blocking call that needs no client."""

import asyncio
import contextvars
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

T = TypeVar("T")


async def in_own_thread(call: Callable[[], T]) -> T:
    """Runs a call that must not queue behind sends. It runs to its end even if the caller is canceled."""
    executor = ThreadPoolExecutor(1, "quorumlog-call")
    future = executor.submit(contextvars.copy_context().run, call)
    executor.shutdown(wait=False)
    return await asyncio.shield(asyncio.wrap_future(future))
