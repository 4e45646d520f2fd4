import logging
import sys
import unittest

from scripted_link import REPORTS, ScriptedTest, raising, until, wait
from shared_cases import lines

from quorumlog import JobsError
from quorumlog._values.log import escape, log

FORGED = "a\nforged\x1b[2J"
ESCAPED = r"a\nforged\u001b[2J"


class LoggingTest(ScriptedTest):
    def test_failures_of_a_handler_and_a_listener_have_their_reasons(self) -> None:
        error = ValueError("100%s wrong")
        self.link.deliver("1-0")
        with self.assertLogs("quorumlog") as logs:
            self.jobs.worker(self.mail, on_result=lambda result: 1 / 0).start(raising(error))
            self.link.wait_for(REPORTS)
            self.jobs.close()
        of_handler, of_listener = logs.records
        self.assertEqual("job 1-0 of 'mail' has failed: ValueError: 100%s wrong", of_handler.getMessage())
        self.assertIn(error, of_handler.exc_info or ())
        self.assertIn("'mail': ZeroDivisionError", of_listener.getMessage())

    def test_end_of_a_worker_has_its_reason(self) -> None:
        self.link.always("XREADGROUP", JobsError("NOPERM no right"))
        with self.assertLogs("quorumlog", "ERROR") as logs:
            self.assertRaises(JobsError, self.worker().run, print)
        self.assertRegex(logs.records[0].getMessage(), "has failed: .*NOPERM no right")

    def test_every_line_names_a_tracked_job_by_its_escaped_id(self) -> None:
        self.link.always("XCLAIM", [])
        self.link.once("XREADGROUP", [["mail", [["1-0", ["job-serial", "7", "job-key", FORGED]]]]])
        with self.assertLogs("quorumlog") as logs, self.worker().start(wait):
            until(lambda: self.outcomes)
        self.assertEqual([True, True], [f"job 7:{ESCAPED} of 'mail'" in line for line in logs.output])

    def test_message_of_an_error_is_escaped_in_the_log_and_stored_as_it_is(self) -> None:
        with self.assertLogs("quorumlog") as logs:
            [report] = self.reports_of(raising(ValueError(FORGED)))
        self.assertIn(f"REASON ValueError: {FORGED} IFOWNER", report)
        self.assertEqual(2, logs.output[0].count(ESCAPED))
        self.assertIn("in handler\n", logs.output[0])

    def test_credentials_reach_neither_the_cluster_nor_any_formatter(self) -> None:
        error = ValueError("for 'https://ann:s3cret@api.test'\nFor more")
        error.__context__ = OSError("/v1?key=s3cret")
        with self.assertLogs("quorumlog") as logs:
            [report] = self.reports_of(raising(error))
        self.assertNotIn("s3cret", report + logs.output[0])
        self.assertEqual(2, logs.output[0].count(r"for 'https://ann:***@api.test'\nFor more"))
        self.assertIn("OSError: /v1?key=***", logs.output[0])
        self.assertIsNone(logs.records[0].exc_info)


class EscapeTest(unittest.TestCase):
    def logged(self, error: BaseException) -> str:
        with self.assertLogs("quorumlog") as logs:
            log.warning("failed", exc_info=error)
        return logs.output[0]

    def test_shared_cases(self) -> None:
        for line in lines("texts.txt"):
            if not line.startswith("escape "):
                continue
            _, *codes, _, answer = line.split()
            for code in codes:
                character = chr(int(code, 16))
                expected = {"code": rf"\u{code}", "same": character}.get(answer, answer)
                self.assertEqual(f"a{expected}b{expected}", escape(f"a{character}b{character}"), line)

    def test_causes_are_escaped_also_in_a_cycle(self) -> None:
        error, cause, context = ValueError("outer"), OSError(FORGED), KeyboardInterrupt(FORGED)
        error.__cause__, cause.__context__, context.__cause__ = cause, context, error
        self.assertEqual(2, self.logged(error).count(ESCAPED))

    def test_no_other_part_of_an_error_starts_a_line(self) -> None:
        errors: list[BaseException] = [SyntaxError(FORGED, (FORGED, 1, 1, FORGED))]
        if sys.version_info >= (3, 11):
            errors += [ExceptionGroup(FORGED, [ValueError(FORGED)]), ValueError()]  # noqa: F821
            errors[-1].add_note(FORGED)
        for error in errors:
            self.assertNotRegex(self.logged(error), r"\n[ |]*\| forged|\nforged|\x1b")

    def test_harmless_record_is_left_to_the_formatter_of_the_application(self) -> None:
        error = ValueError("wrong")
        record = logging.makeLogRecord({"msg": "%s", "args": ("a",), "exc_info": (ValueError, error, None)})
        log.filter(record)
        self.assertEqual(("%s", ("a",), None), (record.msg, record.args, record.exc_text))
