"""Sends and runs the jobs of quorumlog queues.

    with Jobs() as jobs:
        mail = jobs.declare("mail")
        mail.send({"to": "ada"})
        jobs.worker(mail, concurrency=8).run(lambda job: deliver(job.text("to")))

A job is added once, and runs at least once, so a handler must be safe to repeat. A duration is a timedelta or a number
of seconds. The library logs to the logger "quorumlog".
"""

from ._client.jobs import Jobs
from ._client.outbox import Outbox
from ._client.queue import Queue
from ._client.workers import WorkerInfo
from ._counts import JobCounts
from ._death import Death
from ._errors import Canceled, JobNotDone, JobRefused, JobsError, Postpone, Reject, Retry, SendError, WaitTimeout
from ._retry_policy import RetryPolicy
from ._tracked.bulk_actions import BulkResult
from ._tracked.history import FailedAttempt
from ._tracked.job_handle import JobHandle, JobStatus
from ._tracked.job_record import JobState
from ._tracked.submission import Submission
from ._values.cancellation import CancelReason
from ._values.errors import ErrorKind
from ._values.fields import as_json
from ._values.job import DeadJob, Job, JobResult, ScheduledJob
from ._values.job_type import JobType
from ._values.middleware import Middleware, OutgoingJob
from ._worker.router import JobRouter
from ._worker.worker import Worker

__all__ = [
    "BulkResult",
    "CancelReason",
    "Canceled",
    "DeadJob",
    "Death",
    "ErrorKind",
    "FailedAttempt",
    "Job",
    "JobCounts",
    "JobHandle",
    "JobNotDone",
    "JobRefused",
    "JobResult",
    "JobRouter",
    "JobState",
    "JobStatus",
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
    "RetryPolicy",
    "ScheduledJob",
    "SendError",
    "Submission",
    "WaitTimeout",
    "Worker",
    "WorkerInfo",
    "as_json",
]
