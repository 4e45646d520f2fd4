"""The worker of PythonProcessesIT. Its argument names the queue, and each job names what its handler does."""

import ctypes
import re
import sys
import time

from quorumlog import DeadJob, Job, Jobs, RetryPolicy

jobs = Jobs()
seen = jobs.declare(sys.argv[1] + "-other", lazy=True)


def handle(job: Job) -> None:
    seen.send({"n": f"{job.key} {job.attempt()}"})
    try:
        match job.text("do"):
            case "crash":
                seen.send({"n": f"{job.key} after {job.last_progress()}"})
                job.set_progress(7)
                ctypes.string_at(0)
            case "backtrack":
                re.match(r"(a+)+b", "a" * 80)
            case "sleep":
                time.sleep(3600)
    finally:
        if job.canceled.is_set():
            seen.send({"n": f"{job.key} stopped"})


def on_dead(job: DeadJob) -> None:
    seen.send({"n": f"{job.key} died: {job.death.reason}"})


if __name__ == "__main__":
    worker = jobs.worker(
        jobs.queue(sys.argv[1]),
        concurrency=2,
        processes=True,
        retry=RetryPolicy(attempts=2, delay=0),
        time_limit=lambda job: 2 if job.text("do") == "backtrack" else None,
        grace_period=0,
        on_dead=on_dead,
    )
    jobs.declare(sys.argv[1], timeout=3, tracked=True)
    jobs.declare(seen.name)
    print("declared", flush=True)
    worker.run(handle)
