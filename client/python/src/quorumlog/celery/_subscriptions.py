"""A channel's queues of commands, replies and events. They exist only in this process."""

import contextlib
import re
from collections.abc import Callable
from typing import Any

from kombu.utils import json

from .._connection.link import Link
from .._values.errors import JobsError
from .._values.log import log
from .._values.reasons import describe
from ._listener import Listener
from ._options import Options, is_command


class Subscriptions:
    def __init__(self, channel: Any, link: Link, options: Options) -> None:
        self._channel = channel
        self._link = link
        self._options = options
        self._listeners: dict[str, Listener] = {}
        self._consumers: dict[str, tuple[str, Callable[[Any], object]]] = {}  # Each tag's queue and callback.

    def __contains__(self, queue: str) -> bool:
        return queue in self._listeners

    def bind(self, queue: str, exchange: str, routing_key: str) -> None:
        """The queue gets all later messages. Celery binds the one for replies before it asks, and again afterward."""
        if queue in self._listeners:
            return
        _, pattern, _ = self._channel.typeof(exchange).prepare_bind(queue, exchange, routing_key, None)
        listener = Listener(self._link, self._options, exchange, pattern or re.escape(routing_key))
        if is_command(exchange):
            # A worker must start without remote control too. The listener tries again, and logs the cause.
            with contextlib.suppress(JobsError):
                listener.skip_to_end()
        else:
            self._link.retry(listener.skip_to_end)
        self._listeners[queue] = listener

    def consume(self, queue: str, tag: str, callback: Callable[[Any], object]) -> None:
        self._consumers[tag] = queue, callback
        self._listeners[queue].start(self._channel.connection.wake)

    def cancel(self, tag: str) -> None:
        if tag in self._consumers:
            queue, _ = self._consumers.pop(tag)
            self._listeners.pop(queue).stop()

    def close(self) -> None:
        for tag in list(self._consumers):
            self.cancel(tag)

    def has_message(self) -> bool:
        return any(listener.arrived for listener in self._listeners.values())

    def receive(self) -> bool:
        """Passes one message to Celery, and returns whether there was one."""
        for queue, callback in self._consumers.values():
            arrived = self._listeners[queue].arrived
            while arrived:
                try:
                    message = self._channel.Message(json.loads(arrived.popleft()), channel=self._channel)
                except Exception as error:
                    reason = describe(error)
                    log.warning("a message for %r is skipped, because it is not one of Celery's: %s", queue, reason)
                    continue
                callback(message)
                return True
        return False
