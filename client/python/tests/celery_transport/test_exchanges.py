"""A task reaches every queue that a worker has bound to its exchange."""

from application import FORBIDDEN, CeleryTest
from kombu import Exchange, Queue
from kombu.exceptions import OperationalError
from scripted_link import until

from quorumlog import JobsError


class ExchangesTest(CeleryTest):
    def run_service(self, queue: str, kind: str, key: str) -> None:
        """Its worker starts and stops, and the sender does not know its queue."""
        self.app.amqp.queues.add(Queue(queue, Exchange("events", kind), key))
        self.start_worker(queues=queue)
        self.stop_worker()
        del self.app.amqp.queues[queue]

    def receivers(self, key: str, **options: object) -> list[str]:
        self.link.undelivered.clear()
        self.note.apply_async(["a"], exchange="events", routing_key=key, **options)
        # A stopped worker's last events can arrive late.
        added = self.link.undelivered.copy()
        return sorted(name for name, tasks in added.items() if not name.endswith("celeryev") for _ in tasks)

    def test_both_services_of_a_direct_exchange_get_the_task(self) -> None:
        self.options["prefix"] = "shop:"
        for queue, key in {"billing": "paid", "mail": "paid", "stock": "shipped"}.items():
            self.run_service(queue, "direct", key)
        own = Queue("billing", Exchange("events"), "paid")
        self.assertEqual(["shop:billing", "shop:mail"], self.receivers("paid", queue=own))
        self.assertRaisesRegex(OperationalError, "no queue is bound", self.receivers, "other")

    def test_a_topic_exchange_matches_patterns_and_a_restart_adds_no_binding(self) -> None:
        for queue, key in [("audit", "#"), ("mail", "order.*"), ("mail", "order.*")]:
            self.run_service(queue, "topic", key)
        self.assertEqual(["audit", "mail"], self.receivers("order.paid"))
        self.assertEqual(["audit"], self.receivers("user.new"))
        self.assertEqual(2, len(self.link.streams["events:bindings"]))

    def test_a_deleted_queue_gets_no_tasks_and_is_not_created_again(self) -> None:
        for queue in ("billing", "mail"):
            self.run_service(queue, "direct", "paid")
        self.assertEqual(["billing", "mail"], self.receivers("paid"))
        self.link.always("XINFO CONFIG mail$", JobsError("ERR no such key", kind="missing"))
        self.assertEqual(["billing"], self.receivers("paid"))

    def test_a_sender_that_cannot_learn_all_bindings_sends_nothing(self) -> None:
        own = Queue("billing", Exchange("events"), "paid")
        self.link.add("events:bindings", "version", "2")
        self.assertRaisesRegex(OperationalError, "unknown format", self.receivers, "paid", queue=own)
        self.link.always("XRANGE", FORBIDDEN)
        self.assertRaisesRegex(OperationalError, "NOPERM", self.receivers, "paid", queue=own)
        self.assertEqual([], self.link.requests("XADD"))

    def test_a_worker_that_may_not_store_its_binding_is_refused(self) -> None:
        self.app.amqp.queues.add(Queue("mail", Exchange("events"), "paid"))
        self.link.always("XADD events:bindings", FORBIDDEN)
        self.assertRegex(self.failure_of_worker(queues="mail"), "read and add on events:bindings")

    def test_a_plain_queue_needs_no_right_for_bindings(self) -> None:
        self.link.always(".*:bindings", FORBIDDEN)
        self.note.delay("a")
        self.start_worker(queues="celery,other")
        until(lambda: self.runs)
