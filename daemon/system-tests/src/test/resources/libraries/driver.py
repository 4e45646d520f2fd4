"""JavaDriver in Python."""

import asyncio
import json
import multiprocessing
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from datetime import datetime, timezone
from pathlib import Path

from quorumlog import (
    JobNotDone,
    JobRouter,
    Jobs,
    JobsError,
    JobType,
    Postpone,
    Reject,
    Retry,
    RetryPolicy,
    SendError,
    Submission,
    WaitTimeout,
    as_json,
)

FORK = multiprocessing.get_context("fork")
CANCELLATIONS = {True: "CANCELED", False: "NOT_FOUND", None: "UNKNOWN"}
RETRIALS = {**CANCELLATIONS, True: "RETRIED"}


@dataclass
class Welcome:
    account: str


WELCOME = JobType("welcome", Welcome, fields=asdict)


def say(*words):
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def seconds(ms):
    return int(ms) / 1000


def unix_ms(when):
    return round(when.timestamp() * 1000) if when else 0


def retry_policy(text):
    attempts, delay = text.split(":")
    return RetryPolicy(attempts=int(attempts), delay=seconds(delay))


def options(given):
    known = {
        "group": ("group", str),
        "timeout": ("timeout", seconds),
        "backoff": ("backoff", seconds),
        "attempts": ("attempts", int),
        "maxInFlight": ("max_in_flight", int),
        "strictOrder": ("strict_order", lambda value: value == "yes"),
        "keepEnded": ("keep_ended", int),
        "keepDead": ("keep_dead", int),
        "update": ("update", bool),
        "orderBy": ("order_by", str),
        "rate": ("rate", lambda count: (int(count), 1)),
        "concurrency": ("concurrency", int),
        "lazy": ("lazy", bool),
        "tracked": ("tracked", bool),
        "rotate": ("rotate", bool),
        "weights": ("weights", lambda text: [int(each) for each in text.split(":")]),
        "limit": ("time_limit", seconds),
        "failWhenHung": ("fail_when_hung", bool),
        "retry": ("retry", retry_policy),
        "onDead": ("on_dead", lambda steps: dead_job_router(steps, given.get("limit", 300_000))),
        "grace": ("grace_period", seconds),
    }
    return {known[name][0]: known[name][1](value) for name, value in given.items()}


