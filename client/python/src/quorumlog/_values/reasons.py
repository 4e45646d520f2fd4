"""Turns what a handler has raised into the reason that an operator sees."""

from contextlib import suppress
from itertools import islice

from .credentials import mask_credentials
from .errors import Reject, Retry

MAX_BYTES = 1024  # The server keeps no more.
MAX_DETAIL_BYTES = 800
_WRAPPER_CHARS = 200
_MAX_CAUSES = 20  # The causes can form a cycle.
_CAUSED_BY = "; caused by "
CUT_MARK = "..."


def cut(text: str, max_bytes: int = MAX_BYTES) -> str:
    """It counts bytes, including those of the mark, so that the server never cuts that off."""
    encoded = text[: max_bytes + 1].encode(errors="replace")
    if len(encoded) <= max_bytes:
        return text
    return encoded[: max_bytes - len(CUT_MARK)].decode(errors="ignore") + CUT_MARK


def describe(error: BaseException) -> str:
    chosen = _message(error) if isinstance(error, (Reject, Retry)) else ""
    if chosen:
        return chosen
    text, cause = _summary(error), _summary(_root_cause(error))
    is_too_long = len(text) > _WRAPPER_CHARS and len((text + _CAUSED_BY + cause).encode(errors="replace")) > MAX_BYTES
    wrapper = text[:_WRAPPER_CHARS] + CUT_MARK if is_too_long else text
    return cut(text if text == cause or cause in wrapper else wrapper + _CAUSED_BY + cause)


def with_details(reason: str, details: str | None) -> str:
    """The details start in the second line, so that no error message can pose as them."""
    if details is None:
        return cut(reason)
    return cut(reason, MAX_BYTES - MAX_DETAIL_BYTES - 1).replace("\n", " ") + "\n" + details


def is_caused_by(error: BaseException, cause: BaseException | None) -> bool:
    """Whether the error is the given cause, wraps it, or was raised while that was handled."""
    found = [error]
    for each in islice(found, _MAX_CAUSES):  # The loop also visits the causes that it adds.
        members = getattr(each, "exceptions", ()) if hasattr(each, "subgroup") else ()
        found.extend(link for link in (each.__cause__, each.__context__, *members) if link is not None)
    return any(each is cause for each in found)


def _root_cause(error: BaseException) -> BaseException:
    with suppress(Exception):
        for _ in range(_MAX_CAUSES):
            # An ExceptionGroup's first member counts as its cause.
            cause = next(iter(getattr(error, "exceptions", ())), None) if error.__cause__ is None else error.__cause__
            if not isinstance(cause, BaseException):
                break
            error = cause
    return error


def _summary(error: BaseException) -> str:
    message = _message(error)
    return f"{type(error).__name__}: {message}" if message else type(error).__name__


def _message(error: BaseException) -> str:
    try:
        return cut(mask_credentials(str(error)))
    except Exception:
        return ""
