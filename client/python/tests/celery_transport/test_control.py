"""Remote control and events."""

import base64
import json
import threading
from typing import Any
from unittest.mock import patch

from application import FORBIDDEN, NO_LEADER, CeleryTest
from kombu.exceptions import ContentDisallowed, OperationalError
from scripted_link import LOST_REPLY, until

COMMANDS = "quorumlog-control:celery.pidbox"
REPLIES = "quorumlog-control:reply.celery.pidbox"
EVENTS = "quorumlog-control:celeryev"


class ControlTest(CeleryTest):
    def bodies(self, stream: str) -> bytes:
        return b"".join(base64.b64decode(json.loads(words[3])["body"]) for _, words in self.link.streams[stream])

    def test_a_reply_that_arrives_before_the_first_read_is_received(self) -> None:
        self.app.conf.update(control_queue_durable=True, control_queue_exclusive=False)
        self.start_worker()
        with self.app.connection() as connection:
            mailbox = self.app.control.mailbox(connection)
            collect = mailbox._collect

            def collect_late(ticket: str, **options: Any) -> Any:
                until(lambda: ticket in str(self.link.streams[REPLIES]))
                return collect(ticket, **options)

            mailbox._collect = collect_late
            for _ in range(2):
                self.assertEqual([{"w@h": {"ok": "pong"}}], mailbox.call(["w@h"], "ping", timeout=20))

    def test_a_new_worker_obeys_only_new_commands(self) -> None:
        self.app.control.revoke("old")
        self.link.once("XREVRANGE", NO_LEADER)
        self.start_worker()
        self.link.wait_for("XREAD ")
        self.app.control.revoke("new")
        self.assertEqual(["new"], self.ask("revoked"))

    def test_a_command_with_a_lost_reply_is_repeated_under_the_same_id(self) -> None:
        self.options["timeout"] = 20
        self.link.once("XADD", LOST_REPLY)
        self.app.control.pool_grow()
        first, second = self.link.requests(f"XADD {COMMANDS} IDMP .* MAXLEN ")
        self.assertEqual(first, second)

    def test_replies_and_events_have_no_password(self) -> None:
        self.options.update(password="own hunter2", sentinel_kwargs={"password": "hunter2"})
        self.app.conf.update(
            old_url="redis://:hunter2@a;redis://:hunter2@b",
            other={"servers": ["a:1,rediss://ada:x@hunter2@b:2", "redis://a?password=hunter2"], "pw": "own hunter2"},
        )
        self.start_worker(task_events=True)
        for command in ("stats", "conf", "report"):
            self.assertIn("127.0.0.1:1", str(self.ask(command)))
        self.note.delay("redis://ada:hunter2@a")
        until(lambda: b"redis://ada:" in self.bodies(EVENTS))
        self.assertNotIn(b"hunter2", self.bodies(REPLIES) + self.bodies(EVENTS))
        self.assertEqual("own hunter2", self.options["password"])

    def test_a_pickled_reply_has_no_password(self) -> None:
        self.options["password"] = "celery"
        self.app.conf.update(task_serializer="pickle", accept_content=["pickle"])
        self.start_worker()
        self.assertEqual("********", self.ask("stats")["broker"]["transport_options"]["password"])
        self.assertEqual("celery", self.ask("active_queues")[0]["name"])

    def test_a_worker_that_would_miss_revocations_is_refused(self) -> None:
        self.link.always(".*quorumlog-control:", FORBIDDEN)
        self.assertRegex(self.failure_of_worker(), "trim on quorumlog-control:.* worker_enable_remote_control = False")

    def test_without_remote_control_a_worker_without_the_rights_warns_once_and_runs_tasks(self) -> None:
        self.app.conf.worker_enable_remote_control = False
        self.link.always(".*quorumlog-control:", FORBIDDEN)
        self.start_worker(without_mingle=False, task_events=True)
        self.link.wait_for(f"XREVRANGE {REPLIES}")
        self.note.delay("a")
        until(lambda: self.runs)
        self.assertRaisesRegex(OperationalError, "NOPERM", self.app.control.revoke, "a")
        self.stop_worker()
        (warning,) = self.warnings()
        streams = warning.partition("read, add and trim on ")[2].split(", ")
        self.assertLessEqual({COMMANDS, REPLIES, EVENTS}, set(streams))
        self.assertNotIn("*", warning)

    def test_failures_and_foreign_messages_give_no_task_back(self) -> None:
        self.app.conf.task_acks_late = True
        self.start_worker(task_events=True)
        self.block.delay("a")
        until(lambda: self.runs)
        self.link.always(".*quorumlog-control:", NO_LEADER)
        self.link.wait_for_more("XREAD ", 3)
        self.link.add(COMMANDS, "other", "field")
        self.link.recover()
        self.link.once(f"XADD {REPLIES}", LOST_REPLY)
        self.assertEqual(["a"], self.ask("active")[0]["args"])
        self.assertEqual([], self.link.requests("XNACK"))

    def test_events_neither_block_the_worker_nor_pile_up_nor_are_repeated(self) -> None:
        patch("quorumlog.celery._broadcaster._MAX_UNSENT_BYTES", 2000).start()
        self.link.always(f"XADD {EVENTS}", lambda: self.may_end.wait() and LOST_REPLY)
        self.start_worker(task_events=True)
        for number in range(10):
            self.note.delay(number)
        until(lambda: len(self.runs) == 10)
        self.assertEqual(1, len(self.warnings("more than 2000 bytes")))
        self.stop_worker()
        sent = self.link.requests(f"XADD {EVENTS}")
        self.assertCountEqual(set(sent), sent)

    def test_a_receiver_gets_the_new_events_that_match_its_key(self) -> None:
        self.app.conf.update(event_exchange="news", event_queue_prefix="reader")
        with self.app.connection() as connection:
            dispatcher = self.app.events.Dispatcher(connection)
            dispatcher.send("task-old")
            until(lambda: self.link.streams["quorumlog-control:news"])
            receiver = self.app.events.Receiver(
                connection, {"*": lambda event: self.runs.append(event["type"])}, "task.#"
            )
            receiver.on_consume_ready = lambda *_, **__: [dispatcher.send(kind) for kind in ("worker-new", "task-new")]
            receiver.capture(limit=1, timeout=20)
        self.assertEqual(["task-new"], self.runs)

    def test_commands_leave_no_threads_behind(self) -> None:
        def count(name: str) -> int:
            return sum(thread.name == f"quorumlog-{name}" for thread in threading.enumerate())

        self.start_worker()
        for number in range(4):
            self.ask("add_consumer", queue=f"q{number}")
            self.link.wait_for(f"XREADGROUP .* q{number}")
        until(lambda: count("listener") == 1 and count("renewer") == 1)

    def test_a_worker_starts_although_it_cannot_read_the_reply_of_another(self) -> None:
        patch("kombu.pidbox.Mailbox._collect", side_effect=ContentDisallowed("pickle is refused")).start()
        self.start_worker(without_mingle=False)
        self.assertRegex(self.warnings("which tasks are revoked")[0], "pickle")

    def test_events_mask_a_password_among_the_arguments(self) -> None:
        self.start_worker(task_events=True)
        self.note.delay({"password": "hunter2", "new_password": "it's, hunter2", "secret": b"hunter2", "user": "ada"})
        self.note.delay({"password": "hunter2" * 1000})
        until(lambda: self.bodies(EVENTS).count(b"task-received") == 2)
        self.assertNotIn(b"hunter2", self.bodies(EVENTS))
        self.assertIn(b"'user': 'ada'", self.bodies(EVENTS))

    def test_replies_are_read_without_a_new_search_for_the_leader(self) -> None:
        self.start_worker()
        with self.app.connection() as connection:
            link = connection.transport.link
            with patch.object(link, "call", wraps=link.call) as call:
                self.app.control.ping(connection=connection, limit=1, timeout=20)
        self.assertIn("XREAD", [each.args[0] for each in call.call_args_list])
