import contextlib
import functools
import math
import os
import select
import socket
import ssl
import sys
import threading
import time
import unittest
from typing import Any
from unittest.mock import Mock, patch

import redis

from quorumlog import JobsError
from quorumlog._connection.cluster import Cluster
from quorumlog._connection.connection import Connection, pack
from quorumlog._connection.leader_finder import LeaderFinder
from quorumlog._connection.leader_watch import LeaderWatch
from quorumlog._connection.pool import Pool
from quorumlog._connection.settings import Address, Settings
from quorumlog._connection.status import Status
from quorumlog._connection.watched_socket import open_socket
from quorumlog._values.fields import Command


class ConnectionTest(unittest.TestCase):
    def test_the_installed_redis_py_reads_replies_and_the_kinds_of_errors(self) -> None:
        kinds = {"OOM": "full", "TRYAGAIN": "unavailable", "NOPERM": "forbidden", "WRONGPASS": "unauthenticated"}
        with socket.create_server(("127.0.0.1", 0)) as server, patch.object(Connection, "_greet"):
            address = Address(*server.getsockname())
            connection = Connection(address, Settings(str(address)), 20)
            self.addCleanup(connection.close)
            with server.accept()[0] as node:
                node.sendall(b"*2\r\n:1\r\n*-1\r\n" + "".join(f"-{code} no\r\n" for code in kinds).encode())
                reply, *errors = connection.exchange([["PING"]] * (1 + len(kinds)), 20)
        self.assertEqual([1, None], reply)
        self.assertEqual(list(kinds.values()), [error.kind for error in errors])


