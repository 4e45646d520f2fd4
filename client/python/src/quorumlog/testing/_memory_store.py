"""Reads and changes the jobs of a queue in the test client."""

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from datetime import datetime

from .._tracked.history import FailedAttempt
from .._tracked.job_record import CANCELABLE, RETRIABLE, UNFINISHED, JobRecord, JobState
from .._tracked.job_store import MAX_RECORDS, JobStore, Verdict
from .._values.reference import PLAIN_ID, Reference
from ._recorder import Recorder
from ._tracked_recording import TrackedRecording


class MemoryStore(JobStore):
    longest_wait = 0.9
    timeout_advice = "; the test client runs jobs only in drain"
    plain_id = re.compile(rf"0-[0-9]+|{PLAIN_ID.pattern}")

    def __init__(self, queue: str, recorder: Recorder) -> None:
        super().__init__(queue)
        self._recorder = recorder

    def get(self, references: Sequence[Reference], *, is_full: bool, retries: bool = True) -> list[JobRecord]:
        with self._locked() as (recording, now):
            return [self._completed(recording.find(each, now), is_full) for each in references]

    def poll(self, references: Sequence[Reference], *, is_full: bool) -> list[JobRecord]:
        """A test waits only after the run, so it gets what a wait during the run would have seen in a cluster."""
        with self._locked() as (recording, _):
            records = self.find(references, is_full=is_full)
            return [recording.find_trimmed(each) if each.state == "unknown" else each for each in records]

    def pages(
        self, states: Sequence[JobState], newest_first: bool = False, size: int = MAX_RECORDS
    ) -> Iterator[list[JobRecord]]:
        with self._locked() as (recording, now):
            records = [self._completed(each, True) for each in recording.select(states or (*UNFINISHED, "dead"), now)]
        yield records[::-1] if newest_first else records

    def _completed(self, record: JobRecord, is_full: bool) -> JobRecord:
        """Adds what only a full record has."""
        if not is_full:
            return replace(record, is_full=False, started_at=None, worker=None, max_attempts=None)
        ceiling = self._recorder.policy(self.queue).attempts
        limit = min(record.max_attempts or ceiling, ceiling) if record.state in UNFINISHED else None
        last_progress = self._recorder.recording(self.queue).last_progress(record.reference)
        return replace(record, max_attempts=limit, last_progress=last_progress)

    def failures(self, job: Reference | str) -> list[FailedAttempt]:
        with self._recorder.lock:
            self._recorder.require_open()
            if isinstance(job, str):
                job = Reference("queue", job.encode())
            else:
                self._recorder.require_tracked(self.queue)
            return self._recorder.recording(self.queue).history.failures(job)

    def scheduled_position(self, key: Reference) -> Reference | None:
        with self._locked() as (recording, now):
            return recording.scheduled_position(key, now)

    def run_now(self, rule: Reference) -> Verdict:
        with self._locked() as (recording, now):
            return recording.run_now(rule, now)

    def cancel_with_earlier(self, reference: Reference, states: Sequence[JobState]) -> Verdict:
        with self._locked() as (recording, now):
            is_ordered = self.queue in self._recorder.ordered_queues
            return recording.cancel_with_earlier(reference, states or CANCELABLE, now, is_ordered)

    def cancel(self, references: Sequence[Reference], states: Sequence[JobState]) -> list[Verdict]:
        with self._locked() as (recording, now):
            is_ordered = self.queue in self._recorder.ordered_queues
            return [recording.cancel_job(each, states or CANCELABLE, now, is_ordered) for each in references]

    def retry(self, references: Sequence[Reference], states: Sequence[JobState]) -> list[Verdict]:
        with self._locked() as (recording, now):
            return [recording.retry_job(self.queue, each, states or RETRIABLE, now) for each in references]

    @contextmanager
    def _locked(self) -> Iterator[tuple[TrackedRecording, datetime]]:
        with self._recorder.lock:
            self._recorder.require_open()
            self._recorder.require_tracked(self.queue)
            yield self._recorder.recording(self.queue), self._recorder.now()
