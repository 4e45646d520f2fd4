"""Lets a test run a Celery application and its worker in this process, without a node."""

import copy
import fnmatch
import logging.handlers
import math
import threading
import time
import unittest
from collections import defaultdict, deque
from collections.abc import Callable, Sequence
from typing import Any
from unittest.mock import patch

from celery import Celery
from celery.app import trace
from celery.worker import state
from kombu import asynchronous, pools
from scripted_link import ScriptedLink, until

from quorumlog import JobsError
from quorumlog._values.fields import Command
from quorumlog.celery._calls import shutdown
from quorumlog.celery._options import _warnings

NO_LEADER = JobsError("NOLEADER the cluster is down")
FORBIDDEN = JobsError("NOPERM a right is missing")
_FROM_STREAMS = object()


class StreamLink(ScriptedLink):
    """Stores what is added, and delivers each task once, unless the script has another answer."""

    def __init__(self) -> None:
        super().__init__()
        self.streams: dict[str, list[Any]] = defaultdict(list)
        self.undelivered: dict[str, deque[Any]] = defaultdict(deque)
        self.recover()

    def recover(self) -> None:
        config = ["idmp-duration", 100, "idmp-maxsize", 100, "replaceby", "job-key"]
        with self._lock:  # No request may see only a part of these answers.
            self.always("LEVEL", [12])
            self.always("XINFO GROUPS", [["name", "workers", "lag", 0]])
            self.always("XINFO CONFIG", config)
            self.policy()
            self.always("XACK|XLEN", 1)
            self.always("XADD|XREAD|XRANGE|XREVRANGE|XCLAIM|KEYS", _FROM_STREAMS)
            self.always("XREADGROUP (?!.*MAXCOUNT)", None)  # No task is isolated, and the consumer's history is empty.

    def pipeline(self, commands: Sequence[Command], not_after: float = math.inf, **options: Any) -> list[Any]:
        replies = zip(commands, super().pipeline(commands, not_after), strict=True)
        return [self._run(command) if reply is _FROM_STREAMS else reply for command, reply in replies]

    def _run(self, command: Command) -> object:
        words = [word.decode() if isinstance(word, bytes) else str(word) for word in command]
        if words[0] == "XADD":
            return self.add(words[1], *words[words.index("*") + 1 :])
        if words[0] == "KEYS":
            return [name.encode() for name in fnmatch.filter(list(self.streams), words[1])]
        if words[0] == "XRANGE":
            return list(self.streams.get(words[1], []))
        if words[0] == "XREVRANGE":
            return self.streams[words[1]][-1:]
        if words[0] == "XCLAIM":
            return [word.encode() for word in words]
        time.sleep(0.005)
        streams = [word for word in words[words.index("STREAMS") + 1 :] if word != ">"]
        if words[0] == "XREADGROUP":
            return self._deliver(streams, int(words[words.index("MAXCOUNT") + 1]))
        start = int(words[-1].partition("-")[0])
        messages = self.streams[streams[0]][start : start + int(words[2])]
        return [[streams[0].encode(), messages]] if messages else None

    def _deliver(self, streams: list[str], most: int) -> object:
        reply = []
        for stream in streams:
            waiting = self.undelivered[stream]
            if messages := [waiting.popleft() for _ in range(min(most, len(waiting)))]:
                reply.append([stream.encode(), messages])
                most -= len(messages)
        return reply or None

    def add(self, stream: str, *fields: str) -> bytes:
        with self._lock:
            message_id = f"{len(self.streams[stream]) + 1}-0".encode()
            message = [message_id, [field.encode() for field in fields]]
            self.streams[stream].append(message)
            self.undelivered[stream].append(message)
            return message_id


class CeleryTest(unittest.TestCase):
    def setUp(self) -> None:
        self.link = StreamLink()
        patch("quorumlog._client.jobs.Link", self._new_link).start()
        self.addCleanup(patch.stopall)
        self.addCleanup(pools.reset)
        _warnings.clear()
        shutdown.reset()
        self._log = logging.handlers.BufferingHandler(10_000)
        logging.getLogger().addHandler(self._log)
        self.addCleanup(logging.getLogger().removeHandler, self._log)

        self.options: dict[str, Any] = {"servers": "127.0.0.1:1", "timeout": 0.1}
        self.app = Celery(backend="cache+memory://")
        self.app.conf.update(broker_transport="quorumlog.celery:Transport", broker_transport_options=self.options)
        # A transport reads the settings of all applications in its process.
        self.addCleanup(self.app.close)
        self.runs: list[object] = []
        self._threads: list[threading.Thread] = []
        self.may_end = threading.Event()
        self.note = self.task("note", lambda task, value: self.runs.append(value))
        self.block = self.task("block", self._block)

    def _new_link(self, settings: Any, timeout: float) -> StreamLink:
        """All links share one script, and the same streams."""
        link = copy.copy(self.link)
        link._settings = settings
        link._timeout = timeout
        return link

    def _block(self, task: Any, value: object) -> None:
        self.runs.append(value)
        self.may_end.wait()

    def task(self, name: str, body: Callable[..., object], **options: Any) -> Any:
        def run(task: Any, *arguments: object) -> object:
            return body(task, *arguments)

        return self.app.task(run, name=name, bind=True, shared=False, **options)

    def start_worker(self, pool: str = "threads", concurrency: int = 1, **options: Any) -> None:
        is_ready = threading.Event()
        options.setdefault("without_mingle", True)
        asynchronous.set_event_loop(None)
        trace.setup_worker_optimizations(self.app)
        self.worker = self.app.WorkController(
            hostname="w@h", pool_cls=pool, concurrency=concurrency, ready_callback=lambda _: is_ready.set(), **options
        )
        thread = threading.Thread(target=self.worker.start, daemon=True)
        thread.start()
        self._threads.append(thread)
        self.addCleanup(self.stop_worker)
        until(is_ready.is_set)

    def failure_of_worker(self, pool: str = "threads", **options: Any) -> str:
        """Runs a worker that must end by itself, before it has read a task. Returns what it has logged."""
        asynchronous.set_event_loop(None)
        worker = self.app.WorkController(hostname="w@h", pool_cls=pool, concurrency=1, without_mingle=True, **options)
        thread = threading.Thread(target=worker.start, daemon=True)
        thread.start()
        self._threads.append(thread)
        self.addCleanup(self.stop_worker)
        until(lambda: not thread.is_alive() or self.link.requests("XREADGROUP"))
        self.assertEqual([], self.link.requests("XREADGROUP"))
        self.assertNotIn(worker.exitcode, (None, 0))
        return "\n".join(record.getMessage() for record in self._log.buffer if record.levelname == "CRITICAL")

    def stop_worker(self) -> None:
        state.should_stop = 0
        self.may_end.set()
        until(lambda: not any(thread.is_alive() for thread in self._threads))
        state.should_stop = None
        state.reset_state()

    def ask(self, command: str, **arguments: object) -> Any:
        replies = self.app.control.broadcast(command, arguments, reply=True, limit=1, timeout=20)
        return replies[0]["w@h"]

    def warnings(self, part: str = "") -> list[str]:
        return [record.getMessage() for record in self._log.buffer if part in record.getMessage()]
