"""A transport with which Celery uses quorumlog as its broker.

    app.conf.broker_transport = "quorumlog.celery:Transport"
    app.conf.broker_transport_options = {"servers": "10.0.0.1:6500,10.0.0.2:6500,10.0.0.3:6500"}

The options are the arguments of `Jobs`. The option "queues" maps a queue's name to the arguments of `Jobs.declare`.
"""

import contextlib
import os
import socket
import threading
import time
import uuid
import warnings
from collections import deque
from collections.abc import Iterator
from datetime import datetime, timezone
from typing import Any

from celery import signals
from celery.backends.rpc import RPCBackend
from celery.worker import state
from kombu.exceptions import OperationalError
from kombu.transport import virtual
from kombu.utils import json

from .._errors import JobsError, SendError, is_retriable
from .._fields import as_map, scheduled_stream
from .._held_job import HeldJob
from .._job import Job
from .._jobs import Jobs
from .._ledger import Ledger
from .._link import log
from .._queue import Queue
from .._receiver import Receiver, spawn
from .._report import COMPLETE, RELEASE, Report

__all__ = ["Transport"]

_CONNECTION_OPTIONS = ("servers", "user", "password", "tls_ca", "tls_cert", "tls_key", "timeout")
_UNSUPPORTED = "quorumlog has no broadcasts or temporary queues, so remote control, events and rpc:// do not work"
_UNLIMITED_PREFETCH = 1000
_POLL = 0.01
_CANCELLATION_CHECK = 0.1


@contextlib.contextmanager
def _celery_errors() -> Iterator[None]:
    """Celery repeats a call after a ConnectionError, which must not happen if it may have added a task."""
    try:
        yield
    except JobsError as error:
        may_have_added = isinstance(error, SendError) and error.uncertain > 0
        if is_retriable(error) and not may_have_added:
            raise ConnectionError(str(error)) from error
        raise OperationalError(str(error)) from error


def _end_run(ledger: Ledger, held: HeldJob, report: Report) -> None:
    if held.cancellation == "lost" and report != COMPLETE:
        log.warning("the canceled task of %s has ended, and the job is no longer this worker's", held)
        ledger.end_run(held, None)
        return
    if held.cancellation:
        log.warning("the canceled task of %s has ended, and the worker will %s the job", held, report.kind)
    ledger.end_run(held, report)


class _Worker:
    """This process's Celery worker, if the celery command has started one on this transport."""

    concurrency: int | None = None
    has_threads = False
    instance: Any = None

    @classmethod
    def adapt(cls, instance: Any, **details: Any) -> None:
        if not isinstance(instance.consumer.conninfo.transport, Transport):
            return
        if isinstance(instance.app.backend, RPCBackend):
            log.critical(_UNSUPPORTED)
            raise SystemExit(1)  # Celery would only log an Exception.
        cls.instance = instance
        cls.concurrency = instance.max_concurrency or instance.concurrency
        cls.has_threads = not instance.pool_cls.uses_semaphore
        # Celery defers acknowledgments to its loop, which a solo task or a shutdown stops. Ours are thread-safe.
        instance.consumer.call_soon = lambda call, *arguments, **options: call(*arguments, **options)

    @classmethod
    def can_start_task(cls) -> bool:
        """Prefetched tasks wait in the channel, because a pool would also run those that are lost or given back."""
        if cls.concurrency is None:
            return True
        is_stopping = state.should_stop is not None or state.should_terminate is not None
        return not is_stopping and len(state.reserved_requests) < cls.concurrency

    @classmethod
    def terminate_task(cls, tag: str) -> int | None:
        """Sends SIGTERM to the task's process, and returns its ID. Only the prefork pool has such processes."""
        if cls.instance is None or cls.has_threads:
            return None
        for request in tuple(state.active_requests):
            if request.message.delivery_tag == tag:
                request.cancel(cls.instance.pool, emit_retry=False)
                return int(request.worker_pid)
        return None

    @classmethod
    def has_process(cls, pid: int) -> bool:
        return pid in cls.instance.pool.info["processes"]


