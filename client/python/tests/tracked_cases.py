"""Interprets tracked.txt and history.txt. To run them against a cluster: python tracked_cases.py SERVERS"""

import logging
import sys
import uuid
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import timedelta
from typing import Any

from scripted_link import until
from shared_cases import cases

from quorumlog import (
    BulkResult,
    FailedAttempt,
    Job,
    JobHandle,
    JobNotDone,
    JobRefused,
    JobResult,
    Jobs,
    JobsError,
    JobStatus,
    Reject,
    Submission,
    WaitTimeout,
)
from quorumlog._tracked.job_record import UNFINISHED
from quorumlog._values.fields import as_map
from quorumlog.testing import FakeJobs

FILES = ("tracked.txt", "history.txt")
HUGE = "x" * 70_000
FAILURE_PARTS = ("worker", "started", "ended", "timed-out", "class", "stack")
HOUR = timedelta(hours=1)


def fields(value: str) -> dict[str, str]:
    return {"v": HUGE if value == "huge" else value}


def declared(words: Iterable[str]) -> dict[str, Any]:
    pairs = (word.partition("=") for word in words)
    return {name.replace("-", "_"): int(value) if value else True for name, _, value in pairs}


def present(parts: dict[str, object]) -> list[str]:
    return [name for name in parts if parts[name]]


def as_text(answer: object) -> str:
    match answer:
        case None | []:
            return "none"
        case bool():
            return str(answer).lower()
        case list():
            return " ".join(map(as_text, answer))
        case JobHandle():
            return "added" if answer.added else "joined"
        case JobStatus():
            return f"{answer.job.text('v')}:{answer.state}"
        case FailedAttempt():
            return f"{answer.attempt}:{answer.error}"
        case BulkResult():
            return f"{answer.changed} {answer.refused} {answer.superseded}"
    return "huge" if answer == HUGE else str(answer)


def error_text(error: Exception, expected: str) -> str:
    match error:
        case JobNotDone():
            return f"not-done {error.status.state}"
        case WaitTimeout():
            return f"timeout {error.status and error.status.state}"
        case JobRefused():
            return f"refused {error.reason}"
        case ValueError():
            return "invalid"
    kind, _, word = expected.partition(" ")
    return expected if kind == "error" and word.lower() in str(error).lower().replace("_", "") else repr(error)


def wait_briefly(handle: JobHandle) -> JobStatus:
    """A busy machine can miss the second that a wait allows its last poll. Such a timeout says nothing of the job."""
    for _ in range(20):
        try:
            return handle.wait(0.05)
        except WaitTimeout as error:
            if error.status and error.status.state in UNFINISHED:
                raise
    return handle.wait(0.05)


