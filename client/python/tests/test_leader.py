"""Runs leader.txt, whose header explains the steps."""

import math
import unittest
from unittest.mock import Mock, patch

import shared_cases

from quorumlog import JobsError
from quorumlog._connection.cluster import Cluster
from quorumlog._connection.leader_finder import LeaderFinder
from quorumlog._connection.settings import Address, Settings
from quorumlog._connection.status import Status

IDS = {"a": 1, "b": 2, "c": 3, "d": 4}
DEFAULTS = {"state": "up", "cluster": "x", "term": "5", "leader": "a", "members": "abc", "index": "0"}


def status_of(name: str, node: dict[str, str]) -> Status:
    leader = node["leader"]
    lines = [
        f"node_id:{IDS[name]}",
        f"cluster_id:{node['cluster']}",
        f"term:{node['term']}",
        f"role:{'leader' if leader == name else 'follower'}",
        f"membership_index:{node['index']}",
    ]
    if leader:
        lines += [f"leader_id:{IDS[leader]}", f"leader_address:{leader}:1"]
    lines += [f"member_{IDS[member]}:client={member}:1" for member in node["members"]]
    return Status("\r\n".join(lines))


class Scenario:
    def __init__(self) -> None:
        self.nodes = {name: dict(DEFAULTS) for name in IDS}
        self.found = Status("")

    def connect(self, address: Address, *_: object) -> Mock:
        node = self.nodes[address.host]
        if node["state"] == "down":
            raise ConnectionRefusedError
        if node["state"] == "refusing":
            raise JobsError("WRONGPASS invalid username-password pair")
        return Mock(status=status_of(address.host, node))

    def answer(self, words: list[str]) -> str:
        match words:
            case ["given", names]:
                settings = Settings([f"{name}:1" for name in names])
                self.cluster = Cluster(settings.servers)
                self.finder = LeaderFinder(settings, self.cluster)
            case ["set", names, *values]:
                for name in names:
                    self.nodes[name].update(dict(value.split("=") for value in values))
            case ["find"]:
                return self.find()
            case ["ask", name]:
                return self.ask(name)
            case ["deposed"]:
                return "yes" if self.cluster.is_deposed(self.found) else "no"
            case ["others"]:
                return "".join(sorted(node.host for node in self.cluster.others_than(self.found.node_id)))
            case _:
                raise AssertionError(f"unknown step {words}")
        return ""

    def find(self) -> str:
        try:
            self.found = self.finder.find(math.inf).status
        except JobsError as error:
            return "refused" if error.kind == "unauthenticated" else str(error)
        return list(IDS)[self.found.node_id - 1]

    def ask(self, name: str) -> str:
        try:
            self.finder.connect(Address(name, 1), 1)
        except ConnectionError:
            return "rejected"
        return "accepted"


class LeaderTest(unittest.TestCase):
    def test_cases(self) -> None:
        for name, *steps in shared_cases.cases("leader.txt"):
            scenario = Scenario()
            with self.subTest(name), patch("quorumlog._connection.leader_finder.Connection", scenario.connect):
                for step in steps:
                    question, _, expected = step.partition(" -> ")
                    self.assertEqual(expected, scenario.answer(question.split()), step)
