"""An application for python -m quorumlog worker."""

import logging
import os
from collections.abc import Callable

from quorumlog import Job, Jobs, Middleware


class PrintProcess(Middleware):
    def run(self, job: Job, call_next: Callable[[], None]) -> None:
        print("process", os.getpid(), flush=True)
        call_next()


jobs = Jobs(middleware=[PrintProcess()])


def handle(job: Job) -> None:
    logging.getLogger(__name__).info("handled %s", job.text("n"))
