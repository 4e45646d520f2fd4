"""Imports the parent's main module in a child, where its code under `if __name__ == "__main__"` must not run."""

import os
import sys
from collections.abc import Callable
from importlib.util import find_spec, module_from_spec
from types import ModuleType
from typing import Any

MAIN = "__main__"
MAIN_IN_CHILD = "__mp_main__"  # Since multiprocessing uses this name too, a handler's own children find its functions.

_pending: tuple[str | None, str | None] | None = None
_imported: ModuleType | None = None

# A child sets this while it imports the application, and each worker calls it when it starts.
before_worker_start: Callable[[], None] = lambda: None  # noqa: E731


def name_in_parent(name: str) -> str:
    return MAIN + name.removeprefix(MAIN_IN_CHILD) if name.partition(".")[0] == MAIN_IN_CHILD else name


def locate_main() -> tuple[str | None, str | None]:
    """Returns the module's name if it runs with `python -m`, and otherwise its file, if it has one."""
    main = sys.modules[MAIN]
    spec = getattr(main, "__spec__", None)
    if spec is not None and spec.name != MAIN:
        return spec.name, None
    path = getattr(main, "__file__", None)
    return None, os.path.abspath(path) if path and os.path.isfile(path) else None


def prepare_main(name: str | None, path: str | None) -> None:
    """A package's `__main__.py` often has no guard, so it is imported only if it defines something that is needed."""
    global _pending
    _pending = (name, path)
    if not (name or "").endswith("." + MAIN) and os.path.basename(path or "") != MAIN + ".py":
        import_main()


def import_main() -> ModuleType | None:
    global _pending, _imported
    if _pending is None or _pending == (None, None):
        return _imported
    (name, path), _pending = _pending, None
    _imported, code = _module_by_name(name) if name else _script(str(path))
    _imported.__name__ = MAIN_IN_CHILD
    sys.modules[MAIN] = sys.modules[MAIN_IN_CHILD] = _imported
    exec(code, vars(_imported))
    return _imported


def _module_by_name(name: str) -> tuple[ModuleType, Any]:
    spec: Any = find_spec(name)
    if spec is None:
        raise ModuleNotFoundError(f"the main module {name} no longer exists", name=name)
    return module_from_spec(spec), spec.loader.get_code(name)


def _script(path: str) -> tuple[ModuleType, Any]:
    module = ModuleType(MAIN_IN_CHILD)
    module.__file__ = path
    with open(path, "rb") as file:
        return module, compile(file.read(), path, "exec")
