"""Rebuilds a child's traceback in its parent, so that logs and error trackers show the handler's frames."""

from collections.abc import Iterator
from traceback import walk_tb
from types import FunctionType, TracebackType

Frame = tuple[str, str, str, int]  # The module, the file, the function and the line.


def frames_of(traceback: TracebackType | None) -> list[Frame]:
    return [
        (str(frame.f_globals.get("__name__")), frame.f_code.co_filename, frame.f_code.co_name, line or 0)
        for frame, line in walk_tb(traceback)
    ]


def _template() -> Iterator[None]:
    yield


def traceback_of(frames: list[Frame]) -> TracebackType | None:
    """Each frame is that of a generator which never starts, so it has no variables and no caller."""
    traceback = None
    for module, file, function, line in reversed(frames):
        code = _template.__code__.replace(co_filename=file, co_name=function, co_firstlineno=line)
        generator = FunctionType(code, {"__name__": module})()
        traceback = TracebackType(traceback, generator.gi_frame, -1, line)
    return traceback
