"""Runs whole programs with `processes=True`, and sends them signals."""

import os
import signal

from child_handlers import notes, path
from scripted_children import is_alive
from scripted_link import until
from scripted_programs import GUARD, ProgramTest

LOGGING = """
import logging
log = logging.getLogger(__name__)

def stamp(record):
    record.trace = child_handlers.trace.get("none")[:2]
    return True

traced = logging.StreamHandler()
traced.setFormatter(logging.Formatter("%(trace)s %(message)s"))
traced.addFilter(stamp)
logging.getLogger("traced").addHandler(traced)
logging.getLogger("traced").propagate = False
logging.basicConfig(format="%(name)s %(message)s")

def hide_argument(record):
    record.args = tuple("***" if each == "s3cret" else each for each in record.args)
    return True

def hide_word(record):
    record.msg = record.msg.replace("t0ken", "***")
    return True

def handle(job):
    log.info("%s for %s", "s3cret", child_handlers.Path("ada"))
    logging.getLogger("other").warning("t0ken costs %.1f", __import__("decimal").Decimal(2))
    logging.getLogger("traced").warning("once")
    logging.getLogger("disabled").warning("hidden")

if __name__ == "__main__":
    log.setLevel(logging.INFO)
    log.addFilter(hide_argument)
    logging.root.handlers[0].addFilter(hide_word)
    logging.getLogger("disabled").disabled = True
"""

# The program inherits orphans, as the first process of a container does.
ORPHANS = """
import ctypes, subprocess
from quorumlog._worker.children import orphans

def handle(job):
    for command in ("sleep 0.1 & echo $!", "setsid sh -c 'sleep 0.1 & echo $!'"):
        child_handlers.note("orphans", subprocess.check_output(command, shell=True, text=True).strip())
    child_handlers.waits_for_go(job)

if __name__ == "__main__":
    PR_SET_CHILD_SUBREAPER = 36
    assert ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
    orphans._FIRST_PID, orphans._INTERVAL = os.getpid(), 0.2
    own = [subprocess.Popen(["sh", "-c", "exit 7"], start_new_session=is_new) for is_new in (False, True)]
    atexit.register(lambda: print(*(each.wait() for each in own)))
"""


class ChildProgramsTest(ProgramTest):
    def test_the_log_passes_the_parents_filters_also_for_the_main_module(self) -> None:
        self.write("app.py", guard=LOGGING + GUARD)
        lines = self.output_of("app.py", "nothing").splitlines()
        self.assertCountEqual(["__main__ *** for ada", "other *** costs 2.0", "in once"], lines)

    def test_orphans_leave_no_zombies_and_the_programs_own_subprocess_keeps_its_status(self) -> None:
        self.write("app.py", guard=ORPHANS + GUARD)
        program = self.launch("app.py", "nothing")
        self.await_running()
        self.assertEqual(2, len(notes("orphans")))
        until(lambda: not any(os.path.exists(f"/proc/{pid}") for pid in notes("orphans")))
        path("go").touch()
        self.assertEqual("7 7\n", program.communicate(timeout=60)[0])

    def test_the_main_module_may_define_the_handler_its_errors_and_the_client(self) -> None:
        for name, command in (("app.py", "app.py"), ("app.py", "-m app"), ("pkg/__main__.py", "-m pkg")):
            with self.subTest(command):
                self.setUp()
                self.write(name)
                self.assertIn("['trace', 'in']", self.output_of(*command.split(), "own"))
                self.assertEqual(["rejected"], notes("outcomes"))
                self.assertEqual(["__mp_main__", "__main__"], notes("exits"))

    def test_an_unguarded_worker_gets_an_error_and_starts_one_child(self) -> None:
        self.write("app.py", guard="if True:")
        self.assertRegex(self.output_of("app.py", "nothing"), "JobsError: .* start the worker under `if __name__")
        self.assertEqual((2, []), (len(notes("imports")), notes("outcomes")))

    def test_a_handler_under_the_guard_gets_an_error(self) -> None:
        self.write("app.py", definition="handle = lambda job: None")
        path("app.py").write_text(path("app.py").read_text().replace("def handle(", "def unused("))
        output = self.output_of("app.py", "nothing")
        self.assertRegex(output, "JobsError: .*handler is not importable, because importing __main__ does not define")

    def test_killing_the_parent_kills_a_child_that_holds_the_gil_and_its_subprocess(self) -> None:
        self.write("app.py")
        program = self.launch("app.py", "holds_the_gil", "fork")
        self.await_running()
        program.kill()
        until(lambda: not any(map(is_alive, notes("pids") + notes("subprocesses"))))
        self.assertTrue(is_alive(notes("forks")[0]))

    def test_a_signal_to_every_process_leaves_a_running_job_its_grace_period(self) -> None:
        for number in (signal.SIGTERM, signal.SIGINT):
            with self.subTest(number):
                self.setUp()
                self.write("app.py")
                program = self.launch("app.py", "waits_for_go")
                self.await_running()
                for group in (program.pid, int(notes("pids")[0])):
                    os.killpg(group, number)
                path("go").touch()
                self.assertEqual("", program.communicate(timeout=60)[0])
                self.assertEqual((0, ["done"]), (program.returncode, notes("outcomes")))
