import multiprocessing

from scripted_link import FIELDS, RELEASED, ScriptedTest, delivery, until

from quorumlog import Job, JobsError

FULL = JobsError("EXECABORT Transaction discarded because of: OOM no room")


class FollowUpsTest(ScriptedTest):
    runs = 0

    def follow_up(self, job: Job) -> None:
        self.runs += 1
        job.follow_up("other" if job.id == "2-0" else "mail", FIELDS)

    def test_waiting_job_frees_its_slot_and_repeats_only_its_transaction(self) -> None:
        self.link.always("MULTI", JobsError("TRYAGAIN suspended"))
        self.link.deliver("2-0")
        self.link.deliver("1-0")
        with self.worker().start(self.follow_up) as worker:
            self.link.wait_for("XCLAIM .* 1-0 2-0 ")
            until(lambda: "TRYAGAIN suspended" in str(worker.problem))
            self.assertEqual([], self.outcomes)
            self.link.always("MULTI .* XADD other", [1, "3-0"])
            until(lambda: self.outcomes == ["done"])
            self.link.always("MULTI", [1, "3-0"])
            until(lambda: self.outcomes == ["done", "done"])
            self.assertIsNone(worker.problem)
        self.assertEqual(2, self.runs)
        self.assertEqual([], self.link.requests("XACK|XNACK"))

    def test_closing_gives_a_waiting_job_back(self) -> None:
        self.link.always("MULTI", FULL)
        self.link.deliver("1-0")
        with self.worker().start(self.follow_up):
            self.link.wait_for("MULTI")
        self.assertEqual([RELEASED], self.link.requests("XACK|XNACK"))
        self.assertEqual(["postponed"], self.outcomes)

    def test_final_refusal_fails_a_waiting_job(self) -> None:
        self.link.always("MULTI", JobsError("too many"))
        self.link.once("MULTI", FULL)
        self.assertRegex(self.reports_of(self.follow_up)[2], "XNACK mail workers FAIL REASON .*too many")

    def test_forked_child_can_not_add_a_follow_up(self) -> None:
        def expect_refusal(job: Job) -> None:
            self.assertRaisesRegex(RuntimeError, "child process", self.follow_up, job)

        def handler(job: Job) -> None:
            child = multiprocessing.get_context("fork").Process(target=expect_refusal, args=[job])
            child.start()
            child.join()
            self.assertEqual(0, child.exitcode)

        self.assertEqual(["XACK mail workers 1-0"], self.reports_of(handler))

    def test_thousand_waiting_jobs_stop_only_their_queue(self) -> None:
        self.assert_blocked_after(1000, "ada")

    def test_64_mebibytes_of_waiting_jobs_stop_only_their_queue(self) -> None:
        self.assert_blocked_after(64, "x" * 2**20)

    def wait_for_runs(self, count: int) -> None:
        until(lambda: self.runs >= count)

    def assert_blocked_after(self, most: int, value: str) -> None:
        self.link.always("MULTI", FULL)
        self.link.always("XCLAIM", [f"{n}-0" for n in range(1000)])
        self.link.always("XREADGROUP .* STREAMS mail", lambda: delivery("mail", f"{self.runs}-0", value))
        self.jobs.worker(self.mail, self.jobs.queue("other")).start(self.follow_up)
        # On a busy machine, all of the jobs together can outlast one wait.
        for count in range(1, most + 1):
            self.wait_for_runs(count)
        self.link.wait_for("XREADGROUP .* STREAMS other >$")
        self.assertEqual(most, self.runs)

    def test_only_what_no_node_accepts_is_refused(self) -> None:
        many = Job.of(FIELDS)
        for _ in range(19_999):
            many.follow_up("mail", FIELDS)
        self.assertRaises(JobsError, many.follow_up, "mail", FIELDS)
        large = Job.of(FIELDS)
        large.follow_up("mail", {"a": bytes((10 << 20) - 100)})
        self.assertRaises(JobsError, large.follow_up, "mail", FIELDS)
        self.assertEqual(1, len(large.follow_ups))
