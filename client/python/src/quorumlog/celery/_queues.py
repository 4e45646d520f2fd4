"""Declares, fills and purges the queues of tasks. Their names here are Celery's, without the prefix."""

import contextlib
import math
import warnings
from collections.abc import Iterable
from datetime import datetime, timezone
from time import monotonic
from typing import Any

from kombu.utils import json

from .._client.jobs import Jobs
from .._client.queue import Queue
from .._setup.setup import Policy
from .._values.errors import JobsError, SendError
from .._values.fields import Command, as_map, scheduled_stream
from .._values.log import log
from ._calls import TaskTooLargeError, outlasts
from ._options import Options, warn_once
from ._priorities import step_of

_LARGEST_ENTRY = 16 << 20  # The highest value of max-entry-bytes.
_CHECK_INTERVAL = 60


class Queues:
    def __init__(self, jobs: Jobs, options: Options) -> None:
        self._jobs = jobs
        self._options = options
        self._declared: dict[str, dict[int, Queue]] = {}
        self._next_check: dict[str, float] = {}  # When to ask again whether a step has workers, by stream.

    def declared(self, name: str) -> dict[int, Queue]:
        """Returns the queue's steps."""
        if name not in self._declared:
            arguments = self._options.by_queue.get(name, {})
            streams = self._options.streams(name)
            self._declared[name] = {step: self._jobs.declare(streams[step], **arguments) for step in streams}
        return self._declared[name]

    def size(self, name: str) -> int:
        replies = self._try_all([["XINFO", "GROUPS", stream] for stream in self._options.streams(name).values()])
        return sum(max((int(as_map(group)["lag"]) for group in groups), default=0) for groups in replies)

    def warn_of_limits(self, names: Iterable[str], policies: list[Policy]) -> None:
        """An operator's limit is on one step, so the tasks in the other steps would exceed it unnoticed."""
        steps = [self._options.streams(name).values() for name in names]
        streams = [stream for of_queue in steps if len(of_queue) > 1 for stream in of_queue]
        replies = self._try_all([["XINFO", "WAITING", stream, policies[0].group, "FULL"] for stream in streams])
        for stream, waiting in zip(streams, map(as_map, replies), strict=True):
            if waiting.get("rate") or waiting.get("maxpending"):
                warn_once(f"the limit of {stream!r} does not cover the queue's other priorities")

    def _try_all(self, commands: list[Command]) -> list[Any]:
        """A failed request has an empty reply. A producer, for example, may lack the right to read."""
        if commands:
            with contextlib.suppress(JobsError):
                return [[] if isinstance(reply, JobsError) else reply for reply in self._jobs._link.call_all(commands)]
        return [[] for _ in commands]

    def send(self, name: str, message: dict[str, Any]) -> None:
        if message["properties"].get("priority") and (reason := self._options.why_priorities_are_ignored(name)):
            warnings.warn(f"quorumlog ignores a task's priority; {reason}", stacklevel=1)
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
        steps = self.declared(name)
        target = steps[step_of(message["properties"].get("priority"), steps)]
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
        if target is not steps[0] and monotonic() >= self._next_check.get(target.name, -math.inf):
            self._warn_if_unread(steps[0].name, target.name)

    def _warn_if_unread(self, queue: str, step: str) -> None:
        """Workers with other options read only step 0. They can't notice that, because they don't know the step."""
        replies = self._try_all([["XINFO", "GROUPS", queue], ["XINFO", "GROUPS", step]])
        if not all(replies):  # Each further request without the right would add a refusal to the node's log.
            self._next_check[step] = math.inf
            return
        self._next_check[step] = monotonic() + _CHECK_INTERVAL
        is_queue_read, is_step_read = (any(as_map(group).get("consumers") for group in groups) for groups in replies)
        if is_queue_read and not is_step_read:
            warn_once(
                f"no worker reads {step!r}, so its tasks wait; give the workers of {queue!r} and the senders the same "
                'transport options "priorities", "priority_steps" and "queues"'
            )

    def purge(self, name: str) -> int:
        return sum(map(self._purge_step, self.declared(name).values()))

    def _purge_step(self, target: Queue) -> int:
        """Works like the CLI's queue purge, and also drops the scheduled tasks."""
        queue = target.name
        ask = target._link.ask
        group = target._link.retry(lambda: target._setup.group(queue, target._group))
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
