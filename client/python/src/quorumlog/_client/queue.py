"""Sends and finds the jobs of one queue."""

import asyncio
import re
from collections.abc import AsyncIterator, Awaitable, Iterable, Iterator, Sequence
from datetime import datetime
from functools import partial
from typing import Any, get_args

from .._connection.link import Link, checked
from .._counts import JobCounts
from .._producer.awaitables import awaitable, awaitable_send
from .._producer.outbox_row import Row
from .._producer.producer import Producer
from .._setup.setup import Overlap, Setup
from .._tracked.bulk_actions import BulkActions, BulkResult
from .._tracked.cluster_store import ClusterStore
from .._tracked.history import FailedAttempt, parse_job_id
from .._tracked.job_handle import JobHandle, JobStatus, status_of
from .._tracked.job_poller import JobPoller
from .._tracked.job_record import JobRecord, JobState, check_states
from .._tracked.job_store import CHANGED, UNCERTAIN, JobStore
from .._tracked.remedies import explained, with_remedy
from .._tracked.submission import HolderId, NewTrackedJob, Submission, Until
from .._values.errors import JobsError, has_code
from .._values.fields import (
    Duration,
    Fields,
    NewJob,
    as_map,
    as_text,
    encode,
    is_rule,
    scheduled_stream,
    split_serial,
    time_text,
    with_units,
    without_overlap,
)
from .._values.job import Job, ScheduledJob, utc
from .._values.middleware import Chain
from .._values.reference import Reference
from .counts import read_counts
from .id_options import refusing_id_options
from .outbox import Outbox
from .workers import WorkerInfo, live_workers


