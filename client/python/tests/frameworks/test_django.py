import asyncio
import sys
import tempfile
import threading
import unittest
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, timedelta
from enum import Enum
from typing import Any
from unittest.mock import patch

import django
from asgiref.sync import sync_to_async
from django.conf import settings
from django.core import checks
from django.core.cache import caches
from django.core.management import CommandError, call_command
from django.db import connections, transaction
from django.tasks import TaskContext, TaskResult, default_task_backend, signals, task
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist
from django.test import TestCase, override_settings
from django.utils import timezone, translation
from scripted_link import ScriptedTest, raising, until
from test_outbox import Django

from quorumlog import Canceled, Job, Jobs, JobsError, Reject
from quorumlog.django import DatabaseConnections
from quorumlog.django._tasks import imported_tasks, task_router
from quorumlog.testing import FakeJobs

BACKEND = {"BACKEND": "quorumlog.django.backend.Backend", "QUEUES": ["default", "urgent"]}
directory = tempfile.TemporaryDirectory()
settings.configure(
    INSTALLED_APPS=["quorumlog.django"],
    TASKS={"default": BACKEND},
    DATABASES={
        alias: {"ENGINE": "django.db.backends.sqlite3", "NAME": f"{directory.name}/{alias}"}
        for alias in ("default", "other")
    },
)
django.setup()


def tearDownModule() -> None:
    directory.cleanup()


def divide(dividend: int, divisor: int) -> float:
    return dividend / divisor


async def identify(context: TaskContext) -> list[int]:
    return [id(asyncio.get_running_loop()), context.attempt]


def echo(text: str) -> object:
    if text.startswith("fail"):
        raise CommandError(text)
    cycle: list[object] = []
    cycle.append(cycle)
    return {"object": object(), "cycle": cycle}.get(text, text)


def look_up(context: TaskContext) -> list[object]:
    own = default_task_backend.get_result(context.task_result.id)
    return [own.status, own.started_at == context.task_result.started_at]


def count() -> object:
    return (number for number in range(3))


counting = task(count)
echoing = task(echo)
lookup = task(look_up, takes_context=True)
division = task(divide)
identification = task(identify, takes_context=True)


class BackendTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs()
        self.enterContext(override_settings(TASKS={"default": BACKEND}))
        self.enterContext(patch.dict("quorumlog.django.backend._clients", default=self.jobs))
        self.router = task_router("default", imported_tasks())
        self.results: list[TaskResult] = []
        signals.task_finished.connect(self.on_finished)
        self.addCleanup(signals.task_finished.disconnect, self.on_finished)

    def on_finished(self, task_result: TaskResult, **details: object) -> None:
        self.results.append(task_result)
        raise RuntimeError("a receiver's error must not change the outcome")

    def test_deferred_task_runs_in_its_queue_under_its_id(self) -> None:
        sent = division.using(queue_name="urgent", run_after=timezone.now() + timedelta(hours=1)).enqueue(6, divisor=3)
        self.assertEqual(0, self.jobs.drain("urgent", self.router, 3500))
        self.jobs.drain("urgent", self.router, 3600)
        self.assertEqual([(sent.id, 2)], [(result.id, result.return_value) for result in self.results])

    def test_task_from_the_outbox_is_recorded_and_runs(self) -> None:
        call = {"job-type": division.module_path, "data": '{"args": [6, 3]}'}
        division.get_backend().queue().outbox(Django(autocommit=False)).send(call)
        self.jobs.drain("default", self.router)
        self.assertEqual([2], [result.return_value for result in self.results])

    def test_time_without_a_zone_is_local(self) -> None:
        with override_settings(USE_TZ=False, TIME_ZONE="Asia/Tokyo"):
            division.using(run_after=datetime(2130, 1, 1)).enqueue(1, 1)
        self.assertEqual("2130-01-01 00:00:00+09:00", str(self.jobs.recorded("default")[0].due_at))

    def test_async_tasks_share_a_loop_and_know_their_attempt(self) -> None:
        asyncio.run(identification.aenqueue())
        self.jobs.drain("default", self.router)
        self.router(Job("default", "1-0", {"job-type": identification.module_path.encode(), "data": b"{}"}, lambda: 3))
        first, second = (result.return_value for result in self.results)
        self.assertEqual([first[0], 3], second)

    def test_failure_reaches_the_signal_and_the_worker(self) -> None:
        division.enqueue(1, 0)
        self.assertRaises(ZeroDivisionError, self.jobs.drain, "default", self.router)
        self.assertIs(ZeroDivisionError, self.results[0].errors[0].exception_class)

    def test_task_that_returns_a_generator_has_failed(self) -> None:
        counting.enqueue()
        self.assertRaisesRegex(TypeError, "generator", self.jobs.drain, "default", self.router)
        self.assertEqual(["FAILED"], [result.status for result in self.results])

    def test_job_can_neither_import_nor_call_what_is_no_task(self) -> None:
        for path in ("this.s", "os.getpid"):
            self.assertRaisesRegex(LookupError, path, self.router, Job.of({"job-type": path, "data": "{}"}))
        self.assertNotIn("this", sys.modules)

    def test_what_it_lacks_is_refused(self) -> None:
        self.assertRaises(InvalidTask, division.using, priority=1)
        self.assertRaises(InvalidTask, division.using, queue_name="other")
        self.assertRaises(TypeError, division.enqueue, timezone.now(), 1)
        self.assertEqual([], self.jobs.recorded("default"))
        self.assertRaises(NotImplementedError, division.enqueue(1, 1).refresh)

    def test_threads_share_a_client(self) -> None:
        with override_settings(TASKS={"default": BACKEND}):
            clients: list[Jobs] = []
            thread = threading.Thread(target=lambda: clients.append(default_task_backend.jobs))
            thread.start()
            thread.join()
            self.assertEqual([default_task_backend.jobs], clients)
            self.assertIsNot(self.jobs, clients[0])

    def test_wrong_options_fail_the_system_check(self) -> None:
        cases: list[object] = [{"typo": 1}, {"queues": {"typo": {}}}, {"queues": {"urgent": {"typo": 1}}}]
        for options in cases:
            with override_settings(TASKS={"default": {**BACKEND, "OPTIONS": options}}):
                self.assertRaisesRegex(CommandError, "typo", call_command, "check")

    def test_system_check_refuses_a_queue_whose_results_get_too_long_an_id(self) -> None:
        for length, is_tracked, expected in [(30, True, []), (31, True, ["quorumlog.E002"]), (31, False, [])]:
            name = "q" * length
            places: list[tuple[list[str], dict[str, Any]]] = [([name], {}), ([], {"queues": {name: {}}})]
            for listed, options in places:
                backend = {**BACKEND, "QUEUES": listed, "OPTIONS": {**options, "tracked": is_tracked}}
                with (
                    override_settings(TASKS={"default": backend}),
                    patch.dict("quorumlog.django.backend._clients", default=FakeJobs()),
                ):
                    self.assertEqual(expected, [each.id for each in checks.run_checks() if each.is_serious()])
                    self.assertEqual(bool(expected), len(echoing.using(queue_name=name).enqueue("").id) >= 64)

    def test_command_names_a_wrong_argument(self) -> None:
        self.assertRaisesRegex(CommandError, "typo", call_command, "quorumlog_worker", "typo")
        self.assertRaisesRegex(CommandError, "typo", call_command, "quorumlog_worker", backend="typo")
        self.assertRaisesRegex(CommandError, "concurrency", call_command, "quorumlog_worker", concurrency=0)


class TransactionsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs()
        self.enterContext(override_settings(TASKS={"default": BACKEND}))
        self.enterContext(patch.dict("quorumlog.django.backend._clients", default=self.jobs))
        self.addCleanup(connections.close_all)

    def sent(self) -> list[object]:
        return [each.job.json()["args"][0] for each in self.jobs.recorded("default")]

    def test_task_is_sent_at_the_commit_as_it_was_enqueued(self) -> None:
        argument = ["a"]
        with patch.object(signals.task_enqueued, "send") as signal, transaction.atomic():
            echoing.enqueue(argument)
            argument.clear()
            self.assertRaises(TypeError, echoing.enqueue, object())
            self.assertEqual(([], 0), (self.sent(), signal.call_count))
            transaction.on_commit(lambda: echoing.enqueue("b"))
        self.assertEqual([["a"], "b"], self.sent())

    def test_rollback_to_a_savepoint_drops_only_its_tasks(self) -> None:
        with transaction.atomic():
            echoing.enqueue("kept")
            with transaction.atomic():
                echoing.enqueue("dropped")
                transaction.set_rollback(True)
        self.assertEqual(["kept"], self.sent())

    def test_rollback_of_any_database_drops_the_task(self) -> None:
        for failing in ("default", "other", "none"):
            with transaction.atomic("default"), transaction.atomic("other"):
                echoing.enqueue(failing)
                if failing != "none":
                    transaction.set_rollback(True, failing)
        self.assertEqual(["none"], self.sent())

    def test_manual_transaction_is_refused_because_its_commit_runs_no_callbacks(self) -> None:
        transaction.set_autocommit(False)
        self.addCleanup(transaction.set_autocommit, True)
        self.addCleanup(transaction.rollback)
        self.assertRaisesRegex(transaction.TransactionManagementError, "outbox", echoing.enqueue, "a")
        with transaction.atomic():
            self.assertRaisesRegex(transaction.TransactionManagementError, "outbox", echoing.enqueue, "a")
        self.assertEqual([], self.sent())

    def test_atomic_block_that_never_runs_callbacks_is_refused(self) -> None:
        connections["other"].close()
        with patch.dict(connections["other"].settings_dict, AUTOCOMMIT=False), transaction.atomic("other"):
            self.assertRaisesRegex(transaction.TransactionManagementError, "outbox", echoing.enqueue, "a")

    def test_transaction_of_a_test_case_defers_nothing(self) -> None:
        class Case(TestCase):  # type: ignore[misc]
            def runTest(self) -> None:
                with transaction.atomic():
                    echoing.enqueue("a")

        result = unittest.TestSuite([Case()]).run(unittest.TestResult())
        self.assertEqual(([], ["a"]), (result.errors, self.sent()))


class ResultsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs()
        self.enterContext(override_settings(TASKS={"default": {**BACKEND, "OPTIONS": {"tracked": True}}}))
        self.enterContext(patch.dict("quorumlog.django.backend._clients", default=self.jobs))

    def finish(self, result: TaskResult) -> TaskResult:
        with suppress(CommandError, Reject):
            self.jobs.drain(result.task.queue_name, task_router("default", imported_tasks()), 60)
        result.refresh()
        return result

    def test_deferred_result_is_found_in_its_queue(self) -> None:
        later = timezone.now().replace(microsecond=0) + timedelta(seconds=60)
        result = division.using(queue_name="urgent", run_after=later).enqueue(6, divisor=3)
        self.assertTrue(default_task_backend.supports_get_result)
        self.assertEqual(later, self.jobs.recorded("urgent")[0].due_at)
        self.assertEqual(result, division.get_result(result.id))
        self.assertEqual((2, 1), (self.finish(result).return_value, result.attempts))

    def test_result_is_found_if_an_enum_names_its_queue(self) -> None:
        queues: Any = Enum("queues", {"FAST": "urgent"}, type=str)
        result = division.using(queue_name=queues.FAST).enqueue(6, 3)
        self.assertEqual(2, self.finish(result).return_value)

    def test_ended_task_keeps_its_run_after(self) -> None:
        for has_zones in (True, False):
            with self.subTest(has_zones), override_settings(USE_TZ=has_zones):
                later = timezone.now() + timedelta(seconds=30)
                results = [self.finish(echoing.using(run_after=later).enqueue(text)) for text in ("done", "fail")]
                results.append(echoing.using(run_after=later).enqueue("canceled"))
                self.jobs.queue("default").cancel_all("scheduled")
                self.assertEqual([later] * 3, [echoing.get_result(each.id).task.run_after for each in results])

    def test_running_task_has_its_start_also_without_time_zones(self) -> None:
        with override_settings(USE_TZ=False):
            result = self.finish(lookup.enqueue())
        self.assertEqual(["RUNNING", True], result.return_value)
        self.assertLessEqual(result.started_at, result.finished_at)

    def test_failure_has_its_class_and_the_end_of_its_traceback(self) -> None:
        result = self.finish(echoing.enqueue("fail" + "ä" * 2000 + "!"))
        self.assertEqual(("FAILED", CommandError), (result.status, result.errors[0].exception_class))
        self.assertRegex(result.errors[0].traceback, r"^\.\.\.ä+!$")
        self.assertLessEqual(len(str(next(self.jobs.queue("default").list_jobs()).error).encode()), 1024)

    def test_traceback_has_no_credentials_of_a_url(self) -> None:
        result = self.finish(echoing.enqueue("failed for https://ada:hunter2@example.com/a?api_key=hunter3"))
        self.assertIn("https://ada:***@example.com/a?api_key=***", result.errors[0].traceback)
        self.assertNotIn("hunter", str(next(self.jobs.queue("default").list_jobs()).error))

    def test_error_message_can_not_pose_as_the_run(self) -> None:
        for time in ("noon", "2020-01-01T00:00:00+00:00"):
            with self.subTest(time):
                result = self.finish(echoing.enqueue(f"failed:\nbackup on db1, started at {time}\nno space"))
                self.assertEqual("django.core.management.base.CommandError", result.errors[0].exception_class_path)
                self.assertLessEqual(result.enqueued_at, result.started_at)

    def test_failure_outside_the_task_has_only_its_reason(self) -> None:
        reason = "failed:\nbackup on db1, started at noon\nno space"
        result = echoing.enqueue("")
        self.assertRaises(Reject, self.jobs.drain, "default", raising(Reject(reason)))
        self.assertEqual((reason, None), (self.finish(result).errors[0].traceback, result.started_at))

    def test_return_value_without_json_is_not_retried(self) -> None:
        for text, cause in (("object", TypeError), ("cycle", RecursionError)):
            with self.subTest(text):
                result = echoing.enqueue(text)
                self.assertRaises(Reject, self.jobs.drain, "default", task_router("default", imported_tasks()))
                self.assertIs(cause, self.finish(result).errors[0].exception_class)

    def test_dropped_return_value_is_not_none(self) -> None:
        result = self.finish(echoing.enqueue("x" * 70_000))
        self.assertEqual("SUCCESSFUL", result.status)
        self.assertRaisesRegex(JobsError, "dropped", lambda: result.return_value)

    def test_canceled_task_has_failed(self) -> None:
        result = echoing.enqueue("")
        self.jobs.queue("default").cancel_all("ready")
        self.assertEqual(("FAILED", Canceled), (self.finish(result).status, result.errors[0].exception_class))

    def test_id_reaches_only_known_tasks_in_the_backends_queues(self) -> None:
        key = "a" * 32
        self.jobs.declare("other", tracked=True).submit({"job-type": echoing.module_path, "data": "{}"}, key=key)
        default_task_backend.queue().submit({"job-type": "this.s", "data": "{}"}, key=key)
        for result_id in ("123", "default:", "default:" + "b" * 32, f"urgent:{key}", f"other:{key}", f"default:{key}"):
            self.assertRaises(TaskResultDoesNotExist, default_task_backend.get_result, result_id)
        self.assertNotIn("this", sys.modules)


class ConnectionsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs(middleware=[DatabaseConnections()])
        self.jobs.queue("mail").send_all([{}, {}])
        self.used: list[Any] = []
        self.addCleanup(connections.close_all)

    def query(self, job: Job) -> None:
        connections["default"].cursor().execute("SELECT 1")
        self.used.append(connections["default"])

    def test_old_connection_is_closed_before_and_after_a_job(self) -> None:
        def handler(job: Job) -> None:
            self.assertIsNone(connections["default"].connection)
            self.query(job)

        connections["default"].connect()
        self.jobs.drain("mail", handler)
        self.assertIsNone(connections["default"].connection)

    def test_each_async_job_has_its_own_connection_and_closes_it(self) -> None:
        self.jobs.drain("mail", sync_to_async(self.query))
        self.assertIsNot(self.used[0], self.used[1])
        self.assertEqual([None, None], [each.connection for each in self.used])

    def test_transaction_of_a_test_case_stays_open(self) -> None:
        with transaction.atomic():
            self.assertEqual(2, self.jobs.drain("mail", self.query))


class ContextTest(ScriptedTest):
    def results_of_two_jobs(self, action: Callable[[], object]) -> list[object]:
        results: list[object] = []
        self.connect(DatabaseConnections())
        self.link.deliver("1-0")
        self.link.deliver("2-0")
        with self.worker().start(lambda job: results.append(action())):
            until(lambda: len(self.outcomes) == 2)
        return results

    def test_language_and_time_zone_end_with_their_job(self) -> None:
        def switch() -> object:
            found = (translation.get_language(), timezone.get_current_timezone_name())
            translation.activate("de")
            timezone.activate("Asia/Tokyo")
            return found

        self.assertEqual([(settings.LANGUAGE_CODE, settings.TIME_ZONE)] * 2, self.results_of_two_jobs(switch))

    def test_jobs_of_a_thread_share_its_database_and_cache_clients(self) -> None:
        first, second = self.results_of_two_jobs(lambda: (connections["default"], caches["default"]))
        self.assertEqual(first, second)

    def test_wrong_cache_does_not_stop_other_jobs(self) -> None:
        with override_settings(CACHES={"default": {"BACKEND": "missing.Cache"}}):
            self.assertEqual([1, 1], self.results_of_two_jobs(lambda: 1))
