"""Remembers the cluster's feature level, which decides what a command may contain. Each method makes one attempt."""

import math
import re
import time
from collections.abc import Callable

from .._values.errors import JobsError
from .._values.log import log

LEVEL_0_8 = 10  # The feature level with isolated jobs, skipped runs and limits without strict order.
LEVEL_0_10 = 12  # The one with failure records, KEEPLAST, and commands that reach a key's earlier jobs.

_RELEASES = {LEVEL_0_8: "0.8", LEVEL_0_10: "0.10"}
_RECHECK = 1  # An operator may raise the level at any time.

# How a current node at a lower level, and a node of 0.9, refuse an option of level 12.
_REFUSED_OPTION = re.compile(rf"needs level {LEVEL_0_10}\b|syntax error|'EARLIER' is no state")


def _remedy(level: int) -> str:
    return f"upgrade all members to {_RELEASES[level]} or later, and run: level {level}"


def needs_level(level: int, feature: str) -> str:
    return f"{feature} needs feature level {level}; {_remedy(level)}"


class FeatureLevel:
    """It is thread-safe. A level never falls, except that a cluster may be restored from an older backup."""

    def __init__(self, read: Callable[[], int]) -> None:
        self.known = 0  # The level as of the last read.
        self._read = read
        self._read_at = -math.inf
        self._has_warned = False

    def read(self) -> int:
        self.known = self._read()
        self._read_at = time.monotonic()
        return self.known

    def has(self, level: int) -> bool:
        """The answer False may be a second old."""
        if self.known < level and time.monotonic() - self._read_at >= _RECHECK:
            self.read()
        return self.known >= level

    def has_now(self, level: int) -> bool:
        return self.known >= level or self.read() >= level

    def require(self, level: int, feature: str) -> None:
        if not self.has_now(level):
            raise JobsError(needs_level(level, feature), kind="other")

    def reaches_earlier_jobs(self) -> bool:
        """Returns whether replace and cancel can reach a job that waits for its retry, and warns once if not."""
        if self.has(LEVEL_0_10):
            return True
        if not self._has_warned:
            self._has_warned = True
            miss = "replace and cancel miss a key's earlier job that waits for its retry, so that job still runs"
            log.warning("below feature level %d, %s; %s", LEVEL_0_10, miss, _remedy(LEVEL_0_10))
        return False

    def forget(self) -> None:
        """Makes the next question about level 12 ask the cluster. Reads keep the options of the lower levels."""
        self.known = min(self.known, LEVEL_0_10 - 1)
        self._read_at = -math.inf

    def on_refused(self, error: JobsError) -> JobsError:
        """Hears the error of a command with an option of level 12.

        If the option was the cause, the returned error makes the caller repeat its attempt, which reads the level.
        """
        if error.kind != "other" or not _REFUSED_OPTION.search(str(error)):
            return error
        self.forget()
        return JobsError(str(error), kind="unavailable")
