"""Checks the layers that docs/internals/job-libraries.md describes. Imports for types and within functions count."""

import ast
import unittest
from collections.abc import Iterator
from graphlib import CycleError, TopologicalSorter
from importlib.util import resolve_name
from pathlib import Path

_PACKAGE = Path(__file__).parents[1] / "src" / "quorumlog"

# The layers from bottom to top, each with its folders and files. A private file stays outside the folders only if
# stored data names its module; see test_stored_names.py.
_LAYERS = {
    "values": ["_values", "_counts.py", "_death.py", "_retry_policy.py"],
    "connection": ["_connection"],
    "setup": ["_setup"],
    "producer": ["_producer"],
    "tracked": ["_tracked"],
    "worker": ["_worker"],
    "client": ["_client", "_errors.py", "__init__.py"],
    "testing": ["testing"],
    "command": ["_command", "__main__.py"],
    "frameworks": ["celery", "django"],
}
_HEIGHTS = {entry: height for height, entries in enumerate(_LAYERS.values()) for entry in entries}


def _package_of(file: Path) -> str:
    return ".".join([_PACKAGE.name, *file.parent.parts])


def _module_of(file: Path) -> str:
    return _package_of(file) if file.stem == "__init__" else f"{_package_of(file)}.{file.stem}"


_FILES = {_module_of(file): file for file in sorted(path.relative_to(_PACKAGE) for path in _PACKAGE.rglob("*.py"))}


def _imported_modules(file: Path) -> Iterator[str]:
    for node in ast.walk(ast.parse((_PACKAGE / file).read_text("utf-8"))):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            source = resolve_name("." * node.level + (node.module or ""), _package_of(file))
            for alias in node.names:
                submodule = f"{source}.{alias.name}"
                yield submodule if submodule in _FILES else source


def _imported_files(file: Path) -> list[Path]:
    return [_FILES[module] for module in _imported_modules(file) if module.partition(".")[0] == _PACKAGE.name]


class LayersTest(unittest.TestCase):
    def test_the_layers_list_exactly_the_folders_and_files_of_the_package(self) -> None:
        self.assertEqual(set(_HEIGHTS), {file.parts[0] for file in _FILES.values()})

    def test_no_file_imports_from_a_higher_layer(self) -> None:
        forbidden = [
            f"{file} imports {imported}"
            for file in _FILES.values()
            for imported in _imported_files(file)
            if _HEIGHTS[imported.parts[0]] > _HEIGHTS[file.parts[0]]
        ]
        self.assertEqual([], forbidden)

    def test_no_files_import_each_other_in_a_cycle(self) -> None:
        try:
            TopologicalSorter({file: _imported_files(file) for file in _FILES.values()}).prepare()
        except CycleError as error:
            self.fail("these files form a cycle: " + " imports ".join(map(str, reversed(error.args[1]))))
