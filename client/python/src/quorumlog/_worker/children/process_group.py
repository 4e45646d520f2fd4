"""Starts a child in a process group of its own, which also holds the subprocesses of its handlers."""

import os
import signal
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress

from .channel import Channel
from .fork import Fork
from .lifeline import Lifeline
from .orphans import all_pids
from .signals import CLOSING_SIGNALS, INTERRUPT

_PROGRAM = "import sys; _, jobs, control, *sys.path[:] = sys.argv; from {} import main; main(int(jobs), int(control))"

# It starts a process that leads a new session, and passes it the descriptors of its two channels.
Launcher = Callable[[int, int], "subprocess.Popen[bytes] | Fork"]


def start_interpreter(module: str, jobs_fd: int, control_fd: int) -> subprocess.Popen[bytes]:
    """Runs the function `main` of a module in this package."""
    flags = subprocess._args_from_interpreter_flags()  # type: ignore[attr-defined]
    program = _PROGRAM.format(f"{__package__}.{module}")
    with _closing_signals_blocked():
        return subprocess.Popen(
            [sys.executable, *flags, "-c", program, str(jobs_fd), str(control_fd), *map(str, sys.path)],
            stdin=subprocess.DEVNULL,
            pass_fds=(jobs_fd, control_fd),
            start_new_session=True,
        )


class ProcessGroup:
    def __init__(self, launch: Launcher) -> None:
        self._has_ended = False
        with ExitStack() as resources, ExitStack() as childs_ends:
            self.jobs, jobs_fd = _open_channel(resources, childs_ends)
            self.control, control_fd = _open_channel(resources, childs_ends)
            self._process = launch(jobs_fd, control_fd)
            self.pid = self._process.pid
            resources.callback(self.end)
            resources.callback(Lifeline(self.pid).close)
            self._resources = resources.pop_all()

    def has_exited(self, timeout: float = 0) -> bool:
        try:
            self._process.wait(timeout)
        except subprocess.TimeoutExpired:
            return False
        return True

    def has_subprocesses(self) -> bool:
        """It assumes so on a system that can't list them."""
        try:
            return any(pid != self.pid and _group_of(pid) == self.pid for pid in all_pids())
        except OSError:
            return True

    def interrupt(self) -> None:
        self._process.send_signal(INTERRUPT)

    def end(self) -> None:
        """Kills what is left of the group, and waits for the child."""
        if self._has_ended:
            return
        self._has_ended = True
        with suppress(OSError):
            os.killpg(self.pid, signal.SIGKILL)
        self._process.wait()
        with suppress(ChildProcessError):
            while True:  # As the first process of a container, this one inherits the child's subprocesses.
                os.waitpid(-self.pid, 0)

    def close(self) -> None:
        self._resources.close()

    def describe_exit(self) -> str:
        status = self._process.returncode
        if status is None:
            return "has died, and its template process could not report the status"
        if status >= 0:
            return f"has exited with status {status}"
        try:
            return f"was killed by {signal.Signals(-status).name}"
        except ValueError:
            return f"was killed by signal {-status}"


@contextmanager
def _closing_signals_blocked() -> Iterator[None]:
    """A child inherits the block, until it can ignore them. Under gevent, it applies to all threads, so it must end."""
    blocked_before = signal.pthread_sigmask(signal.SIG_BLOCK, CLOSING_SIGNALS)
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, set(CLOSING_SIGNALS) - blocked_before)


def _group_of(pid: int) -> int | None:
    with suppress(OSError):
        return os.getpgid(pid)
    return None


def _open_channel(resources: ExitStack, childs_ends: ExitStack) -> tuple[Channel, int]:
    own_end, childs_end = socket.socketpair()
    childs_ends.enter_context(childs_end)
    channel = Channel(own_end)
    resources.callback(channel.close)
    return channel, childs_end.fileno()
