"""Defers a send until Django's transactions have committed, so that a job does not escape a rollback."""

from collections.abc import Callable

from django.db import connections, transaction
from django.db.backends.base.base import BaseDatabaseWrapper


def after_commit(send: Callable[[], None]) -> None:
    """With transactions on several databases, it waits for all of them. Without any, it calls `send` at once."""
    waiting = [each.alias for each in connections.all(initialized_only=True) if _is_in_transaction(each)]
    if not waiting:
        send()
        return
    uncommitted = set(waiting)

    for alias in waiting:

        def on_commit(alias: str = alias) -> None:
            uncommitted.remove(alias)
            if not uncommitted:
                send()

        transaction.on_commit(on_commit, alias)


def _is_in_transaction(connection: BaseDatabaseWrapper) -> bool:
    # A TestCase never commits, and its transaction also surrounds code that has none in production.
    if any(block._from_testcase for block in connection.atomic_blocks):
        return False
    if connection.in_atomic_block and connection.commit_on_exit:
        return True
    # A manual commit runs no callbacks, and the next rollback drops them.
    is_turned_off = connection.settings_dict["AUTOCOMMIT"] and connection.connection and not connection.autocommit
    if connection.in_atomic_block or is_turned_off:
        raise transaction.TransactionManagementError(
            f"a task can't wait for a manual commit of the database {connection.alias!r}, whose autocommit is off; "
            "enqueue it after the commit and any set_autocommit(True), outside an atomic block, or use the outbox"
        )
    return False
