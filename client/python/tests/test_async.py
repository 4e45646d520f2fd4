import asyncio
import sys
import threading
import time
import unittest
from unittest.mock import patch

from scripted_link import FIELDS, RELEASED, REPORTS, ScriptedTest, until

from quorumlog import Job, JobsError, SendError

DONE = "XACK mail workers 1-0"


class SharedLoopTest(ScriptedTest):
    def test_all_workers_share_a_loop_that_no_error_ends(self) -> None:
        loops = set()

        async def leave() -> None:
            sys.exit(3)

        async def handler(job: Job) -> None:
            loops.add(asyncio.get_running_loop())
            await asyncio.create_task(leave())

        self.assertIn("FAIL REASON SystemExit", self.reports_of(handler)[0])
        self.outcomes.clear()
        self.assertIn("FAIL REASON SystemExit", self.reports_of(lambda job: handler(job))[1])
        self.assertEqual(1, len(loops))

    def test_coroutine_that_a_wrapper_returns_is_awaited(self) -> None:
        """Also dramatiq#791: a handler's TimeoutError was mistaken for the end of a wait."""

        async def wrapper(job: Job) -> object:
            return asyncio.wait_for(asyncio.sleep(3600), 0.001)

        self.assertRegex(self.reports_of(wrapper)[0], "FAIL REASON TimeoutError")

    def test_canceled_task_cleans_up_before_its_report(self) -> None:
        early_reports = []

        async def handler(job: Job) -> None:
            try:
                await asyncio.sleep(3600)
            finally:
                job.canceled.set()
                await asyncio.to_thread(self.link.wait_for_more, "XCLAIM", 2)
                early_reports.append(self.link.requests(REPORTS))

        self.link.deliver("1-0")
        with self.worker(time_limit=0.01).start(handler):
            self.assertIn("FAIL REASON the time limit is over: Canceled", self.link.wait_for(REPORTS))
        self.assertEqual([[]], early_reports)

    def test_cancellation_before_the_task_starts_is_not_missed(self) -> None:
        def handler(job: Job) -> object:
            job.canceled.set()
            return asyncio.sleep(3600)

        self.assertIn("Canceled", self.reports_of(handler)[0])

    def test_handler_can_close_its_client(self) -> None:
        self.link.deliver("1-0")
        self.worker(grace_period=60).start(lambda job: self.jobs.aclose())
        self.assertEqual(DONE, self.link.wait_for(REPORTS))

    def test_worker_whose_loop_has_ended_fails_and_uses_no_attempt(self) -> None:
        worker = asyncio.run(self.worker().astart(lambda job: asyncio.sleep(0)))
        self.link.deliver("1-0")
        self.assertIn("SILENT", self.link.wait_for(REPORTS))
        self.assertEqual("failed", worker.state)


class ApplicationLoopTest(ScriptedTest, unittest.IsolatedAsyncioTestCase):
    async def test_handler_finishes_on_the_callers_loop_while_it_closes(self) -> None:
        loops = []

        async def handler(job: Job) -> None:
            loops.append(asyncio.get_running_loop())
            await asyncio.to_thread(until, lambda: worker.state == "stopped")

        self.link.deliver("1-0")
        worker = self.worker(grace_period=20)
        async with await worker.astart(handler):
            await asyncio.to_thread(until, lambda: loops)
            self.assertEqual([asyncio.get_running_loop()], loops)
            self.assertRaisesRegex(RuntimeError, "await aclose", worker.close)
        self.assertEqual([DONE], self.link.requests(REPORTS))

    async def test_closing_cancels_the_task_and_gives_its_job_back(self) -> None:
        self.link.deliver("1-0")
        async with await self.worker().astart(lambda job: asyncio.sleep(3600)):
            await asyncio.to_thread(self.link.wait_for, "XCLAIM")
        self.assertEqual([RELEASED], self.link.requests(REPORTS))

    async def test_handler_that_exits_does_not_stop_the_loop(self) -> None:
        async def handler(job: Job) -> None:
            sys.exit(3)

        self.link.deliver("1-0")
        async with await self.worker().astart(handler):
            self.assertIn("SystemExit", await asyncio.to_thread(self.link.wait_for, REPORTS))

    async def test_waiting_sends_leave_the_default_executor_free_and_closing_waits_for_them(self) -> None:
        answers = threading.Semaphore(0)
        self.link.always("XADD", lambda: answers.acquire(timeout=20) and "1-0")
        sends = asyncio.gather(*(self.mail.asend(FIELDS) for _ in range(100)))
        await asyncio.to_thread(until, lambda: len(self.link.requests("XADD")) == 32)
        closing = asyncio.create_task(self.jobs.aclose())
        for _ in range(100):
            await asyncio.to_thread(self.assertFalse, self.link._is_closed)
            answers.release()
        await closing
        self.assertEqual(["1-0"] * 100, await sends)

    async def test_closing_waits_for_sends_whose_tasks_have_not_started(self) -> None:
        self.link.always("XADD", lambda: "too late" if self.link._is_closed else "1-0")
        # This callback holds up the tasks, so that a close in another thread would overtake them.
        asyncio.get_running_loop().call_soon(time.sleep, 0.05)
        sends = asyncio.gather(self.mail.asend(FIELDS), self.mail.asend_in(1, FIELDS))
        await self.jobs.aclose()
        self.assertEqual(["1-0", "1-0"], await sends)

    async def test_canceled_closing_still_closes(self) -> None:
        closing = asyncio.create_task(self.jobs.aclose())
        await asyncio.sleep(0)
        closing.cancel()
        await asyncio.wait([closing])
        until(lambda: self.link._is_closed)
        self.assertTrue(closing.cancelled())

    @patch("quorumlog._producer.calls._THREADS", 1)
    async def test_waiting_for_a_thread_counts_toward_the_timeout(self) -> None:
        self.link._timeout = 1.1
        self.link.always("XADD", JobsError("NOLEADER"))
        sends = asyncio.gather(*(self.mail.asend_all([FIELDS]) for _ in range(100)), return_exceptions=True)
        for error in await asyncio.wait_for(sends, 20):
            assert isinstance(error, SendError)
            self.assertEqual(("unavailable", 0), (error.kind, error.uncertain))
