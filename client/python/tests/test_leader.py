"""Runs leader.txt, whose header explains the steps."""

import unittest
from unittest.mock import Mock, patch

import shared_cases

from quorumlog import JobsError
from quorumlog._connection.cluster import Cluster
from quorumlog._connection.leader_finder import LeaderFinder
from quorumlog._connection.settings import Address, Settings
from quorumlog._connection.status import Status

IDS = {"a": 1, "b": 2, "c": 3, "d": 4}
DEFAULTS = {"state": "up", "cluster": "x", "term": "5", "leader": "a", "members": "abc", "index": "0", "delay": "0"}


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
        self.now = 0.0

    def connect(self, address: Address, _settings: Settings, patience: float, *_: object) -> Mock:
        node = self.nodes[address.host]
        delay = int(node["delay"]) / 1000
        self.now += min(delay, patience)
        if delay > patience:
            raise TimeoutError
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
            case ["retry"]:
                found = self.find()
                return self.find() if found == "none" else found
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
            self.found = self.finder.find(self.now + 60).status
        except JobsError as error:
            return "refused" if error.kind == "unauthenticated" else "none"
        return list(IDS)[self.found.node_id - 1]

    def ask(self, name: str) -> str:
        try:
            self.finder.connect(Address(name, 1), 1)
        except ConnectionError:
            return "rejected"
        return "accepted"


class LeaderTest(unittest.TestCase):
    def setUp(self) -> None:
        self.scenario = Scenario()

    def run_steps(self, *steps: str) -> float:
        """Returns how many seconds they have taken on the scenario's clock."""
        scenario = self.scenario
        start = scenario.now
        with (
            patch("quorumlog._connection.leader_finder.Connection", scenario.connect),
            patch("quorumlog._connection.leader_finder.time", Mock(monotonic=lambda: scenario.now)),
        ):
            for step in steps:
                question, _, expected = step.partition(" -> ")
                self.assertEqual(expected, scenario.answer(question.split()), step)
        return scenario.now - start

    def test_cases(self) -> None:
        for name, *steps in shared_cases.cases("leader.txt"):
            self.scenario = Scenario()
            with self.subTest(name):
                self.run_steps(*steps)

    def test_the_time_for_a_handshake_doubles_up_to_a_limit_until_the_node_is_fast_again(self) -> None:
        self.run_steps("given b", "set a delay=99000")
        self.assertEqual([1, 2, 4, 8, 8], [self.run_steps("find -> none") for _ in range(5)])
        self.assertEqual(1, self.run_steps("set a delay=0", "find -> a", "set a delay=99000", "find -> none"))

    def test_a_silent_node_gets_no_more_time_while_the_others_do_not_name_it(self) -> None:
        self.run_steps("given abc", "set a delay=99000", "retry -> none")
        self.assertEqual(1, self.run_steps("set bc leader=", "find -> none"))
        self.assertEqual(1, self.run_steps("set b leader=c", "find -> none"))
        self.assertEqual(0, self.run_steps("set c leader=c", "find -> c"))

    def test_a_slow_leader_is_used_at_an_address_that_no_member_advertises(self) -> None:
        self.run_steps("given bd", "set a state=down", "set d leader=d delay=1100", "retry -> d")