def call(words):
    global jobs, worker
    pairs = [word.split("=", 1) for word in words if "=" in word]
    fields = {name: bytes.fromhex(value[2:]) if value.startswith("0x") else value for name, value in pairs}
    command, name, first, second, *_ = *words, "-", "-", "-"
    if command == "connect":
        jobs = Jobs(",".join(words[2:]), timeout=seconds(name))
        return None
    queue = jobs.queue(name)

    def new_worker():
        return jobs.worker(*map(jobs.queue, name.split(",")), on_result=on_result, **options(fields))

    def send_in_child():
        child = FORK.Process(target=lambda: queue.send(fields))
        child.start()
        child.join()

    if command == "start":
        worker = new_worker().start(handle)
        return None
    return {
        "declare": lambda: jobs.declare(name, **options(fields)).name,
        "send": lambda: queue.send(fields),
        "sendInChild": send_in_child,
        "sendValues": lambda: queue.send({"number": 17, "flag": True}),
        "sendObject": lambda: queue.send({"thing": object()}),
        "sendJson": lambda: queue.send(as_json(json.loads(fields["data"]))),
        "sendTyped": lambda: queue.send(WELCOME.job(Welcome(first))),
        "sendOnce": lambda: queue.send_once(first, fields),
        "sendAll": lambda: len(queue.send_all({"n": n, "pad": "x" * int(second)} for n in range(int(first)))),
        "sendTogether": lambda: list(ThreadPoolExecutor().map(queue.send, [{"n": "a"}, {"n": "b"}])),
        "burst": lambda: list(ThreadPoolExecutor(int(first)).map(queue.send, [{"n": n} for n in range(int(first))])),
        "sendIn": lambda: queue.send_in(seconds(first), fields),
        "schedule": lambda: queue.schedule(first, datetime.fromtimestamp(seconds(second), timezone.utc), fields),
        "every": lambda: queue.repeat(first, fields, every=seconds(second)),
        "everyRun": lambda: queue.repeat(first, fields, every=seconds(second), overlap="allow"),
        "skipped": lambda: " ".join(f"{one.rule} {one.skipped_runs}" for one in queue.scheduled(1)),
        "yearly": lambda: queue.repeat(first, fields, cron="0 9 1 7 *", zone=second),
        "cancel": lambda: CANCELLATIONS[queue.cancel(first)],
        "scheduled": lambda: " ".join(f"{one.job.key or '-'}@{unix_ms(one.next_run)}" for one in queue.scheduled(1000)),
        "route": lambda: new_worker().start(JobRouter().on(WELCOME, lambda one, job: say("welcome", one.account))),
        "counts": lambda: " ".join(f"{state}={count}" for state, count in asdict(queue.counts()).items()),
        "run": lambda: new_worker().run(handle),
        "state": lambda: worker.state.upper(),
        "problem": lambda: worker.problem,
        "stop": lambda: worker.stop(),
        "close": lambda: worker.close(),
        "disconnect": jobs.close,
        "pause": queue.pause,
        "resume": queue.resume,
        "paused": lambda: "yes" if queue.is_paused() else "no",
        "workers": lambda: ", ".join(f"{one.name} {one.running}" for one in queue.workers()),
        "failures": lambda: ", ".join(map(describe_failure, queue.failures(first))),
        "stack": lambda: queue.failures(first)[0].stack.replace("\n", " "),
        "watch": lambda: threading.Thread(target=asyncio.run, args=[watch_all(queue, words[2:])]).start(),
        **tracked_calls(queue, first, words[3:], fields),
    }[command]()


def describe_failure(failure):
    return f"{failure.attempt} {failure.worker} {'timed-out' if failure.timed_out else failure.error_class}"


def tracked_calls(queue, first, rest, fields):
    def submitted(*handles):
        return " ".join(f"{'added' if one.added else 'joined'} {one.id}" for one in handles)

    return {
        "submit": lambda: submitted(queue.submit(fields, key=first)),
        "replace": lambda: submitted(queue.submit(fields, key=first, replace=True)),
        "replaceLater": lambda: submitted(queue.submit(fields, key=first, replace=True, delay=3600)),
        "submitLater": lambda: submitted(queue.submit(fields, key=first, delay=3600)),
        "submitAll": lambda: submitted(*queue.submit_all(Submission({"n": key}, key=key) for key in first.split(","))),
        "status": lambda: queue.job(first).status().state,
        "progress": lambda: (queue.job(first).status().progress or {}).get("account", "-"),
        "wait": lambda: wait(queue.job(first), *rest),
        "waitById": lambda: wait(queue.job_by_id(first), *rest),
        "cancelJob": lambda: CANCELLATIONS[queue.job(first).cancel(*rest)],
        "cancelById": lambda: CANCELLATIONS[queue.job_by_id(first).cancel()],
        "retryJob": lambda: RETRIALS[queue.job(first).retry()],
        "list": lambda: " ".join(status.key or "-" for status in queue.list_jobs(first)),
        "cancelAll": lambda: f"changed={queue.cancel_all(first).changed}",
        "retryAll": lambda: f"changed={queue.retry_all(first).changed}",
    }


def wait(job_handle, ms):
    try:
        return job_handle.wait(seconds(ms)).result()["account"]
    except WaitTimeout as error:
        return f"timeout {error.status.state if error.status else '-'}"


async def watch_all(queue, keys):
    await asyncio.gather(*(watch(queue, key) for key in keys))


