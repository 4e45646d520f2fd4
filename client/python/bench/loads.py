"""The Python part of scripts/bench libraries. It reads a load per line, and prints that load's figures.

The variable BROKER has quorumlog's servers, or the URL of Redis.
"""

import asyncio
import itertools
import os
import select
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from celery import Celery

import quorumlog
from quorumlog import Job, Jobs

BROKER = os.environ["BROKER"]
TEXT = "x" * 230
JOB = {"text": TEXT}
PATIENCE = 120
BATCH = 1000


def note(path: str, text: str) -> None:
    with open(path, "a") as file:
        file.write(f"{time.monotonic()}\n")


app = Celery("loads")
app.task(name="note")(note)
app.conf.task_acks_late = True
if BROKER.startswith("redis://"):
    app.conf.broker_url = BROKER
else:
    app.conf.broker_transport = "quorumlog.celery:Transport"
    app.conf.broker_transport_options = {"servers": BROKER}


def celery(queue: str, count: int = 2000) -> tuple[float, float]:
    with tempfile.NamedTemporaryFile() as file:
        start = time.monotonic()
        for _ in range(count):
            app.send_task("note", (file.name, TEXT), queue=queue)
        sends = count / (time.monotonic() - start)
        times = run_celery_worker(queue, Path(file.name), count)
    return sends, count / (max(times) - min(times))


def run_celery_worker(queue: str, notes: Path, count: int) -> list[float]:
    arguments = f"-m celery -A loads worker -Q {queue} -c 4 --without-mingle --without-gossip".split()
    deadline = time.monotonic() + PATIENCE
    with subprocess.Popen([sys.executable, *arguments], cwd=Path(__file__).parent, stdout=sys.stderr) as worker:
        try:
            while notes.read_text().count("\n") < count:
                assert worker.poll() is None and time.monotonic() < deadline, "Celery has not run all tasks"
                time.sleep(0.3)
        finally:
            worker.terminate()
    return [float(line) for line in notes.read_text().split()]


def note_job(job: Job) -> None:
    note(job.text("path"), job.text("text"))


def processes(name: str, count: int = 2000) -> tuple[float]:
    """Returns the jobs per second of four child processes. On Redis, those are Celery's."""
    if BROKER.startswith("redis://"):
        return celery(name, count)[1:]
    with tempfile.NamedTemporaryFile() as file, Jobs(BROKER) as jobs:
        queue, notes = jobs.declare(name), Path(file.name)
        queue.send_all([{"path": file.name, "text": TEXT}] * count)
        deadline = time.monotonic() + PATIENCE
        with jobs.worker(queue, concurrency=4, processes=True).start(note_job):
            while notes.read_text().count("\n") < count:
                assert time.monotonic() < deadline, "the worker has not run all jobs"
                time.sleep(0.3)
        times = [float(line) for line in notes.read_text().split()]
    return (count / (max(times) - min(times)),)


def python(name: str, count: int = 4000) -> tuple[float, float]:
    seen = set()
    done = threading.Event()

    def handle(job: Job) -> None:
        seen.add(job.id)
        if len(seen) == count:
            done.set()

    with Jobs(BROKER) as jobs:
        queue = jobs.declare(name)
        start = time.monotonic()
        for n in range(count):
            queue.send({"n": n, "text": TEXT})
        middle = time.monotonic()
        jobs.worker(queue, concurrency=16).start(handle)
        assert done.wait(PATIENCE), "the worker has not run all jobs"
        return count / (middle - start), count / (time.monotonic() - middle)


def answer(job: Job) -> None:
    job.set_result(f"job-{job.text('n')}")


def tracked_16(name: str, size: str) -> tuple[float]:
    """Returns the jobs per second, from the worker's start until the last result is stored."""
    count = int(size)
    runs = itertools.count(1)
    done = threading.Event()

    def handle(job: Job) -> None:
        answer(job)
        if next(runs) == count:
            done.set()

    with Jobs(BROKER) as jobs:
        queue = jobs.declare(name, tracked=True)
        # Importing Submission by name would fail with an older build, which runs the other loads.
        submissions = [quorumlog.Submission({"n": n, "text": TEXT}, key=f"job-{n}") for n in range(count)]
        for first in range(0, count, BATCH):
            queue.submit_all(submissions[first : first + BATCH])
        start = time.monotonic()
        jobs.worker(queue, concurrency=16).start(handle)
        assert done.wait(PATIENCE), "the worker has not run all jobs"
        while queue.counts().running:
            time.sleep(0.001)
        rate = count / (time.monotonic() - start)
        correct = sum(status.result() == status.key for status in queue.list_jobs("done"))
        assert correct == count, f"{correct} of {count} jobs have the right result"
        return (rate,)


