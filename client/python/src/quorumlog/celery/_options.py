"""Reads the transport's options, and maps Celery's names to those of streams."""

from collections.abc import Iterable
from typing import Any

from celery import _state

from .._client.jobs import Jobs
from .._values.fields import seconds
from .._values.log import log
from .._worker.queue_order import QueueOrder
from ._priorities import LOWER_FIRST, StepOrder, parse_steps
from ._url import not_apart, parse_url, refuse_exposed_password, refuse_foreign_url

_CONNECTION_OPTIONS = ("servers", "user", "password", "tls_ca", "tls_cert", "tls_key", "timeout")
_LIMITS = ("rate", "max_in_flight", "order_by")
_VISIBILITY_TIMEOUT = 3600  # As on Redis.
_PREFIXES_OF_OTHER_BROKERS = ("global_keyprefix", "queue_name_prefix")
# The attributes of kombu's connection that have no effect here, with Celery's settings for them and the remedies.
_UNSUPPORTED = {
    "ssl": ("broker_use_ssl", "use rediss:// in the broker URL, with the options tls_ca, tls_cert and tls_key"),
    "userid": ("broker_user", "put the user into the broker URL"),
    "password": ("broker_password", "put the password into the broker URL"),
    "port": ("broker_port", "put the port into the broker URL"),
}

_warnings: dict[str, object] = {}  # Each has a token of the call that logs it.


def warn_once(message: str) -> None:
    """A process has many transports, and each of them would repeat the warning."""
    token = object()
    if _warnings.setdefault(message, token) is token:  # A lock could stay held in a forked child.
        log.warning("%s", message)


def _refuse_unsupported_settings(connection: Any) -> None:
    """Ignoring a setting that keeps applications apart or private would expose their tasks or their password."""
    for name in _PREFIXES_OF_OTHER_BROKERS:
        if connection.transport_options.get(name):
            raise ValueError(not_apart(f'the transport option "{name}"'))
    if connection.virtual_host not in (None, "", "/", "0"):
        raise ValueError(not_apart("the setting broker_vhost"))
    for attribute, (setting, remedy) in _UNSUPPORTED.items():
        if getattr(connection, attribute):
            raise ValueError(f"quorumlog does not support the setting {setting}; remove it, and {remedy}")


def _without_unset(options: dict[str, Any]) -> dict[str, Any]:
    """An empty connection option counts as unset, as it does in Jobs."""
    unset = [name for name in _CONNECTION_OPTIONS if options.get(name) in (None, "", [])]
    return {name: value for name, value in options.items() if name not in unset}


def _with_url(connection: Any) -> dict[str, Any]:
    """No option overrides the URL, because a command such as `celery -b URL purge` must act on what it names."""
    given = _without_unset(connection.transport_options)
    if not connection.uri_prefix:
        refuse_foreign_url(connection)
        return given
    refuse_exposed_password(connection)
    from_url = _without_unset(parse_url(connection))
    for name, value in from_url.items():
        if given.get(name, value) != value:
            raise ValueError(
                f'the broker URL and broker_transport_options both set "{name}"; remove it from the options, '
                "and set it only in the URL"
            )
    return from_url | given


def is_control(name: str) -> bool:
    """Returns whether an exchange or a queue is for commands or their replies."""
    return name.endswith(".pidbox")


def is_reply(exchange: str) -> bool:
    return is_control(exchange) and exchange.startswith("reply.")


def is_command(exchange: str) -> bool:
    return is_control(exchange) and not is_reply(exchange)


class Options:
    def __init__(self, connection: Any) -> None:
        _refuse_unsupported_settings(connection)
        given = self.given = _with_url(connection)
        self.by_queue: dict[str, dict[str, Any]] = given.get("queues", {})
        self._rotates = given.get("queue_order_strategy") != "priority"
        self._priorities = given.get("priorities")
        self._steps = parse_steps(self._priorities, given.get("priority_steps"))
        self.prefix: str = given.get("prefix", "")
        if not isinstance(self.prefix, str):
            raise ValueError(f'the transport option "prefix" must be text, such as "shop:", not {self.prefix!r}')
        self._visibility_timeout = seconds(given.get("visibility_timeout") or _VISIBILITY_TIMEOUT)
        # kombu does not tell a transport which application it serves.
        settings = [app.conf for app in list(_state._get_active_apps()) if app.configured]
        self._control_exchanges = {
            f"{kind}{each.control_exchange}.pidbox" for each in settings for kind in ("", "reply.")
        }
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

    def blocking_timeout(self, queue: str) -> float:
        """Returns the least timeout of a queue whose tasks can block its renewals."""
        arguments = self.by_queue.get(queue, {})
        if arguments.get("timeout") is not None:
            return seconds(arguments["timeout"])
        if arguments.get("backoff") is not None:  # No queue can have a backoff below its timeout.
            raise ValueError(
                f'outside the prefork pool, the queue {queue!r} needs a "timeout" beside its "backoff" in the option '
                '"queues"; set it to more than the seconds for which a task can block its process'
            )
        return self._visibility_timeout

    def is_raised_timeout(self, queue: str, timeout: float) -> bool:
        """Returns whether a queue has its timeout because of such tasks, and not by the application's choice."""
        return timeout >= self._visibility_timeout and self.by_queue.get(queue, {}).get("timeout") is None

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

    def missing_rights(self) -> str:
        # Without a prefix, a pattern would also match the streams of all other applications.
        exchanges = ["*"] if self.prefix else sorted(self._control_exchanges | self._event_exchanges)
        streams = ", ".join(map(self.broadcast_stream, exchanges))
        return f"remote control and events do not work without the rights read, add and trim on {streams}"

    def warn_of_missing_rights(self) -> None:
        warn_once(self.missing_rights())
