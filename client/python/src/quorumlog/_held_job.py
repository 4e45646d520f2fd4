"""A job that a worker has received and not finished with. docs/internals/job-libraries.md explains its states."""

from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from ._job import Job
from ._report import Report

State = Literal["waiting", "running", "canceled", "hung", "finishing", "reporting", "removed"]
Ownership = Literal["owned", "redelivered", "lost"]
Cancellation = Literal["lost", "time-limit", "closing"]

IN_HANDLER: frozenset[State] = frozenset(["running", "canceled", "hung"])
ACTIVE: frozenset[State] = frozenset([*IN_HANDLER, "finishing"])
WITH_SLOT: frozenset[State] = frozenset([*ACTIVE, "waiting"])


@dataclass(eq=False, repr=False)
class HeldJob:
    """Only the ledger changes its fields."""

    queue: str
    id: str
    fields: dict[str, bytes]
    consumer: str
    state: State = "waiting"
    ownership: Ownership = "owned"
    deliveries: int = 1  # How often this worker has received it, which identifies an outdated renewal.

    # These describe its latest run.
    run: Job = field(init=False)
    started: float = 0
    cancellation: Cancellation | None = None
    report: Report = field(init=False)
    reports_as: str = ""  # The consumer name under which the run has ended.

    def __repr__(self) -> str:
        return f"job {self.id} of {self.queue!r}"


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
