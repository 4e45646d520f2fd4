"""Sends XQUEUE, with which the cluster declares or opens a queue, and reports its reply."""

from collections.abc import Iterator, Sequence
from typing import Any, Literal, NamedTuple

from .._connection.link import Link
from .._values.errors import JobsError, reason_of
from .._values.fields import Command, as_map
from .._values.log import log
from .options import UPDATABLE, setting_text

_ARGUMENT_NAMES = {
    "redeliver": "timeout",
    "maxdeliver": "attempts",
    "keeplast": "keep_dead",
    "maxpending": "max_in_flight",
    "orderby": "order_by",
}


class QueueCommand(NamedTuple):
    mode: Literal["OPEN", "DECLARE", "UPDATE"]
    queue: str
    group: str | None
    options: tuple[tuple[str, str | int], ...] = ()

    def words(self) -> Command:
        group = [] if self.group is None else ["GROUP", self.group]
        options = [word for name, value in self.options for word in (name.upper(), value)]
        return ["XQUEUE", self.mode, self.queue, *group, *options]


def missing(stream: str, queue: str) -> JobsError:
    return JobsError(
        f"the stream {stream!r} does not exist; declare the queue, or run: queue create {queue} --scheduled",
        kind="missing",
    )


def send(link: Link, command: QueueCommand) -> dict[str, Any]:
    """It may change the queue only as the single command of a transaction."""
    try:
        (reply,) = link.transaction([command.words()])
    except JobsError as error:
        raise _explained(command.queue, error) from error
    return _reported(command.queue, reply)


def send_all(link: Link, commands: Sequence[QueueCommand]) -> Iterator[dict[str, Any]]:
    """Takes one round trip, and another for each queue that changes. A queue must occur only once."""
    for command, reply in zip(commands, link.call_all([each.words() for each in commands]), strict=True):
        if not isinstance(reply, JobsError):
            yield _reported(command.queue, reply)
        elif reason_of(reply).startswith("XQUEUE would change"):
            yield send(link, command)
        else:
            raise _explained(command.queue, reply) from reply


def _explained(queue: str, error: JobsError) -> JobsError:
    reason = reason_of(error)
    if reason == "no such key":
        return missing(queue, queue)
    return JobsError(reason, kind=error.kind)


def _reported(queue: str, words: Any) -> dict[str, Any]:
    reply = as_map(words)
    for row in reply["differences"]:
        _log_difference(queue, *map(setting_text, row))
    return reply


def _log_difference(queue: str, verdict: str, option: str, stored: str, declared: str) -> None:
    if verdict == "kept":
        remedy = "queue create, or with the option update" if option in UPDATABLE else "queue create"
        message = "the queue %r keeps %s=%s, although it is declared with %s; change it with %s"
        log.warning(message, queue, option, stored, declared, remedy)
    elif option == "tracked":
        log.info("the queue %r now tracks jobs", queue)
    else:
        new, old = _shown(option, declared), _shown(option, stored)
        log.info("the queue %r now has %s=%s instead of %s", queue, _ARGUMENT_NAMES.get(option, option), new, old)


def _shown(option: str, value: str) -> str:
    return f"{value} ms" if option in ("redeliver", "backoff") and value != "off" else value
