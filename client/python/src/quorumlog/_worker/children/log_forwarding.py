"""Gives a child the parent's logging, which is often configured by code that an import does not run."""

import logging
from collections.abc import Callable

from .copies import Copy
from .messages import LoggerState, LogRecord


def logger_states() -> list[LoggerState]:
    named = [each for each in logging.root.manager.loggerDict.copy().values() if isinstance(each, logging.Logger)]
    return [LoggerState(each.name, each.level, each.propagate, _has_handlers(each)) for each in (logging.root, *named)]


def _has_handlers(logger: logging.Logger) -> bool:
    return any(not isinstance(handler, logging.NullHandler) for handler in logger.handlers)


def adopt(states: list[LoggerState], send: Callable[[LogRecord], bool]) -> None:
    """A logger keeps the handlers that the child's imports have given it, so that no record appears twice."""
    for state in states:
        logger = logging.getLogger(state.name)
        logger.setLevel(state.level)
        logger.propagate = state.propagates
        if state.has_handlers and not _has_handlers(logger):
            logger.addHandler(_Forwarder(state.name, send))


class _Forwarder(logging.Handler):
    def __init__(self, logger: str, send: Callable[[LogRecord], bool]) -> None:
        super().__init__()
        self._logger = logger
        self._send = send

    def emit(self, record: logging.LogRecord) -> None:
        try:
            attributes = {**vars(record), "msg": record.getMessage(), "args": None}
            attributes["exc_info"] = record.exc_info[1] if record.exc_info else None
        except Exception:
            self.handleError(record)
            return
        if not self._send(LogRecord(self._logger, Copy.of(attributes))) and logging.lastResort is not None:
            logging.lastResort.handle(record)


def emit(forwarded: LogRecord) -> None:
    """Passes a child's record to the handlers of one of the parent's loggers."""
    record = logging.makeLogRecord(forwarded.attributes.load())
    error = vars(record)["exc_info"]
    record.exc_info = (type(error), error, error.__traceback__) if isinstance(error, BaseException) else None
    for handler in logging.getLogger(forwarded.logger).handlers:
        if record.levelno >= handler.level:
            handler.handle(record)
