import asyncio
import itertools
import math
import multiprocessing
import pickle
import sys
import threading
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from types import SimpleNamespace
from typing import Any
from unittest.mock import patch

from scripted_link import LOST_REPLY, until
from scripted_tracking import UNKNOWN, TrackedTest, brief, done, full

from quorumlog import JobHandle, JobNotDone, JobsError, JobStatus, WaitTimeout
from quorumlog._tracked.due_waits import DueWaits
from quorumlog._tracked.job_poller import _Loop
from quorumlog._tracked.job_record import JobRecord
from quorumlog._tracked.wait import Wait
from quorumlog._values.reference import Reference

DONE = [done("job-result", "1")]


def interrupt_call(number: int) -> None:
    """Raises as a signal handler would, once this thread has called that number of functions."""
    calls = itertools.count()

    def trace(*event: Any) -> None:
        if next(calls) == number:
            raise KeyboardInterrupt

    sys.settrace(trace)


class WaitingTest(TrackedTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("XJOBGET", [brief("ready")])
        self.link.always("XJOBGET mail FULL", DONE)

    def start_waiting(self) -> Future[JobStatus]:
        future = ThreadPoolExecutor(1).submit(self.handle.wait, 20)
        self.link.wait_for("XJOBGET")
        return future

    def add_wait(self, handle: JobHandle, timeout: float = math.inf) -> Wait:
        wait = Wait(handle._queue._job_store, handle._reference, timeout)
        self.jobs._poller.add(wait)
        return wait

    @contextmanager
    def busy_poller(self) -> Iterator[None]:
        """The waits that are added meanwhile become due together."""
        answered = threading.Event()
        self.link.always("XJOBGET busy", lambda: answered.wait(20) and [UNKNOWN])
        self.add_wait(self.jobs.queue("busy").job("k"))
        self.link.wait_for("XJOBGET busy")
        yield
        answered.set()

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
            self.assertRaisesRegex(WaitTimeout, "silent", self.handle.wait, 0)
            self.assertRaises(WaitTimeout, asyncio.run, self.handle.wait_async(0))
        self.jobs.close()
        self.assertRaisesRegex(JobsError, "closed", in_flight.result)
        self.assertRaisesRegex(JobsError, "closed", self.handle.wait, 20)
        self.assertEqual(1, len(self.link.requests("XJOBGET")))

    def test_permanent_error_ends_only_the_waits_of_its_queue(self) -> None:
        self.link.always("XJOBGET other", JobsError("NOPERM"))
        self.link.always("XJOBGET mail 7:k$", [brief("done")])
        with self.busy_poller():
            refused = self.add_wait(self.jobs.queue("other").job("k"))
            served = self.add_wait(self.handle)
        until(lambda: refused.has_ended() and served.has_ended())
        self.assertRaisesRegex(JobsError, "right read", refused.final_record)
        self.assertEqual(1, self.handle._end_wait(served).result())

    def test_canceling_the_task_ends_the_polls(self) -> None:
        async def cancel() -> None:
            task = asyncio.create_task(self.handle.wait_async())
            await asyncio.to_thread(self.link.wait_for, "XJOBGET")
            task.cancel()

        asyncio.run(cancel())
        until(lambda: not self.jobs._poller._own_loop()._running.locked())
        self.assertEqual(set(), self.jobs._poller._own_loop()._waits)

    def test_wait_that_is_interrupted_anywhere_leaves_nothing_behind(self) -> None:
        self.link.always("XJOBGET", JobsError("NOLEADER"))
        self.add_wait(self.mail.job("other"))
        self.link.wait_for("XJOBGET")
        for number in range(50):
            with suppress(KeyboardInterrupt, WaitTimeout), patch("quorumlog._tracked.wait._LAST_ANSWER", 0.001):
                try:
                    interrupt_call(number)
                    self.handle.wait(0)
                finally:
                    sys.settrace(None)
        self.link.wait_for_more("XJOBGET mail [^ ]*other$", 1)

    def test_poller_wakes_up_for_a_poll_that_is_due_at_once(self) -> None:
        """With this timing, SimpleQueue.get can miss its timeout on Python 3.10 and 3.11."""
        loop = _Loop()
        wait = self.handle._new_wait(None)
        finished = threading.Event()

        def alternate_arrivals_and_polls() -> None:
            for _ in range(20_000):
                loop.add(wait)
                loop._await_due()
                loop._due.take(0)
                loop._timeline.append((1e-6, 0, wait))
                loop._await_due()
                loop._timeline.clear()
            finished.set()

        clock = SimpleNamespace(monotonic=lambda: 0, sleep=lambda seconds: None)
        with loop._running, patch("quorumlog._tracked.job_poller.time", clock):
            threading.Thread(target=alternate_arrivals_and_polls, daemon=True).start()
            self.assertTrue(finished.wait(20), "the poller sleeps beyond its timeout")

    def test_new_wait_wakes_a_poller_that_sleeps_for_an_old_one(self) -> None:
        with patch("quorumlog._tracked.wait._SHORTEST_PAUSE", 60), patch("quorumlog._tracked.wait._LONGEST_PAUSE", 60):
            for key in ("first", "second", "third"):
                self.add_wait(self.mail.job(key))
                self.link.wait_for(f"XJOBGET mail key:{key}$")
                until(lambda: len(self.jobs._poller._own_loop()._timeline) == len(self.link.requests("XJOBGET")))

    def test_waking_the_poller_hides_no_error_of_a_signal_handler(self) -> None:
        def raise_as_a_handler() -> None:
            raise RuntimeError("alarm")

        with patch.object(self.jobs._poller._own_loop(), "_wakeup", SimpleNamespace(release=raise_as_a_handler)):
            self.assertRaisesRegex(RuntimeError, "alarm", self.handle.wait, 0)

    def test_last_poll_overtakes_a_backlog(self) -> None:
        self.link.always("XJOBGET", JobsError("NOLEADER"))
        with self.busy_poller():
            for _ in range(200):
                self.add_wait(self.handle)
            self.add_wait(self.mail.job("last"), 0)
        self.assertIn("key:last", self.link.wait_for("XJOBGET mail"))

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

    def test_new_wait_overtakes_an_old_one_but_not_for_ever(self) -> None:
        with patch("quorumlog._tracked.wait.time") as clock:
            clock.monotonic.side_effect = [0, 65, 80]
            old, new, later = (self.handle._new_wait(None) for _ in range(3))
        old.next_poll(60)
        self.assertGreater(new.urgency(65.1), old.urgency(65.1))
        self.assertLess(later.urgency(80.1), old.urgency(80.1))

    def test_many_waits_share_bounded_requests_at_a_bounded_rate(self) -> None:
        sizes: dict[bool, list[int]] = {False: [], True: []}

        def get(references: Sequence[Reference], *, is_full: bool, retries: bool) -> list[JobRecord]:
            sizes[is_full].append(len(references))
            return [JobRecord(each, "done", is_full=is_full) for each in references]

        started = time.monotonic()
        with patch.object(self.mail._job_store, "get", get):
            with self.busy_poller():
                waits = [self.add_wait(self.handle) for _ in range(250)]
            until(lambda: all(wait.has_ended() for wait in waits))
        self.assertEqual(([100, 100, 50], 8, 250), (sizes[False], max(sizes[True]), sum(sizes[True])))
        self.assertGreaterEqual(time.monotonic() - started, 200 / 2000)

    def test_poll_does_not_look_at_the_waits_that_stay_behind(self) -> None:
        self.link.always("XJOBGET", JobsError("NOLEADER"))
        loop = _Loop()
        loop._arrivals.extend(self.handle._new_wait(3600) for _ in range(5000))
        loop._await_due()
        seen = set()

        def look(wait: Wait, name: str) -> Any:
            seen.add(wait)
            return object.__getattribute__(wait, name)

        with patch.object(Wait, "__getattribute__", look):
            loop._poll_most_urgent()
        self.assertEqual((100, 4900), (len(seen), len(loop._due)))

    def test_due_waits_go_by_deadline_and_then_by_urgency_and_none_is_kept(self) -> None:
        with patch("quorumlog._tracked.wait.time") as clock:
            clock.monotonic.side_effect = [0, 0, 0, 0, 65]
            old, older, last, oldest, new = (self.handle._new_wait(timeout) for timeout in (99, 99, 65, 99, 99))
        due = DueWaits()
        for wait, polled_at in ((oldest, 10), (older, 60), (old, 61), (last, 62)):
            wait.next_poll(polled_at)
            due.add(wait)
        due.add(new)
        self.assertEqual([last, oldest, new, older, old, None], [due.take(65.1) for _ in range(6)])
        self.assertEqual([], due._deadlines)

    def test_results_do_not_count_toward_the_rate(self) -> None:
        loop = self.jobs._poller._own_loop()
        loop._look_up([self.handle._new_wait(None)], is_full=True)
        self.assertEqual(0, loop._rests_until)
