import asyncio
import threading
import unittest
from unittest.mock import patch

from scripted_link import FIELDS, raising
from scripted_tracking import Key
from shared_cases import cases
from test_outbox import Django
from tracked_cases import FILES, Case

from quorumlog import BulkResult, Job, JobCounts, JobRefused, SendError, Submission, WaitTimeout
from quorumlog.testing import FakeJobs


class FakeTrackedJobsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs()
        self.mail = self.jobs.declare("mail", tracked=True, lazy=True)

    def test_shared_cases(self) -> None:
        for lines in (case for file in FILES for case in cases(file)):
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

    def test_key_from_an_enum_is_its_value(self) -> None:
        handle = self.mail.submit(FIELDS, key=Key.EXPORT, delay=60)
        self.assertTrue(self.mail.cancel(Key.EXPORT))
        self.assertEqual("canceled", handle.status().state)

    def test_outcome_lacks_the_time_that_a_dead_letter_keeps(self) -> None:
        handles = [self.mail.submit(FIELDS, delay=delay) for delay in (10, 20, 30)]
        self.jobs.drain("mail", lambda job: None, 15)
        self.assertRaises(KeyError, self.jobs.drain, "mail", raising(KeyError()), 25)
        handles[2].cancel()
        has_time = {status.state: bool(status.job.due_at) for status in (handle.status() for handle in handles)}
        self.assertEqual({"done": False, "dead": True, "canceled": False}, has_time)

    def test_strict_order_refuses_to_cancel_a_running_job(self) -> None:
        def cancel(job: Job) -> None:
            results.append(self.jobs.queue(job.queue).cancel_all("running"))

        results: list[BulkResult] = []
        for is_strict in (True, False):
            queue = self.jobs.declare(str(is_strict), tracked=True, max_in_flight=1, strict_order=is_strict)
            queue.submit(FIELDS)
            self.jobs.drain(queue, cancel)
        self.assertEqual([BulkResult(refused=1), BulkResult(changed=1)], results)

    def test_plain_id_that_is_used_as_a_key_gets_one_warning(self) -> None:
        job_id = "1798931365842-0"
        with self.assertNoLogs("quorumlog"):
            self.mail.job(self.mail.submit(FIELDS).id).status()
            self.mail.job("other").status()
        with self.assertLogs("quorumlog") as logs:
            self.mail.job(job_id).status()
            self.mail.job(job_id).status()
        self.assertEqual([True], ["from submit" in line for line in logs.output])

    def test_retry_of_a_handler_adds_no_second_successor(self) -> None:
        added: list[bool] = []

        async def poll(job: Job) -> None:
            added.append((await self.mail.asubmit(FIELDS, key="k", delay=3600)).added)
            if job.attempt() == 1:
                raise OSError

        self.mail.submit(FIELDS, key="k")
        self.jobs.worker(self.mail).start(poll)
        self.jobs.run_worker(self.mail)
        self.assertEqual([True, False], added)

    def test_worker_with_too_many_queues_is_refused_at_once(self) -> None:
        queues = [self.jobs.queue(f"q{n}") for n in range(16_385)]
        self.assertRaisesRegex(ValueError, "has 16385", self.jobs.worker, *queues)
        self.jobs.worker(queues[1], *queues[1:])

    def test_remedy_for_a_running_job_has_all_unfinished_states(self) -> None:
        handle = self.mail.submit(FIELDS)
        with self.assertRaisesRegex(JobRefused, "'scheduled', 'ready', 'running', 'retrying'"):
            self.jobs.drain("mail", lambda job: handle.cancel())

    def test_stalled_submissions_take_no_thread_from_other_calls(self) -> None:
        async def send() -> None:
            stalled = asyncio.gather(self.mail.asubmit(FIELDS), self.mail.asubmit_all([]))
            await asyncio.sleep(0)
            await self.mail.asend(FIELDS)
            is_sent.set()
            self.assertEqual([True, [True]], await stalled)

        is_sent = threading.Event()
        with (
            patch("quorumlog._producer.calls._THREADS", 1),
            patch.object(self.mail, "_submit", lambda jobs: [is_sent.wait(20)]),
        ):
            asyncio.run(send())

    def test_outbox_submits_in_each_mode(self) -> None:
        outbox = self.mail.outbox(Django(autocommit=False))
        outbox.submit({"to": "first"}, key="a")
        outbox.submit({"to": "duplicate"}, key="a", until="started")
        outbox.submit({"to": "replaced"}, key="b")
        outbox.submit({"to": "later"}, key="b", replace=True, delay=60)
        self.assertEqual([{"to": "first"}, {"to": "later"}], [each.fields for each in self.jobs.recorded(self.mail)])
        self.assertEqual(["ready", "scheduled"], [self.mail.job(key).status().state for key in "ab"])

        def submit_again(job: Job) -> None:
            if job.text("to") == "first":
                outbox.submit({"to": "duplicate"}, key="a")
                outbox.submit({"to": "second"}, key="a", until="started")

        self.assertEqual(2, self.jobs.drain(self.mail, submit_again))
        self.assertEqual("second", self.mail.job("a").status().job.text("to"))

    def test_outbox_records_no_submission_that_the_cluster_would_refuse(self) -> None:
        self.mail.schedule("plain", 60, FIELDS)
        for queue in (self.mail, self.jobs.queue("untracked")):
            queue.outbox(Django(autocommit=False)).submit(FIELDS, key="plain")
        self.assertEqual([1, 0], [len(self.jobs.recorded(queue)) for queue in ("mail", "untracked")])

    def test_outbox_cancels_by_key_or_id_but_does_not_schedule_a_tracked_key(self) -> None:
        outbox = self.mail.outbox(Django(autocommit=False))
        handles = [self.mail.submit(FIELDS, key="a"), self.mail.submit(FIELDS, key="b", delay=60)]
        outbox.schedule("b", 60, FIELDS)
        self.assertEqual("scheduled", handles[1].status().state)
        outbox.cancel("a")
        outbox.cancel(handles[1].id)
        self.assertEqual(["canceled", "canceled"], [handle.status().state for handle in handles])
