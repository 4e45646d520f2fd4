"""What handles, listings and bulk actions need from the cluster or the test client."""

import math
from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence

from .._values.errors import JobsError, is_retriable
from .._values.reference import MAX_KEY_BYTES, PLAIN_ID, Reference
from .history import FailedAttempt
from .job_record import JobRecord, JobState

MAX_RECORDS = 100  # The most that one command returns.

CHANGED = "changed"
UNCERTAIN = "uncertain"

# One of those words, the reason for which a job is unchanged, or an error.
Verdict = str | JobsError


class JobStore(ABC):
    """The jobs of one queue. Without states, a method uses the defaults of its command."""

    longest_wait = math.inf
    timeout_advice = ""
    plain_id = PLAIN_ID

    def __init__(self, queue: str) -> None:
        self.queue = queue

    @abstractmethod
    def get(self, references: Sequence[Reference], *, is_full: bool, retries: bool = True) -> list[JobRecord]: ...

    def find(self, references: Sequence[Reference], *, is_full: bool, retries: bool = True) -> list[JobRecord]:
        """Like `get`, but a key that names nothing is tried as a job's ID."""
        records = self.get(references, is_full=is_full, retries=retries)
        unknown = (index for index, record in enumerate(records) if record.state == "unknown")
        ids = {index: job_id for index in unknown if (job_id := references[index].as_id())}
        if ids:
            for index, record in zip(ids, self.get(list(ids.values()), is_full=is_full, retries=retries), strict=True):
                if record.state != "unknown":
                    records[index] = record
        return records

    def poll(self, references: Sequence[Reference], *, is_full: bool) -> list[JobRecord]:
        """Like `find`, for a wait, which keeps its own deadline."""
        return self.find(references, is_full=is_full, retries=False)

    def refuse_plain_id(self, key: str) -> None:
        """Such an ID can't be followed: it changes when the job is due, and two streams can have the same."""
        if self.plain_id.fullmatch(key):
            remedy = "add the job with submit or schedule, and cancel its key"
            raise ValueError(f"cancel needs a key, but {key} is the ID of a plain job, which still runs; {remedy}")

    def refuse_hidden_id(self, key: Reference) -> None:
        """Raises if this user lacks the right to find out whether the key is a tracked job's ID."""
        try:
            if job_id := key.as_id():
                self.get([job_id], is_full=False)
        except JobsError as error:
            if error.kind == "forbidden":
                raise

    def id_in_place_of_key(self, key: Reference) -> Reference | None:
        """Returns the key as an ID, if it names a job only as that."""
        job_id = key.as_id()
        if job_id is None:
            return None
        try:
            [record] = self.find([key if len(key.name) <= MAX_KEY_BYTES else job_id], is_full=False)
        except JobsError as error:
            if is_retriable(error):
                raise
            return None  # The queue may be plain, or the user may have only the right to cancel by key.
        return job_id if record.reference == job_id and record.state != "unknown" else None

    @abstractmethod
    def pages(
        self, states: Sequence[JobState], newest_first: bool = False, size: int = MAX_RECORDS
    ) -> Iterator[list[JobRecord]]:
        """Lists jobs lazily. Any page may be empty."""

    @abstractmethod
    def cancel(self, references: Sequence[Reference], states: Sequence[JobState]) -> list[Verdict]: ...

    @abstractmethod
    def cancel_with_earlier(self, reference: Reference, states: Sequence[JobState]) -> Verdict:
        """Also cancels the unfinished earlier jobs of its key. A reference that is a key has named no job just now."""

    @abstractmethod
    def retry(self, references: Sequence[Reference], states: Sequence[JobState]) -> list[Verdict]: ...

    @abstractmethod
    def scheduled_position(self, key: Reference) -> Reference | None:
        """Finds the scheduled or recurring job with this key."""

    @abstractmethod
    def run_now(self, rule: Reference) -> Verdict:
        """Adds a run of the recurring job at this position."""

    @abstractmethod
    def failures(self, job: Reference | str) -> list[FailedAttempt]:
        """Text is a plain job's ID, for which the queue need not be tracked."""
