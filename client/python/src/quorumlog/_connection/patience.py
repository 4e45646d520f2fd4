"""How long the leader may be silent after one kind of request. It grows, so that large jobs pass a slow link."""

import math
import time

USUAL = 3.0
_LONGEST = 60.0
_MEMORY = 60  # After so many seconds without a slow request, the usual time applies again.


class Patience:
    def __init__(self) -> None:
        self._lengthened = USUAL
        self._last_slow = -math.inf

    def current(self) -> float:
        return self._lengthened if time.monotonic() - self._last_slow < _MEMORY else USUAL

    def on_slow(self, granted: float, has_timed_out: bool) -> None:
        """A request that had this much time has needed more than the usual time."""
        needed = min(_LONGEST, 2 * granted) if has_timed_out else granted
        self._lengthened = max(self.current(), needed)
        self._last_slow = time.monotonic()
