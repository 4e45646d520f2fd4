"""How long each address may take for a search's handshake. It does no I/O, and is thread-safe."""

from collections.abc import Sequence

from .settings import Address
from .status import Status

_USUAL = 1.0  # A handshake has less time than a request, because other nodes may answer.
_LONGEST = 8.0


def _may_lead(node: Address, answer: Status) -> bool:
    """An address that no member advertises may be a tunnel to the leader."""
    return answer.leader_id != 0 and (node == answer.leader_address or node not in answer.members.values())


class HandshakeTimes:
    def __init__(self) -> None:
        self._times: dict[Address, float] = {}

    def of(self, node: Address, answers: Sequence[Status]) -> float:
        """Only a node that may lead, by this search's answers, gets more time. A silent one would delay an election."""
        if answers and not any(_may_lead(node, answer) for answer in answers):
            return _USUAL
        return self._times.get(node, _USUAL)

    def on_answer(self, node: Address, elapsed: float) -> None:
        self._times[node] = min(_LONGEST, max(_USUAL, 2 * elapsed))

    def on_timeout(self, node: Address, granted: float) -> None:
        self._times[node] = min(_LONGEST, max(self._times.get(node, _USUAL), 2 * granted))
