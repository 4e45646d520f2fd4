"""Gives a job a name and a typed payload."""

import json
from collections.abc import Callable
from typing import Any, Generic, TypeVar

from .fields import TYPE, UNSET, Fields, Value, as_json
from .job import Job
from .payloads import from_json, require_same, to_json
from .unset_fields import find_unset, restore_unset

T = TypeVar("T")


class JobType(Generic[T]):
    """A kind of job. Its name is stored in the field `job-type`, and its payload as JSON in the field `data`.

    A payload is a dataclass, a TypedDict, a pydantic 2 model or a JSON value. It may contain those, collections, enums,
    dates, times, UUIDs and decimals. For anything else, `encode` and `decode` convert it to a JSON value and back.
    `fields` computes further fields, such as the one for a queue's `order_by`.

    Without `encode`, a pydantic model's unset fields stay unset. The field `job-unset` lists them. It
    can repeat a dictionary's keys and a set's members, so middleware that encrypts `data` should cover it too.
    """

    def __init__(
        self,
        name: str,
        payload_type: type[T],
        *,
        fields: Callable[[T], Fields] = lambda payload: {},
        encode: Callable[[T], object] | None = None,
        decode: Callable[[Any], T] | None = None,
    ) -> None:
        if not isinstance(name, str) or not name:
            raise ValueError(f"the name of a job type must be text that is not empty, not {name!r}")
        if (encode is None) != (decode is None):
            raise ValueError(f"the job type {name!r} needs both encode and decode, or neither")
        self.name = name
        self._fields = fields
        self._keeps_unset = encode is None
        self._encode = encode or self._encode_checked
        self._decode: Callable[[Any], T] = decode or (lambda value: from_json(payload_type, value))

    def job(self, payload: T) -> dict[str, Value]:
        """Returns the fields to send. It raises a ValueError if the handler would not get the same payload."""
        try:
            own: dict[str, Value] = {TYPE: self.name, **as_json(self._encode(payload))}
        except (TypeError, ValueError) as error:
            raise ValueError(f"could not encode the payload of {self}: {error}") from error
        unset = find_unset(payload) if self._keeps_unset else ()
        if unset:
            own[UNSET] = json.dumps(unset, separators=(",", ":"))
        extra = self._fields(payload)
        for name in own:
            if name in extra:
                raise ValueError(f"{self} may not replace the field {name!r}; choose another name")
        return {**own, **extra}

    def payload(self, job: Job) -> T:
        """Returns a job's payload, and raises a ValueError if that does not fit this type."""
        try:
            return self._decode_job(job)
        except ValueError:
            job._is_unhandled = True
            raise

    def _decode_job(self, job: Job) -> T:
        if job.type not in (None, self.name):
            raise ValueError(f"{job} has the type {job.type!r}, not {self.name!r}")
        if "data" not in job.fields:
            raise ValueError(f"could not decode the payload of {self}: the field 'data' is missing")
        try:
            payload = self._decode(job.json())
            if self._keeps_unset and UNSET in job.fields:
                restore_unset(payload, json.loads(job.fields[UNSET]))
            return payload
        except Exception as error:
            raise ValueError(f"could not decode the payload of {self}: {error}") from error

    def _encode_checked(self, payload: T) -> object:
        value = to_json(payload)
        text = json.dumps(value, allow_nan=False)
        require_same(payload, self._decode(json.loads(text)))
        return value

    def __repr__(self) -> str:
        return f"the job type {self.name!r}"
