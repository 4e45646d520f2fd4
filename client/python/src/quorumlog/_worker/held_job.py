"""A job that a worker has received and not finished with. docs/internals/job-libraries.md explains its states."""

from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

from .._values.fields import KEY, Command
from .._values.job import Job
from .report import Report

State = Literal["waiting", "running", "canceled", "hung", "finishing", "deferred", "reporting", "removed"]
Ownership = Literal["owned", "redelivered", "lost"]
Cancellation = Literal["lost", "expired", "time-limit", "closing"]

IN_HANDLER: frozenset[State] = frozenset(["running", "canceled", "hung"])
ACTIVE: frozenset[State] = frozenset([*IN_HANDLER, "finishing"])
WITH_SLOT: frozenset[State] = frozenset([*ACTIVE, "waiting"])

EXPLANATIONS: dict[Cancellation, str] = {
    "lost": "this worker has lost the job",
    "expired": "the job could not be renewed within its timeout",
    "time-limit": "its time limit is over",
    "closing": "the worker is closing, and its grace period is over",
}


@dataclass(eq=False, repr=False)
class HeldJob:
    """Only the ledger changes its state."""

    queue: str
    id: str
    fields: dict[str, bytes]
    consumer: str
    serial: str | None = None  # Only a message that looks tracked has one.
    state: State = "waiting"
    ownership: Ownership = "owned"
    deliveries: int = 1  # How often this worker has received it, which identifies an outdated renewal.
    renewed_at: float = 0  # When it was delivered, or when its last successful renewal was sent.

    # These describe its latest run.
    run: Job = field(init=False)
    started: float = 0
    attempt: int = 0  # The renewer sets this, if the queue has a limit.
    cancellation: Cancellation | None = None
    report: Report = field(init=False)
    reports_as: str = ""  # The consumer name under which the run has ended.

    def attempt_command(self, group: str) -> Command:
        """Asks for the number of its attempt, which a delivery does not tell."""
        return ["XPENDING", self.queue, group, self.id, self.id, 1]

    def __repr__(self) -> str:
        """It names a tracked job by the job's ID, as its handler and its handle do."""
        job_id = self.id if self.serial is None else f"{self.serial}:{self.fields[KEY].decode(errors='replace')}"
        return f"job {job_id} of {self.queue!r}"


def parse_attempt(rows: Any) -> int:
    """It is 0 if the job is no longer pending."""
    return int(rows[0][3]) if rows else 0


class PendingReport(NamedTuple):
    job: HeldJob
    consumer: str
    report: Report


class Renewal(NamedTuple):
    """A job as it was when its renewal was sent."""

    job: HeldJob
    consumer: str
    deliveries: int
    state: State
    sent_at: float