signals.celeryd_after_setup.connect(_Worker.adapt, weak=False)


class Channel(virtual.Channel):  # type: ignore[misc]
    do_restore = False  # Closing gives tasks back, instead of publishing them again.

    def __init__(self, connection: "Transport", **options: Any) -> None:
        super().__init__(connection, **options)
        self._pid = os.getpid()
        # With their reading threads. If the queues change, the earlier receivers still renew their tasks.
        self._receivers: dict[Receiver, threading.Thread] = {}
        self._current: Receiver | None = None
        self._arrived: deque[tuple[Ledger, HeldJob]] = deque()
        self._unacknowledged: dict[str, tuple[Ledger, HeldJob]] = {}
        self._terminated: dict[str, int] = {}  # The processes of the tasks that were told to stop, by delivery tag.

    def queue_declare(self, queue: str | None = None, passive: bool = False, **options: Any) -> Any:
        if not queue or options.get("auto_delete") or options.get("exclusive"):
            raise OperationalError(_UNSUPPORTED)
        with _celery_errors():
            return super().queue_declare(queue, passive, **options)

    def _new_queue(self, queue: str, **options: Any) -> None:
        self.connection.declared(queue)

    def _size(self, queue: str) -> int:
        with contextlib.suppress(JobsError):  # A producer may lack the right to read.
            groups = self.connection.jobs._link.call("XINFO", "GROUPS", queue)
            return max((int(as_map(group)["lag"]) for group in groups), default=0)
        return 0

    def basic_publish(self, message: dict[str, Any], exchange: str, routing_key: str, **options: Any) -> Any:
        if exchange and self.typeof(exchange).type == "fanout":
            raise OperationalError(_UNSUPPORTED)
        # Events have no queue, and are dropped.
        if exchange and self.typeof(exchange).type != "topic" or "task" in message["headers"]:
            self._require_route(exchange, routing_key)
        if message["properties"].get("priority"):
            warnings.warn("quorumlog ignores a task's priority; give urgent tasks a queue of their own", stacklevel=1)
        with _celery_errors():
            return super().basic_publish(message, exchange, routing_key, **options)

    def _require_route(self, exchange: str, routing_key: str) -> None:
        if not any(self._lookup(exchange, routing_key)):
            raise OperationalError(f"no queue is bound to exchange {exchange!r} with the key {routing_key!r}")

    def _put(self, queue: str, message: dict[str, Any], **options: Any) -> None:
        target: Queue = self.connection.declared(queue)
        fields = {"data": json.dumps(message)}
        eta = message["headers"].get("eta")
        if eta:
            due = datetime.fromisoformat(eta.replace("Z", "+00:00"))
            target.send_at(due if due.tzinfo else due.replace(tzinfo=timezone.utc), fields)
        else:
            target.send(fields)

    def _purge(self, queue: str) -> int:
        """Works like the CLI's queue purge, and also drops the scheduled tasks."""
        target: Queue = self.connection.declared(queue)
        ask = target._link.ask
        group = target._link.retry(lambda: target._setup.policy(queue, target._group)).group
        before = as_map(ask("XINFO", "WAITING", queue, group, "FULL"))
        ask("XGROUP", "PAUSE", queue, group)
        try:
            scheduled = ask("XTRIM", scheduled_stream(queue), "MAXLEN", 0)
            added = as_map(ask("XINFO", "STREAM", queue))["entries-added"]
            ask("XGROUP", "SETID", queue, group, "$", "ENTRIESREAD", added)
            while True:
                page = ask("XINFO", "PENDING", queue, group, "-", 1000, "ready", "delayed", "retrying")
                if not page:
                    break
                ask("XACK", queue, group, *(row[0] for row in page))
        finally:
            if not before["paused-since"]:
                ask("XGROUP", "RESUME", queue, group)
        return int(scheduled + before["ready"] + before["retrying"])

    def basic_consume(self, queue: str, no_ack: bool, *arguments: Any, **options: Any) -> Any:
        if no_ack:
            raise OperationalError("quorumlog needs acknowledgments, so no_ack is not supported")
        self._stop_reading()
        return super().basic_consume(queue, no_ack, *arguments, **options)

    def basic_cancel(self, consumer_tag: str) -> None:
        super().basic_cancel(consumer_tag)
        self._stop_reading()

    def _stop_reading(self) -> None:
        if self._current and self._pid == os.getpid():
            self._current.ledger.close()
            self._current = None
            while self._arrived:
                ledger, held = self._arrived.popleft()
                _end_run(ledger, held, RELEASE)

    def has_task(self) -> bool:
        """Starts reading if necessary, and raises the error that has ended it."""
        if not self._active_queues:
            return False
        if self._current is None:
            self._current = self._start_reading()
        receiver = self._current
        receiver.ledger.slots = self._slots()
        if receiver.failure is not None:
            raise OperationalError(str(receiver.failure)) from receiver.failure
        return bool(self._arrived) and _Worker.can_start_task()

    def terminate_canceled_tasks(self) -> None:
        """Under a limit, a task must not run on while another worker may have its job."""
        for tag, (_, held) in self._unacknowledged.copy().items():
            if tag in self._terminated:
                if not _Worker.has_process(self._terminated[tag]):
                    self._report(tag, RELEASE)
            elif held.cancellation and self._is_limited(held.queue):
                pid = _Worker.terminate_task(tag)
                if pid is not None:
                    self._terminated[tag] = pid

    def _is_limited(self, queue: str) -> bool:
        policies = [receiver.policies.by_queue.get(queue) for receiver in self._receivers]
        return any(policy.is_limited for policy in policies if policy)

    def _slots(self) -> int:
        return self.qos.prefetch_count or _UNLIMITED_PREFETCH

    def receive(self) -> bool:
        """Passes one task to Celery, and returns whether there was one."""
        if not self.has_task():
            return False
        ledger, held = self._arrived.popleft()
        if held.cancellation:
            _end_run(ledger, held, RELEASE)
            return False
        try:
            message = json.loads(held.fields["data"])
            tag = uuid.uuid4().hex
            message["properties"]["delivery_tag"] = tag
            # Celery would raise its prefetch for each task with an ETA, and take all that are due.
            message.get("headers", {}).pop("eta", None)
            self.Message(message, channel=self)
        except Exception as error:
            log.warning("%s is no Celery task, and becomes a dead letter: %r", held, error)
            ledger.end_run(held, Report("reject", reason=f"it is no Celery task: {error!r}"))
            return False
        self._unacknowledged[tag] = ledger, held
        try:
            self.connection._deliver(message, held.queue)
        except Exception as error:  # If it ended the worker, it would be given back and end the next one too.
            log.exception("Celery cannot handle %s, so it becomes a dead letter", held)
            self._report(tag, Report("reject", reason=f"Celery cannot handle it: {error!r}"))
        return True

    def _start_reading(self) -> Receiver:
        def start(held: HeldJob) -> Job:
            self._arrived.append((ledger, held))
            self.connection.wake()
            return Job(held.queue, held.id, held.fields, lambda: 0)

        ledger = Ledger(self._slots(), start)
        rotates = self.connection.client.transport_options.get("queue_order_strategy") != "priority"
        receiver = Receiver([self.connection.declared(name) for name in self._active_queues], ledger, rotates)
        receiver.start()
        self._receivers[receiver] = spawn(
            "reader", lambda: receiver.repeat(receiver.fetcher.step, lambda: ledger.is_closing)
        )
        return receiver

    def basic_ack(self, delivery_tag: str, multiple: bool = False) -> None:
        self._report(delivery_tag, COMPLETE)

    def basic_reject(self, delivery_tag: str, requeue: bool = False) -> None:
        reason = "Celery has rejected the task"
        if requeue:
            # This uses an attempt, so a task that kills its process ends as a dead letter.
            self._report(delivery_tag, Report("fail", 0, reason))
        else:
            self._report(delivery_tag, Report("reject", reason=reason))

    def basic_recover(self, requeue: bool = False) -> None:
        for tag in list(self._unacknowledged):
            self._report(tag, RELEASE)

    def _report(self, tag: str, report: Report) -> None:
        if tag in self._terminated:
            # Celery also acknowledges a task that has failed, and this one may have failed only for the signal.
            del self._terminated[tag]
            report = RELEASE
        found = self._unacknowledged.pop(tag, None)
        if found:
            ledger, held = found
            self.qos.ack(tag)
            _end_run(ledger, held, report)

    def close(self) -> None:
        # A forked child must leave its parent's tasks alone.
        if not self.closed and self._pid == os.getpid():
            self._stop_reading()
            self.basic_recover()
            deadline = time.monotonic() + 5
            for receiver, reader in self._receivers.items():
                reader.join(max(0, deadline - time.monotonic()))
                receiver.finish(deadline)
        super().close()


