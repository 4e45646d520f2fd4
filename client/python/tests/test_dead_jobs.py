import asyncio
from unittest.mock import Mock, patch

from scripted_link import LOST_REPLY, WOULD_CHANGE, delivery, opened, until, wait
from scripted_retries import IMPORT, REPORTS, TYPED, RetryingTest, fail

from quorumlog import DeadJob, Death, JobRouter, JobsError, Middleware

ACKNOWLEDGED = "^XACK mail:dead on-dead:workers 1-0"
DEAD_GROUP = "XQUEUE OPEN mail GROUP workers ONDEAD"
DEAD_READ = "XREADGROUP GROUP on-dead"
NO_GROUP = JobsError("NOGROUP no")
NO_RIGHT = JobsError("NOPERM no")


class DeadJobsTest(RetryingTest):
    def test_on_dead_gets_the_job_as_its_handler_had_it_and_only_acknowledges_the_letter(self) -> None:
        for job_id, first_fields in (("7-0", []), ("9:k", ["job-serial", "9", "job-key", "k"])):
            with self.subTest(job_id):
                self.setUp()
                self.deliver_letter([*first_fields, *TYPED])
                on_dead = Mock(side_effect=lambda job: job.set_progress(1) or job.set_result(1))
                self.worker(on_dead=on_dead).start(fail)
                self.assert_report(ACKNOWLEDGED)
                (job,) = on_dead.call_args.args
                self.assertEqual(["mail", job_id, "job-type", "data"], [job.queue, job.id, *job.fields])
                self.assertEqual(Death("mail", "7-0", 3, "boom"), job.death)
                self.assertEqual([], self.outcomes)

    def test_foreign_letters_and_those_without_a_route_are_skipped_also_by_middleware(self) -> None:
        for origin in ("import other workers", "import mail others", "export mail workers"):
            with self.subTest(origin), patch.object(Middleware, "run", fail):
                self.setUp()
                self.connect(Middleware())
                job_type, stream, group = origin.split()
                self.deliver_letter(["job-type", job_type], stream, group)
                self.worker(on_dead=JobRouter().on(IMPORT, fail)).start(fail)
                self.assert_report(ACKNOWLEDGED)

    def test_an_async_call_runs_on_the_applications_loop_and_stores_its_follow_ups(self) -> None:
        async def main() -> None:
            loop = asyncio.get_running_loop()

            async def on_dead(job: DeadJob) -> None:
                job.follow_up("mail", {"same": asyncio.get_running_loop() is loop})

            async with await self.worker(on_dead=on_dead).astart(fail):
                await asyncio.to_thread(self.link.wait_for, REPORTS)

        self.deliver_letter()
        asyncio.run(main())
        self.assert_report("^MULTI XACK mail:dead on-dead:workers IFOWNER c. 1-0; XADD mail .* same true")

    def test_the_tenth_call_is_logged_when_it_exceeds_its_routes_time_limit(self) -> None:
        self.set_attempt(10)
        self.deliver_letter()
        with self.assertLogs("quorumlog", "ERROR") as logs:
            self.worker(on_dead=JobRouter().otherwise(wait, time_limit=0.001)).start(fail)
            self.assert_report(ACKNOWLEDGED)
        self.assertIn("given up dead job 7-0 of 'mail', and the letter 1-0 stays", logs.output[0])

    def test_a_letter_uses_no_call_if_its_number_is_unknown(self) -> None:
        self.link.once("XPENDING", NO_RIGHT)
        self.deliver_letter()
        self.worker(on_dead=fail).start(fail)
        self.assert_report("SILENT DELAY 1000")

    def test_closing_gives_even_the_tenth_call_back(self) -> None:
        self.set_attempt(10)
        self.deliver_letter()
        on_dead = Mock(side_effect=wait)
        with self.worker(on_dead=on_dead, grace_period=0.2).start(fail):
            until(lambda: on_dead.called)
        self.assertIn("XNACK mail:dead on-dead:workers SILENT IFOWNER", str(self.link.requests(REPORTS)))

    def test_no_letter_is_read_while_the_process_runs_an_isolated_job(self) -> None:
        self.link.once("XREADGROUP .* ISOLATED", delivery("mail", "2-0"))
        with self.worker().start(wait):
            self.link.wait_for("XCLAIM")
            self.deliver_letter()
            self.worker(on_dead=lambda job: None).start(fail)
            self.link.wait_for_more("XCLAIM", 3)
            self.assertEqual([], self.link.requests(DEAD_READ))
        self.link.wait_for(ACKNOWLEDGED)

    def test_the_group_exists_before_the_first_job_is_read_also_after_an_outage(self) -> None:
        self.link.always(DEAD_GROUP, WOULD_CHANGE)
        self.link.always("MULTI", LOST_REPLY)
        self.worker(on_dead=fail).start(fail)
        self.link.wait_for_more("MULTI", 2)
        self.assertEqual([], self.link.requests("XREADGROUP"))
        self.assertEqual(f"MULTI {DEAD_GROUP} $", self.link.requests("MULTI")[2])
        self.link.always("MULTI", [opened()])
        self.link.wait_for(DEAD_READ)

    def test_a_cluster_that_is_too_full_for_the_group_still_has_its_jobs_run(self) -> None:
        self.link.always(DEAD_GROUP, WOULD_CHANGE)
        self.link.always("MULTI", JobsError("OOM full"))
        self.link.once("XREVRANGE", [["5-0", []]])
        self.deliver()
        worker = self.worker(on_dead=fail).start(lambda job: None)
        self.assert_report("XACK mail workers 1-0")
        until(lambda: "OOM full" in str(worker.problem))
        self.assertEqual(f"MULTI {DEAD_GROUP} 5-0", self.link.requests("MULTI")[1])

    def test_an_unusable_stream_or_a_missing_right_fails_the_start(self) -> None:
        refusals = [
            (DEAD_GROUP, JobsError("CONFLICT it has TRIMACKED"), "^CONFLICT it has TRIMACKED$"),
            ("XACK mail:dead", NO_RIGHT, "needs consume on mail:dead"),
        ]
        for request, reply, message in refusals:
            with self.subTest(message):
                self.setUp()
                self.link.always(DEAD_GROUP, WOULD_CHANGE)
                self.link.always(request, reply)
                self.assertRaisesRegex(JobsError, message, self.worker(on_dead=fail).start, fail)
                self.assertEqual([], self.link.requests("MULTI|XREADGROUP"))

    def test_a_later_refusal_is_only_a_problem_and_a_deleted_group_is_created_again_at_0(self) -> None:
        worker = self.worker(on_dead=fail).start(lambda job: None)
        self.link.wait_for(DEAD_READ)
        self.link.always(DEAD_GROUP, WOULD_CHANGE)
        self.link.always("MULTI", NO_RIGHT)
        self.link.once(DEAD_READ, NO_GROUP)
        until(lambda: "NOPERM no" in str(worker.problem))
        self.deliver()
        self.assert_report("XACK mail workers 1-0")
        self.assertEqual("waiting", worker.state)
        self.assertEqual(f"MULTI {DEAD_GROUP} 0", self.link.requests("MULTI")[0])

    def test_the_calls_continue_after_a_refused_report(self) -> None:
        self.link.once(ACKNOWLEDGED, NO_RIGHT)
        self.deliver_letter()
        worker = self.worker(on_dead=lambda job: None).start(fail)
        self.assert_report(ACKNOWLEDGED)
        until(lambda: len(self.link.requests(DEAD_READ)) >= 3 and worker.state == "running")

    def test_a_failed_worker_stops_calling_on_dead(self) -> None:
        self.link.always("XREADGROUP GROUP workers", NO_RIGHT)
        worker = self.worker(on_dead=fail).start(fail)
        self.link.wait_for("XGROUP DELCONSUMER mail:dead")
        self.assertEqual("failed", worker.state)
