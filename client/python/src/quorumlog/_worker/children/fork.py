"""The parent's side of a process that a template has forked. It has the methods of Popen that a child needs."""

import math
import os
import socket
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

from .channel import Channel
from .messages import Exited, Forked, StartFailure

_TICK = 0.05
_STATUS_WAIT = 5  # A template that has been stopped delays the report of an exit by so many seconds.


def can_fork() -> bool:
    """The checks of a template and of a fork need a /proc that shows this namespace's processes."""
    with suppress(OSError):
        return sys.platform == "linux" and os.readlink("/proc/self") == str(os.getpid())
    return False


class Fork:
    """Only the template gets the exit status. If the template dies, the process continues, and its status is lost."""

    def __init__(self, template: Channel, jobs_fd: int, control_fd: int) -> None:
        self.returncode: int | None = None
        self._has_exited = False
        self._status_deadline = math.inf
        own_end, templates_end = socket.socketpair()
        self._report = Channel(own_end)
        with templates_end:
            template.send_descriptors([jobs_fd, control_fd, templates_end.fileno()])
        answer = self._report.receive()
        if not isinstance(answer, Forked):
            self._report.close()
            if isinstance(answer, StartFailure):
                raise answer.error.load()
            raise ChildProcessError("the template process or its fork has died")
        self.pid = answer.pid

    def wait(self, timeout: float | None = None) -> None:
        while not self._has_exited:
            self._check(_TICK if timeout is None else timeout)
            if timeout is not None and not self._has_exited:
                raise subprocess.TimeoutExpired("fork", timeout)
        self._report.close()

    def _check(self, timeout: float) -> None:
        if isinstance(message := self._report.receive(timeout), Exited):
            self.returncode, self._has_exited = message.status, True
        elif not _is_running(self.pid):
            self._status_deadline = min(self._status_deadline, time.monotonic() + _STATUS_WAIT)
            self._has_exited = self._report.is_at_end or time.monotonic() >= self._status_deadline
        elif self._report.is_at_end:
            time.sleep(timeout)

    def send_signal(self, number: int) -> None:
        with suppress(ProcessLookupError):
            os.kill(self.pid, number)


def _is_running(pid: int) -> bool:
    try:
        state = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b") ")[2][:1]
    except (FileNotFoundError, ProcessLookupError):
        return False
    except OSError:  # The worker may have run out of descriptors, which must not end a job.
        return True
    return state not in b"ZX"
