import asyncio
from datetime import datetime, timezone
from typing import Any
from unittest.mock import patch

from scripted_link import FIELDS, LOST_REPLY
from scripted_tracking import CONFIG, UNKNOWN, Key, TrackedTest, brief, done, full
from test_middleware import Tenant

from quorumlog import BulkResult, JobsError, SendError, Submission

TRACKED_CONFIG = [*CONFIG, "jobs-group", "workers", "jobs-maxage", 1000]


class DeclarationTest(TrackedTest):
    def test_second_lazy_declaration_adds_tracking_before_a_lookup(self) -> None:
        self.link.always("XJOBGET", [UNKNOWN])
        self.jobs.declare("mail", lazy=True)
        self.jobs.declare("mail", tracked=True, lazy=True)
        self.handle.status()
        expected = ["MULTI XQUEUE DECLARE mail TRACKED 1 SCHEDULED 1", "XJOBGET mail FULL 7:k"]
        self.assertEqual(expected, self.link.requests("MULTI .*TRACKED|XJOB"))

    def test_wrong_arguments_send_nothing(self) -> None:
        self.assertRaisesRegex(JobsError, "tracked", self.jobs.declare, "mail", keep_results=1)
        self.assertRaisesRegex(JobsError, "positive", self.jobs.declare, "mail", tracked=True, keep_results=-1)
        now = datetime.now(timezone.utc)
        cases: list[dict[str, Any]] = [{"key": 1}, {"key": "ä" * 513}, {"until": "done"}, {"delay": 0, "at": now}]
        for options in cases:
            self.assertRaises(ValueError, self.mail.submit, FIELDS, **options)
        self.assertRaises(TypeError, self.mail.submit, FIELDS, at=1_800_000_000)
        self.assertRaisesRegex(TypeError, "Submission", self.mail.submit_all, [FIELDS])
        for job_id in ("1798931365842-0", "key:k", "07:k", "7:", "9" * 19 + ":k"):
            self.assertRaisesRegex(ValueError, "submit", self.mail.job_by_id, job_id)
        self.assertRaises(ValueError, self.mail.list_jobs, newest_first=True)
        self.assertRaises(ValueError, self.mail.alist_jobs, "failed")
        self.assertRaisesRegex(JobsError, "status", lambda: self.mail.job("k").id)
        self.assertRaisesRegex(JobsError, "submit", lambda: self.handle.added)
        self.assertEqual([], self.link.requests(""))


class SubmissionTest(TrackedTest):
    def test_lost_reply_repeats_the_command_without_a_right_on_the_schedule(self) -> None:
        self.link.always("XINFO CONFIG mail:scheduled", JobsError("NOPERM"))
        self.link.once("XJOBADD", LOST_REPLY)
        handle = self.mail.submit(FIELDS, delay=1)
        first, second = self.link.requests(rf"XJOBADD mail {handle.key} AT \+1s IDMP \w+ 1 FIELDS to ada")
        self.assertEqual(first, second)

    def test_awaited_submission_takes_no_thread(self) -> None:
        self.link.once("XJOBADD", [2, "7"])
        with patch.object(self.jobs._producer.calls, "submit", side_effect=AssertionError):
            handle = asyncio.run(self.mail.asubmit(FIELDS, key="k", replace=True, delay=0))
        self.assertRegex(self.link.wait_for("XJOBADD"), "mail k REPLACE RETRYING IDMP")
        self.assertEqual(("7:k", False), (handle.id, handle.added))

    def test_key_from_an_enum_is_its_value(self) -> None:
        handles = [
            self.mail.submit(FIELDS, key=Key.EXPORT),
            asyncio.run(self.mail.asubmit(FIELDS, key=Key.EXPORT)),
            *self.mail.submit_all([Submission(FIELDS, key=Key.EXPORT)]),
        ]
        self.assertEqual(["7:k"] * 3, [handle.id for handle in handles])

    def test_send_with_an_id_recommends_it(self) -> None:
        mail: Any = self.mail
        sends: dict[str, list[object]] = {"send": [], "send_in": [1], "send_at": [datetime.now(timezone.utc)]}
        for name, arguments in sends.items():
            with self.assertRaisesRegex(TypeError, "'job_id'; use submit"):
                getattr(mail, name)(*arguments, FIELDS, job_id="k")
            with self.assertRaisesRegex(TypeError, "'key'; use submit"):
                asyncio.run(getattr(mail, "a" + name)(*arguments, FIELDS, key="k"))
        self.assertRaisesRegex(TypeError, "unexpected keyword", mail.send, FIELDS, priority=1)
        self.assertEqual("1-0", mail.send(fields=FIELDS))

    def test_until_reaches_the_node(self) -> None:
        self.mail.submit(FIELDS, key="k", until="started")
        self.assertRegex(self.link.wait_for("XJOBADD"), "mail k UNTIL STARTED IDMP")

    def test_middleware_applies(self) -> None:
        self.connect(Tenant())
        asyncio.run(self.mail.asubmit(FIELDS))
        self.mail.submit_all([Submission(FIELDS)])
        self.assertEqual(2, len(self.link.requests("XJOBADD .* tenant none")))

    def test_failed_bulk_submission_names_the_earlier_jobs(self) -> None:
        self.link.always("MULTI", [[1, "7"], [0, "5"]])
        self.link.always("XJOBADD", JobsError("NOPERM"))
        with self.assertRaisesRegex(SendError, "right add") as caught:
            self.mail.submit_all(Submission(FIELDS, key=key) for key in "abcde")
        self.assertEqual(["7:a", "5:b", "7:c", "5:d"], caught.exception.added)

    def test_errors_name_their_remedy(self) -> None:
        remedies = {
            JobsError("NOGROUP"): "tracked=True, or run: queue create mail --tracked",
            JobsError("NOPERM"): "needs the right",
        }
        for error, remedy in remedies.items():
            self.link.always("XJOB", error)
            self.assertRaisesRegex(SendError, remedy, asyncio.run, self.mail.asubmit(FIELDS))
            for call in (self.handle.status, self.handle.wait, self.handle.cancel, self.handle.retry):
                self.assertRaisesRegex(JobsError, remedy, call)


