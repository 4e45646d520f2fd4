"""Opens connections to the leader. It is thread-safe."""

import ssl
import threading
import time
from functools import partial

from redis import exceptions

from .._values.errors import JobsError, is_retriable
from .cluster import Cluster
from .connection import BROKEN, Connection
from .handshake_times import HandshakeTimes
from .leader_watch import LeaderWatch, Superseded
from .settings import Address, Settings
from .status import Status
from .watched_socket import OnTick

_SHORTEST_HANDSHAKE = 0.25
_TIMEOUTS = (TimeoutError, exceptions.TimeoutError)


def _search_error(troubles: dict[Address, Exception], advertised: Address | None, is_served: bool) -> JobsError:
    """A refusal counts only if no other node may still become the leader."""
    for node, error in troubles.items():
        if isinstance(error, JobsError) and not is_retriable(error) and (not is_served or node == advertised):
            return error
    message = "NOLEADER " + ", ".join(f"{node} {error}" for node, error in troubles.items())
    if advertised:
        message += (
            f"; the leader advertises {advertised}. If this client cannot reach it there,"
            " list every member in its servers, or use a load balancer's route to the leader"
        )
    return JobsError(message)


class LeaderFinder:
    def __init__(self, settings: Settings, cluster: Cluster) -> None:
        self.failure: JobsError | None = None  # That of the last search.
        self.watch = LeaderWatch(cluster, self.connect)
        self._settings = settings
        self._cluster = cluster
        self._handshake_times = HandshakeTimes()
        self._lock = threading.RLock()

    def connect(self, node: Address, patience: float, on_tick: OnTick = None) -> Connection:
        """Connects to a node of the cluster. It raises a JobsError if the node refuses this client."""
        if self._cluster.is_leader_at(node):
            on_tick = partial(self._require_leader_at, node, on_tick)
        try:
            connection = Connection(node, self._settings, patience, on_tick)
        except (JobsError, *BROKEN) as error:
            if not isinstance(error, Superseded):  # That node has not had its time, so it keeps its say in the ID.
                self._cluster.on_no_answer(node)
            self._cluster.on_failure(node)
            raise self._explain(node, error) from None
        objection = self._cluster.learn(node, connection.status)
        if objection:
            connection.close()
            self._cluster.on_failure(node)
            raise ConnectionError(objection)
        return connection

    def _require_leader_at(self, node: Address, on_tick: OnTick) -> None:
        """Only a few connections may be opening at once, so those to a silent leader would hold up every call."""
        if not self._cluster.is_leader_at(node):
            raise Superseded("is no longer the leader")
        if on_tick:
            on_tick()

    def _explain(self, node: Address, error: Exception) -> Exception:
        """A refusal ends a worker, so it must come from the right cluster, and not from half-written files."""
        if not self._cluster.is_verified(node) and not isinstance(error, _TIMEOUTS):
            return ConnectionError(str(error))
        tls = self._settings.tls
        # redis-py wraps the alert with which a node rejects this client's certificate.
        cause = error.__context__ if isinstance(error, exceptions.ConnectionError) else error
        if tls and isinstance(cause, ssl.SSLError) and not tls.is_renewing:
            if "WRONG_VERSION_NUMBER" in str(cause):
                return JobsError(f"{node} does not use TLS on this port", kind="unauthenticated")
            if "CERTIFICATE" in str(cause) or "UNKNOWN_CA" in str(cause):
                return JobsError(f"{node}: {cause}; this client uses {tls}", kind="unauthenticated")
        return error

    def find(self, deadline: float) -> Connection:
        """During an outage, concurrent calls share one search."""
        earlier = self.failure
        if earlier:
            if not self._lock.acquire(timeout=max(0, deadline - time.monotonic())):
                raise JobsError(str(earlier), kind=earlier.kind)
            try:
                latest = self.failure
                if latest is earlier:
                    return self._search(deadline)
                if latest:
                    raise JobsError(str(latest), kind=latest.kind)
            finally:
                self._lock.release()
        return self._search(deadline)

    def _search(self, deadline: float) -> Connection:
        """Tries each address once."""
        troubles: dict[Address, Exception] = {}
        answers: list[Status] = []
        while True:
            untried = [node for node in self._cluster.candidates() if node not in troubles]
            left = deadline - time.monotonic()
            if not untried or (troubles and left < -_SHORTEST_HANDSHAKE):
                break
            node = untried[0]
            granted = max(_SHORTEST_HANDSHAKE, min(self._handshake_times.of(node, answers), left))
            try:
                connection = self._try(node, granted)
            except (JobsError, *BROKEN) as error:
                troubles[node] = error
                continue
            if connection.status.is_leader:
                self.failure = None
                return connection
            connection.close()
            answers.append(connection.status)
            troubles[node] = ConnectionError("is not the leader")
        earlier = self.failure
        if left <= 0 and is_retriable(earlier):
            raise JobsError(str(earlier))  # That search had enough time, and so explains more.
        advertised = next((answer.leader_address for answer in reversed(answers) if answer.leader_address), None)
        failure = _search_error(troubles, advertised, bool(answers or untried))
        self.failure = JobsError(str(failure), kind=failure.kind)  # This copy holds no traceback.
        raise failure

    def _try(self, node: Address, granted: float) -> Connection:
        """Connects, and notes how much time the address needs."""
        started = time.monotonic()
        try:
            connection = self.connect(node, granted, partial(self.watch.check_handshake, node, started))
        except _TIMEOUTS:
            self._handshake_times.on_timeout(node, granted)
            raise
        self._handshake_times.on_answer(node, time.monotonic() - started)
        return connection
