"""Stops, kills and replaces real child processes."""

import gc
import logging
import os
import signal
import time
from unittest.mock import Mock, patch

from child_handlers import Swallowing, notes, path
from scripted_children import ChildrenTest, is_alive
from scripted_link import RELEASED, until
from scripted_retries import REPORTS

from quorumlog import JobsError, RetryPolicy

KILL_DELAY = "quorumlog._worker.children.child.KILL_DELAY"


class StoppingTest(ChildrenTest):
    def setUp(self) -> None:
        super().setUp()
        self.alive_at_report: list[str] = []
        self.link.always("XNACK", self.on_report)

    def on_report(self) -> int:
        self.alive_at_report += filter(is_alive, notes("pids"))
        return 1

    def assert_stopped(self) -> None:
        self.assertEqual([], self.alive_at_report)
        until(lambda: not any(map(is_alive, notes("subprocesses"))))

    def start_with_limit(self) -> None:
        """The limit begins once the handler runs, however slow the machine is."""
        jobs = []
        self.start(time_limit=lambda job: jobs.append(job))
        self.await_running()
        jobs[0]._time_limit = 0.001
        until(lambda: self.results)

    def test_a_time_limit_raises_in_the_handler_whose_cleanup_runs_before_the_report(self) -> None:
        for action in ("blocks", "backtracks", "cooperates", "awaits", "blocks_its_loop", "floods"):
            with self.subTest(action), patch("logging.root.handlers", [Mock(level=0)]):
                self.setUp()
                self.send(action)
                self.start_with_limit()
                self.assertRegex(self.link.wait_for(REPORTS), "FAIL REASON the time limit is over: Canceled: ")
                self.assertEqual(["True"], notes("cleanup"))
                self.assert_stopped()

    def test_a_handler_that_catches_the_interruption_and_returns_has_not_finished_its_job(self) -> None:
        for action in ("catches_everything", "catches_everything_in_its_loop"):
            with self.subTest(action):
                self.setUp()
                self.send(action)
                self.start_with_limit()
                self.assertRegex(self.link.wait_for(REPORTS), "FAIL REASON the time limit is over: Canceled: ")

    def test_a_canceled_handler_that_has_noticed_nothing_has_finished_its_job(self) -> None:
        self.send("finishes_late")
        self.start_with_limit()
        self.assertRegex(self.link.wait_for(REPORTS), "^XACK")

    def test_a_handler_that_learns_why_it_must_stop_and_returns_has_not_finished_its_job(self) -> None:
        for action in ("returns_when_told", "notes_its_reason"):
            with self.subTest(action):
                self.setUp()
                self.connect(Swallowing())
                self.send(action)
                self.start_with_limit()
                self.assertRegex(self.link.wait_for(REPORTS), "FAIL REASON the time limit is over: Canceled: ")
                self.assertEqual((["time-limit"], ["Canceled"]), (notes("reasons"), notes("swallowed")))

    @patch("quorumlog._worker.worker._STOP_AT_CLOSING", 60)
    def test_a_handler_that_returns_because_the_worker_closes_gives_its_job_back(self) -> None:
        with self.start():
            self.send("returns_when_told")
            self.await_running()
        self.assertEqual((RELEASED, ["closing"]), (self.link.wait_for(REPORTS), notes("reasons")))

    def test_the_interruption_is_not_an_error_of_the_handler(self) -> None:
        self.send("catches_errors")
        self.start_with_limit()
        self.assertEqual((["True"], []), (notes("cleanup"), notes("errors")))

    def test_only_a_failed_attempt_that_leaves_a_subprocess_ends_its_child_before_the_report(self) -> None:
        self.start()
        for end in ("nothing", "postpones"):
            self.finish("leaves_a_subprocess", "then", end)
        self.assertTrue(all(map(is_alive, notes("subprocesses"))))
        for end, report in (("calls_exit", "FAIL REASON SystemExit"), ("retries", "FAIL DELAY 7000")):
            self.alive_at_report.clear()
            self.assertIn(report, self.finish("leaves_a_subprocess", "then", end))
            self.assert_stopped()

    def test_a_handler_that_ignores_signals_still_sees_the_cancellation(self) -> None:
        self.send("ignores_signals")
        self.start_with_limit()
        self.assertRegex(self.link.wait_for(REPORTS), "the time limit is over: Canceled: ")

    @patch(KILL_DELAY, 1)
    @patch("quorumlog._worker.ledger._STOP_TIME", -5)  # The job is hung while its process lives.
    def test_a_handler_that_does_not_stop_is_killed_before_the_report_and_its_slot_goes_on(self) -> None:
        self.send("holds_the_gil")
        self.start_with_limit()
        self.assertRegex(self.link.wait_for(REPORTS), "FAIL REASON the time limit is over: TimeoutError: .* SIGKILL")
        self.assert_stopped()
        self.assertRegex(self.finish("nothing"), "^XACK")

    def test_a_router_inside_the_handler_sets_the_limit_and_the_policy(self) -> None:
        self.start()
        self.assertRegex(self.finish("reaches_a_router"), "FAIL DELAY 11000 REASON the time limit is over")

    def test_a_lost_job_stops_its_handler(self) -> None:
        self.start()
        self.send("blocks")
        self.await_running()
        self.link.always("XCLAIM", [])
        until(lambda: self.results)
        self.assertEqual(("lost", ["True"]), (self.results[0].outcome, notes("cleanup")))
        self.assertFalse(is_alive(notes("pids")[0]))

    @patch(KILL_DELAY, 600)
    def test_closing_kills_sooner_and_gives_the_job_back(self) -> None:
        worker = self.start(concurrency=2)
        self.send("holds_the_gil")
        self.await_running()
        worker.close()
        self.assertEqual([RELEASED], self.link.requests(REPORTS))
        self.assertEqual([], list(filter(is_alive, notes("imports"))))
        self.assert_stopped()


