"""No version of Celery fails without saying why. The other tests run on each supported version."""

import re
import subprocess
import sys
from pathlib import Path
from typing import Any
from unittest.mock import PropertyMock, patch

import celery
import kombu
from application import CeleryTest
from celery.worker.consumer import Consumer
from scripted_link import until

from quorumlog.celery import _versions

SUPPORTED = "quorumlog supports Celery 5.4 to 5.6"


class DeferringConsumer(Consumer):  # type: ignore[misc]
    """Like Celery's development branch, it leaves acknowledgments to the loop, through a method of their own."""

    def call_soon_ack(self, call: Any, *arguments: Any) -> None:
        Consumer.call_soon(self, call, *arguments)

    def create_task_handler(self) -> Any:
        with patch.object(self, "call_soon", self.call_soon_ack):
            return super().create_task_handler()


class VersionsTest(CeleryTest):
    def pretend(self, celery_version: str, kombu_version: str) -> None:
        patch.object(celery, "__version__", celery_version).start()
        patch.object(kombu, "__version__", kombu_version).start()

    def refusal(self) -> str:
        with self.assertRaises(SystemExit) as refused:
            self.start_worker()
        self.assertEqual(1, refused.exception.code)
        (reason,) = (record.getMessage() for record in self._log.buffer if record.levelname == "CRITICAL")
        return reason

    def test_before_5_4_a_producer_sends_and_a_worker_is_refused(self) -> None:
        self.pretend("5.3.6", "5.3.7")
        for _ in range(2):
            with self.app.connection() as connection:
                self.note.apply_async(["a"], connection=connection)
        self.assertEqual(2, len(self.link.streams["celery"]))
        self.assertIn(f"{SUPPORTED}, and this is Celery 5.3.6", self.refusal())
        self.assertEqual([], self.link.requests("XREADGROUP"))

    def test_a_worker_of_another_broker_is_not_refused(self) -> None:
        self.pretend("5.3.6", "5.3.7")
        self.app.conf.update(broker_transport=None, broker_transport_options={}, broker_url="memory://")
        self.app.WorkController(pool_cls="solo")
        self.assertEqual([], self.warnings(SUPPORTED))

    def test_a_newer_version_warns_once_and_runs_tasks(self) -> None:
        self.pretend("5.7.0", "5.7.0")
        self.start_worker()
        self.note.delay("a")
        until(lambda: self.runs)
        (warning,) = self.warnings()
        self.assertRegex(warning, f"{SUPPORTED}, and this is Celery 5.7.0 .* newer than the tested versions")

    def test_versions_are_compared_by_their_first_two_numbers(self) -> None:
        for celery_version, kombu_version, is_too_old, is_untested in [
            ("4.10.0", "4.6.11", True, False),
            ("5.3.0b2", "5.6.2", True, False),
            ("5.4.0rc1", "5.3.4", False, False),
            ("5.5.3", "5.5.4", False, False),
            ("5.6.10+local", "5.6.0b1", False, False),
            ("5.6.3", "5.7.0", False, True),
            ("5.7.0a1", "5.6.2", False, True),
            ("5.10.0.dev0", "5.6.2", False, True),
            ("6.0.0", "5.6.2", False, True),
        ]:
            with self.subTest(celery=celery_version, kombu=kombu_version):
                self.pretend(celery_version, kombu_version)
                self.assertEqual((is_too_old, is_untested), (bool(_versions.too_old()), bool(_versions.untested())))

    def test_the_extra_has_the_same_floor(self) -> None:
        project = (Path(__file__).parents[2] / "pyproject.toml").read_text("utf-8")
        ((major, minor),) = re.findall(r'"celery>=(\d+)\.(\d+),', project)
        self.assertEqual(_versions._OLDEST, (int(major), int(minor)))

    def test_a_missing_hook_is_named_at_the_start(self) -> None:
        missing = PropertyMock(side_effect=AttributeError("no attribute apply_eta_task"))
        patch.object(Consumer, "apply_eta_task", missing).start()
        self.assertRegex(self.refusal(), f"{SUPPORTED}.* lacks .*apply_eta_task")

    def test_a_newer_version_must_have_a_hook_for_the_cold_shutdown(self) -> None:
        patch.object(celery, "VERSION", (5, 7, 0)).start()
        for name in ("cancel_active_requests", "cancel_all_unacked_requests"):
            patch.object(Consumer, name, PropertyMock(side_effect=AttributeError), create=True).start()
        self.assertRegex(self.refusal(), f"{SUPPORTED}.* lacks .*cancel_active_requests")

    def test_a_missing_module_is_named_with_the_supported_versions(self) -> None:
        program = "import sys; sys.modules['celery.backends.rpc'] = None; import quorumlog.celery"
        errors = subprocess.run([sys.executable, "-B", "-c", program], capture_output=True, text=True).stderr
        self.assertRegex(errors.splitlines()[-1], f"ImportError: {SUPPORTED}.* lacks .*celery.backends.rpc")

    def test_an_acknowledgment_through_call_soon_ack_is_sent_before_its_task_starts(self) -> None:
        self.task("early", lambda task: self.runs.append(len(self.link.requests("XACK")))).delay()
        self.start_worker("solo", consumer_cls=DeferringConsumer)
        until(lambda: self.runs)
        self.assertEqual([1], self.runs)
