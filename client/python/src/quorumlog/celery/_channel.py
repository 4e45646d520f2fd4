"""Maps kombu's AMQP calls to the queues of tasks, and to the streams of commands, replies and events."""

from typing import Any

from kombu.exceptions import OperationalError
from kombu.transport import virtual
from kombu.utils import json

from .._values.errors import JobsError
from .._worker.report import COMPLETE, Report
from ._bindings import Binding, Bindings
from ._calls import celery_errors
from ._deliveries import Deliveries
from ._options import Options, is_command
from ._passwords import mask_message
from ._queues import Queues
from ._subscriptions import Subscriptions

UNSUPPORTED = "quorumlog has no temporary queues for tasks or results, so broadcast queues and rpc:// do not work"


class Channel(virtual.Channel):  # type: ignore[misc]
    do_restore = False  # Closing gives tasks back, instead of publishing them again.

    def __init__(self, connection: Any, **options: Any) -> None:
        super().__init__(connection, **options)
        self._options: Options = connection.options
        self._queues: Queues = connection.queues
        self._bindings: Bindings = connection.bindings
        self.deliveries = Deliveries(self)
        self.subscriptions = Subscriptions(self, connection.link, self._options)

    # Queues.

    def queue_declare(self, queue: str | None = None, passive: bool = False, **options: Any) -> Any:
        if queue and self._options.is_broadcast_queue(queue):
            return virtual.base.queue_declare_ok_t(queue, 0, 0)
        if not queue or options.get("auto_delete") or options.get("exclusive"):
            raise OperationalError(UNSUPPORTED)
        with celery_errors(sends_task=True):
            return super().queue_declare(queue, passive, **options)

    def queue_bind(self, queue: str, exchange: str = "", routing_key: str = "", *more: Any, **options: Any) -> None:
        if exchange and self._options.is_broadcast(exchange):
            with celery_errors():
                self.subscriptions.bind(queue, exchange, routing_key)
        else:
            super().queue_bind(queue, exchange, routing_key, *more, **options)

    def after_reply_message_received(self, queue: str) -> None:
        # With control_queue_durable, kombu would not bind the queue again before its next request.
        self.connection.client.declared_entities.clear()

    def _new_queue(self, queue: str, **options: Any) -> None:
        self._queues.declared(queue)

    def _size(self, queue: str) -> int:
        return self._queues.size(queue)

    def _purge(self, queue: str) -> int:
        return self._queues.purge(queue)

    # Sending.

    def basic_publish(self, message: dict[str, Any], exchange: str, routing_key: str, **options: Any) -> None:
        if exchange and self._options.is_broadcast(exchange) and "task" not in message["headers"]:
            self._broadcast(message, exchange, routing_key)
            return
        kind = self.typeof(exchange).type
        if kind == "fanout":
            raise OperationalError(UNSUPPORTED)
        needs_route = "task" in message["headers"] or (exchange and kind != "topic")
        with celery_errors(sends_task=True):
            queues = self._route(exchange, routing_key)
            if needs_route and not any(queues):
                raise JobsError(f"no queue is bound to exchange {exchange!r} with the key {routing_key!r}")
            self._inplace_augment_message(message, exchange, routing_key)
            for queue in queues:
                self._queues.send(queue, message)

    def _route(self, exchange: str, routing_key: str) -> list[str]:
        """The sender's own queues always count. A stored binding must not create its deleted queue again."""
        own = set(self._lookup(exchange, routing_key))
        stored = self._bindings.of(exchange) if exchange else []
        others = {binding.queue for binding in stored if binding.matches(routing_key)} - own
        return sorted(own.union(filter(self._queues.exists, others)))

    def _broadcast(self, message: dict[str, Any], exchange: str, routing_key: str) -> None:
        if not is_command(exchange):
            mask_message(message, self.connection.link._settings.password)
        self._inplace_augment_message(message, exchange, routing_key)
        with celery_errors():
            self.connection.broadcaster.send(exchange, routing_key or "", json.dumps(message))

    # Receiving.

    def basic_consume(self, queue: str, no_ack: bool, callback: Any, consumer_tag: str, **options: Any) -> None:
        if queue in self.subscriptions:
            self.subscriptions.consume(queue, consumer_tag, callback)
            return
        if no_ack:
            raise OperationalError("quorumlog needs acknowledgments, so no_ack is not supported")
        with celery_errors():
            self._store_bindings(queue)
            if self.deliveries.pool and not self.deliveries.pool.has_processes:
                self._queues.allow_blocking_tasks(queue)
        self.deliveries.stop_reading()
        super().basic_consume(queue, no_ack, callback, consumer_tag, **options)

    def _store_bindings(self, queue: str) -> None:
        for exchange, key, arguments in self.state.queue_bindings(queue):
            binding = Binding(*self.typeof(exchange).prepare_bind(queue, exchange, key, arguments))
            try:
                self._bindings.add(exchange, binding)
            except JobsError:
                # Celery makes up such a binding for a plain queue, and sends to it by name, so it needs no right.
                if not queue == exchange == key:
                    raise

    def basic_cancel(self, consumer_tag: str) -> None:
        if consumer_tag in self._consumers:
            super().basic_cancel(consumer_tag)
            self.deliveries.stop_reading()
        else:
            self.subscriptions.cancel(consumer_tag)

    def basic_ack(self, delivery_tag: str, multiple: bool = False) -> None:
        self.deliveries.report(delivery_tag, COMPLETE)

    def basic_reject(self, delivery_tag: str, requeue: bool = False) -> None:
        # Requeuing uses an attempt, so a task that kills its process ends as a dead letter.
        report = Report("fail" if requeue else "reject", reason="Celery has rejected the task")
        self.deliveries.report(delivery_tag, report)

    def basic_recover(self, requeue: bool = False) -> None:
        self.deliveries.release_all()

    def close(self) -> None:
        if not self.closed:
            self.subscriptions.close()
            self.deliveries.close()
        super().close()
