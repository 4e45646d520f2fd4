"""The prefix and the timeouts."""

import threading
import time
from unittest.mock import patch

from application import NO_LEADER, CeleryTest
from kombu.exceptions import OperationalError
from scripted_link import until

from quorumlog.celery._options import warn_once


class SettingsTest(CeleryTest):
    def test_queue_can_be_updated(self) -> None:
        self.options.update(queues={"celery": {"attempts": 7, "keep_dead": 100, "update": True}})
        self.note.delay("a")
        self.assertRegex(self.link.wait_for("MULTI"), "UPDATE celery MAXDELIVER 7 KEEPLAST 100")

    def test_every_stream_has_the_prefix(self) -> None:
        self.options.update(prefix="shop:", queues={"celery": {"attempts": 7}})
        self.start_worker()
        self.note.delay("a")
        self.note.apply_async(["b"], countdown=60)
        until(lambda: self.runs)
        self.ask("ping")
        self.stop_worker()
        control = [f"quorumlog-control:shop:{name}" for name in ("celery.pidbox", "reply.celery.pidbox", "celeryev")]
        self.assertCountEqual(
            ["shop:celery", "shop:celery:scheduled", "shop:celery:bindings", *control], self.link.streams
        )
        self.assertEqual([], self.link.requests(r".*(XINFO|XQUEUE) \w+ celery"))
        self.assertTrue(self.link.requests("MULTI XQUEUE DECLARE shop:celery MAXDELIVER 7"))

    def test_the_prefixes_of_other_brokers_are_refused_even_beside_a_prefix(self) -> None:
        for name in ("global_keyprefix", "queue_name_prefix"):
            for options in ({name: "staging"}, {name: "staging", "prefix": "shop:"}):
                with self.subTest(options), self.assertRaisesRegex(ValueError, f'"{name}".* its own "prefix"'):
                    self.app.connection(transport_options=options).connect()
        self.assertEqual([], self.link.requests(""))

    def test_settings_that_would_be_ignored_are_refused_before_any_request(self) -> None:
        for name, value, remedy in [
            ("broker_use_ssl", True, "rediss://"),
            ("broker_use_ssl", {"ssl_ca_certs": "ca.crt"}, "tls_ca"),
            ("broker_vhost", "staging", '"prefix"'),
            ("broker_user", "ada", "broker URL"),
            ("broker_password", "hunter2", "broker URL"),
            ("broker_port", 6501, "broker URL"),
        ]:
            with self.subTest(name), self.assertRaisesRegex(ValueError, f"{name}.*{remedy}"):
                self.app.conf[name] = value
                self.app.connection().connect()
            self.app.conf[name] = None
        self.assertEqual([], self.link.requests(""))

    def test_a_warning_is_not_repeated_while_another_thread_logs_it(self) -> None:
        def warn_meanwhile(*arguments: object) -> None:
            if warning.call_count == 1:
                other = threading.Thread(target=warn_once, args=["a right is missing"])
                other.start()
                other.join()

        with patch("quorumlog.celery._options.log.warning", side_effect=warn_meanwhile) as warning:
            warn_once("a right is missing")
        warning.assert_called_once()

    def test_a_prefix_must_be_text(self) -> None:
        self.options["prefix"] = 3
        self.assertRaisesRegex(ValueError, "must be text", self.note.delay, "a")

    def test_ensure_connection_fails_until_the_cluster_is_back(self) -> None:
        self.link.always("LEVEL", NO_LEADER)
        with self.app.connection() as connection:
            self.assertRaisesRegex(OperationalError, "NOLEADER", connection.ensure_connection, max_retries=0)
            connection.ensure_connection(lambda *_: self.link.recover(), max_retries=1, interval_start=0)

    def assert_delay_takes_the_timeout(self) -> None:
        pauses: list[int] = []
        with (
            patch("quorumlog._connection.link.back_off", pauses.append),
            patch("quorumlog._connection.link.time", monotonic=lambda: len(pauses)),
        ):
            self.link.always("LEVEL|XINFO|XADD|MULTI XQUEUE", NO_LEADER)
            self.assertRaisesRegex(OperationalError, "NOLEADER", self.note.delay, "a")
        self.assertEqual(30, len(pauses))

    def test_the_first_delay_and_later_ones_take_the_timeout_once(self) -> None:
        del self.options["timeout"]
        self.assert_delay_takes_the_timeout()
        self.link.recover()
        self.note.delay("a")
        self.assert_delay_takes_the_timeout()

    def test_drain_events_keeps_its_timeout(self) -> None:
        with self.app.connection() as connection:
            start = time.monotonic()
            self.assertRaises(TimeoutError, connection.drain_events, timeout=0.25)
            self.assertGreaterEqual(time.monotonic() - start, 0.25)
