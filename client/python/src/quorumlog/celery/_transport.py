"""The connection that kombu opens. It passes what its channels receive to Celery's loop."""

import contextlib
import functools
import math
import socket
import sys
import threading
import time
import traceback
from typing import Any

from kombu import Connection
from kombu.exceptions import OperationalError
from kombu.transport import virtual

from .._values.errors import JobsError, is_retriable
from . import _versions
from ._bindings import Bindings
from ._broadcaster import Broadcaster
from ._calls import retry_through_outage
from ._channel import Channel
from ._options import Options, warn_once
from ._queues import Queues
from ._url import format_url

_CHECK_INTERVAL = 0.1  # A canceled task or a failed receiver does not wake the loop.


def _is_asked_to_connect() -> bool:
    """kombu also connects on first use, as in delay(), and only the call stack tells the difference.

    An error there would replace the transport's timeout with kombu's own retries.
    """
    callers = (frame for frame, _ in traceback.walk_stack(sys._getframe()))
    names = {frame.f_code.co_name for frame in callers if frame.f_globals.get("__name__") == Connection.__module__}
    return "ensure_connection" in names or "connect" in names


class Transport(virtual.Transport):  # type: ignore[misc]
    Channel = Channel
    can_parse_url = True  # kombu then passes any URL on unchanged, and calls as_uri.
    driver_type = driver_name = "quorumlog"
    connection_errors = (*virtual.Transport.connection_errors, ConnectionError)
    default_connection_params: dict[str, Any] = {}  # Otherwise, kombu warns of a missing broker_url.
    implements = virtual.Transport.implements.extend(
        # Without its event loop, Celery uses a prefork pool that hangs after an idle child is killed.
        asynchronous=True,
        exchange_type=frozenset(["direct", "topic", "fanout"]),
    )

    def __init__(self, client: Any, **options: Any) -> None:
        super().__init__(client, **options)
        if warning := _versions.untested():
            warn_once(warning)
        self.options = Options(client)
        self.jobs = self.options.new_client()
        self.link = self.jobs._link
        # The waiting must happen inside the producer, whose repeats add no task twice.
        self.link.retry = functools.partial(retry_through_outage, self.link.retry)  # type: ignore[method-assign]
        self.queues = Queues(self.jobs, self.options)
        self.bindings = Bindings(self.link, self.options.prefix)
        self.broadcaster = Broadcaster(self.link, self.options)
        self._woken = threading.Event()
        self._waker: socket.socket | None = None
        self._loop_thread: int | None = None
        self._registrations = contextlib.ExitStack()

    def as_uri(self, uri: str, include_password: bool = False, mask: str = "**") -> str:
        return format_url(self.link._settings, self.options.given, None if include_password else mask or "")

    def establish_connection(self) -> Any:
        if _is_asked_to_connect():
            try:
                self.link.call("LEVEL")
            except JobsError as error:
                kind = ConnectionError if is_retriable(error) else OperationalError
                raise kind(str(error)) from error
        return super().establish_connection()

    def register_with_event_loop(self, connection: Any, loop: Any) -> None:
        def on_tick() -> None:
            if any(channel.deliveries.has_task() or channel.subscriptions.has_message() for channel in self.channels):
                self._interrupt_poll()

        def on_readable() -> None:
            woken.recv(4096)
            self._receive()

        woken, waker = (self._registrations.enter_context(end) for end in socket.socketpair())
        waker.setblocking(False)
        self._waker = waker
        self._loop_thread = threading.get_ident()
        loop.add_reader(woken, on_readable)
        loop.on_tick.add(on_tick)
        self._registrations.callback(loop.remove, woken)
        self._registrations.callback(loop.on_tick.discard, on_tick)
        self._registrations.callback(loop.call_repeatedly(_CHECK_INTERVAL, self._terminate_canceled_tasks).cancel)

    def _terminate_canceled_tasks(self) -> None:
        for channel in self.channels:
            channel.deliveries.terminate_canceled_tasks()

    def wake(self) -> None:
        """Makes Celery's loop check the channels again."""
        if threading.get_ident() != self._loop_thread:
            self._woken.set()
            self._interrupt_poll()

    def _interrupt_poll(self) -> None:
        if self._waker:
            with contextlib.suppress(OSError):  # It is full or closed.
                self._waker.send(b"!")

    def _receive(self) -> bool:
        # Commands come first, because one may revoke the next task.
        if any(channel.subscriptions.receive() for channel in self.channels):
            return True
        return any([channel.deliveries.receive() for channel in self.channels])

    def drain_events(self, connection: Any, timeout: float | None = None) -> None:
        deadline = math.inf if timeout is None else time.monotonic() + timeout
        while not self._receive():
            remaining = deadline - time.monotonic()
            if remaining <= 0:
                raise TimeoutError
            self._woken.wait(min(remaining, _CHECK_INTERVAL))
            self._woken.clear()

    def close_connection(self, connection: Any) -> None:
        super().close_connection(connection)
        self._registrations.close()
        self.broadcaster.flush()
        self.link._drop_idle()  # kombu may connect this transport again.
