import io
import pickle
import sys
import tempfile
import threading
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from importlib import import_module
from pathlib import Path
from typing import Any
from unittest.mock import PropertyMock, patch

from django.core.management import CommandError, call_command
from django.tasks import task
from django.test import override_settings
from scripted_link import until
from test_django import BACKEND, division, echoing

from quorumlog import DeadJob, JobsError, RetryPolicy, Worker
from quorumlog.django import task_options
from quorumlog.django._recurring import read_recurring
from quorumlog.django._schedule import Schedule
from quorumlog.testing import FakeJobs

TWICE = RetryPolicy(attempts=2, delay=7)
DIGEST = {"task": "test_django.echoing", "args": ["staff"], "cron": "0 9 * * *"}
dead_jobs: list[DeadJob] = []
remember_dead = dead_jobs.append


def fail() -> None:
    raise OSError("down")


@task_options(time_limit=timedelta(minutes=2))
def fail_too() -> None:
    raise OSError("down")


options_above = task_options(retry=RetryPolicy(attempts=3, delay=1), time_limit=60)(task(fail))
options_below = task(fail_too)


def has_registration_ended() -> bool:
    return all(each.name != "quorumlog-recurring" for each in threading.enumerate())


class WorkerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.jobs = FakeJobs()
        self.output = io.StringIO()
        dead_jobs.clear()
        self.enterContext(patch("django.conf.UserSettingsHolder.SETTINGS_MODULE", "shop.settings"))

    @contextmanager
    def settings(self, options: dict[str, Any]) -> Iterator[None]:
        with (
            override_settings(TASKS={"default": {**BACKEND, "OPTIONS": options}}, TIME_ZONE="Asia/Tokyo"),
            patch.dict("quorumlog.django.backend._clients", default=self.jobs),
        ):
            yield

    @contextmanager
    def worker(self, *arguments: str, **options: Any) -> Iterator[Worker]:
        """Runs the command with these OPTIONS."""
        self.output = io.StringIO()
        started = self.jobs._started_workers
        started.clear()
        with self.settings(options):
            command = ["quorumlog_worker", *arguments]
            thread = threading.Thread(target=call_command, args=command, kwargs={"stdout": self.output}, daemon=True)
            thread.start()
            until(lambda: started)
            try:
                yield started[0]
            finally:
                started[0].stop()
                thread.join()
                until(has_registration_ended)  # It must not outlive the settings, which it reads.

    def deploy(self, **recurring: object) -> list[tuple[str, str | None, str | None]]:
        """Starts and stops a worker, and returns the queue, key and rule of each scheduled job."""
        with self.worker(recurring=recurring):
            until(lambda: "Recurring:" in self.output.getvalue())
        return self.stored()

    def stored(self) -> list[tuple[str, str | None, str | None]]:
        scheduled = [each for name in ("default", "urgent") for each in self.jobs.queue(name).scheduled(100)]
        return [(each.job.queue, each.job.key, each.rule) for each in scheduled]

    def attempts(self) -> list[tuple[float | None, float | None]]:
        return [(attempt.delay, attempt.time_limit) for attempt in self.jobs.run_worker("default")]

    def test_retry_and_on_dead_are_values_or_dotted_paths(self) -> None:
        for retry, on_dead in [(TWICE, remember_dead), (f"{__name__}.TWICE", f"{__name__}.remember_dead")]:
            with self.subTest(retry), self.worker(retry=retry, on_dead=on_dead):
                call_command("check", stdout=io.StringIO())
                division.enqueue(1, 0)
                self.assertEqual([(7, None), (None, None)], self.attempts())
                dead = dead_jobs.pop()
                self.assertEqual((division.module_path, [1, 0]), (dead.type, dead.json()["args"]))

    def test_own_options_of_a_task_replace_those_of_the_worker(self) -> None:
        with self.worker("--time-limit=5", retry=TWICE):
            options_above.using(queue_name="default").enqueue()
            self.assertEqual([(1, 60), (2, 60), (None, 60)], self.attempts())
            options_below.enqueue()
            self.assertEqual([(7, 120), (None, 120)], self.attempts())
            division.enqueue(1, 0)
            self.assertEqual([(7, 5), (None, 5)], self.attempts())

    def test_wrong_task_options_raise_at_the_definition(self) -> None:
        self.assertRaisesRegex(ValueError, "positive", task_options, time_limit=0)
        self.assertRaisesRegex(TypeError, "RetryPolicy", task_options, retry=3)

    def test_flags_reach_the_worker(self) -> None:
        with self.worker("default", "--concurrency", "3", "--rotate", "--grace-period", "2") as worker:
            options = worker._options
        self.assertEqual((3, True, 2), (options.concurrency, options.rotates, options.grace_period))

    def test_weights_follow_the_named_queues_or_else_the_setting(self) -> None:
        for queues, expected in [(["urgent", "default"], "urgent"), ([], "default")]:
            with self.subTest(expected), self.worker(*queues, "--weights", "3, 1") as worker:
                self.assertEqual((expected, (3, 1)), (worker._queues[0].name, worker._options.weights))

    def test_weights_are_refused_unless_each_has_its_own_queue(self) -> None:
        self.enterContext(patch.object(Worker, "run"))
        with self.settings({}), self.assertRaisesRegex(CommandError, "with weights, name the queue 'urgent' only once"):
            call_command("quorumlog_worker", "urgent", "urgent", "--weights=3,1")
        with (
            override_settings(TASKS={"default": {**BACKEND, "QUEUES": {"default", "urgent"}}}),
            self.assertRaisesRegex(CommandError, "--weights .* QUEUES is a set"),
        ):
            call_command("quorumlog_worker", "--weights=3,1")

    def test_rotate_refuses_a_repeated_queue(self) -> None:
        self.enterContext(patch.object(Worker, "run"))
        with self.settings({}), self.assertRaisesRegex(CommandError, "'urgent' only once.* use weights"):
            call_command("quorumlog_worker", "urgent", "urgent", "default", "--rotate")

    def test_child_also_imports_the_tasks_that_only_its_parent_has_found(self) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory())
        Path(directory, "views.py").write_text("from django.tasks import task\n@task\ndef in_view(): pass")
        self.enterContext(patch.object(sys, "path", [directory, *sys.path]))
        self.addCleanup(sys.modules.pop, "views", None)
        import_module("views")
        with self.worker() as worker:
            del sys.modules["views"]
            assert worker._child_loader is not None
            router, chain = pickle.loads(pickle.dumps(worker._child_loader))()
        self.assertIn("views.in_view", router._handlers)
        self.assertIs(self.jobs._chain, chain)

    def test_recurring_task_has_its_call_and_the_projects_zone(self) -> None:
        self.assertEqual([("default", "digest", "cron 0 9 * * * Asia/Tokyo")], self.deploy(digest=DIGEST))
        job = self.jobs.recorded("default")[0].job
        self.assertEqual((echoing.module_path, {"args": ["staff"], "kwargs": {}}), (job.type, job.json()))

    def test_changed_renamed_moved_and_removed_entries_leave_no_old_schedule(self) -> None:
        hourly = {"task": "test_django.echoing", "kwargs": {"text": ""}, "every": timedelta(hours=1)}
        self.assertEqual(self.deploy(digest=DIGEST), self.deploy(digest=DIGEST))
        self.assertEqual([("default", "digest", "every 3600s")], self.deploy(digest=hourly))
        self.assertEqual([("default", "renamed", "every 3600s")], self.deploy(renamed=hourly))
        self.assertEqual([("urgent", "renamed", "every 3600s")], self.deploy(renamed={**hourly, "queue": "urgent"}))
        self.assertEqual([], self.deploy())

    def test_other_scheduled_jobs_stay(self) -> None:
        queue = self.jobs.queue("default")
        queue.repeat("by-hand", {}, every=60)
        queue.repeat("of-other-backend", {"django-backend": "shop.settings:other"}, every=60)
        queue.schedule("once", 60, {"django-backend": "shop.settings:default"})
        self.assertEqual(3, len(self.deploy()))

    def test_project_cancels_only_its_own_entries(self) -> None:
        for module, entries, keys in [
            ("shop.settings", {"digest": DIGEST}, {"digest"}),
            ("billing.settings", {"invoices": DIGEST}, {"digest", "invoices"}),
            ("shop.settings", {}, {"invoices"}),
        ]:
            with patch("django.conf.UserSettingsHolder.SETTINGS_MODULE", module):
                self.assertEqual(keys, {key for _, key, _ in self.deploy(**entries)})

    def test_project_without_a_name_cancels_nothing(self) -> None:
        with patch("django.conf.UserSettingsHolder.SETTINGS_MODULE", None):
            self.assertEqual(self.deploy(digest=DIGEST), self.deploy())

    def test_removing_the_option_cancels_its_entries(self) -> None:
        self.assertEqual(1, len(self.deploy(digest=DIGEST)))
        with self.worker():
            until(lambda: not self.stored())

    def test_worker_without_the_option_needs_no_right_to_list(self) -> None:
        refusal = JobsError("NOPERM", kind="forbidden")
        with patch.object(Schedule, "run_round", side_effect=refusal) as run_round, self.worker() as worker:
            until(lambda: run_round.called)
            until(has_registration_ended)
            self.assertEqual("running", worker.state)

    def test_running_worker_undoes_the_start_of_an_old_one(self) -> None:
        with patch("quorumlog.django._registration._ROUND_PAUSE", 0.01), self.worker(recurring={"new": DIGEST}):
            until(lambda: "Recurring:" in self.output.getvalue())
            expected = self.stored()
            queue = self.jobs.queue("default")
            for key in ("old", "new"):
                queue.repeat(key, {"django-backend": "shop.settings:default"}, every=60)
            until(lambda: self.stored() == expected)

    def test_two_releases_do_not_undo_each_others_rules_and_the_remaining_one_decides(self) -> None:
        def start(**periods: int) -> Schedule:
            entries = {key: {**DIGEST, "cron": None, "every": period} for key, period in periods.items()}
            schedule = Schedule(queue, read_recurring("default", entries, ()), "shop.settings:default", "own")
            schedule.register_all()
            schedule.run_round()
            return schedule

        def periods() -> dict[str | None, str | None]:
            return {key: rule for _, key, rule in self.stored()}

        queue = self.jobs.queue("default")
        self.enterContext(self.settings({}))
        self.enterContext(self.jobs.worker(queue).start(print))
        releases = [start(changed=1, removed=2), start(changed=3, added=4)]
        for release in releases * 5:
            self.assertEqual({"removed": "every 2s", "changed": "every 3s", "added": "every 4s"}, periods())
            release.run_round()
        for _ in range(5):
            releases[0].run_round()
        self.assertEqual({"changed": "every 1s", "removed": "every 2s"}, periods())

    def test_registration_outlasts_an_outage(self) -> None:
        self.jobs.fail_next_send("unavailable")
        self.jobs.fail_next_send("full")
        with patch("quorumlog.django._registration._PAUSE", 0):
            self.assertEqual(1, len(self.deploy(digest=DIGEST)))

    def test_refused_entry_ends_the_worker(self) -> None:
        self.jobs.fail_next_send("other")
        with self.settings({"recurring": {"digest": DIGEST}}):
            self.assertRaisesRegex(CommandError, "recurring task 'digest'", call_command, "quorumlog_worker")

    def test_worker_that_can_not_start_registers_nothing(self) -> None:
        def fail_slowly(worker: Worker, handler: object) -> None:
            until(lambda: state.call_count > 1 or self.jobs.recorded("default"))
            raise JobsError("a child can't start")

        with (
            self.settings({"recurring": {"digest": DIGEST}}),
            patch.object(Worker, "state", new_callable=PropertyMock, return_value="stopped") as state,
            patch.object(Worker, "run", fail_slowly),
        ):
            self.assertRaisesRegex(CommandError, "can't start", call_command, "quorumlog_worker")
        self.assertEqual([], self.jobs.recorded("default"))

    def test_wrong_options_fail_the_check_and_the_worker(self) -> None:
        entries: list[tuple[object, str]] = [
            ("test_django.echoing", "must be a dict"),
            ({**DIGEST, "task": "test_django.typo"}, "typo"),
            ({**DIGEST, "task": "test_django.echo"}, "not a task"),
            ({**DIGEST, "schedule": 5}, "'schedule' is unknown"),
            ({**DIGEST, "queue": "typo"}, "add it to QUEUES"),
            ({**DIGEST, "args": "staff"}, "must be a list"),
            ({**DIGEST, "args": []}, "missing a required argument: 'text'"),
            ({**DIGEST, "args": [object()]}, "Unsupported type"),
            ({**DIGEST, "every": 5}, "either 'cron'"),
            ({**DIGEST, "cron": None, "every": "5m"}, "seconds or a timedelta"),
            ({**DIGEST, "overlap": "never"}, "skip-if-waiting"),
        ]
        cases: list[tuple[dict[str, Any], str]] = [
            ({"retry": {"attempts": 3}}, "RetryPolicy"),
            ({"retry": "test_django.typo"}, "'test_django.typo' for 'retry'"),
            ({"on_dead": "test_django.echoing"}, "on_dead needs a function"),
            ({"recurring": [DIGEST]}, "must be a dict"),
            *(({"recurring": {"digest": entry}}, f"'digest' is wrong: .*{text}") for entry, text in entries),
        ]
        for options, pattern in cases:
            for command in ("check", "quorumlog_worker"):
                with self.subTest(pattern), self.settings(options), patch.object(Worker, "run"):
                    self.assertRaisesRegex(CommandError, pattern, call_command, command)
