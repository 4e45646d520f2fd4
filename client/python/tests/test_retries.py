import asyncio
import re
from collections.abc import Callable
from itertools import product
from typing import Any
from unittest.mock import patch

import shared_cases
from scripted_link import LOST_REPLY, opened, raising, until, wait
from scripted_retries import IMPORT, REPORTS, RetryingTest, fail

from quorumlog import Job, JobRouter, JobsError, Middleware, Postpone, Reject, Retry, RetryPolicy

HANDLERS: dict[str, Callable[[Job], object]] = {
    "return": lambda job: None,
    "throw": fail,
    "throw-bad": raising(FileNotFoundError()),
    "retry": raising(Retry(0.077)),
    "postpone": raising(Postpone(0.077)),
    "reject": raising(Reject("no")),
    "decode": Job.json,
}
VALUES = {
    "linear": lambda attempt, error: 0.007 * attempt,
    "negative": lambda attempt, error: -1,
    "broken": fail,
    "bad": [OSError],
    "all": [Exception],
}
NAMES = {"maxDelay": "max_delay", "rejectOn": "reject_on"}


def parse_policy(text: str) -> RetryPolicy | None:
    options: dict[str, Any] = {}
    for name, value in re.findall(r"(\w+)=(\w+)", text):
        options[NAMES.get(name, name)] = int(value) if name == "attempts" else VALUES.get(value) or int(value) / 1000
    return RetryPolicy(jitter=0, **options) if options else None


def after(delay_ms: int) -> RetryPolicy:
    return RetryPolicy(delay=delay_ms / 1000, jitter=0)


