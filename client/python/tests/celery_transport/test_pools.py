"""Cold shutdowns and blocking tasks. CeleryIT sends the real signal to gevent, which patches its whole process."""

import os
import sys
import time
from typing import Any
from unittest.mock import Mock, patch

import celery
from application import FORBIDDEN, CeleryTest
from billiard.einfo import ExceptionInfo
from celery.concurrency import thread
from celery.exceptions import Ignore, Reject
from celery.worker import state
from scripted_link import until

from quorumlog.celery._task_run import _run


class ColdShutdownTest(CeleryTest):
    def report_of(self, pool: str, body: Any) -> str:
        self.addCleanup(setattr, state, "should_terminate", None)
        self.task("canceled", body, acks_late=True).delay()
        self.start_worker(pool)
        return self.link.wait_for("XACK|XNACK")

    def cancel(self, task: Any) -> None:
        """Does what the signal handler of the installed version does."""
        if celery.VERSION >= (5, 6):
            self.worker.consumer.cancel_active_requests()
        elif celery.VERSION >= (5, 5):
            self.worker.consumer.cancel_all_unacked_requests()
        else:
            celery.signals.worker_shutting_down.send(sender="w@h", sig="SIGQUIT", how="Cold", exitcode=1)

    def fail_in_cleanup(self, task: Any) -> None:
        try:
            self.cancel(task)
        finally:
            raise OSError("the rollback has failed")

    def let_threads_stand_in_for_processes(self) -> None:
        patch("quorumlog.celery._pool.prefork", TaskPool=thread.TaskPool).start()
        patch.object(thread.TaskPool, "terminate_job").start()
        patch.object(thread.ApplyResult, "terminate", create=True).start()

    def test_solo_gives_its_task_back(self) -> None:
        self.assertIn("SILENT", self.report_of("solo", self.cancel))

    def test_solo_gives_its_task_back_and_stops_although_the_cleanup_fails(self) -> None:
        self.assertIn("SILENT", self.report_of("solo", self.fail_in_cleanup))
        until(lambda: not self._threads[0].is_alive())

    def test_a_canceled_task_that_fails_is_given_back(self) -> None:
        self.let_threads_stand_in_for_processes()
        self.assertIn("SILENT", self.report_of("threads", self.fail_in_cleanup))

    def test_a_canceled_task_that_succeeds_is_acknowledged(self) -> None:
        self.let_threads_stand_in_for_processes()
        self.assertIn("XACK", self.report_of("threads", self.cancel))

    def test_a_canceled_task_is_not_recorded_as_a_retry(self) -> None:
        def cancel(task: Any) -> None:
            self.cancel(task)
            self.runs.append(task.AsyncResult(task.request.id).state)

        self.let_threads_stand_in_for_processes()
        self.report_of("threads", cancel)
        self.assertEqual(["PENDING"], self.runs)
        thread.TaskPool.terminate_job.assert_called_once()

    def test_a_warm_shutdown_cancels_nothing(self) -> None:
        def warm(task: Any) -> None:
            celery.signals.worker_shutting_down.send(sender="w@h", sig="SIGTERM", how="Warm", exitcode=0)

        self.assertIn("XACK", self.report_of("solo", warm))

    def test_a_canceled_task_that_has_sent_its_retry_is_acknowledged(self) -> None:
        def retry(task: Any) -> None:
            self.cancel(task)
            task.retry()

        self.let_threads_stand_in_for_processes()
        self.assertIn("XACK", self.report_of("threads", retry))

    def report_after_soft_shutdown(self, body: Any) -> str:
        """During a soft shutdown, prefork reads no results, so it also cancels the tasks that have ended."""

        def run_then_cancel(*arguments: Any) -> Any:
            result = _run(*arguments)
            self.cancel(None)
            return result

        self.let_threads_stand_in_for_processes()
        patch("quorumlog.celery._task_run._run", run_then_cancel).start()
        return self.report_of("threads", body)

    def test_a_task_that_failed_before_it_was_canceled_is_acknowledged(self) -> None:
        self.assertIn("XACK", self.report_after_soft_shutdown(Mock(side_effect=ValueError)))

    def test_a_task_that_was_replaced_before_it_was_canceled_is_acknowledged(self) -> None:
        self.assertIn("XACK", self.report_after_soft_shutdown(Mock(side_effect=Ignore)))

    def test_a_second_signal_does_not_make_a_failed_cleanup_count(self) -> None:
        self.assertIn("SILENT", self.report_after_soft_shutdown(self.fail_in_cleanup))

    def test_a_thread_is_not_interrupted_so_its_failure_counts(self) -> None:
        self.assertIn("XACK", self.report_of("threads", self.fail_in_cleanup))

    def test_a_task_is_not_given_back_while_its_thread_runs(self) -> None:
        def outlast_shutdown(task: Any) -> None:
            try:
                self.cancel(task)
                state.should_terminate = 1
            except NotImplementedError:  # In the signal handler, this error causes a warm shutdown.
                state.should_stop = 1
            until(lambda: self.worker.pool.executor._shutdown or self.link.requests("XNACK"))

        self.assertIn("XACK", self.report_of("threads", outlast_shutdown))

    def test_a_terminated_task_that_reports_its_exit_is_given_back_without_a_state(self) -> None:
        def terminate(*arguments: Any, accept_callback: Any, error_callback: Any, **options: Any) -> None:
            accept_callback(os.getpid(), time.monotonic())
            (request,) = state.active_requests
            request.message.channel.deliveries.pool.terminate_task(request.message.delivery_tag)
            try:
                sys.exit()
            except SystemExit:  # This is what billiard does from 4.3 on.
                error_callback(ExceptionInfo())
            self.runs.append(self.app.AsyncResult(request.id).state)

        self.let_threads_stand_in_for_processes()
        patch.object(thread.TaskPool, "on_apply", terminate).start()
        self.assertIn("SILENT", self.report_of("threads", Mock()))
        until(lambda: self.runs)
        self.assertEqual(["PENDING"], self.runs)


