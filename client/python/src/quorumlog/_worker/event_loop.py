"""Runs what an async handler returns as a task, while the job's own thread waits for it."""

import asyncio
import concurrent.futures
import contextlib
import inspect
import os
import threading
from collections.abc import Awaitable, Callable

from .._values.errors import Canceled, Postpone
from .._values.job import Handler, Job

_LOOP_CHECK = 1  # A loop does not announce that it closes, so a waiting thread checks that after so many seconds.

# All workers share a loop, because their handlers may share a client whose connections belong to one.
_loops_by_pid: dict[int, asyncio.AbstractEventLoop] = {}
_callers_loops_by_pid: dict[int, "CallersLoop"] = {}


def running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None


def _shared_loop() -> asyncio.AbstractEventLoop:
    """It takes no lock, because a forked child could inherit that while it is held."""
    pid = os.getpid()
    if pid not in _loops_by_pid:
        loop = asyncio.new_event_loop()
        if _loops_by_pid.setdefault(pid, loop) is loop:
            threading.Thread(target=_keep_running, args=[loop], name="quorumlog-loop", daemon=True).start()
        else:
            loop.close()
    return _loops_by_pid[pid]


def _keep_running(loop: asyncio.AbstractEventLoop) -> None:
    while True:
        # A loop stops if any task raises one of these.
        with contextlib.suppress(SystemExit, KeyboardInterrupt):
            loop.run_forever()


class HandlerCaller:
    """Calls a handler of either kind. Without the application's loop, it uses the shared one."""

    def __init__(
        self,
        handler: Handler,
        loop: asyncio.AbstractEventLoop | None,
        on_loop_closed: Callable[[], None] = lambda: None,
    ) -> None:
        self._handler = handler
        self._loop = loop
        self._on_loop_closed = on_loop_closed

    def call(self, job: Job) -> object:
        """Returns the handler's result once it has ended, and raises if it has returned without doing its work.

        This runs inside the middleware, which therefore sees such a return as an error, and can roll back.
        """
        job._handler_pid = os.getpid()
        returned = self._handler(job)
        if returned is not None and inspect.isawaitable(returned):
            returned = self._await(job, returned)
        if inspect.isgenerator(returned) or inspect.isasyncgen(returned):
            raise TypeError("the handler has returned a generator, whose body has not run; remove its yield")
        if job._cancellation.is_noticed:
            job._has_returned_early = True
            raise Canceled(f"the handler of {job} has noticed its cancellation, and returned")
        return returned

    def _await(self, job: Job, returned: Awaitable[object]) -> object:
        """It also waits for the cleanup after a cancellation."""
        if callers_loop := _callers_loops_by_pid.get(os.getpid()):
            task = callers_loop.run(job, returned)
        elif not (task := _HandlerTask(job, returned, self._loop or _shared_loop())).run():
            self._on_loop_closed()
            job._cancellation.request("closing")
            raise Postpone(0)
        if isinstance(task.error, asyncio.CancelledError) and job._cancellation.is_requested:
            raise Canceled(f"{job} is canceled") from task.error
        if task.error is not None:
            raise task.error
        return task.result


class _HandlerTask:
    def __init__(self, job: Job, awaitable: Awaitable[object], loop: asyncio.AbstractEventLoop) -> None:
        self.result: object = awaitable
        self.error: BaseException | None = None
        self._job = job
        self._loop = loop
        self._cancelable: asyncio.Task[object] | None = None

    def run(self) -> bool:
        """Returns whether the task has ended before its loop. It gets a copy of this thread's context variables."""
        try:
            future = asyncio.run_coroutine_threadsafe(self._run_in_scope(), self._loop)
        except RuntimeError:
            return False
        while not future.done() and not self._loop.is_closed():
            concurrent.futures.wait([future], _LOOP_CHECK)
        return future.done() and not future.cancelled()

    async def _run_in_scope(self) -> None:
        try:
            async with self._job._async_scope():
                await self._await_handler()
        except BaseException as error:  # SystemExit would otherwise stop the application's loop.
            self.error = error

    async def _await_handler(self) -> None:
        self._cancelable = asyncio.current_task()
        self._job._cancellation.listener = self._request_cancellation
        if self._job._cancellation.is_requested:
            self._request_cancellation()
        try:
            while inspect.isawaitable(self.result):  # An async wrapper may return its handler's coroutine.
                self.result = await self.result
        finally:
            self._cancelable = None
            self._job._cancellation.listener = None

    def _request_cancellation(self) -> None:
        with contextlib.suppress(RuntimeError):  # The loop is closed.
            self._loop.call_soon_threadsafe(self._cancel)

    def _cancel(self) -> None:
        """Cancels only once, because a second time would interrupt the handler's cleanup."""
        if self._cancelable is not None:
            self._job._cancellation.notice()  # The handler is at an await, which now raises.
            self._cancelable.cancel()
            self._cancelable = None


class CallersLoop:
    """Replaces the shared loop in a worker's child. It runs in the handler's own thread, which signals interrupt."""

    def __init__(self) -> None:
        self._loop: asyncio.AbstractEventLoop | None = None
        self._task: _HandlerTask | None = None
        _callers_loops_by_pid[os.getpid()] = self

    def run(self, job: Job, awaitable: Awaitable[object]) -> _HandlerTask:
        if self._loop is None:
            self._loop = asyncio.new_event_loop()
        self._task = task = _HandlerTask(job, awaitable, self._loop)
        try:
            _run_until_done(self._loop.create_task(task._run_in_scope()))
        finally:
            self._task = None
        return task

    def run_until_readable(self, fd: int) -> None:
        """Lets the tasks that handlers have left continue between jobs."""
        if self._loop is not None:
            readable = self._loop.create_future()
            self._loop.add_reader(fd, readable.cancel)  # Unlike set_result, this may be called repeatedly.
            _run_until_done(readable)
            self._loop.remove_reader(fd)

    def allows_interruption(self) -> bool:
        """Whether a signal handler should raise. An async handler is canceled instead, unless it blocks the loop."""
        task = self._task
        if task is None:
            return True
        running = asyncio.current_task(self._loop)
        if running is None or task._cancelable is None:
            return False
        if running is task._cancelable:
            task._cancelable = None  # A cancellation would interrupt its cleanup.
        return True


def _run_until_done(future: asyncio.Future[None]) -> None:
    loop = future.get_loop()
    future.add_done_callback(lambda _: loop.stop())
    while not future.done():
        with contextlib.suppress(SystemExit, KeyboardInterrupt):
            loop.run_forever()
