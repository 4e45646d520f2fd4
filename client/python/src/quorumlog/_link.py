"""Sends commands to the leader. Only `retry` repeats one that may have run, so callers see every lost reply."""

import contextlib
import contextvars
import itertools
import logging
import os
import random
import ssl
import time
from collections.abc import Callable, Sequence
from typing import Any, TypeVar

from redis import exceptions
from redis.connection import Connection, SSLConnection

from ._errors import JobsError, UnsafeRepeatError, has_code, is_retriable
from ._fields import Command, Word
from ._settings import Address, Settings, address

log = logging.getLogger("quorumlog")
T = TypeVar("T")

# For how many seconds an awaited call has waited for a thread, which counts toward its timeout.
time_queued = contextvars.ContextVar("time_queued", default=0.0)

# A node that is silent for so many seconds is given up. A greeting has less time, because other nodes may answer.
_SILENCE = 3.0
_GREETING = 1.0

# redis-py removes these codes from the errors.
_CODES = {
    exceptions.OutOfMemoryError: "OOM ",
    exceptions.ReadOnlyError: "READONLY ",
    exceptions.TryAgainError: "TRYAGAIN ",
    exceptions.ExecAbortError: "EXECABORT ",
    exceptions.NoPermissionError: "NOPERM ",
    exceptions.AuthenticationError: "NOAUTH ",
}


def checked(reply: Any) -> Any:
    if isinstance(reply, JobsError):
        raise reply
    return reply


def back_off(earlier_failures: int) -> None:
    """The first repeat follows at once."""
    time.sleep(min(0.5, 0.025 * earlier_failures) * random.uniform(0.5, 1))


def require_before(not_after: float) -> None:
    if time.monotonic() > not_after:
        raise UnsafeRepeatError("no leader was found while a repeat was safe", kind="unavailable")


def _receive(connection: Connection) -> Any:
    try:
        reply = connection.read_response(disconnect_on_error=False)
    except (exceptions.ResponseError, exceptions.AuthenticationError) as error:
        reply = error
    return _translate(reply)


def _translate(reply: Any) -> Any:
    return JobsError(_CODES.get(type(reply), "") + str(reply)) if isinstance(reply, exceptions.RedisError) else reply


