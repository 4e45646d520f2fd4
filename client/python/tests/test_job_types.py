from __future__ import annotations

import unittest
from dataclasses import dataclass, field
from datetime import date, datetime, timezone
from decimal import Decimal
from enum import Enum
from pathlib import PurePath
from typing import Annotated, Any, Literal, NewType, TypedDict
from uuid import UUID
from zoneinfo import ZoneInfo

from scripted_link import FIELDS, ScriptedTest

from quorumlog import Job, JobRouter, JobType

UserId = NewType("UserId", int)


class Plan(Enum):
    FREE = "free"


class Address(TypedDict):
    since: date


@dataclass
class Welcome:
    account: str
    inviter: Welcome | None = None


@dataclass
class Special(Welcome):
    gift: str = "tea"


@dataclass(eq=False)
class Uncomparable:
    tags: list[str] = field(default_factory=list)


WELCOME = JobType("welcome", Welcome, fields=lambda welcome: {"account": welcome.account})


class JobTypeTest(unittest.TestCase):
    def test_job_has_ordinary_fields(self) -> None:
        expected = {"job-type": "welcome", "data": '{"account": "ada", "inviter": null}', "account": "ada"}
        self.assertEqual(expected, WELCOME.job(Welcome("ada")))

    def test_payloads_make_the_round_trip(self) -> None:
        cases: list[tuple[Any, object]] = [
            (Welcome, Welcome("é", Welcome("bob"))),
            (Address, {"since": date(2030, 1, 2)}),
            (dict[UUID, list[Decimal]], {UUID(int=1): [Decimal("1.10")]}),
            (dict[UserId, frozenset[Plan]], {7: frozenset([Plan.FREE])}),
            (tuple[Literal["a"], float, None], ("a", 1, None)),
            (tuple[Annotated[int, "cents"], ...], (1, 2)),
            (dict, {"a": [1, None]}),
        ]
        for hint, payload in cases:
            with self.subTest(hint):
                job_type = JobType[object]("any", hint)
                self.assertEqual(payload, job_type.payload(Job.of(job_type.job(payload))))

    def test_payload_need_not_equal_its_copy(self) -> None:
        self.assertEqual('{"tags": []}', JobType("any", Uncomparable).job(Uncomparable())["data"])
        repeated_hour = datetime(2030, 10, 27, 2, 30, tzinfo=ZoneInfo("Europe/Berlin"))
        self.assertEqual('"2030-10-27T02:30:00+02:00"', JobType("any", datetime).job(repeated_hour)["data"])

    def test_what_would_arrive_changed_is_refused(self) -> None:
        cases: list[tuple[Any, object, str]] = [
            (Welcome, Welcome("ada", Special("bob")), "payload.inviter is a Special"),
            (dict[str, Any], {"on": date(2030, 1, 2)}, "payload.on is a date"),
            (list[int], [1, "2"], r"payload\[1\] must be int, not str"),
            (Address, {}, "payload.since is missing"),
            (float, float("nan"), "JSON"),
            (bytes, b"a", "no form for bytes"),
        ]
        for hint, payload, message in cases:
            with self.subTest(hint), self.assertRaisesRegex(ValueError, f"job type 'any'.*{message}"):
                JobType("any", hint).job(payload)

    def test_payloads_of_other_versions_and_languages_are_read(self) -> None:
        self.assertEqual(Welcome("ada"), WELCOME.payload(Job.of({"data": '{"account": "ada", "new": 1}'})))
        instant = JobType("any", datetime).payload(Job.of({"data": '"2030-01-02T03:04:05.123456789Z"'}))
        self.assertEqual(datetime(2030, 1, 2, 3, 4, 5, 123456, timezone.utc), instant)

    def test_job_of_another_type_is_refused(self) -> None:
        job = Job.of(JobType("farewell", Welcome).job(Welcome("ada")))
        self.assertRaisesRegex(ValueError, "'farewell', not 'welcome'", WELCOME.payload, job)

    def test_own_functions_convert_other_classes(self) -> None:
        job_type = JobType("path", PurePath, encode=str, decode=PurePath)
        self.assertEqual(PurePath("a"), job_type.payload(Job.of(job_type.job(PurePath("a")))))

    def test_extra_field_may_not_replace_the_payload(self) -> None:
        job_type = JobType("any", int, fields=lambda number: {"data": number})
        self.assertRaisesRegex(ValueError, "may not replace", job_type.job, 1)


class RouterTest(ScriptedTest):
    def test_type_chooses_the_handler(self) -> None:
        router = JobRouter().otherwise(lambda job: f"other {job.type}")

        @router.on(WELCOME)
        def welcome(payload: Welcome, job: Job) -> str:
            return payload.account

        self.assertEqual("ada", router(Job.of(WELCOME.job(Welcome("ada")))))
        self.assertEqual("other new", router(Job.of({"job-type": "new"})))
        self.assertEqual("other None", router(Job.of(FIELDS)))
        self.assertRaisesRegex(ValueError, "already has", router.on, WELCOME, welcome)

    def test_type_checker_refuses_another_payload(self) -> None:
        """Strict mypy fails if one of these comments ignores nothing."""

        def count(payload: int, job: Job) -> None:
            pass

        JobRouter().on(WELCOME)(count)  # type: ignore[arg-type]
        JobRouter().on(WELCOME, count)  # type: ignore[arg-type]
        with self.assertRaises(ValueError):
            WELCOME.job(1)  # type: ignore[arg-type]

    def test_generator_is_refused(self) -> None:
        self.assertRaisesRegex(TypeError, "generator", JobRouter().on, WELCOME, lambda payload, job: (yield))

    def report_for(self, *fields: str) -> str:
        self.link.once("XREADGROUP .*BLOCK", [["mail", [["1-0", list(fields)]]]])
        with self.worker().start(JobRouter().on(WELCOME, lambda payload, job: None)):
            return self.link.wait_for("XACK|XNACK")

    def test_unknown_type_fails_only_the_attempt(self) -> None:
        self.assertRegex(self.report_for("job-type", "new"), " FAIL REASON .*no handler for the job type 'new'")

    def test_wrong_payload_fails_only_the_attempt(self) -> None:
        self.assertRegex(self.report_for("job-type", "welcome", "data", "{}"), " FAIL REASON .*account is missing")
