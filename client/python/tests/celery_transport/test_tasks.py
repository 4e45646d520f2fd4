"""No healthy task is stuck or dropped."""

import sys
import time
from typing import Any
from unittest.mock import patch

from application import FORBIDDEN, NO_LEADER, CeleryTest
from celery import signals
from celery.concurrency import thread
from celery.exceptions import Reject
from kombu.exceptions import OperationalError
from scripted_link import LOST_REPLY, after, until

from quorumlog import JobsError

SEND = "XADD celery(:scheduled)? "
TOO_BIG = JobsError("TOOBIG a message exceeds max-entry-bytes")


class TasksTest(CeleryTest):
    def setUp(self) -> None:
        super().setUp()
        self.app.conf.task_acks_late = True

    def assert_fails_its_attempt(self, reason: str) -> None:
        self.assertRegex(self.link.wait_for("XACK|XNACK"), f"^XNACK celery workers FAIL REASON .*{reason}")

    def run_without_backend(self, pool: str) -> None:
        patch.object(type(self.app.backend), "store_result", side_effect=OSError("the backend is away")).start()
        self.start_worker(pool)
        for number in range(3):
            self.note.delay(number)
        until(lambda: self.runs == [0, 1, 2])

    def test_threads_outlast_the_result_backend(self) -> None:
        self.run_without_backend("threads")
        self.assert_fails_its_attempt("the backend is away")
        self.assertRegex(self.link.full_requests("XNACK")[0], " STACK OSError\n  File (?s:.*) ATTEMPTS 5 ")

    def test_solo_outlasts_the_result_backend_without_acks_late(self) -> None:
        self.app.conf.task_acks_late = False
        self.run_without_backend("solo")
        self.assertEqual([], self.link.requests("XNACK"))

    def test_a_task_that_exits_frees_its_thread(self) -> None:
        result = self.task("exit", lambda task: sys.exit()).delay()
        self.note.delay("next")
        self.start_worker()
        until(lambda: self.runs)
        self.assertEqual("FAILURE", result.state)

    def assert_takes(self, count: int, pool: str) -> None:
        for number in range(10):
            self.block.delay(number)
        self.start_worker(pool, 2)
        until(lambda: len(self.runs) == count)
        receiver = self.worker.consumer.task_consumer.channel.deliveries._current
        until(lambda: not receiver.ledger.in_state("reporting") and receiver.ledger.free_slots() == 0)
        self.assertEqual(10 - count, len(self.link.undelivered["celery"]))
        self.may_end.set()
        until(lambda: len(self.runs) == 10)

    def test_a_worker_takes_only_what_can_start(self) -> None:
        self.assert_takes(2, "threads")

    def test_solo_takes_one_task_even_after_acknowledging_it(self) -> None:
        self.app.conf.task_acks_late = False
        self.assert_takes(1, "solo")

    def test_a_busy_worker_does_not_hold_up_another_in_its_process(self) -> None:
        self.block.delay("a")
        self.start_worker()
        until(lambda: self.runs)
        self.block.delay("b")
        self.start_worker()
        until(lambda: self.runs == ["a", "b"])

    def test_a_task_that_waits_for_its_rate_limit_blocks_no_other(self) -> None:
        limited = self.task("limited", lambda task: None, rate_limit="1/h")
        limited.delay()
        limited.delay()
        self.note.delay("other")
        self.start_worker()
        until(lambda: self.runs)

    def test_without_acks_late_a_task_starts_once_its_acknowledgment_is_confirmed(self) -> None:
        self.app.conf.task_acks_late = False
        self.link.always("XACK", NO_LEADER)
        self.start_worker()
        self.note.delay("a")
        self.link.wait_for_more("XACK", 4)
        self.assertEqual([], self.runs)
        self.link.recover()
        until(lambda: self.runs)

    def test_a_task_from_a_slow_read_starts_only_if_it_is_still_owned(self) -> None:
        self.note.delay("expired")
        self.note.delay("next")
        self.link.always("XCLAIM .* 1-0 ", [])
        message = self.link.undelivered["celery"].popleft()
        self.link.once("XREADGROUP", after(lambda: time.sleep(0.16), [["celery", [message]]]))
        self.start_worker()
        until(lambda: self.runs)
        self.assertEqual((["next"], []), (self.runs, self.link.requests("XN?ACK .* 1-0")))

    def test_a_task_that_expires_before_celery_takes_it_waits_for_a_renewal(self) -> None:
        self.start_worker()
        deliveries = self.worker.consumer.task_consumer.channel.deliveries
        with patch.object(deliveries, "receive", lambda: deliveries.has_task() and False):
            self.note.delay("a")
            until(lambda: deliveries._arrived)
            self.link.always("XCLAIM", NO_LEADER)
            until(lambda: not deliveries.has_task())
            self.assertEqual((1, []), (len(deliveries._arrived), self.runs))
        self.link.recover()
        until(lambda: self.runs)

    def test_requeuing_uses_the_backoff(self) -> None:
        def requeue(task: Any) -> None:
            raise Reject(requeue=True)

        self.task("requeue", requeue).delay()
        self.start_worker()
        self.assert_fails_its_attempt("rejected")

    def start_chain(self, error: JobsError) -> Any:
        result = (self.note.si("first") | self.note.si("second")).delay()
        self.link.always(SEND, error)
        self.start_worker()
        return result

    def test_a_successor_waits_for_the_cluster_and_is_added_once(self) -> None:
        self.start_chain(LOST_REPLY)
        until(lambda: self.warnings("waits until the cluster is back"))
        self.link.recover()
        until(lambda: self.runs == ["first", "second"])
        self.assertEqual(2, len(set(self.link.requests(SEND))))

    def test_a_successor_outlasts_the_time_in_which_a_repeat_is_safe(self) -> None:
        patch("quorumlog._producer.producer_names._LONGEST_REQUEST", 99.9).start()
        self.start_chain(LOST_REPLY)
        until(lambda: self.warnings("may run twice"))
        self.link.recover()
        until(lambda: self.runs == ["first", "second"])

    def test_a_refused_successor_fails_the_attempt_and_not_the_chain(self) -> None:
        result = self.start_chain(FORBIDDEN)
        self.assert_fails_its_attempt("NOPERM")
        self.assertEqual(["PENDING", "PENDING"], [result.parent.state, result.state])

    def test_without_acks_late_a_refused_successor_fails_the_chain(self) -> None:
        self.app.conf.task_acks_late = False
        result = self.start_chain(FORBIDDEN)
        until(lambda: result.state == "FAILURE")

    def test_a_full_cluster_does_not_hold_the_worker(self) -> None:
        self.start_chain(JobsError("OOM the table is full"))
        self.assert_fails_its_attempt("OOM")

    def test_a_shutdown_fails_the_attempt_of_a_task_whose_successor_waits(self) -> None:
        self.start_chain(NO_LEADER)
        until(lambda: self.warnings("waits until the cluster is back"))
        self.stop_worker()
        self.assert_fails_its_attempt("NOLEADER")

    def test_a_refused_retry_fails_the_attempt(self) -> None:
        self.task("retry", lambda task: task.retry()).delay()
        self.link.always("XADD celery:scheduled", FORBIDDEN)
        self.start_worker()
        self.assert_fails_its_attempt("NOPERM")

    def assert_fails_once(self, signature: Any, reply: JobsError = TOO_BIG) -> None:
        @self.app.task(shared=False)  # type: ignore[untyped-decorator]
        def on_error(request: Any, error: Exception, traceback: object) -> None:
            self.runs.append(error)

        result = signature.on_error(on_error.s()).delay()
        self.link.always(SEND, reply)
        self.start_worker()
        self.assertRegex(self.link.wait_for("XACK|XNACK"), "^XACK")
        self.stop_worker()
        self.assertEqual("FAILURE", result.state)
        (error,) = self.runs
        self.assertIsInstance(error, OperationalError)
        self.assertIn("TOOBIG", str(error))

    def test_a_successor_that_is_too_large_fails_the_chain_once(self) -> None:
        self.assert_fails_once(self.task("first", lambda task: "large").s() | self.note.s())

    def test_a_successor_that_is_too_large_also_fails_the_tasks_after_it(self) -> None:
        result = (self.note.si("first") | self.note.si("second") | self.note.si("third")).delay()
        self.link.always(SEND, TOO_BIG)
        self.start_worker()
        self.link.wait_for("XACK")
        self.assertEqual(["FAILURE"] * 3, [result.parent.parent.state, result.parent.state, result.state])

    def test_a_refused_callback_fails_the_attempt_and_calls_no_error_callback(self) -> None:
        result = self.note.apply_async(["first"], link=self.note.si("next"), link_error=self.note.si("error"))
        self.link.once(SEND, FORBIDDEN)
        self.start_worker()
        self.assert_fails_its_attempt("NOPERM")
        self.assertEqual(("PENDING", 1), (result.state, len(self.link.streams["celery"])))

    def test_a_send_that_is_too_large_fails_its_task_once(self) -> None:
        self.assert_fails_once(self.task("send", lambda task: self.note.delay("large")).s())

    def test_a_retry_that_is_too_large_fails_its_task_once(self) -> None:
        self.assert_fails_once(self.task("retry", lambda task: task.retry()).s())

    def test_a_task_that_no_node_would_read_is_not_sent(self) -> None:
        self.assert_fails_once(self.task("send", lambda task: self.note.delay("x" * (12 << 20))).s(), FORBIDDEN)

    def test_an_unreadable_task_has_a_reason_without_its_data(self) -> None:
        self.link.undelivered["celery"].append([b"1-0", [b"data", b"hunter2\xff"]])
        self.start_worker()
        for text in (self.link.wait_for("XNACK"), self.warnings("dead letter")[0]):
            self.assertIn("can't decode byte", text)
            self.assertNotIn("hunter2", text)

    def test_the_log_says_why_celery_cannot_handle_a_task(self) -> None:
        patch("quorumlog.celery.Transport._deliver", side_effect=OSError("the reason")).start()
        self.note.delay("a")
        self.start_worker()
        self.link.wait_for("XNACK")
        self.assertIn("OSError: the reason", self.warnings("cannot handle")[0])

    def test_the_log_says_why_celery_cannot_record_an_end(self) -> None:
        patch("celery.worker.request.Request.acknowledge", side_effect=OSError("the reason")).start()
        self.note.delay("a")
        self.start_worker()
        self.link.wait_for("XNACK")
        self.assertIn("OSError: the reason", self.warnings("cannot record")[0])

    def test_a_task_can_handle_a_refusal_itself(self) -> None:
        result = self.task("send", lambda task: self.assertRaises(OperationalError, self.note.delay, "a")).delay()
        self.link.always(SEND, FORBIDDEN)
        self.start_worker()
        self.link.wait_for("XACK")
        self.assertEqual("SUCCESS", result.state)

    def test_a_task_that_is_terminated_before_its_start_frees_its_thread(self) -> None:
        def terminate(request: Any, **details: object) -> None:
            signals.task_received.disconnect(terminate)
            request.terminate(self.worker.pool)

        signals.task_received.connect(terminate)
        self.note.delay("terminated")
        self.note.delay("next")
        self.start_worker()
        until(lambda: self.runs == ["next"])
        self.assert_fails_its_attempt("NotImplementedError")

    def assert_fails_before_its_time_limit(self, **limits: float) -> None:
        result = (self.note.si("first") | self.note.si("second")).delay()
        self.link.always(SEND, NO_LEADER)
        # The threads pool stands in for one that enforces time limits.
        patch("quorumlog.celery._pool.prefork", TaskPool=thread.TaskPool).start()
        self.start_worker("threads", 1, **limits)
        self.assert_fails_its_attempt("NOLEADER")
        self.assertEqual("PENDING", result.state)

    def test_a_waiting_successor_fails_the_attempt_before_the_time_limit(self) -> None:
        self.assert_fails_before_its_time_limit(time_limit=0.5)

    def test_a_soft_time_limit_also_ends_the_wait_within_the_timeout(self) -> None:
        self.options["timeout"] = 3600
        self.note.soft_time_limit = 0.1
        self.assert_fails_before_its_time_limit()
