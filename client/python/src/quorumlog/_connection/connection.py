"""One connection to a node, which neither reconnects nor repeats a command."""

import contextlib
import os
import socket
import time
import weakref
from collections.abc import Iterator, Sequence
from typing import Any

import redis
from redis import exceptions

from .._values.errors import JobsError, checked
from .._values.fields import Command
from .settings import Address, Settings
from .status import Status
from .watched_socket import OnTick, WatchedSocket, open_socket

# What a broken connection raises.
BROKEN = (exceptions.RedisError, OSError)

# redis-py 4 has only RESP2, and no argument for it.
_RESP2: dict[str, Any] = {} if redis.__version__.startswith("4.") else {"protocol": 2}

# redis-py removes these codes from the errors.
_CODES = {
    exceptions.OutOfMemoryError: "OOM ",
    exceptions.ReadOnlyError: "READONLY ",
    exceptions.TryAgainError: "TRYAGAIN ",
    exceptions.ExecAbortError: "EXECABORT ",
    exceptions.NoPermissionError: "NOPERM ",
    exceptions.AuthenticationError: "NOAUTH ",
}

_sockets: weakref.WeakSet[socket.socket] = weakref.WeakSet()


def _close_inherited_sockets() -> None:
    """gevent's greenlets continue in a forked child, where they would take the parent's replies."""
    for inherited in list(_sockets):
        with contextlib.suppress(OSError):
            inherited.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_close_inherited_sockets)


def translate(reply: Any) -> Any:
    return JobsError(_CODES.get(type(reply), "") + str(reply)) if isinstance(reply, exceptions.RedisError) else reply


def pack(commands: Sequence[Command]) -> bytes:
    """redis-py's general encoder would take a large part of a send's time."""
    parts = []
    for command in commands:
        parts.append(b"*%d\r\n" % len(command))
        for word in command:
            data = word.encode() if isinstance(word, str) else _as_bytes(word)
            parts.append(b"$%d\r\n%b\r\n" % (len(data), data))
    return b"".join(parts)


def _as_bytes(word: object) -> bytes:
    if isinstance(word, (bytes, bytearray, memoryview)):
        return bytes(word)
    if isinstance(word, (int, float)) and not isinstance(word, bool):
        return repr(word).encode()
    raise TypeError(f"a name or an option must be text or a number, not {word!r}")


class _Protocol(redis.Connection):
    """Uses redis-py's parser on a socket that is open already."""

    def __init__(self, node: Address, opened: WatchedSocket) -> None:
        self._opened = opened
        # After redis-py's own greeting, a node that wakes up from a stall would forward our old requests.
        redis.Connection.__init__(
            self, node.host, node.port, redis_connect_func=lambda own: own._parser.on_connect(own), **_RESP2
        )

    def _connect(self) -> WatchedSocket:
        return self._opened


class Connection:
    """It connects, logs in and asks for the node's status. One thread uses it at a time."""

    def __init__(self, node: Address, settings: Settings, patience: float, on_tick: OnTick = None) -> None:
        self.address = node
        pid = os.getpid()
        with contextlib.ExitStack() as cleanup:
            raw = cleanup.enter_context(open_socket(node, patience, on_tick))
            raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if settings.tls:
                raw = settings.tls.context().wrap_socket(raw, server_hostname=node.host, do_handshake_on_connect=False)
                cleanup.enter_context(raw)
                WatchedSocket(raw, patience, on_tick).do_handshake()
            if pid != os.getpid():
                raise ConnectionError("was being opened when the process forked")
            _sockets.add(raw)
            self._socket = WatchedSocket(raw, patience, on_tick)
            self._protocol: redis.Connection = _Protocol(node, self._socket)
            redis.Connection.connect(self._protocol)
            self._greet(settings, patience, on_tick)
            cleanup.pop_all()

    def _greet(self, settings: Settings, patience: float, on_tick: OnTick) -> None:
        commands = [["STATUS"]]
        if settings.password:
            commands.insert(0, ["AUTH", settings.user or "default", settings.password])
        *login, status = self.exchange(commands, patience, on_tick)
        # As in the CLI, a password without a user may be meant for another program.
        if login and (settings.user or isinstance(status, JobsError)):
            checked(login[0])
        self.on_status(status)

    def on_status(self, reply: Any) -> None:
        if not isinstance(checked(reply), bytes):
            raise exceptions.InvalidResponse("is not a quorumlog node")
        self.status = Status(reply.decode(errors="replace"))

    def exchange(self, commands: Sequence[Command], patience: float, on_tick: OnTick = None) -> Iterator[Any]:
        """Yields a reply for each command, which may be a JobsError. `on_tick` can end a wait by raising."""
        self.used_at = time.monotonic()
        self._socket.patience = patience
        self._socket.on_tick = on_tick
        self._socket.sendall(pack(commands))
        for _ in commands:
            try:
                reply = self._protocol.read_response(disconnect_on_error=False)
            except (exceptions.ResponseError, exceptions.AuthenticationError) as error:
                reply = translate(error)
            yield reply
        self._socket.on_tick = None

    def is_quiet(self) -> bool:
        """Returns whether nothing has come unasked, not even the end of the connection."""
        return self._socket.is_quiet()

    def close(self) -> None:
        # In a child process, redis-py closes a socket without shutting it down for the parent.
        self._protocol.disconnect()
