"""Chooses the waits for the next poll, at a cost that does not grow with those that must stay behind."""

import heapq
import itertools
import math
from collections import OrderedDict, defaultdict

from .wait import Wait


class DueWaits:
    """Waits whose pauses are within a factor of two share a line, so only the first of each line is compared."""

    def __init__(self) -> None:
        self._lines: defaultdict[int, OrderedDict[Wait, None]] = defaultdict(OrderedDict)
        self._deadlines: list[tuple[float, int, Wait]] = []  # This heap may also have waits that were taken.
        self._numbers = itertools.count()

    def __len__(self) -> int:
        return sum(map(len, self._lines.values()))

    def add(self, wait: Wait) -> None:
        self._line_of(wait)[wait] = None
        self._note_deadline(wait)

    def take(self, now: float) -> Wait | None:
        """Removes the most urgent wait. A last poll goes first."""
        wait = self._first_at_deadline(now) or self._most_urgent(now)
        if wait is not None:
            del self._line_of(wait)[wait]
            if len(self._deadlines) > 2 * len(self):
                self._forget_taken_waits()
        return wait

    def _line_of(self, wait: Wait) -> OrderedDict[Wait, None]:
        return self._lines[math.floor(math.log2(wait.pause))]

    def _note_deadline(self, wait: Wait) -> None:
        if wait.deadline < math.inf:
            heapq.heappush(self._deadlines, (wait.deadline, next(self._numbers), wait))

    def _first_at_deadline(self, now: float) -> Wait | None:
        while self._deadlines and self._deadlines[0][0] <= now:
            _, _, wait = heapq.heappop(self._deadlines)
            if wait in self._line_of(wait):
                return wait
        return None

    def _most_urgent(self, now: float) -> Wait | None:
        firsts = (next(iter(line)) for line in self._lines.values() if line)
        return max(firsts, key=lambda wait: wait.urgency(now), default=None)

    def _forget_taken_waits(self) -> None:
        """More than half of the entries are outdated, so each taken wait pays for at most one that stays."""
        self._deadlines = []
        for wait in itertools.chain(*self._lines.values()):
            self._note_deadline(wait)
