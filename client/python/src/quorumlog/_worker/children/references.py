"""Passes a handler or middleware to a child: as the name of a module's variable if it has one, or else as a pickle."""

import io
import pickle
import sys
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from importlib import import_module
from types import FunctionType, ModuleType
from typing import Any, NamedTuple

from ..._values.reasons import describe
from .main_module import MAIN, import_main

_REMEDY = 'define it at the top level of a module, and not in a function or under `if __name__ == "__main__"`'
_CHAIN_OWNERS = ("quorumlog._client.jobs", "quorumlog._client.queue")

_Name = tuple[str, str]  # A module, and a dotted path within it.


def attribute_at(module: object, path: str) -> Any:
    for name in path.split("."):
        module = getattr(module, name)
    return module


def has_own_name(value: type | FunctionType) -> bool:
    """Whether pickle finds a class or a function, which it does not if that is local, or a decorator hides it."""
    try:
        return attribute_at(sys.modules[value.__module__], value.__qualname__) is value
    except Exception:
        return False


class Parcel(NamedTuple):
    """It has several pickles, because only the child can tell whether an import defines a variable."""

    subject: str
    pickles: list[bytes]

    def open(self) -> Any:
        errors = []
        for data in self.pickles:
            try:
                return _Unpickler(io.BytesIO(data)).load()
            except _MissingName as error:
                errors.append(error)
        raise ImportError(f"{self.subject} is not importable, because {errors[0]}; {_REMEDY}")


class Packer:
    def __init__(self) -> None:
        self._names: dict[int, list[_Name]] = defaultdict(list)
        self._values = list(_variables())  # An ID is unique only while its object lives.
        for name, value in self._values:
            self._names[id(value)].append(name)

    def pack(self, subject: str, value: object) -> Parcel:
        """The pickles use names for the value, then only for its parts, and then for neither."""
        for_parts = {key: names for key, names in self._names.items() if key != id(value)}
        pickles, errors = [], []
        for names in (self._names, for_parts, {}):
            try:
                pickles.append(_Pickler(names).dumps(value))
            except Exception as error:
                errors.append(error)
        if not pickles:
            raise TypeError(f"with processes, {subject} must be importable; {_REMEDY} ({describe(errors[0])})")
        return Parcel(subject, pickles)


def _variables() -> Iterator[tuple[_Name, object]]:
    """A module comes after those that it imports, so a value's first name is where it is defined."""
    for module_name, module in sorted(sys.modules.copy().items(), key=lambda entry: entry[0] == MAIN):
        if not issubclass(type(module), ModuleType) or (module is sys.modules[MAIN] and module_name != MAIN):
            continue
        # These calls run no code of a lazy module or a lazy object.
        for name, value in object.__getattribute__(module, "__dict__").copy().items():
            yield (module_name, name), value
            if type(value).__module__ in _CHAIN_OWNERS and hasattr(value, "_chain"):
                yield (module_name, f"{name}._chain"), value._chain


class _Pickler(pickle.Pickler):
    def __init__(self, names: dict[int, list[_Name]]) -> None:
        self._file = io.BytesIO()
        self._names = names
        super().__init__(self._file, pickle.HIGHEST_PROTOCOL)

    def dumps(self, value: object) -> bytes:
        self.dump(value)
        return self._file.getvalue()

    def reducer_override(self, value: Any) -> Any:
        names = self._names.get(id(value))
        if not names or (issubclass(type(value), type | FunctionType) and has_own_name(value)):
            return NotImplemented
        return _first_of, (names, type(value).__qualname__)


class _MissingName(Exception):
    pass


class _Unpickler(pickle.Unpickler):
    def find_class(self, module_name: str, path: str, /) -> Any:
        return _find(module_name, path)


def _find(module_name: str, path: str) -> Any:
    module = import_main() if module_name == MAIN else import_module(module_name)
    if module is None:
        raise _MissingName(f"{path} is in a main module that has no file")
    try:
        return attribute_at(module, path)
    except AttributeError:
        raise _MissingName(f"importing {module_name} does not define {path}") from None


def _first_of(names: list[_Name], type_name: str) -> object:
    """It checks the type, because an import may leave a variable at None."""
    for module_name, path in names:
        with suppress(_MissingName):
            value = _find(module_name, path)
            if type(value).__qualname__ == type_name:
                return value
    module_name, path = names[0]
    raise _MissingName(f"importing {module_name} does not define {path.removesuffix('._chain')}")
