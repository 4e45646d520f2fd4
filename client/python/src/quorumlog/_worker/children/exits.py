"""Ends a child without the interpreter's usual exit."""

import atexit
import gc
import os
import sys
import threading
import traceback
import weakref
from collections.abc import Callable
from contextlib import suppress
from typing import Any, NoReturn


def flush_output() -> None:
    for stream in (sys.stdout, sys.stderr):
        with suppress(Exception):
            stream.flush()


def exit_at_once(error: BaseException | None) -> NoReturn:
    if isinstance(error, SystemExit) and isinstance(error.code, int | None):
        os._exit(error.code or 0)
    if error is not None:
        with suppress(Exception):
            traceback.print_exception(error)
    os._exit(0 if error is None else 1)


class QuickExit:
    """Does for a fork what the usual exit does, except freeing the application's objects.

    Freeing them would copy most of the template's memory, and cost several times as much as the fork.
    """

    def __init__(self) -> None:
        """This runs in the template. From then on, garbage collections leave the import's objects alone."""
        self._flush_c_files = _c_flusher()
        self._imported = _finalizable_objects()
        gc.freeze()

    def run(self) -> NoReturn:
        for step in (vars(threading)["_shutdown"], atexit._run_exitfuncs):
            with suppress(BaseException):
                step()
        # The built-in files stay open, because another object, such as an archive, may still write to one.
        objects: list[Any] = [reference() for reference in (*_finalizable_objects(), *self._imported)]
        files = [each for each in objects if type(each).__module__ == "_io"]
        _flush(files)
        for each in objects:
            if type(each).__module__ not in ("_io", "builtins"):  # A daemon thread may still use a generator.
                with suppress(Exception):
                    each.__del__()
        _flush(files)
        self._flush_c_files()
        os._exit(0)


def _flush(files: list[Any]) -> None:
    for file in files:
        with suppress(Exception):
            if file.writable():  # A daemon thread that waits for input holds the lock of its file.
                file.flush()


def _finalizable_objects() -> list[weakref.ref[Any]]:
    """It skips frozen objects. Its references are weak, so that they delay no finalizer."""
    objects = gc.get_objects()
    kinds = {id(type(value)): type(value) for value in objects}  # A metaclass may make its classes unhashable.
    finalizable = {key for key, kind in kinds.items() if any("__del__" in vars(base) for base in kind.__mro__)}
    found = []
    for value in objects:
        if id(type(value)) in finalizable:
            with suppress(TypeError):
                found.append(weakref.ref(value))
    return found


def _c_flusher() -> Callable[[], object]:
    """Returns a function that writes what C code has buffered."""
    try:
        import ctypes
    except ImportError:
        return lambda: None
    flush = ctypes.CDLL(None).fflush
    return lambda: flush(None)
