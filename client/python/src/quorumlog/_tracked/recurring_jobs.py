"""Finds a recurring job by its key, and adds a run of it."""

from collections.abc import Sequence

from .._values.errors import JobsError
from .._values.fields import TIME, is_rule
from .._values.reference import Reference
from .job_record import JobRecord, JobState
from .job_store import JobStore, Verdict

_LOOKUPS = 3  # A rule gets another position whenever it is changed, which may happen between two requests.


class RecurringJobs:
    def __init__(self, store: JobStore) -> None:
        self._store = store

    def find(self, key: Reference) -> JobRecord:
        """Returns the record of a key that was just found to be untracked. It is still that unless it has a rule."""
        for _ in range(_LOOKUPS):
            position = self._store.scheduled_position(key)
            if position is not None:
                [record] = self._store.get([position], is_full=True)
                if record.state == "scheduled" and not record.reference.is_id:
                    return record if _recurs(record) else JobRecord(key, "untracked")
            [record] = self._store.get([key], is_full=True)
            if record.state != "untracked":
                return record
        return JobRecord(key, "untracked")

    def run_by_key(self, key: Reference, states: Sequence[JobState]) -> Verdict:
        verdict: Verdict = "unknown"
        for _ in range(_LOOKUPS):
            try:
                record = self.find(key)
            except JobsError as error:
                if error.kind != "forbidden":
                    raise
                return "untracked"
            if not _recurs(record):
                return self._store.retry([record.reference], states)[0] if record.reference.is_id else record.state
            verdict = self.run(record.reference, states)
            if verdict != "unknown":
                break
        return verdict

    def run(self, position: Reference, states: Sequence[JobState]) -> Verdict:
        return self._store.run_now(position) if not states or "scheduled" in states else "scheduled"


def _recurs(record: JobRecord) -> bool:
    return record.state == "scheduled" and is_rule(record.stored.get(TIME, b"").decode(errors="replace"))
