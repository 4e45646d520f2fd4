from concurrent.futures import ThreadPoolExecutor

from scripted_link import FIELDS, RELEASED, ScriptedTest, delivery, opened, wait

from quorumlog import JobsError
from quorumlog._setup.setup import Policy

OUTAGE = JobsError("NOLEADER none")


class StoppingTest(ScriptedTest):
    def test_under_a_limit_a_job_that_cannot_be_renewed_is_given_back(self) -> None:
        self.link.policy("maxpending", 5)
        self.link.always("XCLAIM", OUTAGE)
        self.assertEqual([RELEASED], self.reports_of(wait))

    def test_expiry_is_the_timeout_of_the_attempt(self) -> None:
        limited = Policy("mail", "workers", 1, 5, True, 5, "mail:dead")
        self.assertEqual([1, 1, 2, 4, 5], [limited.expiry(attempt) for attempt in (0, 1, 2, 3, 5000)])

    def test_without_a_limit_an_outage_cancels_nothing(self) -> None:
        self.link.always("XQUEUE OPEN other", opened("redeliver", 300, "maxpending", 5))
        self.link.always("XCLAIM", OUTAGE)
        self.link.once("XREADGROUP", delivery("other", "2-0"))
        self.link.deliver("1-0")
        self.jobs.worker(self.mail, self.jobs.queue("other"), concurrency=2, grace_period=0).start(wait)
        self.link.wait_for("XNACK other")
        self.assertEqual([], self.link.requests("XNACK mail"))

    def test_closing_waits_for_the_calls_in_flight(self) -> None:
        for command, call in [("XADD", lambda: self.mail.send(FIELDS)), ("XCANCEL", lambda: self.mail.cancel("k"))]:
            with self.subTest(command), ThreadPoolExecutor() as threads:
                self.setUp()
                self.link.always(command, OUTAGE)
                result = threads.submit(call)
                self.link.wait_for(command)
                closed = threads.submit(self.jobs.close)
                self.link.wait_for_more(command, 4)
                has_closed = closed.done()
                self.link.always(command, "1-0")
                self.assertFalse(has_closed)
                self.assertTrue(result.result())

    def test_fail_when_hung_needs_a_time_limit(self) -> None:
        self.assertRaises(ValueError, self.worker(fail_when_hung=True).start, wait)
