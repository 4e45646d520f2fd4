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
    """Leaves the application's own subprocesses alone, because collecting one would make its status read 0.

    Those stay in the worker's session, or lead a new one. So a zombie of another session is an orphan, unless an owner
    collects it within the interval, as the worker does for its children.
    """
    zombies: set[int] = set()
    while os.getpid() == _FIRST_PID and not wait_for_closing(_INTERVAL):
        earlier, zombies = zombies, _zombies_of_other_sessions()
        for pid in earlier & zombies:
            with suppress(OSError):
                os.waitpid(pid, os.WNOHANG)


def _zombies_of_other_sessions() -> set[int]:
    with suppress(OSError):
        return {pid for pid in all_pids() if _is_zombie_of_other_session(pid)}
    return set()


def _is_zombie_of_other_session(pid: int) -> bool:
    with suppress(OSError):  # The process is not a child of this one.
        has_ended = os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT) is not None
        return has_ended and os.getsid(pid) != os.getsid(0)
    return False
