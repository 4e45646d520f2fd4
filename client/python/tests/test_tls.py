"""Which CAs a client trusts, and what its errors show. It needs the program openssl."""

import base64
import contextlib
import os
import ssl
import subprocess
import tempfile
import traceback
import unittest
from pathlib import Path
from typing import Any
from unittest.mock import patch

from quorumlog._connection.tls import Tls

COMMANDS = """
new='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
openssl req -x509 $new -subj /CN=ca -keyout ca.key -out ca.crt
openssl req -x509 $new -subj /CN=other -keyout other.key -out other.crt
openssl req $new -subj /CN=node -keyout node.key -out node.csr
echo subjectAltName=DNS:node >names
openssl x509 -req -in node.csr -CA ca.crt -CAkey ca.key -set_serial 1 -extfile names -out node.crt
"""


class TlsTest(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = directory.name
        subprocess.run(["sh", "-ec", COMMANDS], cwd=self.directory, check=True, capture_output=True)

    def shake_hands(self, ca: str | None, host: str = "node") -> str | None:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f"{self.directory}/node.crt", f"{self.directory}/node.key")
        to_client, to_server = ssl.MemoryBIO(), ssl.MemoryBIO()
        server = context.wrap_bio(to_server, to_client, server_side=True)
        tls = Tls(ca and f"{self.directory}/{ca}", None, None)
        client = tls.context().wrap_bio(to_client, to_server, server_hostname=host)
        for end in (client, server) * 3:
            with contextlib.suppress(ssl.SSLWantReadError):
                end.do_handshake()
        return client.version()

    def test_a_ca_without_a_key_usage_is_accepted_for_the_right_host(self) -> None:
        self.assertEqual("TLSv1.3", self.shake_hands("ca.crt"))
        self.assertRaises(ssl.SSLCertVerificationError, self.shake_hands, "ca.crt", "another-node")

    def test_a_ca_file_replaces_the_cas_of_the_system(self) -> None:
        with patch.dict(os.environ, SSL_CERT_FILE=f"{self.directory}/ca.crt"):
            self.assertEqual("TLSv1.3", self.shake_hands(None))
            self.assertRaises(ssl.SSLCertVerificationError, self.shake_hands, "other.crt")

    def test_no_error_shows_a_key_that_is_given_as_a_path(self) -> None:
        cert = f"{self.directory}/node.crt"
        pem = Path(self.directory, "node.key").read_text()
        body = "".join(pem.splitlines()[1:-1])
        encoded = base64.b64encode(pem.encode()).decode()
        keys: list[Any] = [pem.replace("\n", separator) for separator in ("\n", "", " ", "\\n")]
        keys += [body, body[:64], encoded, pem.encode(), Path(pem), f"certs/{pem}.key"]
        for key in keys:
            for files in ((key, None, None), (None, key, None), (None, cert, key), (cert, None, key)):
                with self.assertRaises((OSError, ValueError)) as caught:
                    Tls(*files)
                shown = "".join(traceback.format_exception(caught.exception))
                self.assertNotIn(body[:16], shown)
                self.assertNotIn(encoded[:16], shown)
                self.assertRegex(shown, "tls_(ca|cert|key) ")

    def test_a_missing_file_is_named_and_an_existing_one_may_have_any_name(self) -> None:
        name = "A" * 64
        for path in (f"{self.directory}/{name}.crt", "secrets/ca"):
            self.assertRaisesRegex(FileNotFoundError, path, Tls, path, None, None)
        Path(self.directory, "ca.crt").rename(Path(self.directory, name))
        self.assertEqual("TLSv1.3", self.shake_hands(name))
