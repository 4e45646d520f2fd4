"""Adds each job once, under one of a few IDMP producer names."""

import math
import os
import time
import uuid
from collections.abc import Sequence

from .._connection.link import Link, checked
from .._errors import JobsError, SendError, has_code
from .._fields import Command, NewJob
from .._queues.setup import Setup, missing
from .calls import Calls
from .warnings import Warnings

_BATCH_BYTES = 256 * 1024
_LONGEST_REQUEST = 5


class _Name:
    """A name serves one call at a time, so the stream remembers all IDs that the call may repeat."""

    def __init__(self, text: str) -> None:
        self._text = text
        self._last_id = 0

    def command(self, job: NewJob) -> Command:
        self._last_id += 1
        return job.command("IDMP", self._text, self._last_id)


class _Batch:
    """As many jobs from a position as fit into one request."""

    def __init__(self, link: Link, setup: Setup, name: _Name, jobs: Sequence[NewJob], start: int) -> None:
        self.uncertain = 0  # The number of jobs that an attempt without a reply may have added.
        self._link = link
        self._setup = setup
        self._name = name
        self._jobs = jobs
        self._start = start
        self._commands: list[Command] = []
        self._remembered_for = 0
        self._safe_until = math.inf

    def attempt(self) -> list[str]:
        if not self._commands:
            self._choose()
        sent_at = time.monotonic()
        try:
            return self._send()
        except JobsError as error:
            if has_code(error, "UNCERTAIN") and not self.uncertain:
                self.uncertain = len(self._commands)
                self._safe_until = sent_at + self._remembered_for - _LONGEST_REQUEST
            raise

    def _choose(self) -> None:
        first = self._jobs[0]
        config = self._setup.checked(first.queue, first.time is not None)
        self._remembered_for = config["idmp-duration"]
        end = self._start + config["idmp-maxsize"]
        size = 0
        for job in self._jobs[self._start : end]:
            size += job.size()
            if self._commands and size > _BATCH_BYTES:
                return
            self._commands.append(self._name.command(job))

    def _send(self) -> list[str]:
        if len(self._commands) == 1:
            replies = self._link.pipeline(self._commands, self._safe_until)
        else:
            replies = self._link.transaction(self._commands, self._safe_until)
        if replies[0] is None:
            raise missing(self._jobs[0].stream, self._jobs[0].queue)
        return [checked(reply).decode() for reply in replies]


class Producer:
    def __init__(self, link: Link, setup: Setup) -> None:
        self._link = link
        self._setup = setup
        self.calls = Calls()
        self.warnings = Warnings(link, setup)
        self._pid = os.getpid()
        self._free_names: list[_Name] = []

    def send(self, jobs: Sequence[NewJob], deduplication_id: str | None = None) -> list[str]:
        """The jobs all go to one stream. Only a single job can have a deduplication ID."""
        ids = self.calls.track(lambda: self._send_batches(jobs, deduplication_id))
        self.warnings.on_added(jobs)
        return ids

    def _send_batches(self, jobs: Sequence[NewJob], deduplication_id: str | None) -> list[str]:
        ids: list[str] = []
        while len(ids) < len(jobs):
            # As a producer of its own, a deduplication ID is not displaced by other jobs.
            name = _Name(f"once:{deduplication_id}") if deduplication_id else self._take_name()
            batch = _Batch(self._link, self._setup, name, jobs, len(ids))
            try:
                ids += self._link.retry(batch.attempt)
            except JobsError as error:
                raise send_error(error, ids, batch.uncertain) from error
            # A silent node may run the old request later, and the stream must then still know its IDs.
            if not batch.uncertain and not deduplication_id:
                self._free_names.append(name)
        return ids

    def _take_name(self) -> _Name:
        # After a fork, the parent's names would make the stream ignore this process's jobs.
        if self._pid != os.getpid():
            self._free_names = []
            self._pid = os.getpid()
        try:
            return self._free_names.pop()
        except IndexError:
            return _Name(uuid.uuid4().hex)


def send_error(cause: JobsError, added: list[str], uncertain: int) -> SendError:
    subject = "a job" if uncertain == 1 else f"{uncertain} jobs"
    result = f"{subject} may or may not have been added" if uncertain else "nothing was added"
    before = f"after the first {len(added)} jobs, " if added else ""
    return SendError(f"{before}{result}: {cause}", added, uncertain, kind=cause.kind)
