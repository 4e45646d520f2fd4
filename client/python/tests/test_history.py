"""The requests for failures, workers, a key's earlier jobs and recurring jobs. history.txt has their effects."""

import asyncio
import pickle
from collections.abc import Callable
from datetime import datetime, timezone

from scripted_link import FIELDS, LOST_REPLY
from scripted_tracking import CONFIG, LEVEL_TOO_LOW, UNKNOWN, TrackedTest, brief, done, full

from quorumlog import FailedAttempt, JobRefused, JobsError, Submission, WorkerInfo

NOPERM = JobsError("NOPERM no")
UNTRACKED = ["state", "untracked"]


def second(number: int) -> datetime:
    return datetime.fromtimestamp(number, timezone.utc)


def scheduled(time: str, position: str = "3-0") -> list[object]:
    message = [position, ["job-at", time, "job-key", "k"]]
    return ["state", "scheduled", "position", f"scheduled:{position}", "next-run", 9000, "message", message]


class KeyTest(TrackedTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("XINFO CONFIG mail$", [*CONFIG, "jobs-group", "tracking"])
        self.latest = self.mail.job("k")


class HistoryTest(KeyTest):
    def test_failures_have_what_the_cluster_knows(self) -> None:
        crashed = ["attempt", 1, "worker", "a", "ended", 2000, "timed-out", 1]
        failed = ["attempt", 2, "worker", "b", "started", 3000, "ended", 4000, "timed-out", 0, "attempts", 5]
        self.link.always("XINFO FAILURES mail tracking 7:k$", [crashed, [*failed, "error", b"\xff", "stack", "E\n f"]])
        times = {"started_at": second(3), "ended_at": second(4)}
        first, last = asyncio.run(self.handle.afailures())
        self.assertEqual(FailedAttempt(attempt=1, worker="a", ended_at=second(2), timed_out=True), first)
        texts = {"error": "\ufffd", "error_class": "E", "stack": "E\n f"}
        self.assertEqual({"attempt": 2, "worker": "b", "timed_out": False, **times, **texts}, vars(last))
        self.assertEqual([first, last], pickle.loads(pickle.dumps(asyncio.run(self.mail.afailures("7:k")))))

    def test_plain_job_has_its_failures_in_the_named_or_tracking_or_only_group(self) -> None:
        self.link.always("XINFO FAILURES", [])
        self.jobs.queue("mail", "named").failures("1-0")
        self.mail.failures("1-0")
        self.jobs.queue("plain").failures("1-0")
        groups = [request.split()[3] for request in self.link.requests("XINFO FAILURES .* 1-0$")]
        self.assertEqual(["named", "tracking", "workers"], groups)

    def test_failures_name_the_right_that_they_need(self) -> None:
        self.link.always("XINFO FAILURES", NOPERM)
        self.assertRaisesRegex(JobsError, "needs the right read on 'mail'", self.mail.failures, "1-0")

    def test_status_has_the_latest_attempt_if_the_cluster_tells_it(self) -> None:
        running = [*full("running"), "started", 1000, "worker", "w", "max-attempts", 3, "last-progress", "half"]
        self.script("XJOBGET", [running], [done("job-started", "2000", "job-worker", "v")], [full("running")])
        found = [self.handle.status() for _ in range(3)]
        self.assertEqual(
            [(second(1), "w", 3, "half"), (second(2), "v", None, None), (None, None, None, None)],
            [(each.started_at, each.worker, each.max_attempts, each.last_progress) for each in found],
        )

    def test_workers_are_the_consumers_that_were_seen_recently(self) -> None:
        idle_times = {"c": 0, "b": 30_000, "a": 29_999}
        consumers = [["name", name, "pending", 2, "idle", idle] for name, idle in idle_times.items()]
        self.link.always("XINFO CONSUMERS mail workers$", consumers)
        self.assertEqual([WorkerInfo("a", 2), WorkerInfo("c", 2)], asyncio.run(self.mail.aworkers()))


class EarlierJobsTest(KeyTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("XJOBGET", [brief("done")])
        self.link.always("XJOBCANCEL", [1, "retrying"])
        self.link.always("MULTI XJOBCANCEL", [[1, "retrying"], 0])
        self.link.always("MULTI XJOBADD", [[2, "7"], [2, "7"]])
        self.calls: dict[str, Callable[[], object]] = {
            "submit": lambda: self.mail.submit(FIELDS, key="k", replace=True),
            "asubmit": lambda: asyncio.run(self.mail.asubmit(FIELDS, key="k", replace=True)),
            "submit_all": lambda: self.mail.submit_all([Submission(FIELDS, key="k", replace=True)] * 2),
            "queue.cancel": lambda: self.mail.cancel("k"),
            "handle.cancel": self.latest.cancel,
        }

    def options_sent(self) -> list[bool]:
        changes = self.link.requests("(MULTI )?XJOB(ADD|CANCEL)")
        return ["k REPLACE RETRYING " in request or "k EARLIER" in request for request in changes]

    def test_each_call_has_its_option(self) -> None:
        self.assertTrue(all([call() for call in self.calls.values()]))
        self.assertEqual([True] * 5, self.options_sent())

    def test_refusal_for_the_level_keeps_its_text_and_is_not_repeated(self) -> None:
        self.link.always("(MULTI )?XJOB(ADD|CANCEL)", LEVEL_TOO_LOW)
        for call in self.calls.values():
            self.assertRaisesRegex(JobsError, "needs level 12", call)
        self.assertEqual([True] * 5, self.options_sent())

    def test_ids_and_other_submissions_have_no_option(self) -> None:
        self.script("XJOBGET", [UNKNOWN], [brief("ready")])
        self.mail.job("7:k").cancel()
        self.handle.cancel()
        self.mail.submit(FIELDS, key="k", until="started")
        self.assertEqual([False] * 3, self.options_sent())

    def test_lost_reply_leaves_open_whether_an_earlier_job_was_canceled(self) -> None:
        self.script("XJOBCANCEL mail 7:k EARLIER ready$", LOST_REPLY, [0, "done"], LOST_REPLY, [0, "running"])
        self.assertIsNone(self.latest.cancel("ready"))
        self.assertRaises(JobRefused, self.latest.cancel, "ready")

    def test_key_without_a_latest_job_is_canceled_without_a_repeat(self) -> None:
        self.link.always("XJOBGET", [UNKNOWN])
        self.link.once("XJOBCANCEL mail key:k EARLIER$", LOST_REPLY)
        self.assertEqual([None, True], [self.latest.cancel(), self.latest.cancel()])


class RecurringJobsTest(KeyTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("XJOBGET mail (FULL )?key:k$", [UNTRACKED])
        self.link.always("XINFO SCHEDULED mail:scheduled KEY k$", [["3-0", 9000]])
        self.link.always("XJOBGET mail FULL scheduled:3-0$", [scheduled("every 1s")])

    def test_rule_is_found_although_it_moves(self) -> None:
        self.link.once("XINFO SCHEDULED", [["2-0", 9000]])
        self.link.always("XJOBGET mail FULL scheduled:2-0", [UNKNOWN])
        status = self.latest.status()
        self.assertEqual(("scheduled", "k", second(9)), (status.state, status.key, status.next_run))

    def test_scheduled_plain_job_has_no_status(self) -> None:
        self.link.always("XJOBGET mail FULL scheduled", [scheduled("9000")])
        self.assertRaisesRegex(JobsError, "no status.*schedule or repeat", self.latest.status)

    def test_user_who_may_not_read_the_schedule_gets_the_errors_of_0_9(self) -> None:
        self.link.always("XINFO SCHEDULED", NOPERM)
        with self.assertRaisesRegex(JobsError, "no status.*read=mail:scheduled") as raised:
            self.latest.status()
        self.assertEqual("other", raised.exception.kind)
        self.assertRaisesRegex(JobRefused, "schedule or repeat", self.latest.retry)

    def test_run_is_never_repeated_unless_its_rule_has_moved(self) -> None:
        replies = (LOST_REPLY, [0, "overlap"], [0, "unknown"], [1, "scheduled"])
        self.script("XJOBRETRY mail scheduled:3-0 NOW$", *replies)
        self.assertEqual([None, False, True], [self.latest.retry() for _ in range(3)])
