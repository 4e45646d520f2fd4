"""What a handle needs of its job's queue."""

from typing import Protocol

from .._producer.producer import Producer
from .job_poller import JobPoller
from .job_store import JobStore


class TrackedQueue(Protocol):
    name: str
    _job_store: JobStore
    _poller: JobPoller
    _producer: Producer
