"""Fills a worker's free slots, and recovers the deliveries that were lost with a connection."""

import time
from collections.abc import Callable
from typing import Any

from .._connection.link import Link, checked
from .._values.errors import JobsError, has_code
from .._values.fields import Command, Word, split_serial
from .call_breaks import PROCESS_BREAKS
from .held_job import HeldJob
from .ledger import Ledger
from .policies import Policies
from .presence import Presence
from .queue_order import QueueOrder
from .report import RELEASE

_BLOCK_MS = 200  # A silent leader is noticed only after this time, so it is shorter than an election timeout.
_ROUND = 1  # A worker that cannot read still does its other tasks this often.
_ISOLATED_PAUSE = 0.95  # With the read that is then in flight, an idle worker asks for an isolated job once per second.
_SHORT_BLOCK_MS = 100  # While an isolated job runs, reads block only this long, so that the next one can follow soon.
_GATHER = 0.001  # Jobs that came together often end together, and one read should replace them all.
_LATE_READ = 3  # After so many seconds, no read under a retired name is still waiting on a node.
_PAGE = 1000


class Fetcher:
    def __init__(self, link: Link, ledger: Ledger, policies: Policies, order: QueueOrder) -> None:
        self._link = link
        self._ledger = ledger
        self._policies = policies
        self.presence = Presence(link, ledger, policies)
        self._order = order
        self._next_recovery = 0.0
        self._next_isolated = 0.0

    def step(self) -> None:
        ledger = self._ledger
        self._policies.refresh()
        if self._policies.are_of_dead_letters:
            ledger.wait(lambda: not ledger.has_isolated_job() or ledger.is_closing, _ROUND)
            ledger.wait(lambda: ledger.is_closing, self._next_isolated - time.monotonic())
        else:
            self.presence.show_if_due()
        ledger.wait(lambda: (ledger.free_slots() and self._readable_queues()) or ledger.is_closing, _ROUND)
        if time.monotonic() >= self._next_recovery and not ledger.is_closing:
            self.recover()
            self._next_recovery = time.monotonic() + _ROUND
        ledger.wait(lambda: ledger.free_slots() == ledger.slots, _GATHER)
        consumer = ledger.begin_read()
        try:
            free = ledger.free_slots()
            queues = self._readable_queues()
            if not free or not queues:
                return
            if self._policies.are_of_dead_letters:
                self._read_dead_letter(consumer, queues)
            elif time.monotonic() >= self._next_isolated and ledger.acquire_permit():
                self._read_isolated(lambda: self._read(consumer, ["ISOLATED"], queues))
            else:
                self._read_batch(consumer, queues, free)
        finally:
            ledger.end_read()

    def _readable_queues(self) -> list[str]:
        blocked = self._ledger.blocked_queues()
        return [queue for queue in self._order.queues if queue not in blocked]

    def _read_dead_letter(self, consumer: str, queues: list[str]) -> None:
        """A call of on_dead may crash the process, so it needs the permit, which a blocking read must not hold."""

        def read() -> list[HeldJob]:
            now = time.monotonic()
            letters = self._read(consumer, ["MAXCOUNT", 1], queues) if PROCESS_BREAKS.allows_call(now) else []
            if letters:
                PROCESS_BREAKS.on_call(now)
            return letters

        if self._ledger.acquire_permit():
            self._read_isolated(read)
        else:
            self._next_isolated = time.monotonic() + _SHORT_BLOCK_MS / 1000

    def _read_isolated(self, read: Callable[[], list[HeldJob]]) -> None:
        jobs = []
        try:
            jobs = read()
        finally:
            self._ledger.on_isolated_read(jobs)
            # A crash isolates several jobs, so after one of them, the next is asked for without this pause.
            if not jobs:
                self._next_isolated = time.monotonic() + _ISOLATED_PAUSE

    def _read_batch(self, consumer: str, queues: list[str], most: int) -> None:
        block_ms = _SHORT_BLOCK_MS if self._ledger.has_isolated_job() else _BLOCK_MS
        options: list[Word] = ["MAXCOUNT", most, "BLOCK", block_ms, "SKIPISOLATED"]
        self._ledger.on_delivered(self._read(consumer, options, queues))

    def _read(self, consumer: str, options: Command, queues: list[str]) -> list[HeldJob]:
        streams = queues + [">"] * len(queues)
        try:
            reply = self._link.call(
                "XREADGROUP", "GROUP", self._policies.group, consumer, *options, "STREAMS", *streams
            )
        except JobsError as error:
            if has_code(error, "UNCERTAIN"):
                self._ledger.retire(consumer)
                self._next_recovery = 0
            raise
        jobs = []
        counts = {}
        for name, messages in reply or ():
            queue = name.decode()
            timeout = self._policies.by_queue[queue].timeout
            for job_id, words in messages:
                serial, fields = split_serial(words)
                jobs.append(HeldJob(queue, job_id.decode(), fields, consumer, serial, timeout))
            counts[queue] = len(messages)
        if jobs:
            self._order.on_reply(counts, is_isolated="ISOLATED" in options)
        return jobs

    def recover(self) -> None:
        """Releases the unknown jobs of retired names, and deletes the consumers that have no jobs left."""
        for name, since in self._ledger.retired.copy().items():
            self._recover_name(name, since)

    def _recover_name(self, name: str, retired_at: float) -> None:
        held = self._ledger.select(lambda job: job.consumer == name and job.needs_cluster)
        has_no_read = self._ledger.is_closing or time.monotonic() - retired_at > _LATE_READ
        is_done = has_no_read and not held
        self._release_unknown(name, {(job.queue, job.id) for job in held if job.ownership != "lost"})
        if is_done:
            group = self._policies.group
            self._call_all([["XGROUP", "DELCONSUMER", queue, group, name] for queue in self._policies.queues])
            self._ledger.retired.pop(name, None)

    def _release_unknown(self, name: str, known: set[tuple[str, str]]) -> None:
        """Reading the consumer's history instead would use up attempts."""
        group = self._policies.group
        starts = dict.fromkeys(self._policies.queues, "-")
        while starts:
            pages = self._call_all([["XPENDING", queue, group, starts[queue], "+", _PAGE, name] for queue in starts])
            releases = []
            for queue, rows in zip(list(starts), pages, strict=True):
                ids = [row[0].decode() for row in rows]
                unknown = [job_id for job_id in ids if (queue, job_id) not in known]
                if unknown:
                    releases.append(RELEASE.command(self._policies.by_queue[queue], name, unknown))
                if len(ids) < _PAGE:
                    del starts[queue]
                else:
                    starts[queue] = "(" + ids[-1]
            self._call_all(releases)

    def _call_all(self, commands: list[Command]) -> list[Any]:
        return [checked(reply) for reply in self._link.call_all(commands)]
