"""What the tests of `processes=True` run in children. A handler reports to its test through files in a folder."""

import asyncio
import faulthandler
import logging
import multiprocessing
import os
import re
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from contextvars import ContextVar
from pathlib import Path
from typing import Any, NoReturn

from quorumlog import Canceled, Job, JobRouter, JobType, Middleware, OutgoingJob, Postpone, Reject, Retry, RetryPolicy
from quorumlog._worker.children import signals

FOLDER = "CHILD_HANDLERS_FOLDER"


def path(name: str) -> Path:
    return Path(os.environ[FOLDER], name)


def note(name: str, value: object = "") -> None:
    with path(name).open("a") as file:
        file.write(f"{value}\n")


def notes(name: str) -> list[str]:
    return path(name).read_text().splitlines() if path(name).exists() else []


if FOLDER in os.environ:
    note("imports", os.getpid())
    signals._CANCEL_WAIT = 2  # A busy machine can stall the parent between its signal and its message.
    if path("broken").exists():
        raise ImportError("the deployment is broken")


def handle(job: Job) -> object:
    """Calls the function that the job names."""
    note("pids", os.getpid())
    return globals()[job.text("do")](job)


def nothing(job: Job) -> None:
    pass


# Stopping.


def start_subprocess() -> None:
    note("subprocesses", subprocess.Popen(["sleep", "600"]).pid)


def blocks(job: Job) -> None:
    start_subprocess()
    try:
        note("running")
        time.sleep(600)
    finally:
        note("cleanup", job.canceled.is_set())


def backtracks(job: Job) -> None:
    try:
        note("running")
        re.match(r"(a+)+b", "a" * 80)
    finally:
        note("cleanup", job.canceled.is_set())


def cooperates(job: Job) -> None:
    try:
        note("running")
        job.sleep(600)
    finally:
        time.sleep(0.1)
        note("cleanup", job.canceled.is_set())


async def awaits(job: Job) -> None:
    try:
        note("running")
        await asyncio.sleep(600)
    finally:
        await asyncio.sleep(0.1)
        note("cleanup", job.canceled.is_set())


async def blocks_its_loop(job: Job) -> None:
    try:
        note("running")
        time.sleep(600)
    finally:
        await asyncio.sleep(0.1)
        note("cleanup", job.canceled.is_set())


def floods(job: Job) -> None:
    try:
        note("running")
        while True:
            logging.getLogger("flood").warning("x" * 1_000_000)
    finally:
        note("cleanup", job.canceled.is_set())


def catches_everything(job: Job) -> None:
    with suppress(BaseException):
        blocks(job)


async def catches_everything_in_its_loop(job: Job) -> None:
    catches_everything(job)


def catches_errors(job: Job) -> None:
    try:
        blocks(job)
    except Exception:
        note("errors")


def notes_its_reason(job: Job) -> None:
    signals._CANCEL_WAIT = 0
    try:
        with vars(job)["_parent"]._progress_lock:  # As in set_progress, this holds up the control thread.
            time.sleep(0.2)
            blocks(job)
    except Canceled:
        note("reasons", job.cancel_reason)


def finishes_late(job: Job) -> None:
    signal.signal(signal.SIGRTMIN + 7, signal.SIG_IGN)
    note("running")
    while not job._cancellation.is_requested:
        time.sleep(0.01)


def returns_when_told(job: Job) -> None:
    finishes_late(job)
    note("reasons", job.canceled.is_set() and job.cancel_reason)


def holds_the_gil(job: Job) -> None:
    start_subprocess()
    signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())  # No exception may precede the long call.
    note("running")
    sum(range(10**15))


def ignores_signals(job: Job) -> None:
    for number in signal.valid_signals() - {signal.SIGKILL, signal.SIGSTOP}:
        signal.signal(number, signal.SIG_IGN)
    note("running")
    job.sleep(600)


def waits_for_go(job: Job) -> None:
    note("running")
    while not path("go").exists():
        time.sleep(0.01)


# Deaths.


def crashes(job: Job) -> None:
    start_subprocess()
    job.set_progress("half")
    faulthandler.disable()  # Its report would clutter the test's output.
    os.kill(os.getpid(), signal.SIGSEGV)


def exits(job: Job) -> None:
    os._exit(3)


def dies_after_returning(job: Job) -> None:
    vars(job)["_parent"].jobs.receive = lambda: os._exit(3)
    logging.getLogger("application").warning("returning")


