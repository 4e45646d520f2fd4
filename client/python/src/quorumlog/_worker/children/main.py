"""The program of a child: it imports the handler, and then runs one job at a time in its main thread."""

import faulthandler
import os
import sys
import traceback
from contextlib import suppress
from contextvars import copy_context
from functools import partial
from typing import NoReturn

from ..._values.job import Handler
from ..._values.middleware import Chain
from ..event_loop import CallersLoop, HandlerCaller
from ..router import JobRouter, route_names
from . import django_setup, log_forwarding, main_module
from .child_job import ChildJob
from .copies import Copy
from .messages import Ready, Run, Setup, Started, StartFailure
from .parent_link import ParentLink
from .signals import Signals

_UNGUARDED = (
    "importing the application starts a worker, so each child would start another; "
    'start the worker under `if __name__ == "__main__":`'
)


def main(jobs_fd: int, control_fd: int) -> None:
    """When it returns, the process exits as usual, so that the application's atexit functions flush their data."""
    with suppress(Exception):
        faulthandler.enable()
        sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]  # A kill must not lose printed lines.
    try:
        _Child(ParentLink(jobs_fd, control_fd)).serve()
    except BaseException as error:  # The usual exit would wait for threads, while the parent takes the child for idle.
        _exit_at_once(error)


class _Child:
    # These exist once it has loaded the application.
    _handler: Handler
    _chain: Chain

    def __init__(self, parent: ParentLink) -> None:
        self._parent = parent
        self._loop = CallersLoop()
        self._signals = Signals(self._loop)

    def serve(self) -> None:
        self._signals.install()
        setup = self._parent.jobs.receive()
        if not isinstance(setup, Setup):
            return
        self._start(setup)
        self._parent.send(Ready())
        while True:
            self._loop.run_until_readable(self._parent.jobs.fileno())
            run = self._parent.jobs.receive()
            if not isinstance(run, Run):
                return
            self._run(run)

    def _start(self, setup: Setup) -> None:
        sys.argv = setup.argv
        # This ends the process, because the application might catch an error and try again.
        main_module.before_worker_start = lambda: self._fail_to_start(RuntimeError(_UNGUARDED))
        try:
            log_forwarding.name_loggers_as_in_parent()
            self._load(setup)
            django_setup.set_up(setup.django_settings)
            log_forwarding.adopt(setup.loggers, self._parent.send)
            self._chain.prepare_thread()
        except BaseException as error:
            self._fail_to_start(error)
        main_module.before_worker_start = lambda: None
        self._signals.install()

    def _load(self, setup: Setup) -> None:
        if setup.loader is not None:
            self._handler, self._chain = setup.loader.open()()
        elif setup.handler is not None:
            main_module.prepare_main(setup.main_name, setup.main_path)
            django_setup.set_up_before_import(setup.django_settings)
            self._handler = setup.handler.open()
            self._chain = Chain() if setup.chain is None else setup.chain.open()
        if missing := sorted(set(setup.routes) - set(route_names(self._handler))):
            raise LookupError(f"after its import, the router lacks {', '.join(missing)}; add all routes in an import")

    def _fail_to_start(self, error: BaseException) -> NoReturn:
        _flush()
        self._parent.send(StartFailure(Copy.of(error)))
        os._exit(1)

    def _run(self, run: Run) -> None:
        job = ChildJob(run, self._parent)
        route = self._handler._route_of(job) if isinstance(self._handler, JobRouter) else None
        job._chosen_options = None if route is None else route.options
        call = partial(copy_context().run, self._chain.run, job, HandlerCaller(self._handler, None).call)
        self._parent.begin_job(job)
        self._parent.send(Started())
        error = None
        try:
            self._signals.call_interruptibly(job, call)
        except BaseException as raised:
            error = raised
        job._has_ended = True
        _flush()
        if self._parent.is_in_fork:
            _exit_at_once(error)  # A process that the handler has forked must neither report nor take a job.
        self._signals.install()
        self._parent.end_job()
        self._parent.send(job._ended(error))


def _flush() -> None:
    for stream in (sys.stdout, sys.stderr):
        with suppress(Exception):
            stream.flush()


def _exit_at_once(error: BaseException | None) -> NoReturn:
    if isinstance(error, SystemExit) and isinstance(error.code, int | None):
        os._exit(error.code or 0)
    if error is not None:
        with suppress(Exception):
            traceback.print_exception(error)
    os._exit(0 if error is None else 1)
