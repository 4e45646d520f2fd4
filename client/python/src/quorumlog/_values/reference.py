"""How a request names a job."""

import re
from typing import NamedTuple

MAX_KEY_BYTES = 1024
PLAIN_ID = re.compile(r"[0-9]{13}-[0-9]+")  # It starts with a time, unlike a key such as 2027-1.

_ID = re.compile(rb"(?s)([1-9][0-9]{0,17}):(.{1,%d})" % MAX_KEY_BYTES)


class Reference(NamedTuple):
    """It is key:KEY, the ID SERIAL:KEY, or a position such as dead:ID. Another client's key need not be UTF-8."""

    prefix: str
    name: bytes

    @staticmethod
    def parse(word: bytes) -> "Reference":
        prefix, _, name = word.partition(b":")
        return Reference(prefix.decode(), name)

    @staticmethod
    def of_key(key: object) -> "Reference":
        if not isinstance(key, str) or not 0 < len(key.encode()) <= MAX_KEY_BYTES:
            raise ValueError(f"a job's key must be text of 1 to {MAX_KEY_BYTES} bytes, not {key!r:.80}")
        return Reference("key", key.encode())

    @staticmethod
    def of_key_or_long_id(text: object) -> "Reference":
        """The ID of a job with a long key is too long to be a key itself."""
        if isinstance(text, str) and len(text.encode()) > MAX_KEY_BYTES:
            return Reference("key", text.encode()).as_id() or Reference.of_key(text)
        return Reference.of_key(text)

    @staticmethod
    def of_id(job_id: object) -> "Reference":
        """It is strict, because the cluster refuses a whole poll that has one invalid reference."""
        found = Reference("key", job_id.encode()).as_id() if isinstance(job_id, str) else None
        if found is None:
            remedy = "only submit returns such an ID, and queue.job takes a key"
            raise ValueError(f"a tracked job's ID has the form SERIAL:KEY, unlike {job_id!r:.80}; {remedy}")
        return found

    def as_id(self) -> "Reference | None":
        """Reads a key as a job's ID, if it has that form."""
        found = _ID.fullmatch(self.name) if self.is_key else None
        return Reference(found[1].decode(), found[2]) if found else None

    @property
    def is_key(self) -> bool:
        return self.prefix == "key"

    @property
    def is_id(self) -> bool:
        return self.prefix.isdecimal()

    @property
    def key(self) -> str | None:
        return self.name.decode(errors="replace") if self.is_key or self.is_id else None

    @property
    def id(self) -> str | None:
        """A plain job has its message's ID."""
        if self.is_key:
            return None
        return str(self) if self.is_id else self.name.decode()

    def __bytes__(self) -> bytes:
        return self.prefix.encode() + b":" + self.name

    def __str__(self) -> str:
        return bytes(self).decode(errors="replace")
