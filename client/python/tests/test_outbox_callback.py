"""What the outbox asks of a callback, and what the test client records."""

import asyncio
import json
import unittest
from collections.abc import Callable
from datetime import datetime, timedelta, timezone
from types import SimpleNamespace
from unittest.mock import create_autospec

from quorumlog import SendError
from quorumlog.testing import FakeJobs

FIELDS = {"to": "ada"}
HOUR = timedelta(hours=1)


def reply(job: str, transaction_id: str = "7") -> str:
    """Answers as the SQL function does."""
    request = json.loads(job)
    outcome = "inserted" if request.get("transaction") == transaction_id else transaction_id
    return f"quorumlog:1:{request['nonce']}:{outcome}"


async def async_reply(job: str) -> str:
    return reply(job)


def cycle(text: str) -> object:
    rows: list[object] = []
    rows += [rows, [text]]
    return rows


class CallbackTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs()
        self.mail = self.jobs.queue("mail")

    def recipients(self) -> list[str]:
        return [each.fields["to"] for each in self.jobs.recorded(self.mail)]

    def test_the_reply_is_found_in_every_shape_of_result(self) -> None:
        self.mail.outbox(lambda job: [{"column": reply(job)}]).send(FIELDS)
        self.mail.outbox(lambda job: (reply(job).encode(),)).send(FIELDS)
        self.mail.outbox(lambda job: cycle(reply(job))).send(FIELDS)
        self.mail.outbox(lambda job: SimpleNamespace(fetchall=lambda: [(reply(job),)])).send(FIELDS)
        self.assertEqual(["ada"] * 4, self.recipients())

    def test_a_result_without_the_reply_fails_before_the_job_is_passed(self) -> None:
        cached = reply('{"nonce": "earlier"}')
        callbacks: list[Callable[[str], object]] = [str, json.loads, cycle, len, lambda job: cached, lambda job: None]
        for wrong in callbacks:
            callback = create_autospec(reply, side_effect=wrong)
            self.assertRaisesRegex(TypeError, "return the rows", self.mail.outbox(callback).send, FIELDS)
            callback.assert_called_once()
        self.assertEqual([], self.recipients())

    def test_an_async_callback_needs_asend(self) -> None:
        async def without_await(job: str) -> object:
            return async_reply(job)

        for callback in (async_reply, without_await, lambda job: SimpleNamespace(fetchall=lambda: async_reply(job))):
            self.assertRaisesRegex(TypeError, "await asend", self.mail.outbox(callback).send, FIELDS)
            asyncio.run(self.mail.outbox(callback).asend(FIELDS))
        self.assertEqual(["ada"] * 3, self.recipients())

    def test_each_send_needs_one_transaction_for_its_two_calls(self) -> None:
        transaction_ids = iter("11222345")
        outbox = self.mail.outbox(lambda job: reply(job, next(transaction_ids)))
        outbox.send({"to": "ada"})
        outbox.send({"to": "bob"})
        self.assertRaisesRegex(RuntimeError, "needs a transaction", outbox.send, FIELDS)
        self.assertRaisesRegex(RuntimeError, "needs a transaction", asyncio.run, outbox.asend(FIELDS))
        self.assertEqual(["ada", "bob"], self.recipients())

    def test_other_errors_arrive_unchanged_so_that_the_application_can_retry(self) -> None:
        callback = create_autospec(reply, side_effect=ConnectionError("in quorumlog_send"))
        self.assertRaises(ConnectionError, self.mail.outbox(callback).send, FIELDS)

    def test_the_test_client_schedules_replaces_cancels_and_drains(self) -> None:
        outbox = self.mail.outbox(reply)
        outbox.send({"to": "now"})
        outbox.send_in(HOUR, {"to": "in"})
        outbox.send_at(datetime.now(timezone.utc) + 3 * HOUR, {"to": "at"})
        self.mail.schedule("kept", HOUR, {"to": "replaced"})
        outbox.schedule("kept", HOUR, {"to": "keyed"})
        outbox.schedule("gone", HOUR, {"to": "canceled"})
        outbox.cancel("gone")
        self.assertEqual(["now", "in", "at", "keyed"], self.recipients())
        self.assertEqual(1, self.jobs.drain(self.mail, lambda job: None))
        self.assertEqual(2, self.jobs.drain(self.mail, lambda job: None, 2 * HOUR))

    def test_what_only_the_cluster_would_refuse_does_not_fail_the_outbox(self) -> None:
        outbox = self.mail.outbox(reply)
        self.mail.repeat("key", {"to": "recurring"}, every=HOUR)
        outbox.schedule("key", HOUR, {"to": "nobody"})
        self.jobs.fail_next_send()
        outbox.send({"to": "ada"})
        self.assertRaises(SendError, self.mail.send, FIELDS)
        self.jobs.close()
        outbox.send({"to": "bob"})
        self.assertEqual(["recurring", "ada", "bob"], self.recipients())
