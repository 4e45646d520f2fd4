import socket
import unittest
from typing import Any
from unittest.mock import patch

import redis

from quorumlog._connection.connection import Connection, pack
from quorumlog._connection.settings import Address, Settings
from quorumlog._fields import Command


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


class PackTest(unittest.TestCase):
    def test_requests_equal_those_of_redis_py(self) -> None:
        commands: list[Command] = [["XADD", "é", b"\xff\r\n", b"", -17], ["STATUS"]]
        self.assertEqual(b"".join(redis.Connection().pack_commands(commands)), pack(commands))

    def test_a_wrong_argument_is_no_broken_connection(self) -> None:
        wrong: list[Any] = [None, True, ["mail"]]
        for word in wrong:
            self.assertRaises(TypeError, pack, [["XLEN", word]])
