"""Makes Linux kill a child's process group when the parent dies, even if no process can run any code."""

import fcntl
import os
import signal

_open_lifelines: set["Lifeline"] = set()


class Lifeline:
    """A pipe of which the parent holds both ends. Closing either end makes the other one send SIGKILL to the group.

    PR_SET_PDEATHSIG would reach only the child itself, and a thread in the child would need the GIL.
    """

    def __init__(self, group: int) -> None:
        self._ends = os.pipe() if hasattr(fcntl, "F_SETSIG") else ()
        _open_lifelines.add(self)
        for end in self._ends:
            fcntl.fcntl(end, fcntl.F_SETOWN, -group)
            fcntl.fcntl(end, fcntl.F_SETSIG, signal.SIGKILL)
            fcntl.fcntl(end, fcntl.F_SETFL, os.O_ASYNC)

    def close(self) -> None:
        _open_lifelines.discard(self)
        for end in self._ends:
            os.close(end)


def _close_in_fork() -> None:
    """A fork of the parent would otherwise keep the children alive."""
    for lifeline in list(_open_lifelines):
        lifeline.close()


os.register_at_fork(after_in_child=_close_in_fork)
