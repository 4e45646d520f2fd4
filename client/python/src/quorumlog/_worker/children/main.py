"""The program of a child: it imports the handler, and then runs one job at a time in its main thread."""

from contextvars import copy_context
from functools import partial

from ..event_loop import CallersLoop, HandlerCaller
from ..router import JobRouter
from .application import Application
from .child_job import ChildJob
from .exits import exit_at_once, flush_output
from .messages import Ready, Run, Setup, Started
from .parent_link import ParentLink
from .signals import Signals


def main(jobs_fd: int, control_fd: int) -> None:
    """When it returns, the process exits as usual, so that the application's atexit functions flush their data."""
    try:
        parent = ParentLink(jobs_fd, control_fd)
        runner = JobRunner(parent)
        if isinstance(setup := parent.jobs.receive(), Setup):
            runner.serve(Application(setup, parent.send))
    except BaseException as error:  # The usual exit would wait for threads, while the parent takes the child for idle.
        exit_at_once(error)


class JobRunner:
    def __init__(self, parent: ParentLink) -> None:
        self._parent = parent
        self._loop = CallersLoop()
        self._signals = Signals(self._loop)
        self._signals.install()

    def serve(self, application: Application) -> None:
        """Returns once the parent dismisses this child."""
        self._signals.install()
        self._parent.send(Ready())
        while True:
            self._loop.run_until_readable(self._parent.jobs.fileno())
            run = self._parent.jobs.receive()
            if not isinstance(run, Run):
                return
            self._run(run, application)

    def _run(self, run: Run, application: Application) -> None:
        job = ChildJob(run, self._parent)
        handler = application.handler
        route = handler._route_of(job) if isinstance(handler, JobRouter) else None
        job._chosen_options = None if route is None else route.options
        call = partial(copy_context().run, application.chain.run, job, HandlerCaller(handler, None).call)
        self._parent.begin_job(job)
        self._parent.send(Started())
        error = None
        try:
            self._signals.call_interruptibly(job, call)
        except BaseException as raised:
            error = raised
        job._has_ended = True
        flush_output()
        if self._parent.is_in_fork:
            exit_at_once(error)  # A process that the handler has forked must neither report nor take a job.
        self._signals.install()
        self._parent.end_job()
        self._parent.send(job._ended(error))