def tracked_wait(name: str, size: str) -> tuple[float]:
    """Runs one job at a time, and returns the median milliseconds from its submission to its result."""
    with Jobs(BROKER) as producer, Jobs(BROKER) as consumer:
        queue = producer.declare(name, tracked=True)
        consumer.worker(consumer.queue(name), concurrency=16).start(answer)
        times = []
        for n in range(int(size)):
            key = f"job-{n}"
            start = time.monotonic()
            result = queue.submit({"n": n, "text": TEXT}, key=key).wait(PATIENCE).result()
            times.append(time.monotonic() - start)
            assert result == key, f"{key} has the result {result}"
        return (statistics.median(times) * 1000,)


def repeat(call: Callable[[], object], jobs_per_call: int, senders: int, seconds: float) -> tuple[float, int]:
    """Repeats the call in each sender's thread, and returns the jobs per second and their number."""
    call()  # The first call reads the queue's settings, which would dominate a short turn.
    started = threading.Event()

    def sender() -> int:
        started.wait()
        count = 0
        while count == 0 or time.monotonic() - start < seconds:
            call()
            count += jobs_per_call
        return count

    with ThreadPoolExecutor(senders) as threads:
        counts = [threads.submit(sender) for _ in range(senders)]
        start = time.monotonic()
        started.set()
        total = sum(count.result() for count in counts)
        return total / (time.monotonic() - start), total


def send(name: str, senders: str, ms: str, servers: str = BROKER) -> tuple[float, int]:
    with Jobs(servers) as jobs:
        queue = jobs.declare(name)
        return repeat(lambda: queue.send(JOB), 1, int(senders), int(ms) / 1000)


def send_all(name: str, senders: str, ms: str) -> tuple[float, int]:
    with Jobs(BROKER) as jobs:
        queue = jobs.declare(name)
        return repeat(lambda: queue.send_all([JOB] * 1000), 1000, int(senders), int(ms) / 1000)


def asend(name: str, senders: str, ms: str, servers: str = BROKER) -> tuple[float, int]:
    async def sender(end: float) -> int:
        count = 0
        while count == 0 or time.monotonic() < end:
            await queue.asend(JOB)
            count += 1
        return count

    async def measure() -> tuple[float, int]:
        start = time.monotonic()
        end = start + int(ms) / 1000
        total = sum(await asyncio.gather(*(sender(end) for _ in range(int(senders)))))
        return total / (time.monotonic() - start), total

    with Jobs(servers) as jobs:
        queue = jobs.declare(name)
        queue.send(JOB)
        return asyncio.run(measure())


def longest_gap(times: list[float]) -> float:
    return max(later - earlier for earlier, later in itertools.pairwise(times))


def pause(name: str) -> tuple[float, float]:
    """Sends until the next line, and returns the longest pause of the producer and of a worker with its own client."""
    with Jobs(BROKER) as producer, Jobs(BROKER) as consumer:
        queue = producer.declare(name)
        sent, ran = [time.monotonic()], [time.monotonic()]
        consumer.worker(consumer.queue(name), concurrency=4).start(lambda job: ran.append(time.monotonic()))
        print(0, flush=True)
        while not select.select([sys.stdin], [], [], 0.01)[0]:
            queue.send(JOB)
            sent.append(time.monotonic())
        sys.stdin.readline()
        while len(ran) < len(sent):
            time.sleep(0.01)
    return longest_gap(sent), longest_gap(ran)


if __name__ == "__main__":
    for line in sys.stdin:
        load, *words = line.split()
        print(*globals()[load.replace("-", "_")](str(uuid.uuid4()), *words), flush=True)
