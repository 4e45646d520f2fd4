"""What a worker needs of a queue from which it takes jobs."""

from typing import Protocol

from .._connection.link import Link
from .._producer.producer import Producer
from .._setup.setup import Setup
from .._values.middleware import Chain


class SourceQueue(Protocol):
    name: str
    _group: str | None
    _link: Link
    _setup: Setup
    _producer: Producer
    _chain: Chain
