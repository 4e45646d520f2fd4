"""One process's connections to the leader. It is thread-safe, because each call has a connection to itself."""

import contextlib
import math
import os
import time
from collections import defaultdict
from collections.abc import Sequence
from typing import Any

from redis import exceptions

from .._values.errors import JobsError, has_code, require_before
from .._values.fields import Command, Word
from .cluster import Cluster
from .connection import BROKEN, Connection
from .connection_limit import ConnectionLimit
from .leader_finder import LeaderFinder
from .patience import USUAL, Patience
from .settings import Settings

SEND_CONNECTIONS = 32

_OTHER_CONNECTIONS = 8
_MAX_IDLE = 256
_MAX_IDLE_TIME = 180  # Gateways commonly forget a connection after four idle minutes.
_MEMBER_REFRESH = 1
_OF_WORKERS = ("XREAD", "XREADGROUP", "XACK", "XNACK", "XCLAIM", "XPENDING", "XJOBDONE", "XJOBPROGRESS")
_BUSY = "TRYAGAIN all connections of this client wait for replies"


def _block_time(command: Command) -> float:
    if command[0] not in ("XREAD", "XREADGROUP"):
        return 0
    # A group or a queue may have the name of an option.
    rest = command[4:] if command[0] == "XREADGROUP" else command
    options = rest[: rest.index("STREAMS")]
    return int(options[options.index("BLOCK") + 1]) / 1000 if "BLOCK" in options else 0


class Pool:
    def __init__(self, settings: Settings, cluster: Cluster) -> None:
        self.answers = 0
        self._pid = os.getpid()
        self._cluster = cluster
        self._finder = LeaderFinder(settings, cluster)
        self._watch = self._finder.watch
        self._idle: list[Connection] = []
        self._refreshed_at = time.monotonic()
        self._patience: dict[Word, Patience] = defaultdict(Patience)
        # A node with a full disk holds sends back, and a worker must still be able to read its settings.
        self._limits: dict[Word, ConnectionLimit] = dict.fromkeys(_OF_WORKERS, ConnectionLimit(math.inf))
        self._limits["XADD"] = self._limits["XJOBADD"] = ConnectionLimit(SEND_CONNECTIONS)
        self._limits["XJOBGET"] = ConnectionLimit(_OTHER_CONNECTIONS)
        self._other_limit = ConnectionLimit(_OTHER_CONNECTIONS)
        # On a busy machine, many TLS handshakes at once would all miss their deadline.
        self._openings = ConnectionLimit(4)

    def send(self, commands: Sequence[Command], not_after: float, deadline: float) -> list[Any]:
        """The deadline ends the wait for a connection."""
        name = commands[1][0] if commands[0][0] == "MULTI" else commands[0][0]
        limit = self._limits.get(name, self._other_limit)
        call = object()
        try:
            self._await_turn(limit, call, deadline)
            connection = self._take() or self._open(call, deadline)
            try:
                return self._exchange(connection, commands, self._patience[name], not_after)
            except BaseException:
                connection.close()
                raise
        finally:
            limit.release(call)

    def _await_turn(self, limit: ConnectionLimit, call: object, deadline: float) -> None:
        if not limit.acquire(call, deadline - time.monotonic()):
            raise self.busy_error()

    def busy_error(self) -> JobsError:
        """Returns the error of a call that gets no connection. In an outage, that names the cause."""
        return JobsError(str(self._finder.failure or _BUSY), kind="unavailable")

    def _open(self, call: object, deadline: float) -> Connection:
        try:
            self._await_turn(self._openings, call, deadline)
            return self._take() or self._finder.find(deadline)  # Another call may have ended meanwhile.
        finally:
            self._openings.release(call)

    def _exchange(
        self, connection: Connection, commands: Sequence[Command], patience: Patience, not_after: float
    ) -> list[Any]:
        if self._pid != os.getpid():
            raise JobsError("the process has forked while this call waited for a connection", kind="unavailable")
        granted = patience.current()
        require_before(not_after - (granted - USUAL))
        block = _block_time(commands[0])
        sent = self._with_member_refresh(commands)
        replies: list[Any] = []
        has_timed_out = False
        try:
            for reply in connection.exchange(sent, block + granted, lambda: self._watch.check(connection, block)):
                replies.append(reply)
        except BROKEN as error:
            has_timed_out = isinstance(error, exceptions.TimeoutError)
            lost = JobsError(f"UNCERTAIN no reply from {connection.address}: {error}")
            replies += [lost] * (len(sent) - len(replies))
        if time.monotonic() - connection.used_at >= USUAL:
            patience.on_slow(granted, has_timed_out)
        if sent is not commands and isinstance(replies[-1], bytes):
            connection.on_status(replies[-1])
            self._cluster.learn(connection.address, connection.status)
        self._give_back(connection, [reply for reply in replies if isinstance(reply, JobsError)])
        return replies[: len(commands)]

    def _with_member_refresh(self, commands: Sequence[Command]) -> Sequence[Command]:
        """At the end of a request, STATUS costs no further round trip."""
        now = time.monotonic()
        if now - self._refreshed_at < _MEMBER_REFRESH:
            return commands
        self._refreshed_at = now
        return [*commands, ["STATUS"]]

    def _give_back(self, connection: Connection, errors: list[JobsError]) -> None:
        if any(has_code(error, "UNCERTAIN", "NOTLEADER", "NOLEADER", "NOAUTH") for error in errors):
            connection.close()
            self._cluster.on_failure(connection.address)
            self.drop_idle(connection.status.node_id)
            return
        self.answers += 1
        if self._watch.is_closed or not connection.status.is_leader or len(self._idle) >= _MAX_IDLE:
            connection.close()
        else:
            self._idle.append(connection)

    def _take(self) -> Connection | None:
        while True:
            try:
                connection = self._idle.pop()
            except IndexError:
                return None
            is_recent = time.monotonic() - connection.used_at < _MAX_IDLE_TIME
            if is_recent and not self._cluster.is_deposed(connection.status) and connection.is_quiet():
                return connection
            connection.close()

    def drop_idle(self, node_id: int | None = None) -> None:
        """Closes the idle connections to one node, or all."""
        for connection in self._idle.copy():
            if node_id in (None, connection.status.node_id):
                with contextlib.suppress(ValueError):  # Another call has taken it.
                    self._idle.remove(connection)
                    connection.close()

    def close(self) -> None:
        self._watch.is_closed = True
        self.drop_idle()
