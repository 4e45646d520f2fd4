import asyncio
import math
import os
import signal
import threading
import time
import unittest
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import datetime, timezone
from typing import Any
from unittest.mock import patch

from scripted_link import FIELDS, LOST_REPLY, ScriptedTest, until

from quorumlog import JobsError, Middleware, OutgoingJob, SendError
from quorumlog._producer.producer_names import ProducerNames
from quorumlog._producer.send_pipeline import Send, SendPipeline
from quorumlog._values.fields import Command, NewJob

NAME = 4


class OneConnectionTest(ScriptedTest):
    """A first send holds the client's only connection until the test sets `answer`."""

    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(patch.stopall)
        patch("quorumlog._producer.shared_sends.SEND_CONNECTIONS", 1).start()
        self.threads = ThreadPoolExecutor(10)
        self.addCleanup(self.threads.shutdown)
        self.answer = threading.Event()
        self.addCleanup(self.answer.set)
        self.link.always("XINFO CONFIG mail$", ["idmp-duration", 100, "idmp-maxsize", 3])
        self.link.once("XADD", lambda: self.answer.wait(20) and "1-0")
        self.first = self.threads.submit(self.mail.send, FIELDS)
        self.link.wait_for("XADD")
        self.pipelines: list[str] = []  # Each has the first letter of each job's last value.
        pipeline = self.link.pipeline

        def record(commands: Sequence[Command], not_after: float = math.inf) -> list[Any]:
            if commands[0][0] == "XADD" and time.monotonic() < not_after:
                self.pipelines.append("".join(self.link._text(command[-1:])[0] for command in commands))
            return pipeline(commands, not_after)

        patch.object(self.link, "pipeline", record).start()

    def waiting(self) -> int:
        shared = self.jobs._producer._own_state().shared
        with shared._lock:
            return sum(map(len, shared._waiting.values()))

    def begin(self, value: str, queue: str = "mail") -> Future[str]:
        before = self.waiting()
        send = self.threads.submit(self.jobs.queue(queue).send, {"n": value})
        until(lambda: self.waiting() > before)
        return send

    def finish(self, sends: list[Future[str]]) -> list[object]:
        self.answer.set()
        return [describe(send.exception(20) or send.result()) for send in sends]


def describe(result: object) -> object:
    return (result.kind, result.uncertain) if isinstance(result, SendError) else result


