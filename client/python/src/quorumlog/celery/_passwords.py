"""Removes passwords from replies and events, which are stored, and which other users can read."""

import re
from typing import Any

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
