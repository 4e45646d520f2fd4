"""What a client knows of its cluster: the ID, the members and the leader. It does no I/O, and is thread-safe."""

import math
import threading
import time
from collections.abc import Sequence

from .._values.log import log
from .settings import Address
from .status import Status

_ELECTION = 2  # So many seconds are enough for a usual election.


class Cluster:
    def __init__(self, given: Sequence[Address]) -> None:
        self._given = list(dict.fromkeys(given))
        self._failed: list[Address] = []  # The latest failure comes last.
        self._failing_since: float | None = None  # The first failure since a leader has answered.
        self._lock = threading.RLock()
        self._follow("")

    def after_fork(self) -> None:
        self._lock = threading.RLock()

    def _follow(self, cluster_id: str) -> None:
        self._id = cluster_id
        self._new_ids: dict[Address, str] = {}  # What given addresses have named since the last one named our ID.
        self._node_ids: dict[Address, int] = {}  # For the addresses at which a node of the cluster has answered.
        self._members: dict[int, Address] = {}
        self._membership_index = 0
        self._term = 0
        self._leader_id = 0
        self._led_at = -math.inf  # When a node last said that it leads.

    def learn(self, node: Address, status: Status) -> str | None:
        """Returns why the node must not be used, or else learns from it."""
        with self._lock:
            self._vote(node, status.cluster_id)
            if not status.cluster_id:
                return "is not known to belong to this cluster yet"
            if status.cluster_id != self._id:
                return f"belongs to another cluster, with id {status.cluster_id} instead of {self._id}"
            # An uncommitted list may be replaced, so a node that has committed past it is right too.
            if status.members and max(status.membership_index, status.commit_index) >= self._membership_index:
                self._members = status.members
                self._membership_index = status.membership_index
            # A leader is believed even in a lower term, because restoring its disk takes the term back.
            if status.is_leader or (status.leader_id and status.term > self._term):
                self._term = status.term
                self._leader_id = status.leader_id
            if status.is_leader:
                self._failing_since = None
                self._led_at = time.monotonic()
            self._node_ids[node] = status.node_id
            known = self._addresses()
            self._node_ids = {each: node_id for each, node_id in self._node_ids.items() if each in known}
            self._failed = [each for each in self._failed if each != node and each in known]
            return None

    def on_failure(self, node: Address) -> None:
        """Makes the search try this address last."""
        with self._lock:
            self._failed = [*(each for each in self._failed if each != node), node]
            self._failing_since = self._failing_since or time.monotonic()

    def on_no_answer(self, node: Address) -> None:
        with self._lock:
            self._vote(node, "")

    def _vote(self, node: Address, cluster_id: str) -> None:
        # A failure from before the new ID says nothing about the node today.
        if node not in self._given or self._has_left_given() or not (cluster_id or self._new_ids):
            return
        self._id = self._id or cluster_id
        if cluster_id == self._id:
            self._new_ids.clear()
            return
        self._new_ids[node] = cluster_id
        if len(self._new_ids) == len(self._given) and set(self._new_ids.values()) - {""} == {cluster_id}:
            message = "the cluster was re-created: %s has cluster ID %s instead of %s"
            log.warning(message, node, cluster_id, self._id)
            self._follow(cluster_id)

    def _has_left_given(self) -> bool:
        """If their members were removed, another cluster may have got the given addresses."""
        if any(node in self._given for node in self._members.values()):
            return False
        node_ids = {self._node_ids[node] for node in self._given if node in self._node_ids}
        return bool(node_ids and self._members) and node_ids.isdisjoint(self._members)

    def _addresses(self) -> list[Address]:
        return list(dict.fromkeys([*self._given, *self._members.values()]))

    def _is_of(self, node: Address, node_id: int) -> bool:
        if node in self._node_ids:
            return self._node_ids[node] == node_id
        return self._members.get(node_id) == node

    def is_verified(self, node: Address) -> bool:
        """Returns whether the address was given, or a node of the cluster has answered there."""
        return node in self._given or node in self._node_ids

    def _is_postponed(self, node: Address) -> bool:
        """Behind tunnels, each advertised address may cost a timeout, and an election must not wait for those."""
        if self.is_verified(node) or not self._failing_since or time.monotonic() - self._failing_since > _ELECTION:
            return False
        return any(self._is_of(node, node_id) for node_id in self._node_ids.values())

    def candidates(self) -> list[Address]:
        """Returns the addresses in the order of a search. One that is not verified may be out of reach."""
        with self._lock:
            known = [node for node in self._addresses() if not self._is_postponed(node)]
            untroubled = [node for node in known if node not in self._failed]
            untroubled.sort(key=lambda node: (not self.is_verified(node), not self._is_of(node, self._leader_id)))
            return untroubled + [node for node in self._failed if node in known]

    def others_than(self, node_id: int) -> list[Address]:
        with self._lock:
            return [node for node in self._addresses() if not self._is_of(node, node_id)]

    def others_beside(self, node: Address) -> list[Address]:
        """Returns the addresses that are not known to lead to the same node as this one."""
        with self._lock:
            return [other for other in self.others_than(self._node_ids.get(node, 0)) if other != node]

    def has_leader_elsewhere(self, node: Address, since: float) -> bool:
        """Returns whether a node at another address has said since that time that it leads."""
        with self._lock:
            return self._led_at >= since and not self.is_leader_at(node)

    def is_leader_at(self, node: Address) -> bool:
        with self._lock:
            return self._is_of(node, self._leader_id)

    def is_deposed(self, leader: Status) -> bool:
        """Returns whether another node leads in a higher term, or the client follows another cluster by now."""
        with self._lock:
            return leader.cluster_id != self._id or (self._term > leader.term and self._leader_id != leader.node_id)
