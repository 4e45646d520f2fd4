"""A handler that ignores its time limit or the end of the grace period does not let its job run twice."""

import threading
import time
from collections.abc import Callable
from typing import Any
from unittest.mock import patch

from scripted_link import FIELDS, RELEASED, after, until
from scripted_retries import REPORTS, RetryingTest

from quorumlog import Job, JobResult, JobsError, RetryPolicy, Worker
from quorumlog._worker.held_job import ACTIVE

REASON = "the time limit is over: the handler has not stopped"
ACKNOWLEDGED = "XACK mail workers 1-0"
DELETED = "XGROUP DELCONSUMER mail workers c1"
OUTAGE = JobsError("NOLEADER none")


class StubbornTest(RetryingTest):
    def setUp(self) -> None:
        super().setUp()
        self.may_end = threading.Event()
        self.addCleanup(self.end_handlers)
        self.runs: list[Job] = []
        self.then: Callable[[Job], object] = lambda job: None
        self.set_constant("ledger._STOP_TIME", 0)
        self.set_constant("worker._STOP_AT_CLOSING", 0)

    def end_handlers(self) -> None:
        """Otherwise, their lines could appear in the log of a later test."""
        self.may_end.set()
        ledgers = [worker._ledger for worker in self.jobs._workers]
        until(lambda: all(not ledger.in_state(*ACTIVE) and ledger.are_all_announced() for ledger in ledgers))

    def set_constant(self, name: str, seconds: float) -> None:
        patched = patch(f"quorumlog._worker.{name}", seconds)
        patched.start()
        self.addCleanup(patched.stop)

    def hang(self, job: Job) -> None:
        self.runs.append(job)
        self.may_end.wait()
        self.then(job)

    def start(self, **options: Any) -> Worker:
        self.link.deliver("1-0")
        worker = self.worker(**options).start(self.hang)
        until(lambda: self.runs)
        return worker