class BlockingTaskTest(CeleryTest):
    def updates(self) -> list[str]:
        return [" ".join(each.split()[3:8]) for each in self.link.requests("MULTI XQUEUE UPDATE")]

    def test_outside_prefork_a_task_may_block_for_an_hour_as_on_redis(self) -> None:
        self.start_worker("solo")
        self.assertEqual(["celery GROUP workers REDELIVER 3600000"], self.updates())

    def test_every_step_gets_the_visibility_timeout_unless_its_queue_has_its_own(self) -> None:
        self.options.update(priorities="lower-first", priority_steps=[3], visibility_timeout=90)
        self.options["queues"] = {"b": {"timeout": 60}}
        self.link.always("XINFO WAITING", ["maxpending", 0])
        self.start_worker(queues="a,b")
        timeouts = {"a": 90000, "a:priority-3": 90000, "b": 60000, "b:priority-3": 60000}
        self.assertCountEqual([f"{name} GROUP workers REDELIVER {ms}" for name, ms in timeouts.items()], self.updates())

    def test_a_longer_timeout_stays(self) -> None:
        self.link.policy("redeliver", 7_200_000)
        self.start_worker()
        self.assertEqual([], self.updates())

    def test_prefork_keeps_the_short_timeout(self) -> None:
        patch("quorumlog.celery._pool.prefork", TaskPool=thread.TaskPool).start()
        self.start_worker()
        self.assertEqual([], self.updates())

    def test_a_worker_that_may_not_raise_the_timeout_is_refused(self) -> None:
        self.link.always("MULTI XQUEUE UPDATE", FORBIDDEN)
        self.assertIn("queue create celery --group workers --timeout 3600s", self.failure_of_worker())

    def test_a_backoff_needs_a_timeout(self) -> None:
        self.options["queues"] = {"celery": {"backoff": 60}}
        self.assertIn('needs a "timeout" beside its "backoff"', self.failure_of_worker())

    def report_of_third_attempt(self) -> str:
        self.link.policy("redeliver", 3_600_000)
        self.link.always("XPENDING celery workers 1-0", [["1-0", "c1", 0, 3]])
        self.task("requeue", Mock(side_effect=Reject(requeue=True)), acks_late=True).delay()
        self.start_worker()
        return self.link.wait_for("XNACK")

    def test_a_failed_attempt_does_not_wait_for_the_raised_timeout(self) -> None:
        self.assertIn("FAIL DELAY 120000 ", self.report_of_third_attempt())

    def test_a_failed_attempt_waits_for_a_chosen_timeout(self) -> None:
        self.options["queues"] = {"celery": {"timeout": 3600}}
        self.assertNotIn("DELAY", self.report_of_third_attempt())
