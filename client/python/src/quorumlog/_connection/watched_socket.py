"""A socket whose waits can end early."""

import contextlib
import errno
import socket
import ssl
import time
from collections.abc import Callable
from typing import Any

from redis import exceptions

from .settings import Address

OnTick = Callable[[], None] | None

_TICK = 0.025


def open_socket(node: Address, patience: float, on_tick: OnTick) -> socket.socket:
    """Works like socket.create_connection, but waits in ticks."""
    failure: Exception = OSError("has no IP address")
    for family, kind, protocol, _, target in socket.getaddrinfo(*node, type=socket.SOCK_STREAM):
        try:
            with contextlib.ExitStack() as cleanup:
                raw = cleanup.enter_context(socket.socket(family, kind, protocol))
                WatchedSocket(raw, patience, on_tick).connect(target)
                cleanup.pop_all()
                return raw
        except (OSError, exceptions.TimeoutError) as error:
            failure = error
    raise failure


class WatchedSocket:
    """Waits in short ticks, so that a wait can end early. It counts them, so a held GIL is not taken for silence."""

    def __init__(self, raw: socket.socket, patience: float, on_tick: OnTick) -> None:
        self.patience = patience
        self.on_tick = on_tick
        self._raw = raw
        raw.settimeout(_TICK)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._raw, name)

    def connect(self, target: object) -> None:
        self._wait(self._connect_for_a_tick, target)

    def _connect_for_a_tick(self, target: Any) -> None:
        """After the first tick, the kernel continues to connect, and a further call only asks for the result."""
        try:
            self._raw.connect(target)
        except BlockingIOError:
            time.sleep(_TICK)
            raise TimeoutError from None
        except OSError as error:
            if error.errno != errno.EISCONN:
                raise

    def do_handshake(self) -> None:
        self._wait(lambda raw: raw.do_handshake(), self._raw)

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