class Transport(virtual.Transport):  # type: ignore[misc]
    Channel = Channel
    driver_type = driver_name = "quorumlog"
    connection_errors = (*virtual.Transport.connection_errors, ConnectionError)
    # Without its event loop, Celery uses a prefork pool that hangs after an idle child is killed.
    implements = virtual.Transport.implements.extend(asynchronous=True)

    def __init__(self, client: Any, **options: Any) -> None:
        super().__init__(client, **options)
        given = client.transport_options
        self.jobs = Jobs(**{name: given[name] for name in _CONNECTION_OPTIONS if name in given})
        self._options_by_queue = given.get("queues", {})
        self._declared: dict[str, Queue] = {}
        self._waker: socket.socket | None = None
        self._registrations = contextlib.ExitStack()

    def declared(self, name: str) -> Queue:
        if name not in self._declared:
            self._declared[name] = self.jobs.declare(name, **self._options_by_queue.get(name, {}))
        return self._declared[name]

    def register_with_event_loop(self, connection: Any, loop: Any) -> None:
        def on_tick() -> None:
            if any(channel.has_task() for channel in self.channels):
                self.wake()

        def on_readable() -> None:
            woken.recv(4096)
            self._receive()

        woken, waker = (self._registrations.enter_context(end) for end in socket.socketpair())
        waker.setblocking(False)
        self._waker = waker
        loop.add_reader(woken, on_readable)
        loop.on_tick.add(on_tick)
        self._registrations.callback(loop.remove, woken)
        self._registrations.callback(loop.on_tick.discard, on_tick)
        self._registrations.callback(loop.call_repeatedly(_CANCELLATION_CHECK, self._terminate_canceled_tasks).cancel)
        if _Worker.has_threads:  # The end of a thread's task does not wake the loop.
            self._registrations.callback(loop.call_repeatedly(_POLL, lambda: None).cancel)

    def _terminate_canceled_tasks(self) -> None:
        for channel in self.channels:
            channel.terminate_canceled_tasks()

    def wake(self) -> None:
        if self._waker:
            with contextlib.suppress(OSError):  # It is full or closed.
                self._waker.send(b"!")

    def _receive(self) -> bool:
        return any([channel.receive() for channel in self.channels])

    def drain_events(self, connection: Any, timeout: float | None = None) -> None:
        """For workers without an event loop. It may time out early, so that they can send their acknowledgments."""
        while not self._receive():
            time.sleep(_POLL)
            if timeout is not None:
                raise TimeoutError

    def close_connection(self, connection: Any) -> None:
        super().close_connection(connection)
        self._registrations.close()
        self.jobs._link._drop_idle()  # kombu may connect this transport again.
