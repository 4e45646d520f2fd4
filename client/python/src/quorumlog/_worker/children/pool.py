"""Keeps a child ready for each of a worker's slots, and passes jobs to them."""

import sys
import threading
import time
from collections import deque
from collections.abc import Callable
from functools import partial

from ..._values.errors import JobsError, Postpone
from ..._values.job import Handler, Job
from ..._values.log import log
from ..._values.middleware import Chain
from ..._values.reasons import describe
from ..ledger import Ledger
from ..router import route_names
from ..threads import spawn
from ..worker_options import ChildLoader, WorkerOptions
from .child import KILL_DELAY, Child
from .django_setup import django_settings
from .fork import can_fork
from .log_forwarding import logger_states
from .main_module import locate_main
from .messages import Setup
from .orphans import collect_orphans
from .references import Packer

_TICK = 0.05

# After a child has failed without a job, the next one waits. The pause doubles until a child has worked, or has lasted.
_FIRST_PAUSE = 0.1
_LONGEST_PAUSE = 10


def child_setup(handler: Handler, chain: Chain, loader: ChildLoader | None) -> Setup:
    """It raises a TypeError if no child could get the handler or the middleware."""
    packer = Packer()
    main_name, main_path = locate_main()
    has_middleware = loader is None and bool(chain._middleware)
    return Setup(
        argv=sys.argv,
        main_name=main_name,
        main_path=main_path,
        loggers=logger_states(),
        django_settings=django_settings(),
        loader=None if loader is None else packer.pack("the loader", loader),
        handler=packer.pack("the handler", handler) if loader is None else None,
        chain=packer.pack("the middleware or its Jobs", chain) if has_middleware else None,
        routes=route_names(handler),
    )


class ChildPool:
    """The ledger has a slot only for each child that is idle or busy, so no job waits for a child to start."""

    def __init__(self, setup: Setup, options: WorkerOptions, ledger: Ledger, is_closing: Callable[[], bool]) -> None:
        self.problem: str | None = None
        self._setup = setup
        self._size = options.concurrency
        self._max_jobs = options.max_jobs_per_child
        self._ledger = ledger
        self._is_closing = is_closing
        self._changed = threading.Condition()
        self._all: set[Child] = set()
        self._lasting: set[Child] = set()  # These have yet to take their last job, and may still be starting.
        self._idle: deque[Child] = deque()
        self._busy: set[Child] = set()
        self._should_fork = self._max_jobs == 1 and can_fork()
        self._template: Child | None = None
        self._has_started = False
        self._is_closed = False
        self._start_failure: BaseException | None = None
        self._pause = 0.0
        ledger.stop_time += KILL_DELAY  # A handler counts as hung only if even SIGKILL does not end it.

    def start(self) -> None:
        """Returns once all children are ready, or the worker is closing."""
        spawn("orphans", lambda: collect_orphans(self._wait_for_closing))
        with self._changed:
            self._refill()
            while len(self._idle) < self._size and not self._is_closing():
                if (failure := self._start_failure) is not None:
                    raise JobsError(_cannot_start(failure), kind="other") from failure
                self._changed.wait(_TICK)
            self._has_started = True
            self._refill()

    def call(self, job: Job) -> None:
        """Runs the middleware and the handler in a child."""
        child = self._take()
        try:
            child.run(job)
        finally:
            self._give_back(child)

    def _take(self) -> Child:
        with self._changed:
            if not self._idle:  # A child has died while the job was read.
                raise Postpone(0)
            child = self._idle.popleft()
            self._busy.add(child)
            child.jobs_taken += 1
            if child.jobs_taken == self._max_jobs:
                self._lasting.discard(child)
                self._refill()
            return child

    def _give_back(self, child: Child) -> None:
        with self._changed:
            self._busy.discard(child)
            if child.has_started_job:
                self._pause = 0
            if child in self._lasting and not child.has_ended and not self._is_closed:
                self._idle.append(child)
            else:
                child.dismiss()
                self._resize()

    def _resize(self) -> None:
        self._ledger.resize(min(self._size, len(self._idle) + len(self._busy)))

    def _refill(self) -> None:
        if self._is_closed or self._is_closing():
            return
        if self._should_fork and self._template is None:
            self._template = self._add(Child(self._on_template_ready), "template")
        while len(self._lasting) < self._size and (self._template is None or self._template.is_usable_template):
            self._lasting.add(self._add(Child(self._on_ready, self._template), "main"))

    def _add(self, child: Child, program: str) -> Child:
        spawn("child", partial(self._supervise, child, program, self._pause))
        self._all.add(child)
        return child

    def _wait_for_closing(self, most: float) -> bool:
        with self._changed:
            return self._changed.wait_for(lambda: self._is_closed, most)

    def _supervise(self, child: Child, program: str, pause: float) -> None:
        is_needed = not self._wait_for_closing(pause)
        started = time.monotonic()
        try:
            if is_needed:
                child.supervise(self._setup, program)
        finally:
            self._on_ended(child, pause if time.monotonic() - started < _LONGEST_PAUSE else 0)

    def _on_ready(self, child: Child) -> None:
        with self._changed:
            self.problem = None
            self._idle.append(child)
            self._resize()
            self._changed.notify_all()

    def _on_template_ready(self, template: Child) -> None:
        with self._changed:
            if template.obstacle is not None:
                self._should_fork, self._template = False, None
                template.dismiss()
            self._refill()
        if template.obstacle is not None:
            log.warning("each job needs a new import, because forking is unsafe: %s", template.obstacle)

    def _retire_template(self) -> None:
        if self._template is not None and self._template.is_ready:
            self._template.retire()
        self._template = None

    def _on_ended(self, child: Child, earlier_pause: float) -> None:
        with self._changed:
            # Once the pool is closed, its template refuses to fork.
            failure = None if self._is_closed and not child.is_ready else child.failure
            self._all.discard(child)
            self._lasting.discard(child)
            if child in self._idle:
                self._idle.remove(child)
            is_template = child is self._template
            # A new import may repair what has kept a fork from starting.
            if is_template or (child.template is self._template and not child.is_ready):
                self._retire_template()
            self._resize()
            self._changed.notify_all()
            if not self._has_started:
                self._start_failure = self._start_failure or failure
                return
            if failure is not None and not child.has_started_job:
                self._pause = min(max(_FIRST_PAUSE, 2 * earlier_pause), _LONGEST_PAUSE)
            if failure is not None and not child.is_ready:
                self.problem = _cannot_start(failure)
            self._refill()
        if failure is not None and child.is_ready:
            log.warning("%s process is replaced: %s", "the template" if is_template else "an idle child", failure)
        elif failure is not None:
            log.error("%s; its slot takes no job until a child has started", _cannot_start(failure), exc_info=failure)

    def close(self, kill_delay: float) -> None:
        """Lets the idle children exit. Any child that is left after the delay is killed."""
        with self._changed:
            self._is_closed = True
            for child in self._all:
                child.kill_in(kill_delay if child.is_ready else 0)
            while self._idle:
                self._idle.popleft().dismiss()
            self._retire_template()
            self._changed.notify_all()

    def join(self, most: float) -> None:
        with self._changed:
            self._changed.wait_for(lambda: not self._all, most)


def _cannot_start(failure: BaseException) -> str:
    return f"a child process could not start: {describe(failure)}"
