"""The parent's side of one child. Its thread reads the child's messages, and stops a handler whose job is canceled."""

import math
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from queue import SimpleQueue

from ..._retry_policy import RetryPolicy
from ..._values.errors import Postpone
from ..._values.job import Job
from ..._values.log import log
from ..handler_options import HandlerOptions
from ..threads import spawn
from . import log_forwarding
from .copies import Copy
from .fork import Fork
from .messages import (
    Answer,
    Cancel,
    Ended,
    LogRecord,
    Progress,
    Question,
    Ready,
    Route,
    Run,
    Setup,
    Started,
    StartFailure,
)
from .process_group import ProcessGroup, start_interpreter

KILL_DELAY = 5  # A child has so many seconds to stop its handler, or to exit.

_TICK = 0.05
_SLOW_START = 30


class Child:
    """The parent treats a template as a child that gets no job."""

    def __init__(self, on_ready: Callable[["Child"], None], template: "Child | None" = None) -> None:
        self.template = template  # The child is forked from this, or else is a new interpreter.
        self.obstacle: str | None = None  # Why this template must not fork.
        self.jobs_taken = 0
        self.is_ready = False
        self.has_started_job = False
        self.has_ended = False
        self.failure: BaseException | None = None  # Why it has ended by itself, if it had no job.
        self._on_ready = on_ready
        self._group: ProcessGroup
        self._job: Job | None = None
        self._is_in_handler = False
        self._is_interrupted = False
        self._is_dismissed = False
        self._was_killed = False
        self._kill_times = [math.inf]  # Several threads add to them.
        self._ends: SimpleQueue[Ended | BaseException] = SimpleQueue()
        self._held_end: Ended | None = None

    # These run in other threads.

    def run(self, job: Job) -> None:
        """Returns or raises as the handler does. After a cancellation, no process of the child's group is left then."""
        self._job = job
        self._group.jobs.send(Run(job.queue, job.id, job.fields, job.key, job._time, job._output is not None))
        end = self._ends.get()
        if isinstance(end, BaseException):
            raise end
        _adopt(job, end)

    @property
    def is_usable_template(self) -> bool:
        return self.is_ready and self.obstacle is None

    def fork(self, jobs_fd: int, control_fd: int) -> Fork:
        """Asks this template, which must be ready, for a process."""
        return Fork(self._group.jobs, jobs_fd, control_fd)

    def retire(self) -> None:
        """Lets this template exit after its last fork."""
        self._is_dismissed = True
        self._group.jobs.stop_sending()

    def dismiss(self) -> None:
        """Lets a child exit that is ready, and has no job."""
        self.retire()
        self.kill_in(KILL_DELAY)

    def kill_in(self, delay: float) -> None:
        self._kill_times.append(time.monotonic() + delay)

    # These run in the child's own thread.

    def supervise(self, setup: Setup, program: str) -> None:
        """Starts the process, and returns once its group has ended."""
        try:
            self._group = ProcessGroup(self.template.fork if self.template else partial(start_interpreter, program))
        except Exception as error:
            self.failure = error
            return
        try:
            if self.template is None:
                spawn("child-setup", lambda: self._group.jobs.send(setup))  # A stuck child must not block this thread.
            self._watch()
            self._group.end()
            while (message := self._group.jobs.receive(0)) is not None:
                self._on_message(message)
        except Exception as error:
            self.failure = error
            log.warning("could not supervise the child process %d", self._group.pid, exc_info=True)
        finally:
            self._group.close()
            self._on_exit()

    def _watch(self) -> None:
        """It asks for the exit status even while the connection is open, because a subprocess may have inherited it."""
        jobs = self._group.jobs
        next_check = 0.0
        warning_time = time.monotonic() + _SLOW_START
        while True:
            if (message := jobs.receive(_TICK)) is not None:
                self._on_message(message)
            now = time.monotonic()
            if now < next_check and not jobs.is_at_end:
                continue
            next_check = now + _TICK
            if self._group.has_exited(_TICK if jobs.is_at_end else 0):
                return
            if now >= min(self._kill_times):
                self._was_killed = True
                return
            self._interrupt_if_canceled()
            if now >= warning_time and not self.is_ready:
                warning_time = math.inf
                log.warning("the child process %d has been importing for %d seconds", self._group.pid, _SLOW_START)

    def _interrupt_if_canceled(self) -> None:
        job = self._job
        reason = None if job is None else job._cancellation.reason
        if reason is not None and not self._is_interrupted:
            self._is_interrupted = True
            self.kill_in(KILL_DELAY)
            # The signal comes first. Otherwise, it could interrupt the cleanup of a handler that has seen the event.
            self._group.interrupt()
            self._group.control.send(Cancel(reason))

    def _on_message(self, message: object) -> None:
        job = self._job
        match message:
            case Started():
                self._is_in_handler = self.has_started_job = True
            case Ended():
                self._on_ended(message)
            case Progress() if job is not None and job._output is not None:
                job._output.set_progress(message.encoded)
            case Question():
                spawn("question", lambda: self._answer(job, message))
            case Route() if job is not None and job._on_route is not None:
                retry = message.retry.load()
                known_retry = retry if isinstance(retry, RetryPolicy) else None
                job._on_route(job, HandlerOptions(known_retry, message.time_limit, message.owner))
            case LogRecord():
                with suppress(Exception):  # The log's handlers are the application's code.
                    log_forwarding.emit(message)
            case Ready():
                self.obstacle = message.obstacle
                self.is_ready = True
                self._on_ready(self)
            case StartFailure():
                self.failure = message.error.load()

    def _on_ended(self, end: Ended) -> None:
        self._job = None
        self._is_in_handler = False
        if self._is_interrupted or (end.has_failed and self._group.has_subprocesses()):
            # An interruption may have left locks held, and no subprocess may run beside the job's next attempt. So the
            # report waits for the end of the child's group.
            self._held_end = end
            self.dismiss()
        else:
            self._ends.put(end)

    def _answer(self, job: Job | None, question: Question) -> None:
        try:
            answer = Answer(question.number, Copy.of(getattr(job, question.method)()), False)
        except Exception as error:
            answer = Answer(question.number, Copy.of(error), True)
        self._group.control.send(answer)

    def _on_exit(self) -> None:
        """It always passes on an end, because a job may be on its way to this child."""
        self.has_ended = True
        exit_text = self._group.describe_exit()
        if self._held_end is not None:
            self._ends.put(self._held_end)
        elif not self._is_in_handler:
            if not self._is_dismissed and not self._was_killed:
                self.failure = self.failure or ChildProcessError(f"the process {exit_text}")
            self._ends.put(Postpone(0))
        elif self._was_killed:
            self._ends.put(TimeoutError("the handler has not stopped, so its process was killed by SIGKILL"))
        else:
            self._ends.put(ChildProcessError(f"the handler's process {exit_text}"))


def _adopt(job: Job, end: Ended) -> None:
    """Gives the parent's job what the handler has done to the child's, and raises the handler's error."""
    job._is_unhandled = end.is_unreadable
    job._failure_details = end.failure_details
    for follow_up in end.follow_ups:
        job._follow_ups.add(follow_up)
    if job._output is not None:
        job._output.result = end.stored_result
    job.result = None if end.result is None else end.result.load()
    job.progress = None if end.progress is None else end.progress.load()
    if end.error is not None:
        raise end.error.load()
