"""Warns once of calls that succeed, but probably don't do what was meant."""

from collections.abc import Sequence
from contextlib import suppress

from .._connection.link import Link
from .._setup.setup import Setup, unless
from .._values.errors import JobsError
from .._values.fields import NewJob, as_map
from .._values.log import log
from .._values.middleware import running_job
from .._values.reference import PLAIN_ID

_MAX_QUEUES = 10_000
_MAX_GROUPS = 10


class Warnings:
    def __init__(self, link: Link, setup: Setup) -> None:
        self._link = link
        self._setup = setup
        self._order_fields: dict[str, set[str]] = {}  # For each queue, the ORDERBY fields that no job has lacked yet.
        self._has_warned_of_id = False
        self._has_warned_of_own_key = False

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

    def on_duplicate(self, queue: str, holder_id: str) -> None:
        job = running_job.get()
        is_own = job is not None and not job._has_ended and (job.queue, job.id) == (queue, holder_id)
        if is_own and not self._has_warned_of_own_key:
            self._has_warned_of_own_key = True
            remedy = "for another run, submit with a delay, or with until='started'"
            log.warning("the handler of %s has submitted its own key for now, which adds nothing; %s", job, remedy)

    def on_unknown_key(self, queue: str, key: str) -> None:
        if PLAIN_ID.fullmatch(key) and not self._has_warned_of_id:
            self._has_warned_of_id = True
            remedy = "only a job from submit can be found by its ID"
            log.warning("no job of %r has the key %r, which looks like a job's ID; %s", queue, key, remedy)
