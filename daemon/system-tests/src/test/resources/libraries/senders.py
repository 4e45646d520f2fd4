"""JavaSenders in Python. With ASYNCIO, the senders are tasks that call asend."""

import asyncio
import os
import sys
import threading
import traceback

from quorumlog import Jobs, SendError

CLOSES_EARLY = "CLOSE_EARLY" in os.environ

queue_name, each, *paddings = sys.argv[1:]
jobs = Jobs(timeout=60)
queue = jobs.queue(queue_name)


def say(line: str) -> None:
    os.write(1, f"{line}\n".encode())


def jobs_of(sender: int) -> list[dict[str, str]]:
    return [{"n": f"{sender}.{n}", "pad": "x" * int(paddings[sender])} for n in range(int(each))]


def send(sender: int, started: threading.Event) -> None:
    started.wait()
    for job in jobs_of(sender):
        try:
            say(f"job {job['n']} {queue.send(job)}")
        except SendError as error:
            say(f"job {job['n']} failed uncertain={error.uncertain} {error}")


async def asend(sender: int) -> None:
    for job in jobs_of(sender):
        try:
            say(f"job {job['n']} {await queue.asend(job)}")
        except SendError as error:
            say(f"job {job['n']} failed uncertain={error.uncertain} {error}")


def is_sending(sender: threading.Thread) -> bool:
    """Only its stack shows that a blocking call has begun."""
    stack = traceback.walk_stack(sys._current_frames().get(sender.ident or 0))
    return any(frame.f_code.co_filename.endswith("shared_sends.py") for frame, _ in stack)


def run_threads() -> None:
    started = threading.Event()
    senders = [threading.Thread(target=send, args=[sender, started]) for sender in range(len(paddings))]
    for sender in senders:
        sender.start()
    started.set()
    for sender in senders:
        while sender.is_alive() and not (CLOSES_EARLY and is_sending(sender)):
            sender.join(0.01)
    say("closing")
    jobs.close()
    say("closed")


async def run_tasks() -> None:
    senders = asyncio.gather(*map(asend, range(len(paddings))))
    if not CLOSES_EARLY:
        await senders
    say("closing")
    await jobs.aclose()
    say("closed")
    await senders


if "ASYNCIO" in os.environ:
    asyncio.run(run_tasks())
else:
    run_threads()
