"""Adds each job once, under one of a few IDMP producer names."""

import math
import os
from collections.abc import Awaitable, Sequence
from typing import Any, NamedTuple

from .._connection.link import Link, checked
from .._setup.queue_command import missing
from .._setup.setup import Setup
from .._values.errors import JobsError, has_code, send_error
from .._values.fields import Command, NewJob
from .awaited_sends import AwaitedSends
from .calls import Calls
from .producer_names import Name, ProducerNames, last_safe_repeat
from .send_pipeline import FORKED, Send
from .shared_sends import SharedSends
from .warnings import Warnings

_BATCH_BYTES = 256 * 1024


class _Batch:
    """As many jobs of `send_all` from a position as fit into one request."""

    def __init__(self, link: Link, setup: Setup, name: Name, jobs: Sequence[NewJob], start: int, pid: int) -> None:
        self.uncertain = 0  # The number of jobs that an attempt without a reply may have added.
        self._link = link
        self._setup = setup
        self._name = name
        self._jobs = jobs
        self._start = start
        self._pid = pid
        self._commands: list[Command] = []
        self._config: dict[str, Any] = {}
        self._safe_until = math.inf

    def attempt(self) -> list[str]:
        if not self._commands:
            self._choose()
        if self._pid != os.getpid():
            self.uncertain = len(self._jobs) - self._start
            raise JobsError(FORKED)
        safe_until = last_safe_repeat(self._config)
        try:
            return self._send()
        except JobsError as error:
            if has_code(error, "UNCERTAIN") and not self.uncertain:
                self.uncertain = len(self._commands)
                self._safe_until = safe_until
            raise

    def _choose(self) -> None:
        first = self._jobs[0]
        self._config = self._setup.checked(first.queue, first.stream != first.queue)
        end = self._start + self._config["idmp-maxsize"]
        size = 0
        commands: list[Command] = []
        for job in self._jobs[self._start : end]:
            size += job.size()
            if commands and size > _BATCH_BYTES:
                break
            commands.append(self._name.command(job))
        self._commands = commands

    def _send(self) -> list[str]:
        if len(self._commands) == 1:
            replies = self._link.pipeline(self._commands, self._safe_until)
        else:
            replies = self._link.transaction(self._commands, self._safe_until)
        if replies[0] is None:
            raise missing(self._jobs[0].stream, self._jobs[0].queue)
        return [self._jobs[index].id_from(checked(reply)) for index, reply in enumerate(replies, self._start)]


class _ProcessState(NamedTuple):
    """A forked child must neither send its parent's jobs, nor use names under which the stream would ignore its own."""

    pid: int
    names: ProducerNames
    shared: SharedSends
    awaited: AwaitedSends


class Producer:
    def __init__(self, link: Link, setup: Setup) -> None:
        self._link = link
        self._setup = setup
        self.calls = Calls()
        self.warnings = Warnings(link, setup)
        self._state: _ProcessState | None = None

    def send(self, jobs: Sequence[NewJob], deduplication_id: str | None = None) -> list[str]:
        """The jobs all go to one stream. Only a single job can have a deduplication ID."""
        if len(jobs) == 1:
            ids = [self.calls.track(lambda: self._send_one(Send(jobs[0], deduplication_id)))]
        else:
            ids = self.calls.track(lambda: self._send_batches(jobs))
        self.warnings.on_added(jobs)
        return ids

    def asend(self, job: NewJob, deduplication_id: str | None) -> Awaitable[str]:
        return self._own_state().awaited.start(Send(job, deduplication_id))

    def _send_one(self, send: Send) -> str:
        shared = self._own_state().shared
        try:
            return self._link.retry(lambda: shared.attempt(send))
        except JobsError as error:
            raise send_error(error, [], send.uncertain) from error

    def _send_batches(self, jobs: Sequence[NewJob]) -> list[str]:
        ids: list[str] = []
        state = self._own_state()
        while len(ids) < len(jobs):
            name = state.names.take()
            batch = _Batch(self._link, self._setup, name, jobs, len(ids), state.pid)
            try:
                ids += self._link.retry(batch.attempt)
            except JobsError as error:
                raise send_error(error, ids, batch.uncertain) from error
            if not batch.uncertain:
                state.names.put(name)
        return ids

    def _own_state(self) -> _ProcessState:
        if self._state is None or self._state.pid != os.getpid():
            names = ProducerNames()
            shared = SharedSends(self._link, self._setup, names)
            awaited = AwaitedSends(self._link, shared, self.calls, self.warnings)
            self._state = _ProcessState(os.getpid(), names, shared, awaited)
        return self._state
