"""Converts between a broker URL and the transport's options. No error quotes the URL, which may have a password."""

import re
from typing import Any
from urllib.parse import quote, unquote, urlencode

from .._connection.settings import Settings

_TRANSPORT = "quorumlog.celery.Transport"
_TEXT_OPTIONS = ("prefix", "priorities", "tls_ca", "tls_cert", "tls_key")
_QUERY_OPTIONS = ("servers", "timeout", *_TEXT_OPTIONS)
# kombu has removed the transport's name. A later "@" would be the end of a password that is not percent-encoded.
_URL = re.compile(
    r"""(?P<scheme>rediss?)://
    (?:(?P<login>[^\s/?#\[\]]*)@)?
    (?P<host>[^\s/?#@,]*)
    (?:/+(?P<database>\d*)/?)?
    (?:\?(?P<query>[^#@]*))?""",
    re.VERBOSE,
)


def not_apart(setting: str) -> str:
    return (
        f"quorumlog does not support {setting}, so applications would take each other's tasks; "
        'remove it, and give each application its own "prefix", as in ?prefix=shop: in the broker URL'
    )


def refuse_foreign_url(connection: Any) -> None:
    if connection.hostname not in (None, "", "localhost"):  # The last is kombu's default.
        raise ValueError(
            "the setting broker_transport selects quorumlog, but the broker URL is for another broker; remove "
            f"broker_transport, and select quorumlog only with a URL such as {_TRANSPORT}+redis://host:6500"
        )


def refuse_exposed_password(connection: Any) -> None:
    if ":" in connection.uri_prefix and re.search(r"://[^:]*:.+@", connection.hostname):
        raise ValueError(
            f"Celery would print the broker URL's password, because its scheme has a colon; start it with {_TRANSPORT}+"
        )


def parse_url(connection: Any) -> dict[str, Any]:
    """Returns the options in the URL with which a connection has selected this transport."""
    url = _URL.fullmatch(connection.hostname.strip())
    if not url or len(connection.alt) > 1:
        raise ValueError(
            f"the broker URL must be one URL like {_TRANSPORT}+redis[s]://user:password@host:port"
            "?servers=host:port,host:port&prefix=shop: in which special characters, as in a password, "
            "are percent-encoded"
        )
    if int(url["database"] or 0):
        raise ValueError(not_apart(f"the database number {url['database']} in the broker URL"))
    options = _parse_query(url["query"] or "")
    hosts = [unquote(url["host"]), *options.get("servers", "").split(",")]
    options["servers"] = [f"{url['scheme']}://{host.strip()}" for host in hosts if host]
    if url["scheme"] == "rediss" and not options["servers"]:
        raise ValueError("a broker URL with rediss:// needs a host")
    user, _, password = (url["login"] or "").partition(":")
    options.update(user=unquote(user), password=unquote(password))
    return options


def _parse_query(query: str) -> dict[str, Any]:
    options: dict[str, Any] = {}
    for parameter in filter(None, query.split("&")):
        name, has_value, value = parameter.partition("=")
        if name not in _QUERY_OPTIONS or name in options or not has_value:
            raise ValueError(f"the broker URL's query can only set these, once each: {', '.join(_QUERY_OPTIONS)}")
        options[name] = unquote(value)
    if "timeout" in options:
        if not re.fullmatch(r"\d+(\.\d+)?", options["timeout"]):
            raise ValueError("the broker URL's timeout must be a number of seconds, such as 30")
        options["timeout"] = float(options["timeout"])
    return options


def format_url(settings: Settings, options: dict[str, Any], mask: str | None) -> str:
    """Returns a URL with the settings in effect, wherever they come from. Without a mask, it has the password."""
    scheme = "rediss" if settings.tls else "redis"
    login = ""
    if settings.password:
        password = quote(settings.password, safe="") if mask is None else mask
        login = f"{quote(settings.user or '', safe='')}:{password}@"
    first, *others = map(str, settings.servers)
    values = {"servers": ",".join(others)} | {name: options.get(name) for name in _TEXT_OPTIONS}
    query = urlencode({name: value for name, value in values.items() if value}, safe=":,/[]", quote_via=quote)
    return f"{_TRANSPORT}+{scheme}://{login}{first}?{query}".removesuffix("?")
