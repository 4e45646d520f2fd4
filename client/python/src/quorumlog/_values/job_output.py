"""The result and the progress of one run, as the cluster is to store them."""

import json
from collections.abc import Callable
from typing import Any

from .log import log
from .payloads import to_json

_MAX_RESULT_BYTES = 64 * 1024
_MAX_PROGRESS_BYTES = 256


def encode_json(subject: str, value: object) -> bytes:
    try:
        text = json.dumps(to_json(value), allow_nan=False, ensure_ascii=False, separators=(",", ":"))
    except TypeError as error:
        raise TypeError(f"{subject} has no form in JSON; convert this {type(value).__name__} first") from error
    return text.encode(errors="backslashreplace")  # That is also JSON's escape for a lone surrogate.


def decode_progress(encoded: bytes | None) -> Any:
    """A handler in Java may have stored text that is not JSON."""
    if encoded is None:
        return None
    text = encoded.decode(errors="replace")
    try:
        return json.loads(text)
    except ValueError:
        return text


class JobOutput:
    def __init__(self, job: str) -> None:
        self.result: bytes | int | None = None  # A number is the size of a dropped result.
        self.progress: bytes | None = None
        self.on_first_progress: Callable[[], None] = lambda: None
        self._job = job
        self._has_warned_of_progress = False

    def set_result(self, encoded: bytes) -> None:
        self.result = encoded
        if len(encoded) > _MAX_RESULT_BYTES:
            self.result = len(encoded)
            log.warning("the result of %s is dropped, because it exceeds %d bytes", self._job, _MAX_RESULT_BYTES)

    def set_progress(self, encoded: bytes) -> None:
        if len(encoded) <= _MAX_PROGRESS_BYTES:
            is_first = self.progress is None
            self.progress = encoded
            if is_first:
                self.on_first_progress()
        elif not self._has_warned_of_progress:
            self._has_warned_of_progress = True
            log.warning("the progress of %s is skipped, because it exceeds %d bytes", self._job, _MAX_PROGRESS_BYTES)
