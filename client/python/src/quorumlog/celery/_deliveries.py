"""Reads a channel's tasks, passes them to Celery, and holds them until Celery acknowledges them."""

import contextlib
import functools
import os
import threading
import time
import uuid
from collections import Counter, deque
from collections.abc import Iterator
from typing import Any

from kombu.exceptions import OperationalError
from kombu.utils import json

from .._connection.link import checked
from .._values.job import Job
from .._values.log import log
from .._values.reasons import describe
from .._values.stacks import stack_of
from .._worker.held_job import HeldJob
from .._worker.ledger import Ledger
from .._worker.receiver import Receiver
from .._worker.report import COMPLETE, RELEASE, Report
from .._worker.threads import spawn
from ._calls import shutdown
from ._pool import Pool
from ._stray_steps import StraySteps

_UNLIMITED_PREFETCH = 1000
_CLOSING_TIME = 5
_SHUTDOWN_CHECK = 1
_FIRST_BACKOFF_MS = 30_000  # These are the defaults of a queue.
_LONGEST_BACKOFF_MS = 600_000


def _end_run(ledger: Ledger, held: HeldJob, report: Report) -> None:
    if held.cancellation == "lost" and report != COMPLETE:
        log.warning("the canceled task of %s has ended, and the job is no longer this worker's", held)
        ledger.end_run(held, None)
        return
    if held.cancellation:
        log.warning("the canceled task of %s has ended, and the worker will %s the job", held, report.kind)
    ledger.end_run(held, report)


def _rejection(cause: str, error: Exception) -> Report:
    return Report("reject", reason=f"{cause}: {describe(error)}", stack=stack_of(error))


def _with_usual_backoff(report: Report, attempt: int, random: float) -> Report:
    """A queue's timeout is also its wait before a retry, which must not grow because tasks may block."""
    return report._replace(delay_ms=min(_FIRST_BACKOFF_MS << (attempt - 1), _LONGEST_BACKOFF_MS))


