"""The follow-up jobs of one run, within the limits of the largest transaction that a node accepts."""

from .errors import JobsError
from .fields import Command, NewJob

_MAX_JOBS = 19_999  # The acknowledgment is the transaction's 20,000th command.
_MAX_BYTES = 10 << 20


class FollowUps:
    def __init__(self) -> None:
        self.jobs: list[NewJob] = []
        self.size = 0

    def add(self, job: NewJob) -> None:
        total = self.size + encoded_size(job.command())
        if len(self.jobs) >= _MAX_JOBS or total > _MAX_BYTES:
            limit = "a job's follow-ups and its acknowledgment are limited to 20,000 commands and 10 MiB"
            raise JobsError(f"{limit}; let a follow-up job add the rest")
        self.jobs.append(job)
        self.size = total


def encoded_size(command: Command) -> int:
    size = len(f"*{len(command)}\r\n")
    for word in command:
        length = len(word if isinstance(word, bytes) else str(word).encode())
        size += len(f"${length}\r\n\r\n") + length
    return size
