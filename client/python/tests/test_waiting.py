import asyncio
import multiprocessing
import pickle
import threading
import time
from collections.abc import Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from unittest.mock import patch

from scripted_link import LOST_REPLY, until
from scripted_tracking import UNKNOWN, TrackedTest, brief, done, full

from quorumlog import JobNotDone, JobsError, JobStatus, WaitTimeout
from quorumlog._tracked.job_record import JobRecord
from quorumlog._tracked.reference import Reference
from quorumlog._tracked.wait import Wait

DONE = [done("job-result", "1")]


class WaitingTest(TrackedTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("XJOBGET", [brief("ready")])
        self.link.always("XJOBGET mail FULL", DONE)

    def start_waiting(self) -> Future[JobStatus]:
        future = ThreadPoolExecutor(1).submit(self.handle.wait, 20)
        self.link.wait_for("XJOBGET")
        return future

    def silence_leader(self) -> None:
        answered = threading.Event()
        self.addCleanup(answered.set)
        self.link.always("XJOBGET", lambda: answered.wait(20) and LOST_REPLY)

    def test_wait_keeps_to_its_job_through_outages_and_a_requeue(self) -> None:
        self.link._timeout = 0
        ended = [brief("done")]
        self.script("XJOBGET", [brief("dead")], [full("ready")], LOST_REPLY, ended, LOST_REPLY, ended)
        self.assertEqual(1, self.mail.job("k").wait(20).result())
        asked = [request.removeprefix("XJOBGET mail ") for request in self.link.requests("XJOBGET")]
        self.assertEqual(["key:k", "FULL 7:k", "7:k", "7:k", "FULL 7:k", "7:k", "FULL 7:k"], asked)

    def test_purge_ends_the_wait(self) -> None:
        self.script("XJOBGET", [brief("ready")], [UNKNOWN])
        with self.assertRaisesRegex(JobNotDone, "unknown") as caught:
            self.mail.job("k").wait(20)
        self.assertEqual("7:k", caught.exception.status.id)
        self.assertEqual(str(caught.exception), str(pickle.loads(pickle.dumps(caught.exception))))

    def test_timeout_has_the_last_poll(self) -> None:
        with patch("quorumlog._tracked.wait._LAST_ANSWER", 20), self.assertRaises(WaitTimeout) as caught:
            self.handle.wait(0)
        status = caught.exception.status
        assert status is not None
        self.assertEqual(("ready", 1), (status.state, len(self.link.requests("XJOBGET"))))
        self.assertRaisesRegex(JobsError, "handle.status", lambda: status.fields)
        self.assertRaisesRegex(JobsError, "handle.status", lambda: status.type)

    def test_timeout_names_the_outage(self) -> None:
        self.link.always("XJOBGET", JobsError("NOLEADER"))
        with (
            patch("quorumlog._tracked.wait._LAST_ANSWER", 20),
            self.assertRaisesRegex(WaitTimeout, "NOLEADER") as caught,
        ):
            self.handle.wait(0)
        self.assertIsNone(caught.exception.status)

    def test_silent_leader_delays_neither_a_timeout_nor_closing(self) -> None:
        self.silence_leader()
        in_flight = self.start_waiting()
        with patch("quorumlog._tracked.wait._LAST_ANSWER", 0.01):
            self.assertRaises(WaitTimeout, self.handle.wait, 0)
            self.assertRaises(WaitTimeout, asyncio.run, self.handle.wait_async(0))
        self.jobs.close()
        self.assertRaisesRegex(JobsError, "closed", in_flight.result)
        self.assertRaisesRegex(JobsError, "closed", self.handle.wait, 20)
        self.assertEqual(1, len(self.link.requests("XJOBGET")))

    def test_permanent_error_ends_only_the_waits_of_its_queue(self) -> None:
        self.link.always("XJOBGET other", JobsError("NOPERM"))
        self.link.always("XJOBGET mail 7:k$", [brief("done")])
        with self.jobs._poller._own_loop()._changed:  # Both become due together.
            refused = self.jobs.queue("other").job("k")._start_wait(20)
            served = self.handle._start_wait(20)
        until(lambda: refused.has_ended() and served.has_ended())
        self.assertRaisesRegex(JobsError, "right read", refused.final_record)
        self.assertEqual(1, self.handle._end_wait(served).result())

    def test_canceling_the_task_ends_the_polls(self) -> None:
        async def cancel() -> None:
            task = asyncio.create_task(self.handle.wait_async())
            await asyncio.to_thread(self.link.wait_for, "XJOBGET")
            task.cancel()

        asyncio.run(cancel())
        until(lambda: not self.jobs._poller._own_loop()._is_running)

    def test_forked_child_polls_for_itself(self) -> None:
        def wait() -> None:
            self.link.once("XJOBGET", [brief("done")])
            self.handle.wait(20)

        self.silence_leader()
        self.link.always("XJOBGET mail FULL", DONE)
        self.start_waiting()
        until(lambda: not self.link._lock.locked())
        child = multiprocessing.get_context("fork").Process(target=wait)
        child.start()
        child.join()
        self.assertEqual(0, child.exitcode)

    def test_pause_is_a_tenth_of_the_time_waited_within_its_limits(self) -> None:
        with patch("quorumlog._tracked.wait.time") as clock:
            clock.monotonic.return_value = 0
            wait = Wait(self.mail._job_store, Reference.of_key("k"), 60)
        self.assertEqual([0.01, 5.5, 31, 60], [wait.next_poll(now) for now in (0, 5, 30, 59.5)])
        self.assertFalse(wait.has_ended())

    def test_many_waits_share_bounded_requests_at_a_bounded_rate(self) -> None:
        sizes: dict[bool, list[int]] = {False: [], True: []}

        def get(references: Sequence[Reference], *, is_full: bool, retries: bool) -> list[JobRecord]:
            sizes[is_full].append(len(references))
            return [JobRecord(each, "done", is_full=is_full) for each in references]

        started = time.monotonic()
        with patch.object(self.mail._job_store, "get", get):
            with self.jobs._poller._own_loop()._changed:
                waits = [self.handle._start_wait(None) for _ in range(250)]
            until(lambda: all(wait.has_ended() for wait in waits))
        self.assertEqual(([100, 100, 50], 8, 250), (sizes[False], max(sizes[True]), sum(sizes[True])))
        self.assertGreaterEqual(time.monotonic() - started, 400 / 2000)
