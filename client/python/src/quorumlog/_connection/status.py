"""What a node says about itself and its cluster."""

import re

from .settings import Address, address


def _advertised(text: str) -> Address | None:
    try:
        return address(text)
    except ValueError:
        return None


class Status:
    def __init__(self, text: str) -> None:
        values = dict(line.partition(":")[::2] for line in text.splitlines())
        self.cluster_id = values.get("cluster_id", "")
        self.node_id = int(values.get("node_id", 0))
        self.term = int(values.get("term", 0))
        self.is_leader = values.get("role") == "leader"
        self.leader_id = int(values.get("leader_id", 0))
        self.leader_address = _advertised(values.get("leader_address", ""))
        self.membership_index = int(values.get("membership_index") or 0)
        self.commit_index = int(values.get("commit_index") or 0)
        self.members: dict[int, Address] = {}
        for member_id, client in re.findall(r"(?m)^member_(\d+):.*\bclient=([^,\s]+)", text):
            member = _advertised(client)
            if member:
                self.members[int(member_id)] = member
