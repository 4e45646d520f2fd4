import asyncio
import threading
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from typing import Any

from scripted_link import FIELDS, RELEASED, REPORTS, ScriptedTest, raising, wait

from quorumlog import (
    Job,
    JobRouter,
    Jobs,
    JobsError,
    JobType,
    Middleware,
    OutgoingJob,
    Postpone,
    Reject,
    Retry,
    SendError,
)

Next = Callable[[], object]
tenant = ContextVar("tenant", default="none")


class Tenant(Middleware):
    def send(self, outgoing: OutgoingJob, call_next: Next) -> None:
        outgoing.fields["tenant"] = tenant.get()
        call_next()

    def run(self, job: Job, call_next: Next) -> None:
        token = tenant.set(job.text("to"))
        try:
            call_next()
        finally:
            tenant.reset(token)


class Around(Middleware):
    def __init__(self, wrap: Callable[[Next], object]) -> None:
        self._wrap = wrap

    def send(self, outgoing: OutgoingJob, call_next: Next) -> None:
        self._wrap(call_next)

    def run(self, job: Job, call_next: Next) -> None:
        self._wrap(call_next)


def swallow(call_next: Next) -> None:
    with suppress(BaseException):
        call_next()


class MiddlewareTest(ScriptedTest):
    def test_every_send_but_repeat_gets_the_field(self) -> None:
        self.connect(Tenant())
        self.mail.send(FIELDS)
        self.mail.send_once("id", FIELDS)
        self.mail.send_in(1, FIELDS)
        self.mail.schedule("key", 1, FIELDS)
        self.mail.send_all([FIELDS, FIELDS])
        self.mail.repeat("key", FIELDS, every=1)
        counts = [request.count("tenant none") for request in self.link.requests("XADD|MULTI")]
        self.assertEqual([1, 1, 1, 1, 2, 0], counts)
        self.assertEqual({"to": "ada"}, FIELDS)

    def test_first_is_outermost_and_sees_no_retry(self) -> None:
        seen = []

        def note(call_next: Next) -> None:
            seen.append(tenant.get())
            call_next()

        self.connect(Around(note), Tenant(), Around(note))
        self.reports_of(lambda job: None)
        self.assertEqual(["none", "ada"], seen)
        self.link.once("XADD", JobsError("NOLEADER"))
        self.mail.send(FIELDS)
        self.assertEqual(4, len(seen))

    def test_context_reaches_the_sends_of_an_async_handler(self) -> None:
        async def handler(job: Job) -> None:
            await self.mail.asend(FIELDS)
            job.follow_up("mail", FIELDS)

        self.connect(Tenant())
        self.assertRegex(self.reports_of(handler)[0], "XADD .* tenant ada")
        self.assertIn("tenant ada", self.link.wait_for("XADD"))

    def test_added_field_is_validated(self) -> None:
        class Reserved(Middleware):
            def send(self, outgoing: OutgoingJob, call_next: Next) -> None:
                outgoing.fields["job-at"] = "0"
                call_next()

        self.connect(Reserved())
        self.assertRaisesRegex(ValueError, "reserved", self.mail.send, FIELDS)

    def test_skipped_call_fails_and_cannot_be_made_later(self) -> None:
        kept: list[Next] = []
        self.connect(Around(swallow), Around(kept.append))
        self.assertRaisesRegex(RuntimeError, "without calling the send", self.mail.send, FIELDS)
        self.assertRegex(self.reports_of(lambda job: None)[0], "FAIL REASON .*without calling the handler")
        self.assertRaises(RuntimeError, kept[0])
        self.assertEqual([], self.link.requests("XADD"))

    def test_second_call_is_refused(self) -> None:
        self.connect(Around(lambda call_next: [call_next() for _ in range(2)]))
        self.assertRaisesRegex(RuntimeError, "only once", self.mail.send, FIELDS)
        self.assertEqual(1, len(self.link.requests("XADD")))

    def test_handler_that_is_not_awaited_fails_once_it_has_ended(self) -> None:
        started = threading.Event()
        early_reports: list[list[str]] = []

        def detach(call_next: Next) -> None:
            threading.Thread(target=call_next).start()
            started.wait()

        def handler(job: Job) -> None:
            started.set()
            self.link.wait_for_more("XCLAIM", 3)
            early_reports.append(self.link.requests(REPORTS))

        self.connect(Around(detach))
        self.assertRegex(self.reports_of(handler)[0], "FAIL REASON .*before the handler ended")
        self.assertEqual([[]], early_reports)

    def test_swallowed_error_still_fails_a_send(self) -> None:
        self.connect(Around(swallow))
        self.link.always("XADD", JobsError("NOPERM"))
        self.assertRaises(SendError, self.mail.send, FIELDS)

    def test_swallowed_outcome_keeps_its_effect(self) -> None:
        for error, outcome in ((Postpone(5), "postponed"), (Retry(5), "failed"), (Reject("no"), "rejected")):
            self.connect(Around(swallow))
            self.reports_of(raising(error))
            self.assertEqual([outcome], self.outcomes)

    def test_swallowed_outcome_of_inner_middleware_keeps_its_effect(self) -> None:
        def postpone(call_next: Next) -> None:
            swallow(call_next)
            raise Postpone(5)

        self.connect(Around(swallow), Around(postpone))
        self.reports_of(raising(Reject("no")))
        self.assertEqual(["postponed"], self.outcomes)

    def test_job_that_reaches_no_handler_fails_even_if_that_is_swallowed(self) -> None:
        def wrapping(job: Job) -> None:
            try:
                job.json()
            except KeyError:
                raise OSError("no payload") from None

        for handler in (JobRouter(), JobType("number", int).payload, Job.json, wrapping):
            self.connect(Around(swallow))
            self.reports_of(handler)
            self.assertEqual(["failed"], self.outcomes)

    def test_task_that_its_loop_cancels_fails_even_if_that_is_swallowed(self) -> None:
        async def handler(job: Job) -> None:
            raise asyncio.CancelledError

        self.connect(Around(swallow))
        self.reports_of(handler)
        self.assertEqual(["failed"], self.outcomes)

    def test_swallowed_cancellation_gives_the_job_back(self) -> None:
        self.connect(Around(swallow))
        self.link.deliver("1-0")
        with self.worker().start(wait):
            self.link.wait_for("XCLAIM")
        self.assertEqual([RELEASED], self.link.requests(REPORTS))

    def test_async_middleware_and_a_class_are_refused(self) -> None:
        cases: list[Any] = [Tenant, type("Async", (Middleware,), {"run": asyncio.sleep})()]
        for middleware in cases:
            self.assertRaises(TypeError, Jobs, "127.0.0.1:1", middleware=[middleware])
