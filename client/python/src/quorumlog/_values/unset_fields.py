"""Records which fields of a payload's pydantic models are unset, because its JSON has their defaults.

A value's description is a list of its unset fields' names, and of pairs for its members. A pair has the keys of some
members, and the description that they share: ["email", [["home", "work"], ["zip"]]]. If all members share it, the
keys are null, because those of a large dictionary could make the job too large.
"""

import dataclasses
from collections import deque
from collections.abc import Collection, Mapping
from enum import Enum
from typing import Any

from .payloads import PRIMITIVES, dataclass_members, is_pydantic

Description = tuple[Any, ...]


def find_unset(value: Any) -> Description:
    names = type(value).model_fields.keys() - value.model_fields_set if is_pydantic(type(value)) else ()
    groups: dict[Description, list[str | int]] = {}
    members = _members(value)
    for key, member in members.items():
        description = () if isinstance(member, PRIMITIVES) else find_unset(member)
        if description:
            groups.setdefault(description, []).append(key)
    # The worker's version of a class may have further members, so only a collection can omit its keys.
    total = len(members) if isinstance(value, Collection) else None
    pairs = [(None if len(keys) == total else tuple(keys), description) for description, keys in groups.items()]
    return (*sorted(names), *pairs)


def restore_unset(value: Any, description: list[Any]) -> None:
    """Changes no value, so that of a default factory stays as it was sent. It ignores fields that a class lacks."""
    members = _members(value)
    for entry in description:
        if isinstance(entry, list):
            keys, shared = entry
            for key in members if keys is None else keys:
                restore_unset(members.get(key), shared)
        elif is_pydantic(type(value)):
            value.model_fields_set.discard(entry)


def _members(value: Any) -> Mapping[Any, Any]:
    """Returns what a value contains, under keys that are the same in every process."""
    if isinstance(value, list | tuple | deque):
        return dict(enumerate(value))
    if is_pydantic(type(value)):
        declared = {name: vars(value).get(name) for name in type(value).model_fields}
        return declared | (value.model_extra or {})
    if dataclasses.is_dataclass(type(value)):
        return dataclass_members(value)
    if isinstance(value, Mapping):
        return {str(key.value if isinstance(key, Enum) else key): item for key, item in value.items()}
    if isinstance(value, set | frozenset):
        models = {item.model_dump_json(): item for item in value if is_pydantic(type(item))}
        return dict(sorted(models.items()))
    return {}
