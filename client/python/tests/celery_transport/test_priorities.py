"""The options "priorities" and "priority_steps". CeleryIT has their schedules, dead letters and failovers."""

import enum
import json
import re
import time
import warnings
from collections import Counter
from typing import Any
from unittest.mock import patch

from application import FORBIDDEN, NO_LEADER, CeleryTest
from celery import signals
from scripted_link import LOST_REPLY, until

ON_RABBITMQ = {"priorities": "higher-first", "priority_steps": [3]}
URL = "quorumlog.celery.Transport+redis://a:1?priorities="


class PrioritiesTest(CeleryTest):
    def setUp(self) -> None:
        super().setUp()
        self.options["priorities"] = "lower-first"
        self.link.always("XINFO WAITING", ["maxpending", 0])

    def send(self, *tasks: str) -> None:
        """The task "a3" has the queue a and the priority 3."""
        for task in tasks:
            self.note.apply_async([task], queue=task[0], priority=int(task[1:]))

    def stream_of(self, **options: object) -> str:
        self.link.streams.clear()
        self.note.apply_async(["a"], **options)
        (stream,) = self.link.streams
        return stream

    def declared_streams(self) -> set[str]:
        return {request.split()[3] for request in self.link.requests("MULTI XQUEUE DECLARE")}


class OptionsTest(PrioritiesTest):
    def test_wrong_values_are_refused_before_any_request(self) -> None:
        steps = ["0,3", "", b"\3", 3, [-1], [256], [1.0], ["1"], [True], {0: 3}, iter([3]), range(12)]
        wrong: list[tuple[str, dict[str, Any]]] = [
            *(("priorities", {"priorities": each}) for each in (True, False, "", "lower", ["lower-first"])),
            *(("priority_steps", {"priority_steps": each}) for each in steps),
            ("priority_steps", {"priorities": "higher-first"}),
        ]
        for name, options in wrong:
            with self.subTest(options), self.assertRaisesRegex(ValueError, f'"{name}"'):
                self.app.connection(transport_options=options).connect()
        self.assertEqual([], self.link.requests(""))

    def test_steps_can_have_any_order_and_repeats_and_always_include_0(self) -> None:
        urgency = enum.Enum("urgency", {"LOW": 255}, type=int)
        self.options.update(prefix="shop:", priority_steps=(*urgency, 2, 2))
        self.note.delay("a")
        self.assertEqual({"shop:celery", "shop:celery:priority-2", "shop:celery:priority-255"}, self.declared_streams())

    def test_ten_steps_besides_0_are_allowed(self) -> None:
        self.options["priority_steps"] = range(11)
        self.assertEqual("celery:priority-10", self.stream_of(priority=10))

    def test_the_url_can_turn_priorities_on(self) -> None:
        self.options.clear()
        self.app.conf.update(broker_transport=None, broker_url=URL + "lower-first")
        self.assertEqual("celery:priority-3", self.stream_of(priority=3))
        self.assertEqual(URL + "lower-first", self.app.connection().as_uri())

    def test_without_priorities_the_steps_are_not_even_checked(self) -> None:
        del self.options["priorities"]
        self.options["priority_steps"] = [3, "wrong"]
        with self.assertWarnsRegex(UserWarning, '^quorumlog ignores a task\'s priority; .*option "priorities"'):
            self.note.apply_async(["a"], priority=3)
        self.start_worker()
        until(lambda: self.runs)
        self.assertEqual([], self.link.requests(r".*:priority-\d|XINFO WAITING"))


class SendingTest(PrioritiesTest):
    def test_a_task_goes_to_the_highest_step_that_does_not_exceed_its_priority(self) -> None:
        priorities: dict[str, list[object]] = {
            "celery": [None, 0, 2, -4, "high", [3], float("inf"), float("nan")],
            "celery:priority-3": [3, 5, "4", 5.9],
            "celery:priority-9": [9, 1000],
        }
        with warnings.catch_warnings():
            warnings.simplefilter("error", UserWarning)
            for stream, values in priorities.items():
                self.assertEqual([stream] * len(values), [self.stream_of(priority=each) for each in values])

    def test_the_message_keeps_its_priority(self) -> None:
        ((_, fields),) = self.link.streams[self.stream_of(priority=5)]
        self.assertEqual(5, json.loads(fields[1])["properties"]["priority"])

    def test_a_countdown_waits_in_the_schedule_of_its_step(self) -> None:
        self.assertEqual("celery:priority-6:scheduled", self.stream_of(priority=7, countdown=60))

    def test_the_first_use_declares_every_step_with_the_arguments_of_its_queue(self) -> None:
        self.options.update(ON_RABBITMQ, queues={"celery": {"attempts": 7}})
        self.note.delay("a")
        declarations = self.link.requests("MULTI XQUEUE DECLARE .* MAXDELIVER 7")
        self.assertEqual(["celery", "celery:priority-3"], [each.split()[3] for each in declarations])

    def test_a_queue_with_a_limit_has_only_step_0(self) -> None:
        limits = {"a": ("rate", (1, 1)), "b": ("max_in_flight", 2), "c": ("order_by", "key")}
        self.options["queues"] = {queue: dict([limit]) for queue, limit in limits.items()} | {"d": {"rate": None}}
        for queue, (limit, _) in limits.items():
            with self.assertWarnsRegex(UserWarning, f"^quorumlog ignores a task's priority; .*'{queue}' has {limit}"):
                self.assertEqual(queue, self.stream_of(queue=queue, priority=3))
        self.assertEqual(set(limits), self.declared_streams())
        self.assertEqual("d:priority-3", self.stream_of(queue="d", priority=3))

    def test_the_size_is_the_sum_of_the_readable_steps(self) -> None:
        self.link.always("XINFO GROUPS", [["name", "workers", "lag", 2]])
        self.link.always("XINFO GROUPS celery:priority-6", FORBIDDEN)
        with self.app.connection() as connection:
            self.assertEqual(6, connection.default_channel.queue_declare("celery").message_count)


