"""The policies of a worker's queues. One thread refreshes them, and all may read them."""

import time
from collections.abc import Sequence

from .._errors import JobsError
from .._queues.queue import Queue
from .._queues.setup import LEVEL_0_8, REFRESH, Policy

_RENEWALS_PER_TIMEOUT = 3


class Policies:
    def __init__(self, queues: Sequence[Queue]) -> None:
        self._queues = {queue.name: queue for queue in queues}
        self._setup = queues[0]._setup
        self._read_at = 0.0
        self.queues = list(self._queues)
        self.by_queue: dict[str, Policy] = {}
        self.group = ""
        self.renewal_interval = 1.0
        self.have_limits = False

    @property
    def isolates_jobs(self) -> bool:
        return self._setup.known_level >= LEVEL_0_8

    def refresh(self) -> None:
        if self.by_queue and time.monotonic() - self._read_at < REFRESH:
            return
        # The worker keeps its group if the stream gets another one.
        policies = self._setup.policies({name: self.group or queue._group for name, queue in self._queues.items()})
        if any(policy.group != policies[0].group for policy in policies):
            raise JobsError(f"the groups of {self.queues} have different names; start a worker for each name")
        shortest_timeout = min(policy.timeout for policy in policies)
        self.renewal_interval = min(1, shortest_timeout / _RENEWALS_PER_TIMEOUT)
        self.group = policies[0].group
        self.by_queue = {policy.queue: policy for policy in policies}
        self.have_limits = any(policy.is_limited for policy in policies)
        self._read_at = time.monotonic()
