"""The order in which a worker reads its queues."""

import unittest
from collections import Counter
from typing import Any

import shared_cases
from scripted_link import LOST_REPLY, delivery, wait
from scripted_retries import RetryingTest

from quorumlog._worker.queue_order import QueueOrder
from quorumlog.testing import FakeJobs


class WeightsTest(unittest.TestCase):
    order: QueueOrder

    def test_shared_cases(self) -> None:
        for heading, *steps in shared_cases.cases("weights.txt"):
            with self.subTest(heading):
                for step in steps:
                    action, expected = step.split(" -> ")
                    verb, *words = action.split()
                    if verb == "refuse":
                        self.assertIn(expected, self.refusal(words[0], weights=list(map(int, words[1].split(",")))))
                    else:
                        self.assertEqual(expected, " ".join(self.result_of(verb, words)), step)

    def result_of(self, verb: str, words: list[str]) -> list[str]:
        if verb == "read":
            return self.read(int(words[0]), int(words[2]), words[4:])
        if verb == "weights":
            self.order = QueueOrder("abc"[: len(words)], weights=list(map(int, words)))
        else:
            counts = {queue: int(count) for queue, count in (word.split("=") for word in words)}
            self.order.on_reply(counts, is_isolated=verb == "isolated")
        return self.order.queues

    def read(self, times: int, slots: int, busy: list[str]) -> list[str]:
        delivered: Counter[str] = Counter()
        for _ in range(times):
            first = next(queue for queue in self.order.queues if queue in busy)
            self.order.on_reply({first: slots}, is_isolated=False)
            delivered[first] += slots
        return [str(delivered[queue]) for queue in busy]

    def refusal(self, queues: str, **options: Any) -> str:
        with FakeJobs() as jobs, self.assertRaises(ValueError) as raised:
            jobs.worker(*map(jobs.queue, queues.split(",")), **options)
        return str(raised.exception)

    def test_weights_exclude_rotate(self) -> None:
        self.assertIn("weights and rotate", self.refusal("a,b", weights=[3, 1], rotate=True))

    def test_only_a_sequence_of_whole_numbers_is_accepted(self) -> None:
        wrong: list[object] = [
            [],
            0,
            3,
            "31",
            b"31",
            {3, 1},
            {"a": 3, "b": 1},
            [1.5, 1],
            ["3", 1],
            [True, 1],
            [None, 1],
        ]
        for weights in wrong:
            with self.subTest(repr(weights)):
                self.assertIn("weights", self.refusal("a,b", weights=weights))

    def test_the_test_client_runs_the_queue_that_a_test_names(self) -> None:
        with FakeJobs() as jobs:
            queues = [jobs.queue("a"), jobs.queue("b")]
            for queue in queues:
                queue.send_all([{"to": "ada"}] * 3)
            jobs.worker(*queues, weights=(1000, 1)).start(lambda job: None)
            self.assertEqual(["b"] * 3, [attempt.job.queue for attempt in jobs.run_worker("b")])


class ReadOrderTest(RetryingTest):
    def start(self, queues: str, **options: Any) -> None:
        self.jobs.worker(*map(self.jobs.queue, queues.split()), concurrency=8, grace_period=0, **options).start(wait)

    def script(self, *replies: object) -> None:
        for reply in reversed(replies):
            self.link.once("XREADGROUP .*BLOCK", reply)

    def assert_reads(self, *expected: str, start: str = "XREADGROUP .*BLOCK") -> None:
        self.link.wait_for_more(start, len(expected))
        orders = [read.split("STREAMS ")[1].replace(" >", "") for read in self.link.requests(start)]
        self.assertEqual(list(expected), orders[: len(expected)])

    def test_each_delivered_job_counts_and_an_empty_or_lost_reply_does_not(self) -> None:
        two_jobs = [["bulk", [["1-0", ["to", "ada"]], ["2-0", ["to", "ada"]]]]]
        self.script(delivery("mail", "1-0"), None, LOST_REPLY, two_jobs, delivery("mail", "2-0"))
        self.start("mail bulk", weights=[2, 3])
        self.assert_reads("mail bulk", "bulk mail", "bulk mail", "bulk mail", "mail bulk", "bulk mail")

    def test_an_isolated_job_does_not_count(self) -> None:
        self.link.once("XREADGROUP .* ISOLATED", delivery("mail", "1-0"))
        self.start("mail bulk", weights=[1, 1])
        self.assert_reads("mail bulk")

    def test_dead_letters_take_turns(self) -> None:
        for queue in ("mail:dead", "bulk:dead"):
            self.link.once(f"XREADGROUP .*STREAMS {queue}", delivery(queue, "1-0"))
        self.link.once("XREADGROUP .*STREAMS mail:dead", delivery("mail:dead", "2-0"))
        self.start("mail bulk", weights=[1000, 1], on_dead=lambda job: None)
        turns = ["mail:dead bulk:dead", "bulk:dead mail:dead"]
        self.assert_reads(*turns, *turns, start="XREADGROUP GROUP on-dead")

    def test_rotate_refuses_a_repeated_queue(self) -> None:
        with self.assertRaisesRegex(ValueError, "'mail' only once.* use weights"):
            self.start("bulk mail mail", rotate=True)

    def test_without_rotate_a_repeated_queue_is_read_once(self) -> None:
        self.script(delivery("mail", "1-0"))
        self.start("mail mail bulk")
        self.assert_reads("mail bulk", "mail bulk")
