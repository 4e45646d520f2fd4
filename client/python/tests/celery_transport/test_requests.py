"""A task learns its ETA, and whether it was delivered before."""

from datetime import datetime, timezone
from unittest.mock import Mock

from application import NO_LEADER, CeleryTest
from scripted_link import until

ETA = datetime(2100, 1, 1, tzinfo=timezone.utc)


class RequestsTest(CeleryTest):
    def setUp(self) -> None:
        super().setUp()
        self.app.conf.task_acks_late = True
        # For the cluster, every scheduled task is due, whatever the worker's clock says.
        self.link.undelivered["celery:scheduled"] = self.link.undelivered["celery"]
        self.flag = self.task("flag", lambda task: self.runs.append(task.request.delivery_info["redelivered"]))

    def test_a_task_has_its_eta_and_does_not_wait_again(self) -> None:
        for limit in (None, "100/s"):
            timed = self.task(f"eta {limit}", lambda task: self.runs.append(task.request.eta), rate_limit=limit)
            timed.apply_async(eta=ETA)
        self.start_worker()
        until(lambda: len(self.runs) == 2)
        self.assertEqual([ETA.isoformat()] * 2, self.runs)

    def test_a_due_task_counts_for_the_autoscaler_and_not_for_the_prefetch(self) -> None:
        self.start_worker()
        scale = Mock()
        self.worker.consumer.on_task_message.add(scale)
        prefetch = self.worker.consumer.qos.value
        self.block.apply_async(["a"], eta=ETA)
        until(lambda: self.runs and self.worker.consumer.qos.value == prefetch)
        scale.assert_called_once()

    def test_a_repeated_delivery_is_marked_and_skipped_after_a_success(self) -> None:
        self.app.conf.worker_deduplicate_successful_tasks = True
        self.link.always("XPENDING celery workers 1-0", [["1-0", "c1", 0, 1]])
        self.link.always("XPENDING celery workers [23]-0", [["2-0", "c1", 0, 2]])
        self.link.always("XPENDING celery workers 4-0", [])
        self.link.once("XPENDING celery workers 2-0", NO_LEADER)
        results = [self.flag.delay() for _ in range(4)]
        for result in results[2:]:
            self.app.backend.mark_as_done(result.id, None)
        self.start_worker()
        self.link.wait_for("XACK .*4-0")
        self.assertEqual([False, True], self.runs)

    def test_other_workers_do_not_ask_for_the_attempt(self) -> None:
        self.flag.delay()
        self.start_worker()
        self.link.wait_for("XACK")
        self.assertEqual([], self.link.requests("XPENDING"))
