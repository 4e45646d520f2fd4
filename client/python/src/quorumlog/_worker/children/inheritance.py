"""Decides whether a template may fork, and gives each fork its own copy of what the import has left."""

import gc
import os
import random
import signal
import sys
import tempfile
import threading
import time
import warnings
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from ..._connection.connection import _close_inherited_sockets
from . import django_setup
from .open_files import OpenFile, Unforkable, open_files

_THREAD_CHECKS = 20  # Linux still lists a thread for a moment after it has been joined.
_THREAD_PAUSE = 0.025


class Inheritance:
    def __init__(self, own_descriptor: int) -> None:
        self._own_descriptor = own_descriptor
        self._temporary_paths: list[str] = []
        self._files: list[OpenFile] = []

    @contextmanager
    def watching_import(self) -> Iterator[None]:
        """Notes the temporary files and the new directories, which are meant for one process.

        The parent's own import has created any lasting directory. An audit hook would slow down every handler, because
        it can't be removed.
        """
        audit, mkdir = sys.audit, os.mkdir

        def note_temporary_file(event: str, /, *arguments: Any) -> None:
            if event == "tempfile.mkstemp":
                self._temporary_paths.append(arguments[0])
            audit(event, *arguments)

        def note_directory(path: Any, *arguments: Any, **options: Any) -> None:
            mkdir(path, *arguments, **options)
            self._temporary_paths.append(path)

        sys.audit, os.mkdir = note_temporary_file, note_directory
        try:
            yield
        finally:
            sys.audit, os.mkdir = audit, mkdir

    def prepare(self) -> None:
        """Closes the connections that reopen by themselves. It raises Unforkable if anything else is in the way."""
        _refuse_python_threads()
        django_setup.close_connections()
        _close_inherited_sockets()
        gc.unfreeze()  # The search for objects would miss those that the application has frozen.
        gc.collect()
        for path in filter(os.path.exists, self._temporary_paths):
            raise Unforkable(f"the temporary path {path}")
        _refuse_subprocesses()
        _refuse_shared_memory()
        _refuse_random_generators()
        _run_fork_hooks()
        _refuse_native_threads()
        self._files = open_files(self._own_descriptor)

    def separate(self) -> None:
        """This runs in each fork. The module `random` reseeds itself."""
        for file in self._files:
            file.reopen()
        if numpy_random := sys.modules.get("numpy.random"):
            numpy_random.seed()


def _refuse_python_threads() -> None:
    gevent, eventlet = sys.modules.get("gevent.monkey"), sys.modules.get("eventlet.patcher")
    if (gevent and gevent.is_anything_patched()) or (eventlet and eventlet.already_patched):
        raise Unforkable(f"the patches of {'gevent' if gevent else 'eventlet'}")
    for thread in threading.enumerate():
        if thread is not threading.main_thread():
            raise Unforkable(f"the thread {thread.name!r}")


def _refuse_native_threads() -> None:
    for _ in range(_THREAD_CHECKS):
        if len(os.listdir("/proc/self/task")) == 1:
            return
        time.sleep(_THREAD_PAUSE)
    raise Unforkable("a thread of a C library or of a fork hook")


def _refuse_subprocesses() -> None:
    if signal.getsignal(signal.SIGCHLD) == signal.SIG_IGN:  # Linux would discard the forks' exit statuses.
        raise Unforkable("SIGCHLD ignored")
    with suppress(ChildProcessError):
        os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
        raise Unforkable("a subprocess")


def _refuse_shared_memory() -> None:
    """The locks and the values of `multiprocessing` are such memory."""
    for line in Path("/proc/self/maps").read_text(errors="replace").splitlines():
        _, permissions, *_, name = line.split(maxsplit=5)
        if "w" in permissions and "s" in permissions:
            raise Unforkable(f"the shared memory {name}")


def _refuse_random_generators() -> None:
    """Each fork would draw the same numbers, and reseeding would break a generator whose seed is deliberate."""
    kinds: list[type] = [random.Random]
    reseeded = [vars(random)["_inst"], getattr(vars(tempfile)["_name_sequence"], "_rng", None)]
    if numpy_random := sys.modules.get("numpy.random"):
        kinds.append(numpy_random.BitGenerator)
        reseeded.append(numpy_random.mtrand._rand._bit_generator)
    generators = tuple(kinds)
    for value in gc.get_objects():
        kind = type(value)  # Unlike isinstance, this runs no code of a lazy object.
        if issubclass(kind, generators) and not issubclass(kind, random.SystemRandom) and value not in reseeded:
            raise Unforkable(f"a random generator of the class {kind.__module__}.{kind.__qualname__}")


def _run_fork_hooks() -> None:
    """Some libraries end their threads before a fork, as NumPy's OpenBLAS does, and a hook may also start one."""
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        pid = os.fork()
    if pid == 0:
        os._exit(0)
    os.kill(pid, signal.SIGKILL)
    with suppress(ChildProcessError):  # The application's handler for SIGCHLD may have been faster.
        os.waitpid(pid, 0)
