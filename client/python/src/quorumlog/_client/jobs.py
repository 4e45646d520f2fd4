"""The library's entry point."""

import asyncio
import contextvars
import threading
import time
import weakref
from collections.abc import Callable, Sequence
from typing import TypeVar, cast

from .._connection.link import Link
from .._connection.settings import Settings
from .._producer.awaitables import awaitable
from .._producer.producer import Producer
from .._setup.options import Options, check_options, check_queue
from .._setup.setup import Setup
from .._tracked.job_poller import JobPoller
from .._values.fields import Duration, millis, seconds
from .._values.job import DeadJob, Handler, JobResult, check_handler
from .._values.middleware import Chain, Middleware
from .._values.own_thread import in_own_thread
from .._worker.handler_options import HandlerOptions, RetryOption, TimeLimitOption
from .._worker.queue_order import check_count, check_rotation, check_weights
from .._worker.threads import runs_handlers
from .._worker.worker import CLOSING_END, DEFAULT_GRACE_PERIOD, Worker
from .._worker.worker_options import WorkerOptions
from .queue import Queue

_Self = TypeVar("_Self", bound="Jobs")


class Jobs:
    """A connection to a cluster, which opens on first use. It is thread-safe, and a forked child can send with it.

    The servers are host:port, or redis:// or rediss:// URLs. They, the user and the TLS files default to the variables
    that the CLI reads, such as QUORUMLOG_SERVERS. During an outage, a call is retried until the timeout.

    The middleware wraps each send and each run, and the first one is outermost.
    """

    def __init__(
        self,
        servers: str | Sequence[str] | None = None,
        *,
        user: str | None = None,
        password: str | None = None,
        tls_ca: str | None = None,
        tls_cert: str | None = None,
        tls_key: str | None = None,
        timeout: Duration = 30,
        middleware: Sequence[Middleware] = (),
    ) -> None:
        settings = Settings(servers, user=user, password=password, tls_ca=tls_ca, tls_cert=tls_cert, tls_key=tls_key)
        self._assemble(Link(settings, seconds(timeout)), middleware)

    def _assemble(self, link: Link, middleware: Sequence[Middleware]) -> None:
        self._link = link
        self._chain = Chain(middleware)
        self._setup = Setup(self._link)
        self._producer = Producer(self._link, self._setup)
        self._poller = JobPoller()
        self._workers: weakref.WeakSet[Worker] = weakref.WeakSet()

    def declare(
        self,
        name: str,
        *,
        group: str | None = None,
        timeout: Duration | None = None,
        backoff: Duration | None = None,
        attempts: int | None = None,
        max_in_flight: int | None = None,
        strict_order: bool = True,
        order_by: str | None = None,
        rate: tuple[int, Duration] | None = None,
        keep_ended: int | None = None,
        tracked: bool = False,
        keep_results: Duration | None = None,
        keep_dead: int | None = None,
        update: bool = False,
        lazy: bool = False,
    ) -> Queue:
        """Creates what a queue lacks.

        An existing queue gets the `order_by`, `max_in_flight`, `rate` and `tracked` that it lacks. If the user may not
        add them, or if the queue has another order, this raises. Other differences stay, and are logged.

        A job whose worker dies, or that fails without a RetryPolicy, is retried after the timeout, by default 30
        seconds, which doubles up to the backoff, by default 10 minutes. After 5 attempts by default, it becomes a dead
        letter. `max_in_flight` and `rate`, a number of jobs and a span, limit all workers together. Jobs with the same
        value in the field `order_by` run one at a time, and in order.

        A `max_in_flight` of 1 means strict order, so a failed or postponed job stops the queue until its next run. With
        `strict_order=False`, later jobs overtake it.

        The newest `keep_ended` jobs stay even if they have ended, so that an operator can find them. The default is 0.

        `tracked` enables `submit`, handles and listings. The status and result of a done or
        canceled job stay for at most `keep_results`, by default one day.

        With `keep_dead`, only so many of the newest dead letters stay, and those that
        `on_dead` has yet to finish. By default, all stay.

        With `update`, an existing queue gets the given `timeout`, `backoff`, `attempts` and `keep_dead`.

        With `lazy`, this returns at once, and the client declares the queue when it first uses that name.
        """
        given: dict[str, str | int | None] = {
            "redeliver": None if timeout is None else millis(timeout),
            "backoff": None if backoff is None else millis(backoff),
            "maxdeliver": attempts,
            "maxpending": max_in_flight,
            "unordered": None if strict_order else 1,
            "orderby": order_by,
            "trimacked": keep_ended,
            "tracked": 1 if tracked else None,
            "jobs-maxage": None if keep_results is None else millis(keep_results),
            "keeplast": keep_dead,
            **({} if rate is None else {"rate": rate[0], "rate-ms": millis(rate[1])}),
        }
        options = {option: value for option, value in given.items() if value is not None}
        if update:
            options["update"] = 1
        check_options(options)
        check_queue(name, options)
        if lazy:
            self._declare_later(name, group, options)
        else:
            self._declare(name, group, options)
        return self.queue(name, group)

    adeclare = awaitable(declare)

    def _declare_later(self, name: str, group: str | None, options: Options) -> None:
        self._setup.declare_later(name, group, options)

    def _declare(self, name: str, group: str | None, options: Options) -> None:
        def attempt() -> None:
            self._setup.declare_if_lazy(name)
            self._setup.declare(name, group, options)

        self._link.retry(attempt)

    def queue(self, name: str, group: str | None = None) -> Queue:
        """Opens a queue without creating anything. A worker needs the group only if the stream has several."""
        return Queue(name, group, self._link, self._setup, self._producer, self._chain, self._poller)

    def worker(
        self,
        *queues: Queue,
        concurrency: int = 1,
        processes: bool = False,
        max_jobs_per_child: int | None = None,
        rotate: bool = False,
        weights: Sequence[int] | None = None,
        retry: RetryOption = None,
        time_limit: TimeLimitOption = None,
        fail_when_hung: bool = False,
        grace_period: Duration = DEFAULT_GRACE_PERIOD,
        on_result: Callable[[JobResult], object] | None = None,
        on_dead: Callable[[DeadJob], object] | None = None,
    ) -> Worker:
        """Prepares a worker. Earlier queues have priority, unless `rotate` makes them take turns.

        `weights` instead shares the job starts among busy queues in a ratio, such as [3, 1]. It has one whole number
        from 1 to 1,000 for each queue.

        A handler is canceled after the time limit, and when closing has waited for the grace period. If it ignores
        its time limit, the job fails with a TimeoutError, just before it would time out.

        With `processes`, each slot runs its handlers and the middleware in a child process, so both must be importable.
        A canceled handler then gets the exception Canceled, and is killed five seconds later. A crash fails only its
        own job. `max_jobs_per_child` replaces a child after so many jobs. The other functions run in this process.

        `on_result` hears of each run's end, once the cluster has answered the report. It is called in the handler's
        thread, unless the handler hangs, or the report or the follow-ups had to wait for room in the cluster.

        `retry` and `time_limit` may be functions of the job, which are called once per attempt, and must not be async.
        They apply unless the job's route has its own. If a constant policy has more attempts than a queue, the worker
        raises the queue's, or fails to start without the right to do so. Attempts that this client has declared stay.

        `on_dead` is called at least once, on one of the queue's workers, for each job that dies, also by a crash. The
        dead letter stays. After ten failed calls, the worker logs the job and gives it up. The time limit of a call
        defaults to five minutes.

        With `fail_when_hung`, the worker fails once handlers that ignore their time limit have held every slot for a
        further grace period. `run` then raises, so that the process can exit and be restarted. If a handler keeps the
        GIL for that long, `run` ends the process itself, for which it uses the timer of faulthandler.
        A process has only one such timer, so the worker replaces one that your code or pytest has set.
        """
        if not queues or not 1 <= concurrency <= 10_000:
            raise ValueError("a worker needs a queue, and a concurrency from 1 to 10,000")
        _check_processes(processes, max_jobs_per_child)
        _check_order([queue.name for queue in queues], rotate, weights)
        if on_dead is not None and not callable(on_dead):
            raise TypeError(f"on_dead needs a function or a JobRouter, not {type(on_dead)}")
        check_handler(on_dead)
        options = WorkerOptions(
            handler_options=HandlerOptions(retry, time_limit, "the worker"),
            grace_period=max(0, seconds(grace_period)),
            rotates=rotate,
            weights=None if weights is None else tuple(weights),
            concurrency=concurrency,
            uses_processes=processes,
            max_jobs_per_child=max_jobs_per_child,
            fails_when_hung=fail_when_hung,
            listener=on_result,
            on_dead=cast(Handler | None, on_dead),
        )
        worker = self._new_worker(queues, options)
        self._workers.add(worker)
        return worker

    def _new_worker(self, queues: Sequence[Queue], options: WorkerOptions) -> Worker:
        return Worker(queues, options)

    def close(self) -> None:
        """Closes its workers, ends all waits for jobs, waits for the sends in flight, and closes its connections.

        It returns at most five seconds after the workers' longest grace period, or after the default one if it has no
        worker. In a handler, it does not wait. A handler that still runs keeps its job; see `Worker.close`.

        It also waits briefly for the reports of handlers that have outlasted an earlier closing, so call it last before
        `os._exit`.
        """
        workers = list(self._workers)
        grace_period = max((worker._grace_period for worker in workers), default=DEFAULT_GRACE_PERIOD)
        closed_earlier = [worker for worker in workers if worker._ended.is_set()]
        start = time.monotonic()
        deadline = start + grace_period + CLOSING_END
        for worker in workers:
            worker.stop()
        if runs_handlers.get():
            threading.Thread(target=contextvars.Context().run, args=[self.close], daemon=False).start()
            return
        for worker in closed_earlier:
            worker._await_last_reports(start)
        for worker in workers:
            worker.close()
        self._poller.close()
        self._producer.calls.wait(deadline)
        self._link.close()

    async def aclose(self) -> None:
        """Like `close`, but the event loop keeps running, so that async handlers can finish."""
        try:
            await asyncio.sleep(0)  # A send whose task was just created is not in flight until that task has started.
        finally:
            await in_own_thread(self.close)

    async def __aenter__(self: _Self) -> _Self:
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.aclose()

    def __enter__(self: _Self) -> _Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()


def _check_order(queues: Sequence[str], rotates: bool, weights: Sequence[int] | None) -> None:
    check_count(queues)
    if weights is not None:
        check_weights(queues, rotates, weights)
    elif rotates:
        check_rotation(queues)


def _check_processes(processes: bool, max_jobs_per_child: int | None) -> None:
    if not isinstance(processes, bool):
        raise TypeError(f"processes must be True or False, not {processes!r}; concurrency sets their number")
    if max_jobs_per_child is None:
        return
    if not processes:
        raise ValueError("max_jobs_per_child needs processes=True")
    if not isinstance(max_jobs_per_child, int) or max_jobs_per_child < 1:
        raise ValueError(f"max_jobs_per_child must be a positive whole number, but is {max_jobs_per_child!r}")
