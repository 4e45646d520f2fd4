"""Lets a test run the library without a node."""

import math
import re
import threading
import time
import unittest
from collections.abc import Callable, Sequence
from typing import Any
from unittest.mock import patch

from quorumlog import Job, Jobs, JobsError, Middleware, Worker
from quorumlog._connection.link import Link, checked, require_before
from quorumlog._connection.settings import Settings
from quorumlog._values.fields import Command
from quorumlog._values.log import log
from quorumlog._worker.ledger import Ledger

FIELDS = {"to": "ada"}
REPORTS = "XACK|XNACK|MULTI"
LOST_REPLY = JobsError("UNCERTAIN no reply")
WOULD_CHANGE = JobsError("XQUEUE would change the queue")
RELEASED = "XNACK mail workers SILENT IFOWNER c1 IDS 1 1-0"


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 20
    while not condition():
        assert time.monotonic() < deadline, "the condition has not come true"
        time.sleep(0.005)


def delivery(queue: str, job_id: str, value: str = "ada") -> object:
    return [[queue, [[job_id, ["to", value]]]]]


def opened(*settings: object) -> list[object]:
    """Returns a reply of XQUEUE, with these settings in the policy."""
    policy = ["redeliver", 150, "maxdeliver", 5, *settings]
    return ["differences", [], "group", "workers", "policy", policy, "ondead-policy", ["redeliver", 150]]


def after(event: Callable[[], object], reply: object) -> Callable[[], object]:
    """Returns a scripted reply that comes once a call has returned."""

    def answer() -> object:
        event()
        return reply

    return answer


def wait(job: Job) -> None:
    job.sleep(3600)


def raising(error: Exception) -> Callable[[Job], None]:
    def handler(job: Job) -> None:
        raise error

    return handler


def _encode(value: Any) -> Any:
    if callable(value):
        return _encode(value())
    if isinstance(value, list):
        return [_encode(each) for each in value]
    return value.encode() if isinstance(value, str) else value


class ScriptedLink(Link):
    """Records requests as text, and answers them from a script, or else as a node with empty queues would."""

    def __init__(self) -> None:
        super().__init__(Settings("127.0.0.1:1"), 20)
        self._lock = threading.Lock()
        self._script: list[tuple[str, object, bool]] = []
        self._requests: list[str] = []
        self._consumers: dict[str, str] = {}
        self.always("XINFO GROUPS", [["name", "workers"]])
        self.always("XINFO CONFIG", ["idmp-duration", 100, "idmp-maxsize", 2])
        self.always("XINFO CONFIG mail:scheduled", ["idmp-duration", 100, "idmp-maxsize", 2, "replaceby", "job-key"])
        self.always("XADD", "1-0")
        self.always("MULTI", ["1-0", "2-0"])
        self.always("XQUEUE", WOULD_CHANGE)
        self.policy()
        self.always("XACK|XNACK|XGROUP", 1)
        self.always("XPENDING", [])
        self.always("XCLAIM", ["1-0", "2-0"])
        self.always("XREADGROUP", lambda: time.sleep(0.005))

    def always(self, start: str, reply: object) -> None:
        """Answers the requests that start with a regular expression. Later answers take precedence."""
        self._script.insert(0, (start, reply, False))

    def once(self, start: str, reply: object) -> None:
        self._script.insert(0, (start, reply, True))

    def policy(self, *settings: object) -> None:
        self.always(r"XINFO CONFIG \w+ workers", ["redeliver", 150, "maxdeliver", 5, *settings])
        self.always("XQUEUE OPEN", opened(*settings))
        self.always("MULTI XQUEUE", [opened(*settings)])

    def deliver(self, job_id: str) -> None:
        self.once("XREADGROUP .*BLOCK", delivery("mail", job_id))

    def full_requests(self, start: str) -> list[str]:
        """Consumer names appear as c1, c2 and so on, and a transaction is one request."""
        return [request for request in self._requests if re.match(start, request)]

    def requests(self, start: str) -> list[str]:
        """Leaves out the stack and the limit of a failure, because stacks change with the code."""
        return [re.sub(r"(?s)( STACK .*)? ATTEMPTS \d+", "", request) for request in self.full_requests(start)]

    def wait_for(self, start: str) -> str:
        until(lambda: self.requests(start))
        return self.requests(start)[0]

    def wait_for_more(self, start: str, count: int) -> None:
        goal = len(self.requests(start)) + count
        until(lambda: len(self.requests(start)) >= goal)

    def pipeline(self, commands: Sequence[Command], not_after: float = math.inf) -> list[Any]:
        self._require_open()
        require_before(not_after)
        return [_encode(self._answer(self._text(command))) for command in commands]

    def transaction(self, commands: Sequence[Command], not_after: float = math.inf) -> Any:
        request = "; ".join(map(self._text, commands))
        return checked(self.pipeline([["MULTI", request]], not_after)[0])

    def _text(self, command: Command) -> str:
        words = [word.decode() if isinstance(word, bytes) else str(word) for word in command]
        if words[0] == "XREADGROUP":
            self._consumers.setdefault(words[3], f"c{len(self._consumers) + 1}")
        return " ".join(self._consumers.get(word, word) for word in words)

    def _answer(self, request: str) -> object:
        with self._lock:
            self._requests.append(request)
            for start, reply, is_once in self._script:
                if re.match(start, request):
                    if is_once:
                        self._script.remove((start, reply, is_once))
                    if reply is not LOST_REPLY:
                        self._pool.answers += 1
                    return reply
        raise AssertionError(f"unexpected request {request}")


class ScriptedTest(unittest.TestCase):
    """Gives each test a client on a ScriptedLink."""

    # The script's timeout is so short that a read can exceed it on a busy machine.
    deliveries_expire = False

    def setUp(self) -> None:
        if not self.deliveries_expire:
            proofs_last = patch.object(Ledger, "may_have_timed_out", lambda ledger, job: False)
            proofs_last.start()
            self.addCleanup(proofs_last.stop)
        self._ignore_logs_of_earlier_workers()
        self.link = ScriptedLink()
        self.connect()

    def _ignore_logs_of_earlier_workers(self) -> None:
        """Closing does not wait for these threads, so one can still log the end of an outage."""
        earlier = [each for each in threading.enumerate() if each.name in ("quorumlog-reporter", "quorumlog-renewer")]

        def is_own(record: object) -> bool:
            return threading.current_thread() not in earlier

        log.addFilter(is_own)
        self.addCleanup(log.removeFilter, is_own)

    def connect(self, *middleware: Middleware) -> None:
        with patch("quorumlog._client.jobs.Link", return_value=self.link):
            self.jobs = Jobs(middleware=middleware)
        self.addCleanup(self.jobs.close)
        self.mail = self.jobs.queue("mail")
        self.outcomes: list[str] = []

    def worker(self, **options: Any) -> Worker:
        options.setdefault("grace_period", 0)
        return self.jobs.worker(self.mail, on_result=lambda result: self.outcomes.append(result.outcome), **options)

    def reports_of(self, handler: Callable[[Job], object]) -> list[str]:
        """Runs one job, closes the worker, and returns its reports."""
        self.link.deliver("1-0")
        with self.worker().start(handler):
            until(lambda: self.outcomes)
        return self.link.requests(REPORTS)
