"""Checks the TLS files, and loads them again when they are renewed."""

import errno
import math
import os
import re
import ssl
import time
from pathlib import Path

from .._values.log import log

# For so many seconds after a change, the files may be valid and yet incomplete, such as a chain without its end.
_RENEWAL = 30
_SHORTEST_KEY = 43  # This is the length of 256 bits in Base64.


def _refuse_key(option: str, value: str) -> None:
    """Other messages name their file, so they must not get a key in any encoding. It also accepts a Path or bytes."""
    text = os.fsdecode(value)
    has_extension = re.search(r"\.\w{1,8}$", text)
    may_be_key = "-----" in text or (len(text) >= _SHORTEST_KEY and not has_extension)
    if may_be_key and not os.path.exists(text):
        problem = f"{option} names no accessible file, and is not shown because it may be a key"
        raise FileNotFoundError(errno.ENOENT, f"{problem}; give the path of a PEM file")


def _contents(path: str | None) -> bytes | None:
    try:
        return Path(path).read_bytes() if path else None
    except OSError:
        return None


def _check_certificates(option: str, path: str) -> None:
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(path)
    except ssl.SSLError as error:
        raise ValueError(f"{option}={path} must have complete certificates in PEM format") from error


class Tls:
    """It is thread-safe, because loading the same files twice does no harm."""

    def __init__(self, ca: str | None, cert: str | None, key: str | None) -> None:
        if key and not cert:
            raise ValueError("tls_key needs a tls_cert")
        for option, value in (("tls_ca", ca), ("tls_cert", cert), ("tls_key", key)):
            _refuse_key(option, value or "")
        # A daemon may change its directory.
        self._paths = [os.path.abspath(path) if path else None for path in (ca, cert, key)]
        self._seen = [_contents(path) for path in self._paths]
        self._changed_at = -math.inf
        self._context = self._load()

    def __str__(self) -> str:
        ca, cert, _ = self._paths
        trust = f"tls_ca={ca}" if ca else "the system's CAs"
        return f"{trust} and tls_cert={cert}" if cert else trust

    @property
    def is_renewing(self) -> bool:
        return time.monotonic() - self._changed_at < _RENEWAL

    def context(self) -> ssl.SSLContext:
        """Returns the context of the last usable files."""
        found = [_contents(path) for path in self._paths]
        if found != self._seen:
            self._changed_at = time.monotonic()
            try:
                self._context = self._load()
            except (OSError, ValueError) as error:
                log.warning("TLS reload failed, keeping the previous certificates: %s", error)
            self._seen = found
        return self._context

    def _load(self) -> ssl.SSLContext:
        ca, cert, key = self._paths
        for path in filter(None, self._paths):
            Path(path).read_bytes()  # The errors of the ssl module name no file.
        # The default context of Python 3.13 would refuse a CA without a key usage, which nodes accept.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
        if ca:
            _check_certificates("tls_ca", ca)
            context.load_verify_locations(ca)
        else:
            context.load_default_certs()
        if cert:
            _check_certificates("tls_cert", cert)
            try:
                context.load_cert_chain(cert, key, password="")  # Without a password, OpenSSL would prompt for one.
            except ssl.SSLError as error:
                message = f"tls_key={key or cert} must have the unencrypted private key of tls_cert={cert}"
                raise ValueError(message) from error
        return context
