"""A child's connection to its parent."""

import itertools
import os
import signal
import socket
import threading
from contextlib import suppress
from queue import SimpleQueue
from typing import Any

from ..._values.cancellation import CancelReason
from ..._values.job import Job
from ..threads import spawn
from .channel import Channel
from .messages import Answer, Cancel, JobMethod, Progress, Question

_TICK = 0.1
_PROGRESS_PER_TICK = 10  # Further values wait, because a handler may set its progress millions of times.


class ParentLink:
    """The main thread receives jobs. A control thread receives what concerns the running job."""

    def __init__(self, jobs_fd: int, control_fd: int) -> None:
        self.jobs = Channel(socket.socket(fileno=jobs_fd))
        self._control = Channel(socket.socket(fileno=control_fd))
        self._pid = os.getpid()
        self._job: Job | None = None
        self._cancel_reason: CancelReason | None = None  # A child runs no further job after that.
        self._numbers = itertools.count()
        self._answers: dict[int, SimpleQueue[Answer]] = {}
        self._progress_lock = threading.RLock()
        self._unsent_progress: bytes | None = None
        self._progress_budget = _PROGRESS_PER_TICK
        os.register_at_fork(after_in_child=self._in_fork)
        spawn("control", self._serve)

    @property
    def is_in_fork(self) -> bool:
        return os.getpid() != self._pid

    def _in_fork(self) -> None:
        self.jobs.close_in_fork()
        self._control.close_in_fork()

    def send(self, message: object) -> bool:
        """Returns False in a process that a handler has forked."""
        if self.is_in_fork:
            return False
        self.jobs.send(message)
        return True

    def begin_job(self, job: Job) -> None:
        self._job = job
        self._progress_budget = _PROGRESS_PER_TICK
        if self._cancel_reason is not None:
            job._cancellation.request(self._cancel_reason)

    def end_job(self) -> None:
        self._job = None
        self._send_progress()

    def ask(self, job: Job, method: JobMethod) -> Any:
        """Calls a method of the parent's job."""
        if job is not self._job or self.is_in_fork:
            raise RuntimeError(f"{method} of {job} can be called only in the handler's process, and until it ends")
        number = next(self._numbers)
        answers = self._answers[number] = SimpleQueue()
        self.send(Question(number, method))
        answer = answers.get()
        if answer.is_error:
            raise answer.value.load()
        return answer.value.load()

    def set_progress(self, job: Job, encoded: bytes) -> None:
        if self.is_in_fork:
            return
        with self._progress_lock:
            if job is not self._job:
                return
            self._unsent_progress = encoded
            if self._progress_budget > 0:
                self._progress_budget -= 1
                self._send_progress()

    def _send_progress(self) -> None:
        with self._progress_lock:
            if self._unsent_progress is not None:
                self.send(Progress(self._unsent_progress))
                self._unsent_progress = None

    def _serve(self) -> None:
        signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())  # Signals must interrupt the main thread.
        with suppress(OSError):  # A handler has closed the descriptor.
            while not self._control.is_at_end:
                self._on_message(self._control.receive(_TICK))
                self._progress_budget = _PROGRESS_PER_TICK
                self._send_progress()
            os.killpg(0, signal.SIGKILL)  # The parent has died, and this system has no lifeline.

    def _on_message(self, message: object) -> None:
        if isinstance(message, Answer):
            self._answers.pop(message.number).put(message)
        elif isinstance(message, Cancel):
            self._cancel_reason = message.reason
            if job := self._job:
                job._cancellation.request(message.reason)
