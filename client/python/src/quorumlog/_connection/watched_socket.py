"""A socket whose waits can end early."""

import socket
import ssl
from collections.abc import Callable
from typing import Any

from redis import exceptions

_TICK = 0.025


class WatchedSocket:
    """Waits in short ticks, so that a wait can end early. It counts them, so a held GIL is not taken for silence."""

    def __init__(self, raw: socket.socket, patience: float) -> None:
        self.patience = patience
        self.on_tick: Callable[[], None] | None = None
        self._raw = raw
        raw.settimeout(_TICK)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._raw, name)

    def recv(self, size: int) -> Any:
        return self._wait(self._raw.recv, size)

    def recv_into(self, buffer: bytearray) -> Any:
        return self._wait(self._raw.recv_into, buffer)

    def sendall(self, data: bytes) -> None:
        unsent = memoryview(data)
        while unsent:
            unsent = unsent[self._wait(self._raw.send, unsent) :]

    def _wait(self, operation: Callable[[Any], Any], argument: object) -> Any:
        for _ in range(int(self.patience / _TICK) + 1):
            try:
                return operation(argument)
            except TimeoutError:
                if self.on_tick:
                    self.on_tick()
        raise exceptions.TimeoutError("does not answer")

    def is_quiet(self) -> bool:
        if self._raw.fileno() < 0:
            return False
        self._raw.settimeout(0)
        try:
            self._raw.recv(1)
        except OSError as error:
            return isinstance(error, BlockingIOError | ssl.SSLWantReadError)
        finally:
            self._raw.settimeout(_TICK)
        return False
