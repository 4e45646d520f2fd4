"""Makes the cluster's recurring tasks those of the running release.

A rule stays as it is while any running worker has it, because two releases that undid each other's changes would skip
runs. Those workers show that by giving the rule a new stamp in each round.
"""

import hashlib
import uuid
from collections.abc import Sequence
from typing import NamedTuple

from .._client.queue import Queue
from .._values.errors import JobsError
from .._values.job import Job
from .._values.log import log
from ._recurring import DECLARED_BY, RecurringTask

# This field has a hash of the rule's definition, and then a random part.
_STAMP = "job-stamp"

# A worker that has the rule needs up to two rounds to notice that no other one stamps it.
_ROUNDS_UNTIL_ABANDONED = 3

# A queue lists its recurring jobs among all scheduled ones, and a round must not read millions of those.
_MOST_LISTED = 10_000


class _Stamp(NamedTuple):
    text: bytes
    age: int  # It counts the rounds without a change, so no clocks are compared.
    owner: bytes | None


class Schedule:
    """The recurring tasks of one queue. It cancels only the rules of `owner`, and none if that is None."""

    def __init__(self, queue: Queue, tasks: Sequence[RecurringTask], owner: str | None, worker_name: str) -> None:
        self._queue = queue
        self._tasks = {task.key: task for task in tasks}
        self._owner = owner
        self._worker_name = worker_name
        self._stamps: dict[str, _Stamp] = {}
        self._is_first_round = True

    def register_all(self) -> None:
        for task in self._tasks.values():
            self._register(task)

    def _register(self, task: RecurringTask) -> None:
        """The cluster keeps the time of the next run if the rule is the same."""
        try:
            self._queue.repeat(task.key, {**task.fields, _STAMP: f"{_hash(task)} {uuid.uuid4()}"}, **task.rule)
        except JobsError as error:
            raise JobsError(f"could not register the recurring task {task.key!r}: {error}", kind=error.kind) from error

    def run_round(self) -> int:
        """Returns how many scheduled jobs it has read."""
        # If the listing fails, the count starts again, because no other worker can stamp during an outage.
        earlier, self._stamps = self._stamps, {}
        listed = self._queue.scheduled(_MOST_LISTED)
        for each in listed:
            if each.rule and each.job.key:
                self._stamps[each.job.key] = _stamp_of(each.job, earlier.get(each.job.key))
        for task in filter(self._needs_registration, self._tasks.values()):
            self._register(task)
        for key in filter(self._is_abandoned, self._stamps):
            self._queue.cancel(key)
            message = "canceled the recurring task %r of %r, because the settings no longer have it"
            log.warning(message, key, self._queue.name)
        self._is_first_round = False
        return len(listed)

    def _needs_registration(self, task: RecurringTask) -> bool:
        stamp = self._stamps.get(task.key)
        if stamp is None:
            return True
        is_same = stamp.text.startswith(_hash(task).encode())
        return stamp.age >= (1 if is_same else _ROUNDS_UNTIL_ABANDONED)

    def _is_abandoned(self, key: str) -> bool:
        stamp = self._stamps[key]
        if key in self._tasks or self._owner is None or stamp.owner != self._owner.encode():
            return False
        return stamp.age >= _ROUNDS_UNTIL_ABANDONED or (self._is_first_round and self._is_alone())

    def _is_alone(self) -> bool:
        """If the earlier release has stopped before this one has started, there is nobody to wait for."""
        try:
            return all(worker.name == self._worker_name for worker in self._queue.workers())
        except JobsError:
            return False


def _stamp_of(rule: Job, last: _Stamp | None) -> _Stamp:
    text = rule.fields.get(_STAMP, b"")
    age = last.age + 1 if last and last.text == text else 0
    return _Stamp(text, age, rule.fields.get(DECLARED_BY))


def _hash(task: RecurringTask) -> str:
    return hashlib.sha256(repr((task.fields, task.rule)).encode()).hexdigest()[:32]
