"""Moves tasks from the priority steps that a worker does not read to those that it does read."""

import contextlib
import re
import threading
from collections.abc import Iterable

from kombu.utils import json

from .._client.jobs import Jobs
from .._values.errors import JobsError
from .._values.fields import as_map
from .._worker.threads import spawn
from .._worker.worker import Worker
from ._options import Options
from ._priorities import step_of

_INTERVAL = 10
_STEP = re.compile(r"(?P<queue>.*):priority-(?P<step>[1-9][0-9]{0,2})")


class StraySteps:
    """Reading such a step instead would bypass the limits of a queue that has only step 0."""

    def __init__(self, jobs: Jobs, options: Options, queues: Iterable[str]) -> None:
        self._jobs = jobs
        self._options = options
        self._queue_of = {options.prefix + queue: queue for queue in queues}
        self._own = {stream for queue in self._queue_of.values() for stream in options.streams(queue).values()}
        self._movers: dict[str, Worker] = {}
        self._stopped = threading.Event()
        self.thread = spawn("stray-steps", self._watch)

    def stop(self) -> None:
        self._stopped.set()

    def _watch(self) -> None:
        while not self._stopped.is_set():
            with contextlib.suppress(JobsError):  # The worker's reads report an outage.
                for stream in self._jobs._link.call("KEYS", "*:priority-*"):
                    with contextlib.suppress(JobsError):  # One step must not hold up the others.
                        self._check(stream.decode(errors="replace"))
            self._stopped.wait(_INTERVAL)
        for mover in self._movers.values():
            mover.close()

    def _check(self, stream: str) -> None:
        name = _STEP.fullmatch(stream)
        is_moving = stream in self._movers and self._movers[stream].state != "failed"
        if not name or name["queue"] not in self._queue_of or stream in self._own or is_moving:
            return
        queue, step = self._queue_of[name["queue"]], int(name["step"])
        if self._has_task_of_step(stream, step):
            # Tasks move only to lower steps, so workers with different steps can't pass them back and forth.
            steps = self._options.streams(queue)
            target = steps[step_of(step, steps)]
            source = self._jobs.queue(stream, self._options.by_queue.get(queue, {}).get("group"))
            mover = self._jobs.worker(source)
            self._movers[stream] = mover.start(lambda job: job.follow_up(target, {"data": job.text("data")}))

    def _has_task_of_step(self, stream: str, step: int) -> bool:
        """An application may have a queue of its own whose name only looks like a step's."""
        newest = self._jobs._link.call("XREVRANGE", stream, "+", "-", "COUNT", 1)
        try:
            properties = json.loads(as_map(newest[0][1])["data"])["properties"]
            is_named = self._options.prefix + properties["delivery_info"]["routing_key"] == stream
            return not is_named and step_of(properties["priority"], [step]) == step
        except (LookupError, TypeError, ValueError):
            return False
