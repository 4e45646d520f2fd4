"""Runs the shared cases for repeated sends. The real Link takes part, because it makes the last check of the time."""

import asyncio
import re
import threading
import unittest
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any
from unittest.mock import Mock, patch

import shared_cases
from scripted_link import FIELDS, LOST_REPLY, ScriptedLink

from quorumlog import Jobs, JobsError, Queue, SendError, Submission

# A case describes the requests with FIELDS, and all others succeed.
TESTED = "(XADD|XJOBADD|MULTI) .* to ada"
OTHER = {"to": "bob"}
SUBMITTED = [1, "7"]
ERRORS = {"lost": LOST_REPLY, "refused": JobsError("TRYAGAIN not now"), "full": JobsError("OOM no room")}


class ScriptedConnection:
    """Answers the attempts of one case, and keeps the time."""

    address = "127.0.0.1:1"
    status = Mock(is_leader=False)  # The pool keeps only connections to a leader.

    def __init__(self, duration: int, attempts: list[list[str]], success: object) -> None:
        self.now = self.used_at = 0.0
        self.most_sends_in_request = 0
        self.script = ScriptedLink()
        self.script.always("XINFO CONFIG mail$", ["idmp-duration", duration, "idmp-maxsize", 2])
        self.script.always(TESTED, success)
        for reply, seconds in reversed(attempts):
            self.script.once(TESTED, partial(self._reply_after, int(seconds), ERRORS.get(reply, success)))

    def _reply_after(self, seconds: int, reply: object) -> object:
        self.now += seconds
        return reply

    def exchange(self, sent: Sequence[Any], *_: object) -> list[Any]:
        commands = [command for command in sent if command != ["STATUS"]]
        if commands[0] == ["MULTI"]:
            words = [word for command in commands for word in command]
            replies = [b"QUEUED"] * (len(commands) - 1) + self.script.pipeline([words])
        else:
            sends = sum(command[0] == "XADD" for command in commands)
            self.most_sends_in_request = max(self.most_sends_in_request, sends)
            replies = self.script.pipeline(commands)
        return replies + [None] * (len(sent) - len(commands))

    def close(self) -> None:
        pass


class RepeatsTest(unittest.TestCase):
    def check(self, call: Callable[[Queue], object], success: object = "1-0", job_count: int = 1) -> None:
        for line in shared_cases.lines("repeats.txt"):
            with self.subTest(line):
                duration, attempts_text, result = re.split(r" \| | -> ", line)
                attempts = [attempt.split() for attempt in attempts_text.split(", ")]
                self.connection = ScriptedConnection(int(duration), attempts, success)
                self.assertEqual(None if result == "added" else ("unavailable", job_count), self.error_of(call))

                requests = self.connection.script.requests(TESTED)
                first_lost = [reply for reply, _ in attempts].index("lost")
                self.assertEqual(len(attempts), len(requests))
                self.assertIn(" IDMP ", requests[first_lost])
                self.assertEqual({requests[first_lost]}, set(requests[first_lost:]))

    def error_of(self, call: Callable[[Queue], object]) -> tuple[str, int] | None:
        with (
            patch("time.monotonic", lambda: self.connection.now),
            patch("time.sleep"),
            patch("quorumlog._connection.pool.LeaderFinder.find", return_value=self.connection),
            Jobs(servers=self.connection.address, timeout=3600) as jobs,
        ):
            try:
                call(jobs.queue("mail"))
            except SendError as error:
                return error.kind, error.uncertain
        return None

    def test_send(self) -> None:
        self.check(lambda mail: mail.send(FIELDS))

    def test_send_once(self) -> None:
        self.check(lambda mail: mail.send_once("order-17", FIELDS))

    def test_submit(self) -> None:
        self.check(lambda mail: mail.submit(FIELDS), SUBMITTED)

    def test_send_all(self) -> None:
        self.check(lambda mail: mail.send_all([FIELDS, FIELDS]), ["1-0", "2-0"], 2)

    def test_submit_all(self) -> None:
        self.check(lambda mail: mail.submit_all([Submission(FIELDS), Submission(FIELDS)]), [SUBMITTED, SUBMITTED], 2)

    def test_last_batch_of_one_job(self) -> None:
        self.check(lambda mail: mail.send_all([OTHER, OTHER, FIELDS]))

    def test_async_send(self) -> None:
        self.check(lambda mail: asyncio.run(mail.asend(FIELDS)))

    def test_async_submit(self) -> None:
        self.check(lambda mail: asyncio.run(mail.asubmit(FIELDS)), SUBMITTED)

    def test_shared_send(self) -> None:
        with patch("quorumlog._producer.shared_sends.SEND_CONNECTIONS", 1):
            self.check(lambda mail: asyncio.run(self.send_shared(mail)))

    async def send_shared(self, mail: Queue) -> None:
        """A first send holds the only connection, so the other two wait and share a request."""
        are_waiting = threading.Event()
        self.connection.script.once("XADD", lambda: are_waiting.wait(20) and "1-0")
        sends = asyncio.gather(mail.asend(OTHER), mail.asend(OTHER), mail.asend(FIELDS))
        asyncio.get_running_loop().call_soon(are_waiting.set)
        try:
            await sends
        finally:
            self.assertEqual(2, self.connection.most_sends_in_request)
