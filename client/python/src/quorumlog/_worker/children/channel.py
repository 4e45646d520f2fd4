"""Exchanges pickled messages over one end of a socket pair."""

import pickle
import select
import socket
import struct
import threading
import time
from array import array
from collections import deque
from contextlib import suppress

from ..threads import spawn

_LENGTH = struct.Struct("Q")
_READ_BYTES = 1 << 16
_ATOMIC_BYTES = 2048  # The kernel takes a write of this size whole or not at all.
_NO_SIGPIPE = getattr(socket, "MSG_NOSIGNAL", 0)


class Channel:
    """Any thread may send, and one thread receives."""

    def __init__(self, end: socket.socket) -> None:
        end.setblocking(True)  # The application may have set a default timeout.
        end.set_inheritable(False)
        self.is_at_end = False
        self._socket = end
        self._poll = select.poll()
        self._poll.register(end, select.POLLIN)
        self._send_lock = threading.RLock()  # A signal handler may log during a send.
        self._buffer = bytearray()
        self._messages: deque[object] = deque()

    def fileno(self) -> int:
        return self._socket.fileno()

    def send(self, message: object) -> None:
        """Ignores a closed connection, which the receiving thread notices."""
        body = pickle.dumps(message, pickle.HIGHEST_PROTOCOL)
        frame = _LENGTH.pack(len(body)) + body
        if len(frame) > _ATOMIC_BYTES and threading.current_thread() is threading.main_thread():
            # A signal handler may raise in the main thread, which must not leave half a message.
            spawn("message", lambda: self._write(frame)).join()
        else:
            self._write(frame)

    def _write(self, frame: bytes) -> None:
        with self._send_lock, suppress(OSError):
            self._socket.sendall(frame, _NO_SIGPIPE)

    def receive(self, timeout: float | None = None) -> object | None:
        """Returns None at the end of the connection, or once nothing has arrived for the timeout."""
        while not self._messages and not self.is_at_end:
            if timeout is not None and not self._poll.poll(timeout * 1000):
                return None
            self._read()
        return self._messages.popleft() if self._messages else None

    def _read(self) -> None:
        try:
            data = self._socket.recv(_READ_BYTES)
        except ConnectionError:
            data = b""
        self.is_at_end = not data
        buffer = self._buffer
        buffer += data
        while len(buffer) >= _LENGTH.size:
            end = _LENGTH.size + _LENGTH.unpack_from(buffer)[0]
            if len(buffer) < end:
                return
            self._messages.append(pickle.loads(buffer[_LENGTH.size : end]))
            del buffer[:end]

    def send_descriptors(self, descriptors: list[int]) -> None:
        """The receiver must have read all earlier messages."""
        with self._send_lock, suppress(OSError):
            rights = (socket.SOL_SOCKET, socket.SCM_RIGHTS, array("i", descriptors))
            self._socket.sendmsg([b"."], [rights], _NO_SIGPIPE)

    def receive_descriptors(self, count: int, timeout: float) -> list[int]:
        """Returns none after the timeout, for which it also waits at the end of the connection."""
        if self.is_at_end:
            time.sleep(timeout)
        elif self._poll.poll(timeout * 1000):
            data, descriptors, _, _ = socket.recv_fds(self._socket, 1, count)
            self.is_at_end = not data
            return descriptors
        return []

    def stop_sending(self) -> None:
        """It also ends a send that is blocked."""
        with suppress(OSError):
            self._socket.shutdown(socket.SHUT_WR)

    def close(self) -> None:
        self.stop_sending()
        with self._send_lock:  # A sender must not use the descriptor once another file may have its number.
            self._socket.close()

    def close_in_fork(self) -> None:
        """Leaves the connection to the process that has forked."""
        self._send_lock = threading.RLock()
        self._socket.close()
