"""Copies the errors that pickle loses or refuses."""

import argparse
import json
import os
import socket
import subprocess
import threading
import traceback
import unittest
from dataclasses import dataclass
from typing import Any

from quorumlog import JobsError, Retry
from quorumlog._worker.children.copies import Copy


class FormattingError(Exception):
    def __init__(self, status: int) -> None:
        super().__init__(f"status {status}")


@dataclass(frozen=True)
class FrozenError(Exception):
    status: int


class SlotsError(Exception):
    __slots__ = ("status",)

    def __init__(self) -> None:
        self.status = 429

    def __str__(self) -> str:
        return str(self.status)


class Unloadable:
    def __reduce__(self) -> tuple[Any, ...]:
        return int, ("no number",)


class Descriptor:
    def __init__(self) -> None:
        self.fd = os.open(os.devnull, os.O_RDONLY)

    def __del__(self) -> None:
        os.close(self.fd)


def copied(value: object) -> Any:
    return Copy.of(value).load()


def lines_of(error: BaseException) -> list[str]:
    """It omits the lines that mark columns."""
    return [line for line in "".join(traceback.format_exception(error)).splitlines() if line.strip(" ~^")]


class CopiesTest(unittest.TestCase):
    def test_an_error_keeps_its_class_message_and_attributes(self) -> None:
        for error in (
            FormattingError(429),
            FrozenError(429),
            SlotsError(),
            FileNotFoundError(2, "No such file", "a.txt"),
            UnicodeDecodeError("utf-8", b"\xff", 0, 1, "invalid"),
            json.JSONDecodeError("bad", "{", 1),
            subprocess.CalledProcessError(1, ["false"], stderr=b"why"),
            SyntaxError("bad", ("a.py", 1, 2, "x y")),
            JobsError("no", kind="full"),
            Retry(3, "later"),
            SystemExit(3),
        ):
            with self.subTest(repr(error)):
                copy = copied(error)
                self.assertEqual((type(error), str(error), vars(error)), (type(copy), str(copy), vars(copy)))

    def test_a_traceback_reads_as_the_original_with_its_causes(self) -> None:
        def fail() -> None:
            try:
                raise KeyError("first")
            except KeyError:
                raise ValueError("second")  # noqa: B904

        with self.assertRaises(ZeroDivisionError) as caught:
            try:
                fail()
            except ValueError as error:
                raise ZeroDivisionError("third") from error
        self.assertEqual(lines_of(caught.exception), lines_of(copied(caught.exception)))

    def test_a_local_class_keeps_its_bases_and_members_and_matches_its_namesake(self) -> None:
        class Throttled(TimeoutError):
            factor = 2

            @property
            def delay(self) -> int:
                return self.factor * seconds

        seconds = 4
        copy = copied(Throttled("slow"))
        self.assertIsInstance(copy, Throttled)
        self.assertEqual(("Throttled", "slow", 8), (type(copy).__name__, str(copy), copy.delay))

    def test_only_what_belongs_to_a_process_is_replaced(self) -> None:
        with socket.socket() as connection:
            error = ValueError(connection, {"lock": threading.Lock(), "delay": lambda: 7})
            vars(error)["itself"] = error
            copy = copied(error)
            self.assertEqual(repr(connection), repr(copy.args[0]))
        self.assertEqual(7, copy.args[1]["delay"]())
        self.assertIs(copy, copy.itself)

    def test_a_copy_has_no_finalizer(self) -> None:
        descriptor = Descriptor()
        self.assertEqual(descriptor.fd, copied(ValueError(descriptor)).args[0].fd)
        os.fstat(descriptor.fd)

    def test_an_error_that_cannot_be_copied_keeps_its_reason_and_its_stack(self) -> None:
        class Uncopyable(Exception):
            __slots__ = ("status",)

            def __getattr__(self, name: str) -> object:
                raise OSError(name)

        try:
            raise Uncopyable("no")
        except Uncopyable as error:
            copy = copied(error)
        self.assertEqual("Uncopyable: no", str(copy))
        self.assertIn('    raise Uncopyable("no")', lines_of(copy))

    def test_an_attribute_that_is_too_large_or_fails_to_load_leaves_the_rest(self) -> None:
        for attribute in (Unloadable(), argparse.Namespace(rows=b"x" * 5_000_000)):
            with self.subTest(type(attribute)):
                error = FormattingError(429)
                vars(error).update(attribute=attribute, status=429)
                copy = copied(error)
                self.assertEqual((FormattingError, 429), (type(copy), copy.status))
                self.assertFalse(hasattr(copy.attribute, "rows"))
