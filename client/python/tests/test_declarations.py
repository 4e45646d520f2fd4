"""Shows what a declaration sends, and how its reply is reported. The daemon's tests cover the rules."""

from scripted_link import FIELDS, LOST_REPLY, ScriptedTest, opened

from quorumlog import JobsError

ABORTED = "EXECABORT Transaction discarded because of: "


class DeclarationsTest(ScriptedTest):
    def test_only_the_given_options_are_sent(self) -> None:
        self.jobs.declare("mail")
        self.jobs.declare("mail", group="g", timeout=1, backoff=2, attempts=3, keep_dead=0, update=True)
        self.jobs.declare("mail", max_in_flight=1, strict_order=False, rate=(5, 6), keep_ended=7)
        self.jobs.declare("mail", order_by="user", tracked=True, keep_results=8)
        expected = [
            "DECLARE mail",
            "UPDATE mail GROUP g REDELIVER 1000 BACKOFF 2000 MAXDELIVER 3 KEEPLAST 0",
            "DECLARE mail MAXPENDING 1 UNORDERED 1 TRIMACKED 7 RATE 5 RATE-MS 6000",
            "DECLARE mail ORDERBY user TRACKED 1 JOBS-MAXAGE 8000",
        ]
        self.assertEqual([f"MULTI XQUEUE {words} SCHEDULED 1" for words in expected], self.link.requests(""))

    def test_each_difference_is_logged(self) -> None:
        rows = ["changed redeliver off 9", "changed orderby off user", "changed tracked off 1"]
        rows += ["kept maxdeliver 5 8", "kept rate 1 2"]
        self.link.always("MULTI", [["commands", [], "differences", [row.split() for row in rows]]])
        with self.assertLogs("quorumlog", "INFO") as logs:
            self.jobs.declare("mail", attempts=8)
        remedy = "change it with queue create"
        expected = [
            "INFO now has timeout=9 ms instead of off",
            "INFO now has order_by=user instead of off",
            "INFO now tracks jobs",
            f"WARNING keeps maxdeliver=5, although it is declared with 8; {remedy}, or with the option update",
            f"WARNING keeps rate=1, although it is declared with 2; {remedy}",
        ]
        self.assertEqual(expected, [line.replace(":quorumlog:the queue 'mail'", "") for line in logs.output])

    def test_a_refusal_is_final_and_has_a_remedy(self) -> None:
        for reply, kind, message in (
            (ABORTED + "CONFLICT another order", "other", "^CONFLICT another order$"),
            (ABORTED + "NOPERM grant manage", "forbidden", "^NOPERM grant manage$"),
            ("XQUEUE needs feature level 13", "other", "^XQUEUE needs feature level 13$"),
        ):
            self.link.once("MULTI", JobsError(reply))
            with self.subTest(reply):
                with self.assertRaisesRegex(JobsError, message) as raised:
                    self.jobs.declare("mail")
                self.assertEqual(kind, raised.exception.kind)

    def test_an_outage_is_retried(self) -> None:
        self.link.once("MULTI", LOST_REPLY)
        self.link.once("MULTI", JobsError("NOLEADER none"))
        self.jobs.declare("mail")
        self.assertEqual(3, len(self.link.requests("MULTI XQUEUE DECLARE")))

    def test_a_worker_does_not_start_on_a_missing_queue_or_without_a_policy(self) -> None:
        for reply, remedy in (
            (JobsError("no such key"), "declare the queue, or run: queue create mail"),
            (opened("maxdeliver", 0), "queue create mail --group workers --timeout 30s --attempts 5"),
        ):
            self.link.always("XQUEUE OPEN mail$", reply)
            self.assertRaisesRegex(JobsError, remedy, self.worker().start, print)

    def test_wrong_arguments_send_nothing(self) -> None:
        for argument in ("attempts", "timeout", "backoff", "max_in_flight"):
            self.assertRaisesRegex(JobsError, f"{argument} needs a positive", self.jobs.declare, "a", **{argument: 0})
        self.assertRaisesRegex(JobsError, "rate needs a positive", self.jobs.declare, "a", rate=(0, 1), lazy=True)
        self.assertRaisesRegex(TypeError, "keep_dead needs a number", self.jobs.declare, "mail", keep_dead=True)
        self.assertEqual([], self.link.requests(""))

    def test_no_lazy_declaration_hides_a_later_one(self) -> None:
        for _ in range(2):
            self.jobs.declare("mail", lazy=True)
            self.jobs.declare("mail", order_by="user", lazy=True)
        for attempts in (8, 9, 8):
            self.jobs.declare("mail", attempts=attempts, update=True, lazy=True)
        self.mail.send(FIELDS)
        expected = ["DECLARE mail", "DECLARE mail ORDERBY user", "UPDATE mail MAXDELIVER 9", "UPDATE mail MAXDELIVER 8"]
        self.assertEqual([f"MULTI XQUEUE {words} SCHEDULED 1" for words in expected], self.link.requests("MULTI"))

    def test_a_workers_lazy_queues_are_pipelined_and_only_a_change_needs_a_transaction(self) -> None:
        self.link.always("XQUEUE DECLARE b", opened())
        self.jobs.worker(*(self.jobs.declare(name, lazy=True) for name in "ab"), grace_period=0).start(print)
        a, b = (f"XQUEUE DECLARE {name} SCHEDULED 1" for name in "ab")
        self.assertEqual([a, b, f"MULTI {a}", "XQUEUE OPEN a", "XQUEUE OPEN b"], self.link.requests(".*XQUEUE"))
