"""Sends and runs the jobs of a quorumlog queue, through any node that answers.

This is the worker to port to another language. In Python, use the package in client/python instead.
"""

import logging
import math
import os
import signal
import socket
import threading
import time
import uuid
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from redis import Redis, exceptions
from redis.backoff import NoBackoff
from redis.retry import Retry

Command = Sequence[str | bytes | int]
log = logging.getLogger(__name__)
MAX_DELAY_MS = 366 * 86_400_000


@dataclass(frozen=True)
class Job:
    id: str
    fields: dict[str, bytes]


class RetryLater(Exception):
    """Fails a job with a delay of your choice. After any other exception, the queue's backoff applies."""

    def __init__(self, reason: str, delay_ms: float) -> None:
        super().__init__(reason)
        self.delay_ms = math.ceil(min(max(0, delay_ms), MAX_DELAY_MS))


class Postpone(RetryLater):
    """Runs the job again after a delay without using an attempt, as after an HTTP 429."""

    def __init__(self, delay_ms: float) -> None:
        super().__init__("postponed", delay_ms)


class Queue:
    def __init__(self, stream: str, group: str = "workers") -> None:
        servers = os.getenv("QUORUMLOG_SERVERS") or "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502"
        self._nodes = [_client(server.strip()) for server in servers.split(",")]
        self._current = 0
        self._stream, self._group = stream, group

    def send(self, key: str, fields: Mapping[str, str | bytes], delay_ms: float = 0) -> str:
        """Adds a job and returns its ID.

        The key is remembered for 100 seconds, even if you cancel the job. Sending it again in that time adds nothing.
        """
        stream = self._stream
        words = [word for field in fields.items() for word in field]
        if delay_ms > 0:
            stream, words = f"{stream}:later", [*words, "at", f"+{math.ceil(delay_ms)}ms"]
        # A stream remembers only 100 IDs per producer. With the key as the producer, other jobs can't displace it.
        replies = _retry(lambda: self._attempt(["XADD", stream, "NOMKSTREAM", "IDMP", key, 1, "*", *words]))
        if replies is None:
            raise TimeoutError(f"no node has confirmed {key}, which may or may not have been added")
        if replies[0] is None:
            raise LookupError(f"{stream} does not exist; run 'queue create'")
        return str(replies[0], "ascii")

    def cancel(self, job_id: str) -> bool:
        """Cancels a delayed job, which needs the right trim. False means that it was gone, perhaps by a repeat of this call."""
        replies = _retry(lambda: self._attempt(["XDEL", f"{self._stream}:later", job_id]))
        if replies is None:
            raise TimeoutError(f"no node has confirmed that {job_id} is canceled")
        return bool(replies[0])

    def work(self, handle: Callable[[Job], object]) -> None:
        """Runs one job at a time until SIGTERM or SIGINT, and finishes the last one. Call it in the main thread."""
        stopping = threading.Event()
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, lambda *_: stopping.set())
        me = f"{socket.gethostname()}-{uuid.uuid4()}"
        read = ["XREADGROUP", "GROUP", self._group, me, "COUNT", "1", "BLOCK", "1000", "STREAMS", self._stream, ">"]
        group = [self._stream, self._group]
        while not (setup := self._attempt(["XPENDING", *group], ["XINFO", "CONFIG", *group])):
            if stopping.is_set():
                return
        # Under a limit or an order, a late XACK would start the next job too early. Otherwise it saves an attempt.
        owner = ["IFOWNER", me] if {b"maxpending", b"orderby"} & set(setup[1][::2]) else []
        ack: list[Command] = []  # It is sent with every read until a node confirms it.
        while not stopping.is_set():
            replies = self._attempt(*ack, read)
            if replies is None:
                continue
            ack = []
            for _, [(job_id, words)] in replies[-1] or []:
                names = [name.decode(errors="replace") for name in words[::2]]
                if self._run(handle, Job(job_id.decode(), dict(zip(names, words[1::2], strict=True))), me):
                    ack = [["XACK", self._stream, self._group, *owner, job_id]]
        if ack and _retry(lambda: self._attempt(*ack)) is None:
            raise TimeoutError("no node has confirmed the last job, which may run again")
        self._attempt(["XGROUP", "DELCONSUMER", self._stream, self._group, me])

    def _run(self, handle: Callable[[Job], object], job: Job, me: str) -> bool:
        done = threading.Event()

        def if_mine(command: Command) -> list[Any] | None:
            # After a timeout, XCLAIM and XNACK would take the job away from its next worker.
            return self._attempt([*command, "IFOWNER", me])

        def renew() -> None:
            while not done.wait(1):
                if_mine(["XCLAIM", self._stream, self._group, me, 0, job.id, "JUSTID"])

        renewal = threading.Thread(target=renew)
        renewal.start()
        try:
            handle(job)
            return True
        except Exception as error:
            log.warning("failed %s %.1000r", job.id, error)
            reason = (str(error) or repr(error))[:1024].encode(errors="replace")
            mode = "SILENT" if isinstance(error, Postpone) else "FAIL"
            delay = ["DELAY", str(error.delay_ms)] if isinstance(error, RetryLater) else []
        finally:
            done.set()
            renewal.join()
        _retry(lambda: if_mine(["XNACK", self._stream, self._group, mode, "IDS", 1, job.id, "REASON", reason, *delay]))
        return False

    def _attempt(self, *commands: Command) -> list[Any] | None:
        """Sends one pipeline and returns its replies, or chooses the next node and returns None."""
        node = self._current
        try:
            pipeline: Any = self._nodes[node].pipeline(transaction=False)
            for command in commands:
                pipeline.execute_command(*command)
            replies: list[Any] = pipeline.execute(raise_on_error=False)
            for reply in replies:
                if isinstance(reply, Exception):
                    raise reply
            return replies
        except exceptions.RedisError as error:
            if not _is_temporary(error):
                raise
            log.warning("trying the next node: %s", error)
            self._current = (node + 1) % len(self._nodes)
            time.sleep(0.2)
            return None


def _retry(attempt: Callable[[], list[Any] | None]) -> list[Any] | None:
    deadline = time.monotonic() + 60  # It ends before the stream forgets a job's key.
    while time.monotonic() < deadline:
        if (replies := attempt()) is not None:
            return replies
    return None


def _is_temporary(error: exceptions.RedisError) -> bool:
    kinds = (exceptions.ConnectionError, exceptions.TimeoutError, exceptions.OutOfMemoryError, exceptions.ReadOnlyError)
    if isinstance(error, kinds):
        return not isinstance(error, exceptions.AuthenticationError)
    return str(error).startswith(("NOLEADER", "NOTLEADER", "UNCERTAIN"))


def _client(server: str) -> Redis:
    ca = os.getenv("QUORUMLOG_TLS_CA")
    scheme, _, address = server.rpartition("://")
    client = Redis.from_url(
        f"rediss://{address}" if ca or scheme.lower() == "rediss" else f"redis://{address}",
        **({"ssl_ca_certs": ca} if ca else {}),
        username=os.getenv("QUORUMLOG_USER"),
        password=os.getenv("QUORUMLOG_PASSWORD"),
        protocol=2,
        socket_timeout=5,
        socket_connect_timeout=5,
        retry=Retry(NoBackoff(), 0),
    )
    client.response_callbacks.clear()  # Replies stay as the node sent them, in every version of the library.
    return client