class Link:
    """It is thread-safe, because each call has a connection to itself."""

    def __init__(self, settings: Settings, timeout: float) -> None:
        self._settings = settings
        self._timeout = timeout
        self._nodes = list(settings.servers)  # In the order in which they are tried.
        self._idle: list[Connection] = []
        self._pid = os.getpid()
        self._is_closed = False
        self.answers = 0  # Changes whenever the cluster has answered a request.

    def pipeline(self, commands: Sequence[Command], not_after: float = float("inf")) -> list[Any]:
        """Returns a reply for each command, which may be a JobsError. It sends nothing after a monotonic time."""
        connection = self._take()
        replies: list[Any] = []
        try:
            require_before(not_after)
            connection.send_packed_command(connection.pack_commands(commands))
            while len(replies) < len(commands):
                replies.append(_receive(connection))
        except (exceptions.ConnectionError, exceptions.TimeoutError, exceptions.InvalidResponse, OSError) as error:
            lost = JobsError(f"UNCERTAIN no reply from {connection.host}:{connection.port}: {error}")
            replies += [lost] * (len(commands) - len(replies))
        except BaseException:
            connection.disconnect()
            raise
        errors = [reply for reply in replies if isinstance(reply, JobsError)]
        if self._is_closed or any(has_code(error, "UNCERTAIN", "NOTLEADER", "NOLEADER", "NOAUTH") for error in errors):
            connection.disconnect()
            self._suspect((connection.host, connection.port))
            self._drop_idle()
        else:
            self.answers += 1
            self._idle.append(connection)
        return replies

    def call(self, *command: Word) -> Any:
        return checked(self.pipeline([command])[0])

    def transaction(self, commands: Sequence[Command], not_after: float = float("inf")) -> list[Any]:
        replies = [checked(reply) for reply in self.pipeline([["MULTI"], *commands, ["EXEC"]], not_after)]
        return [_translate(reply) for reply in replies[-1]]

    def retry(self, attempt: Callable[[], T], on_failure: Callable[[JobsError], object] = lambda error: None) -> T:
        """Repeats an attempt through an outage, until the timeout."""
        queued = time_queued.get()
        if queued > max(self._timeout, 1):  # With a very short timeout, a call still gets its first attempt.
            raise JobsError("earlier calls have kept the client busy until the timeout", kind="unavailable")
        deadline = time.monotonic() + self._timeout - queued
        failures = itertools.count()
        while True:
            try:
                return attempt()
            except JobsError as error:
                on_failure(error)
                if not is_retriable(error) or time.monotonic() >= deadline:
                    raise
            back_off(next(failures))

    def ask(self, *command: Word) -> Any:
        """Retries a command that is safe to repeat."""
        return self.retry(lambda: self.call(*command))

    def close(self) -> None:
        self._is_closed = True
        self._drop_idle()

    def _drop_idle(self) -> None:
        # In a child process, redis-py closes a socket without shutting it down for the parent.
        with contextlib.suppress(IndexError):
            while True:
                self._idle.pop().disconnect()

    def _take(self) -> Connection:
        if self._is_closed:
            raise JobsError("the client is closed", kind="closed")
        if self._pid != os.getpid():
            self._drop_idle()
            self._pid = os.getpid()
        with contextlib.suppress(IndexError, exceptions.RedisError, OSError):
            connection = self._idle.pop()
            if not connection.can_read(0):
                return connection
            connection.disconnect()
        return self._find_leader()

    def _suspect(self, node: Address) -> None:
        self._nodes = [*(other for other in self._nodes if other != node), node]

    def _find_leader(self) -> Connection:
        """Tries each node once. A refusal counts only if no other node may still become the leader."""
        untried, troubles = list(self._nodes), dict[Address, str]()
        refusals: dict[Address, JobsError] = {}
        named: list[Address | None] = []
        while untried:
            node = untried.pop(0)
            if node in troubles:
                continue
            connection = self._open(node)
            try:
                status, members = self._greet(connection)
                if status.get("role") == "leader":
                    self._nodes = list(dict.fromkeys([node, *self._settings.servers, *members]))
                    return connection
                leader = address(status["leader_address"]) if status.get("leader_address") else None
                named.append(leader)
                untried[:0] = [leader] if leader else []
                troubles[node] = "is not the leader"
            except (JobsError, exceptions.RedisError, OSError) as error:
                if isinstance(error, JobsError):
                    refusals[node] = error
                elif isinstance(error.__context__, ssl.SSLCertVerificationError):
                    refusals[node] = JobsError(str(error), kind="unauthenticated")
                troubles[node] = str(error)
                self._suspect(node)
            connection.disconnect()
        for node, refusal in refusals.items():
            if not named or node in named:
                raise refusal
        raise JobsError("NOLEADER " + ", ".join(f"{host}:{port} {text}" for (host, port), text in troubles.items()))

    def _open(self, node: Address) -> Connection:
        kind: Any = Connection if self._settings.tls is None else SSLConnection
        connection: Connection = kind(
            host=node[0],
            port=node[1],
            protocol=2,
            socket_timeout=_SILENCE,
            socket_connect_timeout=_GREETING,
            # After redis-py's own greeting, a node that wakes up from a stall would forward our old requests.
            redis_connect_func=lambda opened: opened._parser.on_connect(opened),
            **(self._settings.tls or {}),
        )
        return connection

    def _greet(self, connection: Connection) -> tuple[dict[str, str], list[Address]]:
        user, password = self._settings.user, self._settings.password
        commands = [*([["AUTH", user or "default", password]] if password else []), ["STATUS"], ["MEMBERS"]]
        connection.connect()
        connection.send_packed_command(connection.pack_commands(commands))
        if not connection.can_read(_GREETING):
            raise exceptions.TimeoutError("does not answer")
        *login, status, members = [_receive(connection) for _ in commands]
        # As in the CLI, a password without a user may be meant for another program.
        if login and (user or isinstance(status, JobsError)):
            checked(login[0])
        lines = checked(status).decode().splitlines()
        return dict(line.partition(":")[::2] for line in lines), [address(row[2].decode()) for row in checked(members)]
