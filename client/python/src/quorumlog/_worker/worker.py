"""Runs handlers in threads or in child processes, and closes in order."""

import asyncio
import os
import signal
import sys
import threading
import time
import weakref
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager, nullcontext
from contextvars import copy_context
from functools import partial
from queue import SimpleQueue
from typing import TYPE_CHECKING, Literal

from .._setup.setup import Policy, unless
from .._values.errors import JobsError
from .._values.fields import DEAD_SUFFIX
from .._values.job import Handler, Job, check_handler
from .._values.own_thread import in_own_thread
from .children import main_module
from .dead_job_run import DeadJobRun
from .dead_letter_groups import DeadLetterGroups
from .deferred_runs import DeferredRuns
from .dispatcher import Dispatcher
from .event_loop import HandlerCaller, running_loop
from .gil_timer import GIL_TIMER
from .held_job import ACTIVE, HeldJob
from .ledger import Ledger
from .queue_order import QueueOrder
from .receiver import LAST_RESULTS, Receiver
from .run import JobRun
from .source_queue import SourceQueue
from .threads import runs_handlers, spawn
from .worker_options import ChildLoader, WorkerOptions

if TYPE_CHECKING:
    from .children.pool import ChildPool

DEFAULT_GRACE_PERIOD = 20
CLOSING_END = 4.5  # Closing ends so many seconds after the grace period.
_STOP_AT_CLOSING = 2  # Before that, it waits so many seconds for the handlers that it has canceled.
_KILL_TIME = 1  # It then kills their child processes, and waits so many seconds for their end.
_STUCK_GIL = 5  # With fail_when_hung, the GIL may be stuck for so many seconds more than the grace period.


