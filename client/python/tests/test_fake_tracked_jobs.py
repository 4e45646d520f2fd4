import asyncio
import unittest
from unittest.mock import patch

from scripted_link import FIELDS, raising
from shared_cases import cases
from test_outbox import Django
from tracked_cases import Case

from quorumlog import JobCounts, SendError, Submission, WaitTimeout
from quorumlog.testing import FakeJobs


class FakeTrackedJobsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs()
        self.mail = self.jobs.declare("mail", tracked=True, lazy=True)

    def test_shared_cases(self) -> None:
        for lines in cases("tracked.txt"):
            with self.subTest(lines[0]), FakeJobs() as jobs:
                Case(jobs).run(lines)

    def test_wait_runs_nothing_and_names_drain(self) -> None:
        handle = self.mail.submit(FIELDS)
        self.assertRaisesRegex(WaitTimeout, "drain", handle.wait)
        self.assertEqual([handle.id], [each.job.id for each in self.jobs.recorded("mail")])

    def test_concurrent_drain_ends_a_wait(self) -> None:
        async def result() -> object:
            waiting = asyncio.create_task(self.mail.submit(FIELDS).wait_async())
            await asyncio.sleep(0)
            await self.jobs.adrain("mail", lambda job: job.set_result(1))
            return (await waiting).result()

        with patch.object(self.mail._job_store, "longest_wait", 20):
            self.assertEqual(1, asyncio.run(result()))

    def test_clear_keeps_only_the_tracking(self) -> None:
        handle = self.mail.submit(FIELDS)
        self.mail.pause()
        self.jobs.clear()
        self.assertEqual(("unknown", False), (handle.status().state, self.mail.is_paused()))

    def test_failed_job_is_kept_only_by_a_tracked_queue(self) -> None:
        for name, dead in (("mail", 1), ("other", 0)):
            self.jobs.queue(name).send(FIELDS)
            self.assertRaises(KeyError, self.jobs.drain, name, raising(KeyError()))
            self.assertEqual(JobCounts(dead=dead), self.jobs.declare(name, tracked=True).counts())

    def test_refused_bulk_submission_adds_nothing(self) -> None:
        self.mail.schedule("b", 60, FIELDS)
        self.assertRaises(SendError, self.mail.submit_all, [Submission(FIELDS, key=key) for key in "ab"])
        self.assertEqual(JobCounts(scheduled=1), self.mail.counts())

    def test_duplicate_is_found_beside_a_plain_job_with_its_key(self) -> None:
        self.mail.submit(FIELDS, key="a")
        self.mail.schedule("a", 60, FIELDS)
        self.assertFalse(self.mail.submit(FIELDS, key="a").added)

    def test_outbox_can_only_remove_a_scheduled_job(self) -> None:
        outbox = self.mail.outbox(Django(autocommit=False))
        handles = [self.mail.submit(FIELDS, key="a"), self.mail.submit(FIELDS, key="b", delay=60)]
        outbox.schedule("b", 60, FIELDS)
        self.assertEqual("scheduled", handles[1].status().state)
        outbox.cancel("a")
        outbox.cancel("b")
        self.assertEqual(["ready", "unknown"], [handle.status().state for handle in handles])
