"""The exceptions that the library raises, and those that a handler raises."""

from collections.abc import Sequence

from ._fields import Duration, seconds

_OUTAGES = ("UNCERTAIN", "NOLEADER", "NOTLEADER", "OOM", "TRYAGAIN", "READONLY")


class JobsError(Exception):
    """The cluster has refused a call, or has not confirmed it in time."""


class SendError(JobsError):
    """A job was not added, or it is unknown whether it was.

    `added` has the IDs of the first jobs of `send_all`, and `uncertain` says how many jobs after those may have been
    added. If it is 0, sending the rest again causes no duplicate.
    """

    def __init__(self, message: str, added: Sequence[str] = (), uncertain: int = 0) -> None:
        super().__init__(message)
        self.added = list(added)
        self.uncertain = uncertain


class Retry(Exception):
    """Fails this attempt, and retries after a delay of at most 366 days. A negative one means now."""

    def __init__(self, delay: Duration, reason: str = "retry") -> None:
        super().__init__(reason)
        self.delay = seconds(delay)


class Postpone(Exception):
    """Runs the job again after such a delay without using an attempt, as after an HTTP 429."""

    def __init__(self, delay: Duration) -> None:
        super().__init__(delay)
        self.delay = seconds(delay)


class Reject(Exception):
    """Makes the job a dead letter at once. The message is the reason."""


class Canceled(Exception):
    """Ends a handler whose run is canceled; see `Job.sleep`."""


def has(error: BaseException, codes: str | tuple[str, ...]) -> bool:
    """Whether a node has sent this error, perhaps as the reason for aborting a transaction."""
    text = str(error).removeprefix("EXECABORT Transaction discarded because of: ")
    return isinstance(error, JobsError) and text.startswith(codes)


def is_outage(error: BaseException) -> bool:
    return has(error, _OUTAGES) or (has(error, "EXECABORT") and str(error).endswith("try again"))
