"""A worker's reads, reports and renewals."""

import time

from scripted_link import FIELDS, LOST_REPLY, REPORTS, ScriptedTest, delivery, raising, until, wait

from quorumlog import JobsError, Postpone, Reject, Retry


class ReceiverTest(ScriptedTest):
    def test_success_is_acknowledged(self) -> None:
        self.assertEqual(["XACK mail workers 1-0"], self.reports_of(lambda job: None))
        self.assertEqual(["XGROUP DELCONSUMER mail workers c1"], self.link.requests("XGROUP"))

    def test_under_a_limit_only_the_owner_acknowledges(self) -> None:
        self.link.policy("maxpending", 5, "redeliver", 60_000)
        self.assertEqual(["XACK mail workers IFOWNER c1 1-0"], self.reports_of(lambda job: None))

    def test_failure_is_not_acknowledged(self) -> None:
        for error, words in [
            (ValueError("boom"), "FAIL REASON ValueError: boom"),
            (Retry(1.5, "busy"), "FAIL DELAY 1500 REASON busy"),
            (Retry(-1, "busy"), "FAIL DELAY 0 REASON busy"),
            (Postpone(2.25), "SILENT DELAY 2250"),
            (Reject("never"), "FATAL REASON never"),
        ]:
            with self.subTest(words):
                self.setUp()
                self.assertEqual([f"XNACK mail workers {words} IFOWNER c1 IDS 1 1-0"], self.reports_of(raising(error)))

    def test_follow_ups_share_a_transaction_with_the_acknowledgment(self) -> None:
        self.link.always("MULTI", JobsError("CONFLICT not the owner"))
        self.link.once("MULTI", LOST_REPLY)
        addition = "XADD mail:scheduled NOMKSTREAM NOKEY * to ada job-at +1s500ms"
        reports = self.reports_of(lambda job: job.follow_up("mail", FIELDS, delay=1.5))
        self.assertEqual([f"MULTI XACK mail workers IFOWNER c1 1-0; {addition}"] * 2, reports)
        self.assertEqual(["unknown"], self.outcomes)

    def test_lost_job_is_canceled_and_not_reported(self) -> None:
        self.link.always("XCLAIM", [])
        self.assertEqual([], self.reports_of(wait))
        self.assertEqual(["XCLAIM mail workers c1 0 1-0 JUSTID IFOWNER c1"], self.link.requests("XCLAIM"))
        self.assertEqual(["lost"], self.outcomes)

    def test_report_without_a_reply_is_repeated_and_retires_the_name(self) -> None:
        self.link.once("XNACK", LOST_REPLY)
        self.link.deliver("1-0")
        with self.worker().start(raising(Reject("never"))):
            self.link.wait_for("XREADGROUP GROUP workers c2")
        report = "XNACK mail workers FATAL REASON never IFOWNER c1 IDS 1 1-0"
        self.assertEqual([report, report], self.link.requests(REPORTS))

    def test_after_a_lost_read_only_unknown_jobs_are_released(self) -> None:
        self.link.once("XPENDING", [["1-0"], ["2-0"]])
        self.link.once("XREADGROUP .*BLOCK", LOST_REPLY)
        self.link.deliver("1-0")
        self.worker(concurrency=2).start(wait)
        read = self.link.wait_for("XREADGROUP GROUP workers c2 MAXCOUNT")
        self.assertEqual("XREADGROUP GROUP workers c2 MAXCOUNT 1 BLOCK 200 SKIPISOLATED STREAMS mail >", read)
        self.assertEqual(["XNACK mail workers SILENT IFOWNER c1 IDS 1 2-0"], self.link.requests(REPORTS))
        self.assertEqual([], self.link.requests("XGROUP"))

    def test_full_cluster_delays_a_report_but_not_the_reads(self) -> None:
        self.link.always("XACK", JobsError("OOM the table is full"))
        self.link.deliver("1-0")
        with self.worker().start(lambda job: None) as worker:
            until(lambda: worker.state == "waiting")
            self.link.wait_for_more("XREADGROUP", 3)
            self.link.always("XACK", 1)
        self.assertEqual("stopped", worker.state)

    def test_closing_releases_a_job_that_stops(self) -> None:
        self.link.deliver("1-0")
        with self.worker().start(wait):
            self.link.wait_for("XCLAIM")
        self.assertEqual(["XNACK mail workers SILENT IFOWNER c1 IDS 1 1-0"], self.link.requests(REPORTS))

    def test_run_ends_with_the_kind_of_its_cause(self) -> None:
        self.link.always("XREADGROUP", JobsError("NOGROUP no such group"))
        with self.assertRaises(JobsError) as caught:
            self.worker().run(wait)
        self.assertEqual("missing", caught.exception.kind)

    def test_process_runs_one_isolated_job_at_a_time(self) -> None:
        self.link.once("XREADGROUP .* ISOLATED", delivery("mail", "1-0"))
        with self.worker(concurrency=2).start(wait):
            self.link.wait_for("XREADGROUP .* MAXCOUNT 1 BLOCK 100 ")
            self.worker().start(wait)
            self.link.wait_for("XREADGROUP GROUP workers c2 MAXCOUNT 1 BLOCK 200 SKIPISOLATED STREAMS mail >")
            self.assertEqual(["XREADGROUP GROUP workers c1 ISOLATED STREAMS mail >"], self.link.requests(".* ISOLATED"))
        self.link.wait_for("XREADGROUP GROUP workers c2 ISOLATED")

    def test_idle_worker_asks_for_an_isolated_job_once_per_second(self) -> None:
        start = time.monotonic()
        self.worker().start(wait)
        self.link.wait_for_more("XREADGROUP", 20)
        self.assertLess(len(self.link.requests(".* ISOLATED")), 2 + time.monotonic() - start)
