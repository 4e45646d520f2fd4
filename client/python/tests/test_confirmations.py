"""A worker logs, and tells on_result, only what the cluster has confirmed."""

import threading
import time
from collections.abc import Callable
from contextvars import ContextVar
from typing import Any
from unittest.mock import patch

from scripted_link import FIELDS, LOST_REPLY, REPORTS, ScriptedTest, after, delivery, raising, until, wait

from quorumlog import Job, JobResult, JobRouter, JobsError, JobType, Postpone, Reject, RetryPolicy

OUTAGE = JobsError("NOLEADER none")
FULL = JobsError("OOM the table is full")
SECOND_ATTEMPT = [["1-0", "c", 0, 2]]
TWO_JOBS = [["mail", [["1-0", ["to", "a"]], ["2-0", ["to", "b"]]]]]

HANDLERS: dict[str, Callable[[Job], object]] = {
    "done": lambda job: None,
    "failed": raising(ValueError("wrong")),
    "postponed": raising(Postpone(1)),
    "rejected": raising(Reject("never")),
}

tenant = ContextVar("tenant", default="none")


def ignore_cancellation(job: Job) -> None:
    until(lambda: job._cancellation.is_requested)


class OutcomeTest(ScriptedTest):
    def test_outcome_is_lost_only_if_the_first_transmission_had_no_effect(self) -> None:
        for own, handler in HANDLERS.items():
            unsure = "unknown" if own == "done" else own
            for replies, expected in (([1], own), ([0], "lost"), ([OUTAGE, 0], "lost"), ([LOST_REPLY, 0], unsure)):
                with self.subTest(f"{own} {replies}"):
                    self.setUp()
                    for reply in reversed(replies):
                        self.link.once(REPORTS, reply)
                    self.reports_of(handler)
                    self.assertEqual([expected], self.outcomes)

    def test_refused_report_and_missing_attempt_are_lost(self) -> None:
        self.link.once("XACK", JobsError("NOPERM"))
        self.reports_of(lambda job: None)
        self.link.deliver("2-0")
        with self.worker(retry=RetryPolicy(delay=1)).start(HANDLERS["failed"]):
            until(lambda: len(self.outcomes) == 2)
        self.assertEqual((["lost", "lost"], []), (self.outcomes, self.link.requests("XNACK")))

    def test_each_observed_job_gets_its_own_answer(self) -> None:
        results: dict[str, str] = {}
        self.link.once("XREADGROUP", TWO_JOBS)
        self.link.always("XACK", OUTAGE)
        worker = self.jobs.worker(
            self.mail, concurrency=2, on_result=lambda result: results.update({result.job.id: result.outcome})
        )
        with worker.start(lambda job: None):
            until(lambda: len(worker._ledger.reports()) == 2)
            self.link.wait_for_more("XACK", 4)
            self.assertEqual({}, results)
            self.link.always("XACK .* 1-0$", 0)
            self.link.always("XACK .* 2-0$", 1)
        self.assertEqual({"1-0": "lost", "2-0": "done"}, results)

    def test_jobs_that_nobody_observes_share_a_command(self) -> None:
        self.link.once("XREADGROUP", TWO_JOBS)
        self.link.always("XACK mail workers .-0$", OUTAGE)
        with self.jobs.worker(self.mail, concurrency=2).start(lambda job: None):
            self.link.wait_for("XACK mail workers 1-0 2-0")

    def test_fate_of_a_canceled_handler_is_what_the_cluster_has_answered(self) -> None:
        fates: dict[str, list[object]] = {
            "and the job counts as done": [1],
            "and the job is no longer this worker's": [0],
            "but the cluster has not confirmed its result": [0, LOST_REPLY],
        }
        for fate, last_to_first in fates.items():
            with self.subTest(fate), self.assertLogs("quorumlog") as logs:
                self.setUp()
                for reply in last_to_first:
                    self.link.once("XACK", reply)
                self.link.deliver("1-0")
                with self.jobs.worker(self.mail, time_limit=0.001).start(ignore_cancellation):
                    self.link.wait_for("XACK")
                self.assertEqual([True], [line.endswith(fate) for line in logs.output if "has ended" in line])

    def test_closing_without_an_answer_calls_on_result_before_it_returns(self) -> None:
        self.link.always("XNACK", LOST_REPLY)
        self.link.deliver("1-0")
        with (
            patch("quorumlog._worker.worker.CLOSING_END", 0),
            patch("quorumlog._worker.receiver.LAST_RESULTS", 20),
            self.worker().start(wait),
        ):
            self.link.wait_for("XCLAIM")
        self.assertEqual(["postponed"], self.outcomes)

    def test_job_is_not_done_if_the_worker_closes_in_an_outage(self) -> None:
        self.link.always("XACK", OUTAGE)
        self.link.deliver("1-0")
        with (
            patch.multiple("quorumlog._worker.worker", CLOSING_END=0, _STOP_AT_CLOSING=0),
            patch("quorumlog._worker.receiver.LAST_RESULTS", 20),
            self.worker().start(HANDLERS["done"]),
        ):
            self.link.wait_for("XACK")
        self.assertEqual(["unknown"], self.outcomes)

    def test_follow_ups_that_are_unconfirmed_when_closing_ends_get_a_warning_and_one_result(self) -> None:
        # These are the first replies. Each further transaction stays in flight, unless a lazy declaration holds it up.
        cases: dict[str, tuple[list[object], str]] = {
            "in flight": ([], "unknown"),
            "in flight after waiting for room": ([FULL], "unknown"),
            "not sent after a lost reply": ([LOST_REPLY], "unknown"),
            "not sent after a refusal": ([OUTAGE], "lost"),
        }
        for name, (replies, outcome) in cases.items():
            with self.subTest(name):
                self.setUp()
                self.close_during_follow_ups(replies, outcome, is_sent=name.startswith("in flight"))

    def close_during_follow_ups(self, replies: list[object], outcome: str, is_sent: bool) -> None:
        is_stalled, may_continue = threading.Event(), threading.Event()
        self.addCleanup(may_continue.set)

        def stall() -> None:
            is_stalled.set()
            may_continue.wait()

        def declare(queue: str) -> None:
            if not is_sent and self.link.requests("MULTI"):
                stall()

        self.link.always("MULTI", after(stall, [1, "2-0"]))
        for reply in replies:
            self.link.once("MULTI", reply)
        self.link.deliver("1-0")
        with (
            patch.multiple("quorumlog._worker.worker", CLOSING_END=0, _STOP_AT_CLOSING=0),
            patch("quorumlog._worker.receiver.LAST_RESULTS", 20),
            patch.object(self.jobs._setup, "declare_if_lazy", declare),
            self.assertLogs("quorumlog") as logs,
            self.worker().start(lambda job: job.follow_up("mail", FIELDS)) as worker,
        ):
            until(is_stalled.is_set)
        self.assertEqual([outcome], self.outcomes)
        self.assertIn("closes without an answer", "".join(logs.output))
        may_continue.set()
        until(lambda: not worker._ledger.needs_cluster())
        self.assertEqual(([outcome], len(replies) + is_sent), (self.outcomes, len(self.link.requests("MULTI"))))

    def test_blocked_on_result_after_follow_ups_does_not_look_like_an_outage(self) -> None:
        may_return = threading.Event()
        self.addCleanup(may_return.set)
        self.link.deliver("1-0")
        worker = self.jobs.worker(self.mail, grace_period=0, on_result=lambda result: may_return.wait())
        with (
            patch("quorumlog._worker.worker._STOP_AT_CLOSING", 0),
            self.assertNoLogs("quorumlog"),
            worker.start(lambda job: job.follow_up("mail", FIELDS)),
        ):
            self.link.wait_for("MULTI")


class SlotTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.events: list[str] = []
        self.link.deliver("2-0")
        self.link.deliver("1-0")

    def handle(self, job: Job) -> None:
        tenant.set(job.id)
        self.events.append(f"run {job.id}")

    def test_next_read_overlaps_the_report_but_on_result_can_stop_after_one_job(self) -> None:
        def on_result(result: JobResult) -> None:
            self.events.append(f"result {tenant.get()}")
            worker.close()

        worker = self.jobs.worker(self.mail, on_result=on_result)
        self.link.once("XACK", after(lambda: until(lambda: worker._ledger.in_state("ready")), 1))
        worker.run(self.handle)
        self.assertEqual(["run 1-0", "result 1-0"], self.events)
        self.assertEqual(["XNACK mail workers SILENT IFOWNER c1 IDS 1 2-0"], self.link.requests("XNACK"))

    def test_full_cluster_frees_the_slot_and_its_thread(self) -> None:
        threads = set()

        def handle(job: Job) -> None:
            threads.add(threading.get_ident())
            self.handle(job)

        self.link.always("XACK", FULL)
        worker = self.jobs.worker(self.mail, on_result=lambda result: self.events.append(f"result {tenant.get()}"))
        with worker.start(handle):
            until(lambda: len(self.events) == 2)
            self.link.always("XACK", 1)
        self.assertEqual(["result 1-0", "result 2-0"], sorted(self.events[2:]))
        self.assertEqual((["run 1-0", "run 2-0"], 1), (self.events[:2], len(threads)))

    def test_blocked_on_result_does_not_look_like_an_outage(self) -> None:
        may_return = threading.Event()
        self.addCleanup(may_return.set)
        worker = self.jobs.worker(self.mail, grace_period=0, on_result=lambda result: may_return.wait())
        with self.assertNoLogs("quorumlog"), worker.start(self.handle):
            until(lambda: worker._ledger.in_state("ready"))
        self.assertEqual(["XGROUP DELCONSUMER mail workers c1"], self.link.requests("XGROUP"))