class Case:
    def __init__(self, jobs: Jobs) -> None:
        self.jobs = jobs
        self.queue = jobs.declare(f"case-{uuid.uuid4().hex}", attempts=1)
        self.handles: dict[str, JobHandle] = {}
        self.during: list[str] = []
        self.drained: list[str] = []
        self.handled_id = ""
        self.sent_id = ""
        self.failures: list[Exception] = []

    def run(self, lines: list[str]) -> None:
        heading, *steps = lines
        for step in steps:
            try:
                self.step(step)
            except Exception as error:
                raise AssertionError(f"{heading}: {step}: {error}") from error

    def step(self, step: str, job: Job | None = None) -> None:
        call, _, expected = step.partition(" -> ")
        words = call.split() if call.startswith("during ") else [self.expand(word) for word in call.split()]
        if words[0] == "during":
            self.during.append(step.removeprefix("during "))
        elif words[0] == "eventually":
            until(lambda: self.answer(words[1:], job, expected) == expected)
        elif words[0] == "progress" and job:
            until(lambda: self.answer(words, job, expected) == expected)
        elif expected:
            answer = self.answer(words, job, expected)
            assert answer == expected, f"{call} has answered {answer}"
        else:
            self.call(words, job)

    def expand(self, word: str) -> str:
        start, has_name, name = word.partition("$")
        if has_name:
            return start + self.handles[name].id
        return word.replace("longest", "k" * 1024).replace("sent", self.sent_id).replace("cut", "post-\ud83d")

    def answer(self, words: list[str], job: Job | None, expected: str) -> str:
        try:
            return as_text(self.call(words, job))
        except (JobsError, ValueError) as error:
            return error_text(error, expected)

    def call(self, words: list[str], job: Job | None) -> object:
        return self.call_queue(words) if job is None else self.call_job(words, job)

    def call_job(self, words: list[str], job: Job) -> object:
        match words:
            case ["is", name]:
                return (job.id, job.key) == (self.handle(name).id, self.handle(name).key)
            case ["fields"]:
                return list(job.fields)
            case ["set-result", value]:
                job.set_result(HUGE if value == "huge" else int(value))
            case ["set-progress", value]:
                job.set_progress(int(value))
            case ["checkpoint"]:
                return job.last_progress()
            case ["follow-up", value]:
                job.follow_up(job.queue, fields(value))
            case ["reject", reason]:
                raise Reject(reason)
            case _:
                return self.call_queue(words)
        return None

    def call_queue(self, words: list[Any]) -> object:
        queue = self.queue
        match words:
            case ["track"]:
                self.jobs.declare(queue.name, attempts=1, tracked=True)
            case ["track", "ordered"]:
                self.queue = self.jobs.declare(f"{queue.name}-ordered", attempts=1, tracked=True, order_by="job-key")
            case ["track", option]:
                self.queue = self.jobs.declare(f"{queue.name}-kept", attempts=1, tracked=True, **declared([option]))
            case ["declare", *options]:
                self.jobs.declare(queue.name, **declared(options))
            case ["handled-failures"]:
                return queue.failures(self.handled_id)
            case ["failures-of", job_id]:
                return queue.failures(job_id)
            case ["submit", name, value, *options]:
                self.handles[name] = self.submit(value, options)
                return self.handles[name]
            case ["submit-all", *keys]:
                return queue.submit_all(Submission(fields(key), key=key) for key in keys)
            case ["send", value]:
                self.sent_id = queue.send(fields(value))
            case ["send-later", value]:
                self.sent_id = queue.send_in(HOUR, fields(value))
            case ["send-once", deduplication_id, value]:
                queue.send_once(deduplication_id, fields(value))
            case ["schedule", key, value]:
                queue.schedule(key, HOUR, fields(value))
            case ["repeat", key, value]:
                queue.repeat(key, fields(value), every=timedelta(days=300))
            case ["cancel-key", key]:
                return queue.cancel(key)
            case ["list", *states]:
                return sorted(queue.list_jobs(*states), key=as_text)
            case ["newest", state]:
                return list(queue.list_jobs(state, newest_first=True))
            case ["take", name, state]:
                self.handles[name] = next(queue.list_jobs(state)).handle
            case ["retry-all" | "cancel-all" | "pause" | "resume" as method, *arguments]:
                return getattr(queue, method.replace("-", "_"))(*arguments)
            case ["counts"]:
                counts = queue.counts()
                return [counts.scheduled, counts.ready, counts.dead]
            case ["paused"]:
                return queue.is_paused()
            case ["drain"]:
                return self.drain()
            case _:
                return self.call_handle(words[0], self.handle(words[1]), words[2:])
        return None

    def call_handle(self, call: str, handle: JobHandle, arguments: list[str]) -> object:
        match call:
            case "state" | "type" | "attempts" | "progress" | "error" | "max-attempts" | "last-progress":
                return getattr(handle.status(), call.replace("-", "_"))
            case "failures":
                return handle.failures()
            case "failure-parts":
                last = handle.failures()[-1]
                parts = (last.worker, last.started_at, last.ended_at, last.timed_out, last.error_class, last.stack)
                return present(dict(zip(FAILURE_PARTS, parts, strict=True)))
            case "ran":
                status = handle.status()
                return present({"started": status.started_at, "worker": status.worker})
            case "value":
                return handle.status().job.text("v")
            case "result":
                return handle.status().result()
            case "times":
                status = handle.status()
                return present(
                    {"submitted": status.submitted_at, "next-run": status.next_run, "ended": status.ended_at}
                )
            case "due":
                return handle.status().job.due_at is not None
            case "same":
                return handle.status().id == self.handle(arguments[0]).status().id
            case "wait":
                return wait_briefly(handle).state
            case "cancel" | "retry":
                return getattr(handle, call)(*arguments)
        raise AssertionError(f"unknown call {call}")

    def handle(self, name: str) -> JobHandle:
        match name.split(":", 1):
            case ["key", key]:
                return self.queue.job(key)
            case ["id", other]:
                return self.queue.job_by_id(self.handles[other].id)
        return self.handles[name]

    def submit(self, value: str, words: Iterable[str]) -> JobHandle:
        sent = fields(value)
        options: dict[str, Any] = {}
        for word in words:
            name, has_value, text = word.partition("=")
            if name == "type":
                sent["job-type"] = text
            elif name == "at-once":
                options["delay"] = 0
            elif name == "later":
                options["delay"] = HOUR
            else:
                options[name] = text if has_value else True
        return self.queue.submit(sent, **options)

    def drain(self) -> list[str]:
        self.drained = []
        if isinstance(self.jobs, FakeJobs):
            self.drain_test_client(self.jobs)
        else:
            self.drain_cluster()
        assert not self.failures, self.failures
        assert not self.during, "no handler has run"
        return self.drained

    def drain_test_client(self, jobs: FakeJobs) -> None:
        while True:
            with suppress(Reject):
                jobs.drain(self.queue, self.handler)
                return

    def drain_cluster(self) -> None:
        results: list[JobResult] = []
        with self.jobs.worker(self.queue, on_result=results.append).start(self.handler) as worker:
            until(lambda: self.drained or worker._ledger._reads_as)  # Closing then waits for that read.
            until(lambda: len(results) == len(self.drained) and self.is_idle())

    def is_idle(self) -> bool:
        waiting = as_map(self.jobs._link.ask("XINFO", "WAITING", self.queue.name, "workers", "FULL"))
        return bool(waiting["paused-since"]) or not any(waiting[name] for name in ("ready", "in-flight", "exhausted"))

    def handler(self, job: Job) -> None:
        self.drained.append(job.text("v"))
        self.handled_id = job.id
        steps, self.during = self.during, []
        try:
            for step in steps:
                self.step(step, job)
        except Reject:
            raise
        except Exception as error:
            self.failures.append(error)


def main(servers: str) -> None:
    """Cases run together, because closing a worker can take a second. All at once would outlast their timeouts."""
    logging.getLogger("quorumlog").setLevel(logging.ERROR)
    found = [case for file in FILES for case in cases(file)]
    with Jobs(servers) as jobs, ThreadPoolExecutor(8) as threads:
        list(threads.map(lambda lines: Case(jobs).run(lines), found))
    print(f"{len(found)} cases passed")


if __name__ == "__main__":
    main(sys.argv[1])