class UnreadStepTest(PrioritiesTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("MULTI XACK", [1, "OK", "1-0"])

    def give_workers(self, streams: str) -> None:
        self.link.always(f"XINFO GROUPS ({streams})$", [["name", "workers", "lag", 0, "consumers", 1]])

    def checks_while_sending(self, *tasks: str) -> int:
        before = len(self.link.requests("XINFO GROUPS"))
        self.send(*tasks)
        return len(self.link.requests("XINFO GROUPS")) - before

    def counts(self) -> dict[str, int]:
        return {name: len(tasks) for name, tasks in self.link.streams.items()}

    def test_a_sender_avoids_a_step_that_the_workers_of_its_queue_do_not_read(self) -> None:
        self.give_workers("a|a:priority-3")
        self.send("a3", "a6", "a6", "b6")
        self.assertEqual({"a": 2, "a:priority-3": 1, "b:priority-6": 1}, self.counts())

    def test_a_step_is_checked_again_only_after_a_minute(self) -> None:
        self.send("a0", "a3")
        self.give_workers("a")
        self.assertEqual(0, self.checks_while_sending("a0", "a3"))
        with patch("quorumlog.celery._queues.monotonic", lambda: time.monotonic() + 61):
            self.send("a3")
        self.assertEqual({"a": 3, "a:priority-3": 2}, self.counts())

    def test_a_sender_that_may_not_read_asks_only_once(self) -> None:
        self.give_workers("a")
        self.link.always("XINFO GROUPS a:priority-3", FORBIDDEN)
        self.send("a3")
        with patch("quorumlog.celery._queues.monotonic", lambda: time.monotonic() + 61):
            self.assertEqual(0, self.checks_while_sending("a3"))
        self.assertEqual({"a:priority-3": 2}, self.counts())

    def moves(self, count: int) -> list[str]:
        """Waits for so many moves, and returns the source and the target of each."""
        until(lambda: len(self.link.requests("MULTI XACK")) >= count)
        return sorted(
            re.sub(r"MULTI XACK (\S+) .* XADD (\S+) .*", r"\1 \2", each) for each in self.link.requests("MULTI XACK")
        )

    def test_a_worker_moves_tasks_to_its_next_lower_step(self) -> None:
        self.options["prefix"] = "shop:"
        self.send("a3", "a9", "b3")
        self.options["priority_steps"] = [5]
        self.start_worker(queues="a")
        self.assertEqual(["shop:a:priority-3 shop:a", "shop:a:priority-9 shop:a:priority-5"], self.moves(2))

    def test_a_worker_without_priorities_moves_tasks_that_are_sent_later(self) -> None:
        patch("quorumlog.celery._stray_steps._INTERVAL", 0.01).start()
        with self.app.connection() as sender:
            del self.options["priorities"]
            self.start_worker(queues="a")
            self.link.wait_for("KEYS")
            self.note.apply_async(["a6"], queue="a", priority=6, connection=sender)
        self.assertEqual(["a:priority-6 a"], self.moves(1))

    def test_a_queue_that_is_only_named_like_a_step_is_left_alone(self) -> None:
        patch("quorumlog.celery._stray_steps._INTERVAL", 0.01).start()
        self.options["priority_steps"] = [0]
        self.note.apply_async(["own"], queue="a:priority-1", priority=1)
        self.link.add("a:priority-2", "to", "ada")
        self.start_worker(queues="a")
        self.link.wait_for_more("KEYS", 2)
        self.assertEqual([], self.link.requests("XQUEUE OPEN a:priority"))

    def test_a_worker_shows_each_of_its_names_in_all_steps_before_it_reads(self) -> None:
        self.options.update(ON_RABBITMQ)
        self.link.once("XREADGROUP .*MAXCOUNT", LOST_REPLY)
        self.start_worker(queues="a")
        self.link.wait_for("XREADGROUP GROUP workers c2 MAXCOUNT")
        for name in ("c1", "c2"):
            first = self.link.wait_for(f"XREADGROUP GROUP workers {name} ")
            self.assertRegex(first, f"{name} STREAMS a a:priority-3 ")
            self.assertEqual(1, len(self.link.requests(first)))

    def test_a_worker_without_steps_reads_first(self) -> None:
        del self.options["priorities"]
        self.start_worker(queues="a,b")
        self.assertIn(" ISOLATED ", self.link.wait_for("XREADGROUP"))


class ReadingTest(PrioritiesTest):
    def run_all(self, tasks: str, queues: str) -> str:
        self.send(*tasks.split())
        self.start_worker(queues=queues)
        until(lambda: len(self.runs) == len(tasks.split()))
        return " ".join(map(str, self.runs))

    def test_lower_first_compares_steps_across_queues(self) -> None:
        self.options["queue_order_strategy"] = "priority"
        self.assertEqual("b0 b1 a2 b5 b3 a4 a9", self.run_all("a9 a4 b5 b3 a2 b0 b1", "b,a"))

    def test_higher_first_compares_steps_within_a_queue(self) -> None:
        self.options.update(ON_RABBITMQ, queue_order_strategy="priority")
        self.assertEqual("b3 b4 b0 a9 a0", self.run_all("a0 a9 b0 b3 b4", "b,a"))

    def test_with_lower_first_queues_take_turns_within_a_step(self) -> None:
        self.assertEqual("a0 b0 a1 b3 a3 b4 a4", self.run_all("a3 a4 b3 b4 a0 a1 b0", "a,b"))

    def test_with_higher_first_queues_take_turns_whatever_their_steps(self) -> None:
        self.options.update(ON_RABBITMQ)
        self.assertEqual("a3 b0 a4 b1 a0", self.run_all("a0 a3 a4 b0 b1", "a,b"))

    def test_urgent_tasks_in_one_queue_starve_neither_of_two_others(self) -> None:
        order = self.app.connection().transport.options.read_order("abc")
        served: Counter[str] = Counter()
        for _ in range(10):
            order.on_reply({"a": 1}, is_isolated=False)
            first = next(stream for stream in order.queues if stream in ("b:priority-3", "c:priority-3"))
            order.on_reply({first: 1}, is_isolated=False)
            served[first] += 1
        self.assertEqual([5, 5], list(served.values()))

    def test_each_stream_of_a_reply_moves_its_queue_to_the_end(self) -> None:
        order = self.app.connection().transport.options.read_order("abcd")
        order.on_reply({"a": 1, "c": 1, "a:priority-3": 1}, is_isolated=False)
        self.assertEqual(["b", "d", "c", "a", "b:priority-3"], order.queues[:5])

    def test_an_urgent_task_gets_the_next_free_thread(self) -> None:
        self.app.conf.worker_prefetch_multiplier = 10
        self.block.apply_async(["running"], queue="a", priority=9)
        self.send("a9", "a6")
        self.block.apply_async(["first"], queue="a", priority=3)
        self.start_worker(queues="a")
        until(lambda: self.runs)
        self.send("a0")
        self.may_end.set()
        until(lambda: len(self.runs) == 5)
        self.assertEqual(["first", "a0", "a6", "running", "a9"], self.runs)

    def test_a_retry_keeps_its_step_and_celery_sees_its_own_queue(self) -> None:
        def note_queue(request: Any, **details: object) -> None:
            self.runs.append(request.delivery_info["routing_key"])

        signals.task_received.connect(note_queue)
        self.addCleanup(signals.task_received.disconnect, note_queue)
        self.options["prefix"] = "shop:"
        self.task("retry", lambda task: task.retry()).apply_async(priority=4)
        self.start_worker()
        until(lambda: "shop:celery:priority-3:scheduled" in self.link.streams)
        self.assertEqual(["celery"], self.runs)

    def test_a_queue_that_is_added_later_has_its_steps(self) -> None:
        self.send("b3", "b0")
        self.start_worker(queues="a")
        self.ask("add_consumer", queue="b")
        until(lambda: self.runs == ["b0", "b3"])

    def test_a_step_that_is_also_named_as_a_queue_is_read_once(self) -> None:
        self.assertEqual("a3 a4", self.run_all("a3 a4", "a,a:priority-3"))
        self.assertEqual({1}, {read.split().count("a:priority-3") for read in self.link.requests("XREADGROUP")})

    def test_a_worker_without_the_option_drains_a_step(self) -> None:
        self.send("a0", "a3")
        del self.options["priorities"]
        self.start_worker(queues="a:priority-3")
        until(lambda: self.runs == ["a3"])

    def test_a_limit_that_other_steps_would_bypass_is_refused(self) -> None:
        self.link.always("XINFO WAITING a workers FULL", ["maxpending", 0, "rate", 5])
        self.assertIn("does not cover the queue", self.failure_of_worker(queues="a"))

    def test_limits_of_the_options_of_a_further_step_or_of_all_steps_are_accepted(self) -> None:
        self.options["queues"] = {"a": {"max_in_flight": 2}}
        self.link.always(r"XINFO WAITING (a|b:priority-3|c\S*) workers FULL", ["maxpending", 2])
        self.assertEqual("b3", self.run_all("b3", "a,b,c"))

    def test_an_outage_during_the_check_for_limits_stops_no_task(self) -> None:
        self.link.once("XINFO WAITING", NO_LEADER)
        self.assertEqual("a3", self.run_all("a3", "a"))
