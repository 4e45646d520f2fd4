"""What the cluster or the test client knows of a job."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Literal

from .._death import split_dead_letter
from .._values.fields import KEY, TYPE, as_map, split_serial
from .._values.job import utc
from .._values.reference import Reference

JobState = Literal["scheduled", "ready", "running", "retrying", "dead", "done", "canceled", "unknown"]

UNFINISHED: tuple[JobState, ...] = ("scheduled", "ready", "running", "retrying")
EXISTING: tuple[JobState, ...] = (*UNFINISHED, "dead", "done", "canceled")
CANCELABLE: tuple[JobState, ...] = ("scheduled", "ready", "retrying")  # Other states must be asked for.
RETRIABLE: tuple[JobState, ...] = ("scheduled", "retrying", "dead")

DEAD_REASON = "dead-letter-reason"
_FIELD_PREFIX = "field:"


def check_states(states: Sequence[JobState], allowed: Sequence[JobState] = EXISTING) -> None:
    for state in states:
        if state not in allowed:
            raise ValueError(f"each state must be one of {allowed}, not {state!r}")


@dataclass
class JobRecord:
    reference: Reference  # A tracked job's ID, a plain job's position, or else what was asked for.
    state: JobState | Literal["untracked"]
    order: tuple[int, ...] = ()  # Its message's ID, by which the jobs of one state are listed.
    attempts: int = 0
    progress: bytes | None = None
    error: str | None = None
    submitted_at: datetime | None = None
    next_run: datetime | None = None
    ended_at: datetime | None = None

    # These come from its message, which a poll does not read.
    is_full: bool = True
    stored: dict[str, bytes] = field(default_factory=dict)
    has_dropped_fields: bool = False
    result: bytes | int | None = None  # A number is the size of a dropped result.

    # Only a full record has these.
    started_at: datetime | None = None
    worker: str | None = None
    max_attempts: int | None = None
    last_progress: bytes | None = None


def parse_record(reply: Sequence[Any], asked: Reference | None = None) -> JobRecord:
    values = as_map(reply)
    state = values["state"].decode()
    if "position" not in values:
        assert asked is not None, "a listed job has a position"
        return JobRecord(asked, state)
    position = Reference.parse(values["position"])
    record = JobRecord(
        position,
        state,
        order=tuple(map(int, position.name.split(b"-"))),
        attempts=values.get("attempts", 0),
        progress=values.get("progress"),
        error=optional_text(values.get("error")),
        submitted_at=optional_time(values.get("submitted")),
        next_run=optional_time(values.get("next-run")),
        ended_at=optional_time(values.get("ended")),
        is_full="message" in values,
        started_at=optional_time(values.get("started")),
        worker=optional_text(values.get("worker")),
        max_attempts=values.get("max-attempts"),
        last_progress=values.get("last-progress"),
    )
    if record.is_full:
        _read_message(record, values["message"][1])
    if "serial" in values:
        key = asked.name if asked and asked.key else record.stored[KEY]
        record.reference = Reference(values["serial"].decode(), key)
    return record


def _read_message(record: JobRecord, words: Sequence[bytes]) -> None:
    _, message = split_serial(words)
    if record.state in ("done", "canceled"):
        _read_outcome(record, message)
    elif record.state == "dead":
        death, _, record.stored = split_dead_letter(message)
        record.error = death.reason
        record.attempts = death.attempts
    else:
        record.stored = message


def _read_outcome(record: JobRecord, outcome: dict[str, bytes]) -> None:
    record.attempts = int(outcome["job-attempts"])
    record.result = int(outcome["job-result-dropped"]) if "job-result-dropped" in outcome else outcome.get("job-result")
    if "job-started" in outcome:
        record.started_at = utc(int(outcome["job-started"]))
    record.worker = optional_text(outcome.get("job-worker")) or record.worker
    record.has_dropped_fields = "job-fields-dropped" in outcome
    for name, value in outcome.items():
        if name in (KEY, TYPE) or name.startswith(_FIELD_PREFIX):
            record.stored[name.removeprefix(_FIELD_PREFIX)] = value


def optional_text(value: bytes | None) -> str | None:
    return None if value is None else value.decode(errors="replace")


def optional_time(unix_ms: int | None) -> datetime | None:
    return None if unix_ms is None else utc(unix_ms)
