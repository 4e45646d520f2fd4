"""Limits the calls in flight, each of which needs a connection."""

import threading


class ConnectionLimit:
    """Calls get their turn in the order of their arrival. With a semaphore, busy threads could starve the others.

    A call is any unique object. It must be released whether or not it has got its turn, so an exception from a signal
    handler cannot leak a turn.
    """

    def __init__(self, most: float) -> None:
        self._most = most
        self._lock = threading.RLock()
        self._running: set[object] = set()
        self._waiting: dict[object, threading.Event] = {}

    def acquire(self, call: object, timeout: float) -> bool:
        with self._lock:
            if len(self._running) < self._most:
                self._running.add(call)
                return True
            turn = threading.Event()
            self._waiting[call] = turn
        return turn.wait(timeout)

    def release(self, call: object) -> None:
        with self._lock:
            self._running.discard(call)
            self._waiting.pop(call, None)
            if self._waiting and len(self._running) < self._most:
                first = next(iter(self._waiting))
                self._running.add(first)
                self._waiting.pop(first).set()
