"""The Python part of scripts/bench libraries. It reads a row's name per line, and prints that row's figures.

The variable BROKER has quorumlog's servers, or the URL of Redis.
"""

import itertools
import os
import select
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from pathlib import Path

from celery import Celery

from quorumlog import Job, Jobs

BROKER = os.environ["BROKER"]
TEXT = "x" * 230
PATIENCE = 120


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
            queue.send({"text": TEXT})
            sent.append(time.monotonic())
        sys.stdin.readline()
        while len(ran) < len(sent):
            time.sleep(0.01)
    return longest_gap(sent), longest_gap(ran)


if __name__ == "__main__":
    for row in sys.stdin:
        print(*globals()[row.strip()](str(uuid.uuid4())), flush=True)