class HandleTest(TrackedTest):
    def test_cancel_is_repeated_by_id(self) -> None:
        for reply, expected in (
            ([0, "canceled"], None),
            ([0, "unknown"], None),
            ([0, "done"], False),
            ([1, "ready"], True),
        ):
            self.script("XJOBCANCEL mail 7:k$", LOST_REPLY, reply)
            self.assertIs(expected, self.handle.cancel())

    def test_retry_is_repeated_only_if_it_has_not_run(self) -> None:
        self.script("XJOBRETRY", JobsError("NOLEADER"), LOST_REPLY)
        self.assertIsNone(asyncio.run(self.handle.aretry()))

    def test_field_can_not_pose_as_the_result(self) -> None:
        self.script("XJOBGET", [done("job-result", "null", "field:job-result", "1")])
        status = self.handle.status()
        self.assertEqual((None, {"job-result": b"1"}), (status.result(), status.fields))

    def test_dropped_parts_are_not_taken_for_absent_ones(self) -> None:
        self.script("XJOBGET", [done("job-result-dropped", "70000", "job-fields-dropped", "80000")])
        status = self.handle.status()
        self.assertRaisesRegex(JobsError, "70000 bytes was dropped", status.result)
        self.assertRaisesRegex(JobsError, "were dropped", lambda: status.fields)

    def test_text_from_java_can_be_read(self) -> None:
        self.script("XJOBGET", [done("job-result", "a.csv")], [[*full("running"), "progress", "half"]])
        status = self.handle.status()
        self.assertRaisesRegex(JobsError, "result_text", status.result)
        self.assertEqual(("a.csv", "half"), (status.result_text(), self.handle.status().progress))

    def test_status_hides_the_dead_letters_fields_and_the_client(self) -> None:
        own = ["dead-letter-reason", "broken", "dead-letter-id", "1-0", "dead-letter-deliveries", "3"]
        self.script("XJOBGET", [full("dead", "to", "ada", *own)])
        status = self.handle.status()
        self.assertEqual(({"to": b"ada"}, "broken", 3), (status.fields, status.error, status.attempts))
        self.assertEqual("job 7:k of 'mail' (dead)", repr(status))
        self.assertEqual({"key": "k"}, vars(status.handle))