class FailureLineTest(ScriptedTest):
    def first_line(self, **options: Any) -> str:
        with self.assertLogs("quorumlog") as logs, self.worker(**options).start(HANDLERS["failed"]):
            until(lambda: any("has failed" in line for line in logs.output))
            self.link.always("XNACK|XPENDING", [])
        return next(record.getMessage() for record in logs.records if "has failed" in record.getMessage())

    def setUp(self) -> None:
        super().setUp()
        self.link.always("XPENDING mail workers 1-0", SECOND_ATTEMPT)
        patience = patch("quorumlog._worker.announcement._FAILURE_LOG", 20)
        patience.start()
        self.addCleanup(patience.stop)

    def test_line_has_the_type_and_the_attempt_from_one_lookup(self) -> None:
        for retry in (None, RetryPolicy(delay=1)):
            self.setUp()
            fields = ["job-serial", "7", "job-key", "mail-17", "job-type", "wel\ncome"]
            self.link.once("XREADGROUP", [["mail", [["1-0", fields]]]])
            expected = r"attempt 2 of the 'wel\ncome' job 7:mail-17 of 'mail' has failed: ValueError: wrong"
            self.assertEqual(expected, self.first_line(retry=retry))
            self.assertEqual(1, len(self.link.requests("XPENDING mail workers 1-0")))

    def test_line_and_reason_have_only_the_start_of_a_long_type(self) -> None:
        self.link.once("XREADGROUP", [["mail", [["1-0", ["job-type", "x" * 100_000]]]]])
        with self.assertLogs("quorumlog") as logs, self.worker().start(JobRouter().on(JobType("other", str), print)):
            until(lambda: self.outcomes)
        self.assertRegex(logs.output[0], "the 'x{200}' job 1-0 .* the job type 'x{200}'")

    def test_attempt_of_another_worker_is_not_named(self) -> None:
        self.link.deliver("1-0")
        self.link.once("XNACK", 0)
        self.assertEqual("job 1-0 of 'mail' has failed: ValueError: wrong", self.first_line())

    def test_outage_delays_the_line_only_briefly(self) -> None:
        self.link.deliver("1-0")
        self.link.always("XNACK|XPENDING", OUTAGE)
        with patch("quorumlog._worker.announcement._FAILURE_LOG", 0.01):
            self.assertEqual("job 1-0 of 'mail' has failed: ValueError: wrong", self.first_line())


class ExpiredDeliveryTest(ScriptedTest):
    deliveries_expire = True

    def deliver_slowly(self, start: str, job_id: str) -> None:
        self.link.once(start, after(lambda: time.sleep(0.16), delivery("mail", job_id)))

    def test_job_from_a_slow_read_starts_only_if_it_is_still_owned(self) -> None:
        for read in ("XREADGROUP .*BLOCK", "XREADGROUP .* ISOLATED"):
            with self.subTest(read):
                self.setUp()
                started: list[Job] = []
                self.link.always("XCLAIM", ["2-0"])
                self.deliver_slowly(read, "2-0")
                self.deliver_slowly(read, "1-0")
                with self.worker().start(started.append):
                    self.link.wait_for(REPORTS)
                self.assertEqual((["2-0"], ["done"]), ([job.id for job in started], self.outcomes))