class HungTest(StubbornTest):
    def test_job_fails_with_a_reason_and_a_late_success_is_acknowledged(self) -> None:
        worker = self.start(time_limit=0.001)
        until(lambda: self.outcomes)
        self.assertEqual("unhealthy", worker.state)
        self.may_end.set()
        self.link.wait_for("XACK")
        worker.close()
        failed = f"XNACK mail workers FAIL REASON {REASON} IFOWNER c1 IDS 1 1-0"
        self.assertEqual(([failed, ACKNOWLEDGED], ["failed"]), (self.link.requests(REPORTS), self.outcomes))

    def test_failure_passes_the_policy_and_a_late_throw_reports_nothing(self) -> None:
        policies = {
            "FATAL": RetryPolicy(delay=1, attempts=1),
            "FAIL DELAY 7000": RetryPolicy(delay=lambda _, error: 7 * isinstance(error, TimeoutError), jitter=0),
        }
        for words, retry in policies.items():
            with self.subTest(words):
                self.setUp()
                self.set_attempt(1)
                self.then = lambda job: 1 / 0
                with self.start(time_limit=0.001, retry=retry):
                    until(lambda: self.outcomes)
                    self.end_handlers()
                expected = f"XNACK mail workers {words} REASON {REASON} IFOWNER c1 IDS 1 1-0"
                self.assertEqual(([expected], ["failed"]), (self.link.requests(REPORTS), self.outcomes))

    def test_job_is_renewed_until_the_timeout_of_its_attempt(self) -> None:
        self.link.policy("redeliver", 1500, "backoff", 600_000)
        self.set_attempt(8)
        with self.start(time_limit=0.001) as worker:
            until(lambda: worker.state == "unhealthy")
            self.link.wait_for_more("XCLAIM", 4)
            self.end_handlers()
        self.assertEqual(([ACKNOWLEDGED], ["done"]), (self.link.requests(REPORTS), self.outcomes))

    def test_another_delivery_fails_too_without_a_run_or_a_result(self) -> None:
        self.start(time_limit=0.001, concurrency=2)
        until(lambda: self.outcomes)
        self.link.deliver("1-0")
        until(lambda: len(self.link.requests(f"XNACK .*{REASON}")) == 2)
        self.assertEqual((1, ["failed"]), (len(self.runs), self.outcomes))

    def test_on_result_may_close_the_worker(self) -> None:
        self.set_constant("receiver.LAST_RESULTS", 20)
        results: list[JobResult] = []

        def on_result(result: JobResult) -> None:
            worker.close()
            self.assertFalse(worker._ended.is_set())
            results.append(result)

        self.link.deliver("1-0")
        worker = self.jobs.worker(self.mail, time_limit=0.001, grace_period=0, on_result=on_result)
        worker.run(self.hang)
        until(lambda: results)
        self.assertEqual((TimeoutError, REASON), (type(results[0].error), str(results[0].error)))

    def test_run_fails_its_hung_jobs_before_it_ends(self) -> None:
        self.link.policy("redeliver", 600_000)
        self.link.deliver("1-0")
        self.assertRaisesRegex(
            JobsError, "every slot", self.worker(time_limit=0.001, fail_when_hung=True).run, self.hang
        )
        self.link.deliver("2-0")
        worker = self.worker(time_limit=0.001)

        def stop_once_hung() -> None:
            until(lambda: worker.state == "unhealthy")
            worker.stop()

        threading.Thread(target=stop_once_hung).start()
        worker.run(self.hang)
        self.assertEqual(2, len(self.link.requests(f"XNACK .*{REASON}")))

    def test_close_leaves_a_hung_job_its_time(self) -> None:
        self.link.policy("redeliver", 600_000)
        with self.start(time_limit=0.001) as worker:
            until(lambda: worker.state == "unhealthy")
        self.assertEqual([], self.link.requests(REPORTS))

    def test_hung_on_dead_fails_its_call_and_is_given_up_at_the_last_delivery(self) -> None:
        self.set_constant("worker_options._DEFAULT_DEAD_TIME_LIMIT", 0.001)
        self.set_attempt(9)
        self.deliver_letter()
        self.worker(on_dead=self.hang).start(self.hang)
        self.link.wait_for(f"XNACK mail:dead on-dead:workers FAIL REASON {REASON}")
        self.set_attempt(10)
        with self.assertLogs("quorumlog", "ERROR"):
            # On a busy machine, a delivery can fail before the worker has learned its number.
            while not self.link.requests("XACK mail:dead on-dead:workers 1-0"):
                self.deliver_letter_again()
            self.jobs.close()
        self.assertEqual(1, len(self.runs))

    def deliver_letter_again(self) -> None:
        count = len(self.link.requests(REPORTS))
        self.assertLess(count, 8)
        self.deliver_letter()
        until(lambda: len(self.link.requests(REPORTS)) > count)