async def watch(queue, key):
    try:
        status = await queue.job(key).wait_async()
        say("waited", key, status.result()["account"])
    except JobNotDone as error:
        say("waited", key, "not-done", error.status.state)
    except JobsError as error:
        say("waited", key, f"kind={error.kind.upper()}", error)


def field(job, name, otherwise):
    return job.text(name) if name in job.fields else otherwise


def on_result(result):
    name = field(result.job, "n", "-")
    say("result", name, result.outcome.upper(), round(result.duration * 1000))
    assert name != "hook", "a faulty hook"


def dead_job_router(steps, limit):
    return JobRouter().otherwise(lambda job: on_dead(job, steps), time_limit=seconds(limit))


def on_dead(job, steps):
    say("dead", job.text("n"), job.id, job.death.attempts, job.death.reason or "-")
    perform(job, job.text("n"), steps)


def handle(job):
    name = field(job, "n", "-")
    say("start", name)
    try:
        perform(job, name, field(job, "do", "json" if "data" in job.fields else "return"))
    finally:
        say("end", name)


def perform(job, name, steps):
    for step in steps.split(","):
        match step.split(":", 1):
            case ["wait" | "deaf"]:
                perform(job, name, await_steps(job, name, step == "deaf"))
            case ["sleep", ms]:
                job.sleep(seconds(ms))
            case ["spin"]:
                while not Path(name).exists():
                    sum(range(100_000))
            case ["throw"]:
                raise AssertionError("boom")
            case ["huge"]:
                raise AssertionError("€" * 2_000_000)
            case ["wrapped"]:
                raise AssertionError("outer") from AssertionError("inner")
            case ["overflow"]:
                perform(job, name, step)
            case ["odd"]:
                raise KeyboardInterrupt("\ud800")
            case ["retry", ms]:
                raise Retry(seconds(ms), "later")
            case ["postpone", ms]:
                raise Postpone(seconds(ms))
            case ["reject"]:
                raise Reject("never")
            case ["follow", queue]:
                job.follow_up(queue, {"n": name})
            case ["followLater", queue]:
                job.follow_up(queue, {"n": name}, delay=3600)
            case ["result", text]:
                job.set_result({"account": text})
            case ["progress", text]:
                job.set_progress({"account": text})
            case ["checkpoint"]:
                say("checkpoint", name, (job.last_progress() or {}).get("account", "-"))
            case ["id"]:
                say("id", name, job.id)
            case ["attempt"]:
                say("attempt", name, job.attempt())
            case ["last"]:
                say("last", "yes" if job.is_last_attempt() else "no")
            case ["json"]:
                say("json", json.dumps(job.json()).encode().hex())
            case ["bytes", which]:
                say("bytes", job.fields[which].hex())
            case ["show"]:
                say("show", ",".join(sorted(job.fields)), job.key or "-", unix_ms(job.due_at))
            case ["terminateChild"]:
                started = FORK.Event()
                child = FORK.Process(target=lambda event: (event.set(), time.sleep(10)), args=[started])
                child.start()
                started.wait()
                child.terminate()
                child.join()
                say("child", child.exitcode)
            case ["close"]:
                jobs.close()
            case ["crash"]:
                os._exit(9)
            case ["exit"]:
                sys.exit(7)
            case _:
                assert step == "return", step


def await_steps(job, name, ignores_cancellation):
    file = Path(name)
    while not file.exists():
        if not ignores_cancellation and job.canceled.is_set():
            say("canceled", name)
            job.sleep()
        time.sleep(0.01)
    steps = file.read_text()
    file.unlink()
    return steps


for line in sys.stdin:
    try:
        say("reply ok", call(line.split()) or "")
    except SendError as error:
        say(f"reply error added={len(error.added)} uncertain={error.uncertain} kind={error.kind.upper()}", error)
    except JobsError as error:
        say(f"reply error kind={error.kind.upper()}", error)
    except Exception as error:
        say("reply error", error)
jobs.close()
