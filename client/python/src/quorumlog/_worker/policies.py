"""The policies of a worker's queues. One thread refreshes them, and all may read them."""

import math
import time
from collections.abc import Callable, Mapping

from .._setup.setup import REFRESH, Policy, Setup
from .._values.errors import JobsError
from .dead_letter_groups import DeadLetterGroups

_RENEWALS_PER_TIMEOUT = 3


class Policies:
    def __init__(self, setup: Setup | DeadLetterGroups, groups_by_queue: Mapping[str, str | None]) -> None:
        self._setup = setup
        self._groups_by_queue = groups_by_queue
        self._read_at = -math.inf
        self.before_first_read: Callable[[list[Policy]], None] = lambda policies: None  # It is repeated if it raises.
        self.least_attempts = 0  # Only the first refresh demands them, so that an operator can lower the limit.
        self.are_of_dead_letters = isinstance(setup, DeadLetterGroups)
        self.queues = list(groups_by_queue)
        self.by_queue: dict[str, Policy] = {}
        self.group = ""
        self.renewal_interval = 1.0
        self.have_limits = False

    def invalidate(self) -> None:
        """Makes the next refresh ask the cluster."""
        self._read_at = -math.inf

    def refresh(self) -> None:
        if time.monotonic() - self._read_at < REFRESH:
            return
        # The worker keeps its group if the stream gets another one.
        policies = self._setup.policies({name: self.group or group for name, group in self._groups_by_queue.items()})
        if any(policy.group != policies[0].group for policy in policies):
            raise JobsError(f"the groups of {self.queues} have different names; start a worker for each name")
        if not self.by_queue:
            if isinstance(self._setup, Setup):
                policies = [self._setup.allow_attempts(policy, self.least_attempts) for policy in policies]
            self.before_first_read(policies)
        shortest_timeout = min(policy.timeout for policy in policies)
        self.renewal_interval = min(1, shortest_timeout / _RENEWALS_PER_TIMEOUT)
        self.group = policies[0].group
        self.by_queue = {policy.queue: policy for policy in policies}
        self.have_limits = any(policy.is_limited for policy in policies)
        self._read_at = time.monotonic()
