"""A job is done only if its work is done."""

import asyncio
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import suppress

from scripted_link import FIELDS, REPORTS, ScriptedTest, raising, until, wait
from shared_cases import lines

from quorumlog import Canceled, Job, JobRouter, JobsError, Middleware, Reject
from quorumlog.testing import FakeJobs


def ignores(job: Job) -> None:
    until(lambda: job._cancellation.is_requested)


def catches(job: Job) -> None:
    with suppress(Canceled):
        wait(job)


async def awaits(job: Job) -> None:
    with suppress(asyncio.CancelledError):
        await asyncio.sleep(3600)


def generator() -> Iterator[None]:
    yield


async def async_generator() -> AsyncIterator[None]:
    yield


async def async_wrapper(job: Job) -> object:
    return async_generator()


HANDLERS: dict[str, Callable[[Job], object]] = {
    "returns": lambda job: None,
    "throws": raising(ValueError("wrong")),
    "ignores": ignores,
    "looked": ignores,
    "checks": lambda job: until(job.canceled.is_set),
    "asks": lambda job: until(lambda: job.cancel_reason),
    "catches": catches,
    "awaits": awaits,
    "generator": lambda job: generator(),
    "async-generator": async_wrapper,
    "routed-generator": JobRouter().otherwise(lambda job: generator()),
}


class Layer(Middleware):
    def __init__(self, kind: str) -> None:
        self._kind = kind

    def run(self, job: Job, call_next: Callable[[], None]) -> None:
        with suppress(BaseException):
            call_next()
        if self._kind == "look":
            job.canceled.is_set()
        elif self._kind == "fail":
            raise OSError("could not commit")
        elif self._kind == "reject":
            raise Reject("never")


class EndingsTest(ScriptedTest):
    def test_shared_cases(self) -> None:
        for line in lines("endings.txt"):
            case, _, languages = line.partition(" in ")
            if not languages or "python" in languages.split():
                with self.subTest(case):
                    given, expected = case.split(" -> ")
                    self.setUp()
                    self.assertEqual(expected, self.ending_of(*given.split(" | ")))

    def ending_of(self, cancellation: str, handler: str, layers: str) -> str:
        self.connect(*(Layer(kind) for kind in layers.split() if kind != "none"))
        runs: list[Job] = []
        has_started = threading.Event()

        def handle(job: Job) -> object:
            runs.append(job)
            if handler == "looked":
                self.assertFalse(job.canceled.is_set())
            if cancellation == "time-limit":
                job._time_limit = 0  # A limit from the start could end before the handler has looked.
            has_started.set()
            return HANDLERS[handler](job)

        if cancellation == "expired":
            self.link.policy("maxpending", 5)
        self.link.deliver("1-0")
        with self.worker().start(handle):
            until(has_started.is_set)
            if cancellation in ("lost", "expired"):
                self.link.always("XCLAIM", [] if cancellation == "lost" else JobsError("NOLEADER none"))
            until(lambda: self.outcomes or cancellation == "closing")
        until(lambda: self.outcomes)
        self.assertEqual(cancellation, runs[0].cancel_reason or "none")
        reports = [
            words[0] if words[0] == "XACK" else words[3] for words in map(str.split, self.link.requests(REPORTS))
        ]
        return " ".join(self.outcomes + (reports or ["none"]))

    def test_except_exception_lets_a_cancellation_pass(self) -> None:
        job = Job.of(FIELDS)
        job.canceled.set()
        with self.assertRaises(Canceled), suppress(Exception):
            job.sleep()

    def test_test_client_fails_an_attempt_that_has_noticed_its_time_limit(self) -> None:
        for handler in (lambda job: job.cancel_reason, Job.sleep):
            with FakeJobs() as jobs:
                mail = jobs.queue("mail")
                mail.send(FIELDS)
                jobs.worker(mail).start(handler)
                jobs.time_out_next_attempt()
                attempts = [(each.outcome, each.job.cancel_reason) for each in jobs.run_worker(mail)]
                self.assertEqual([("failed", "time-limit"), ("done", None)], attempts)

    def test_middleware_cannot_swallow_a_failure_of_on_dead(self) -> None:
        with FakeJobs(middleware=[Layer("swallow")]) as jobs:
            mail = jobs.queue("mail")
            mail.send(FIELDS)
            jobs.worker(mail, on_dead=HANDLERS["generator"]).start(raising(Reject("never")))
            self.assertRaisesRegex(TypeError, "generator", jobs.run_worker, mail)

    def test_drain_raises_nothing_for_a_canceled_job_whose_handler_returns(self) -> None:
        with FakeJobs() as jobs:
            mail = jobs.declare("mail", tracked=True)
            handle = mail.submit(FIELDS)
            reasons = []

            def handler(job: Job) -> None:
                handle.cancel("running")
                reasons.append(job.cancel_reason)

            jobs.drain(mail, handler)
            self.assertEqual((["lost"], "canceled"), (reasons, handle.status().state))
