"""What a worker tells the cluster for a job's history: stacks, limits, the last progress, and that it is alive."""

import threading
import time
from functools import partial
from typing import Any
from unittest.mock import patch

from scripted_link import FIELDS, LOST_REPLY, after, raising, until, wait
from scripted_retries import RetryingTest, fail
from scripted_tracking import LEVEL_TOO_LOW, full

from quorumlog import Job, JobsError, Postpone, Reject, RetryPolicy
from quorumlog._values.job import Handler
from quorumlog._worker.held_job import HeldJob, PendingReport
from quorumlog._worker.progress_reporter import ProgressReporter
from quorumlog._worker.report import Report
from quorumlog._worker.reporter import _next_batches

TRACKED = ("job-serial", "7", "job-key", "k")
PRESENCE = "XREADGROUP GROUP workers c1 STREAMS mail other 18446744073709551615-0 18446744073709551615-0$"


class HistoryTest(RetryingTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("XJOBDONE|XJOBPROGRESS", 1)

    def run_job(self, handler: Handler, fields: tuple[str, ...] = TRACKED, **options: Any) -> list[str]:
        self.deliver(fields)
        with self.worker(**options).start(handler) as worker:
            until(lambda: self.outcomes)
            self.assertNotEqual("failed", worker.state)
        return self.link.full_requests("XNACK|XJOB")


class DetailsTest(HistoryTest):
    def test_failure_has_its_stack_and_the_queues_limit(self) -> None:
        stack = r'RuntimeError\n  File ".*scripted_retries.py", line \d+, in fail\n.*'
        self.assertRegex(self.run_job(fail)[0], f"(?s)FAIL REASON RuntimeError: boom STACK {stack} ATTEMPTS 5 IFOWNER")

    def test_limit_is_the_lower_of_the_policy_that_applies_and_the_queue(self) -> None:
        cases: list[tuple[Handler, int, str]] = [
            (fail, 3, "FAIL DELAY .* ATTEMPTS 3"),
            (fail, 8, "FAIL DELAY .* ATTEMPTS 5"),
            (fail, 1, "FATAL REASON .* ATTEMPTS 1"),
            (raising(Reject("no")), 3, "FATAL REASON .* ATTEMPTS 3"),
            (Job.json, 3, "FAIL REASON .* ATTEMPTS 5"),
        ]
        for handler, attempts, expected in cases:
            with self.subTest(expected):
                self.setUp()
                [report] = self.run_job(handler, retry=RetryPolicy(delay=1, attempts=attempts))
                self.assertRegex(report, f"(?s){expected} IFOWNER")
                self.assertIn(" STACK ", report)

    def test_postponing_has_no_details(self) -> None:
        self.assertEqual(
            ["XNACK mail workers SILENT DELAY 1000 IFOWNER c1 IDS 1 1-0"], self.run_job(raising(Postpone(1)))
        )

    def test_refused_report_stops_the_worker_with_the_nodes_error(self) -> None:
        self.link.always("XNACK", LEVEL_TOO_LOW)
        self.deliver()
        self.assertRaisesRegex(JobsError, "needs level 12", self.worker().run, fail)
        self.assertEqual(1, len(self.link.requests("XNACK")))

    def test_stacks_count_toward_the_size_of_a_request(self) -> None:
        reports = [Report("fail", reason=str(n), stack="x" * 8000) for n in range(100)]
        pending = [PendingReport(HeldJob("mail", "1-0", {}, "c"), "c", report, None) for report in reports]
        self.assertEqual(31, len(_next_batches(pending)))


class CheckpointTest(HistoryTest):
    def set_twice(self, job: Job, error: Exception | None = None) -> None:
        job.set_progress(1)
        self.link.wait_for("XJOBPROGRESS")
        job.set_progress(2)
        if error is not None:
            raise error

    def test_last_progress_precedes_a_failure_or_a_release_and_each_repeat(self) -> None:
        for error in (RuntimeError(), Reject(), Postpone(1)):
            with self.subTest(error):
                self.setUp()
                self.link.once("XNACK", LOST_REPLY)
                requests = self.run_job(partial(self.set_twice, error=error), retry=RetryPolicy(delay=1))
                self.assertEqual(["XJOBPROGRESS mail workers c1 1-0 2"] * 2, requests[-4::2])
                self.assertEqual(["XNACK"] * 2, [request.split()[0] for request in requests[-3::2]])

    def test_success_sends_no_further_progress(self) -> None:
        self.deliver(TRACKED)
        with patch("quorumlog._worker.progress_reporter._INTERVAL", 3600), self.worker().start(self.set_twice):
            self.link.wait_for("XJOBDONE")
        self.assertEqual(1, len(self.link.requests("XJOBPROGRESS")))

    def test_refused_progress_does_not_hold_up_the_report(self) -> None:
        self.link.always("XJOBPROGRESS .* 2$", JobsError("OOM"))
        self.run_job(partial(self.set_twice, error=RuntimeError()))
        self.assertEqual((["failed"], 1), (self.outcomes, len(self.link.requests("XNACK"))))

    def test_report_waits_for_the_older_progress_in_flight(self) -> None:
        may_answer = threading.Event()
        handler = partial(self.set_twice, error=RuntimeError())
        self.link.once("XJOBPROGRESS", after(may_answer.wait, 1))
        self.addCleanup(may_answer.set)
        self.deliver(TRACKED)
        with patch("quorumlog._worker.progress_reporter._LAST_REQUEST", 60), self.worker().start(handler) as worker:
            until(lambda: worker._ledger.in_state("finishing") or self.outcomes)
            self.link.wait_for_more("XCLAIM", 2)
            self.assertEqual([], self.link.requests("XNACK"))
            may_answer.set()
            self.link.wait_for("XNACK")

    def test_run_keeps_its_outcome_if_closing_ends_while_it_waits_for_its_progress(self) -> None:
        is_waiting, may_continue = threading.Event(), threading.Event()
        self.addCleanup(may_continue.set)

        def unconfirmed(reporter: ProgressReporter, held: HeldJob, waits: bool) -> None:
            is_waiting.set()
            may_continue.wait()

        def handler(job: Job) -> None:
            until(lambda: job._cancellation.is_requested)  # The worker still reports such a run after closing.
            job.follow_up("mail", FIELDS)

        self.link.always("MULTI", JobsError("NOPERM no"))
        self.deliver(TRACKED)
        with (
            patch.multiple("quorumlog._worker.worker", CLOSING_END=0, _STOP_AT_CLOSING=0),
            patch.object(ProgressReporter, "unconfirmed", unconfirmed),
            self.worker(time_limit=0.01).start(handler),
        ):
            until(is_waiting.is_set)
        may_continue.set()
        until(lambda: self.outcomes)
        self.assertEqual(["failed"], self.outcomes)

    def test_hung_handler_leaves_its_stack_and_progress(self) -> None:
        def handler(job: Job) -> None:
            job.set_progress(1)
            job._time_limit = 0
            self.link.wait_for("XNACK")

        no_loop = patch.object(ProgressReporter, "step", lambda reporter: time.sleep(0.01))
        with no_loop, patch("quorumlog._worker.ledger._STOP_TIME", 0):
            requests = self.run_job(handler, time_limit=3600)
        self.assertRegex(
            "; ".join(requests), "XJOBPROGRESS mail workers c1 1-0 1; XNACK .* STACK TimeoutError ATTEMPTS 5"
        )

    def test_handler_reads_the_last_progress_by_its_jobs_id(self) -> None:
        found: list[object] = []

        async def handler(job: Job) -> None:
            found.append(await job.alast_progress())
            self.link.always("XJOBGET", JobsError("NOGROUP"))
            found.append(job.last_progress())

        self.link.always("XJOBGET mail FULL 7:k$", [[*full("running"), "last-progress", '{"row":5}']])
        self.run_job(handler)
        self.assertEqual([{"row": 5}, None], found)

    def test_plain_job_does_not_ask_for_its_last_progress(self) -> None:
        self.assertEqual([], self.run_job(Job.last_progress, ("to", "ada")))
        self.assertEqual(["done"], self.outcomes)

    def test_job_for_a_test_has_the_progress_that_was_set(self) -> None:
        job = Job.of({})
        self.assertIsNone(job.last_progress())
        job.set_progress(5)
        self.assertEqual(5, job.last_progress())


class PresenceTest(HistoryTest):
    def test_busy_worker_shows_itself_in_all_its_queues_until_it_closes(self) -> None:
        self.link.deliver("1-0")
        self.link.always(PRESENCE, LOST_REPLY)
        worker = self.jobs.worker(self.mail, self.jobs.queue("other"), grace_period=0)
        with patch("quorumlog._worker.presence._INTERVAL", 0), patch("quorumlog._worker.fetcher._ROUND", 0.01):
            with worker.start(wait):
                until(lambda: worker._ledger.in_state("running"))
                self.link.wait_for_more(PRESENCE, 2)
                self.assertEqual("running", worker.state)
            count = len(self.link.requests("XREADGROUP"))
            worker._receiver.fetcher.presence.show_if_due()
        self.assertEqual(count, len(self.link.requests("XREADGROUP")))

    def test_it_costs_one_request_in_ten_seconds(self) -> None:
        start = time.monotonic()
        presence = self.jobs.worker(self.mail)._receiver.fetcher.presence
        with patch("quorumlog._worker.presence.time") as clock:
            for seconds in (9, 100, 109, 111):
                clock.monotonic.return_value = start + seconds
                presence.show_if_due()
        self.assertEqual(2, len(self.link.requests("XREADGROUP")))
