"""Reads the addresses, the user and the TLS settings, which default to the CLI's variables."""

import os
import re
from collections.abc import Sequence
from typing import NamedTuple

from .tls import Tls

_HOST = r"(\[[0-9a-f:.%\w]+\]|[^\s\[\]:/@?=]+)"


class Address(NamedTuple):
    host: str
    port: int

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


def address(text: str) -> Address:
    found = re.fullmatch(rf"(?i){_HOST}:(\d+)", text) or re.fullmatch(
        rf"(?i)rediss?://{_HOST}(?::(\d+))?(?:/0*)?", text
    )
    if not found or not 0 < int(found[2] or 1) < 65536:
        # The text may have a password.
        raise ValueError("a server must be host:port or redis[s]://host:port, without a user, a password or a database")
    return Address(found[1].strip("[]"), int(found[2] or 6379))


class Settings:
    def __init__(self, servers: str | Sequence[str] | None, **given: str | None) -> None:
        def value(name: str) -> str | None:
            return given.get(name) or os.getenv(f"QUORUMLOG_{name.upper()}") or None

        servers = servers or value("servers") or "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502"
        texts = [text.strip() for text in (servers.split(",") if isinstance(servers, str) else servers)]
        self.servers = [address(text) for text in texts]
        schemes = {text.lower().split("://")[0] for text in texts if "://" in text}
        if len(schemes) > 1:
            raise ValueError("the servers mix redis:// and rediss://; use one of them for all")
        self.user, self.password = value("user"), value("password")
        if self.user and not self.password:
            raise ValueError(f"user {self.user!r} needs a password")
        if value("tls") not in (None, "yes", "no"):
            raise ValueError("QUORUMLOG_TLS must be yes or no")
        self.tls: Tls | None = None
        has_files = any(given.get(name) or (value(name) and value("tls") != "no") for name in ("tls_ca", "tls_cert"))
        if has_files or value("tls") == "yes" or "rediss" in schemes:
            self.tls = Tls(value("tls_ca"), value("tls_cert"), value("tls_key"))
