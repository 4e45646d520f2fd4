"""The program of a template: it imports the handler once, runs no job, and forks each of the worker's children.

It starts no thread, and runs none of the application's signal handlers, so it stays safe to fork.
"""

import os
import signal
import socket
from contextlib import suppress
from typing import NoReturn

from ..._values.reasons import describe
from .application import Application
from .channel import Channel
from .copies import Copy
from .exits import QuickExit, exit_at_once, flush_output
from .inheritance import Inheritance
from .main import JobRunner
from .messages import Exited, Forked, Ready, Setup, StartFailure
from .open_files import Unforkable
from .parent_link import ParentLink
from .signals import CLOSING_SIGNALS, ignore_closing_signals

_TICK = 0.02


def main(jobs_fd: int, control_fd: int) -> None:
    """When it returns, the process exits as usual, and so runs the application's atexit functions."""
    os.close(control_fd)
    try:
        _Template(Channel(socket.socket(fileno=jobs_fd))).serve()
    except BaseException as error:
        exit_at_once(error)


class _Template:
    # These exist once it has imported the application.
    _application: Application
    _exit: QuickExit

    def __init__(self, parent: Channel) -> None:
        self._parent = parent
        self._pid = os.getpid()
        self._inheritance = Inheritance(parent.fileno())
        self._reports: dict[int, Channel] = {}  # Each fork has a channel for its ID and its exit status.

    def serve(self) -> None:
        ignore_closing_signals()
        if not isinstance(setup := self._parent.receive(), Setup):
            return
        with self._inheritance.watching_import():
            self._application = Application(setup, self._send)
        ignore_closing_signals()
        flush_output()
        try:
            self._inheritance.prepare()
        except Exception as error:
            self._send(Ready(f"the import leaves {error}" if isinstance(error, Unforkable) else describe(error)))
            self._parent.receive()
            return
        self._exit = QuickExit()
        mask = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
        self._send(Ready())
        while self._reports or not self._parent.is_at_end:
            if descriptors := self._parent.receive_descriptors(3, _TICK):
                self._fork(descriptors, {*mask, *CLOSING_SIGNALS})
            self._report_exits()

    def _send(self, message: object) -> bool:
        """Returns False in a fork, where the application's fork hooks may log before it has its own connection."""
        if os.getpid() != self._pid:
            return False
        self._parent.send(message)
        return True

    def _fork(self, descriptors: list[int], mask: set[int]) -> None:
        jobs_fd, control_fd, report_fd = descriptors
        report = Channel(socket.socket(fileno=report_fd))
        flush_output()
        try:
            pid = os.fork()
        except OSError as error:
            report.send(StartFailure(Copy.of(error)))
            report.close()
        else:
            if pid == 0:
                self._become_child(jobs_fd, control_fd, report, mask)
            self._reports[pid] = report
        os.close(jobs_fd)
        os.close(control_fd)

    def _become_child(self, jobs_fd: int, control_fd: int, report: Channel, mask: set[int]) -> NoReturn:
        os.setsid()
        report.send(Forked(os.getpid()))  # The group must exist before the parent can kill it.
        for channel in (report, self._parent, *self._reports.values()):
            channel.close_in_fork()
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        parent = ParentLink(jobs_fd, control_fd)
        self._application.send = parent.send
        try:
            self._inheritance.separate()
        except OSError as error:
            parent.send(StartFailure(Copy.of(error)))
            os._exit(1)
        JobRunner(parent).serve(self._application)
        self._exit.run()

    def _report_exits(self) -> None:
        with suppress(ChildProcessError):
            while (ended := os.waitpid(-1, os.WNOHANG))[0]:
                pid, status = ended
                if report := self._reports.pop(pid, None):
                    report.send(Exited(os.waitstatus_to_exitcode(status)))
                    report.close()
