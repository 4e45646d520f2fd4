"""What the transport needs to know about the pool of a Celery worker."""

import math
import weakref
from typing import Any

from celery.concurrency import prefork
from celery.worker import state

from ._calls import is_told_to_stop

_pools: "weakref.WeakSet[Pool]" = weakref.WeakSet()


class Pool:
    def __init__(self, consumer: Any) -> None:
        self._consumer = consumer
        self._pool = consumer.pool
        self.has_processes = isinstance(self._pool, prefork.TaskPool)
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

    def terminate_task(self, tag: str) -> int | None:
        """Sends SIGTERM to the task's process, and returns its ID. Only the prefork pool has such processes."""
        if not self.has_processes:
            return None
        for request in tuple(state.active_requests):
            if request.message.delivery_tag == tag:
                request.cancel(self._pool, emit_retry=False)
                return int(request.worker_pid)
        return None

    def has_process(self, pid: int) -> bool:
        return pid in self._pool.info["processes"]
