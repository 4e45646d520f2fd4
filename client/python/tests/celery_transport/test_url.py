"""One URL selects the broker, and nothing prints its password."""

import os
from typing import Any
from unittest.mock import patch
from urllib.parse import quote

from application import CeleryTest
from scripted_link import until

SCHEME = "quorumlog.celery.Transport+redis"


class UrlTest(CeleryTest):
    def setUp(self) -> None:
        super().setUp()
        self.options.clear()
        self.app.conf.broker_transport = None
        self.tls = patch("quorumlog._connection.settings.Tls").start()

    def link_of(self, url: str) -> Any:
        return self.app.connection(url).clone().transport.link

    def shown(self, url: str) -> Any:
        return self.app.connection(url).as_uri()

    def test_the_url_has_the_servers_the_login_and_tls(self) -> None:
        password = "/?#[];%@:+ é&"
        url = (
            f"{SCHEME}s://ada:{quote(password, safe='')}@[::1]:1/0?servers=b:2,[::1]:3&tls_ca=/a+b&tls_cert=c&tls_key=d"
        )
        for each in (url, url + "\n", self.app.connection(url).as_uri(include_password=True)):
            settings = self.link_of(each)._settings
            self.assertEqual([("::1", 1), ("b", 2), ("::1", 3)], settings.servers)
            self.assertEqual(("ada", password), (settings.user, settings.password))
            self.tls.assert_called_with("/a+b", "c", "d")
        self.assertEqual(2.5, self.link_of(f"{SCHEME}://a:1?timeout=2.5")._timeout)
        self.assertIsNotNone(self.link_of(f"{SCHEME}s://a:1")._settings.tls)
        self.assertIsNone(self.link_of(f"{SCHEME}://a:1")._settings.tls)
        self.assertEqual([], self.warnings())

    def test_reading_and_writing_can_have_their_own_prefixes(self) -> None:
        self.app.conf.broker_read_url = f"{SCHEME}://a:1?prefix=old:"
        self.app.conf.broker_write_url = f"{SCHEME}://a:1?prefix=new:"
        self.note.delay("new")
        with self.app.connection_for_read() as connection:
            self.note.apply_async(["old"], connection=connection)
        self.start_worker()
        until(lambda: self.runs == ["old"])
        self.assertEqual(1, len(self.link.undelivered["new:celery"]))

    def test_options_and_variables_complete_the_url(self) -> None:
        self.options.update(prefix="shop:", user=None)
        with patch.dict(os.environ, QUORUMLOG_SERVERS="b:2", QUORUMLOG_PASSWORD="hunter2"):
            self.assertEqual(f"{SCHEME}://ada:**@a:1?prefix=shop:", self.shown(f"{SCHEME}://ada@a:1?prefix=shop:"))
            self.assertEqual(f"{SCHEME}://:**@b:2?prefix=shop:", self.shown(f"{SCHEME}://"))

    def test_a_purge_is_refused_if_an_option_contradicts_its_url(self) -> None:
        url = f"{SCHEME}://ada:hunter2@127.0.0.1:2?prefix=staging:"
        for name, value in {"servers": "127.0.0.1:1", "prefix": "", "user": "bob", "password": "hunter3"}.items():
            self.options.clear()
            self.options[name] = value
            # This is how celery -b passes its URL.
            with self.subTest(name), patch.dict(os.environ, CELERY_BROKER_URL=url):
                with self.assertRaisesRegex(ValueError, f'both set "{name}"') as raised:
                    self.app.control.purge(self.app.connection_for_write())
                self.assertNotIn("hunter", str(raised.exception))
        self.assertEqual([], self.link.requests(""))

    def test_a_url_without_a_host_completes_the_option_servers(self) -> None:
        self.options["servers"] = "b:2"
        self.assertEqual(f"{SCHEME}://b:2?prefix=shop:", self.shown(f"{SCHEME}://?prefix=shop:"))

    def test_a_database_is_refused_even_beside_a_prefix(self) -> None:
        for url in (f"{SCHEME}://a:1/3", f"{SCHEME}://a:1/3?prefix=shop:"):
            self.assertRaisesRegex(ValueError, 'database number 3 .* its own "prefix"', self.link_of, url)

    def test_beside_broker_transport_the_url_of_another_broker_is_refused(self) -> None:
        self.options["servers"] = "a:1,b:2"
        self.app.conf.broker_transport = "quorumlog.celery:Transport"
        self.assertEqual(f"{SCHEME}://a:1?servers=b:2", self.app.connection().as_uri())
        self.app.conf.broker_url = "memory://"
        self.assertRaisesRegex(ValueError, "remove broker_transport", self.note.delay, "a")
        for url in ("rediss://ada:hunter2@old/3", "amqp://old", "memory://a;memory://b", "old"):
            with self.subTest(url), self.assertRaisesRegex(ValueError, "remove broker_transport") as raised:
                self.note.apply_async(["a"], connection=self.app.connection(url))
            self.assertNotIn("hunter2", str(raised.exception))
        self.assertEqual([], self.link.requests(""))

    def test_nothing_prints_the_password(self) -> None:
        url = f"{SCHEME}://ada:hunter2%2F@hunter2@a:1?servers=b:2"
        self.app.conf.update(broker_url=url, broker_read_url=url, broker_write_url=[url], api_token="hunter2")
        self.start_worker()
        replies = [str(self.ask(command)) for command in ("conf", "stats", "report")]
        for text in (self.app.connection().as_uri(), self.app.bugreport(), *replies):
            self.assertIn("@a:1", text)
            self.assertNotIn("hunter2", text)

    def test_a_report_accepts_a_url_whose_password_is_an_option(self) -> None:
        self.options["password"] = "hunter2"
        self.app.conf.broker_url = f"{SCHEME}://ada@a:1"
        self.assertIn("ada@a:1", self.app.bugreport())

    def test_a_report_masks_a_key_that_is_given_for_a_path(self) -> None:
        self.app.conf.broker_url = f"{SCHEME}://a:1?tls_key={quote('-----BEGIN PRIVATE KEY-----hunter2')}&prefix=shop:"
        self.assertIn("tls_key=********&prefix=shop:", self.app.bugreport())

    def test_a_wrong_url_is_refused_without_its_password(self) -> None:
        reasons = {f"{SCHEME}://ada:1{character}hunter2@a:1": "percent-encoded" for character in "/?#[; "} | {
            "quorumlog.celery:Transport+redis://:hunter2@a:1": "has a colon",
            f"{SCHEME}://:hunter2@a:1,b:2": "servers=",
            f"{SCHEME}://:hunter2@a:1;{SCHEME}://:hunter2@b:2": "servers=",
            f"{SCHEME}://a:1?password=hunter2": "can only set",
            f"{SCHEME}://a:1?prefix=a&prefix=b": "once each",
            f"{SCHEME}://a:1?timeout=soon": "number of seconds",
            f"{SCHEME}s://": "needs a host",
        }
        for url, reason in reasons.items():
            with self.subTest(url):
                self.app.conf.broker_url = url
                with self.assertRaisesRegex(ValueError, reason) as raised:
                    self.link_of(url)
                self.assertNotIn("hunter2", str(raised.exception) + self.app.bugreport())

    def test_a_scheme_with_a_colon_works_without_a_password(self) -> None:
        self.assertEqual(f"{SCHEME}://a:1", self.shown("quorumlog.celery:Transport+redis://a:1"))
