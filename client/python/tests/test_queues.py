from collections.abc import Callable

from scripted_link import FIELDS, LOST_REPLY, WOULD_CHANGE, ScriptedTest, until

from quorumlog import JobCounts, JobsError

CREATION = "MULTI XQUEUE DECLARE mail GROUP new MAXDELIVER 3"


class QueuesTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always(r"XINFO CONFIG other:scheduled", ["replaceby", "job-key"])
        self.link.always("XINFO WAITING", ["ready", 1, "in-flight", 2, "retrying", 3, "exhausted", 4])
        self.link.always("XLEN|XCANCEL", 5)
        self.link.always("XINFO SCHEDULED", ["0", []])

    def declare(self, name: str = "mail") -> None:
        self.jobs.declare(name, group="new", attempts=3, lazy=True)

    def test_counts_include_the_jobs_that_are_about_to_be_dead_letters(self) -> None:
        self.link.policy("deadletter", "failed")
        self.link.always("XLEN failed", 10)
        self.assertEqual(JobCounts(scheduled=5, ready=1, running=2, retrying=3, dead=14), self.mail.counts())

    def test_lazy_declaration_only_validates(self) -> None:
        self.declare()
        self.assertRaisesRegex(JobsError, "max_in_flight", self.jobs.declare, "a", strict_order=False, lazy=True)
        self.assertRaisesRegex(JobsError, "attempts", self.jobs.declare, "a", attempts=-1, lazy=True)
        for wrong in (-1, True):
            self.assertRaisesRegex(JobsError, "keep_ended", self.jobs.declare, "a", keep_ended=wrong, lazy=True)
        self.assertEqual([], self.link.requests(""))

    def test_first_use_through_any_handle_declares_once(self) -> None:
        uses: list[Callable[[], object]] = [
            lambda: self.mail.send(FIELDS),
            lambda: self.mail.repeat("key", FIELDS, every=1),
            lambda: self.mail.cancel("key"),
            lambda: self.mail.scheduled(1),
            lambda: self.jobs.declare("mail"),
            self.mail.counts,
        ]
        for count, use in enumerate(uses, 1):
            self.declare()
            use()
            use()
            self.assertEqual(count, len(self.link.requests(CREATION)))

    def test_failure_is_not_remembered(self) -> None:
        self.declare()
        self.link.once(CREATION, JobsError("NOPERM"))
        self.assertRaisesRegex(JobsError, "nothing was added", self.mail.send, FIELDS)
        self.mail.send(FIELDS)
        self.assertEqual(2, len(self.link.requests(CREATION)))

    def test_lost_reply_of_a_declaration_leaves_no_job_uncertain(self) -> None:
        self.declare()
        self.link.once(CREATION, JobsError("NOPERM"))
        self.link.once(CREATION, LOST_REPLY)
        self.assertRaisesRegex(JobsError, "nothing was added", self.mail.send, FIELDS)

    def test_worker_starts_during_an_outage(self) -> None:
        self.declare()
        self.link.always("XQUEUE", JobsError("NOLEADER"))
        with self.worker().start(lambda job: None) as worker:
            until(lambda: worker.state == "waiting")
            self.link.always("XQUEUE", WOULD_CHANGE)
            self.link.policy()
            self.link.wait_for(CREATION)

    def test_follow_up_declares_first(self) -> None:
        self.declare("other")
        creation, follow_up = self.reports_of(lambda job: job.follow_up("other", FIELDS))
        self.assertIn("XQUEUE DECLARE other", creation)
        self.assertIn("XADD other", follow_up)
