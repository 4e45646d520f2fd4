"""Beat drops no task that it can't send at once."""

import threading

from application import NO_LEADER, CeleryTest
from celery.beat import Scheduler
from kombu.exceptions import OperationalError
from scripted_link import until

from quorumlog import JobsError


class BeatTest(CeleryTest):
    def assert_outlasts(self, requests: str, error: JobsError) -> None:
        scheduler = Scheduler(self.app, lazy=True)
        entry = scheduler.add(name="report", task="note", args=["a"], schedule=3600)
        self.link.always(requests, error)
        beat = threading.Thread(target=scheduler.apply_entry, args=[entry, scheduler.producer], daemon=True)
        beat.start()
        until(lambda: self.warnings("waits until the cluster is back") or not beat.is_alive())
        self.assertRaises(OperationalError, self.note.delay, "not from beat")
        self.link.recover()
        until(lambda: not beat.is_alive())
        self.assertEqual(1, len(self.link.streams["celery"]))

    def test_a_due_task_outlasts_an_outage(self) -> None:
        self.assert_outlasts("XADD", NO_LEADER)

    def test_a_due_task_outlasts_an_outage_before_its_queue_is_declared(self) -> None:
        self.assert_outlasts("XINFO|XQUEUE|MULTI", NO_LEADER)

    def test_a_due_task_waits_for_room(self) -> None:
        self.assert_outlasts("XADD", JobsError("OOM the table is full"))
