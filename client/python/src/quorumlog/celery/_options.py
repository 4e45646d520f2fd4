"""Reads the transport's options, and maps Celery's names to those of streams."""

from collections.abc import Iterable
from typing import Any

from celery import _state

from .._client.jobs import Jobs
from .._values.log import log
from .._worker.queue_order import QueueOrder
from ._priorities import LOWER_FIRST, StepOrder, parse_steps
from ._url import parse_url, refuse_exposed_password

_CONNECTION_OPTIONS = ("servers", "user", "password", "tls_ca", "tls_cert", "tls_key", "timeout")
_LIMITS = ("rate", "max_in_flight", "order_by")
_MAX_WARNINGS = 100

_warnings: dict[str, object] = {}  # Each has a token of the call that logs it.


def warn_once(message: str) -> None:
    """A process has many transports, and each of them would repeat the warning."""
    if message not in _warnings and len(_warnings) >= _MAX_WARNINGS:
        _warnings.clear()
    token = object()
    if _warnings.setdefault(message, token) is token:  # A lock could stay held in a forked child.
        log.warning("%s", message)


def _warn_of_ignored(setting: str) -> None:
    warn_once(
        f"quorumlog ignores {setting}, so applications with the same queue names take each other's tasks; "
        'set the transport option "prefix", which may be empty if the cluster serves only this application'
    )


def _warn_of_memory_url(settings: Any) -> None:
    if "memory://" in str(settings.broker_write_url):
        warn_once(
            "quorumlog ignores the broker URL memory://, so real tasks are sent to the cluster; "
            "to keep them in memory, as in tests, remove the setting broker_transport"
        )


def _options_and_database(connection: Any) -> tuple[dict[str, Any], str | None]:
    given = connection.transport_options
    if not connection.uri_prefix:  # The URL is that of another broker.
        return given, connection.virtual_host
    refuse_exposed_password(connection)
    if given.get("servers"):  # The URL's login may be for another cluster.
        warn_once(
            "quorumlog ignores the servers, login, TLS, prefix and priorities of the broker URL, because the transport "
            'option "servers" is set; remove that option to use them'
        )
        return given, connection.virtual_host
    from_url, database = parse_url(connection)
    # An empty connection option counts as unset, as it does in Jobs.
    unset = [name for name in _CONNECTION_OPTIONS if given.get(name) in (None, "", [])]
    overrides = {name: value for name, value in given.items() if name not in unset}
    return from_url | overrides, database or connection.virtual_host


def is_control(name: str) -> bool:
    """Returns whether an exchange or a queue is for commands or their replies."""
    return name.endswith(".pidbox")


def is_reply(exchange: str) -> bool:
    return is_control(exchange) and exchange.startswith("reply.")


def is_command(exchange: str) -> bool:
    return is_control(exchange) and not is_reply(exchange)


class Options:
    def __init__(self, connection: Any) -> None:
        given, database = _options_and_database(connection)
        self.given = dict(given)
        self.by_queue: dict[str, dict[str, Any]] = given.get("queues", {})
        self._rotates = given.get("queue_order_strategy") != "priority"
        self._priorities = given.get("priorities")
        self._steps = parse_steps(self._priorities, given.get("priority_steps"))
        self.prefix: str = given.get("prefix", "")
        if not isinstance(self.prefix, str):
            raise ValueError(f'the transport option "prefix" must be text, such as "shop:", not {self.prefix!r}')
        if "prefix" not in given:
            if given.get("global_keyprefix"):
                _warn_of_ignored("global_keyprefix")
            if database not in (None, "", "/", "0"):
                _warn_of_ignored(f"the database number or virtual host {database!r} of broker_url")
        # kombu does not tell a transport which application it serves.
        settings = [app.conf for app in list(_state._get_active_apps()) if app.configured]
        for each in settings:
            if not connection.uri_prefix and each.broker_transport == connection.transport_cls:
                _warn_of_memory_url(each)
        self._event_exchanges = {each.event_exchange for each in settings}
        self._event_queue_prefixes = tuple(f"{each.event_queue_prefix}." for each in settings)

    def new_client(self) -> Jobs:
        return Jobs(**{name: self.given[name] for name in _CONNECTION_OPTIONS if name in self.given})

    def streams(self, queue: str) -> dict[int, str]:
        """Returns the streams of a queue by rising step."""
        name = self.prefix + queue
        steps = [0] if self.why_priorities_are_ignored(queue) else self._steps
        return {step: f"{name}:priority-{step}" if step else name for step in steps}

    def why_priorities_are_ignored(self, queue: str) -> str | None:
        if self._priorities is None:
            return 'set the transport option "priorities", or give urgent tasks a queue of their own'
        for limit in _LIMITS:
            if self.by_queue.get(queue, {}).get(limit) is not None:
                return (
                    f"the queue {queue!r} has {limit}, which can't cover several priorities, "
                    "so give urgent tasks a queue of their own"
                )
        return None

    def read_order(self, queues: Iterable[str]) -> QueueOrder:
        streams = {queue: self.streams(queue) for queue in queues}
        if self._priorities is None:
            return QueueOrder([steps[0] for steps in streams.values()], self._rotates)
        return StepOrder(streams, self._priorities == LOWER_FIRST, self._rotates)

    def is_broadcast(self, exchange: str) -> bool:
        return is_control(exchange) or exchange in self._event_exchanges

    def is_broadcast_queue(self, queue: str) -> bool:
        return is_control(queue) or queue.startswith(self._event_queue_prefixes)

    def broadcast_stream(self, exchange: str) -> str:
        """The name starts unlike a queue's, so that a right on the queues does not allow stopping the workers."""
        return f"quorumlog-control:{self.prefix}{exchange}"

    def warn_of_missing_rights(self) -> None:
        streams = self.broadcast_stream("*")
        warn_once(f"remote control and events do not work without the rights read, add and trim on {streams}")
