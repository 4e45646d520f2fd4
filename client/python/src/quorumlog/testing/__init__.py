"""Lets an application test the code that sends jobs, without a cluster.

jobs = FakeJobs()
sign_up(jobs, "ada")
assert jobs.recorded("mail")[0].job.text("to") == "ada"
jobs.drain("mail", send_mail)
"""

from ._fake_jobs import FakeJobs
from ._fake_worker import RecordedAttempt
from ._recording import RecordedJob

__all__ = ["FakeJobs", "RecordedAttempt", "RecordedJob"]
