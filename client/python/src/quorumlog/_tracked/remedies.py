"""Adds the remedy to an error about tracked jobs."""

from collections.abc import Iterator
from contextlib import contextmanager

from .._values.errors import JobsError, SendError, send_error

# Any other reason for which a job stays unchanged is its state.
REFUSALS = {
    "running": "a worker has it; wait for its end, or use cancel('scheduled', 'ready', 'running', 'retrying')",
    "taken": "its key's latest job is unfinished; wait for that one, or cancel it",
    "ordered": "it runs in an ordered queue, where its successor would overlap it; wait for its end",
    "shared": "the queue has other consumer groups, which would lose or repeat it; give each group its own queue",
    "recurring": "it is a recurring job; remove it with queue.cancel(key)",
    "untracked": "the key belongs to a job of schedule or repeat; use queue.scheduled or queue.cancel(key)",
}


def not_tracked(queue: str) -> JobsError:
    remedy = f"declare it with tracked=True, or run: queue create {queue} --tracked"
    return JobsError(f"the queue {queue!r} does not track jobs; {remedy}", kind="missing")


def with_remedy(error: JobsError, queue: str, right: str) -> JobsError:
    if isinstance(error, SendError) and isinstance(error.__cause__, JobsError):
        return send_error(with_remedy(error.__cause__, queue, right), error.added, error.uncertain)
    if error.kind == "missing":
        return not_tracked(queue)
    if error.kind == "forbidden":
        role = "read" if right == "read" else "append"
        return JobsError(
            f"{error}; this call needs the right {right} on {queue!r}, or the role {role}", kind="forbidden"
        )
    return error


@contextmanager
def explained(queue: str, right: str) -> Iterator[None]:
    try:
        yield
    except JobsError as error:
        raise with_remedy(error, queue, right) from error.__cause__
