import asyncio
import os
import unittest
from datetime import datetime, timedelta, timezone
from unittest.mock import patch

from scripted_link import FIELDS
from test_middleware import Tenant

from quorumlog import Job, JobCounts, JobsError, SendError
from quorumlog.testing import FakeJobs


class FakeJobsTest(unittest.TestCase):
    def setUp(self) -> None:
        with patch.dict(os.environ, {"QUORUMLOG_SERVERS": "not an address"}):
            self.jobs = FakeJobs(middleware=[Tenant()])
        self.mail = self.jobs.declare("mail")

    def test_awaited_send_is_recorded_without_middleware(self) -> None:
        jobs = FakeJobs()
        asyncio.run(jobs.queue("mail").asend(FIELDS))
        self.assertEqual(1, len(jobs.recorded("mail")))

    def test_keys_replace_and_cancel(self) -> None:
        noon = datetime(2130, 1, 1, 12, tzinfo=timezone.utc)
        self.mail.repeat("digest", FIELDS, cron="0 9 * * *", zone="UTC")
        self.mail.schedule("a", 60, FIELDS)
        self.mail.schedule("a", noon, FIELDS)
        self.mail.schedule("b", 60, FIELDS)
        self.assertTrue(self.mail.cancel("b"))
        self.assertFalse(self.mail.cancel("b"))
        self.assertEqual(self.mail.send_once("id", FIELDS), self.mail.send_once("id", FIELDS))
        recorded = [(each.key, each.due_at, each.rule) for each in self.jobs.recorded("mail")]
        self.assertEqual([("digest", None, "cron 0 9 * * * UTC"), ("a", noon, None), (None, None, None)], recorded)
        self.assertEqual(["a", "digest"], [each.job.key for each in self.mail.scheduled(9)])
        self.assertEqual(JobCounts(scheduled=2, ready=1), self.mail.counts())
        self.assertEqual(1, self.jobs.drain("mail", lambda job: None))
        self.jobs.clear()
        self.assertEqual([], self.jobs.recorded("mail"))

    def test_key_replaces_neither_a_due_job_nor_one_of_the_other_kind(self) -> None:
        self.mail.schedule("a", 0, FIELDS)
        self.assertFalse(self.mail.cancel("a"))
        self.mail.repeat("a", FIELDS, every=60)
        self.assertRaisesRegex(SendError, "cancel 'a' first", self.mail.schedule, "a", 60, FIELDS)
        self.assertEqual(JobCounts(scheduled=1, ready=1), self.mail.counts())

    def test_real_code_validates(self) -> None:
        self.assertRaises(TypeError, self.mail.send_all, [FIELDS, {"a": None}])
        self.assertRaises(ValueError, self.mail.send_at, datetime(2030, 1, 1), FIELDS)
        self.assertRaises(JobsError, self.jobs.declare, "mail", strict_order=False)
        self.assertEqual([], self.jobs.recorded("mail"))

    def test_one_send_fails(self) -> None:
        self.jobs.fail_next_send("full")
        with self.assertRaises(SendError) as caught:
            self.mail.send(FIELDS)
        self.assertEqual("full", caught.exception.kind)
        self.mail.send(FIELDS)
        self.assertEqual(1, len(self.jobs.recorded("mail")))

    def test_only_a_successful_job_has_follow_ups(self) -> None:
        def handler(job: Job) -> None:
            job.follow_up("other", FIELDS)
            if job.text("to") == "bob":
                raise KeyError("bob")

        self.mail.send_all([FIELDS, {"to": "bob"}])
        self.assertRaises(KeyError, self.jobs.drain, self.mail, handler)
        self.assertEqual(["ada"], [each.job.text("tenant") for each in self.jobs.recorded("other")])

    def test_endless_chain_of_delays_stops_at_the_given_time(self) -> None:
        self.mail.send(FIELDS)
        count = self.jobs.drain("mail", lambda job: job.follow_up("mail", FIELDS, delay=3600), timedelta(hours=2.5))
        self.assertEqual(3, count)

    def test_endless_chain_without_delays_is_an_error_but_a_backlog_is_none(self) -> None:
        def handler(job: Job) -> None:
            self.assertNotEqual("0-99", job.id)
            job.follow_up("mail", FIELDS)

        with patch("quorumlog.testing._fake_jobs._MAX_ADDED_RUNS", 5):
            self.mail.send_all([FIELDS] * 10)
            self.assertEqual(10, self.jobs.drain("mail", lambda job: None))
            self.mail.send(FIELDS)
            self.assertRaisesRegex(RuntimeError, "adds itself", self.jobs.drain, "mail", handler)

    def test_clock_is_advanced_only_while_a_job_runs(self) -> None:
        other = self.jobs.queue("other")
        other.send_in(3600, FIELDS)
        self.mail.send_in(7200, FIELDS)
        self.assertRaises(KeyError, self.jobs.drain, "mail", lambda job: job.text("missing"), until=7200)
        self.assertEqual(JobCounts(scheduled=1), other.counts())

    def test_follow_up_of_a_future_job_is_ready_at_once(self) -> None:
        self.mail.send_in(3600, FIELDS)
        self.jobs.drain("mail", lambda job: job.follow_up("other", FIELDS), until=3600)
        self.assertEqual(1, self.jobs.drain("other", lambda job: None))

    def test_recorded_fields_are_text(self) -> None:
        self.mail.schedule("key", 60, {"to": "ada", "count": 2})
        self.assertEqual({"to": "ada", "count": "2", "tenant": "none"}, self.jobs.recorded("mail")[0].fields)

    def test_worker_runs_nothing_and_adrain_uses_the_callers_loop(self) -> None:
        loops = []

        async def handler(job: Job) -> None:
            loops.append(asyncio.get_running_loop())

        async def main() -> None:
            async with self.jobs:
                worker = await self.jobs.worker(self.mail).astart(handler)
                await self.mail.asend(FIELDS)
                self.assertEqual("running", worker.state)
                self.assertEqual(JobCounts(ready=1), await self.mail.acounts())
            self.assertEqual("stopped", worker.state)
            await self.jobs.adrain("mail", handler)
            self.assertEqual([asyncio.get_running_loop()], loops)

        asyncio.run(main())
        self.assertRaisesRegex(SendError, "closed", self.mail.send, FIELDS)
