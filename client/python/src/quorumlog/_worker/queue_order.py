"""Decides in which order a read names a worker's queues. The cluster fills the free slots in that order."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

_MAX_QUEUES = 16_384  # One read takes no more streams.
_MAX_WEIGHT = 1000


class QueueOrder:
    """Keeps the given order, rotates it, or follows weights. Only the reading thread uses it."""

    def __init__(self, queues: Iterable[str], rotates: bool = False, weights: Sequence[int] | None = None) -> None:
        self.queues = list(dict.fromkeys(queues))
        self._rotates = rotates
        self._weights = dict(zip(self.queues, weights, strict=True)) if weights else {}
        self._usages = dict.fromkeys(self._weights, 0.0)

    def on_reply(self, counts: Mapping[str, int], is_isolated: bool) -> None:
        """Takes the number of jobs from each queue that has delivered any, in the reply's order."""
        if self._rotates:
            for queue in counts:
                served = self.queues.index(queue) + 1
                self.queues = self.queues[served:] + self.queues[:served]
        elif self._weights and not is_isolated:
            self._charge(counts)

    def _charge(self, counts: Mapping[str, int]) -> None:
        """This is start-time fair queuing. No usage falls below 0, so a queue without jobs saves no credit."""
        level = max(self._usages[queue] for queue in counts)
        for queue, weight in self._weights.items():
            self._usages[queue] = max(0.0, self._usages[queue] + counts.get(queue, 0) / weight - level)
        self.queues = sorted(self._usages, key=self._usages.__getitem__)


def check_count(queues: Sequence[str]) -> None:
    count = len(set(queues))
    if count > _MAX_QUEUES:
        raise ValueError(f"a worker can have at most 16,384 queues, but has {count}; divide them among several workers")


def check_weights(queues: Sequence[str], rotates: bool, weights: Sequence[int]) -> None:
    if rotates:
        raise ValueError("weights and rotate both choose the order of the queues; use only one of them")
    if repeated := _first_repeated(queues):
        raise ValueError(f"with weights, name the queue {repeated!r} only once")
    if not isinstance(weights, Sequence) or isinstance(weights, (str, bytes)):
        raise ValueError(f"weights must be a list such as [3, 1], in the order of the queues, but is {weights!r}")
    if len(weights) != len(queues):
        raise ValueError(f"weights needs one number for each of the queues {queues}, but has {len(weights)}")
    for weight in weights:
        if isinstance(weight, bool) or not isinstance(weight, int) or not 1 <= weight <= _MAX_WEIGHT:
            raise ValueError(f"weights must be whole numbers from 1 to 1,000, but one is {weight!r}")


def check_rotation(queues: Sequence[str]) -> None:
    if repeated := _first_repeated(queues):
        raise ValueError(
            f"with rotate, name the queue {repeated!r} only once; to give it a larger share, use weights instead"
        )


def _first_repeated(queues: Sequence[str]) -> str | None:
    return next((queue for queue, count in Counter(queues).items() if count > 1), None)
