import faulthandler
import io
import math
import os
import subprocess
import sys
import threading
import unittest
from collections.abc import Callable
from contextlib import redirect_stderr
from typing import Any
from unittest.mock import patch

from scripted_link import ScriptedTest, until

from quorumlog import Job, JobRouter, Worker
from quorumlog._worker.gil_timer import GIL_TIMER

PRELUDE = """
import ctypes, io, os, re, signal, sys, threading
from scripted_link import ScriptedTest
from quorumlog._worker import gil_timer, worker

worker._STUCK_GIL = 1
gil_timer._SLACK = 0.1
test = ScriptedTest()
test.setUp()
test.link.deliver("1-0")
sleep_with_gil = ctypes.PyDLL(None).sleep

def backtrack(job):
    re.fullmatch("(a+)+b", "a" * 100)

def run(handler, time_limit):
    test.jobs.worker(test.mail, time_limit=time_limit, fail_when_hung=True, grace_period=0).run(handler)

def stop_after_acknowledgment():
    threading.Thread(target=lambda: test.link.wait_for("XACK") and os.kill(os.getpid(), signal.SIGTERM)).start()
"""

FORKING = """
job = type("Job", (), {"_time_limit": 0})()
with gil_timer.GIL_TIMER.enabled(1):
    gil_timer.GIL_TIMER.on_time_limit(job)
    if os.fork() == 0:
        signal.alarm(15)
        sys.exit(7)
    print(os.waitstatus_to_exitcode(os.wait()[1]), flush=True)
    backtrack(job)
"""


def run_program(program: str) -> "subprocess.CompletedProcess[str]":
    command = [sys.executable, "-B", "-c", PRELUDE + program]
    environment = os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)}
    return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=30)


class ProcessTest(unittest.TestCase):
    def test_stuck_gil_ends_the_process_with_the_stack_even_if_stderr_is_replaced(self) -> None:
        ended = run_program("sys.stderr = io.StringIO(); run(backtrack, 0.1)")
        self.assertEqual(1, ended.returncode)
        self.assertRegex(ended.stderr, r"(?s)^Timeout .* in backtrack\n")

    def test_long_call_within_its_time_limit_is_safe(self) -> None:
        ended = run_program("stop_after_acknowledgment(); run(lambda job: sleep_with_gil(2), 60)")
        self.assertEqual((0, ""), (ended.returncode, ended.stderr))

    def test_forked_child_can_exit_and_its_parent_keeps_the_timer(self) -> None:
        ended = run_program(FORKING)
        self.assertEqual((1, "7\n"), (ended.returncode, ended.stdout))
        self.assertIn("in backtrack", ended.stderr)


