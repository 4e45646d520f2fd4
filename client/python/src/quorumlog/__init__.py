"""Sends and runs the jobs of quorumlog queues.

    with Jobs() as jobs:
        mail = jobs.declare("mail")
        mail.send({"to": "ada"})
        jobs.worker(mail, concurrency=8).run(lambda job: deliver(job.text("to")))

A job is added once, and runs at least once, so a handler must be safe to repeat. A duration is a timedelta or a number
of seconds. The library logs to the logger "quorumlog".
"""

from ._counts import JobCounts
from ._errors import Canceled, ErrorKind, JobsError, Postpone, Reject, Retry, SendError
from ._fields import as_json
from ._job import Job, JobResult, ScheduledJob
from ._job_type import JobType
from ._jobs import Jobs
from ._middleware import Middleware, OutgoingJob
from ._producer.outbox import Outbox
from ._queues.queue import Queue
from ._router import JobRouter
from ._worker.worker import Worker

__all__ = [
    "Canceled",
    "ErrorKind",
    "Job",
    "JobCounts",
    "JobResult",
    "JobRouter",
    "JobType",
    "Jobs",
    "JobsError",
    "Middleware",
    "Outbox",
    "OutgoingJob",
    "Postpone",
    "Queue",
    "Reject",
    "Retry",
    "ScheduledJob",
    "SendError",
    "Worker",
    "as_json",
]
