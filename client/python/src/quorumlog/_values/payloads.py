"""Converts payloads to JSON values and back. Only type hints choose a class, and never the job."""

import dataclasses
import json
import re
import typing
from collections.abc import Mapping, Sequence
from datetime import date, datetime, time
from decimal import Decimal
from enum import Enum
from functools import lru_cache
from types import NoneType, UnionType
from typing import Any, Literal, TypeVar, Union, get_args, get_origin
from uuid import UUID

_COLLECTIONS = (list, tuple, set, frozenset)
PRIMITIVES = (str, int, float, bool, NoneType)
_QUALIFIERS = ("Annotated", "Final", "NotRequired", "ReadOnly", "Required")


def to_json(value: Any) -> Any:
    if isinstance(value, Enum):
        return to_json(value.value)
    if isinstance(value, PRIMITIVES):
        return value
    if is_pydantic(type(value)):
        return value.model_dump(mode="json", by_alias=True, round_trip=True)
    if dataclasses.is_dataclass(value):
        return to_json(dataclass_members(value))
    if isinstance(value, Mapping):
        return {to_json(key): to_json(item) for key, item in value.items()}
    if isinstance(value, set | frozenset):
        return sorted(map(to_json, value), key=repr)  # Equal payloads must give equal fields.
    if isinstance(value, list | tuple):
        return [to_json(item) for item in value]
    if isinstance(value, date | time):
        return value.isoformat()
    if isinstance(value, UUID | Decimal):
        return str(value)
    raise TypeError(f"JSON has no form for {type(value).__name__}; give the job type encode and decode")


def from_json(hint: Any, value: Any, path: str = "payload") -> Any:
    """Raises a ValueError that names the path of a value that does not fit its hint."""
    hint = _unwrap(hint)
    kind = get_origin(hint) or hint
    arguments = get_args(hint)
    if kind in (Any, object) or isinstance(kind, TypeVar):
        return value
    if kind in (Union, UnionType):
        return _from_union(arguments, value, path)
    if kind is Literal:
        return _from_choices(arguments, value, path)
    if kind in PRIMITIVES:
        return _require(kind, value, path)
    if kind in (*_COLLECTIONS, Sequence):
        return _from_array(kind, arguments, _require(list, value, path), path)
    if kind in (dict, Mapping):
        return _from_mapping(arguments, _require(dict, value, path), path)
    if kind in (datetime, date, time, UUID, Decimal):
        return _from_text(kind, str(value), path)
    if is_pydantic(kind):
        return kind.model_validate_json(json.dumps(value))
    if dataclasses.is_dataclass(kind):
        return _from_dataclass(kind, _require(dict, value, path), path)
    if hasattr(kind, "__required_keys__"):
        return _from_typed_dict(kind, _require(dict, value, path), path)
    if isinstance(kind, type) and issubclass(kind, Enum):
        return kind(value)
    raise ValueError(f"{path} has the unsupported type {hint}; give the job type encode and decode")


def require_same(sent: Any, received: Any, path: str = "payload") -> None:
    """Compares member by member, because a class need not define equality."""
    is_same_class = type(sent) is type(received)
    if is_same_class and dataclasses.is_dataclass(sent):
        require_same(dataclass_members(sent), dataclass_members(received), path)
    elif is_same_class and is_pydantic(type(sent)):
        require_same(dict(sent), dict(received), path)
    elif isinstance(sent, Mapping) and isinstance(received, Mapping) and sent.keys() == received.keys():
        for key in sent:
            require_same(sent[key], received[key], f"{path}.{key}")
    elif isinstance(sent, list | tuple) and isinstance(received, list | tuple) and len(sent) == len(received):
        for index, item in enumerate(sent):
            require_same(item, received[index], f"{path}[{index}]")
    elif isinstance(sent, datetime) and isinstance(received, datetime):
        # In the hour that a zone repeats, a time is equal to no time of another zone.
        require_same(sent.isoformat(), received.isoformat(), path)
    elif sent != received:
        change = f"{path} is a {type(sent).__name__}, and would arrive as a different {type(received).__name__}"
        raise ValueError(f"{change}; correct its type hint, or give the job type encode and decode")


