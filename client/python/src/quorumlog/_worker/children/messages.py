"""What a worker and its child tell each other. A message holds only plain data, so reading one never fails."""

from typing import Literal, NamedTuple

from ..._values.cancellation import CancelReason
from ..._values.fields import NewJob
from .copies import Copy
from .references import Parcel

JobMethod = Literal["attempt", "is_last_attempt", "last_progress"]


class LoggerState(NamedTuple):
    name: str
    level: int
    propagates: bool
    is_disabled: bool
    filters: list[str]  # These and the handlers are signatures.
    handlers: list[str]


# From the parent, to the child's main thread.


class Setup(NamedTuple):
    """A child calls the loader if there is one, and otherwise opens the other two parcels."""

    argv: list[str]
    main_name: str | None
    main_path: str | None
    loggers: list[LoggerState]
    django_settings: Copy | None
    loader: Parcel | None
    handler: Parcel | None
    chain: Parcel | None
    routes: list[str]


class Run(NamedTuple):
    queue: str
    id: str
    fields: dict[str, bytes]
    key: str | None
    time: str
    is_tracked: bool


# From the parent, to the child's control thread.


class Cancel(NamedTuple):
    reason: CancelReason


class Answer(NamedTuple):
    number: int
    value: Copy
    is_error: bool


# From the child.


class Ready(NamedTuple):
    obstacle: str | None = None  # Why a template must not fork.


class StartFailure(NamedTuple):
    error: Copy


class Started(NamedTuple):
    """From now on, the child's death costs the job an attempt."""


class Route(NamedTuple):
    """The job has reached a router inside the handler."""

    owner: str
    retry: Copy
    time_limit: float | None


class Progress(NamedTuple):
    encoded: bytes


class Question(NamedTuple):
    number: int
    method: JobMethod


class LogRecord(NamedTuple):
    logger: str | None  # The logger whose handlers get it, or None for all that it reaches.
    attributes: Copy
    template: Copy  # Its `msg` and its `args`.
    passed_filters: list[str]
    passed_handlers: list[str]


class Ended(NamedTuple):
    error: Copy | None
    has_failed: bool
    is_unreadable: bool
    failure_details: str | None
    follow_ups: list[NewJob]
    stored_result: bytes | int | None
    result: Copy | None
    progress: Copy | None


# From a template and its fork, on the channel that the parent has passed with its request for that fork.


class Forked(NamedTuple):
    pid: int


class Exited(NamedTuple):
    status: int  # It is negative for a signal.
