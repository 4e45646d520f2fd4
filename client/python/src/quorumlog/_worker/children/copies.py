"""Copies any value from a child to its parent, even one that pickle refuses.

An error keeps its class, attributes, causes and traceback, so that retry policies, logs and on_result treat it as in
a thread. Only a part that belongs to its process, such as a socket or a lock, is replaced with an `Uncopied`.
"""

import builtins
import copyreg
import io
import marshal
import pickle
import sys
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from types import BuiltinFunctionType, CellType, FunctionType, MemberDescriptorType, ModuleType
from typing import Any, NamedTuple

from ..._values.credentials import mask_credentials
from ..._values.reasons import cut, describe
from .main_module import name_in_parent
from .references import attribute_at, has_own_name
from .tracebacks import frames_of, traceback_of

_PROTOCOL = 4
_MAX_BYTES = 4 << 20  # An error may refer to a whole data set.


class Copy(NamedTuple):
    """The shallow pickle has only errors and plain data. It serves if the deep one is too large, or fails to load."""

    pickles: list[bytes]

    @staticmethod
    def of(value: object) -> "Copy":
        pickles = []
        for pickler in (_DeepPickler(_BoundedFile()), _ShallowPickler(io.BytesIO())):
            with suppress(Exception):
                pickles.append(pickler.dumps(value))
        if isinstance(value, BaseException):
            substitute = RuntimeError(describe(value)).with_traceback(value.__traceback__)
            pickles.append(_ShallowPickler(io.BytesIO()).dumps(substitute))
        return Copy(pickles)

    @staticmethod
    def of_plain_data(value: object) -> "Copy":
        """Any other object keeps only its texts, because pickling it can have effects, such as a database query."""
        with suppress(Exception):
            return Copy([_TextPickler(io.BytesIO()).dumps(value)])
        return Copy([])

    def load(self) -> Any:
        for data in self.pickles:
            with suppress(Exception, SystemExit):  # Loading may import a module.
                return _Unpickler(io.BytesIO(data)).load()
        return None


class Uncopied:
    """It has the original's representation and, in a deep copy, its attributes."""

    def __init__(self, representation: str, text: str | None = None) -> None:
        self.__representation = representation
        self.__text = representation if text is None else text

    def __repr__(self) -> str:
        return self.__representation

    def __str__(self) -> str:
        return self.__text


class _BoundedFile(io.BytesIO):
    def write(self, data: Any, /) -> int:
        if self.tell() + len(data) > _MAX_BYTES:
            raise OverflowError("the value is too large")
        return super().write(data)


class _ShallowPickler(pickle.Pickler):
    def __init__(self, file: io.BytesIO) -> None:
        super().__init__(file, _PROTOCOL)
        self._file = file

    def dumps(self, value: object) -> bytes:
        self.dump(value)
        return self._file.getvalue()

    def reducer_override(self, value: Any) -> Any:
        kind = type(value)
        if issubclass(kind, type | FunctionType) and value.__module__ in (__name__, "builtins") and has_own_name(value):
            return NotImplemented
        if issubclass(kind, BaseException):
            return _reduce_error(value)
        if issubclass(kind, type) and issubclass(value, BaseException):
            return self._reduce_error_class(value)
        return self._reduce_other(value)

    def _reduce_error_class(self, kind: type) -> Any:
        return _error_class, _description(kind)

    def _reduce_other(self, value: Any) -> Any:
        return Uncopied, (_representation(value),)


class _TextPickler(_ShallowPickler):
    def _reduce_other(self, value: Any) -> Any:
        return Uncopied, (repr(value), str(value))


class _DeepPickler(_ShallowPickler):
    def _reduce_error_class(self, kind: type) -> Any:
        if has_own_name(kind):
            return NotImplemented
        members = {name: member for name, member in vars(kind).items() if name == "__str__" or name[:2] != "__"}
        kept = {name: member for name, member in members.items() if not isinstance(member, MemberDescriptorType)}
        return _similar_class, _description(kind), kept, None, None, _fill_class

    def _reduce_other(self, value: Any) -> Any:
        kind = type(value)
        if issubclass(kind, type | FunctionType) and has_own_name(value):
            return NotImplemented
        if kind is FunctionType:
            return _reduce_function(value)
        if kind is property:
            return property, (value.fget,)
        if kind is ModuleType:
            return _module, (value.__name__,)
        if issubclass(kind, type):
            return super()._reduce_other(value)
        # A copy's finalizer could close one of the parent's files, or delete one of the child's.
        if (kind is BuiltinFunctionType or _is_picklable(kind)) and not hasattr(kind, "__del__"):
            with suppress(Exception):
                return self._reduce_as_usual(value)
        return Uncopied, (_representation(value),), dict(getattr(value, "__dict__", {}))

    def _reduce_as_usual(self, value: Any) -> Any:
        reducer = copyreg.dispatch_table.get(type(value))
        return reducer(value) if reducer else value.__reduce_ex__(_PROTOCOL)


def _is_picklable(kind: type) -> bool:
    """Some built-in types, such as that of a bound method, have no name, but their values can be pickled."""
    return kind.__module__ == "builtins" or has_own_name(kind)


class _Unpickler(pickle.Unpickler):
    def find_class(self, module_name: str, path: str, /) -> Any:
        return attribute_at(_module(module_name), path)


