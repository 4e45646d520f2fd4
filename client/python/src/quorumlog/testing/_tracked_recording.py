"""Adds keys, states, progress and results to a queue of the test client."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from .._death import Death
from .._tracked.job_record import UNFINISHED, JobRecord, JobState
from .._tracked.job_store import CHANGED
from .._tracked.submission import HolderId, NewTrackedJob
from .._values.errors import JobsError
from .._values.fields import KEY, TIME, NewJob, time_text
from .._values.follow_ups import encoded_size
from .._values.job import DeadJob, Job, utc
from .._values.job_output import decode_progress
from .._values.reference import Reference
from .._worker.report import Report
from ._recorded_history import RecordedHistory
from ._recording import RecordedJob, Recording, is_scheduled, to_recorded

_MAX_KEPT_FIELD_BYTES = 64 * 1024
_SERIALS_PER_MS = 1000
_HOLDING = {"ended": UNFINISHED, "started": ("scheduled", "ready")}
_REPLACEABLE = ("scheduled", "ready", "retrying")
_SKIPPING = {"skip-if-waiting": ("ready",), "skip-if-unfinished": UNFINISHED}


class TrackedRecording(Recording):
    """Its caller holds a lock. A job gets a new number where the cluster would give it a new message."""

    def __init__(self) -> None:
        super().__init__()
        self.canceled_runs: set[Job] = set()
        self.history = RecordedHistory()
        self._taken: dict[int, JobRecord] = {}  # The jobs that run or have ended.
        self._trimmed: dict[Reference, JobRecord] = {}  # The dead jobs that keep_dead has deleted.
        self._runs: dict[int, Job] = {}
        self._superseded: set[int] = set()  # The running jobs that a replacement has passed over.
        self._numbers_by_reference: dict[Reference, int] = {}
        self._latest_by_key: dict[str, Reference] = {}
        self._previous_runs: dict[str | None, Reference] = {}  # By the key of their recurring job.
        self._last_serial = 0

    # Adding.

    def check_key(self, new: NewJob, now: datetime) -> None:
        if isinstance(new, NewTrackedJob) and not new.replace and self._holder(new, now):
            return
        holder = None if new.key is None else self._scheduled(new.key, now)
        if holder is not None and _is_tracked(holder.job) != isinstance(new, NewTrackedJob):
            kind = "a tracked job" if _is_tracked(holder.job) else "a job of schedule or repeat"
            raise JobsError(f"the key {new.key!r} belongs to {kind}; use another key, or cancel it first")

    def add(self, new: NewJob, now: datetime, deduplication_id: str | None = None) -> str:
        if not isinstance(new, NewTrackedJob):
            return super().add(new, now, deduplication_id)
        if new.replace:
            same_key = (number for number, run in self._runs.items() if _is_tracked(run) and run.key == new.key)
            self._superseded.update(number for number in same_key if self._taken[number].state == "running")
        holder = self._holder(new, now)
        if holder is None:
            self._last_serial = max(self._last_serial + 1, int(now.timestamp() * 1000 * _SERIALS_PER_MS))
            return self._submit(new, str(self._last_serial), now)
        if new.replace:
            self._remove(holder)
            self.history.forget(holder.reference)
            self._submit(new, holder.reference.prefix, now)
        return HolderId(holder.reference)

    def _holder(self, new: NewTrackedJob, now: datetime) -> JobRecord | None:
        own = self.find(Reference(new.predecessor, new.key.encode()), now) if new.predecessor else None
        if own and own.state == "canceled":
            return own
        latest = self.find(Reference.of_key(new.key), now)
        until = new.until if new.predecessor in (None, latest.reference.prefix) else "ended"
        return latest if latest.state in (_REPLACEABLE if new.replace else _HOLDING[until]) else None

    def _submit(self, new: NewTrackedJob, serial: str, now: datetime) -> str:
        number = next(self._numbers)
        recorded = to_recorded(new, f"0-{number}", now, serial)
        self._numbers_by_key[new.key] = number
        self._insert(number, recorded, now)
        return recorded.job.id

    def _insert(self, number: int, recorded: RecordedJob, now: datetime) -> None:
        super()._insert(number, recorded, now)
        reference = _reference(recorded.job)
        self._numbers_by_reference[reference] = number
        if reference.key is not None:
            self._latest_by_key[reference.key] = reference

    # Reading.

    def find(self, reference: Reference, now: datetime) -> JobRecord:
        if not reference.is_key:
            return self._describe(self._numbers_by_reference.get(reference, 0), now) or JobRecord(reference, "unknown")
        key = reference.name.decode()
        latest = self.find(self._latest_by_key[key], now) if key in self._latest_by_key else None
        if self._scheduled(key, now) and not (latest and latest.state in UNFINISHED):
            return JobRecord(reference, "untracked")
        return latest if latest and latest.state != "unknown" else JobRecord(reference, "unknown")

    def find_trimmed(self, unknown: JobRecord) -> JobRecord:
        reference = unknown.reference
        if reference.is_key:
            reference = self._latest_by_key.get(reference.name.decode()) or reference.as_id() or reference
        return self._trimmed.get(reference, unknown)

    def select(self, states: Sequence[JobState], now: datetime) -> list[JobRecord]:
        records = (self._describe(number, now) for number in sorted([*self.jobs, *self._taken]))
        return [record for record in records if record and record.state in states]

    def scheduled_position(self, key: Reference, now: datetime) -> Reference | None:
        recorded = self._scheduled(key.name.decode(), now)
        return None if recorded is None else _reference(recorded.job)

    def last_progress(self, reference: Reference) -> bytes | None:
        run = self._runs.get(self._numbers_by_reference.get(reference, 0))
        own = run._output.progress if run and run._output else None
        return own or self.history.progress.get(reference)

    def _describe(self, number: int, now: datetime) -> JobRecord | None:
        if number in self.jobs:
            recorded = self.jobs[number]
            record = _ready_record(number, recorded.job)
            if is_scheduled(recorded, now):
                return replace(record, state="scheduled", next_run=recorded.due_at)
            return record
        taken = self._taken.get(number)
        output = self._runs[number]._output if taken and taken.state == "running" else None
        return replace(self._taken[number], progress=output.progress) if output else taken

    # Running.

    def _start(self, number: int) -> Job:
        job = super()._start(number)
        self._runs[number] = job
        self._taken[number] = replace(_ready_record(number, job), state="running", attempts=1)
        return job

    def begin_attempt(self, job: Job, worker: str, now: datetime) -> None:
        number = self._numbers_by_reference[_reference(job)]
        self._taken[number] = replace(self._taken[number], started_at=now, worker=worker)
        self._connect_progress(job, _reference(job))

    def _connect_progress(self, job: Job, reference: Reference) -> None:
        job._last_progress = lambda: decode_progress(self.last_progress(reference))

    def end_attempt(self, job: Job, report: Report, now: datetime, delay: float | None) -> None:
        """Without a delay, `end_run` follows. Otherwise `restart` does, unless the job is canceled or replaced."""
        if not self.is_running(job):
            return
        number = self._numbers_by_reference[_reference(job)]
        running = self._taken[number]
        if progress := self.last_progress(running.reference):
            self.history.progress[running.reference] = progress
        if delay is not None:
            attempts = running.attempts - 1 if report.kind == "release" else running.attempts
            next_run = now + timedelta(seconds=delay)
            self._taken[number] = replace(running, state="retrying", attempts=attempts, next_run=next_run)
        if report.kind != "release":
            self.history.add_failure(running, report, now)
            self._taken[number] = replace(self._taken[number], error=report.reason, max_attempts=report.policy_attempts)

    def cancel_if_superseded(self, job: Job, now: datetime) -> bool:
        """Ends a job after its run, if a replacement has passed over it. Returns whether it has."""
        if not self.is_running(job) or self._numbers_by_reference[_reference(job)] not in self._superseded:
            return False
        self._end(self._taken[self._numbers_by_reference[_reference(job)]], "canceled", now)
        return True

    def is_running(self, job: Job) -> bool:
        """It is False if the job was canceled, replaced or cleared since its run has begun."""
        return self._runs.get(self._numbers_by_reference.get(_reference(job), 0)) is job

    def restart(self, job: Job, attempt: int) -> Job:
        """Returns the next run of a running job."""
        number = self._numbers_by_reference[_reference(job)]
        self._taken[number] = replace(self._taken[number], state="running", attempts=attempt, error=None, next_run=None)
        self._runs[number] = Job(job.queue, job.id, self._taken[number].stored, lambda: attempt, _serial(job))
        return self._runs[number]

    def end_as_dead(self, job: Job, now: datetime, reason: str | None) -> DeadJob | None:
        if not self.is_running(job):
            return None
        number = self._numbers_by_reference[_reference(job)]
        record = self._taken[number]
        self.end_run(job, now, "dead", reason)
        dead = DeadJob(Death(job.queue, f"0-{number}", record.attempts, reason), record.stored, lambda: 1, _serial(job))
        self._connect_progress(dead, record.reference)
        return dead

    def end_run(self, job: Job, now: datetime, state: JobState, error: str | None = None) -> None:
        if not self.is_running(job):
            return
        number = self._numbers_by_reference[_reference(job)]
        result = job._output.result if job._output else None
        self._end(replace(self._taken[number], error=error, result=result), state, now)

    def _end(self, record: JobRecord, state: JobState, now: datetime) -> None:
        self._remove(record)
        if state != "dead":
            self.history.progress.pop(record.reference, None)
        if state != "dead" and not record.reference.is_id:
            return
        number = next(self._numbers)
        ended = replace(record, state=state, order=(number,), progress=None, next_run=None, ended_at=now)
        if state == "canceled":
            ended = replace(ended, error=None, started_at=None, worker=None)
        size = encoded_size([word for field in record.stored.items() for word in field])
        ended.has_dropped_fields = state != "dead" and size > _MAX_KEPT_FIELD_BYTES
        if state != "dead":
            ended.stored = {name: value for name, value in record.stored.items() if name != TIME}
        if not record.reference.is_id:
            ended.reference = Reference("dead", b"0-%d" % number)
            self.history.share(record.reference, ended.reference)
        self._taken[number] = ended
        self._numbers_by_reference[ended.reference] = number

    def trim_dead(self, kept: int, now: datetime) -> None:
        dead = self.select(["dead"], now)
        for record in dead[: max(0, len(dead) - kept)]:
            self._remove(record)
            self._trimmed[record.reference] = record
            self.history.progress.pop(record.reference, None)

    def _remove(self, record: JobRecord) -> None:
        number = self._numbers_by_reference.pop(record.reference)
        self.jobs.pop(number, None)
        self._taken.pop(number, None)
        self._runs.pop(number, None)
        self._superseded.discard(number)

    # Canceling and retrying.

    def cancel_job(
        self, reference: Reference, states: Sequence[JobState], now: datetime, is_ordered: bool = False
    ) -> str:
        record = self.find(reference, now)
        if obstacle := self._obstacle(record, states):
            return obstacle
        if record.state == "running":
            if is_ordered:
                return "ordered"
            job = self._runs[self._numbers_by_reference[record.reference]]
            self.canceled_runs.add(job)
            job._cancellation.request("lost")
        if record.state in UNFINISHED:
            self._end(record, "canceled", now)
        else:
            self._remove(record)
        return CHANGED

    def cancel_with_earlier(
        self, reference: Reference, states: Sequence[JobState], now: datetime, is_ordered: bool = False
    ) -> str:
        """An earlier job can only be one that has started, because otherwise it would still hold its key."""
        verdict = self.cancel_job(reference, states, now, is_ordered)
        if verdict == "ordered":
            return verdict
        for started in [self._taken[number].reference for number in self._runs]:
            is_earlier = started.is_id and started.name == reference.name and started != reference
            if is_earlier and self.cancel_job(started, states, now, is_ordered) == CHANGED:
                verdict = CHANGED
        return verdict

    def run_now(self, rule: Reference, now: datetime) -> str:
        recorded = self.jobs.get(self._numbers_by_reference.get(rule, 0))
        if recorded is None:
            return "unknown"
        previous = self._previous_runs.get(recorded.key)
        if previous and self.find(previous, now).state in _SKIPPING.get(recorded.job._time.split()[-1], ()):
            return "overlap"
        number = next(self._numbers)
        run = to_recorded(NewJob(recorded.queue, recorded.job.fields, time_text(now), recorded.key), f"0-{number}", now)
        self._insert(number, run, now)
        self._previous_runs[recorded.key] = _reference(run.job)
        return CHANGED

    def retry_job(self, queue: str, reference: Reference, states: Sequence[JobState], now: datetime) -> str:
        record = self.find(reference, now)
        if obstacle := self._obstacle(record, states):
            return obstacle
        if record.state == "retrying":
            return CHANGED  # Its worker retries it at once in any case.
        is_requeued_with_key = record.state == "dead" and reference.is_id
        if is_requeued_with_key and self.find(Reference.of_key(reference.key), now).state in UNFINISHED:
            return "taken"
        self._remove(record)
        number = next(self._numbers)
        job = Job(queue, f"0-{number}", record.stored, lambda: 1, reference.prefix if reference.is_id else None)
        self.history.share(record.reference, _reference(job))
        self._insert(number, RecordedJob(queue, job, None, job.key, None), now)
        return CHANGED

    def _obstacle(self, record: JobRecord, states: Sequence[JobState]) -> str | None:
        recorded = self.jobs.get(self._numbers_by_reference.get(record.reference, 0))
        if recorded is not None and recorded.rule is not None:
            return "recurring"
        return None if record.state in states else record.state


def _is_tracked(job: Job) -> bool:
    return job._output is not None


def _reference(job: Job) -> Reference:
    return Reference.parse(job.id.encode()) if _is_tracked(job) else Reference("queue", job.id.encode())


def _serial(job: Job) -> str | None:
    return _reference(job).prefix if _is_tracked(job) else None


def _ready_record(number: int, job: Job) -> JobRecord:
    reference = _reference(job)
    stored = {**job.fields, TIME: job._time.encode()}
    if job.key is not None:
        stored[KEY] = job.key.encode()
    submitted_at = utc(int(reference.prefix) // _SERIALS_PER_MS) if reference.is_id else None
    return JobRecord(reference, "ready", (number,), submitted_at=submitted_at, stored=stored)
