"""Lets the sends that wait for a connection share a request.

A caller's thread carries only its own job, so that an exception from a signal handler or a timeout affects no other.
"""

import copy
import threading
import time
from collections import OrderedDict
from functools import partial
from typing import Protocol

from .._connection.link import Link, connection_deadline, with_deadline
from .._connection.pool import SEND_CONNECTIONS
from .._setup.setup import Setup
from .._values.errors import JobsError
from .daemon_threads import DaemonThreads
from .producer_names import ProducerNames
from .send_pipeline import Result, Send, SendPipeline

# A socket's buffer takes this at once, so that a slow link is not mistaken for a silent node.
_REQUEST_BYTES = 64 * 1024


class Waiter(Protocol):
    send: Send
    deadline: float  # This ends the request's search for the leader.

    def begin_attempt(self) -> bool:
        """Returns whether the job is still to be sent."""

    def end_attempt(self, result: Result) -> None: ...


class _WaitingThread:
    result: Result

    def __init__(self, send: Send) -> None:
        self.send = send
        self.deadline = connection_deadline()
        self.unanswered = threading.Lock()  # It is much cheaper than an Event.
        self.unanswered.acquire()

    def begin_attempt(self) -> bool:
        return True

    def end_attempt(self, result: Result) -> None:
        # One error for many threads would collect all their tracebacks.
        self.result = copy.copy(result) if isinstance(result, JobsError) else result
        self.unanswered.release()


class SharedSends:
    """It is thread-safe, and serves one process."""

    def __init__(self, link: Link, setup: Setup, names: ProducerNames) -> None:
        self._link = link
        self._setup = setup
        self._pipeline = SendPipeline(link, setup, names)
        self._threads = DaemonThreads("quorumlog-send", self._drain)
        self._lock = threading.RLock()
        # One token for each connection in use. Unlike a count, a set stays right if a signal handler raises.
        self._turns: set[object] = set()
        self._is_thread_starting = False
        # The streams take turns. Each has at least one waiter, with its job's size.
        self._waiting: OrderedDict[str, OrderedDict[Waiter, int]] = OrderedDict()

    def attempt(self, send: Send) -> str:
        """Makes one attempt, and returns the job's ID."""
        try:
            result = self._pipeline.attempt([send])[send] if self._acquire(send) else self._wait(send)
        finally:
            self._turns.discard(send)
            self._start_thread()
        if isinstance(result, Exception):
            raise result
        return result

    def enqueue(self, waiter: Waiter) -> None:
        """Begins one attempt, and returns at once."""
        job = waiter.send.job
        size = job.size()
        with self._lock:
            if job.stream in self._waiting:
                self._waiting[job.stream][waiter] = size
            else:
                self._waiting[job.stream] = OrderedDict({waiter: size})
        self._start_thread()

    def _acquire(self, turn: object) -> bool:
        with self._lock:
            # Each stream with waiting sends has the first claim to one connection.
            if len(self._turns) + len(self._waiting) >= SEND_CONNECTIONS:
                return False
            self._turns.add(turn)
            return True

    def _wait(self, send: Send) -> Result:
        waiter = _WaitingThread(send)
        try:
            self.enqueue(waiter)
            if not waiter.unanswered.acquire(timeout=max(0, waiter.deadline - time.monotonic())):
                if self.withdraw(waiter):
                    return self._link.busy_error()
                waiter.unanswered.acquire()
        except BaseException:
            self.withdraw(waiter)
            raise
        return waiter.result

    def withdraw(self, waiter: Waiter) -> bool:
        """Returns False if a request has taken the job."""
        stream = waiter.send.job.stream
        with self._lock:
            if waiter not in self._waiting.get(stream, ()):
                return False
            if len(self._waiting[stream]) == 1:
                del self._waiting[stream]
            else:
                del self._waiting[stream][waiter]
            return True

    def _start_thread(self) -> None:
        """One thread starts at a time, and starts the next if it leaves jobs behind."""
        try:
            with self._lock:
                if not self._waiting or self._is_thread_starting or len(self._turns) >= SEND_CONNECTIONS:
                    return
                self._is_thread_starting = True
            self._threads.start_task()
        except RuntimeError as error:
            self._fail_waiters(JobsError(f"no thread is left for waiting sends: {error}", kind="unavailable"))
        except BaseException:
            self._is_thread_starting = False
            raise

    def _fail_waiters(self, error: JobsError) -> None:
        """Callers with a thread then try again in their own."""
        with self._lock:
            self._is_thread_starting = False
            waiters = [waiter for of_stream in self._waiting.values() for waiter in of_stream]
            self._waiting.clear()
        for waiter in waiters:
            waiter.end_attempt(error)

    def _drain(self) -> None:
        turn = object()
        self._is_thread_starting = False
        try:
            while waiters := self._take(turn):
                self._start_thread()
                self._attempt([waiter for waiter in waiters if waiter.begin_attempt()])
        finally:
            self._turns.discard(turn)

    def _take(self, turn: object) -> list[Waiter]:
        """Takes the sends of the next request, and holds a turn exactly if there are any."""
        with self._lock:
            self._turns.discard(turn)
            if not self._waiting or len(self._turns) >= SEND_CONNECTIONS:
                return []
            self._turns.add(turn)
            stream, waiters = self._waiting.popitem(last=False)
            most = self._setup.known_idmp_max_size(stream)
            taken: list[Waiter] = []
            size = 0
            while waiters and len(taken) < most:
                size += next(iter(waiters.values()))
                if taken and size > _REQUEST_BYTES:
                    break
                taken.append(waiters.popitem(last=False)[0])
            if waiters:
                self._waiting[stream] = waiters
            return taken

    def _attempt(self, waiters: list[Waiter]) -> None:
        sends = [waiter.send for waiter in waiters]
        deadline = min((waiter.deadline for waiter in waiters), default=0)
        try:
            results = with_deadline(deadline, partial(self._pipeline.attempt, sends))
        except Exception as error:
            results = dict.fromkeys(sends, error)
        for waiter in waiters:
            waiter.end_attempt(results[waiter.send])
