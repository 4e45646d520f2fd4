import unittest
from typing import Any

import redis

from quorumlog._connection.connection import pack
from quorumlog._fields import Command


class PackTest(unittest.TestCase):
    def test_requests_equal_those_of_redis_py(self) -> None:
        commands: list[Command] = [["XADD", "é", b"\xff\r\n", b"", -17], ["STATUS"]]
        self.assertEqual(b"".join(redis.Connection().pack_commands(commands)), pack(commands))

    def test_a_wrong_argument_is_no_broken_connection(self) -> None:
        wrong: list[Any] = [None, True, ["mail"]]
        for word in wrong:
            self.assertRaises(TypeError, pack, [["XLEN", word]])