def is_pydantic(kind: object) -> bool:
    return hasattr(kind, "model_validate_json")


def dataclass_members(instance: Any) -> dict[str, Any]:
    return {field.name: getattr(instance, field.name) for field in dataclasses.fields(instance)}


@lru_cache(maxsize=1024)
def _hints(kind: Any) -> dict[str, Any]:
    return typing.get_type_hints(kind, include_extras=True)


def _qualifier(hint: Any) -> str:
    """Goes by name, because Python 3.10 has some qualifiers only in typing_extensions."""
    return str(get_origin(hint)).rstrip("'>").rpartition(".")[2]


def _unwrap(hint: Any) -> Any:
    if _qualifier(hint) in _QUALIFIERS:
        return _unwrap(get_args(hint)[0])
    if hasattr(hint, "__supertype__"):  # This is a NewType.
        return _unwrap(hint.__supertype__)
    if hasattr(hint, "__value__"):  # This is an alias from a type statement.
        return _unwrap(hint.__value__)
    return NoneType if hint is None else hint


def _require(kind: type, value: Any, path: str) -> Any:
    if type(value) is kind or (kind is float and type(value) is int):
        return value
    raise ValueError(f"{path} must be {kind.__name__}, not {type(value).__name__}")


def _from_union(hints: Sequence[Any], value: Any, path: str) -> Any:
    problems = []
    for hint in hints:
        try:
            return from_json(hint, value, path)
        except ValueError as error:
            problems.append(str(error))
    raise ValueError(", or ".join(problems))


def _from_choices(choices: Sequence[Any], value: Any, path: str) -> Any:
    for choice in choices:
        if to_json(choice) == value:
            return choice
    raise ValueError(f"{path} must be one of {choices}")


def _from_array(kind: Any, hints: Sequence[Any], items: list[Any], path: str) -> Any:
    has_fixed_length = kind is tuple and hints and hints[-1] is not Ellipsis
    if not has_fixed_length:
        hints = [hints[0] if hints else Any] * len(items)
    if len(hints) != len(items):
        raise ValueError(f"{path} must have {len(hints)} items, not {len(items)}")
    converted = [from_json(hints[index], item, f"{path}[{index}]") for index, item in enumerate(items)]
    return converted if kind is Sequence else kind(converted)


def _from_mapping(hints: Sequence[Any], members: dict[str, Any], path: str) -> dict[Any, Any]:
    key_hint, item_hint = hints or (Any, Any)
    converted = {}
    for name, item in members.items():
        key = int(name) if _unwrap(key_hint) is int else from_json(key_hint, name, f"a key of {path}")
        converted[key] = from_json(item_hint, item, f"{path}.{name}")
    return converted


def _from_text(kind: Any, text: str, path: str) -> Any:
    try:
        if kind in (UUID, Decimal):
            return kind(text)
        # Python 3.10 reads neither the Z nor the nanoseconds that other languages write.
        in_microseconds = re.sub(r"\.\d+", lambda fraction: fraction[0].ljust(7, "0")[:7], text)
        return kind.fromisoformat(in_microseconds.replace("Z", "+00:00"))
    except (ValueError, ArithmeticError):
        raise ValueError(f"{path} is not a valid {kind.__name__}") from None


def _from_dataclass(kind: Any, members: dict[str, Any], path: str) -> Any:
    """Ignores unknown members, which a newer sender may have added."""
    arguments = {}
    for field in dataclasses.fields(kind):
        if not field.init:
            continue
        if field.name in members:
            arguments[field.name] = from_json(_hints(kind)[field.name], members[field.name], f"{path}.{field.name}")
        elif field.default is dataclasses.MISSING and field.default_factory is dataclasses.MISSING:
            raise ValueError(f"{path}.{field.name} is missing")
    return kind(**arguments)


def _from_typed_dict(kind: Any, members: dict[str, Any], path: str) -> dict[str, Any]:
    hints = _hints(kind)
    for name in kind.__required_keys__:
        # With postponed annotations, the class itself does not see NotRequired.
        if name not in members and _qualifier(hints[name]) != "NotRequired":
            raise ValueError(f"{path}.{name} is missing")
    return {name: from_json(hints.get(name, Any), item, f"{path}.{name}") for name, item in members.items()}
