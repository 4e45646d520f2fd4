"""Interrupts a long series of calls of on_dead, which would otherwise keep the permit from isolated jobs."""

import math

_SERIES = 5
_BREAK = 1.5  # In this time, each worker with a free slot asks for an isolated job.


class CallBreaks:
    """Only the holder of the permit uses it."""

    def __init__(self) -> None:
        self._series_end = math.inf
        self._break_end = -math.inf

    def on_call(self, now: float) -> None:
        self._series_end = min(self._series_end, now + _SERIES)

    def allows_call(self, now: float) -> bool:
        if now >= self._series_end:
            self._series_end = math.inf
            self._break_end = now + _BREAK
        return now >= self._break_end


PROCESS_BREAKS = CallBreaks()