class Queue:
    """A queue, from `Jobs.declare` or `Jobs.queue`. It is thread-safe, and its calls block.

    A job is a mapping of fields. Text is stored as UTF-8, bytes as they are, and a number or a boolean as in JSON;
    other values are refused. A method that sends returns once a majority of the nodes has the job. It retries through a
    failover without adding the job twice, and raises a SendError after the timeout.

    Each method has a twin for async code, such as `asend`. If that is canceled, its job may still be added.
    """

    def __init__(
        self,
        name: str,
        group: str | None,
        link: Link,
        setup: Setup,
        producer: Producer,
        chain: Chain,
        poller: JobPoller,
    ) -> None:
        self.name = name
        self._group = group
        self._link = link
        self._setup = setup
        self._producer = producer
        self._chain = chain
        self._poller = poller
        self._job_store: JobStore = ClusterStore(name, group, link, setup)

    def outbox(self, connection: object, *, schema: str | None = None) -> Outbox:
        """Returns a sender whose jobs are added only if the transaction of a psycopg or Django connection commits.

        `schema` is the exact name of the table's schema. By default, the connection's search path decides.

        With another data layer, pass a callback instead. It runs `SELECT quorumlog_send($1)` with its argument in the
        transaction, and returns the query's result. Each send calls it twice.
        """
        return Outbox(self._job_store, self._chain, connection, schema, self._record_row)

    def _record_row(self, row: Row) -> None:
        """Lets the test client see what an outbox has inserted."""

    @refusing_id_options
    def send(self, fields: Fields) -> str:
        """Adds a job, and returns its ID."""
        return self._add(fields)

    def send_all(self, jobs: Iterable[Fields]) -> list[str]:
        """Adds jobs in their order, which is much faster than one by one. A SendError tells which were added."""
        new_job = partial(NewJob, self.name)
        return self._store([self._chain.send(self.name, fields, new_job) for fields in jobs])

    def send_once(self, deduplication_id: str, fields: Fields) -> str:
        """Adds a job, unless any process has recently sent one with this ID.

        The queue remembers it for its IDMP-DURATION, by default 100 seconds, at a cost of 137 bytes of table-bytes.
        """
        return self._add(fields, deduplication_id=_required(deduplication_id))

    @refusing_id_options
    def send_in(self, delay: Duration, fields: Fields) -> str:
        """Adds a job after a delay, by the cluster's clock. It gets another ID then."""
        return self._add(fields, time_text(delay))

    @refusing_id_options
    def send_at(self, time: datetime, fields: Fields) -> str:
        """Adds a job at a time, which needs a zone. It gets another ID then."""
        return self._add(fields, _absolute_time(time))

    def schedule(self, key: str, when: datetime | Duration, fields: Fields) -> None:
        """Adds a job at a time or after a delay, and replaces the job with this key if that still waits."""
        self._add(fields, time_text(when), _required(key))

    def repeat(
        self,
        key: str,
        fields: Fields,
        *,
        cron: str | None = None,
        zone: str | None = None,
        every: Duration | None = None,
        overlap: Overlap | None = None,
    ) -> None:
        """Makes a job recur until it is canceled. Calling this at every start neither adds nor postpones a run.

        By default, a run is skipped while no worker has received the previous one, which is the overlap
        "skip-if-waiting". "skip-if-unfinished" also skips it while that one runs or waits for a retry, and "allow" adds
        every run.

        Middleware does not see this call, because a field that differs at every start would replace the job.
        """
        if (cron is None) != (zone is None) or (cron is None) == (every is None):
            raise ValueError("a recurring job needs either cron and zone, or every")
        if overlap is not None and overlap not in get_args(Overlap):
            raise ValueError(f"the overlap must be one of {get_args(Overlap)}, not {overlap!r}")
        _required(key)
        rule = f"cron {cron} {zone}" if every is None else f"every {with_units(every)}"
        if overlap != "allow":
            rule += f" {overlap or 'skip-if-waiting'}"
        self._store([NewJob(self.name, encode(fields), rule, key)])

    def cancel(self, key: str) -> bool | None:
        """Cancels the scheduled or recurring job with this key, and returns whether there was one.

        It also cancels the key's tracked jobs that are scheduled, ready or retrying. If no job has this key, and it
        is a tracked job's ID, it cancels only that job, in the same states.

        None means that no job has the key now, but a reply was lost, so it is unknown whether this call stopped one.
        It raises a ValueError if it has canceled nothing, and the key is an ID from `send` or `send_in`.
        """
        return self._producer.calls.track(lambda: self._cancel_or_refuse(key))

    def _cancel_or_refuse(self, key: str) -> bool | None:
        is_canceled = self._cancel(key)
        if not is_canceled:
            text = as_text(key)
            self._job_store.refuse_plain_id(text)
            if self._may_be_id(text):
                self._job_store.refuse_hidden_id(Reference("key", text.encode()))
        return is_canceled

    def _cancel(self, key: str) -> bool | None:
        """It decides between key and ID first, because after a lost reply, a canceled key would seem unused."""
        text = as_text(key)
        job_id = self._job_store.id_in_place_of_key(Reference("key", text.encode())) if self._may_be_id(text) else None
        if job_id is None:
            return self._cancel_key(key)
        verdict = checked(self._job_store.cancel([job_id], ())[0])
        return None if verdict == UNCERTAIN else verdict == CHANGED

    def _may_be_id(self, text: str) -> bool:
        """A cluster's serials have at least 16 digits, so a key such as 17:mail costs no lookup."""
        return re.match(r"[0-9]{16,18}:", text) is not None

    def _cancel_key(self, key: str) -> bool | None:
        failures: list[JobsError] = []
        self._link.retry(lambda: self._setup.checked(self.name, True))
        if self._link.retry(lambda: self._setup.key_cancellation.attempt(self.name, key), failures.append):
            return True
        return None if any(has_code(error, "UNCERTAIN") for error in failures) else False

    def scheduled(self, most: int) -> list[ScheduledJob]:
        """Lists at most this many scheduled jobs, in the order of their times."""
        self._link.retry(lambda: self._setup.checked(self.name, True))
        stream, cursor = scheduled_stream(self.name), b"0"
        found: dict[bytes, ScheduledJob] = {}
        while len(found) < most:
            count = min(100, most - len(found))
            cursor, page = self._link.ask("XINFO", "SCHEDULED", stream, count, "CURSOR", cursor, "FULL")
            reads = [["XRANGE", stream, job_id, job_id] for job_id, *_ in page]
            messages = self._link.retry(partial(self._link.call_all, reads))
            for (job_id, *details), message in zip(page, messages, strict=True):
                for _, words in checked(message):
                    serial, stored = split_serial(words)
                    job = Job(self.name, job_id.decode(), stored, lambda: 0, serial)
                    found[job_id] = _describe(job, *details)
            if cursor == b"0":
                break
        return list(found.values())

    def counts(self) -> JobCounts:
        """Counts its jobs by state. That needs the right to read the queue, its scheduled jobs and its dead letters."""
        return self._link.retry(lambda: read_counts(self._link, self.name, self._setup.group(self.name, self._group)))

    def workers(self) -> list[WorkerInfo]:
        """Lists the workers that the cluster has heard from in the last 30 seconds, by name."""
        return live_workers(self._ask_group("read", "XINFO", "CONSUMERS"))

    def failures(self, job_id: str) -> list[FailedAttempt]:
        """Lists the failed attempts of the plain or tracked job with this `job.id`, oldest first.

        The cluster keeps a job's newest 20 for seven days, unless it runs out of room.
        """
        return self._job_store.failures(parse_job_id(job_id))

    def submit(
        self,
        fields: Fields,
        *,
        key: str | None = None,
        until: Until | None = None,
        replace: bool = False,
        delay: Duration | None = None,
        at: datetime | None = None,
    ) -> JobHandle:
        """Adds a tracked job, now, after a delay or at a time. The queue must be declared with `tracked`.

        If the key's latest job is unfinished, it adds nothing, and the handle names that job. With `until="started"`,
        only a scheduled or ready job holds its key, and `replace` gives such a job the new fields and time. It
        also replaces a retrying job, whose attempts start again. The default key is random.

        A handler may submit its own key with a delay or a time, which adds the key's next job.
        """
        submission = Submission(fields, key=key, until=until, replace=replace, delay=delay, at=at)

        def store(encoded: dict[str, bytes]) -> JobHandle:
            return self._submit([submission._new_job(self.name, encoded)])[0]

        return self._chain.send(self.name, fields, store)

    def submit_all(self, submissions: Iterable[Submission]) -> list[JobHandle]:
        """Submits jobs in their order, which is much faster than one by one. A SendError tells which were submitted."""
        jobs = []
        for each in submissions:
            if not isinstance(each, Submission):
                raise TypeError(f"submit_all needs Submission(fields) for each job, not a {type(each).__name__}")
            jobs.append(self._chain.send(self.name, each.fields, partial(each._new_job, self.name)))
        return self._submit(jobs)

    def _submit(self, jobs: Sequence[NewTrackedJob]) -> list[JobHandle]:
        with explained(self.name, "add"):
            return [self._on_submitted(job, job_id) for job, job_id in zip(jobs, self._store(jobs), strict=True)]

    def _on_submitted(self, job: NewTrackedJob, job_id: str) -> JobHandle:
        self._setup.key_cancellation.note_tracked(self.name)
        is_added = not isinstance(job_id, HolderId)
        if not is_added and not job.time and not job.predecessor:
            self._producer.warnings.on_duplicate(self.name, job_id)
        return JobHandle(self, Reference.parse(job_id.encode()), is_added)

    def job(self, key: str) -> JobHandle:
        """Returns a handle for a key's latest tracked job, without a request.

        If no job has this key, and it is a tracked job's ID, the handle's calls act on that job.
        """
        return JobHandle(self, Reference.of_key_or_long_id(key))

    def job_by_id(self, job_id: str) -> JobHandle:
        """Returns a handle for the tracked job with this ID, without a request."""
        return JobHandle(self, Reference.of_id(job_id))

    def list_jobs(self, *states: JobState, newest_first: bool = False) -> Iterator[JobStatus]:
        """Iterates over a tracked queue's jobs, including plain ones. By default, those are unfinished or dead.

        A job that stays within the states is never missed, but may appear twice. `newest_first` needs a single state,
        and can miss a job that moves.
        """
        pages = self._pages(states, newest_first)
        return (status_of(self, record) for page in pages for record in page)

    def alist_jobs(self, *states: JobState, newest_first: bool = False) -> AsyncIterator[JobStatus]:
        """Like `list_jobs`, for `async for`."""
        return self._alist(self._pages(states, newest_first))

    def _pages(self, states: Sequence[JobState], newest_first: bool) -> Iterator[list[JobRecord]]:
        check_states(states)
        if newest_first and len(set(states)) != 1:
            raise ValueError("newest_first needs exactly one state")
        return self._job_store.pages(states, newest_first)

    async def _alist(self, pages: Iterator[list[JobRecord]]) -> AsyncIterator[JobStatus]:
        while True:
            page = await asyncio.wrap_future(self._producer.calls.submit(lambda: next(pages, None)))
            if page is None:
                return
            for record in page:
                yield status_of(self, record)

    def retry_all(self, state: JobState) -> BulkResult:
        """Retries the jobs that are now scheduled, retrying or dead. It requeues only each key's latest job."""
        return self._producer.calls.track(BulkActions(self._job_store, state).retry_all)

    def cancel_all(self, state: JobState) -> BulkResult:
        """Cancels the jobs that are now in a state, or deletes them if they have ended."""
        return self._producer.calls.track(BulkActions(self._job_store, state).cancel_all)

    def pause(self) -> None:
        """Stops the deliveries to all workers. Running jobs continue, and the queue still takes new ones."""
        self._ask_group("manage", "XGROUP", "PAUSE")

    def resume(self) -> None:
        """Ends a pause."""
        self._ask_group("manage", "XGROUP", "RESUME")

    def is_paused(self) -> bool:
        return bool(as_map(self._ask_group("read", "XINFO", "WAITING", "FULL"))["paused-since"])

    def _ask_group(self, right: str, command: str, subcommand: str, *options: str) -> Any:
        def attempt() -> Any:
            group = self._setup.group(self.name, self._group)
            return self._link.call(command, subcommand, self.name, group, *options)

        try:
            return self._link.retry(attempt)
        except JobsError as error:
            if error.kind == "forbidden":
                raise with_remedy(error, self.name, right) from error
            raise

    async def _asubmit(self, fields: Fields, **options: Any) -> JobHandle:
        job = Submission(fields, **options)._new_job(self.name, encode(fields))
        with explained(self.name, "add"):
            return self._on_submitted(job, await self._producer.asend(job, None))

    @refusing_id_options
    async def _asend(self, fields: Fields) -> str:
        return await self._aadd(fields)

    async def _asend_once(self, deduplication_id: str, fields: Fields) -> str:
        return await self._aadd(fields, deduplication_id=_required(deduplication_id))

    @refusing_id_options
    async def _asend_in(self, delay: Duration, fields: Fields) -> str:
        return await self._aadd(fields, time_text(delay))

    @refusing_id_options
    async def _asend_at(self, time: datetime, fields: Fields) -> str:
        return await self._aadd(fields, _absolute_time(time))

    async def _aschedule(self, key: str, when: datetime | Duration, fields: Fields) -> None:
        await self._aadd(fields, time_text(when), _required(key))

    asend = awaitable_send(send, _asend)
    asend_once = awaitable_send(send_once, _asend_once)
    asend_in = awaitable_send(send_in, _asend_in)
    asend_at = awaitable_send(send_at, _asend_at)
    aschedule = awaitable_send(schedule, _aschedule)
    asend_all = awaitable(send_all)
    arepeat = awaitable(repeat)
    acancel = awaitable(cancel)
    ascheduled = awaitable(scheduled)
    acounts = awaitable(counts)
    aworkers = awaitable(workers)
    afailures = awaitable(failures)
    aretry_all = awaitable(retry_all)
    acancel_all = awaitable(cancel_all)
    apause = awaitable(pause)
    aresume = awaitable(resume)
    ais_paused = awaitable(is_paused)
    # While the cluster has no room for tracked jobs, their repeats must not take the threads of other calls.
    asubmit = awaitable_send(submit, _asubmit, pool="submit")
    asubmit_all = awaitable(submit_all, pool="submit")

    def _add(
        self, fields: Fields, time: str | None = None, key: str | None = None, deduplication_id: str | None = None
    ) -> str:
        def store(encoded: dict[str, bytes]) -> str:
            return self._store([NewJob(self.name, encoded, time, key)], deduplication_id)[0]

        return self._chain.send(self.name, fields, store)

    def _aadd(
        self, fields: Fields, time: str | None = None, key: str | None = None, deduplication_id: str | None = None
    ) -> Awaitable[str]:
        return self._producer.asend(NewJob(self.name, encode(fields), time, key), deduplication_id)

    def _sends_need_thread(self) -> bool:
        return self._chain.wraps_sends()

    def _store(self, jobs: Sequence[NewJob], deduplication_id: str | None = None) -> list[str]:
        return self._producer.send(jobs, deduplication_id)


def _describe(job: Job, time: int | None, skipped_runs: int) -> ScheduledJob:
    rule = without_overlap(job._time) if is_rule(job._time) else None
    return ScheduledJob(job, None if time is None else utc(time), rule, skipped_runs)


def _absolute_time(time: object) -> str:
    if not isinstance(time, datetime):
        raise TypeError("send_at needs a datetime; for a delay, use send_in")
    return time_text(time)


def _required(key: object) -> str:
    if not isinstance(key, str) or not key:
        raise ValueError(f"a key or an ID must be text that is not empty, not {key!r}")
    key.encode()  # This refuses an unpaired surrogate, also in the test client.
    return key
