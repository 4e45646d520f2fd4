"""Runs a whole program, whose worker has `processes=True` and gets one job."""

import os
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

from child_handlers import notes, path
from scripted_children import ChildrenTest

import quorumlog

GUARD = 'if __name__ == "__main__":'

PROGRAM = """
import atexit, multiprocessing, os, sys, threading, time
from unittest.mock import patch
import child_handlers
from scripted_link import ScriptedLink
from quorumlog import Jobs, RetryPolicy
from quorumlog._worker.ledger import Ledger

class OwnError(Exception):
    pass

Ledger.may_have_timed_out = lambda ledger, job: False
link = ScriptedLink()
with patch("quorumlog._client.jobs.Link", return_value=link):
    jobs = Jobs(middleware=[child_handlers.Tracing(threading.Lock())])
atexit.register(child_handlers.note, "exits", __name__)

def handle(job):
    if sys.argv[1] == "own":
        jobs.queue("mail").send(dict(to="ada"))
        print(link.requests("XADD")[0].split()[-3:-1])
        raise OwnError()
    child_handlers.handle(job)

def on_result(result):
    child_handlers.note("outcomes", result.outcome)
    worker.stop()

def fork():
    child_handlers.note("forks", os.fork() or time.sleep(600))

grace_period = 600
{guard}
    {definition}
    link.once("XREADGROUP .*BLOCK", [["mail", [["1-0", ["do", sys.argv[1]]]]]])
    retry = lambda job: fork() if "fork" in sys.argv else RetryPolicy(delay=0, reject_on=[OwnError])
    mail = jobs.queue("mail")
    options = dict(grace_period=grace_period, max_jobs_per_child=1 if "forked" in sys.argv else None)
    worker = jobs.worker(mail, processes=True, retry=retry, on_result=on_result, **options)
    worker.run(handle)
"""


class ProgramTest(ChildrenTest):
    def write(self, name: str, guard: str = GUARD, definition: str = "", prelude: str = "") -> None:
        path(name).parent.mkdir(exist_ok=True)
        path(name).write_text(prelude + PROGRAM.format(guard=guard, definition=definition))

    def launch(self, *arguments: str) -> subprocess.Popen[str]:
        folders = [Path(__file__).parent, Path(quorumlog.__file__).parents[1]]
        program = subprocess.Popen(
            [sys.executable, *arguments],
            cwd=path(""),
            env={**os.environ, "PYTHONPATH": os.pathsep.join(str(folder.absolute()) for folder in folders)},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )
        self.addCleanup(self.kill, program)
        return program

    def kill(self, program: subprocess.Popen[str]) -> None:
        for group in (program.pid, *map(int, notes("pids"))):
            with suppress(ProcessLookupError):
                os.killpg(group, signal.SIGKILL)
        program.communicate()

    def output_of(self, *arguments: str) -> str:
        return self.launch(*arguments).communicate(timeout=60)[0]
