import json
import unittest
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any
from uuid import UUID, uuid4

from pydantic import BaseModel, ConfigDict, Field, RootModel, SecretStr
from typing_extensions import NotRequired, TypedDict

from quorumlog import Job, JobRouter, JobType
from quorumlog.testing import FakeJobs


class Order(BaseModel):
    model_config = ConfigDict(strict=True, extra="forbid")

    id: UUID = Field(default_factory=uuid4)
    placed_at: datetime = Field(alias="placedAt")


class Batch(TypedDict):
    orders: list[Order]
    note: "NotRequired[str]"


class Login(BaseModel):
    password: SecretStr


class Change(BaseModel, frozen=True):
    name: str | None = None
    email: str | None = Field(default=None, alias="eMail")


class Changes(BaseModel):
    default: Change = Change(name="default")
    listed: list[Change | None] = []
    by_id: dict[int, tuple[Change, ...]] = {}
    wrapped: RootModel[list[Change]] | None = None


@dataclass
class Envelope:
    changes: dict[str, frozenset[Change]]


CHANGE = JobType("change", Change)
RENAMED = Change(name="ada")
CLEARED = Change(eMail=None)


def received(payload: object) -> Any:
    job_type = JobType("any", type(payload))
    return job_type.payload(Job.of(job_type.job(payload)))


class PydanticTest(unittest.TestCase):
    def test_strict_model_with_an_alias_makes_the_round_trip(self) -> None:
        """Also celery#9363: a model with a UUID failed its validation in the next task."""
        job_type = JobType("batch", Batch)
        batch = Batch(orders=[Order(placedAt=datetime.now(timezone.utc))])
        self.assertEqual(batch, job_type.payload(Job.of(job_type.job(batch))))

    def test_secret_that_would_arrive_masked_is_refused(self) -> None:
        with self.assertRaisesRegex(ValueError, "payload.password is a SecretStr"):
            JobType("login", Login).job(Login(password=SecretStr("secret")))


class UnsetFieldsTest(unittest.TestCase):
    def test_handler_can_tell_an_unset_field_from_a_cleared_one(self) -> None:
        jobs = FakeJobs()
        jobs.queue("users").send_all([CHANGE.job(RENAMED), CHANGE.job(CLEARED)])
        seen: list[Change] = []
        jobs.drain("users", JobRouter().on(CHANGE, lambda change, job: seen.append(change)))
        self.assertEqual([{"name": "ada"}, {"email": None}], [each.model_dump(exclude_unset=True) for each in seen])

    def test_data_has_the_defaults_and_only_unset_fields_add_a_field(self) -> None:
        fields = {"job-type": "change", "data": '{"name": "ada", "eMail": null}'}
        self.assertEqual(fields, CHANGE.job(Change(name="ada", eMail=None)))
        self.assertEqual({**fields, "job-unset": '["email"]'}, CHANGE.job(RENAMED))
        self.assertEqual({"name", "email"}, CHANGE.payload(Job.of(fields)).model_fields_set)

    def test_nested_models_keep_their_own(self) -> None:
        wrapped = RootModel[list[Change]]([CLEARED])
        sent = Changes(listed=[RENAMED, None, CLEARED, RENAMED], by_id={7: (CLEARED, Change())}, wrapped=wrapped)
        self.assertEqual(sent.model_dump(exclude_unset=True), received(sent).model_dump(exclude_unset=True))
        self.assertEqual({"name"}, received(sent).default.model_fields_set)

    def test_models_in_a_dataclass_and_a_set_keep_their_own(self) -> None:
        changes = received(Envelope({"all": frozenset([RENAMED, CLEARED])})).changes["all"]
        self.assertEqual({"ada": {"name"}, None: {"email"}}, {each.name: each.model_fields_set for each in changes})

    def test_keys_are_not_repeated_if_all_members_lack_the_same_fields(self) -> None:
        job_type = JobType("changes", dict[UUID, Change])
        one, many = (job_type.job({uuid4(): RENAMED for _ in range(count)}) for count in (1, 3))
        self.assertEqual(one["job-unset"], many["job-unset"])
        self.assertEqual([{"name"}] * 3, [each.model_fields_set for each in job_type.payload(Job.of(many)).values()])

    def test_value_of_a_default_factory_arrives_as_sent(self) -> None:
        sent = Order(placedAt=datetime.now(timezone.utc))
        self.assertEqual((sent.id, {"placed_at"}), (received(sent).id, received(sent).model_fields_set))

    def test_fields_of_a_newer_sender_are_ignored(self) -> None:
        unset = json.dumps(["email", "phone", [["address"], ["zip"]]])
        self.assertEqual({"name"}, CHANGE.payload(Job.of({**CHANGE.job(RENAMED), "job-unset": unset})).model_fields_set)

    def test_own_conversion_adds_no_field(self) -> None:
        job_type = JobType("change", Change, encode=Change.model_dump, decode=Change.model_validate)
        self.assertNotIn("job-unset", job_type.job(RENAMED))
