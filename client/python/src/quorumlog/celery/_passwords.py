"""Removes passwords from printed settings, and from replies and events, which other users can read."""

import functools
import re
from collections.abc import Callable, Mapping
from typing import Any

from celery.app import utils
from kombu import serialization

_MASK = "********"
_SECRET_KEY = re.compile(r"password|passwd|secret", re.IGNORECASE)
_IN_USER_INFO = re.compile(r"(://[^\s:/]*:)[^\s/]*(?=@)")
_IN_QUERY = re.compile(r"([?&]\w*password=)[^\s&'\"]+")
# Events have a task's arguments as text, in which Celery may have cut off the closing quote.
_IN_REPR = re.compile(
    rf"""((?:{_SECRET_KEY.pattern})\w{{0,50}}': b?)(?:'(?:\\.|[^'\\])*'?|"(?:\\.|[^"\\])*"?)""", re.IGNORECASE
)
# A shorter password may be a word such as "celery". Masking that would garble the replies, and so reveal it.
_MIN_DISTINCT_LENGTH = 8
# These also cover a URL that the transport refuses, such as one with a slash in its password, or a key for a path.
_OWN_URL = re.compile(r"\s*quorumlog\.celery[.:]Transport\+")
_IN_OWN_QUERY = re.compile(r"([?&](?:\w*password|tls_\w+(?==[^&]*-----BEGIN))=)[^&]*")
_IN_OWN_USER_INFO = re.compile(r"(://[^:]*:).*(?=@)", re.DOTALL)


def install() -> None:
    utils.filter_hidden_settings = functools.partial(_filter_settings, utils.filter_hidden_settings)


def _filter_settings(filter_others: Callable[[Any], Any], settings: Mapping[Any, Any]) -> dict[Any, Any]:
    """Celery does not mask broker_read_url and broker_write_url, and it reads broker_url without its options."""
    own = {name: _masked_url(value) for name, value in settings.items() if _is_own_url(value)}
    others = filter_others({name: value for name, value in settings.items() if name not in own})
    return {**settings, **others, **own}


def _is_own_url(value: object) -> bool:
    first = value[0] if isinstance(value, list | tuple) and value else value
    return isinstance(first, str) and _OWN_URL.match(first) is not None


def _masked_url(value: object) -> str:
    text = _IN_OWN_QUERY.sub(rf"\1{_MASK}", str(value))
    return _IN_OWN_USER_INFO.sub(rf"\1{_MASK}", text)


def mask_message(message: dict[str, Any], password: str | None) -> None:
    content_type = message["content-type"]
    body = serialization.loads(message["body"], content_type, message["content-encoding"], force=True)
    masked = _masked(body, password)
    if masked != body:
        serializer = serialization.registry.type_to_name[content_type]
        _, _, message["body"] = serialization.dumps(masked, serializer)


def _masked(value: Any, password: str | None, key: object = "") -> Any:
    if isinstance(value, dict):
        return {name: _masked(each, password, name) for name, each in value.items()}
    if isinstance(value, list | tuple):
        return [_masked(each, password) for each in value]
    if isinstance(value, str | bytes) and _SECRET_KEY.search(str(key)):
        return _MASK
    return _masked_text(value, password) if isinstance(value, str) else value


def _masked_text(text: str, password: str | None) -> str:
    if password and len(password) >= _MIN_DISTINCT_LENGTH:
        if text == password:
            return _MASK
        text = text.replace(repr(password), repr(_MASK))
    if "://" in text:
        text = _IN_USER_INFO.sub(rf"\1{_MASK}", text)
        text = _IN_QUERY.sub(rf"\1{_MASK}", text)
    return _IN_REPR.sub(rf"\1'{_MASK}'", text)
