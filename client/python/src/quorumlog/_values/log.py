"""The library's only logger. Applications configure it by its name.

Keys, types and error messages come from users, so no text in a record may forge a line or control a terminal.
A formatter or an error tracker that reads a record's `exc_info` gets the original error, unless that has a URL to mask.
"""

import logging
import re
from contextlib import suppress
from traceback import TracebackException

from .credentials import mask_credentials

# Control characters, the separators of lines and paragraphs, and the controls of bidirectional text.
_CONTROLS = re.compile(r"[\x00-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]")
_SHORT_ESCAPES = {"\n": r"\n", "\r": r"\r", "\t": r"\t"}


def escape(text: str) -> str:
    return _CONTROLS.sub(lambda found: _SHORT_ESCAPES.get(found[0]) or rf"\u{ord(found[0]):04x}", text)


def _escape_record(record: logging.LogRecord) -> bool:
    """A record that needs no escape stays as it is, so that the application's own formatting applies."""
    with suppress(Exception):  # The log's handlers report a record that can't be formatted.
        message = record.getMessage()
        if _CONTROLS.search(message):
            record.msg, record.args = escape(message), ()
        if record.exc_info and record.exc_info[1] is not None:
            _escape_traceback(record, record.exc_info[1])
    return True


def _escape_traceback(record: logging.LogRecord, error: BaseException) -> None:
    """A record loses an error that has credentials, because many formatters prefer the error to the prepared text."""
    top = TracebackException.from_exception(error, lookup_lines=False)
    parts = _with_causes(top)
    messages = "".join(line for part in parts for line in part.format_exception_only())
    if mask_credentials(messages) != messages:
        record.exc_info = None
    changes = [_escape_message(part) for part in parts]
    record.exc_text = "".join(top.format()).removesuffix("\n") if any(changes) else None


def _with_causes(top: TracebackException) -> list[TracebackException]:
    found = [top]
    for each in found:  # The loop also visits the causes that it adds. TracebackException has removed any cycle.
        members = getattr(each, "exceptions", None) or ()
        found.extend(link for link in (each.__cause__, each.__context__, *members) if link is not None)
    return found


def _escape_message(part: TracebackException) -> bool:
    """Returns whether it has changed anything. Further lines, such as an error's notes, are indented."""
    usual = list(part.format_exception_only())
    escaped = ["\n  ".join(escape(mask_credentials(line.removesuffix("\n"))) for line in usual) + "\n"]
    vars(part)["format_exception_only"] = lambda **options: escaped
    return escaped != usual


log = logging.getLogger("quorumlog")
log.addFilter(_escape_record)