class ClosedTest(StubbornTest):
    def close_client(self, **options: Any) -> Worker:
        worker = self.start(**options)
        self.jobs.close()
        return worker

    def assert_ends(self, worker: Worker) -> None:
        until(lambda: worker._receiver.ended.is_set() and self.link._pool._watch.is_closed)

    def test_job_is_renewed_and_reported_after_the_client_has_closed(self) -> None:
        worker = self.close_client()
        reads = self.link.requests("XREADGROUP")
        self.link.wait_for_more("XCLAIM .* 1-0 ", 3)
        self.assertEqual(([], False), (self.link.requests("XGROUP"), self.link._pool._watch.is_closed))
        self.may_end.set()
        self.assert_ends(worker)
        until(lambda: self.outcomes)
        self.assertEqual([ACKNOWLEDGED, DELETED], self.link.requests("XN?ACK|XGROUP"))
        self.assertEqual((["done"], "stopped", reads), (self.outcomes, worker.state, self.link.requests("XREADGROUP")))

    def test_only_a_later_close_of_the_client_waits_for_the_report_of_a_late_handler(self) -> None:
        self.set_constant("receiver._RETURN_AT_EXIT", 20)
        self.link.always("XACK", after(lambda: time.sleep(0.1), 1))
        start = time.monotonic()
        self.close_client()
        self.assertLess(time.monotonic() - start, 20)
        self.may_end.set()
        self.jobs.close()
        self.assertEqual(["done"], self.outcomes)

    def test_later_close_waits_only_briefly_for_a_handler_and_for_the_cluster(self) -> None:
        self.set_constant("receiver._REPORT_AT_EXIT", 0.05)
        self.link.always("XACK", OUTAGE)
        self.close_client()
        self.jobs.close()
        self.may_end.set()
        self.link.wait_for("XACK")
        self.jobs.close()
        self.assertEqual([], self.outcomes)
        self.link.always("XACK", 1)

    def test_follow_ups_of_a_canceled_handler_are_announced_once_and_outlast_an_outage(self) -> None:
        self.set_constant("worker.CLOSING_END", 0)
        self.set_constant("receiver.LAST_RESULTS", 20)
        self.link.always("MULTI", OUTAGE)
        self.then = lambda job: job.follow_up("mail", FIELDS)
        worker = self.start()
        worker._ledger.cancel_all()
        self.may_end.set()
        self.link.wait_for("MULTI")
        self.jobs.close()
        self.assertEqual(["unknown"], self.outcomes)
        self.link.always("MULTI", [1, "2-0"])
        self.assert_ends(worker)
        self.assertEqual(["unknown"], self.outcomes)

    def test_throw_gives_the_job_back(self) -> None:
        self.then = lambda job: 1 / 0
        worker = self.close_client()
        self.may_end.set()
        self.assert_ends(worker)
        self.assertEqual([RELEASED], self.link.requests(REPORTS))

    def test_methods_of_the_job_work_but_not_those_of_the_client(self) -> None:
        def then(job: Job) -> None:
            self.assertRaisesRegex(JobsError, "closed", self.mail.send, FIELDS)
            job.follow_up("lazy", {"attempt": job.attempt()})

        self.then = then
        self.set_attempt(3)
        self.jobs.declare("lazy", lazy=True)
        self.link.always("XINFO CONFIG lazy:scheduled", ["replaceby", "job-key"])
        self.close_client()
        self.may_end.set()
        until(lambda: self.outcomes)
        self.assertEqual(["done"], self.outcomes)
        self.assertRegex(self.link.wait_for("MULTI XACK"), "XADD lazy .* attempt 3$")

    def test_time_limit_still_applies(self) -> None:
        worker = self.close_client(time_limit=3600)
        self.runs[0]._time_limit = 0
        self.assert_ends(worker)
        self.assertEqual([True], [REASON in report for report in self.link.requests(REPORTS)])

    def test_lost_job_ends_the_worker(self) -> None:
        worker = self.close_client()
        self.link.always("XCLAIM", [])
        self.assert_ends(worker)
        self.may_end.set()
        until(lambda: self.outcomes)
        self.assertEqual((["lost"], [DELETED]), (self.outcomes, self.link.requests("XN?ACK|XGROUP")))

    def test_outage_ends_the_worker_in_a_limited_time(self) -> None:
        self.set_constant("receiver._LAST_REPORTS", 0.05)
        self.link.always("XACK", OUTAGE)
        worker = self.close_client()
        self.may_end.set()
        self.assert_ends(worker)
        until(lambda: self.outcomes)

    def test_worker_that_has_failed_keeps_its_job_too(self) -> None:
        worker = self.start(concurrency=2)
        self.link.always("XREADGROUP", JobsError("NOPERM"))
        until(worker._ended.is_set)
        self.link.wait_for_more("XCLAIM .* 1-0 ", 3)

    def test_on_dead_keeps_its_letter(self) -> None:
        self.set_attempt(1)
        self.deliver_letter()
        self.worker(on_dead=self.hang).start(self.hang)
        until(lambda: self.runs)
        self.jobs.close()
        self.link.wait_for_more("XCLAIM mail:dead", 3)
        self.set_constant("receiver._RETURN_AT_EXIT", 20)
        self.link.always("XACK", after(lambda: time.sleep(0.1), 1))
        with self.assertLogs("quorumlog") as logs:
            self.may_end.set()
            self.jobs.close()
        self.assertRegex(logs.output[0], "dead job 7-0 of 'mail' has ended, and the job counts as done")
        self.link.wait_for("XACK mail:dead on-dead:workers 1-0")