class SharedSendsTest(OneConnectionTest):
    def test_request_stays_within_a_stream_and_its_remembered_ids_and_streams_take_turns(self) -> None:
        self.finish([self.begin("a"), self.begin("x", "other"), *map(self.begin, "bcde")])
        self.assertEqual(["abc", "x", "de"], self.pipelines)

    def test_large_job_goes_alone(self) -> None:
        self.finish([self.begin(value) for value in ("a", "b" * 100_000, "c", "d")])
        self.assertEqual(["a", "b", "cd"], self.pipelines)

    def test_each_job_has_its_own_result_and_only_a_lost_one_is_repeated(self) -> None:
        self.link.always("XADD .* a$", "7-0")
        self.link.always("XADD .* [bc]$", JobsError("NOPERM no right"))
        self.link.once("XADD .* c$", LOST_REPLY)
        self.assertEqual(["7-0", ("forbidden", 0), ("forbidden", 1)], self.finish([*map(self.begin, "abc")]))
        self.mail.send({"n": "d"})
        self.assertEqual(["abc", "c", "d"], self.pipelines)
        lost, repeat, later = self.link.requests("XADD .* [cd]$")
        self.assertEqual(lost, repeat)
        self.assertNotEqual(lost.split()[NAME], later.split()[NAME])

    def test_name_gets_no_more_ids_than_a_lowered_setting_allows(self) -> None:
        sends = [*map(self.begin, "abc")]
        self.link.always("XINFO CONFIG mail$", ["idmp-duration", 100, "idmp-maxsize", 1])
        patch("quorumlog._setup.setup.REFRESH", 0).start()
        self.finish(sends)
        self.assertEqual(3, len({request.split()[NAME] for request in self.link.requests("XADD .* [abc]$")}))

    def test_repeat_that_has_become_unsafe_fails_alone(self) -> None:
        late, new = (Send(NewJob("mail", {"n": value}), None) for value in (b"a", b"b"))
        late.on_lost_reply(late.job.command(), time.monotonic() - 1)
        results = SendPipeline(self.link, self.jobs._setup, ProducerNames()).attempt([late, new])
        self.assertIsInstance(results[late], JobsError)
        self.assertEqual(("1-0", ["b"]), (results[new], self.pipelines))

    def test_text_that_cannot_be_encoded_joins_no_request(self) -> None:
        self.link._timeout = 0
        self.assertRaises(UnicodeError, self.mail.send, {"\ud800": "a"})
        self.assertRaises(UnicodeError, self.mail.send_once, "\ud800", FIELDS)
        self.assertRaises(UnicodeError, self.mail.schedule, "\ud800", 1, FIELDS)

    def test_job_whose_wait_times_out_is_never_sent(self) -> None:
        other = self.begin("a")
        self.link._timeout = 0.01
        with self.assertRaises(SendError) as caught:
            self.mail.send({"n": "b"})
        self.assertEqual(("unavailable", 0), describe(caught.exception))
        self.assertEqual((["1-0"], ["a"]), (self.finish([other]), self.pipelines))

    def test_interrupted_caller_withdraws_only_its_job(self) -> None:
        def interrupt(*_: object) -> None:
            if self.waiting() == 2:
                signal.setitimer(signal.ITIMER_REAL, 0)
                raise KeyboardInterrupt

        other = self.begin("a")
        self.addCleanup(signal.signal, signal.SIGALRM, signal.signal(signal.SIGALRM, interrupt))
        self.addCleanup(signal.setitimer, signal.ITIMER_REAL, 0)
        signal.setitimer(signal.ITIMER_REAL, 0.02, 0.02)
        self.assertRaises(KeyboardInterrupt, self.mail.send, {"n": "b"})
        self.assertEqual((["1-0"], ["a"]), (self.finish([other]), self.pipelines))

    def test_forked_child_sends_only_its_own_jobs(self) -> None:
        inherited = self.begin("a")  # Under gevent, its caller would continue in the child.
        patch("os.getpid", return_value=os.getpid() + 1).start()
        self.mail.send({"n": "b"})
        self.assertEqual(([("other", 1)], ["b"]), (self.finish([inherited]), self.pipelines))

    def test_sends_succeed_if_no_thread_can_be_started(self) -> None:
        sends = [*map(self.begin, "ab")]
        with patch("threading.Thread.start", side_effect=RuntimeError("can't start new thread")):
            self.assertEqual(["1-0", "1-0"], self.finish(sends))


