"""CeleryIT's application. With arguments, it is the celery command. Without, it evaluates each line of its input."""

import ast
import datetime
import os
import signal
import sys
import time
from pathlib import Path
from typing import Any

import celery

celery.maybe_patch_concurrency()  # As in the celery command, gevent must come before the other imports.

from celery.bin.celery import celery as command  # noqa: E402
from celery.exceptions import Reject  # noqa: E402

QUEUE = os.environ["QUEUE"]
TIMEOUT = int(os.environ["TIMEOUT_MS"]) / 1000
OPTIONS = ast.literal_eval("{" + os.getenv("QUEUE_OPTIONS", "") + "}")

app = celery.Celery("test")
app.conf.update(
    broker_transport="quorumlog.celery:Transport",
    broker_transport_options={
        "servers": os.environ["SERVERS"],
        "queues": {QUEUE: {"timeout": TIMEOUT, "backoff": TIMEOUT, "attempts": 3, **OPTIONS}},
    },
    result_backend=f"file://{Path.cwd().parent}",
    task_default_queue=QUEUE,
    timezone="Asia/Tokyo",
    worker_lost_wait=1,
    beat_schedule={"tick": {"task": "late", "schedule": 0.5, "args": ["tick"]}},
)
app.conf.update(ast.literal_eval("{" + os.environ["SETTINGS"] + "}"))


def say(*words: object) -> None:
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def run(task: Any, name: object, step: str = "") -> object:
    say("start", name)
    if step == "clean up":
        try:
            time.sleep(3600)
        finally:
            say("cleaning", name)
            time.sleep(2)
            say("end", name)
    while step == "spin":
        pass
    while step == "wait" and not Path(str(name)).exists():
        time.sleep(0.02)
    time.sleep({"slow": 1, "crash": 0.3}.get(step, 0))
    say("end", name)
    if step == "retry" and not task.request.retries:
        raise task.retry(countdown=0.5)
    if step in ("reject", "requeue"):
        raise Reject(requeue=step == "requeue")
    if step == "fail":
        raise ValueError(name)
    if step in ("die", "crash"):
        os.kill(os.getpid(), signal.SIGKILL)
    return name


early = app.task(run, name="early", bind=True)
late = app.task(run, name="late", bind=True, acks_late=True)
insistent = app.task(run, name="insistent", bind=True, acks_late=True, reject_on_worker_lost=True)
celery.signals.worker_ready.connect(lambda **_: say("ready"), weak=False)

if sys.argv[1:]:
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGQUIT])  # A JVM's children inherit it blocked.
    command(["--app", "__main__:app", *sys.argv[1:]])
for line in sys.stdin:
    try:
        say("reply ok", eval(line, {**globals(), "datetime": datetime.datetime}))
    except Exception as error:
        say("reply error", repr(error))
