"""Treats a job's database connections as Django treats those of a request."""

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress

from asgiref.sync import ThreadSensitiveContext, sync_to_async
from django.core.cache import caches
from django.db import connections

from .._values.job import Job
from .._values.middleware import Middleware


class DatabaseConnections(Middleware):
    """Closes the connections that are broken or older than CONN_MAX_AGE, before and after each job. List it first."""

    def run(self, job: Job, call_next: Callable[[], None]) -> None:
        # A transaction that is open already belongs to a TestCase, which closing would break.
        managed = [connection for connection in connections.all() if not connection.in_atomic_block]
        for connection in managed:
            connection.queries_log.clear()
            connection.close_if_unusable_or_obsolete()
        job._async_scope = _own_query_thread
        try:
            call_next()
        finally:
            for connection in managed:
                connection.close_if_unusable_or_obsolete()

    def _prepare_job_thread(self) -> None:
        """Django keeps its cache clients in a context variable, so each job would otherwise connect again."""
        with suppress(Exception):  # A wrong setting fails only the jobs that use that cache.
            caches.all()


@asynccontextmanager
async def _own_query_thread() -> AsyncIterator[None]:
    """Without this, the queries of all async handlers would share one thread, and a connection that nothing closes."""
    async with ThreadSensitiveContext():
        try:
            yield
        finally:
            # This also waits for a query that a canceled handler has left running.
            await sync_to_async(connections.close_all)()
