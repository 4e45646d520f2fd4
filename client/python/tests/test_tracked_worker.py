import os
from unittest.mock import patch

from scripted_link import FIELDS, LOST_REPLY, until
from scripted_tracking import TrackedTest, brief

from quorumlog import Job, JobsError
from quorumlog._values.job import Handler
from quorumlog._worker.held_job import HeldJob, PendingReport
from quorumlog._worker.ledger import Ledger
from quorumlog._worker.policies import Policies
from quorumlog._worker.progress_reporter import ProgressReporter
from quorumlog._worker.report import Report
from quorumlog._worker.reporter import _next_batches

DONE = "XJOBDONE mail workers 1-0"
TRACKED = ("job-serial", "7", "job-key", "k")


def set_result(job: Job) -> None:
    job.set_result(["ä", 1])


def follow_up(job: Job) -> None:
    set_result(job)
    job.follow_up("mail", FIELDS)


class TrackedWorkerTest(TrackedTest):
    def run_job(self, handler: Handler, fields: tuple[str, ...] = TRACKED) -> list[str]:
        self.outcomes.clear()
        self.link.once("XREADGROUP", [["mail", [["1-0", list(fields)]]]])
        with self.worker().start(handler) as worker:
            until(lambda: self.outcomes)
        self.assertEqual("stopped", worker.state)
        return self.link.requests("XJOBDONE|XACK|XNACK|MULTI")

    def test_result_is_repeated_until_any_reply(self) -> None:
        self.script("XJOBDONE", LOST_REPLY, 0)
        self.assertEqual([f'{DONE} RESULT ["ä",1]'] * 2, self.run_job(set_result))

    def test_limited_queue_checks_the_owner_and_no_return_value_is_stored(self) -> None:
        self.link.policy("maxpending", 1)
        self.assertEqual([f"{DONE} IFOWNER c1"], self.run_job(lambda job: 1))

    def test_serial_is_an_ordinary_field_elsewhere(self) -> None:
        jobs: list[Job] = []
        self.run_job(jobs.append, (*TRACKED, "job-serial", "3"))
        reports = self.run_job(jobs.append, ("job-serial", "3", "job-at", "0", "job-key", "k"))
        self.assertEqual([DONE, "XACK mail workers 1-0"], reports)
        self.assertEqual([("7:k", "3"), ("1-0", "3")], [(job.id, job.text("job-serial")) for job in jobs])
        self.assertRaisesRegex(RuntimeError, "has ended", jobs[0].set_result, 1)

    def test_refused_result_is_dropped(self) -> None:
        self.link.always(".* RESULT", JobsError("TOOBIG"))
        with self.assertLogs("quorumlog", "WARNING"):
            self.assertEqual(f"{DONE} DROPPED 8", self.run_job(set_result)[-1])
        self.assertRegex(self.run_job(follow_up)[-1], rf"MULTI {DONE} IFOWNER c\d DROPPED 8; XADD")

    def test_child_process_can_not_set_a_result_that_would_be_lost(self) -> None:
        job = Job.of(FIELDS)
        job._handler_pid = os.getppid()
        self.assertRaisesRegex(RuntimeError, "child process", job.set_result, 1)

    def test_failure_has_the_details_that_a_framework_adds(self) -> None:
        def handler(job: Job) -> None:
            job._failure_details = "traceback"
            raise KeyError

        expected = "XNACK mail workers FAIL REASON KeyError\ntraceback IFOWNER c1 IDS 1 1-0"
        self.assertEqual([expected], self.run_job(handler))

    def test_each_job_has_a_command_and_a_request_is_bounded(self) -> None:
        report = Report("complete", is_tracked=True, result=bytes(60_000))
        reports = [PendingReport(HeldJob("mail", f"{n}-0", {}, "c"), "c", report, None) for n in range(9)]
        self.assertEqual([[each] for each in reports[:4]], _next_batches(reports))

    def test_unanswered_progress_delays_no_renewal_or_report(self) -> None:
        def handler(job: Job) -> None:
            job.set_progress(1)
            self.link.wait_for("XJOBPROGRESS mail workers c1 1-0 1")
            self.link.wait_for_more("XCLAIM .* 1-0 ", 2)

        self.link.always("XJOBPROGRESS", lambda: self.link.wait_for("XJOBDONE"))
        self.assertEqual([DONE], self.run_job(handler))

    def test_canceled_handler_stops_waiting(self) -> None:
        self.link.always("XJOBGET", [brief("ready")])
        self.link.always("XCLAIM", [])
        self.assertEqual([], self.run_job(lambda job: self.handle.wait()))

    def test_own_key_for_later_names_the_running_job(self) -> None:
        self.link.always("XJOBADD", [1, "8"])
        self.run_job(lambda job: self.mail.submit(FIELDS, key="k", delay=5))
        self.run_job(lambda job: self.mail.asubmit(FIELDS, key="k", delay=5))
        self.run_job(lambda job: self.mail.submit(FIELDS, key="k", delay=5), ("job-key", "k"))
        self.assertEqual(
            ["AFTER 7", "AFTER 7", "AT +5s"], [" ".join(each.split()[3:5]) for each in self.link.requests("XJOBADD")]
        )

    def test_only_a_duplicate_of_the_own_job_is_logged(self) -> None:
        self.link.always("XJOBADD", [0, "7"])
        with self.assertNoLogs("quorumlog", "WARNING"):
            self.run_job(lambda job: self.mail.submit(FIELDS, key="other"))
            self.run_job(lambda job: self.mail.submit(FIELDS, key="k", delay=5))  # As if it had been canceled.
            self.run_job(lambda job: self.mail.asubmit(FIELDS, key="k", delay=0))
            self.run_job(lambda job: self.mail.submit(FIELDS, key="k", delay=5, until="ended"))
        with self.assertLogs("quorumlog", "WARNING") as logs:
            self.run_job(lambda job: self.mail.submit(FIELDS, key="k"))
        self.assertIn("until='started'", logs.output[0])

    def test_job_for_a_test_keeps_the_last_values_that_can_be_encoded(self) -> None:
        job = Job.of(FIELDS)
        job.set_result(1)
        job.set_progress(2)
        self.assertRaises(TypeError, job.set_result, object())
        self.assertRaises(ValueError, job.set_progress, float("nan"))
        self.assertEqual((1, 2), (job.result, job.progress))