class RetriesTest(RetryingTest):
    def test_shared_cases(self) -> None:
        for line in shared_cases.lines("retries.txt"):
            with self.subTest(line):
                self.setUp()
                self.check_case(*re.split(r" \| | -> ", line))

    def check_case(self, run: str, policy: str, action: str, attempt: str, expected: str) -> None:
        self.link.policy("deadletter", "mail:dead", "maxdeliver", 5000)
        self.set_attempt(int(attempt))
        is_last = "-"

        def handler(job: Job) -> None:
            nonlocal is_last
            is_last = str(job.is_last_attempt()).lower()
            HANDLERS[action](job)

        router = JobRouter().otherwise(handler, retry=parse_policy(policy))
        (self.deliver_letter if run == "dead" else self.deliver)(["to", "ada"])
        with self.worker(on_dead=router).start(router):
            until(lambda: self.outcomes or self.link.requests(REPORTS))
        reports = re.findall(r"XACK|(?:FAIL|FATAL|SILENT)(?: DELAY \d+)?", str(self.link.requests(REPORTS)))
        self.assertEqual(expected, f"{is_last} {','.join(reports) or 'none'}")

    def test_a_success_costs_no_request_for_its_attempt(self) -> None:
        self.deliver()
        self.worker(retry=after(1)).start(lambda job: None)
        self.assert_report("XACK")
        self.assertEqual([], self.link.requests("XPENDING"))

    def test_the_jitter_adds_up_to_a_quarter_after_max_delay_rounded_up(self) -> None:
        policy = RetryPolicy(delay=1, max_delay=2)
        self.assertEqual([2000, 2001, 2500], [policy._delay_ms_after(9, OSError(), each) for each in (0, 0.001, 1)])
        self.deliver()
        with patch("random.random", return_value=0.5):
            self.worker(retry=policy).start(fail)
            self.assert_report("XNACK mail workers FAIL DELAY 1125 REASON RuntimeError: boom IFOWNER c1 IDS 1 1-0")

    def test_a_failure_waits_for_its_attempt_and_the_worker_reads_nothing_meanwhile(self) -> None:
        self.link.always("XPENDING .* 1$", LOST_REPLY)
        self.deliver()
        worker = self.worker(retry=after(100), concurrency=2).start(fail)
        self.link.wait_for_more("XPENDING", 2)
        self.assertEqual(0, worker._ledger.free_slots())
        self.set_attempt(2)
        self.assert_report("FAIL DELAY 200 ")

    def test_a_failure_is_reported_even_if_its_attempt_is_refused(self) -> None:
        self.link.once("XPENDING", JobsError("NOPERM no"))
        self.deliver()
        self.worker(retry=after(100)).start(fail)
        self.assert_report("FAIL REASON")

    def test_refused_follow_ups_fail_under_the_policy(self) -> None:
        self.link.always("MULTI", JobsError("NOPERM no"))
        self.deliver()
        self.worker(retry=after(100)).start(lambda job: job.follow_up("mail", {}))
        self.assertIn("FAIL DELAY 100 ", self.link.wait_for("XNACK"))

    def test_a_routes_options_apply_also_inside_another_handler(self) -> None:
        routes: list[tuple[dict[str, Any], str]] = [
            ({"retry": after(5)}, "FAIL DELAY 5 "),
            ({"retry": lambda job: None}, "FAIL DELAY 100 "),
            ({"retry": raising(Reject("odd"))}, "FAIL REASON .*'import'.*odd"),
            ({"retry": lambda job: 3}, "FAIL REASON .*RetryPolicy"),
            ({"time_limit": lambda job: 0}, "FAIL REASON .*positive"),
        ]
        for (options, report), is_wrapped in product(routes, [False, True]):
            with self.subTest(report, is_wrapped=is_wrapped):
                self.setUp()
                router = JobRouter().on(IMPORT, fail, **options)
                self.deliver()
                worker = self.worker(retry=after(100)).start(router.__call__ if is_wrapped else router)
                self.assert_report(report)
                self.assertEqual("running", worker.state)

    def test_an_unknown_type_keeps_the_queues_policy(self) -> None:
        self.deliver()
        self.worker(retry=RetryPolicy(attempts=1, delay=1)).start(JobRouter())
        self.assert_report("FAIL REASON .*no handler")

    def test_a_routes_policy_covers_middleware_and_its_workers_function_is_not_called(self) -> None:
        self.connect(Middleware())
        self.deliver()
        with patch.object(Middleware, "run", fail):
            self.worker(retry=fail).start(JobRouter().on(IMPORT, fail, retry=after(5)))
            self.assert_report("FAIL DELAY 5 ")

    def test_a_routes_time_limit_replaces_the_workers(self) -> None:
        self.deliver()
        self.worker(time_limit=3600, retry=after(5)).start(JobRouter().otherwise(wait, time_limit=0.001))
        self.assert_report("FAIL DELAY 5 REASON the time limit is over")

    def test_a_routes_time_limit_suffices_for_fail_when_hung(self) -> None:
        worker = self.worker(fail_when_hung=True).start(JobRouter().on(IMPORT, fail, time_limit=lambda job: 1))
        self.assertEqual("running", worker.state)

    def test_the_most_attempts_of_the_constant_policies_raise_the_queues_once(self) -> None:
        self.link.always("MULTI XQUEUE", [opened("maxdeliver", 7)])
        self.jobs.declare("other", attempts=5)
        router = JobRouter().on(IMPORT, fail, retry=RetryPolicy(attempts=7, delay=1))
        with self.assertNoLogs("quorumlog"), patch("quorumlog._worker.policies.REFRESH", 0):
            self.worker(retry=RetryPolicy(attempts=6, delay=1)).start(router)
            self.link.wait_for_more("XQUEUE OPEN", 2)
        self.assertEqual(["MULTI XQUEUE OPEN mail GROUP workers MINDELIVER 7"], self.link.requests(".*MINDELIVER"))

    def test_only_a_worker_that_must_raise_the_attempts_needs_the_right(self) -> None:
        self.link.always(".*MINDELIVER", JobsError("NOPERM grant manage"))
        worker = self.worker(retry=RetryPolicy(attempts=6, delay=1))
        self.assertRaisesRegex(JobsError, "grant manage", worker.start, fail)
        self.assertEqual([], self.link.requests("XREADGROUP"))
        on_dead = JobRouter().on(IMPORT, fail, retry=RetryPolicy(attempts=11, delay=1))
        self.worker(retry=RetryPolicy(attempts=5, delay=1), on_dead=on_dead).start(fail)
        self.link.wait_for("XREADGROUP GROUP on-dead")

    def test_declared_attempts_stay_with_a_warning_at_the_start(self) -> None:
        self.jobs.declare("mail", attempts=5, lazy=True)
        router = JobRouter().on(IMPORT, fail, retry=RetryPolicy(attempts=6, delay=1))
        with self.assertLogs("quorumlog") as logs:
            self.worker(retry=RetryPolicy(attempts=5, delay=1)).start(router)
        (warning,) = logs.output
        self.assertRegex(warning, "'import' has 6 .* queue create mail --group workers --attempts 6$")
        self.assertEqual([], self.link.requests(".*MINDELIVER"))

    def test_an_invalid_policy_is_refused_where_it_is_written(self) -> None:
        mistakes: dict[str, list[Any]] = {
            "attempts": [0, "3"],
            "delay": [None, -1, asyncio.sleep],
            "max_delay": [4],
            "jitter": [25],
            "reject_on": [OSError, "OSError"],
        }
        for name, values in mistakes.items():
            for value in values:
                self.assertRaisesRegex((TypeError, ValueError), name, RetryPolicy, **{"delay": 5, name: value})
        self.assertRaisesRegex(TypeError, "RetryPolicy", self.worker, retry=3)
        self.assertRaisesRegex(TypeError, "async", self.worker, retry=asyncio.sleep)

    def test_a_lazy_queue_with_a_backoff_below_the_timeout_is_refused_at_once(self) -> None:
        with self.assertRaisesRegex(JobsError, "backoff of 5000 ms.* 30000 ms.*retry policy"):
            self.jobs.declare("mail", backoff=5, lazy=True)
