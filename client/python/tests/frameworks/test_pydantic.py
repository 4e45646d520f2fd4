import unittest
from datetime import datetime, timezone
from uuid import UUID, uuid4

from pydantic import BaseModel, ConfigDict, Field, SecretStr
from typing_extensions import NotRequired, TypedDict

from quorumlog import Job, JobType


class Order(BaseModel):
    model_config = ConfigDict(strict=True, extra="forbid")

    id: UUID = Field(default_factory=uuid4)
    placed_at: datetime = Field(alias="placedAt")


class Batch(TypedDict):
    orders: list[Order]
    note: "NotRequired[str]"


class Login(BaseModel):
    password: SecretStr


class PydanticTest(unittest.TestCase):
    def test_strict_model_with_an_alias_makes_the_round_trip(self) -> None:
        """Also celery#9363: a model with a UUID failed its validation in the next task."""
        job_type = JobType("batch", Batch)
        batch = Batch(orders=[Order(placedAt=datetime.now(timezone.utc))])
        self.assertEqual(batch, job_type.payload(Job.of(job_type.job(batch))))

    def test_secret_that_would_arrive_masked_is_refused(self) -> None:
        with self.assertRaisesRegex(ValueError, "payload.password is a SecretStr"):
            JobType("login", Login).job(Login(password=SecretStr("secret")))
