import unittest

from scripted_link import FIELDS
from scripted_retries import fail

from quorumlog import Job, JobNotDone, JobResult, Postpone, Reject, RetryPolicy, WorkerInfo
from quorumlog.testing import FakeJobs


class FakeHistoryTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs()
        self.addCleanup(self.jobs.close)
        self.mail = self.jobs.declare("mail", tracked=True, attempts=25)

    def test_each_failed_attempt_leaves_a_record_and_its_progress(self) -> None:
        seen: list[object] = []

        def handler(job: Job) -> None:
            seen.append((job.last_progress(), handle.status().max_attempts))
            job.set_progress(len(seen))
            raise Postpone(1) if len(seen) == 1 else KeyError("ada")

        handle = self.mail.submit(FIELDS)
        retry = RetryPolicy(delay=1, attempts=2)
        self.jobs.worker(self.mail, retry=retry, on_dead=lambda job: seen.append(job.last_progress())).start(handler)
        self.jobs.run_worker(self.mail)
        self.assertEqual([(None, 25), (1, 25), (2, 2), 3], seen)
        found = [(each.attempt, each.worker, each.error_class) for each in handle.failures()]
        self.assertEqual([(1, "test-1", "KeyError"), (2, "test-1", "KeyError")], found)
        self.assertIn("in handler", str(handle.failures()[0].stack))

    def test_plain_job_keeps_its_newest_failures_until_the_client_is_cleared(self) -> None:
        job_id = self.mail.send(FIELDS)
        self.jobs.worker(self.mail).start(fail)
        self.jobs.run_worker(self.mail)
        self.assertEqual(list(range(6, 26)), [each.attempt for each in self.mail.failures(job_id)])
        self.jobs.clear()
        self.assertEqual([], self.mail.failures(job_id))

    def test_workers_are_those_of_the_queue_that_have_not_stopped(self) -> None:
        seen: list[WorkerInfo] = []
        first = self.jobs.worker(self.mail).start(fail)
        self.jobs.worker(self.jobs.queue("other")).start(fail)
        self.jobs.worker(self.mail).start(lambda job: seen.extend(self.mail.workers()))
        self.mail.send(FIELDS)
        self.jobs.run_worker(self.mail)
        self.assertEqual([WorkerInfo("test-1", 0), WorkerInfo("test-3", 1)], seen)
        first.close()
        self.assertEqual([WorkerInfo("test-3", 0)], self.mail.workers())

    def test_on_result_sees_the_job_as_its_report_has_left_it(self) -> None:
        errors = [Postpone(60), ValueError("boom"), Reject("no")]
        seen: list[object] = []

        def on_result(result: JobResult) -> None:
            status = handle.status()
            seen.append((status.state, status.attempts, bool(status.error), bool(status.next_run)))

        def handler(job: Job) -> None:
            raise errors[len(seen)]

        handle = self.mail.submit(FIELDS)
        self.jobs.worker(self.mail, on_result=on_result).start(handler)
        self.jobs.run_worker(self.mail)
        self.assertEqual([("retrying", 0, False, True), ("retrying", 1, True, True), ("dead", 2, True, False)], seen)

    def test_replace_and_cancel_reach_a_job_that_waits_for_its_retry(self) -> None:
        def on_result(result: JobResult) -> None:
            if result.job.text("do") == "cancel":
                self.assertTrue(self.mail.cancel("k"))
            else:
                self.assertFalse(self.mail.submit({"do": "cancel"}, key="k", replace=True).added)

        handle = self.mail.submit({"do": "replace"}, key="k")
        self.jobs.worker(self.mail, on_result=on_result).start(fail)
        self.assertEqual([1, 1], [each.attempt for each in self.jobs.run_worker(self.mail)])
        self.assertEqual("canceled", handle.status().state)

    def test_superseded_job_is_neither_retried_nor_dead(self) -> None:
        errors = [KeyError("ada"), Postpone(1), Reject("broken")]

        def handler(job: Job) -> None:
            if errors:
                self.mail.submit(FIELDS, key="k", replace=True)
                raise errors.pop()

        dead: list[Job] = []
        self.mail.submit(FIELDS, key="k")
        self.jobs.worker(self.mail, on_dead=dead.append).start(handler)
        self.assertEqual([(1, None)] * 4, [(each.attempt, each.delay) for each in self.jobs.run_worker(self.mail)])
        self.assertEqual([], dead)

    def test_letter_is_trimmed_only_after_on_dead(self) -> None:
        states: list[str] = []
        self.jobs.declare("mail", attempts=1, keep_dead=0, update=True)
        handle = self.mail.submit(FIELDS)
        self.jobs.worker(self.mail, on_dead=lambda job: states.append(handle.status().state)).start(fail)
        self.assertEqual(1, len(self.jobs.run_worker(self.mail)))
        self.assertEqual(["dead", "unknown"], [*states, handle.status().state])

    def test_wait_gets_the_error_of_a_job_whose_letter_is_not_kept(self) -> None:
        self.jobs.declare("mail", attempts=1, keep_dead=0, update=True)
        handle = self.mail.submit(FIELDS, key="k")
        self.jobs.worker(self.mail).start(fail)
        self.jobs.run_worker(self.mail)
        for each in (handle, self.mail.job("k"), self.mail.job(handle.id)):
            with self.assertRaises(JobNotDone) as raised:
                each.wait()
            self.assertEqual(("dead", handle.id), (raised.exception.status.state, raised.exception.status.id))
            self.assertTrue(raised.exception.status.error)
        self.assertEqual("unknown", handle.status().state)

    def test_run_of_a_recurring_job_follows_its_overlap(self) -> None:
        answers: list[bool | None] = []

        def handler(job: Job) -> None:
            if len(answers) % 3:  # Only the first run of each rule asks for another.
                answers.append(self.mail.job(str(job.key)).retry())

        for overlap in ("allow", "skip-if-waiting", "skip-if-unfinished"):
            self.mail.repeat(overlap, FIELDS, every=60, overlap=overlap)
            rule = self.mail.job(overlap)
            answers += [rule.retry(), rule.retry()]
            self.jobs.drain(self.mail, handler)
        self.assertEqual([True, True, True, True, False, True, True, False, False], answers)
        self.assertEqual({"every 60s"}, {each.rule for each in self.jobs.recorded(self.mail)})
