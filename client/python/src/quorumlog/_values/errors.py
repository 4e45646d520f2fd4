"""The exceptions that the library raises, and those that a handler raises."""

import time
from collections.abc import Sequence
from typing import Any, Literal

from .fields import Duration, seconds

ErrorKind = Literal["unavailable", "full", "unauthenticated", "forbidden", "missing", "closed", "other"]

_ABORTED = "EXECABORT Transaction discarded because of: "
_KINDS_BY_CODE: dict[str, ErrorKind] = {
    "UNCERTAIN": "unavailable",
    "NOLEADER": "unavailable",
    "NOTLEADER": "unavailable",
    "TRYAGAIN": "unavailable",
    "READONLY": "unavailable",
    "OOM": "full",
    "NOAUTH": "unauthenticated",
    "WRONGPASS": "unauthenticated",
    "DENIED": "unauthenticated",
    "NOPERM": "forbidden",
    "NOGROUP": "missing",
}


class JobsError(Exception):
    """The cluster has refused a call, or has not confirmed it in time. Its `kind` tells why:

    - "unavailable": No leader has answered, or the leader can't serve the call now. This is retried until the timeout.
    - "full": The cluster lacks memory or disk space. This is retried like an outage.
    - "unauthenticated": The password is missing or wrong, or a certificate is not trusted.
    - "forbidden": The user lacks a right.
    - "missing": The queue, its consumer group or its stream for scheduled jobs does not exist, or it is not tracked.
    - "closed": The client is closed.
    - "other": The message names the cause. Later versions may add kinds.
    """

    def __init__(self, *args: object, kind: ErrorKind | None = None) -> None:
        super().__init__(*args)
        self.kind: ErrorKind = kind or _kind_of(super().__str__())


class UnsafeRepeatError(JobsError):
    """An outage has lasted so long that repeating a request could add its jobs twice."""


class SendError(JobsError):
    """A job was not added, or it is unknown whether it was.

    `added` has the IDs of the first jobs of a bulk call, and `uncertain` says how many jobs after those may have been
    added. If it is 0, sending the rest again causes no duplicate.
    """

    def __init__(
        self, message: str, added: Sequence[str] = (), uncertain: int = 0, *, kind: ErrorKind = "other"
    ) -> None:
        super().__init__(message, kind=kind)
        self.added = list(added)
        self.uncertain = uncertain


class JobRefused(JobsError):
    """A job can't be canceled or retried. The `reason` is running, taken, ordered, shared, recurring or untracked."""

    def __init__(self, message: str, reason: str = "") -> None:
        super().__init__(message, kind="other")
        self.reason = reason


class _Delayed(Exception):
    def __reduce__(self) -> tuple[Any, ...]:
        """By default, unpickling calls the constructor with `args`, which need not fit it or that of a subclass."""
        return _restore, (type(self), self.args), self.__dict__


def _restore(error_type: type[Exception], args: tuple[object, ...]) -> Exception:
    return error_type.__new__(error_type, *args)


class Retry(_Delayed):
    """Fails this attempt, and retries after a delay of at most 366 days. A negative one means now."""

    def __init__(self, delay: Duration, reason: str = "retry") -> None:
        super().__init__(reason)
        self.delay = seconds(delay)


class Postpone(_Delayed):
    """Runs the job again after such a delay without using an attempt, as after an HTTP 429."""

    def __init__(self, delay: Duration) -> None:
        super().__init__(delay)
        self.delay = seconds(delay)


class Reject(Exception):
    """Makes the job a dead letter at once. The message is the reason."""


class Canceled(BaseException):
    """Ends a handler whose run is canceled, for the reason in `Job.cancel_reason`.

    Like asyncio's CancelledError, it passes `except Exception`, because it is no failure of the handler's work.
    """


def _code_of(message: str) -> str:
    return message.removeprefix(_ABORTED).partition(" ")[0]


def reason_of(error: JobsError | str) -> str:
    # redis-py removes the code ERR, except in the reason for aborting a transaction.
    return str(error).removeprefix(_ABORTED).removeprefix("ERR ")


def _kind_of(message: str) -> ErrorKind:
    text = reason_of(message)
    if text.startswith(("no such key", "The XGROUP subcommand requires the key")):
        return "missing"
    code = _code_of(message)
    if code == "EXECABORT" and text.endswith("try again"):
        return "unavailable"
    return _KINDS_BY_CODE.get(code, "other")


def has_code(error: object, *codes: str) -> bool:
    """Returns whether a node has sent one of these codes, perhaps as the reason for aborting a transaction."""
    return isinstance(error, JobsError) and _code_of(str(error)) in codes


def send_error(cause: JobsError, added: list[str], uncertain: int) -> SendError:
    subject = "a job" if uncertain == 1 else f"{uncertain} jobs"
    result = f"{subject} may or may not have been added" if uncertain else "nothing was added"
    before = f"after the first {len(added)} jobs, " if added else ""
    return SendError(f"{before}{result}: {cause}", added, uncertain, kind=cause.kind)


def checked(reply: Any) -> Any:
    if isinstance(reply, JobsError):
        raise reply
    return reply


def require_before(not_after: float) -> None:
    if time.monotonic() > not_after:
        raise UnsafeRepeatError("no leader was found while a repeat was safe", kind="unavailable")


def is_retriable(error: object) -> bool:
    if not isinstance(error, JobsError) or isinstance(error, UnsafeRepeatError):
        return False
    return error.kind in ("unavailable", "full")