class AwaitedSendsTest(OneConnectionTest, unittest.IsolatedAsyncioTestCase):
    async def tasks(self, values: str) -> list[asyncio.Task[str]]:
        tasks = [asyncio.create_task(self.mail.asend({"n": value})) for value in values]
        await asyncio.sleep(0)
        return tasks

    async def results(self, tasks: list[asyncio.Task[str]]) -> list[object]:
        self.answer.set()
        return [*map(describe, await asyncio.wait_for(asyncio.gather(*tasks, return_exceptions=True), 20))]

    async def test_waiting_sends_hold_no_thread_beside_middleware_for_handlers(self) -> None:
        self.mail._chain._middleware.append(Middleware())
        threads = set(threading.enumerate())
        sends = asyncio.gather(
            self.mail.asend(fields=FIELDS),
            self.mail.asend_once("id", FIELDS),
            self.mail.asend_in(1, FIELDS),
            self.mail.asend_at(datetime(2100, 1, 1, tzinfo=timezone.utc), FIELDS),
            self.mail.aschedule("k", 2, FIELDS),
        )
        await asyncio.sleep(0)
        self.assertEqual((5, set()), (self.waiting(), set(threading.enumerate()) - threads))
        self.answer.set()
        self.assertEqual(["1-0"] * 4 + [None], await sends)
        self.assertRegex(" ".join(self.link.requests("XADD")), r"once:id .* \+1s .* 2100-.* \+2s job-key k$")

    async def test_sending_middleware_and_mocks_still_apply(self) -> None:
        class Marking(Middleware):
            def send(self, outgoing: OutgoingJob, call_next: Callable[[], None]) -> None:
                outgoing.fields["mark"] = "m"
                call_next()

        self.answer.set()
        with patch.object(self.mail, "send", return_value="mock"):
            self.assertEqual("mock", await self.mail.asend(FIELDS))
        self.connect(Marking())
        await self.mail.asend(FIELDS)
        self.assertEqual(["m"], self.pipelines)

    async def test_blocking_send_takes_a_connection_unless_waiting_sends_need_it(self) -> None:
        tasks = await self.tasks("a")
        self.link._timeout = 0
        with patch("quorumlog._producer.shared_sends.SharedSends._start_thread"):
            with patch("quorumlog._producer.shared_sends.SEND_CONNECTIONS", 2):
                self.assertRaises(SendError, self.mail.send, {"n": "b"})
            with patch("quorumlog._producer.shared_sends.SEND_CONNECTIONS", 3):
                self.mail.send({"n": "c"})
        self.assertEqual((["1-0"], ["c", "a"]), (await self.results(tasks), self.pipelines))

    async def test_canceled_send_is_left_out(self) -> None:
        tasks = await self.tasks("abc")
        tasks.pop(1).cancel()
        self.assertEqual((["1-0", "1-0"], ["ac"]), (await self.results(tasks), self.pipelines))
        until(lambda: not self.jobs._producer.calls._callers)

    async def test_interrupted_start_leaves_nothing_to_send_or_to_wait_for(self) -> None:
        shared = self.jobs._producer._own_state().shared
        for step in ("enqueue", "_start_thread"):
            with patch.object(shared, step, side_effect=KeyboardInterrupt), self.assertRaises(KeyboardInterrupt):
                await self.mail.asend({"n": "a"})
        self.assertEqual(1, len(self.jobs._producer.calls._callers))
        self.assertEqual((["1-0"], ["b"]), (await self.results(await self.tasks("b")), self.pipelines))

    async def test_each_send_has_its_own_deadline_and_uncertainty(self) -> None:
        self.link.always("XADD .* b$", JobsError("OOM no room"))
        self.link.once("XADD .* b$", LOST_REPLY)
        tasks = await self.tasks("a")
        self.link._timeout = 1
        tasks += await self.tasks("b")
        self.link.always("XADD .* a$", lambda: "7-0" if tasks[1].done() else JobsError("OOM no room"))
        self.assertEqual(["7-0", ("full", 1)], await self.results(tasks))

    async def test_send_that_has_waited_beyond_its_timeout_is_never_sent(self) -> None:
        with patch("quorumlog._producer.awaited_sends.time") as clock:
            clock.monotonic.return_value = time.monotonic() - 60
            tasks = await self.tasks("a")
        tasks += await self.tasks("b")
        self.assertEqual(([("unavailable", 0), "1-0"], ["b"]), (await self.results(tasks), self.pipelines))

    async def test_send_ends_at_its_timeout_although_no_connection_becomes_free(self) -> None:
        others = await self.tasks("a")
        self.link._timeout = 0
        with self.assertRaises(SendError) as caught:
            await asyncio.wait_for(self.mail.asend({"n": "b"}), 10)
        self.assertEqual(("unavailable", 0), describe(caught.exception))
        self.assertEqual((["1-0"], ["a"]), (await self.results(others), self.pipelines))

    async def test_closing_waits_for_repeats_even_if_it_blocks_the_loop(self) -> None:
        self.link.always("XADD", lambda: "too late" if self.link._is_closed else "7-0")
        for _ in range(6):
            self.link.once("XADD", LOST_REPLY)
        tasks = await self.tasks("ab")
        self.answer.set()
        self.jobs.close()
        self.assertEqual(["7-0", "7-0"], await self.results(tasks))

    async def test_missing_order_field_gets_its_warning(self) -> None:
        self.link.policy("orderby", "account")
        self.answer.set()
        with self.assertLogs("quorumlog") as logs:
            await self.jobs.queue("other").asend(FIELDS)
        self.assertIn("'other' lacks the field 'account'", str(logs.output))