class OpeningTest(unittest.TestCase):
    """The server accepts no connection, so only its kernel answers, until the backlog is full."""

    def setUp(self) -> None:
        self.server = socket.create_server(("127.0.0.1", 0), backlog=0)
        self.addCleanup(self.server.close)
        self.address = Address(*self.server.getsockname())
        self.settings = Settings(str(self.address))

    def fill_backlog(self) -> None:
        if sys.platform != "linux":
            self.skipTest("only Linux ignores a connection after the first one")
        self.addCleanup(socket.create_connection(self.address).close)
        select.select([self.server], [], [])

    def assert_ends_with_the_leadership(self) -> None:
        cluster = Mock()
        cluster.is_leader_at.side_effect = [True, True, True, False]
        with self.assertRaisesRegex(redis.ConnectionError, "is no longer the leader"):
            LeaderFinder(self.settings, cluster).connect(self.address, 20)

    def test_the_wait_for_a_connection_ends_when_another_node_leads(self) -> None:
        self.fill_backlog()
        self.assert_ends_with_the_leadership()

    def test_the_wait_for_a_tls_handshake_ends_when_another_node_leads(self) -> None:
        self.settings.tls = Mock(context=lambda: ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
        self.assert_ends_with_the_leadership()

    def test_the_wait_for_the_status_ends_when_another_node_leads(self) -> None:
        self.assert_ends_with_the_leadership()

    def test_a_connection_may_take_many_ticks(self) -> None:
        self.fill_backlog()
        make_room = functools.cache(lambda: self.server.accept()[0].close())
        with open_socket(self.address, 60, make_room) as opened:
            self.assertEqual(self.address, opened.getpeername())

    def test_the_next_ip_address_of_a_name_is_tried_after_a_timeout(self) -> None:
        self.fill_backlog()
        with socket.create_server(("127.0.0.1", 0)) as other:
            targets = [(socket.AF_INET, socket.SOCK_STREAM, 0, "", each.getsockname()) for each in (self.server, other)]
            with patch("socket.getaddrinfo", return_value=targets), open_socket(self.address, 0.2, None) as opened:
                self.assertEqual(other.getsockname(), opened.getpeername())


def status_text(node_id: int, leader_id: int) -> str:
    role = "leader" if node_id == leader_id else "follower"
    return f"node_id:{node_id}\r\ncluster_id:x\r\nterm:{leader_id}\r\nrole:{role}\r\nleader_id:{leader_id}"


class SilentHandshakeTest(unittest.TestCase):
    """The first node accepts no connection, so only its kernel answers."""

    def setUp(self) -> None:
        self.servers = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
        for server in self.servers:
            self.addCleanup(server.close)
        self.silent, self.other = (Address(*server.getsockname()) for server in self.servers)
        self.cluster = Cluster([self.silent, self.other])

    def serve(self) -> None:
        """The other node names the silent one as the leader once, and then leads."""
        leader_ids = iter([1])

        def answer(node: socket.socket) -> None:
            with node, contextlib.suppress(OSError):
                while node.recv(100):
                    text = status_text(2, next(leader_ids, 2))
                    node.sendall(f"${len(text)}\r\n{text}\r\n".encode())

        for _ in ("the watch", "the search"):
            threading.Thread(target=answer, args=[self.servers[1].accept()[0]], daemon=True).start()

    def test_a_first_handshake_ends_when_another_node_leads(self) -> None:
        threading.Thread(target=self.serve, daemon=True).start()
        with (
            patch("quorumlog._connection.leader_finder.HandshakeTimes") as times,
            patch("quorumlog._connection.leader_watch.USUAL", 20),
            patch.object(self.cluster, "on_no_answer") as on_no_answer,
        ):
            times().of.return_value = 20
            finder = LeaderFinder(Settings(str(self.silent)), self.cluster)
            self.addCleanup(setattr, finder.watch, "is_closed", True)
            with contextlib.closing(finder.find(math.inf)) as found:
                self.assertEqual(self.other, found.address)
        times().on_timeout.assert_not_called()
        on_no_answer.assert_not_called()

    def leaves_after(self, node: Address, node_id: int, leader_id: int) -> bool:
        started = time.monotonic()
        self.cluster.learn(node, Status(status_text(node_id, leader_id)))
        return self.cluster.has_leader_elsewhere(self.silent, started)

    def test_only_a_new_answer_of_another_leader_ends_it(self) -> None:
        self.assertFalse(self.leaves_after(self.silent, 1, 1))
        self.assertFalse(self.leaves_after(self.other, 1, 1), "a tunnel to the same node")
        self.assertFalse(self.leaves_after(self.other, 2, 3), "the named leader may be out of reach")
        self.assertTrue(self.leaves_after(self.other, 2, 2))
        self.assertFalse(self.cluster.has_leader_elsewhere(self.silent, time.monotonic() + 1))


class ForkTest(unittest.TestCase):
    """Under gevent, a call in flight continues in the child."""

    def setUp(self) -> None:
        self.server = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(self.server.close)
        self.address = Address(*self.server.getsockname())
        self.settings = Settings(str(self.address))
        self.addCleanup(patch.stopall)
        patch.object(Connection, "_greet").start()

    def test_child_neither_writes_to_nor_reads_from_a_connection_of_its_parent(self) -> None:
        connection = Connection(self.address, self.settings, 20)
        self.addCleanup(connection.close)
        with self.server.accept()[0] as node:
            node.sendall(b":1\r\n")
            child = os.fork()
            if child == 0:
                try:
                    list(connection.exchange([["CHILD"]], 20))
                finally:
                    os._exit(0)
            os.waitpid(child, 0)
            node.sendall(b":2\r\n")
            self.assertEqual([1], list(connection.exchange([["PARENT"]], 20)))
            self.assertEqual(pack([["PARENT"]]), node.recv(100))

    def test_child_drops_a_connection_that_its_parent_was_opening(self) -> None:
        opened = socket.create_connection(self.address)

        def connect(*_: object) -> socket.socket:
            patch("os.getpid", return_value=os.getpid() + 1).start()
            return opened

        patch("quorumlog._connection.connection.open_socket", connect).start()
        self.assertRaisesRegex(OSError, "forked", Connection, self.address, self.settings, 20)

    def test_child_sends_no_request_that_was_waiting_for_a_connection(self) -> None:
        pool = Pool(self.settings, Cluster([self.address]))
        connection = Mock()
        patch.object(pool, "_open", return_value=connection).start()
        patch("os.getpid", return_value=os.getpid() + 1).start()
        self.assertRaisesRegex(JobsError, "forked", pool.send, [["XADD"]], math.inf, math.inf)
        connection.exchange.assert_not_called()


class LeaderWatchTest(unittest.TestCase):
    def leaves(self, block: float, waited: float) -> bool:
        watch = LeaderWatch(Mock(is_deposed=lambda status: True), Mock())
        with patch("quorumlog._connection.leader_watch.time", Mock(monotonic=lambda: waited)):
            try:
                watch.check(Mock(used_at=0), block)
            except redis.ConnectionError:
                return True
        return False

    def test_a_deposed_leader_is_left_soon_after_the_block_time_but_never_at_once(self) -> None:
        for block, overdue in [(0, 0.25), (0.1, 0.25), (0.2, 0.3), (1, 1.1)]:
            with self.subTest(block):
                self.assertFalse(self.leaves(block, overdue - 0.01))
                self.assertTrue(self.leaves(block, overdue + 0.01))


class PackTest(unittest.TestCase):
    def test_requests_equal_those_of_redis_py(self) -> None:
        commands: list[Command] = [["XADD", "é", b"\xff\r\n", b"", -17], ["STATUS"]]
        self.assertEqual(b"".join(redis.Connection().pack_commands(commands)), pack(commands))

    def test_a_wrong_argument_is_no_broken_connection(self) -> None:
        wrong: list[Any] = [None, True, ["mail"]]
        for word in wrong:
            self.assertRaises(TypeError, pack, [["XLEN", word]])
