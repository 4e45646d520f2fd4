"""What handles, listings and bulk actions need from the cluster or the test client."""

import math
from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence

from .._values.errors import JobsError
from .._values.reference import Reference
from .job_record import JobRecord, JobState

MAX_RECORDS = 100  # The most that one command returns.

CHANGED = "changed"
UNCERTAIN = "uncertain"

# One of those two words, the reason for which a job is unchanged, or an error.
Verdict = str | JobsError


class JobStore(ABC):
    """The jobs of one queue. Without states, a method uses the defaults of its command."""

    longest_wait = math.inf
    timeout_advice = ""

    def __init__(self, queue: str) -> None:
        self.queue = queue

    @abstractmethod
    def get(self, references: Sequence[Reference], *, is_full: bool, retries: bool = True) -> list[JobRecord]: ...

    @abstractmethod
    def pages(
        self, states: Sequence[JobState], newest_first: bool = False, size: int = MAX_RECORDS
    ) -> Iterator[list[JobRecord]]:
        """Lists jobs lazily. Any page may be empty."""

    @abstractmethod
    def cancel(self, references: Sequence[Reference], states: Sequence[JobState]) -> list[Verdict]: ...

    @abstractmethod
    def retry(self, references: Sequence[Reference], states: Sequence[JobState]) -> list[Verdict]: ...
