from contextvars import ContextVar, copy_context

from scripted_link import FIELDS, ScriptedTest, until

from quorumlog import Job
from quorumlog.testing import FakeJobs

language = ContextVar("language", default="en")


class ContextTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.seen: list[str] = []

    def switch(self, job: Job) -> None:
        self.seen.append(language.get())
        language.set("de")

    def test_variable_reaches_the_listener_but_not_the_next_job(self) -> None:
        self.link.deliver("1-0")
        self.link.deliver("2-0")
        self.jobs.worker(self.mail, on_result=lambda result: self.switch(result.job)).start(self.switch)
        until(lambda: len(self.seen) == 4)
        self.assertEqual(["en", "de", "en", "de"], self.seen)

    def test_drained_job_gets_a_copy_of_the_variables_of_its_test(self) -> None:
        jobs = FakeJobs()
        jobs.queue("mail").send_all([FIELDS, FIELDS])
        context = copy_context()
        context.run(language.set, "fr")
        context.run(jobs.drain, "mail", self.switch)
        self.assertEqual(["fr", "fr", "fr"], [*self.seen, context[language]])
