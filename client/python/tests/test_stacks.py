import builtins
import re
import unittest
from collections.abc import Callable
from functools import partial
from itertools import pairwise

from quorumlog import Reject
from quorumlog._values.stacks import MAX_BYTES, stack_of


class Outer:
    class Failure(Exception):
        pass


def caught(call: Callable[[], object]) -> BaseException:
    try:
        call()
    except BaseException as error:
        return error
    raise AssertionError("nothing was raised")


def look_up(key: str) -> None:
    raise KeyError(key, "a literal secret")


def wrap(key: str) -> None:
    try:
        look_up(key)
    except KeyError as error:
        raise Outer.Failure(key) from error


def recurse() -> None:
    recurse()


def outline(error: BaseException) -> list[str]:
    """A frame appears as its function's name."""
    return [re.sub(r'^  File ".*test_stacks.py", line \d+, in ', "", line) for line in stack_of(error).split("\n")]


class StacksTest(unittest.TestCase):
    def test_stack_has_classes_and_frames_but_neither_messages_nor_source(self) -> None:
        first, second = (caught(partial(wrap, key)) for key in ("ada", "bob"))
        vars(first)["__notes__"] = ["ada"]
        expected = [f"{__name__}.Outer.Failure", "wrap", "caught", "Caused by: KeyError", "look_up", "wrap"]
        self.assertEqual(expected, outline(first))
        self.assertEqual(stack_of(first), stack_of(second))

    def test_context_counts_unless_it_is_suppressed(self) -> None:
        error = Reject("ada")
        error.__context__ = OSError("ada")
        self.assertEqual(["quorumlog._errors.Reject", "While handling: OSError"], outline(error))
        error.__suppress_context__ = True
        self.assertEqual(["quorumlog._errors.Reject"], outline(error))

    def test_members_of_a_group_are_causes(self) -> None:
        class Backport(Exception):
            subgroup = None
            exceptions = property(lambda self: self.args[1])

        member = ValueError()
        member.__cause__ = OSError()
        group = getattr(builtins, "ExceptionGroup", Backport)("ada", [member, TypeError()])
        self.assertEqual(["Caused by: ValueError", "Caused by: OSError", "Caused by: TypeError"], outline(group)[1:])

    def test_cycle_ends_and_a_long_chain_keeps_its_root(self) -> None:
        chain = [*(ValueError() for _ in range(30)), OSError()]
        for error, cause in pairwise([*chain, chain[0]]):
            error.__cause__ = cause
        self.assertEqual(["ValueError", *["Caused by: ValueError"] * 6, "Caused by: OSError"], outline(chain[0]))

    def test_deep_error_leaves_room_for_its_cause(self) -> None:
        error = caught(recurse)
        error.__cause__ = caught(lambda: look_up("ada"))
        lines = outline(error)
        self.assertEqual(["RecursionError", "recurse"], lines[:2])
        self.assertEqual(["recurse", "\t...", "Caused by: KeyError", "look_up", "<lambda>", "caught"], lines[-6:])
        self.assertIn(len(stack_of(error).encode()), range(MAX_BYTES - 512, MAX_BYTES + 1))

    def test_any_file_name_gives_one_short_line(self) -> None:
        code = compile("1 / 0", "a\nb\udc80" + "ä" * 1000, "exec")
        line = stack_of(caught(lambda: exec(code))).split("\n")[1]
        self.assertRegex(line, r'^  File "a\\nb\?ä+\.\.\.$')
        self.assertLessEqual(len(line.encode()), 512)

    def test_broken_error_has_at_least_its_class(self) -> None:
        class Broken(Exception):
            subgroup = None
            exceptions = property(lambda self: 1 / 0)

        self.assertEqual("Broken", stack_of(Broken()))
