import unittest

from shared_cases import lines

from quorumlog import Job, Reject
from quorumlog._setup.setup import Policy
from quorumlog._worker.outcome import failure
from quorumlog._worker.report import Report


class Unprintable(Reject):
    def __str__(self) -> str:
        raise AttributeError("response")


class GroupError(Exception):
    """Stands in for ExceptionGroup, which Python 3.10 lacks."""

    exceptions = (OSError("refused"),)


def caused(error: Exception, cause: Exception) -> Exception:
    error.__cause__ = cause
    return error


def reason_of(error: Exception) -> bytes:
    report = failure(Job.of({}), error, None)[1]
    assert report
    assert report.reason is not None
    return report.reason.encode()


def repeated(words: str) -> str:
    return "".join(int(count) * chr(int(code, 16)) for count, code in (word.split("*") for word in words.split()))


class ReasonTest(unittest.TestCase):
    def test_shared_cases(self) -> None:
        for line in lines("texts.txt"):
            if line.startswith("cut "):
                text, expected = map(repeated, line.removeprefix("cut ").split(" -> "))
                self.assertEqual(expected.encode(), reason_of(Reject(text)), line)

    def test_credentials_in_urls_are_masked(self) -> None:
        for line in lines("texts.txt"):
            if line.startswith("mask "):
                text, answer = line.removeprefix("mask ").split(" -> ")
                expected = text if answer == "same" else answer
                self.assertEqual(expected.encode(), reason_of(Reject(text)))
                wrapped = reason_of(caused(ValueError(), OSError(text)))
                self.assertEqual(f"ValueError; caused by OSError: {expected}".encode(), wrapped)

    def test_huge_message_is_masked_before_it_is_cut(self) -> None:
        for line in lines("texts.txt"):
            if line.startswith("flood "):
                flood = line.removeprefix("flood ") * 200_000
                text = f"x://ann:{'s3cret' * 200}@host ://{flood} ://a:{flood} ?{flood} ?a={flood}"
                self.assertRegex(reason_of(OSError(text)), rb"^OSError: x://ann:\*\*\*@host ")

    def test_mark_ends_a_reason_that_has_grown_beyond_the_limit(self) -> None:
        report = failure(Job.of({}), ValueError("a" * 1000), "time-limit")[1]
        assert report
        self.assertRegex(report.reason or "", r"^(?=.{1024}$)the time limit is over: ValueError: a+\.\.\.$")
        of_celery = Report("fail", reason="€" * 400).command(
            Policy("mail", "workers", 30, 600, False, 5, "mail:dead"), "c", ["1-0"]
        )
        self.assertIn(("€" * 340 + "...").encode(), of_celery)

    def test_root_cause_is_named_once(self) -> None:
        self.assertEqual(b"OSError: refused", reason_of(OSError("refused")))
        self.assertEqual(b"ValueError: a; caused by OSError: refused", reason_of(caused(ValueError("a"), GroupError())))
        self.assertEqual(b"ValueError: OSError: b", reason_of(caused(ValueError("OSError: b"), OSError("b"))))

    def test_long_message_leaves_room_for_the_cause(self) -> None:
        error = caused(ValueError("€" * 9000 + "OSError: b"), OSError("b"))
        self.assertIn(b"...; caused by OSError: b", reason_of(error)[:1024])

    def test_cycle_of_causes_ends(self) -> None:
        error = ValueError("loop")
        self.assertEqual(b"ValueError: loop", reason_of(caused(error, error)))

    def test_missing_message_does_not_change_the_outcome(self) -> None:
        report = Report("reject", reason="Unprintable", stack=f"{__name__}.Unprintable")
        self.assertEqual(("rejected", report), failure(Job.of({}), Unprintable(), None))
        self.assertEqual(b"Reject; caused by TimeoutError", reason_of(caused(Reject(), TimeoutError())))
