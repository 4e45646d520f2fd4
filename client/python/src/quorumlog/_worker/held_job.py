"""A job that a worker has received and not finished with. docs/internals/job-libraries.md explains its states."""

import math
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

from .._values.cancellation import CancelReason
from .._values.fields import KEY, Command
from .._values.job import Job
from .confirmation import Confirmation
from .report import Report

State = Literal["waiting", "ready", "running", "canceled", "hung", "finishing", "deferred", "reporting", "removed"]
Ownership = Literal["owned", "redelivered", "lost"]

IN_HANDLER: frozenset[State] = frozenset(["running", "canceled", "hung"])
ACTIVE: frozenset[State] = frozenset([*IN_HANDLER, "finishing"])
UNSTARTED: frozenset[State] = frozenset(["waiting", "ready"])
WITH_SLOT: frozenset[State] = ACTIVE | UNSTARTED

EXPLANATIONS: dict[CancelReason, str] = {
    "lost": "this worker has lost the job",
    "expired": "the job could not be renewed within its timeout",
    "time-limit": "its time limit is over",
    "closing": "the worker is closing, and its grace period is over",
}


class Moment(NamedTuple):
    """A time by both clocks, because the monotonic one stops while a machine sleeps."""

    monotonic: float
    wall: float

    def since(self, earlier: "Moment") -> float:
        return max(self.monotonic - earlier.monotonic, self.wall - earlier.wall)


@dataclass(eq=False, repr=False)
class HeldJob:
    """Only the ledger changes its state."""

    queue: str
    id: str
    fields: dict[str, bytes]
    consumer: str
    serial: str | None = None  # Only a message that looks tracked has one.
    timeout: float = math.inf  # That of its queue.
    state: State = "waiting"
    ownership: Ownership = "owned"
    deliveries: int = 1  # How often this worker has received it, which identifies an outdated renewal.
    renewed_at: float = 0  # When it was delivered, or when its last successful renewal was sent.
    proven_at: Moment = Moment(0, 0)  # When the last read or renewal that has proved the ownership was sent.
    reports: list["PendingReport"] = field(default_factory=list)  # Only a late success can follow another report.

    # These describe its latest run.
    run: Job = field(init=False)
    started: float = 0
    attempt: int = 0  # The renewer sets this, if the queue has a limit or the handler hangs.
    cancellation: CancelReason | None = None
    hung_at: float = 0  # When the handler began to hang, or the job was delivered again after that.
    is_overdue: bool = False  # Whether the worker has failed the run while its handler hung.
    announce_unconfirmed: Callable[[], None] | None = None  # It is set while the run's follow-ups are unconfirmed.

    @property
    def needs_cluster(self) -> bool:
        """It is False if only a handler is left, whose job needs neither a renewal nor a report."""
        return self.state not in IN_HANDLER or self.ownership != "lost" or bool(self.reports)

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
    """A report, with the consumer name under which it has begun."""

    job: HeldJob
    consumer: str
    report: Report
    confirmation: Confirmation | None


class Renewal(NamedTuple):
    """A job as it was when its renewal was sent."""

    job: HeldJob
    consumer: str
    deliveries: int
    state: State
    sent_at: Moment
