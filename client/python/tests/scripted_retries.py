"""Scripts a queue whose jobs fail and die."""

from collections.abc import Sequence
from typing import NoReturn

from scripted_link import ScriptedTest

from quorumlog import JobType

IMPORT = JobType("import", int)
TYPED = ("job-type", "import", "data", "1")
REPORTS = "(XACK|XNACK|XJOB|MULTI XACK)(?!.* 0-0$)"  # It excludes the check of on_dead's right.


def fail(*arguments: object) -> NoReturn:
    raise RuntimeError("boom")


class RetryingTest(ScriptedTest):
    def setUp(self) -> None:
        self.doCleanups()  # Each subtest calls this again.
        super().setUp()
        self.link.policy("deadletter", "mail:dead")
        self.set_attempt(1)

    def set_attempt(self, attempt: int) -> None:
        self.link.always("XPENDING .* 1$", [["1-0", "c1", 0, attempt]] if attempt else [])

    def deliver(self, fields: Sequence[str] = TYPED, stream: str = "mail") -> None:
        self.link.once(f"XREADGROUP .*MAXCOUNT.* {stream} >", [[stream, [["1-0", list(fields)]]]])

    def deliver_letter(self, fields: Sequence[str] = TYPED, stream: str = "mail", group: str = "workers") -> None:
        origin = {"reason": "boom", "stream": stream, "id": "7-0", "group": group, "deliveries": "3"}
        added = [word for name, value in origin.items() for word in ("dead-letter-" + name, value)]
        self.deliver([*fields, *added], "mail:dead")

    def assert_report(self, pattern: str) -> None:
        self.assertRegex(self.link.wait_for(REPORTS), pattern)
