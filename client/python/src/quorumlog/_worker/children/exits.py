"""Ends a child without the interpreter's usual exit."""

import os
import sys
import traceback
from contextlib import suppress
from typing import NoReturn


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
