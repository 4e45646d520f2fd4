"""Makes one attempt for several sends to one stream, in one request."""

import math
import os
from collections.abc import Sequence
from typing import Any

from .._connection.link import Link
from .._setup.queue_command import missing
from .._setup.setup import Setup
from .._values.errors import JobsError, UnsafeRepeatError, has_code
from .._values.fields import Command, NewJob
from .producer_names import Name, ProducerNames, last_safe_repeat

FORKED = "the process has forked, and only the parent continues this send"

# A job's ID, or why the attempt has failed.
Result = str | Exception


class Send:
    """One call that adds one job, through all its attempts."""

    def __init__(self, job: NewJob, deduplication_id: str | None) -> None:
        # Text that is no Unicode must fail here, and not in a request with other jobs.
        "".join([*job.fields, job.time or "", job.key or "", deduplication_id or ""]).encode()
        self.job = job
        self.uncertain = 0
        self.safe_until = math.inf
        self._deduplication_id = deduplication_id
        self._unanswered: Command | None = None

    def command(self, name: Name) -> Command:
        if self._unanswered:
            return self._unanswered
        if self._deduplication_id:
            # As a producer of its own, a deduplication ID is not displaced by other jobs.
            return self.job.command("IDMP", f"once:{self._deduplication_id}", 1)
        return name.command(self.job)

    def on_lost_reply(self, command: Command, safe_until: float) -> None:
        """Only that very command may be repeated, and only while the stream remembers its ID."""
        self.uncertain = 1
        self.safe_until = min(self.safe_until, safe_until)
        self._unanswered = command


class SendPipeline:
    """It is thread-safe, and serves one process."""

    def __init__(self, link: Link, setup: Setup, names: ProducerNames) -> None:
        self._link = link
        self._setup = setup
        self._names = names
        self._pid = os.getpid()

    def attempt(self, sends: Sequence[Send]) -> dict[Send, Result]:
        results: dict[Send, Result] = {}
        while sends:
            not_after = min(send.safe_until for send in sends)
            try:
                return results | self._exchange(sends, not_after)
            except UnsafeRepeatError as error:
                results |= {send: error for send in sends if send.safe_until == not_after}
                sends = [send for send in sends if send not in results]
            except JobsError as error:
                return results | dict.fromkeys(sends, error)
        return results

    def _exchange(self, sends: Sequence[Send], not_after: float) -> dict[Send, Result]:
        first = sends[0].job
        config = self._setup.checked(first.queue, first.stream != first.queue)
        self._refuse_in_child(sends)
        name = self._names.take()
        most = config["idmp-maxsize"]  # The name falls short only if the setting has just been lowered.
        commands = [send.command(name if i < most else Name()) for i, send in enumerate(sends)]
        safe_until = last_safe_repeat(config)
        try:
            replies = self._link.pipeline(commands, not_after)
        except JobsError:
            self._names.put(name)
            raise
        results = {}
        has_lost_reply = False
        for send, command, reply in zip(sends, commands, replies, strict=True):
            results[send] = _result(send.job, reply)
            if has_code(reply, "UNCERTAIN"):
                has_lost_reply = True
                send.on_lost_reply(command, safe_until)
        if not has_lost_reply:
            self._names.put(name)
        return results

    def _refuse_in_child(self, sends: Sequence[Send]) -> None:
        """Unlike threads, gevent's greenlets continue in a forked child."""
        if self._pid != os.getpid():
            for send in sends:
                send.uncertain = 1
            raise JobsError(FORKED)


def _result(job: NewJob, reply: Any) -> Result:
    if reply is None:
        return missing(job.stream, job.queue)
    return reply if isinstance(reply, JobsError) else job.id_from(reply)
