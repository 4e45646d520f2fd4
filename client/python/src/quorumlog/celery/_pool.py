"""What the transport needs to know about the pool of a Celery worker."""

import math
import time
import weakref
from collections.abc import Callable
from typing import Any

from celery.concurrency import prefork, solo
from celery.exceptions import WorkerTerminate
from celery.platforms import EX_FAILURE
from celery.worker import state

from ._backports import cancel_without_retry, greenlets
from ._calls import is_told_to_stop

_pools: "weakref.WeakSet[Pool]" = weakref.WeakSet()


class Pool:
    def __init__(self, consumer: Any) -> None:
        self._consumer = consumer
        self._pool = consumer.pool
        self.has_processes = isinstance(self._pool, prefork.TaskPool)
        self.has_canceled_tasks = False
        self.canceled_at = math.inf
        self.terminated_requests: weakref.WeakSet[Any] = weakref.WeakSet()
        _pools.add(self)

    def room(self) -> int:
        """Returns how many more tasks can start now."""
        if is_told_to_stop():
            return 0
        return max(0, self._size() - self._reserved())

    def _reserved(self) -> int:
        if len(_pools) == 1:
            return len(state.reserved_requests)
        # The workers of one process, as in tests, share that set. Other threads change it, so it is copied in one step.
        requests = [reference() for reference in state.reserved_requests.data.copy()]
        channel = self._consumer.task_consumer.channel
        return sum(request.message.channel is channel for request in requests if request)

    def _size(self) -> int:
        """Remote control can change it."""
        if self._pool.is_green:
            return int(self._pool._pool.size)
        autoscaler = getattr(self._consumer.controller, "autoscaler", None)
        if autoscaler and self.has_processes:
            return int(autoscaler.max_concurrency)
        return int(self._pool.num_processes)

    def time_limit(self, options: dict[str, Any]) -> float:
        """Returns after how many seconds the pool interrupts a task that is submitted with these options."""
        if self.has_processes:
            names = ["timeout", "soft_timeout"]
        elif self._pool.is_green:
            names = ["timeout"]
        else:
            return math.inf
        return min(options.get(name) or self._pool.options.get(name) or math.inf for name in names)

    def cancel_tasks(self, cancel: Callable[[], None]) -> None:
        """Runs in the signal handler of a cold shutdown. The threads pool can't interrupt its tasks, so they finish."""
        self.canceled_at = min(self.canceled_at, time.monotonic())
        if self._pool.is_green:
            self.has_canceled_tasks = True
            # The handler may run in the hub, where waiting raises an error that can abort the shutdown. So another
            # greenlet kills the tasks, and the main one waits for them, instead of the handler's call of stop().
            self._pool.spawn_n(cancel)
            self._pool.terminate = self._pool.on_stop
            self._pool.stop = self._exit_current_task
        elif isinstance(self._pool, solo.TaskPool) and any(not each.acknowledged for each in state.active_requests):
            # Celery would raise a NotImplementedError inside the task, and acknowledge that as its failure.
            self.has_canceled_tasks = True
            state.should_terminate = EX_FAILURE
            raise WorkerTerminate(EX_FAILURE)
        else:
            self.has_canceled_tasks = self.has_processes
            cancel()

    def _exit_current_task(self) -> None:
        """No other greenlet could kill a task that never yields."""
        from greenlet import GreenletExit, getcurrent  # Only the green pools need this package.

        if getcurrent() in greenlets(self._pool):
            state.should_terminate = EX_FAILURE  # The exception also ends the handler, which may not have set this yet.
            raise GreenletExit

    def terminate_task(self, tag: str) -> int | None:
        """Sends SIGTERM to the task's process, and returns its ID. Only the prefork pool has such processes."""
        if not self.has_processes:
            return None
        for request in tuple(state.active_requests):
            if request.message.delivery_tag == tag:
                self.terminated_requests.add(request)
                cancel_without_retry(request, self._pool)
                return int(request.worker_pid)
        return None

    def has_process(self, pid: int) -> bool:
        return pid in self._pool.info["processes"]
