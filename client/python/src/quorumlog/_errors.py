"""Gives the errors the module name under which they are stored.

Pickles, and the results of Celery and Django, name an error's module. Other releases read those, so the name must stay
`quorumlog._errors` wherever an error is defined.
"""

from ._tracked.job_handle import JobNotDone, WaitTimeout, _WithStatus
from ._values.errors import (
    Canceled,
    JobRefused,
    JobsError,
    Postpone,
    Reject,
    Retry,
    SendError,
    UnsafeRepeatError,
    _Delayed,
    _restore,
)

__all__ = [
    "Canceled",
    "JobNotDone",
    "JobRefused",
    "JobsError",
    "Postpone",
    "Reject",
    "Retry",
    "SendError",
    "UnsafeRepeatError",
    "WaitTimeout",
    "_Delayed",
    "_WithStatus",
    "_restore",
]

for _name in __all__:
    globals()[_name].__module__ = __name__
