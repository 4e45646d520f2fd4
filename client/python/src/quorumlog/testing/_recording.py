"""Keeps the jobs of one queue in memory, for the test client."""

import heapq
import itertools
import re
from dataclasses import dataclass
from datetime import datetime, timedelta

from .._values.errors import SendError
from .._values.fields import KEY, TIME, NewJob, is_rule, without_overlap
from .._values.job import Job, utc


@dataclass(frozen=True)
class RecordedJob:
    """A job that was sent to a FakeJobs. It has `due_at` if it is delayed, and a `rule` if it recurs."""

    queue: str
    job: Job
    due_at: datetime | None
    key: str | None
    rule: str | None

    @property
    def fields(self) -> dict[str, str]:
        """The job's fields as text, including those from middleware."""
        return {name: value.decode(errors="replace") for name, value in self.job.fields.items()}


class Recording:
    """Its caller holds a lock."""

    def __init__(self) -> None:
        self.jobs: dict[int, RecordedJob] = {}
        self.is_paused = False
        self._numbers = itertools.count(1)
        self._numbers_by_key: dict[str, int] = {}
        self._ids_by_deduplication_id: dict[str, str] = {}
        self._timeline: list[tuple[datetime, int]] = []  # This heap also has the numbers of canceled jobs.
        self._ready: list[tuple[datetime, int]] = []  # The jobs in this heap are due even if the clock goes back.

    def add(self, new: NewJob, now: datetime, deduplication_id: str | None = None) -> str:
        if deduplication_id in self._ids_by_deduplication_id:
            return self._ids_by_deduplication_id[deduplication_id]
        number = next(self._numbers)
        recorded = to_recorded(new, f"0-{number}", now)
        if new.key is not None:
            old = self._scheduled(new.key, now)
            if old is not None and (old.rule is None) != (recorded.rule is None):
                raise SendError(f"a recurring and a one-time job can't replace each other; cancel {new.key!r} first")
            self.cancel(new.key, now)
            self._numbers_by_key[new.key] = number
        if deduplication_id is not None:
            self._ids_by_deduplication_id[deduplication_id] = recorded.job.id
        self._insert(number, recorded, now)
        return recorded.job.id

    def _insert(self, number: int, recorded: RecordedJob, now: datetime) -> None:
        self.jobs[number] = recorded
        if recorded.rule is None:
            ready_at = max(now, recorded.due_at or now)
            heapq.heappush(self._timeline if ready_at > now else self._ready, (ready_at, number))

    def cancel(self, key: str, now: datetime) -> bool:
        if self._scheduled(key, now) is None:
            return False
        del self.jobs[self._numbers_by_key.pop(key)]
        return True

    def _scheduled(self, key: str, now: datetime) -> RecordedJob | None:
        found = self.jobs.get(self._numbers_by_key.get(key, 0))
        return found if found is not None and is_scheduled(found, now) else None

    def take(self, until: datetime) -> tuple[datetime, Job] | None:
        """Removes the job that is due first, and returns it with the time at which it became ready."""
        while True:
            has_due = self._timeline and self._timeline[0][0] <= until
            is_earlier = has_due and (not self._ready or self._timeline[0] < self._ready[0])
            heap = self._timeline if is_earlier else self._ready
            if not heap or self.is_paused:
                return None
            ready_at, number = heapq.heappop(heap)
            if number in self.jobs:
                return ready_at, self._start(number)

    def _start(self, number: int) -> Job:
        return self.jobs.pop(number).job


def is_scheduled(recorded: RecordedJob, now: datetime) -> bool:
    if recorded.due_at is None:
        return recorded.rule is not None
    return recorded.due_at > now


def parse_time(text: str, now: datetime) -> datetime:
    """Reverses `time_text`."""
    delay = re.fullmatch(r"\+(\d+)s(?:(\d+)ms)?", text)
    if delay:
        return now + timedelta(seconds=int(delay[1]), milliseconds=int(delay[2] or 0))
    return utc(0) if text == "0" else datetime.fromisoformat(text)


def to_recorded(new: NewJob, job_id: str, now: datetime, serial: str | None = None) -> RecordedJob:
    stored = dict(new.fields)
    due_at = None
    rule = None
    if new.time is not None and is_rule(new.time):
        rule = without_overlap(new.time)
        stored[TIME] = new.time.encode()
    elif new.time is not None:
        due_at = parse_time(new.time, now)
        stored[TIME] = b"%d" % round(due_at.timestamp() * 1000)
    if new.key is not None:
        stored[KEY] = new.key.encode()
    return RecordedJob(new.queue, Job(new.queue, job_id, stored, lambda: 1, serial), due_at, new.key, rule)
