"""Lists a queue's live workers."""

from dataclasses import dataclass

from .._values.fields import as_map

_LONGEST_SILENCE_MS = 30_000  # A worker shows that it is alive every ten seconds.


@dataclass(frozen=True)
class WorkerInfo:
    """A live worker, with the number of this queue's jobs that it holds. Its name has the form HOST-PID-RANDOM."""

    name: str
    running: int


def live_workers(consumers: list[list[object]]) -> list[WorkerInfo]:
    """Reads the reply to XINFO CONSUMERS."""
    live = [each for each in map(as_map, consumers) if each["idle"] < _LONGEST_SILENCE_MS]
    workers = [WorkerInfo(each["name"].decode(errors="replace"), each["pending"]) for each in live]
    return sorted(workers, key=lambda worker: worker.name)
