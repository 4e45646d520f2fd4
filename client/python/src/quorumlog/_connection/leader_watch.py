"""Asks the other members for the leader while a reply or a handshake is overdue, once for all calls."""

import contextlib
import threading
import time
from collections.abc import Callable

from redis import exceptions

from .._values.errors import JobsError
from .cluster import Cluster
from .connection import BROKEN, Connection
from .patience import USUAL
from .settings import Address

_OVERDUE = 0.25
_AFTER_BLOCK = 0.1
_INTERVAL = 0.025
_PAUSE_AFTER_FAILURE = 0.5
_LINGER = 10  # A connection stays open, so that a leader that is often slow does not cause a handshake each time.


class Superseded(exceptions.ConnectionError):
    """Ends the wait for a node because another one leads."""


class LeaderWatch:
    """Each address has its own thread, because it may be silent too."""

    def __init__(self, cluster: Cluster, connect: Callable[[Address, float], Connection]) -> None:
        self.is_closed = False
        self._cluster = cluster
        self._connect = connect
        self._lock = threading.RLock()
        self._needed_at: dict[Address, float] = {}  # For each address with a thread.

    def check(self, connection: Connection, block: float) -> None:
        """Raises if the connection's request is overdue, and another node leads in a higher term."""
        if time.monotonic() - connection.used_at < max(_OVERDUE, block + _AFTER_BLOCK):
            return
        if self._cluster.is_deposed(connection.status):
            raise Superseded("is no longer the leader")
        self._ask(self._cluster.others_than(connection.status.node_id))

    def check_handshake(self, node: Address, started: float) -> None:
        """Raises if the handshake is overdue, and a node at another address says that it leads."""
        if time.monotonic() - started < _OVERDUE:
            return
        if self._cluster.has_leader_elsewhere(node, started):
            raise Superseded("does not answer, and another node leads")
        self._ask(self._cluster.others_beside(node))

    def _ask(self, nodes: list[Address]) -> None:
        for node in nodes:
            # No thread can start while the interpreter exits.
            with self._lock, contextlib.suppress(RuntimeError):
                if node not in self._needed_at:
                    threading.Thread(target=self._run, args=[node], name="quorumlog-leader-watch", daemon=True).start()
                self._needed_at[node] = time.monotonic()

    def _was_needed_within(self, node: Address, span: float) -> bool:
        with self._lock:
            return time.monotonic() - self._needed_at.get(node, 0) <= span

    def _run(self, node: Address) -> None:
        try:
            with contextlib.closing(self._connect(node, USUAL)) as connection:
                while not self.is_closed and self._was_needed_within(node, _LINGER):
                    time.sleep(_INTERVAL)
                    if self._was_needed_within(node, 2 * _INTERVAL):
                        [reply] = connection.exchange([["STATUS"]], USUAL)
                        connection.on_status(reply)
                        self._cluster.learn(node, connection.status)
        except (JobsError, *BROKEN):
            time.sleep(_PAUSE_AFTER_FAILURE)
        finally:
            with self._lock:
                self._needed_at.pop(node, None)
