"""What one call of an outbox inserts."""

from datetime import datetime
from typing import NamedTuple


class Row(NamedTuple):
    """The names are those of the SQL function's request, and the order is that of the INSERT's parameters."""

    queue: str
    fields: str | None
    run_at: datetime | None
    delay_ms: int | None
    job_key: str | None
    cancel: bool