class Worker:
    """Runs the jobs of some queues, and renews them meanwhile. It comes from `Jobs.worker`, and is thread-safe.

    It outlasts any outage, and no job ends it. A wrong password, a missing right or a deleted queue does. A handler
    finishes its job by returning, and fails it by raising anything; see Retry, Postpone and Reject.

    A handler may be async, or return an awaitable. That runs as a task, which is canceled when the job is. Its event
    loop is that of the caller of `astart`, or else one that all workers share, and that lasts as long as the process.
    """

    _dispatcher: Dispatcher  # It exists once the worker has started.

    def __init__(
        self, queues: Sequence[SourceQueue], options: WorkerOptions, dead_letter_groups: DeadLetterGroups | None = None
    ) -> None:
        self._queues = queues
        self._options = options
        self._dead_letter_groups = dead_letter_groups  # Only the second worker, which calls on_dead, has them.
        self._dead_job_worker: Worker | None = None
        self._ledger = Ledger(options.concurrency, self._start_run)
        self._name = self._ledger._consumer  # After a lost reply, it reads under another one.
        longest_hang = options.grace_period if options.fails_when_hung else None
        suffix = "" if dead_letter_groups is None else DEAD_SUFFIX
        order = QueueOrder([queue.name + suffix for queue in queues], options.rotates, options.weights)
        self._receiver = Receiver(queues, self._ledger, order, longest_hang, dead_letter_groups)
        self._receiver.policies.before_first_read = self._before_first_read
        self._receiver.watchdog.fail_as_hung = self._fail_as_hung
        self._deferred_runs = DeferredRuns(self._ledger)
        self._grace_period = options.grace_period
        self._ended = threading.Event()
        self._runs: SimpleQueue[JobRun | None] = SimpleQueue()
        self._runs_by_job: weakref.WeakValueDictionary[HeldJob, JobRun] = weakref.WeakValueDictionary()
        self._pid: int | None = None  # A forked child does not have its threads.
        self._is_stopping = False
        self._precedes_exit = False  # Whether `run` has started it, after which a process usually exits.
        self._chain = queues[0]._chain
        self._loop: asyncio.AbstractEventLoop | None = None
        self._children: ChildPool | None = None
        self._child_loader: ChildLoader | None = None  # With it, a child builds its own handler and middleware.

    def start(self, handler: Callable[[Job], object]) -> "Worker":
        """Starts it in daemon threads. Close it before the program ends, or its running jobs time out.

        A later failure shows only in `state` and in the log, so use `run` if the process must fail with its worker.
        """
        self._start(handler, None)
        return self

    async def astart(self, handler: Handler) -> "Worker":
        """Like `start`, but async handlers run on the caller's event loop. Await `aclose` before that loop ends."""
        loop = asyncio.get_running_loop()
        try:
            await in_own_thread(lambda: self._start(handler, loop))
        except asyncio.CancelledError:
            self.stop()
            raise
        return self

    def _start(self, handler: Handler, loop: asyncio.AbstractEventLoop | None) -> None:
        check_handler(handler)
        main_module.before_worker_start()
        if self._pid is not None:
            raise RuntimeError("a worker can be started only once")
        self._loop = loop
        self._dispatcher = self._new_dispatcher(handler, self._options)
        self._receiver.policies.least_attempts = self._dispatcher.most_attempts()
        if self._options.fails_when_hung:
            self._dispatcher.require_time_limit()
        try:
            self._launch()
        except BaseException:
            if self._children:
                self._children.close(0)
                self._children.join(_KILL_TIME)
            raise

    def _new_dispatcher(self, handler: Handler, options: WorkerOptions) -> Dispatcher:
        if options.uses_processes:
            self._children = self._new_pool(handler)
            return Dispatcher(handler, options.handler_options, self._children.call)
        caller = HandlerCaller(handler, self._loop, self._on_loop_closed)
        return Dispatcher(handler, options.handler_options, partial(self._chain.run, handler=caller.call))

    def _new_pool(self, handler: Handler) -> "ChildPool":
        if os.name != "posix" or getattr(sys, "frozen", False):
            raise ValueError("processes=True works neither on Windows nor in a frozen executable; use threads")
        from .children.pool import ChildPool, child_setup  # It needs modules that Windows lacks.

        setup = child_setup(handler, self._chain, self._child_loader)
        return ChildPool(setup, self._options, self._ledger, self._is_closing)

    def _before_first_read(self, policies: list[Policy]) -> None:
        for policy in policies:
            self._dispatcher.check_attempts(policy)
        if self._options.on_dead is not None:
            self._start_dead_job_worker(self._options.on_dead, policies[0].group)

    def _start_dead_job_worker(self, on_dead: Handler, group: str) -> None:
        groups = DeadLetterGroups(self._receiver.link, group)
        worker = Worker(self._queues, self._options.for_dead_jobs(), groups)
        worker._precedes_exit = self._precedes_exit
        worker._dispatcher = self._new_dispatcher(on_dead, worker._options)
        # If the cluster is too full for a new group, only running jobs can empty it.
        unless("full", worker._receiver.policies.refresh)
        worker._launch()
        self._dead_job_worker = worker
        if self._is_closing():
            worker.stop()

    def _launch(self) -> None:
        if self._children:
            self._children.start()
        self._receiver.start()
        self._pid = os.getpid()
        for _ in range(self._options.concurrency):
            spawn("job", self._serve)
        spawn("follow-ups", self._serve_deferred_runs)
        self._receiver.start_loop("progress", self._receiver.progress.step)
        reader = spawn("reader", lambda: self._receiver.repeat(self._receiver.fetcher.step, self._is_closing))
        spawn("closer", lambda: self._drain(reader))

    def _on_loop_closed(self) -> None:
        """The worker must not go on to fail every job in the queue."""
        self._receiver._on_error(JobsError("the event loop of its handlers has ended; await aclose before that"))

    def run(self, handler: Callable[[Job], object]) -> None:
        """Runs it until it is closed, and raises a JobsError if it fails.

        In the main thread, SIGTERM and SIGINT close it.
        """
        numbers = (signal.SIGTERM, signal.SIGINT) if threading.current_thread() is threading.main_thread() else ()
        pid = os.getpid()

        def on_signal(number: int, frame: object) -> None:
            if os.getpid() == pid:
                self.stop()
            else:  # A handler has forked this process, and may want to terminate it.
                signal.signal(number, signal.SIG_DFL)
                signal.raise_signal(number)

        previous = {number: signal.signal(number, on_signal) for number in numbers}
        try:
            self._precedes_exit = True
            with self._gil_timer():
                self.start(handler)
                while not self._ended.wait(0.2):
                    pass  # Another thread may have received the signal, whose handler runs only when this one wakes.
        finally:
            self.close()
            for number, action in previous.items():
                signal.signal(number, action or signal.SIG_DFL)
        failure = self._receiver.failure
        if failure is not None:
            kind = failure.kind if isinstance(failure, JobsError) else "other"
            raise JobsError(f"{self._receiver} has failed: {failure}", kind=kind) from failure

    def _gil_timer(self) -> AbstractContextManager[None]:
        if not self._options.fails_when_hung or self._options.uses_processes:
            return nullcontext()
        return GIL_TIMER.enabled(_STUCK_GIL + self._grace_period)

    @property
    def state(self) -> Literal["running", "waiting", "unhealthy", "failed", "stopped"]:
        """The state, for a health check.

        It waits during an outage, while follow-ups must wait, or while a child process can't start. It is unhealthy if
        a handler ignores its time limit.
        """
        if self._receiver.failure is not None:
            return "failed"
        if self._is_closing() or self._pid != os.getpid():
            return "stopped"
        if self._ledger.in_state("hung") or (self._dead_job_worker and self._dead_job_worker.state == "unhealthy"):
            return "unhealthy"
        return "waiting" if self.problem else "running"

    @property
    def problem(self) -> str | None:
        """Why it has failed or waits."""
        failure = self._receiver.failure
        if failure is not None:
            return str(failure)
        own = self._receiver.outages.cause() or self._deferred_runs.problem
        own = own or (self._children.problem if self._children else None)
        return own or (self._dead_job_worker.problem if self._dead_job_worker else None)

    def stop(self) -> None:
        """Begins to close it, and returns at once. A signal handler may call this."""
        if not self._is_stopping:
            self._is_stopping = True
            if self._pid == os.getpid():
                self._ledger.close()
            if self._dead_job_worker:
                self._dead_job_worker.stop()

    def close(self) -> None:
        """Takes no further jobs, and waits for the running ones.

        After the grace period, it cancels them, and gives back those that stop. It returns at most five seconds later,
        even in an outage. In a handler, it does not wait.

        If a handler still runs then, daemon threads renew its job, and report its result when it ends.
        """
        self.stop()
        if self._pid != os.getpid() or runs_handlers.get() or self._ended.is_set():
            return
        if self._loop is not None and self._loop is running_loop():
            raise RuntimeError("close would block the event loop that the handlers need to finish; await aclose")
        self._ended.wait()

    async def aclose(self) -> None:
        """Like `close`, but the event loop keeps running, so that async handlers can finish."""
        await in_own_thread(self.close)

    async def __aenter__(self) -> "Worker":
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.aclose()

    def __enter__(self) -> "Worker":
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def _await_last_reports(self, start: float) -> None:
        self._receiver.await_last_reports(start)
        if self._dead_job_worker:
            self._dead_job_worker._await_last_reports(start)

    def _is_closing(self) -> bool:
        return self._is_stopping or self._ledger.is_closing

    def _start_run(self, held: HeldJob) -> Job:
        if self._dead_letter_groups is None:
            run = JobRun(held, self._receiver, self._options.listener)
        else:
            run = DeadJobRun(held, self._receiver, self._dead_letter_groups.job_group)
        if run.job._output is not None:
            run.job._output.on_first_progress = self._receiver.progress.wake
        self._runs_by_job[held] = run
        self._runs.put(run)
        return run.job

    def _fail_as_hung(self, held: HeldJob) -> None:
        """A child's job is reported only once its process has ended, so that two attempts never overlap."""
        if self._children is None and (run := self._runs_by_job.get(held)):
            run.fail_as_hung()

    def _serve(self) -> None:
        runs_handlers.set(True)
        if self._children is None:
            self._chain.prepare_thread()
        for run in iter(self._runs.get, None):
            refusal = copy_context().run(run.run, self._dispatcher)
            if refusal is not None:
                self._deferred_runs.on_refused(run, refusal)
        self._runs.put(None)

    def _serve_deferred_runs(self) -> None:
        runs_handlers.set(True)  # This thread calls the listener, which may close the worker.
        self._receiver.repeat(self._deferred_runs.step, self._receiver.ended.is_set)

    def _holds_up_closing(self, job: HeldJob) -> bool:
        if job.state == "hung" and self._receiver.watchdog.has_given_up:
            return False
        return job.state in ACTIVE or job.state == "deferred"

    def _have_runs_ended(self) -> bool:
        return self._ledger.are_all_announced() and not self._ledger.select(self._holds_up_closing)

    def _drain(self, reader: threading.Thread) -> None:
        ledger = self._ledger
        while not self._is_closing():
            time.sleep(0.05)  # Waiting on the ledger would wake this thread for every job.
        if self._dead_job_worker:
            self._dead_job_worker.stop()  # A failure closes only the ledger.
        grace_end = time.monotonic() + self._grace_period
        ledger.wait(self._have_runs_ended, self._grace_period)
        ledger.cancel_all()
        if self._children:
            self._children.close(_STOP_AT_CLOSING)
            self._children.join(_STOP_AT_CLOSING + _KILL_TIME)
        ledger.wait(self._have_runs_ended, _KILL_TIME if self._children else _STOP_AT_CLOSING)
        if self._precedes_exit or self._receiver.watchdog.has_given_up:
            for held in ledger.hung_too_long(lambda job: 0):  # After the exit, these jobs would count as crashed.
                self._fail_as_hung(held)
        reader.join(max(0, grace_end + 4 - time.monotonic()))
        self._runs.put(None)
        self._receiver.finish(grace_end + CLOSING_END)
        if self._dead_job_worker:
            self._dead_job_worker._ended.wait(max(0, grace_end + CLOSING_END + LAST_RESULTS - time.monotonic()))
        self._ended.set()
        self._receiver.serve_late_runs()
