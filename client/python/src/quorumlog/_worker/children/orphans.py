"""Collects the exit status of orphans, which a worker inherits if it is the first process of a container."""

import os
from collections.abc import Callable
from contextlib import suppress

_FIRST_PID = 1
_INTERVAL = 2


def all_pids() -> list[int]:
    """It raises an OSError on a system without /proc."""
    return [int(name) for name in os.listdir("/proc") if name.isdigit()]


def collect_orphans(wait_for_closing: Callable[[float], bool]) -> None:
    while os.getpid() == _FIRST_PID and not wait_for_closing(_INTERVAL):
        with suppress(OSError):
            for pid in all_pids():
                _collect_if_orphan(pid)


def _collect_if_orphan(pid: int) -> None:
    """Leaves a process of the worker's session alone, and one that leads a session.

    Either can be the application's own subprocess, whose status would then read 0.
    """
    with suppress(OSError):  # The process is not a child of this one.
        if os.getsid(pid) not in (os.getsid(0), pid):
            os.waitpid(pid, os.WNOHANG)
