"""Declares, fills and purges the queues of tasks. Their names here are Celery's, without the prefix."""

import contextlib
from datetime import datetime, timezone
from typing import Any

from kombu.utils import json

from .._client.jobs import Jobs
from .._client.queue import Queue
from .._values.errors import JobsError, SendError
from .._values.fields import as_map, scheduled_stream
from .._values.log import log
from ._calls import TaskTooLargeError, outlasts
from ._options import Options

_LARGEST_ENTRY = 16 << 20  # The highest value of max-entry-bytes.


class Queues:
    def __init__(self, jobs: Jobs, options: Options) -> None:
        self._jobs = jobs
        self._options = options
        self._declared: dict[str, Queue] = {}

    def declared(self, name: str) -> Queue:
        if name not in self._declared:
            arguments = self._options.by_queue.get(name, {})
            self._declared[name] = self._jobs.declare(self._options.prefix + name, **arguments)
        return self._declared[name]

    def size(self, name: str) -> int:
        with contextlib.suppress(JobsError):  # A producer may lack the right to read.
            groups = self._jobs._link.call("XINFO", "GROUPS", self._options.prefix + name)
            return max((int(as_map(group)["lag"]) for group in groups), default=0)
        return 0

    def send(self, name: str, message: dict[str, Any]) -> None:
        while True:
            try:
                self._send_once(name, message)
                return
            except SendError as error:
                # The stream no longer remembers a request whose reply was lost. A duplicate is better than a loss.
                if not outlasts(error):
                    raise
                log.warning("the task %s is sent again, and may run twice: %s", message["headers"].get("id"), error)

    def _send_once(self, name: str, message: dict[str, Any]) -> None:
        target = self.declared(name)
        fields = {"data": json.dumps(message)}
        size = len(fields["data"])
        if size > _LARGEST_ENTRY:  # A node disconnects the sender of a huge request, which would look like an outage.
            raise TaskTooLargeError(f"nothing was added: TOOBIG a task of {size} bytes exceeds max-entry-bytes")
        eta = message["headers"].get("eta")
        if eta:
            due = datetime.fromisoformat(eta.replace("Z", "+00:00"))
            target.send_at(due if due.tzinfo else due.replace(tzinfo=timezone.utc), fields)
        else:
            target.send(fields)

    def purge(self, name: str) -> int:
        """Works like the CLI's queue purge, and also drops the scheduled tasks."""
        target = self.declared(name)
        queue = target.name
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