def leaves_a_subprocess(job: Job) -> None:
    start_subprocess()
    globals()[job.text("then")](job)


def calls_exit(job: Job) -> None:
    sys.exit(3)


def leaves_an_alarm(job: Job) -> None:
    signal.alarm(600)


def notes_its_alarm(job: Job) -> None:
    note("alarm", signal.alarm(0))


# What a handler may do.


def uses_the_job(job: Job) -> None:
    job.set_progress(1)
    waits_for_go(job)
    job.set_result([job.id, job.key, job.attempt(), job.is_last_attempt(), len(job.fields["large"])])


def resumes(job: Job) -> None:
    first = job.last_progress()
    for row in range(first, first + 100):
        job.set_progress(row)
    try:
        int("a secret")
    except ValueError as error:
        raise KeyError from error


def follows_up(job: Job) -> None:
    job.follow_up("mail", {"large": "x" * 3_000_000})


def retries(job: Job) -> None:
    raise Retry(7, "later")


def postpones(job: Job) -> None:
    raise Postpone(8)


def rejects(job: Job) -> None:
    raise Reject("never")


def generates(job: Job) -> Iterator[None]:
    yield


async def uses_asyncio(job: Job) -> None:
    signal.signal(signal.SIGUSR1, signal.SIG_IGN)
    note("loops", f"{id(asyncio.get_running_loop())} {await job.aattempt()}")
    asyncio.get_running_loop().call_later(0.05, note, "between jobs")


def uses_its_process(job: Job) -> None:
    signal.signal(signal.SIGALRM, lambda *_: note("seen", "alarm"))
    signal.raise_signal(signal.SIGALRM)
    sys.stdin.close()
    with suppress(OSError):
        os.close(0)
    for method in ("fork", "spawn"):
        with multiprocessing.get_context(method).Pool(1) as pool:
            note("seen", pool.apply(abs, [-1]))
    sleeper = multiprocessing.get_context("fork").Process(target=time.sleep, args=[600])
    sleeper.start()
    sleeper.terminate()
    sleeper.join()
    if os.fork() != 0:
        note("seen", os.waitstatus_to_exitcode(os.wait()[1]))


def logs(job: Job) -> None:
    logger = logging.getLogger("application")
    logger.debug("hidden")
    logger.info("sent to %s", "ada", extra={"lock": threading.Lock(), "tenant": 7})
    try:
        raise KeyError("key")
    except KeyError:
        logger.exception("failed")


# Errors.


class Response:
    def __init__(self) -> None:
        self.headers = {"retry-after": 9}
        self.connection = socket.socket()


class HttpError(OSError):
    def __init__(self, *, response: Response) -> None:
        super().__init__(f"retry after {response.headers['retry-after']}")
        self.response = response


def fails_with_a_socket(job: Job) -> NoReturn:
    raise HttpError(response=Response()) from KeyError("the cause")


inner_router = JobRouter().otherwise(blocks, time_limit=0.5, retry=RetryPolicy(delay=lambda n, _: n + 10, jitter=0))


def reaches_a_router(job: Job) -> None:
    inner_router(job)


# How a child finds its handler and middleware.

trace: ContextVar[str] = ContextVar("trace")


class Tracing(Middleware):
    def __init__(self, unpicklable: object = None) -> None:
        self.unpicklable = unpicklable

    def run(self, job: Job, call_next: Callable[[], None]) -> None:
        trace.set(f"in {os.getpid()}")
        call_next()

    def send(self, outgoing: OutgoingJob, call_next: Callable[[], None]) -> None:
        outgoing.fields["trace"] = trace.get()
        call_next()


tracing = Tracing(threading.Lock())


class Swallowing(Middleware):
    def run(self, job: Job, call_next: Callable[[], None]) -> None:
        try:
            call_next()
        except BaseException as error:
            note("swallowed", type(error).__name__)


def traced(job: Job) -> None:
    job.follow_up("mail", {"pid": os.getpid()})


def without_wraps(function: Callable[[Job], None]) -> Callable[[Job], None]:
    return lambda job: function(job)


@without_wraps
def decorated(job: Job) -> None:
    pass


def with_arguments(first: Any, job: Job) -> None:
    pass


router = JobRouter().on(JobType("import", int), lambda payload, job: None).otherwise(lambda job: None)

if FOLDER in os.environ:
    exec("\n".join(notes("prelude")))  # A test can add to the import.
