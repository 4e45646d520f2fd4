import os
from unittest.mock import patch

import shared_cases
from redis.connection import DefaultParser
from scripted_link import FIELDS, LOST_REPLY, ScriptedTest

from quorumlog import Jobs, JobsError, SendError
from quorumlog._connection.connection import translate

NAME = 4
ID = 5


class ProducerTest(ScriptedTest):
    def sent(self) -> list[list[str]]:
        return [request.split() for request in self.link.requests("XADD")]

    def failure(self, count: int = 1) -> SendError:
        with self.assertRaises(SendError) as caught:
            self.mail.send_all([FIELDS] * count)
        return caught.exception

    def test_name_is_reused_with_a_new_id(self) -> None:
        self.assertEqual("1-0", self.mail.send(FIELDS))
        self.mail.send(FIELDS)
        first, second = self.sent()
        self.assertEqual(first[NAME], second[NAME])
        self.assertNotEqual(first[ID], second[ID])

    def test_deduplication_id_is_the_name_of_one_job_only(self) -> None:
        self.mail.send_once("order-17", FIELDS)
        self.mail.send(FIELDS)
        first, second = self.link.requests("XADD")
        self.assertEqual("XADD mail NOMKSTREAM IDMP once:order-17 1 * to ada", first)
        self.assertNotIn("once:", second)

    def test_after_a_lost_reply_the_request_is_repeated_and_its_name_is_dropped(self) -> None:
        self.link.once("XADD", LOST_REPLY)
        self.mail.send(FIELDS)
        self.mail.send(FIELDS)
        first, repeat, second = self.sent()
        self.assertEqual(first, repeat)
        self.assertNotEqual(first[NAME], second[NAME])

    def test_nothing_is_repeated_once_the_stream_may_have_forgotten_it(self) -> None:
        self.link.always("XINFO CONFIG mail$", ["idmp-duration", 1, "idmp-maxsize", 2])
        self.link.once("XADD", LOST_REPLY)
        error = self.failure()
        self.assertEqual((1, "unavailable"), (error.uncertain, error.kind))
        self.assertEqual(1, len(self.sent()))

    def test_delays_and_periods_keep_their_milliseconds(self) -> None:
        self.mail.send_in(1.5, FIELDS)
        self.mail.schedule("k", 0.000_001, FIELDS)
        self.mail.repeat("k", FIELDS, every=2.25)
        times = [request.split("job-at ")[1] for request in self.link.requests("XADD")]
        self.assertEqual(["+1s500ms", "+0s1ms job-key k", "every 2s250ms skip-if-waiting job-key k"], times)

    def test_failure_tells_what_was_added(self) -> None:
        self.link.always("MULTI", JobsError("NOPERM no right"))
        self.link.once("MULTI", LOST_REPLY)
        self.link.once("MULTI", ["1-0", "2-0"])
        error = self.failure(5)
        self.assertEqual((["1-0", "2-0"], 2), (error.added, error.uncertain))

    def test_greenlet_in_a_forked_child_leaves_the_remaining_jobs_to_the_parent(self) -> None:
        fork = patch("os.getpid", return_value=os.getpid() + 1)
        self.addCleanup(fork.stop)
        self.link.once("MULTI", lambda: fork.start() and ["1-0", "2-0"])
        self.assertEqual(3, self.failure(5).uncertain)
        self.assertEqual(1, len(self.link.requests("MULTI|XADD")))

    def test_deleted_queue_is_missing(self) -> None:
        self.link.always("XADD", None)
        self.assertEqual("missing", self.failure().kind)

    def test_closed_client_says_so(self) -> None:
        with Jobs("127.0.0.1:1") as jobs:
            self.mail = jobs.queue("mail")
        self.assertEqual("closed", self.failure().kind)

    def test_error_has_a_kind_that_decides_on_retries(self) -> None:
        for line in shared_cases.lines("errors.txt"):
            text, expected = line.split(" -> ")
            reply = translate(DefaultParser.parse_error(text))  # type: ignore[no-untyped-call]
            self.link.once("XADD", reply)
            result = f"{reply.kind} retried"
            try:
                self.mail.send(FIELDS)
            except SendError as error:
                result = f"{error.kind} final"
            self.assertEqual(expected, result, text)

    def test_runs_are_skipped_by_default(self) -> None:
        for overlap in (None, "allow", "skip-if-unfinished"):
            self.mail.repeat("k", FIELDS, every=1, overlap=overlap)
        self.assertEqual(["skip-if-waiting", "1s", "skip-if-unfinished"], [words[-3] for words in self.sent()])

    def test_send_succeeds_if_the_policy_cannot_be_read(self) -> None:
        self.link.always("XINFO GROUPS|XINFO CONFIG mail workers", JobsError("NOPERM no right"))
        self.assertEqual(["1-0", "1-0"], [self.mail.send(FIELDS), self.mail.send(FIELDS)])
        self.assertEqual(1, len(self.link.requests("XINFO GROUPS")))