class ProgressTest(TrackedTest):
    def setUp(self) -> None:
        super().setUp()
        self.job = Job("mail", "1-0", {"job-key": b"k"}, lambda: 1, "7")
        self.ledger = Ledger(1, lambda held: self.job)
        self.reporter = ProgressReporter(self.link, self.ledger, Policies(self.mail._setup, {"mail": None}))
        self.deliver()
        self.job.set_progress(1)

    def deliver(self) -> None:
        self.ledger.on_delivered([HeldJob("mail", "1-0", {}, self.ledger.begin_read())])

    def sent_after_steps_at(self, *times: float) -> list[str]:
        with patch("quorumlog._worker.progress_reporter.time") as clock:
            for now in times:
                clock.monotonic.return_value = now
                self.reporter.wake()
                self.reporter.step()
        return [request.split()[-1] for request in self.link.requests("XJOBPROGRESS")]

    def test_latest_progress_that_fits_is_sent_once_per_second(self) -> None:
        self.assertEqual(["1"], self.sent_after_steps_at(0))
        with self.assertLogs("quorumlog", "WARNING"):
            for value in (2, 3, "x" * 255):
                self.job.set_progress(value)
        self.assertEqual(["1"], self.sent_after_steps_at(0.9))
        self.assertEqual(["1", "3"], self.sent_after_steps_at(1, 2))

    def test_progress_is_repeated_until_it_is_stored_and_for_a_new_attempt(self) -> None:
        self.script("XJOBPROGRESS", LOST_REPLY, 0)
        self.assertEqual(["1"] * 3, self.sent_after_steps_at(0, 1, 2, 3))
        self.deliver()
        self.assertEqual(["1"] * 4, self.sent_after_steps_at(4, 5))