class Deliveries:
    """Any thread may report a task. Only Celery's loop receives them."""

    def __init__(self, channel: Any) -> None:
        self.pool: Pool | None = None  # Only the channel of a worker's tasks has one.
        self.marks_redeliveries = False  # That costs a request after each read.
        self._channel = channel
        self._transport = channel.connection
        self._pid = os.getpid()
        # With their reading threads. If the queues change, the earlier receivers still renew their tasks.
        self._receivers: dict[Receiver, threading.Thread] = {}
        self._current: Receiver | None = None
        self._stray_steps: StraySteps | None = None
        self._queue_of: dict[str, str] = {}  # Celery's names for the streams of all receivers.
        self._arrived: deque[tuple[Receiver, HeldJob]] = deque()
        self._terminated: dict[str, int] = {}  # The processes of the tasks that were told to stop, by delivery tag.
        self._lock = threading.RLock()  # It guards the following fields, and the number of slots.
        self._unacknowledged: dict[str, tuple[Receiver, HeldJob]] = {}
        self._unacknowledged_counts: Counter[Receiver] = Counter()

    # Reading.

    def has_task(self) -> bool:
        """Reads as many tasks as can start, and raises the error that has ended the reading."""
        if not self._channel._active_queues:
            return False
        if self._current is None:
            self._current = self._start_reading()
        if len(self._receivers) > 1:
            self._finish_idle_receivers()
        receiver = self._current
        if receiver.failure is not None:
            raise OperationalError(str(receiver.failure)) from receiver.failure
        prefetch = self._channel.qos.prefetch_count or _UNLIMITED_PREFETCH
        with self._lock:
            # A crash costs every held task an attempt, even one that has not started.
            room = self.pool.room() if self.pool else prefetch
            slots = self._unacknowledged_counts[receiver] + room
            receiver.ledger.resize(min(slots, prefetch))
        if not self._arrived or room == 0:
            return False
        owner, first = self._arrived[0]
        if not first.cancellation and owner.ledger.may_have_timed_out(first):
            return False  # The process was suspended, or the cluster is silent, so a renewal must decide.
        return first.attempt > 0 or not self.marks_redeliveries

    def _start_reading(self) -> Receiver:
        def start(held: HeldJob) -> Job:
            self._arrived.append((receiver, held))
            self._transport.wake()
            return Job(held.queue, held.id, held.fields, lambda: 0)

        def read() -> None:
            receiver.fetcher.step()
            if self.marks_redeliveries:
                self._learn_attempts(receiver)

        ledger = Ledger(0, start)
        queues, options = self._transport.queues, self._transport.options
        names = list(self._channel._active_queues)
        steps = [step for name in names for step in queues.declared(name).values()]
        self._queue_of |= {stream: name for name in names for stream in options.streams(name).values()}
        receiver = Receiver(steps, ledger, options.read_order(names))
        receiver.policies.before_first_read = functools.partial(queues.refuse_partial_limits, names)
        # A sender avoids a step that has no consumer.
        receiver.fetcher.presence.shows_new_names_at_once = len(steps) > len(names)
        receiver.start()
        reader = spawn("reader", lambda: receiver.repeat(read, lambda: ledger.is_closing))
        self._receivers[receiver] = reader
        self._stray_steps = StraySteps(self._transport.jobs, options, names)
        return receiver

    def _learn_attempts(self, receiver: Receiver) -> None:
        """A delivery does not tell its attempt. The reader asks for it, because Celery's loop must not block."""
        jobs = [held for owner, held in self._arrived.copy() if owner is receiver and not held.attempt]
        replies = receiver.link.call_all(
            [["XPENDING", held.queue, receiver.policies.group, held.id, held.id, 1] for held in jobs]
        )
        for held, reply in zip(jobs, replies, strict=True):
            rows = checked(reply)
            # If the job is no longer pending, the worker of an earlier attempt may just have acknowledged it.
            held.attempt = max(1, rows[0][3]) if rows else 2
        self._transport.wake()

    def stop_reading(self) -> None:
        if self._current and self._pid == os.getpid():
            self._current.ledger.close()
            self._current = None
            if self._stray_steps:
                self._stray_steps.stop()
            while self._arrived:
                receiver, held = self._arrived.popleft()
                _end_run(receiver.ledger, held, RELEASE)

    def _finish_idle_receivers(self) -> None:
        """Remote control can change the queues any number of times."""
        for receiver, reader in self._receivers.copy().items():
            is_replaced = receiver is not self._current and not reader.is_alive()
            if is_replaced and not receiver.ledger.select(lambda held: True):
                del self._receivers[receiver]
                del self._unacknowledged_counts[receiver]
                spawn("finisher", functools.partial(receiver.finish, time.monotonic() + _CLOSING_TIME))

    def receive(self) -> bool:
        """Passes one task to Celery, and returns whether there was one."""
        while self.has_task():
            receiver, held = self._arrived.popleft()
            if held.cancellation:
                _end_run(receiver.ledger, held, RELEASE)
                continue
            try:
                message = self._parse(held)
            except Exception as error:
                log.warning("%s is no Celery task, and becomes a dead letter: %s", held, describe(error))
                receiver.ledger.end_run(held, _rejection("it is no Celery task", error))
                continue
            self._deliver(receiver, held, message)
            return True
        return False

    def _parse(self, held: HeldJob) -> Any:
        message = json.loads(held.fields["data"])
        message["properties"]["delivery_tag"] = uuid.uuid4().hex
        if self.marks_redeliveries:
            message["properties"].setdefault("delivery_info", {})["redelivered"] = held.attempt > 1
        self._channel.Message(message, channel=self._channel)
        return message

    def _deliver(self, receiver: Receiver, held: HeldJob, message: Any) -> None:
        tag = message["properties"]["delivery_tag"]
        with self._lock:
            self._unacknowledged[tag] = receiver, held
            self._unacknowledged_counts[receiver] += 1
        try:
            self._transport._deliver(message, self._queue_of[held.queue])
        except Exception as error:  # If it ended the worker, it would be given back and end the next one too.
            log.exception("Celery cannot handle %s, so it becomes a dead letter: %s", held, describe(error))
            self.report(tag, _rejection("Celery cannot handle it", error))

    def on_task_ended(self) -> None:
        self._transport.wake()

    # Reports.

    def report(self, tag: str, report: Report) -> None:
        if tag in self._terminated:
            # Celery also acknowledges a task that has failed, and this one may have failed only for the signal.
            del self._terminated[tag]
            report = RELEASE
        with self._lock:
            if tag not in self._unacknowledged:
                return
            receiver, held = self._unacknowledged.pop(tag)
            self._unacknowledged_counts[receiver] -= 1
            if self.pool:
                # Without acks_late, the task is only starting. The loop adds the slot again once the pool has room.
                receiver.ledger.resize(receiver.ledger.slots - 1)
            self._channel.qos.ack(tag)
            if report.kind == "fail" and self._has_raised_timeout(receiver, held.queue):
                report = report._replace(for_attempt=_with_usual_backoff)
            _end_run(receiver.ledger, held, report)

    def _has_raised_timeout(self, receiver: Receiver, stream: str) -> bool:
        timeout = receiver.policies.by_queue[stream].timeout
        return bool(self._transport.options.is_raised_timeout(self._queue_of[stream], timeout))

    @contextlib.contextmanager
    def confirming_report(self, tag: str) -> Iterator[None]:
        """If the block reports the task, this waits until the cluster has confirmed that, or the worker stops."""
        found = self._unacknowledged.get(tag)
        yield
        if found:
            receiver, held = found
            while not receiver.ledger.wait(lambda: held.state != "reporting", _SHUTDOWN_CHECK):
                if shutdown.has_begun() or receiver.failure or receiver.ended.is_set():
                    return

    def release_all(self) -> None:
        for tag in list(self._unacknowledged):
            self.report(tag, RELEASE)

    def terminate_canceled_tasks(self) -> None:
        """Under a limit, a task must not run on while another worker may have its job."""
        if self.pool is None:
            return
        for tag, (receiver, held) in self._unacknowledged.copy().items():
            if tag in self._terminated:
                if not self.pool.has_process(self._terminated[tag]):
                    self.report(tag, RELEASE)
            elif held.cancellation and receiver.policies.by_queue[held.queue].is_limited:
                pid = self.pool.terminate_task(tag)
                if pid is not None:
                    self._terminated[tag] = pid

    def close(self) -> None:
        if self._pid != os.getpid():  # A forked child must leave its parent's tasks alone.
            return
        self.stop_reading()
        self.release_all()
        deadline = time.monotonic() + _CLOSING_TIME
        for receiver, reader in self._receivers.items():
            reader.join(max(0, deadline - time.monotonic()))
            receiver.finish(deadline)
        if self._stray_steps:
            self._stray_steps.thread.join(max(0, deadline - time.monotonic()))
