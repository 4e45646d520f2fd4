"""Retries or cancels all jobs in one state."""

import itertools
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from .._values.errors import JobsError, checked
from .._values.reference import Reference
from .job_record import RETRIABLE, JobState, check_states
from .job_store import CHANGED, UNCERTAIN, JobStore, Verdict
from .remedies import REFUSALS

_SUPERSEDED = "superseded"


@dataclass(frozen=True)
class BulkResult:
    """`superseded` counts the dead jobs that are not their key's latest, and `uncertain` the lost replies."""

    changed: int = 0
    refused: int = 0
    superseded: int = 0
    uncertain: int = 0


class BulkActions:
    def __init__(self, store: JobStore, state: JobState) -> None:
        self._store = store
        self._states = [state]

    def cancel_all(self) -> BulkResult:
        check_states(self._states)
        return self._apply(lambda page: self._store.cancel(page, self._states))

    def retry_all(self) -> BulkResult:
        check_states(self._states, RETRIABLE)
        return self._apply(self._retry)

    def _retry(self, page: list[Reference]) -> list[Verdict]:
        chosen = self._without_superseded(page) if self._states == ["dead"] else page
        verdicts = self._store.retry(chosen, self._states) if chosen else []
        return verdicts + [_SUPERSEDED] * (len(page) - len(chosen))

    def _without_superseded(self, page: list[Reference]) -> list[Reference]:
        keys = [Reference("key", job.name) for job in page if job.is_id]
        if not keys:
            return page
        latest = {record.reference for record in self._store.get(keys, is_full=False)}
        return [job for job in page if job in latest or not job.is_id]

    def _apply(self, action: Callable[[list[Reference]], list[Verdict]]) -> BulkResult:
        counts: Counter[Verdict] = Counter()
        try:
            for page in self._pages():
                counts.update(action(page))
                for verdict in counts:
                    checked(verdict)
        except JobsError as error:
            raise JobsError(f"stopped after changing {counts[CHANGED]} jobs: {error}", kind=error.kind) from error
        refused = sum(counts[reason] for reason in REFUSALS)
        return BulkResult(counts[CHANGED], refused, counts[_SUPERSEDED], counts[UNCERTAIN])

    def _pages(self) -> Iterator[list[Reference]]:
        """It stops at the job that was newest at the start, because a requeued job may die again at once."""
        newest_first = self._store.pages(self._states, newest_first=True, size=1)
        newest = next(itertools.chain.from_iterable(newest_first), None)
        if newest is None:
            return
        for records in self._store.pages(self._states):
            page = [record.reference for record in records if record.order <= newest.order]
            if page:
                yield page
            if any(record.order >= newest.order for record in records):
                return
