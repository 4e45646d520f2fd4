"""Reads and changes the jobs of a queue with the XJOB commands."""

from collections.abc import Iterator, Sequence
from functools import partial
from typing import Any

from .._connection.link import Link, checked
from .._setup.setup import Setup, unless
from .._values.errors import JobsError, has_code
from .._values.fields import Command, Word, scheduled_stream
from .._values.job_output import decode_progress
from .._values.reference import Reference
from .history import FailedAttempt, History
from .job_record import CANCELABLE, JobRecord, JobState, parse_record
from .job_store import CHANGED, MAX_RECORDS, UNCERTAIN, JobStore, Verdict
from .remedies import REFUSALS, explained, with_remedy

_FIRST_AND_LAST_CURSOR = b"0"


class ClusterStore(JobStore):
    def __init__(self, queue: str, group: str | None, link: Link, setup: Setup) -> None:
        super().__init__(queue)
        self._link = link
        self._setup = setup
        self._history = History(queue, group, link, setup)

    def get(self, references: Sequence[Reference], *, is_full: bool, retries: bool = True) -> list[JobRecord]:
        options = ["FULL"] if is_full else []
        attempt = partial(self._read, "XJOBGET", *options, *map(bytes, references))
        replies = self._link.retry(attempt) if retries else attempt()
        return [parse_record(reply, asked) for reply, asked in zip(replies, references, strict=True)]

    def pages(
        self, states: Sequence[JobState], newest_first: bool = False, size: int = MAX_RECORDS
    ) -> Iterator[list[JobRecord]]:
        options = ["REV"] if newest_first else []
        cursor = _FIRST_AND_LAST_CURSOR
        while True:
            cursor, replies = self._link.retry(partial(self._read, "XJOBLIST", cursor, size, *options, *states))
            yield [parse_record(reply) for reply in replies]
            if cursor == _FIRST_AND_LAST_CURSOR:
                return

    def failures(self, job: Reference | str) -> list[FailedAttempt]:
        return self._history.failures(job)

    def last_progress(self, job_id: Reference) -> object:
        """A copy of a tracked job's message may run in a queue that is not tracked, where it has no progress."""
        records = unless("missing", lambda: self.get([job_id], is_full=True))
        return decode_progress(records[0].last_progress) if records else None

    def scheduled_position(self, key: Reference) -> Reference | None:
        rows = self._link.ask("XINFO", "SCHEDULED", scheduled_stream(self.queue), "KEY", key.name)
        return Reference("scheduled", rows[0][0]) if rows else None

    def _read(self, command: str, *arguments: Word) -> Any:
        self._setup.declare_if_lazy(self.queue)
        with explained(self.queue, "read"):
            return self._link.call(command, self.queue, *arguments)

    def cancel(self, references: Sequence[Reference], states: Sequence[JobState]) -> list[Verdict]:
        commands: list[Command] = [["XJOBCANCEL", self.queue, bytes(each), *states] for each in references]
        return self._apply(_Changes(commands, may_repeat=True), _right_to_cancel(references, states))

    def cancel_with_earlier(self, reference: Reference, states: Sequence[JobState]) -> Verdict:
        """By key, it is not repeated after a lost reply, because the repeat could reach a later job."""
        command: Command = ["XJOBCANCEL", self.queue, bytes(reference), "EARLIER", *states]
        cancellation = _CancellationWithEarlier([command], may_repeat=reference.is_id)
        return self._apply(cancellation, _right_to_cancel([reference], states))[0]

    def retry(self, references: Sequence[Reference], states: Sequence[JobState]) -> list[Verdict]:
        """It is not repeated after a lost reply, because the job may have run and died again."""
        commands: list[Command] = [["XJOBRETRY", self.queue, bytes(each), *states] for each in references]
        return self._apply(_Changes(commands, may_repeat=False), "manage")

    def run_now(self, rule: Reference) -> Verdict:
        return self._apply(_Changes([["XJOBRETRY", self.queue, bytes(rule), "NOW"]], may_repeat=False), "manage")[0]

    def _apply(self, changes: "_Changes", right: str) -> list[Verdict]:
        def attempt() -> None:
            self._setup.declare_if_lazy(self.queue)
            changes.attempt(self._link)

        try:
            self._link.retry(attempt)
        except JobsError as error:
            changes.verdicts |= dict.fromkeys(changes.undecided(), with_remedy(error, self.queue, right))
        return [changes.verdicts[index] for index in sorted(changes.verdicts)]


def _right_to_cancel(references: Sequence[Reference], states: Sequence[JobState]) -> str:
    is_for_producers = all(each.is_id or each.is_key for each in references) and set(states) <= set(CANCELABLE)
    return "add" if is_for_producers else "manage"


class _Changes:
    """One pipeline of commands, through all its attempts."""

    def __init__(self, commands: Sequence[Command], may_repeat: bool) -> None:
        self.verdicts: dict[int, Verdict] = {}
        self._commands = commands
        self._may_repeat = may_repeat
        self._unanswered: set[int] = set()

    def undecided(self) -> list[int]:
        return [index for index in range(len(self._commands)) if index not in self.verdicts]

    def attempt(self, link: Link) -> None:
        indexes = self.undecided()
        replies = dict(zip(indexes, link.pipeline([self._commands[index] for index in indexes]), strict=True))
        for index, reply in replies.items():
            self._on_reply(index, reply)
        for index in self.undecided():
            checked(replies[index])

    def _on_reply(self, index: int, reply: Any) -> None:
        match reply:
            case [1, _]:
                self.verdicts[index] = CHANGED
            case [0, reason] if index in self._unanswered and self._may_follow_change(reason.decode()):
                self.verdicts[index] = UNCERTAIN
            case [0, reason]:
                self.verdicts[index] = reason.decode()
            case _ if has_code(reply, "UNCERTAIN"):
                self._unanswered.add(index)
                if not self._may_repeat:
                    self.verdicts[index] = UNCERTAIN

    def _may_follow_change(self, reason: str) -> bool:
        """Returns whether a repeat can get this answer although the first transmission has changed something."""
        return reason in ("canceled", "unknown")


class _CancellationWithEarlier(_Changes):
    """The reply has only the latest job's state, which does not show whether an earlier job was canceled."""

    def _may_follow_change(self, reason: str) -> bool:
        return reason not in REFUSALS
