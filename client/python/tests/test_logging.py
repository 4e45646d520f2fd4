from scripted_link import REPORTS, ScriptedTest, raising

from quorumlog import JobsError


class LoggingTest(ScriptedTest):
    def test_failures_of_a_handler_and_a_listener_have_their_reasons(self) -> None:
        error = ValueError("100%s wrong")
        self.link.deliver("1-0")
        with self.assertLogs("quorumlog") as logs:
            self.jobs.worker(self.mail, on_result=lambda result: 1 / 0).start(raising(error))
            self.link.wait_for(REPORTS)
        of_handler, of_listener = logs.records
        self.assertEqual("job 1-0 of 'mail' has failed: ValueError: 100%s wrong", of_handler.getMessage())
        self.assertIn(error, of_handler.exc_info or ())
        self.assertIn("'mail': ZeroDivisionError", of_listener.getMessage())

    def test_end_of_a_worker_has_its_reason(self) -> None:
        self.link.always("XREADGROUP", JobsError("NOPERM no right"))
        with self.assertLogs("quorumlog", "ERROR") as logs:
            self.assertRaises(JobsError, self.worker().run, print)
        self.assertRegex(logs.records[0].getMessage(), "has failed: .*NOPERM no right")
