"""A program that gevent has patched runs its handlers in child processes."""

import signal

from child_handlers import notes
from scripted_programs import GUARD, ProgramTest

PATCH = "from gevent import monkey; monkey.patch_all()"

NO_GRACE = """
import quorumlog._worker.worker
quorumlog._worker.worker._STOP_AT_CLOSING = 60
grace_period = 0
"""

SLEEPER = """
def handle(job):
    try:
        child_handlers.note("running")
        time.sleep(600)
    except BaseException as error:
        child_handlers.note("errors", f"{type(error).__name__} {job.cancel_reason}")
        raise
"""


class GeventTest(ProgramTest):
    def test_a_signal_closes_the_worker_and_stops_its_handler(self) -> None:
        for number in (signal.SIGTERM, signal.SIGINT):
            with self.subTest(number):
                self.setUp()
                self.write("app.py", prelude=PATCH, guard=SLEEPER + NO_GRACE + GUARD)
                program = self.launch("app.py", "nothing")
                self.await_running()
                program.send_signal(number)
                output = program.communicate(timeout=30)[0]
                self.assertEqual(0, program.returncode, output)
                self.assertEqual((["Canceled closing"], ["postponed"]), (notes("errors"), notes("outcomes")))

    def test_a_handler_learns_a_reason_that_arrives_after_its_interruption(self) -> None:
        self.write("app.py", prelude=PATCH, guard=NO_GRACE + GUARD)
        program = self.launch("app.py", "notes_its_reason")
        self.await_running()
        program.terminate()
        output = program.communicate(timeout=30)[0]
        self.assertEqual((["closing"], ["postponed"]), (notes("reasons"), notes("outcomes")), output)

    def test_children_are_forked_if_only_the_parent_is_patched(self) -> None:
        self.write("app.py", prelude=f"{GUARD}\n    {PATCH}")  # The same happens in gunicorn's gevent workers.
        self.assertEqual(("", ["done"]), (self.output_of("app.py", "nothing", "forked"), notes("outcomes")))
        self.assertNotIn(notes("pids")[0], notes("imports"))

    def test_patched_children_are_not_forked(self) -> None:
        self.write("app.py", prelude=PATCH)
        self.assertIn("the import leaves the patches of gevent", self.output_of("app.py", "nothing", "forked"))
        self.assertEqual(["done"], notes("outcomes"))