def _module(name: str) -> ModuleType:
    return import_module(name_in_parent(name))


def _representation(value: object) -> str:
    try:
        return cut(mask_credentials(repr(value)))
    except Exception:
        return object.__repr__(value)


# Errors.


def _reduce_error(error: BaseException) -> Any:
    """It avoids the error's constructor, whose parameters often differ from the `args` that pickle would pass."""
    kind = type(error)
    base = _builtin_base(kind)
    _, arguments, *builtin_state = base.__reduce__(error)
    if hasattr(base, "subgroup"):
        arguments = (base.message.__get__(error), base.exceptions.__get__(error))
    state = {**(builtin_state[0] if builtin_state else {}), **vars(error), **_slots_of(error), "args": error.args}
    for name in ("__cause__", "__context__", "__suppress_context__"):  # Setting the first changes the last.
        state[name] = getattr(error, name)
    state_and_frames = (state, frames_of(error.__traceback__))
    if kind is getattr(sys.modules.get("pydantic_core"), "ValidationError", None):
        return _validation_error, error.__reduce__()[1], state_and_frames, None, None, _fill_error
    try:
        _blank_error(base, kind, arguments)
    except Exception:  # The class is written in C.
        return _error_by_own_rule, error.__reduce__()[:3], state_and_frames, None, None, _fill_error
    return _blank_error, (base, kind, arguments), state_and_frames, None, None, _fill_error


def _builtin_base(kind: Any) -> Any:
    return kind if getattr(builtins, kind.__name__, None) is kind else _builtin_base(kind.__base__)


def _slots_of(error: BaseException) -> dict[str, object]:
    classes = [kind for kind in type(error).__mro__ if "__slots__" in vars(kind)]
    names = [name for kind in classes for name, slot in vars(kind).items() if isinstance(slot, MemberDescriptorType)]
    return {name: getattr(error, name) for name in names if hasattr(error, name)}


def _blank_error(base: Any, kind: type, arguments: tuple[object, ...]) -> object:
    error = base.__new__(kind, *arguments)
    with suppress(Exception):
        base.__init__(error, *arguments)
    return error


def _error_by_own_rule(create: Callable[..., Any], arguments: tuple[object, ...], state: object = None) -> object:
    error = create(*arguments)
    if state is not None:
        error.__setstate__(state)
    return error


def _validation_error(title: str, details: list[dict[str, Any]], *options: object) -> object:
    """pydantic's own rule knows only the built-in types of error. A custom error is one without a URL."""
    core = import_module("pydantic_core")
    for detail in details:
        if "url" not in detail:
            detail["type"] = core.PydanticCustomError(detail["type"], detail["msg"], detail.get("ctx"))
    return core.ValidationError.from_exception_data(title, details, *options)


def _fill_error(error: BaseException, state_and_frames: Any) -> None:
    state, frames = state_and_frames
    for name, value in {**state, "__traceback__": traceback_of(frames)}.items():
        with suppress(Exception):
            object.__setattr__(error, name, value)  # The class may be frozen.


# Classes of errors.


def _description(kind: type) -> tuple[str, str, tuple[type, ...]]:
    bases = tuple(base for base in kind.__bases__ if issubclass(base, BaseException))
    return name_in_parent(kind.__module__), kind.__qualname__, bases


def _error_class(module_name: str, path: str, bases: tuple[type, ...]) -> Any:
    with suppress(Exception):
        found = attribute_at(sys.modules[module_name], path)
        if issubclass(found, bases):
            return found
    return _similar_class(module_name, path, bases)


def _similar_class(module_name: str, path: str, bases: tuple[type, ...]) -> type:
    """It extends the parent's classes of that name, such as those that boto3 generates, so that `reject_on` applies."""
    namesakes = [
        kind
        for kind in type.__subclasses__(bases[0])
        if (kind.__module__, kind.__qualname__) == (module_name, path) and "_is_copy" not in vars(kind)
    ]
    members = {"__module__": module_name, "__qualname__": path, "_is_copy": True}
    return type(path.rpartition(".")[2], tuple(namesakes) or bases, members)


def _fill_class(kind: type, members: dict[str, object]) -> None:
    for name, member in members.items():
        if not isinstance(member, Uncopied):
            setattr(kind, name, member)


# Lambdas and local functions. The parent has their modules, and the same version of Python.


def _reduce_function(function: FunctionType) -> Any:
    cells = {}
    for index, cell in enumerate(function.__closure__ or ()):
        with suppress(ValueError):  # The cell is empty.
            cells[index] = cell.cell_contents
    arguments = (marshal.dumps(function.__code__), function.__globals__.get("__name__", "builtins"))
    return (
        _blank_function,
        arguments,
        (function.__defaults__, function.__kwdefaults__, cells),
        None,
        None,
        _fill_function,
    )


def _blank_function(marshaled: bytes, module_name: str) -> FunctionType:
    code = marshal.loads(marshaled)
    return FunctionType(code, vars(_module(module_name)), closure=tuple(CellType() for _ in code.co_freevars))


def _fill_function(function: Any, state: Any) -> None:
    function.__defaults__, function.__kwdefaults__, cells = state
    for index, value in cells.items():
        function.__closure__[index].cell_contents = value
