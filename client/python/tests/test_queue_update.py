from typing import Any

from scripted_link import ScriptedTest

from quorumlog import JobsError

NOPERM = JobsError("NOPERM no")
POLICY = ["redeliver", 5000, "backoff", 9000, "maxdeliver", 5, "deadletter", "lost"]
CHANGE = "XGROUP POLICY mail workers {}; XREQUIRE mail"


class QueueUpdateTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("XINFO CONFIG mail workers", POLICY)

    def declared(self, **options: Any) -> list[str]:
        earlier = len(self.link.requests("MULTI"))
        self.jobs.declare("mail", **options)
        return [request.removeprefix("MULTI ") for request in self.link.requests("MULTI")[earlier:]]

    def test_update_keeps_what_is_not_given_and_logs_each_change(self) -> None:
        for limits, words in (
            (["maxpending", 1, "unordered", 1], "MAXPENDING 1 UNORDERED"),
            (["maxpending", 9, "orderby", "user"], "MAXPENDING 9 ORDERBY user"),
        ):
            self.link.always("XINFO CONFIG mail workers", [*POLICY, *limits])
            with self.assertLogs("quorumlog", "INFO") as logs:
                sent = self.declared(attempts=8, timeout=10, update=True)
            policy = f"REDELIVER 10000 BACKOFF 10000 {words} MAXDELIVER 8 DEADLETTER lost"
            self.assertEqual([CHANGE.format(policy)], sent)
        changes = [
            "timeout=10000 ms instead of 5000 ms",
            "backoff=10000 ms instead of 9000 ms",
            "attempts=8 instead of 5",
        ]
        self.assertEqual([f"INFO:quorumlog:the queue 'mail' now has {change}" for change in changes], logs.output)

    def test_group_without_a_policy_gets_the_defaults(self) -> None:
        self.link.always(
            "XINFO CONFIG mail workers", ["redeliver", 0, "backoff", 0, "maxdeliver", 0, "deadletter", None]
        )
        policy = "REDELIVER 30000 BACKOFF 600000 MAXDELIVER 8 DEADLETTER mail:dead"
        self.assertEqual([CHANGE.format(policy)], self.declared(attempts=8, update=True))

    def test_nothing_is_sent_without_a_difference_or_without_update(self) -> None:
        self.link.always("XINFO CONFIG lost", ["keeplast", 3])
        with self.assertNoLogs("quorumlog"):
            self.assertEqual([], self.declared(attempts=5, keep_dead=3, update=True))
        with self.assertLogs("quorumlog", "WARNING") as logs:
            self.assertEqual([], self.declared(attempts=8, keep_dead=4))
            self.assertEqual([], self.declared(attempts=5, max_in_flight=2, update=True))
        self.assertEqual([True, True, False], ["option update" in line for line in logs.output])

    def test_keep_dead_bounds_the_groups_own_dead_letters(self) -> None:
        self.assertEqual(["XCFGSET lost KEEPLAST 0; XREQUIRE mail"], self.declared(keep_dead=0, update=True))

    def test_new_group_sets_keep_dead_unless_the_stream_has_it(self) -> None:
        self.link.always("XINFO GROUPS", [])
        self.link.always("XINFO CONFIG mail:dead", JobsError("no such key"))
        self.assertRegex(self.declared(keep_dead=3)[0], "maxdeliver 5 DEADLETTER mail:dead; .*mail:dead KEEPLAST 3;")
        self.link.always("XINFO CONFIG mail:dead", ["keeplast", 9])
        with self.assertLogs("quorumlog", "WARNING"):
            self.assertNotIn("KEEPLAST", self.declared(keep_dead=3)[0])

    def test_only_a_change_needs_a_right_and_its_error_names_that(self) -> None:
        self.link.always("MULTI|XINFO CONFIG lost", NOPERM)
        with self.assertNoLogs("quorumlog"):
            self.declared(keep_dead=1)
        self.assertRaisesRegex(
            JobsError, "manage=mail, and add on its dead letters$", self.declared, attempts=8, update=True
        )
        self.assertRaisesRegex(JobsError, "manage on mail and lost$", self.declared, keep_dead=1, update=True)
        self.link.always("XINFO GROUPS", NOPERM)
        self.assertEqual([], self.declared(attempts=8, keep_dead=1) + self.declared(update=True))
        self.assertRaisesRegex(
            JobsError, "manage=mail, and add on its dead letters$", self.declared, attempts=8, update=True
        )

    def test_wrong_update_changes_nothing(self) -> None:
        self.assertRaisesRegex(JobsError, "1000 ms.*timeout of 5000 ms", self.declared, backoff=1, update=True)
        self.assertRaisesRegex(ValueError, "attempts must be positive", self.declared, attempts=0, update=True)
        self.assertRaisesRegex(TypeError, "keep_dead needs a number", self.declared, keep_dead=True)
        self.link.always("XINFO GROUPS", [["name", "a"], ["name", "b"]])
        self.assertRaisesRegex(JobsError, "name one of them", self.declared, attempts=8, update=True)
        self.assertEqual([], self.link.requests("MULTI"))

    def test_lazy_update_is_not_hidden_by_an_earlier_declaration(self) -> None:
        self.assertEqual([], self.declared(lazy=True) + self.declared(attempts=8, update=True, lazy=True))
        self.mail.send({})
        self.assertIn("MAXDELIVER 8", self.link.requests("MULTI")[0])