class TimerTest(ScriptedTest):
    """It replaces the timer of faulthandler."""

    def setUp(self) -> None:
        super().setUp()
        self.timeout = math.inf
        self.calls: list[dict[str, Any]] = []
        timer = patch.multiple(faulthandler, dump_traceback_later=self.set, cancel_dump_traceback_later=self.cancel)
        timer.start()
        self.addCleanup(timer.stop)
        # The hung handlers of other tests may still run.
        own_jobs = patch.object(GIL_TIMER, "_limit_ends", dict[Job, float]())
        own_jobs.start()
        self.addCleanup(own_jobs.stop)

    def set(self, timeout: float, **options: Any) -> None:
        self.timeout = timeout
        self.calls.append(options)

    def cancel(self) -> None:
        self.timeout = math.inf
        self.calls.append({})

    def timeout_now(self) -> float:
        with GIL_TIMER._lock:
            return self.timeout

    def timeout_in_handler(self, run: Callable[[Worker, Callable[[Job], object]], object], **options: Any) -> Any:
        """Runs one job, and returns the timeout that its handler has seen."""
        seen = []

        def handler(job: Job) -> None:
            seen.append(self.timeout_now())
            worker.stop()

        self.link.deliver("1-0")
        with self.worker(**{"time_limit": 1000, "fail_when_hung": True, **options}) as worker:
            run(worker, handler)
            until(lambda: seen)
        return seen[0]

    def assert_timeout(self, expected: float, actual: float) -> None:
        """A busy machine can only shorten a timeout, which counts from a later time."""
        self.assertTrue(expected - 100 < actual <= expected + 2, actual)

    def test_timer_is_set_before_the_handler_and_canceled_at_the_end(self) -> None:
        self.assert_timeout(1305, self.timeout_in_handler(Worker.run, grace_period=300))
        self.assertEqual(math.inf, self.timeout)

    def test_timer_is_untouched_without_run_or_the_option_or_a_finite_limit(self) -> None:
        self.timeout_in_handler(Worker.start)
        self.timeout_in_handler(Worker.run, fail_when_hung=False)
        self.timeout_in_handler(Worker.run, time_limit=lambda job: None)
        self.timeout_in_handler(Worker.run, time_limit=1e12)
        self.assertEqual([], self.calls)

    def test_worker_with_processes_needs_no_timer(self) -> None:
        with self.worker(time_limit=1, fail_when_hung=True, processes=True)._gil_timer():
            self.assertEqual([], GIL_TIMER._margins)

    def test_router_inside_a_handler_extends_the_timer(self) -> None:
        def run(worker: Worker, handler: Callable[[Job], object]) -> None:
            worker.run(lambda job: JobRouter().otherwise(handler, time_limit=5000)(job))

        self.assert_timeout(5005, self.timeout_in_handler(run))

    def test_jobs_of_another_worker_count_until_they_end(self) -> None:
        for other_limit, expected in [(5000, 5005), (None, math.inf)]:
            with self.subTest(other_limit):
                self.check_beside_other_job(other_limit, expected)

    def check_beside_other_job(self, other_limit: float | None, expected: float) -> None:
        has_started, may_end = threading.Event(), threading.Event()

        def other_handler(job: Job) -> None:
            other.stop()
            has_started.set()
            may_end.wait(20)

        self.link.deliver("2-0")
        other = self.worker(time_limit=other_limit, grace_period=20)
        other.start(other_handler)
        has_started.wait(20)
        job = Job.of({})
        job._time_limit = 1000
        with patch("quorumlog._worker.gil_timer._TICK", 3600), GIL_TIMER.enabled(5):
            GIL_TIMER.on_time_limit(job)
            beside = self.timeout_now()
            may_end.set()
            other.close()
            alone = self.timeout_now()
            GIL_TIMER.on_handler_end(job)
        self.assertAlmostEqual(expected, beside, delta=100)
        self.assert_timeout(1005, alone)

    def test_idle_worker_has_no_timer(self) -> None:
        def run(worker: Worker, handler: Callable[[Job], object]) -> None:
            thread = threading.Thread(target=worker.run, args=[lambda job: None])
            thread.start()
            until(lambda: self.outcomes and self.calls and self.timeout_now() == math.inf)
            handler(Job.of({}))
            thread.join()

        self.timeout_in_handler(run)

    def test_timer_is_postponed_while_an_overdue_handler_releases_the_gil(self) -> None:
        job = Job.of({})
        job._time_limit = 0
        with patch.multiple("quorumlog._worker.gil_timer", _TICK=0.01, _SLACK=0), GIL_TIMER.enabled(5):
            GIL_TIMER.on_time_limit(job)
            until(lambda: len(self.calls) >= 3)
            self.assertAlmostEqual(5, self.timeout_now(), places=4)

    def test_short_jobs_share_one_setting(self) -> None:
        job = Job.of({})
        job._time_limit = 1000
        with patch.multiple("quorumlog._worker.gil_timer", _TICK=3600, _SLACK=3600), GIL_TIMER.enabled(5):
            for _ in range(100):
                GIL_TIMER.on_time_limit(job)
                GIL_TIMER.on_handler_end(job)
            self.assertEqual(1, len(self.calls))

    def test_process_without_standard_error_still_has_the_timer(self) -> None:
        with redirect_stderr(io.StringIO()), patch.object(sys, "__stderr__", None):
            self.timeout_in_handler(Worker.run)
        self.assertTrue(os.path.samestat(os.stat(os.devnull), os.fstat(self.calls[0]["file"])))
