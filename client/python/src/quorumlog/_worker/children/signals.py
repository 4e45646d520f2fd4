"""The signals of a child: one interrupts its handler, and those that close the worker leave the child alone."""

import logging
import os
import signal
import sys
import threading
from collections.abc import Callable
from time import monotonic, sleep  # gevent may replace time.sleep with one that a signal handler can't call.
from types import FrameType

from ..._values.errors import Canceled
from ..event_loop import CallersLoop
from .child_job import ChildJob

# Applications use SIGALRM, SIGUSR1 and SIGUSR2, but hardly ever a real-time signal.
INTERRUPT = signal.SIGRTMIN + 7 if hasattr(signal, "SIGRTMIN") else signal.SIGUSR2
CLOSING_SIGNALS = (signal.SIGTERM, signal.SIGINT)

_CANCEL_WAIT = 0.2


def _ignore(number: int, frame: object) -> None:
    """Unlike SIG_IGN, this is not inherited by the programs that a handler starts."""


def ignore_closing_signals() -> None:
    for number in CLOSING_SIGNALS:
        signal.signal(number, _ignore)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, CLOSING_SIGNALS)


def _raise_outside_logging(error: Canceled, frame: FrameType | None) -> None:
    """A log's handler would swallow the error, so within one, it is raised when that handler returns."""
    while frame is not None and frame.f_code is not logging.Handler.handle.__code__:
        frame = frame.f_back
    if frame is None:
        raise error

    def raise_on_return(current: FrameType, event: str, argument: object) -> None:
        if current is frame and event == "return":
            raise error  # This also removes the profile function.

    sys.setprofile(raise_on_return)


class Signals:
    def __init__(self, loop: CallersLoop) -> None:
        self._loop = loop
        self._interruptible: ChildJob | None = None
        self._is_interrupted = False  # A child runs no further job after that.
        self._raised: Canceled | None = None
        self._fork = threading.local()
        os.register_at_fork(before=self._before_fork, after_in_parent=self._after_fork, after_in_child=self._in_fork)

    def install(self) -> None:
        """It also undoes what an import or the previous job has changed."""
        ignore_closing_signals()
        signal.signal(INTERRUPT, self._on_interrupt)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [INTERRUPT])

    def call_interruptibly(self, job: ChildJob, action: Callable[[], None]) -> None:
        """The signal raises at most once, and only within this call.

        The call then fails even if the action returns, because the exception may have skipped any of its work.
        """
        try:
            self._interruptible = job
            if self._is_interrupted:
                raise Canceled(f"{job} is canceled")
            action()
            if self._raised is not None:
                raise self._raised
        finally:
            self._interruptible = None
            signal.alarm(0)  # It would hit the next job.

    def _on_interrupt(self, number: int, frame: FrameType | None) -> None:
        job, self._interruptible = self._interruptible, None
        self._is_interrupted = True
        if job is None:
            return
        job._is_interrupted = True
        # The control thread sets the event, because the interrupted code may hold the event's lock.
        deadline = monotonic() + _CANCEL_WAIT
        while not job._cancellation.is_requested and monotonic() < deadline:
            sleep(0.001)
        if self._loop.allows_interruption():
            job._cancellation.is_noticed = True
            self._raised = Canceled(f"{job} is canceled")
            _raise_outside_logging(self._raised, frame)

    # A fork of the child must end on SIGTERM, even on one that it gets before it has run any code.

    def _before_fork(self) -> None:
        self._fork.mask = signal.pthread_sigmask(signal.SIG_BLOCK, CLOSING_SIGNALS)

    def _after_fork(self) -> None:
        signal.pthread_sigmask(signal.SIG_SETMASK, self._fork.mask)

    def _in_fork(self) -> None:
        self._interruptible = None
        for number in CLOSING_SIGNALS:
            if signal.getsignal(number) is _ignore:
                signal.signal(number, signal.SIG_DFL)
        self._after_fork()
