"""Adapts each Celery worker that uses this transport, whether the celery command or a program starts it."""

import functools
from collections.abc import Callable
from typing import Any, NoReturn

from celery import bootsteps
from celery.backends.rpc import RPCBackend
from celery.worker import state
from celery.worker.consumer import Consumer, Mingle
from celery.worker.request import Request

from .._values.errors import JobsError
from .._values.log import log
from .._values.reasons import describe
from . import _backports, _versions
from ._calls import caller, shutdown
from ._channel import UNSUPPORTED
from ._pool import Pool
from ._task_run import TaskRun
from ._transport import Transport


def install() -> None:
    # A consumer imports its transport before it reads this list.
    Consumer.Blueprint.default_steps.append(f"{__name__}:Quorumlog")
    # With this step, a new worker learns from the others which tasks are revoked.
    Mingle.compatible_transports.add(Transport.driver_type)


def _refuse(reason: str) -> NoReturn:
    log.critical("%s", reason)
    raise SystemExit(1)


class Quorumlog(bootsteps.StartStopStep):  # type: ignore[misc]
    def include_if(self, consumer: Any) -> bool:
        return issubclass(consumer.conninfo.get_transport_cls(), Transport)

    def create(self, consumer: Any) -> None:
        if reason := _versions.too_old():
            _refuse(reason)
        if isinstance(consumer.app.backend, RPCBackend):
            _refuse(UNSUPPORTED)
        shutdown.reset()
        self._consumer = consumer
        self._pool = Pool(consumer)
        try:
            _versions.require_hooks(consumer)
            self._replace_hooks(consumer)
        except AttributeError as error:
            _refuse(_versions.lacks(error))

    def _replace_hooks(self, consumer: Any) -> None:
        # Celery defers acknowledgments to its loop, which a solo task or a shutdown stops. Ours are thread-safe.
        consumer.call_soon = lambda call, *arguments, **options: call(*arguments, **options)
        consumer.call_soon_ack = consumer.call_soon  # Versions after 5.6.3 acknowledge through this one.
        consumer.connect = functools.partial(self._connect, consumer.connect)
        consumer.pool.apply_async = functools.partial(self._submit, consumer.pool.apply_async)
        consumer.timer.call_at = functools.partial(self._call_at, consumer.timer.call_at)
        _backports.wrap_cold_shutdown(consumer, self._pool.cancel_tasks)
        mingle = consumer.blueprint[Mingle.name]
        mingle.sync = functools.partial(self._mingle, mingle.sync)

    def close(self, consumer: Any) -> None:
        shutdown.begin()

    def _connect(self, connect: Callable[[], Any]) -> Any:
        caller.set("worker")
        connection = connect()
        if self._consumer.app.conf.worker_enable_remote_control:
            self._require_commands(connection.transport)
        deliveries = connection.default_channel.deliveries
        deliveries.pool = self._pool
        deliveries.marks_redeliveries = self._consumer.app.conf.worker_deduplicate_successful_tasks
        return connection

    def _require_commands(self, transport: Any) -> None:
        """A worker that can't read commands would run the tasks that are revoked."""
        stream = transport.options.broadcast_stream(self._consumer.app.control.mailbox.exchange.name)
        try:
            transport.link.ask("XLEN", stream)
        except JobsError as error:
            if error.kind == "forbidden":
                remedy = "grant them, or set worker_enable_remote_control = False, with which revoke has no effect"
                _refuse(f"{transport.options.missing_rights()}; {remedy}")

    def _call_at(self, call_at: Callable[..., Any], eta: Any, fun: Any, args: Any = (), *more: Any, **rest: Any) -> Any:
        """A task has waited for its ETA in the cluster. In the timer, it would take no slot, so tasks would pile up."""
        if fun == self._consumer._limit_post_eta:
            return fun(*args)
        if fun == self._consumer.apply_eta_task:
            state.task_reserved(*args)
            for callback in self._consumer.on_task_message:  # The autoscaler is one of them.
                callback(*args)
            return fun(*args)
        return call_at(eta, fun, args, *more, **rest)

    def _submit(self, apply_async: Callable[..., Any], target: Any, *arguments: Any, **options: Any) -> Any:
        request = getattr(options.get("accept_callback"), "__self__", None)
        if not isinstance(request, Request):  # An extension can use the pool in its own way.
            return apply_async(target, *arguments, **options)
        return TaskRun(request, self._pool, options).submit(apply_async, target, *arguments)

    def _mingle(self, sync: Callable[[Any], None], consumer: Any) -> None:
        try:
            sync(consumer)
        except Exception as error:  # Another application may reply in a format that this one refuses.
            if isinstance(error.__cause__, JobsError) and error.__cause__.kind == "forbidden":
                consumer.connection.transport.options.warn_of_missing_rights()
            else:
                log.warning("this worker starts without knowing which tasks are revoked: %s", describe(error))
