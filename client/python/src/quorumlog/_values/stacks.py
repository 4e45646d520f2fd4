"""Turns what a handler has raised into the stack of its failure record.

A stack has only class names and frames. Messages and source lines may quote data, and would keep equal failures from
sharing one stored text.
"""

from collections import deque
from itertools import islice
from traceback import walk_tb

from .log import escape
from .reasons import cut

MAX_BYTES = 8192  # The server keeps no more.
_MAX_LINE_BYTES = 512
_MAX_ERRORS = 8
_MAX_SEARCHED = 1000
_MAX_FRAMES = MAX_BYTES // len('  File "", line 1, in f')  # No more can fit.
_CUT_MARK = "\t..."


def stack_of(error: BaseException) -> str:
    """It never raises, because the failure must be reported in any case."""
    try:
        errors = _with_causes(error)
        headings = [_line(label + _class_name(each)) for label, each in errors]
        return _joined(headings, [_frames(each) for _, each in errors])
    except Exception:
        return _line(type(error).__name__)


def _with_causes(error: BaseException) -> list[tuple[str, BaseException]]:
    """Returns the errors with their labels. Of too many, the first stay, and the root cause of the first branch."""
    found: dict[int, tuple[str, BaseException]] = {}
    root = None
    unvisited = [("", error)]
    while unvisited and len(found) < _MAX_SEARCHED:
        label, each = unvisited.pop()
        if id(each) not in found:
            found[id(each)] = (label, each)
            links = [link for link in _links(each) if id(link[1]) not in found]
            unvisited += reversed(links)
            if root is None and not links:
                root = len(found) - 1
    errors = list(found.values())
    if root is not None and root >= _MAX_ERRORS:
        return [*errors[: _MAX_ERRORS - 1], errors[root]]
    return errors[:_MAX_ERRORS]


def _links(error: BaseException) -> list[tuple[str, BaseException]]:
    """Returns what a traceback would show with the error: a group's members, and its cause or its context."""
    members = getattr(error, "exceptions", ()) if hasattr(error, "subgroup") else ()
    links = [("Caused by: ", each) for each in islice(members, _MAX_ERRORS) if isinstance(each, BaseException)]
    if error.__cause__ is not None:
        links.append(("Caused by: ", error.__cause__))
    elif error.__context__ is not None and not error.__suppress_context__:
        links.append(("While handling: ", error.__context__))
    return links


def _class_name(error: BaseException) -> str:
    kind = type(error)
    return kind.__qualname__ if kind.__module__ == "builtins" else f"{kind.__module__}.{kind.__qualname__}"


def _frames(error: BaseException) -> deque[str]:
    """The innermost frame comes first."""
    innermost = deque(walk_tb(error.__traceback__), _MAX_FRAMES)
    return deque(
        _line(f'  File "{frame.f_code.co_filename}", line {number}, in {frame.f_code.co_name}')
        for frame, number in reversed(innermost)
    )


def _line(text: str) -> str:
    """A file's name can have any character, including those that are no Unicode."""
    return cut(escape(text).encode(errors="replace").decode(), _MAX_LINE_BYTES)


def _size(line: str) -> int:
    return len(line.encode()) + 1


def _joined(headings: list[str], frames: list[deque[str]]) -> str:
    """The errors get their frames in turns, so that a deep one leaves room for the innermost frames of its causes."""
    parts = [[heading] for heading in headings]
    room = MAX_BYTES - sum(_size(heading) + _size(_CUT_MARK) for heading in headings)
    while room >= 0 and any(frames):
        for lines, rest in zip(parts, frames, strict=True):
            if rest and (room := room - _size(rest[0])) >= 0:
                lines.append(rest.popleft())
    for lines, rest in zip(parts, frames, strict=True):
        if rest:
            lines.append(_CUT_MARK)
    return "\n".join(line for lines in parts for line in lines)