class KeyCancellationTest(TrackedTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("MULTI XJOBCANCEL mail key:k; XCANCEL mail:scheduled k$", [[1, "ready"], 0])
        self.link.always("XCANCEL", 0)

    def test_tracking_is_noticed_after_a_second(self) -> None:
        with patch("quorumlog._setup.key_cancellation.time") as clock:
            clock.monotonic.return_value = 5
            self.assertFalse(self.mail.cancel("k"))
            self.link.always("XINFO CONFIG mail$", TRACKED_CONFIG)
            self.assertFalse(self.mail.cancel("k"))
            clock.monotonic.return_value = 6
            self.assertTrue(self.mail.cancel("k"))

    def test_own_submission_is_noticed_at_once(self) -> None:
        self.assertFalse(self.mail.cancel("k"))
        self.mail.submit(FIELDS)
        self.assertTrue(self.mail.cancel("k"))
        self.assertFalse(self.mail.cancel("k" * 1025))

    def test_key_from_an_enum_is_its_value(self) -> None:
        self.link.always("XINFO CONFIG mail$", TRACKED_CONFIG)
        self.mail.cancel(Key.EXPORT)
        self.assertIn("XJOBCANCEL mail key:k EARLIER;", self.link.wait_for("MULTI"))

    def test_schedule_alone_suffices(self) -> None:
        self.link.always("XCANCEL", 1)
        self.link.once("XINFO CONFIG mail$", JobsError("NOPERM"))
        self.assertTrue(self.mail.cancel("k"))
        for error in ("NOPERM", "EXECABORT Transaction discarded because of: NOGROUP"):
            self.mail.submit(FIELDS)
            self.link.once("MULTI", JobsError(error))
            self.assertTrue(self.mail.cancel("k"))


class IdAsKeyTest(TrackedTest):
    ID = "1798931365842000:k"

    def setUp(self) -> None:
        super().setUp()
        self.link.always("XINFO CONFIG mail$", TRACKED_CONFIG)
        self.link.always("MULTI", [[0, "unknown"], 0])
        self.link.always("XJOBGET", [UNKNOWN])
        self.link.always(f"XJOBGET mail {self.ID}", [brief("scheduled", 1798931365842000)])

    def test_usual_key_costs_no_further_request(self) -> None:
        self.mail.cancel("17:k")
        self.mail.job("k").status()
        self.link.once("XJOBGET", [full("ready", key=self.ID)])
        self.mail.job(self.ID).status()
        expected = ["XJOBGET mail FULL key:k", f"XJOBGET mail FULL key:{self.ID}"]
        self.assertEqual(expected, self.link.requests("XJOBGET"))

    def test_lost_reply_is_repeated_by_id_without_a_warning(self) -> None:
        self.script(f"XJOBCANCEL mail {self.ID}$", LOST_REPLY, [0, "canceled"])
        with self.assertNoLogs("quorumlog"):
            self.assertIsNone(self.mail.cancel(self.ID))
        self.assertEqual([], self.link.requests("MULTI|XCANCEL"))

    def test_lost_reply_for_a_key_does_not_lead_to_the_id(self) -> None:
        self.link.once("XJOBGET mail key:", [["state", "untracked"]])
        self.link.once("MULTI", LOST_REPLY)
        self.assertIsNone(self.mail.cancel(self.ID))
        self.assertEqual([], self.link.requests("XJOBCANCEL"))

    def test_refused_lookup_leaves_the_key(self) -> None:
        self.link.always("MULTI", [[0, "unknown"], 1])
        for error in (JobsError("NOPERM"), JobsError("NOGROUP")):
            self.link.once("XJOBGET", error)
            self.assertTrue(self.mail.cancel(self.ID))

    def test_user_who_may_not_read_is_not_told_that_an_id_names_no_job(self) -> None:
        self.link.always("MULTI", [[0, "unknown"], 0])
        self.link.always(f"XJOBGET mail (key:)?{self.ID}", JobsError("NOGROUP"))
        self.assertFalse(self.mail.cancel(self.ID))
        self.link.always(f"XJOBGET mail (key:)?{self.ID}", JobsError("NOPERM"))
        self.assertRaisesRegex(JobsError, "right read", self.mail.cancel, self.ID)

    def test_outage_and_refused_cancellation_are_not_taken_for_a_missing_job(self) -> None:
        self.link.once("XJOBCANCEL", JobsError("NOPERM"))
        self.assertRaisesRegex(JobsError, "right add", self.mail.cancel, self.ID)
        self.link._timeout = 0
        self.link.once("XJOBGET", JobsError("NOLEADER"))
        self.assertRaisesRegex(JobsError, "NOLEADER", self.mail.cancel, self.ID)


class ListingTest(TrackedTest):
    def setUp(self) -> None:
        super().setUp()
        jobs = [full("dead", serial=serial, key=key) for serial, key in enumerate("abcde", 7)]
        self.link.always("XJOBLIST mail 0 100", ["p", jobs[:2]])
        self.link.always("XJOBLIST mail p 100", ["q", []])
        self.link.always("XJOBLIST mail q 100", ["0", jobs[2:]])
        self.link.always("XJOBLIST mail 0 1 REV dead", ["r", []])
        self.link.always("XJOBLIST mail r 1 REV dead", ["s", [jobs[3]]])

    def test_listing_is_lazy_and_passes_empty_pages_and_outages(self) -> None:
        listing = self.mail.list_jobs()
        self.assertEqual("7:a", next(listing).id)
        self.assertEqual(1, len(self.link.requests("XJOBLIST")))
        self.link.once("XJOBLIST", LOST_REPLY)
        self.assertEqual(list("bcde"), [status.key for status in listing])

    def test_async_listing_has_all_pages(self) -> None:
        async def keys() -> list[str | None]:
            return [status.key async for status in self.mail.alist_jobs()]

        self.assertEqual(list("abcde"), asyncio.run(keys()))

    def test_bulk_retry_stops_at_the_job_that_was_newest(self) -> None:
        self.script("XJOBGET", [brief("dead", 7), UNKNOWN], [brief("dead", 9), brief("dead", 10)])
        self.script("XJOBRETRY", [1, "dead"], LOST_REPLY, [0, "shared"])
        self.assertEqual(BulkResult(1, 1, 1, 1), self.mail.retry_all("dead"))
        expected = [f"XJOBRETRY mail {job_id} dead" for job_id in ("7:a", "9:c", "10:d")]
        self.assertEqual(expected, self.link.requests("XJOBRETRY"))

    def test_failed_bulk_action_counts_all_its_changes(self) -> None:
        self.link.always("XJOBCANCEL", [1, "dead"])
        self.link.always("XJOBCANCEL mail 9:c", JobsError("NOPERM"))
        self.assertRaisesRegex(JobsError, "changing 3 jobs.*right manage", self.mail.cancel_all, "dead")
