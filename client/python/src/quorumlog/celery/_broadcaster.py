"""Sends commands, replies and events. Each of their exchanges is one capped stream."""

import os
import threading
import time
import uuid
from collections import deque
from typing import NamedTuple

from .._connection.link import Link, back_off
from .._values.errors import JobsError, is_retriable
from .._values.fields import Command
from .._values.log import log
from ._options import Options, is_command, is_control, is_reply

REFUSAL_PAUSE = 60  # A node logs each refusal, so a missing right is checked again only after this many seconds.

_MAX_LENGTH = 10_000
_MAX_REPLIES = 2000  # They can be large, and are read at once or never.
_MAX_UNSENT_BYTES = 16 << 20
_BATCH = 100
_GATHER = 0.01
_REPLY_ATTEMPTS = 3  # The first may use an old connection to a former leader.
_FLUSH_TIME = 1


class _Unsent(NamedTuple):
    exchange: str
    command: Command
    size: int


class Broadcaster:
    def __init__(self, link: Link, options: Options) -> None:
        self._link = link
        self._options = options
        self._paused_until: dict[str, float] = {}
        self._is_dropping = False
        self._reset()

    def _reset(self) -> None:
        self._pid = os.getpid()
        self._name = uuid.uuid4().hex
        self._lock = threading.RLock()  # Celery also sends events from signal handlers.
        self._unsent: deque[_Unsent] = deque()
        self._unsent_bytes = 0
        self._thread: threading.Thread | None = None

    def send(self, exchange: str, routing_key: str, data: str) -> None:
        """It waits only for a command. Replies and events come from the worker's loop, which must not block."""
        if self._pid != os.getpid():
            self._reset()
        stream = self._options.broadcast_stream(exchange)
        idempotence = ["IDMP", self._name, uuid.uuid4().hex] if is_control(exchange) else []
        length = _MAX_REPLIES if is_reply(exchange) else _MAX_LENGTH
        command: Command = ["XADD", stream, *idempotence, "MAXLEN", length, "*", "key", routing_key, "data", data]
        if is_command(exchange):
            self._link.ask(*command)
        elif time.monotonic() >= self._paused_until.get(exchange, 0):
            self._enqueue(_Unsent(exchange, command, len(data)))

    def flush(self) -> None:
        thread = self._thread
        if thread and self._pid == os.getpid():
            thread.join(_FLUSH_TIME)

    def _enqueue(self, unsent: _Unsent) -> None:
        with self._lock:
            if self._unsent_bytes + unsent.size > _MAX_UNSENT_BYTES:
                self._on_dropped(f"more than {_MAX_UNSENT_BYTES} bytes of them are unsent")
                return
            self._unsent.append(unsent)
            self._unsent_bytes += unsent.size
            if self._thread is None or not self._thread.is_alive():
                self._start_thread()

    def _start_thread(self) -> None:
        # It is no daemon, so that a program that exits still sends its last events.
        thread = threading.Thread(target=self._send_all, name="quorumlog-broadcaster", daemon=False)
        try:
            thread.start()
            self._thread = thread
        except RuntimeError as error:
            self._on_dropped(error)

    def _send_all(self) -> None:
        while True:
            if len(self._unsent) < _BATCH:
                time.sleep(_GATHER)
            with self._lock:
                batch = self._take(_BATCH)
                if not batch:
                    self._thread = None
                    return
            try:
                self._send_batch(batch)
            except JobsError as error:
                # Without a leader, trying the rest would only delay the process's exit.
                self._take(len(self._unsent))
                self._on_dropped(error)

    def _take(self, most: int) -> list[_Unsent]:
        with self._lock:
            count = min(most, len(self._unsent))
            batch = [self._unsent.popleft() for _ in range(count)]
            self._unsent_bytes -= sum(unsent.size for unsent in batch)
            return batch

    def _send_batch(self, batch: list[_Unsent], attempt: int = 1) -> None:
        results = self._link.pipeline([unsent.command for unsent in batch])
        repeats = []
        for unsent, result in zip(batch, results, strict=True):
            if not isinstance(result, JobsError):
                self._is_dropping = False
            elif result.kind == "forbidden":
                self._paused_until[unsent.exchange] = time.monotonic() + REFUSAL_PAUSE
                self._options.warn_of_missing_rights()
            elif is_retriable(result) and is_reply(unsent.exchange) and attempt < _REPLY_ATTEMPTS:
                repeats.append(unsent)
            else:
                self._on_dropped(result)
        if repeats:
            back_off(attempt)
            self._send_batch(repeats, attempt + 1)

    def _on_dropped(self, cause: object) -> None:
        if not self._is_dropping:
            self._is_dropping = True
            log.warning("events or replies to remote control are dropped: %s", cause)
