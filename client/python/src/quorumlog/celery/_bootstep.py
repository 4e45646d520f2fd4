"""Adapts each Celery worker that uses this transport, whether the celery command or a program starts it."""

import functools
from collections.abc import Callable
from typing import Any

from celery import bootsteps
from celery.backends.rpc import RPCBackend
from celery.worker.consumer import Consumer, Mingle
from celery.worker.request import Request

from .._connection.link import log
from .._errors import JobsError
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


class Quorumlog(bootsteps.StartStopStep):  # type: ignore[misc]
    def include_if(self, consumer: Any) -> bool:
        return issubclass(consumer.conninfo.get_transport_cls(), Transport)

    def create(self, consumer: Any) -> None:
        if isinstance(consumer.app.backend, RPCBackend):
            log.critical(UNSUPPORTED)
            raise SystemExit(1)
        shutdown.reset()
        self._pool = Pool(consumer)
        # Celery defers acknowledgments to its loop, which a solo task or a shutdown stops. Ours are thread-safe.
        consumer.call_soon = lambda call, *arguments, **options: call(*arguments, **options)
        consumer.connect = functools.partial(self._connect, consumer.connect)
        consumer.pool.apply_async = functools.partial(self._submit, consumer.pool.apply_async)
        mingle = consumer.blueprint[Mingle.name]
        mingle.sync = functools.partial(self._mingle, mingle.sync)

    def close(self, consumer: Any) -> None:
        shutdown.begin()

    def _connect(self, connect: Callable[[], Any]) -> Any:
        caller.set("worker")
        connection = connect()
        connection.default_channel.deliveries.pool = self._pool
        return connection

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
                log.warning("this worker starts without knowing which tasks are revoked: %s", error)
