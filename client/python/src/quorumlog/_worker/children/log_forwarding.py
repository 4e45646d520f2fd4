"""Gives a child the parent's logging, which is often configured by code that an import does not run.

The filters and handlers that a child's import has set up like the parent's run in the child, where they see its context
variables. The parent runs the others, so a record passes each of them once.
"""

import logging
from collections import Counter
from collections.abc import Callable, Iterable
from contextlib import suppress
from itertools import takewhile
from typing import TypeVar

from .copies import Copy
from .main_module import name_in_parent
from .messages import LoggerState, LogRecord

T = TypeVar("T")

Send = Callable[[LogRecord], bool]


def _kind_of(value: object) -> str:
    return str(getattr(value, "__qualname__", type(value).__qualname__))


def _signature(part: object) -> str:
    """Recognizes a filter or a handler in another process."""
    if not isinstance(part, logging.Handler):
        return _kind_of(part)
    return repr([part.level, *map(_kind_of, [part, part.formatter, *part.filters])])


def _signatures(parts: Iterable[object]) -> list[str]:
    return [_signature(part) for part in parts]


def _without(parts: Iterable[T], signatures: list[str]) -> list[T]:
    """Each signature removes at most one part."""
    rest, unused = [], list(signatures)
    for part in parts:
        if (signature := _signature(part)) in unused:
            unused.remove(signature)
        else:
            rest.append(part)
    return rest


def _real_handlers(logger: logging.Logger) -> list[logging.Handler]:
    return [handler for handler in logger.handlers if not isinstance(handler, logging.NullHandler)]


# These run in the parent.


def logger_states() -> list[LoggerState]:
    named = [each for each in logging.root.manager.loggerDict.copy().values() if isinstance(each, logging.Logger)]
    return [_state_of(logger) for logger in (logging.root, *named)]


def _state_of(logger: logging.Logger) -> LoggerState:
    filters, handlers = _signatures(logger.filters), _signatures(_real_handlers(logger))
    return LoggerState(logger.name, logger.level, logger.propagate, logger.disabled, filters, handlers)


def emit(forwarded: LogRecord) -> None:
    """Passes a child's record to the filters and handlers that it has not passed in the child."""
    record = _load(forwarded)
    origin = logging.getLogger(record.name)
    filterer = logging.Filterer()
    filterer.filters = _without(origin.filters, forwarded.passed_filters)
    filtered: object = filterer.filter(record)
    if not filtered:
        return
    if isinstance(filtered, logging.LogRecord):
        record = filtered
    if forwarded.logger is None:
        origin.callHandlers(record)
        return
    for handler in _without(logging.getLogger(forwarded.logger).handlers, forwarded.passed_handlers):
        if record.levelno >= handler.level:
            handler.handle(record)


def _load(forwarded: LogRecord) -> logging.LogRecord:
    """The record has its template and its arguments, which filters often inspect, if they still give its message."""
    record = logging.makeLogRecord(forwarded.attributes.load())
    error = vars(record)["exc_info"]
    record.exc_info = (type(error), error, error.__traceback__) if isinstance(error, BaseException) else None
    message = record.msg
    with suppress(Exception):
        record.msg, record.args = forwarded.template.load()
        if record.getMessage() == message:
            return record
    record.msg, record.args = message, ()
    return record


# These run in the child.


def name_loggers_as_in_parent() -> None:
    """Makes `getLogger(__name__)` in the main module return the logger `__main__`."""
    get_logger = logging.root.manager.getLogger
    vars(logging.root.manager)["getLogger"] = lambda name: get_logger(name_in_parent(name))


def adopt(states: list[LoggerState], send: Send) -> None:
    for state in states:
        logger = logging.getLogger(state.name)
        logger.setLevel(state.level)
        logger.propagate, logger.disabled = state.propagates, state.is_disabled
        for handler in _without(_real_handlers(logger), state.handlers):
            logger.removeHandler(handler)
        shared = _signatures(_real_handlers(logger))
        if len(shared) < len(state.handlers):
            logger.addHandler(_Forwarder(send, state.name, shared))
        if Counter(state.filters) - Counter(_signatures(logger.filters)):
            logger.addFilter(_Forwarder(send, None, []).divert)


class _Forwarder(logging.Handler):
    def __init__(self, send: Send, logger: str | None, shared_handlers: list[str]) -> None:
        super().__init__()
        self._send = send
        self._logger = logger
        self._shared_handlers = shared_handlers

    def divert(self, record: logging.LogRecord) -> bool:
        """Keeps a record from the child's handlers, because it has yet to pass a filter of the parent's logger."""
        self.handle(record)
        return False

    def emit(self, record: logging.LogRecord) -> None:
        try:
            attributes = {**vars(record), "msg": record.getMessage(), "args": None}
            attributes["exc_info"] = record.exc_info[1] if record.exc_info else None
            template = Copy.of_plain_data((record.msg, record.args))
            filters = _signatures(takewhile(lambda each: each != self.divert, logging.getLogger(record.name).filters))
        except Exception:
            self.handleError(record)
            return
        forwarded = LogRecord(self._logger, Copy.of(attributes), template, filters, self._shared_handlers)
        if not self._send(forwarded) and logging.lastResort is not None:
            logging.lastResort.handle(record)
