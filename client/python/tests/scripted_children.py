"""Runs real child processes for a worker on a ScriptedLink."""

import os
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest.mock import patch

import child_handlers
from scripted_link import until
from scripted_retries import REPORTS, RetryingTest

from quorumlog import Job, JobResult, Worker


def is_alive(pid: int | str) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] not in "ZX"
    except OSError:
        return False


class ChildrenTest(RetryingTest):
    def setUp(self) -> None:
        super().setUp()
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        variable = patch.dict(os.environ, {child_handlers.FOLDER: folder.name})
        variable.start()
        self.addCleanup(variable.stop)
        self.addCleanup(lambda: self.jobs.close())  # The children must end before their folder does.
        self.results: list[JobResult] = []

    def start(self, handler: Callable[[Job], object] = child_handlers.handle, **options: Any) -> Worker:
        options.setdefault("grace_period", 0)
        return self.jobs.worker(self.mail, processes=True, on_result=self.results.append, **options).start(handler)

    def send(self, action: str, *fields: str, job_id: str = "1-0") -> None:
        """Delivers a job for which `handle` calls the function with this name."""
        self.link.once("XREADGROUP .*MAXCOUNT.* mail >", [["mail", [[job_id, [*fields, "do", action]]]]])

    def finish(self, action: str, *fields: str) -> str:
        """Runs such a job, and returns its report."""
        count = len(self.results)
        self.send(action, *fields)
        until(lambda: len(self.results) > count)
        return self.link.requests(REPORTS)[-1]

    def await_running(self) -> None:
        until(lambda: child_handlers.notes("running"))
