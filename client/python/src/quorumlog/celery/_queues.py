"""Declares, fills and purges the queues of tasks. Their names here are Celery's, without the prefix."""

import math
import warnings
from collections.abc import Iterable
from datetime import datetime, timezone
from time import monotonic
from typing import Any

from kombu.utils import json

from .._client.jobs import Jobs
from .._client.queue import Queue
from .._connection.link import checked
from .._setup.setup import Policy, unless
from .._values.errors import JobsError, SendError
from .._values.fields import Command, as_map, scheduled_stream, with_units
from .._values.log import log
from ._calls import TaskTooLargeError, outlasts
from ._options import Options
from ._priorities import step_of

_LARGEST_ENTRY = 16 << 20  # The highest value of max-entry-bytes.
_CHECK_INTERVAL = 60


class Queues:
    def __init__(self, jobs: Jobs, options: Options) -> None:
        self._jobs = jobs
        self._options = options
        self._declared: dict[str, dict[int, Queue]] = {}
        self._next_check: dict[str, float] = {}  # When to ask again whether a step has workers, by stream.
        self._is_unread: dict[str, bool] = {}

    def declared(self, name: str) -> dict[int, Queue]:
        """Returns the queue's steps."""
        if name not in self._declared:
            arguments = self._options.by_queue.get(name, {})
            streams = self._options.streams(name)
            self._declared[name] = {step: self._jobs.declare(streams[step], **arguments) for step in streams}
        return self._declared[name]

    def exists(self, name: str) -> bool:
        return bool(unless("missing", lambda: self._jobs._link.ask("XINFO", "CONFIG", self._options.prefix + name)))

    def allow_blocking_tasks(self, name: str) -> None:
        """Outside the prefork pool, a task can block the renewals. The timeout must allow that for as long as Redis."""
        timeout = self._options.blocking_timeout(name)
        groups = {step.name: step._group for step in self.declared(name).values()}
        for policy in self._jobs._link.retry(lambda: self._jobs._setup.policies(groups)):
            if policy.timeout < timeout:
                self._raise_timeout(policy, timeout)

    def _raise_timeout(self, policy: Policy, timeout: float) -> None:
        try:
            self._jobs.declare(policy.queue, group=policy.group, timeout=timeout, update=True)
        except JobsError as error:
            remedy = f"queue create {policy.queue} --group {policy.group} --timeout {with_units(timeout)}"
            raise JobsError(
                f"a task that blocks this pool for {with_units(policy.timeout)} would run twice, and the worker can't "
                f"raise the queue's timeout ({error}); use the prefork pool, or run: {remedy}"
            ) from error

    def size(self, name: str) -> int:
        """A step that can't be read counts as empty. A producer, for example, may lack the right."""
        commands: list[Command] = [["XINFO", "GROUPS", stream] for stream in self._options.streams(name).values()]
        try:
            replies = [reply for reply in self._jobs._link.call_all(commands) if not isinstance(reply, JobsError)]
        except JobsError:
            return 0
        return sum(max((int(as_map(group)["lag"]) for group in groups), default=0) for groups in replies)

    def refuse_partial_limits(self, names: Iterable[str], policies: list[Policy]) -> None:
        """An operator's limit on a queue is only on step 0, so the tasks in the other steps would exceed it."""
        for name in names:
            streams = list(self._options.streams(name).values())
            if len(streams) == 1:
                continue
            replies = self._jobs._link.call_all(
                [["XINFO", "WAITING", each, policies[0].group, "FULL"] for each in streams]
            )
            states = [as_map(checked(reply)) for reply in replies]
            are_limited = [bool(state.get("rate") or state.get("maxpending")) for state in states]
            if are_limited[0] and not all(are_limited):
                raise JobsError(
                    f"the limit of {streams[0]!r} does not cover the queue's other priorities; remove it, or also set "
                    'it in the transport option "queues", which turns off the priorities of that queue'
                )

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
        if target is not steps[0] and self._lacks_workers(target.name, steps[0].name):
            target = steps[0]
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

    def _lacks_workers(self, step: str, queue: str) -> bool:
        """Returns whether the queue has workers, but the step has none. Without the rights, they can't even see it."""
        if monotonic() >= self._next_check.get(step, -math.inf):
            link = self._jobs._link
            replies = link.retry(lambda: link.call_all([["XINFO", "GROUPS", queue], ["XINFO", "GROUPS", step]]))
            if any(isinstance(reply, JobsError) for reply in replies):
                self._next_check[step] = math.inf  # Each further request would add a refusal to the node's log.
                self._is_unread[step] = False
            else:
                are_read = [any(as_map(group).get("consumers") for group in groups) for groups in replies]
                self._next_check[step] = monotonic() + _CHECK_INTERVAL
                self._is_unread[step] = are_read == [True, False]
        return self._is_unread[step]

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
