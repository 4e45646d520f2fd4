"""The replies of a node with tracked jobs."""

from enum import Enum

from scripted_link import ScriptedTest

from quorumlog import JobsError

CONFIG = ["idmp-duration", 100, "idmp-maxsize", 2]
UNKNOWN = ["state", "unknown"]
LEVEL_TOO_LOW = JobsError("the cluster is at feature level 11, but this option needs level 12: raise it")


class Key(str, Enum):
    """Formatting a member gives its name."""

    EXPORT = "k"


def brief(state: str, serial: int = 7) -> list[object]:
    return ["state", state, "position", f"queue:{serial}-0", "serial", str(serial)]


def full(state: str, *fields: str, serial: int = 7, key: str = "k") -> list[object]:
    return [*brief(state, serial), "message", [f"{serial}-0", ["job-serial", str(serial), "job-key", key, *fields]]]


def done(*fields: str) -> list[object]:
    return full("done", "job-state", "done", "job-attempts", "1", *fields)


class TrackedTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.link.always("XJOBADD", [1, "7"])
        self.link.always("XJOBDONE|XJOBPROGRESS|XCANCEL", 1)
        self.handle = self.mail.job_by_id("7:k")

    def script(self, start: str, *replies: object) -> None:
        for reply in reversed(replies):
            self.link.once(start, reply)
