"""Follows the stream of an exchange, for one of Celery's queues of commands, replies or events."""

import re
import threading
from collections import deque
from collections.abc import Callable
from typing import Any

from .._connection.link import Link, back_off
from .._values.errors import JobsError
from .._worker.outages import Outages
from .._worker.threads import spawn
from ._broadcaster import REFUSAL_PAUSE
from ._options import Options

_PAGE = 100
_BLOCK_MS = 1000
_FULL_PAUSE = 0.01


class Listener:
    def __init__(self, link: Link, options: Options, exchange: str, key_pattern: str) -> None:
        self.arrived: deque[bytes] = deque()
        # A new link would search for the leader, and one silent node would use up the second that inspect waits.
        self._link = link
        self._options = options
        self._stream = options.broadcast_stream(exchange)
        self._key_pattern = re.compile(key_pattern.encode())
        self._position: bytes | None = None
        self._stopped = threading.Event()
        self._outages = Outages(f"the listener of {self._stream!r}")

    def skip_to_end(self) -> None:
        """Reading from "$" instead would miss what is added before the first read, or between two reads."""
        newest = self._link.call("XREVRANGE", self._stream, "+", "-", "COUNT", 1)
        self._position = newest[0][0] if newest else b"0"

    def start(self, on_arrival: Callable[[], None]) -> None:
        spawn("listener", lambda: self._follow(on_arrival))

    def stop(self) -> None:
        self._stopped.set()

    def _follow(self, on_arrival: Callable[[], None]) -> None:
        failures = 0
        while not self._stopped.is_set():
            if len(self.arrived) >= _PAGE:
                self._stopped.wait(_FULL_PAUSE)
                continue
            try:
                self._read()
                self._outages.on_success()
                failures = 0
            except JobsError as error:
                self._on_error(error)
                back_off(failures)
                failures += 1
            if self.arrived:
                on_arrival()
        self._link._drop_idle()  # The transport may have closed during the last read.

    def _read(self) -> None:
        if self._position is None:
            self.skip_to_end()
            return
        reply = self._link.call("XREAD", "COUNT", _PAGE, "BLOCK", _BLOCK_MS, "STREAMS", self._stream, self._position)
        messages: Any = reply[0][1] if reply else []
        for message_id, words in messages:
            self._position = message_id
            fields = dict(zip(words[::2], words[1::2], strict=True))
            if self._key_pattern.fullmatch(fields.get(b"key", b"")):
                self.arrived.append(fields.get(b"data", b""))

    def _on_error(self, error: JobsError) -> None:
        if error.kind == "forbidden":
            self._options.warn_of_missing_rights()
            self._position = None  # Once the right is granted, the commands of the meantime are old.
            self._stopped.wait(REFUSAL_PAUSE)
        else:
            self._outages.on_failure(error)
