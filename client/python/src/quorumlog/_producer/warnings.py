"""Warns once of calls that succeed, but probably don't do what was meant."""

import re
from collections.abc import Sequence
from contextlib import suppress

from .._connection.link import Link, log
from .._errors import JobsError
from .._fields import NewJob, as_map
from .._queues.setup import Setup, unless

_MAX_QUEUES = 10_000
_MAX_GROUPS = 10


class Warnings:
    def __init__(self, link: Link, setup: Setup) -> None:
        self._link = link
        self._setup = setup
        self._order_fields: dict[str, set[str]] = {}  # For each queue, the ORDERBY fields that no job has lacked yet.
        self._has_warned_of_id = False

    def on_added(self, jobs: Sequence[NewJob]) -> None:
        """This never fails, because the jobs are stored."""
        with suppress(JobsError):
            for job in jobs:
                self._check_order(job)

    def _check_order(self, job: NewJob) -> None:
        if job.queue not in self._order_fields and len(self._order_fields) < _MAX_QUEUES:
            self._read_order_fields(job.queue)
        for field in tuple(self._order_fields.get(job.queue, ())):
            if not job.has(field):
                self._order_fields[job.queue].discard(field)
                message = (
                    "a job for %r lacks the field %r, by which the queue is ordered; all such jobs run one at a time"
                )
                log.warning(message, job.queue, field)

    def _read_order_fields(self, queue: str) -> None:
        fields = self._order_fields.setdefault(queue, set())
        groups = unless("forbidden", lambda: self._setup.groups(queue))
        if groups is None:
            groups = ["workers"]
        for group in groups[:_MAX_GROUPS]:
            policy = as_map(self._link.call("XINFO", "CONFIG", queue, group))
            if policy.get("orderby"):
                fields.add(policy["orderby"].decode(errors="replace"))

    def on_nothing_canceled(self, queue: str, key: str) -> None:
        if re.fullmatch(r"\d{13}-\d+", str(key)) and not self._has_warned_of_id:
            self._has_warned_of_id = True
            remedy = "only the keys of schedule and repeat can be canceled"
            log.warning(
                "cancel found no job of %r with the key %s, which looks like a job's ID; %s", queue, key, remedy
            )
