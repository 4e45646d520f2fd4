import asyncio
import unittest
from collections.abc import Callable
from typing import Any
from unittest.mock import Mock

from scripted_link import raising
from scripted_retries import IMPORT, fail

from quorumlog import Job, JobRouter, JobsError, Postpone, RetryPolicy
from quorumlog.testing import FakeJobs


class FakeWorkerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs()
        self.addCleanup(self.jobs.close)
        self.files = self.jobs.queue("files")

    def assert_attempts(self, *expected: tuple[int, str, float | None]) -> None:
        self.attempts = self.jobs.run_worker(self.files)
        self.assertEqual(list(expected), [(each.attempt, each.outcome, each.delay) for each in self.attempts])

    def test_it_shows_the_delays_the_last_attempt_and_the_death(self) -> None:
        self.jobs.declare("files", tracked=True)
        retry = Mock(return_value=RetryPolicy(attempts=3, delay=5))
        on_dead = Mock(side_effect=lambda job: job.follow_up("mail", {}))
        worker = self.jobs.worker(self.files, on_dead=on_dead, time_limit=1)
        worker.start(JobRouter().on(IMPORT, fail, retry=retry, time_limit=60))
        handle = self.files.submit(IMPORT.job(1))
        self.assert_attempts((1, "failed", 5), (2, "failed", 10), (3, "failed", None))
        self.assertEqual([False, False, True], [each.job.is_last_attempt() for each in self.attempts])
        self.assertEqual((60, 3), (self.attempts[0].time_limit, retry.call_count))
        (dead,) = on_dead.call_args.args
        self.assertEqual((handle.id, 3, "RuntimeError: boom"), (dead.id, dead.death.attempts, dead.death.reason))
        self.assertEqual(300, dead._time_limit)
        status = handle.status()
        self.assertEqual(("dead", 3, 1), (status.state, status.attempts, len(self.jobs.recorded("mail"))))

    def test_the_queues_options_apply_without_a_policy_and_an_error_of_on_dead_reaches_the_test(self) -> None:
        self.jobs.declare("files", attempts=3, timeout=1, backoff=1.5).send({})
        self.jobs.worker(self.files).start(fail)
        self.assert_attempts((1, "failed", 1), (2, "failed", 1.5), (3, "failed", None))
        self.assertEqual(1, self.files.counts().dead)
        self.jobs.worker(self.files, on_dead=raising(OSError())).start(fail)
        self.files.send({})
        self.assertRaises(OSError, self.jobs.run_worker, self.files)

    def test_the_queues_attempts_limit_a_functions_with_one_warning(self) -> None:
        self.jobs.declare("files", attempts=2).send({})
        self.jobs.worker(self.files, retry=lambda job: RetryPolicy(attempts=9, delay=1)).start(fail)
        with self.assertLogs("quorumlog") as logs:
            self.assert_attempts((1, "failed", 1), (2, "failed", None))
        self.assertEqual(1, len(logs.output))

    def test_a_constant_policy_raises_the_queues_attempts_unless_they_are_declared(self) -> None:
        for queue, count in ((self.files, 7), (self.jobs.declare("capped", attempts=2), 2)):
            self.jobs.worker(queue, retry=RetryPolicy(attempts=7, delay=1)).start(fail)
            queue.send({})
            self.assertEqual(count, len(self.jobs.run_worker(queue)))

    def test_only_an_update_changes_the_given_numbers(self) -> None:
        self.jobs.declare("files", attempts=3, timeout=1, backoff=1.5).send({})
        self.jobs.declare("files", attempts=1)
        self.jobs.declare("files", timeout=2, update=True)
        self.assertRaisesRegex(JobsError, "timeout of 2000 ms", self.jobs.declare, "files", backoff=1, update=True)
        self.jobs.worker(self.files).start(fail)
        self.assert_attempts((1, "failed", 2), (2, "failed", 2), (3, "failed", None))

    def test_a_later_declaration_adds_an_order_but_does_not_change_one(self) -> None:
        self.jobs.declare("files")
        self.jobs.declare("files", order_by="user", max_in_flight=2)
        self.assertRaisesRegex(JobsError, "ordered by 'user'", self.jobs.declare, "files", order_by="day")
        self.assertRaisesRegex(JobsError, "strict order", self.jobs.declare, "files", max_in_flight=1)

    def test_an_order_and_a_limit_without_strict_order_conflict_whichever_comes_first(self) -> None:
        declarations: list[dict[str, Any]] = [{"order_by": "user"}, {"max_in_flight": 1, "strict_order": False}]
        for queue, (first, second) in (("a", declarations), ("b", declarations[::-1])):
            self.jobs.declare(queue, **first)
            self.assertRaisesRegex(JobsError, "CONFLICT .* excludes order_by", self.jobs.declare, queue, **second)

    def test_a_timeout_uses_an_attempt_postponing_uses_none_and_only_a_success_keeps_its_follow_ups(self) -> None:
        steps: list[Callable[[Job], object]] = [Job.sleep, raising(Postpone(7)), Job.sleep]

        def handler(job: Job) -> None:
            job.follow_up("mail", {})
            steps.pop(0)(job)

        self.jobs.worker(self.files, time_limit=1, retry=RetryPolicy(delay=5)).start(handler)
        self.files.send({})
        self.jobs.time_out_next_attempt()
        self.assert_attempts((1, "failed", 5), (2, "postponed", 7), (2, "done", None))
        self.assertEqual(1, len(self.jobs.recorded("mail")))

    def test_a_job_that_is_canceled_during_its_run_neither_runs_again_nor_dies(self) -> None:
        handle = self.jobs.declare("files", tracked=True, attempts=1).submit({})
        self.jobs.worker(self.files, on_dead=fail).start(lambda job: fail(handle.cancel("running")))
        self.assert_attempts((1, "lost", None))

    def test_a_handler_that_returns_after_its_job_was_canceled_has_lost_it(self) -> None:
        handle = self.jobs.declare("files", tracked=True).submit({})
        self.jobs.worker(self.files).start(lambda job: handle.cancel("running"))
        self.assert_attempts((1, "lost", None))

    def test_a_worker_on_the_tests_loop_needs_the_awaited_call(self) -> None:
        async def main() -> list[str]:
            await self.jobs.worker(self.files).astart(Job.ais_last_attempt)
            self.assertRaisesRegex(RuntimeError, "arun_worker", self.jobs.run_worker, self.files)
            self.files.send({})
            return [each.outcome for each in await self.jobs.arun_worker(self.files)]

        self.assertEqual(["done"], asyncio.run(main()))

    def test_drain_ignores_policies_and_on_dead_and_run_worker_needs_a_running_worker(self) -> None:
        router = JobRouter().otherwise(raising(OSError()), retry=fail)
        self.files.send({})
        with self.jobs.worker(self.files, on_dead=fail).start(router):
            self.assertRaises(OSError, self.jobs.drain, self.files, router)
        self.assertEqual(0, self.files.counts().dead)
        self.assertRaisesRegex(RuntimeError, "no worker", self.jobs.run_worker, self.files)

    def test_a_test_can_make_a_last_attempt_and_a_dead_job_which_a_router_without_its_type_skips(self) -> None:
        self.assertFalse(Job.of({}, 9).is_last_attempt())
        self.assertTrue(Job.of({}, is_last_attempt=True).is_last_attempt())
        dead = Job.dead({}, reason="boom")
        self.assertEqual("boom", dead.death.reason)
        self.assertIsNone(JobRouter()(dead))

    def test_declare_refuses_a_backoff_below_the_timeout(self) -> None:
        self.jobs.declare("files", timeout=5, backoff=5)
        with self.assertRaisesRegex(JobsError, "'mail'.*backoff of 5000 ms.* 30000 ms.*retry policy"):
            self.jobs.declare("mail", backoff=5, lazy=True)

    def test_declare_refuses_a_dead_letter_stream(self) -> None:
        self.assertRaisesRegex(JobsError, "'files:dead'.*on_dead", self.jobs.declare, "files:dead")
