"""Adds each job once, under one of a few IDMP producer names."""

import itertools
import math
import os
import time
import uuid
from collections.abc import Iterator, Sequence

from ._errors import JobsError, SendError, has
from ._fields import Command, NewJob
from ._link import Link, checked
from ._setup import Setup, missing

_BATCH_BYTES = 256 * 1024
_LONGEST_REQUEST = 5


class Producer:
    def __init__(self, link: Link, setup: Setup) -> None:
        self._link = link
        self._setup = setup
        self._pid = os.getpid()
        # A name serves one call at a time, so the stream remembers all IDs that the call may repeat.
        self._free_names: list[tuple[str, Iterator[int]]] = []

    def send(self, jobs: Sequence[NewJob], deduplication_id: str | None = None) -> list[str]:
        """The jobs all go to one stream. Only a single job can have a deduplication ID."""
        if self._pid != os.getpid():  # The parent's names would make the stream swallow this process's jobs.
            self._free_names, self._pid = [], os.getpid()
        ids: list[str] = []
        while len(ids) < len(jobs):
            ids += self._send_batch(jobs, ids, deduplication_id)
        return ids

    def _send_batch(self, jobs: Sequence[NewJob], added: list[str], deduplication_id: str | None) -> list[str]:
        try:
            name, counter = self._free_names.pop()
        except IndexError:
            name, counter = uuid.uuid4().hex, itertools.count()
        first = jobs[0]
        commands: list[Command] = []
        remembered = 0
        safe_until = math.inf  # It is finite after an attempt without a reply.

        def choose() -> int:
            config = self._setup.checked(first.queue, first.time is not None)
            size = 0
            for job in jobs[len(added) : len(added) + config["idmp-maxsize"]]:
                size += job.size()
                if commands and size > _BATCH_BYTES:
                    break
                # As a producer of its own, a deduplication ID is not displaced by other jobs.
                producer = (name, next(counter)) if deduplication_id is None else (f"once:{deduplication_id}", 1)
                commands.append(job.command("IDMP", *producer))
            return int(config["idmp-duration"])

        def attempt() -> list[str]:
            nonlocal remembered, safe_until
            remembered = remembered or choose()
            sent_at = time.monotonic()
            try:
                replies = (self._link.pipeline if len(commands) == 1 else self._link.transaction)(commands, safe_until)
                if replies[0] is None:
                    raise missing(first.stream, first.queue)
                return [checked(reply).decode() for reply in replies]
            except JobsError as error:
                if has(error, "UNCERTAIN"):
                    safe_until = min(safe_until, sent_at + remembered - _LONGEST_REQUEST)
                raise

        try:
            ids = self._link.retry(attempt)
        except JobsError as error:
            uncertain = 0 if safe_until == math.inf else len(commands)
            subject = "a job" if uncertain == 1 else f"{uncertain} jobs"
            result = f"{subject} may or may not have been added" if uncertain else "nothing was added"
            before = f"after the first {len(added)} jobs, " if added else ""
            raise SendError(f"{before}{result}: {error}", added, uncertain) from error
        # A silent node may run the old request later, and the stream must then still know its IDs.
        if safe_until == math.inf:
            self._free_names.append((name, counter))
        return ids