class DeathsTest(ChildrenTest):
    def test_a_death_fails_only_its_own_job_under_the_policy(self) -> None:
        self.start(concurrency=2, retry=RetryPolicy(attempts=2, delay=4, jitter=0))
        self.send("waits_for_go", job_id="2-0")
        self.await_running()
        reason = "REASON ChildProcessError: the handler's process"
        self.assertIn(f"FAIL DELAY 4000 {reason} was killed by SIGSEGV ", self.finish("crashes"))
        until(lambda: not is_alive(notes("subprocesses")[0]))
        self.set_attempt(2)
        self.assertIn(f"FATAL {reason} has exited with status 3 ", self.finish("exits"))
        path("go").touch()
        self.assertEqual("XACK mail workers 2-0", self.link.wait_for("XACK"))

    def test_a_child_that_dies_just_after_its_handler_has_returned_has_finished_its_job(self) -> None:
        def outlast_the_child(record: object) -> None:
            until(lambda: not is_alive(notes("pids")[0]))
            time.sleep(0.1)  # The parent then looks for the child's exit before it reads the next message.

        with patch.object(logging.getLogger("application"), "handlers", [Mock(level=0, handle=outlast_the_child)]):
            self.start()
            self.assertRegex(self.finish("dies_after_returning"), "^XACK")

    def test_an_isolated_job_that_crashes_frees_the_permit(self) -> None:
        for job_id, action in (("2-0", "nothing"), ("1-0", "exits")):
            self.link.once("XREADGROUP .* ISOLATED", [["mail", [[job_id, ["do", action]]]]])
        self.start()
        until(lambda: len(self.results) == 2)
        self.assertEqual(["failed", "done"], [result.outcome for result in self.results])

    def test_on_dead_runs_in_the_parent(self) -> None:
        on_dead = Mock(return_value=None)
        self.deliver_letter()
        self.start(on_dead=on_dead)
        self.link.wait_for("XACK mail:dead on-dead:workers 1-0")
        on_dead.assert_called_once()

    def test_a_child_that_dies_while_idle_is_replaced(self) -> None:
        self.start()
        os.kill(int(notes("imports")[0]), signal.SIGKILL)
        until(lambda: len(notes("imports")) == 2)
        self.assertRegex(self.finish("nothing"), "^XACK")

    def test_a_child_that_dies_as_it_gets_a_job_uses_no_attempt(self) -> None:
        worker = self.start()
        pid = int(notes("imports")[0])
        os.kill(pid, signal.SIGSTOP)
        self.send("nothing", "large", "x" * 3_000_000)
        until(lambda: worker._children and worker._children._busy)
        os.kill(pid, signal.SIGKILL)
        self.assertRegex(self.link.wait_for(REPORTS), "^XNACK mail workers SILENT ")
        self.assertEqual([], notes("pids"))

    def test_a_first_child_that_cannot_start_fails_the_start(self) -> None:
        path("broken").touch()
        with self.assertRaisesRegex(JobsError, "could not start: ImportError: the deployment is broken"):
            self.start(concurrency=2)
        self.assertEqual([], self.link.requests(""))
        self.assertEqual([], list(filter(is_alive, notes("imports"))))

    def test_while_no_replacement_can_start_the_worker_waits_and_reads_nothing(self) -> None:
        worker = self.start()
        path("broken").touch()
        self.finish("exits")
        self.send("nothing")
        until(lambda: worker._children and worker._children._pause >= 0.2)
        self.assertEqual("waiting", worker.state)
        self.assertIn("the deployment is broken", str(worker.problem))
        self.assertEqual(1, len(self.results))
        path("broken").unlink()
        self.link.wait_for("XACK")
        self.assertEqual("running", worker.state)


class ReplacementTest(ChildrenTest):
    def test_a_child_is_replaced_after_its_jobs_and_the_replacement_starts_during_the_last(self) -> None:
        self.start(max_jobs_per_child=2)
        self.finish("nothing")
        self.assertEqual(1, len(notes("imports")))
        self.send("waits_for_go")
        until(lambda: len(notes("imports")) == 2)
        path("go").touch()
        until(lambda: len(self.results) == 2)
        self.finish("nothing")
        first, second = notes("imports")
        self.assertEqual([first, first, second], notes("pids"))
        until(lambda: not is_alive(first))

    def test_children_leave_neither_files_nor_zombies(self) -> None:
        gc.collect()
        files = set(os.listdir("/proc/self/fd"))
        with self.start(max_jobs_per_child=1):
            for action in ("nothing", "exits", "nothing"):
                self.finish(action)
        self.assertEqual(3, len(set(notes("pids"))))
        self.assertLessEqual(set(os.listdir("/proc/self/fd")), files)
        self.assertEqual([], [pid for pid in notes("imports") + notes("pids") if os.path.exists(f"/proc/{pid}")])
