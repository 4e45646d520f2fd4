import os
import unittest
from datetime import datetime
from typing import Any
from unittest.mock import patch

from quorumlog import Canceled, Job, Jobs, as_json
from quorumlog._connection.settings import Settings


class JobTest(unittest.TestCase):
    def test_values_are_converted(self) -> None:
        job = Job.of({"text": "é", "raw": b"\xff", "number": 2, "flag": True})
        self.assertEqual({"text": b"\xc3\xa9", "raw": b"\xff", "number": b"2", "flag": b"true"}, job.fields)
        self.assertEqual({"to": ["é", None]}, Job.of(as_json({"to": ["é", None]})).json())

    def test_other_values_and_reserved_fields_are_refused(self) -> None:
        cases: list[Any] = [{"a": None}, {"a": [1]}, {"job-at": "0"}, {"job-key": "k"}]
        for fields in cases:
            with self.subTest(fields), self.assertRaises((TypeError, ValueError)):
                Job.of(fields)

    def test_canceled_job_does_not_sleep(self) -> None:
        job = Job.of({"a": 1})
        job.sleep()
        job.canceled.set()
        self.assertRaises(Canceled, job.sleep, 60)

    def test_time_without_a_zone_is_refused(self) -> None:
        with Jobs("127.0.0.1:1") as jobs:
            self.assertRaises(ValueError, jobs.queue("mail").send_at, datetime(2030, 1, 1), {"a": 1})


@patch.dict(os.environ, {"QUORUMLOG_SERVERS": "redis://a:1/0, redis://b, [::1]:2"}, clear=True)
class SettingsTest(unittest.TestCase):
    def test_servers_are_read_as_by_the_cli(self) -> None:
        self.assertEqual([("a", 1), ("b", 6379), ("::1", 2)], Settings(None).servers)
        self.assertIsNone(Settings(None).tls)
        self.assertIsNotNone(Settings("rediss://a").tls)

    def test_wrong_servers_are_refused_without_showing_a_password(self) -> None:
        for servers in ("a", "a:65536", "redis://a/1", "redis://u:secret@a", "redis://a,rediss://b"):
            with self.subTest(servers), self.assertRaisesRegex(ValueError, "^(?!.*secret)"):
                Settings(servers)
