"""With `max_jobs_per_child=1`, children are forks of a template, unless its import leaves something to share."""

import gzip
import logging
import os
import signal
from collections.abc import Callable
from typing import Any
from unittest.mock import patch

from child_handlers import handle, note, notes, path
from scripted_children import ChildrenTest, is_alive
from scripted_link import RELEASED, until
from scripted_programs import ProgramTest
from scripted_retries import REPORTS

from quorumlog import Job, JobsError, Worker

# Each statement leaves something that the worker's log then names.
OBSTACLES = {
    "threading.Thread(target=time.sleep, args=[600], name='poller', daemon=True).start()": "the thread 'poller'",
    "faulthandler.dump_traceback_later(600)": "a thread of a C library",
    "kept = socket.socketpair()": "the open socket:",
    "kept = path('data').open('w')": "data open for writing",
    "import fcntl; kept = path('data').open('a'); fcntl.flock(kept, fcntl.LOCK_SH)": "a lock on ",
    "kept = multiprocessing.get_context('fork').Lock()": "the shared memory ",
    "import tempfile; kept = tempfile.TemporaryDirectory(dir=path(''))": "the temporary path ",
    "import tempfile; os.close(tempfile.mkstemp(dir=path(''))[0])": "the temporary path ",
    "os.makedirs(path(f'scratch-{os.getpid()}'))": "scratch-",
    "import random; kept = random.Random()": "a random generator of the class random.Random",
    "start_subprocess()": "a subprocess",
    "signal.signal(signal.SIGCHLD, signal.SIG_IGN)": "SIGCHLD ignored",
}

HARMLESS = """
import atexit, gzip, random, secrets, tempfile
tempfile.TemporaryDirectory().cleanup()
atexit.register(lambda: note("exits", os.getpid()))
log = path("log").open("a")
lines = path("lines").open("rb", buffering=0)
lines.readline()

def uses_the_import(job):
    global archive
    note("seen", f"{lines.readline().decode().strip()} {random.random()}")
    log.write(job.text("word") + "\\n")
    archive = gzip.open(path("archive"), "at")
    archive.write(job.text("word"))
"""

BACKGROUND = """
import contextlib

@contextlib.contextmanager
def transaction():
    try:
        yield
    finally:
        note("rollbacks")

def read_forever(pipe, started):
    with transaction():
        started.set()
        pipe.read()

def leaves_a_reader(job):
    global unflushed
    started = threading.Event()
    threading.Thread(target=read_forever, args=[open(os.pipe()[0], "rb"), started], daemon=True).start()
    started.wait()
    unflushed = path("log").open("a")
    unflushed.write("written")
"""


class ForksTest(ChildrenTest):
    def start(self, handler: Callable[[Job], object] = handle, **options: Any) -> Worker:
        return super().start(handler, max_jobs_per_child=1, **options)

    def signal_template(self, number: int) -> None:
        os.kill(int(notes("imports")[-1]), number)

    def test_one_import_serves_all_jobs_and_each_has_its_own_process(self) -> None:
        with self.assertLogs("application", logging.INFO) as logs, self.start(concurrency=2):
            for action in ("logs", "uses_asyncio", "uses_its_process"):
                self.assertRegex(self.finish(action), "^XACK")
        self.assertEqual(["sent to ada", "failed"], [record.getMessage() for record in logs.records])
        self.assertEqual(["alarm", "1", "1", "0"], notes("seen"))
        self.assertEqual(4, len({*notes("pids"), notes("imports")[0]}))
        self.assertEqual(1, len(notes("imports")))

    def test_a_fork_has_its_own_offsets_and_random_numbers_and_writes_its_files_at_its_exit(self) -> None:
        path("lines").write_text("first\nsecond\nthird\n")
        note("prelude", HARMLESS)
        with self.start():
            self.finish("uses_the_import", "word", "one")
            until(lambda: not is_alive(notes("pids")[0]))
            path("log").rename(path("rotated"))
            for count, word in ((2, "two"), (3, "three")):  # The second child may be older than the rotation.
                self.finish("uses_the_import", "word", word)
                until(lambda: not any(map(is_alive, notes("pids"))))
                self.assertEqual(count, len(set(notes("seen"))))
        self.assertEqual(1, len(notes("imports")))
        self.assertEqual({"second"}, {seen.split()[0] for seen in notes("seen")})
        self.assertEqual((["one", "two", "three"], "three"), (notes("rotated") + notes("log"), notes("log")[-1]))
        self.assertEqual(b"onetwothree", gzip.decompress(path("archive").read_bytes()))
        self.assertLessEqual(set(notes("pids")), set(notes("exits")))

    @patch("quorumlog._worker.children.child.KILL_DELAY", 600)
    def test_the_exit_of_a_fork_leaves_its_daemon_threads_alone(self) -> None:
        note("prelude", BACKGROUND)
        self.start()
        self.finish("leaves_a_reader")
        until(lambda: not is_alive(notes("pids")[0]))
        self.assertEqual((["written"], []), (notes("log"), notes("rollbacks")))

    def test_each_child_imports_for_itself_if_the_import_leaves_something_to_share(self) -> None:
        for statement, obstacle in OBSTACLES.items():
            with self.subTest(statement):
                self.setUp()
                note("prelude", statement)
                with self.assertLogs("quorumlog", logging.WARNING) as logs, self.start():
                    self.assertEqual(2, len(notes("imports")))
                self.assertIn(obstacle, logs.output[0])

    def test_a_crash_has_its_signal_or_status_and_ends_the_subprocesses(self) -> None:
        self.start()
        self.assertIn("the handler's process was killed by SIGSEGV ", self.finish("crashes"))
        until(lambda: not is_alive(notes("subprocesses")[0]))
        self.assertIn("the handler's process has exited with status 3 ", self.finish("exits"))
        self.assertEqual(1, len(notes("imports")))

    def test_a_canceled_handler_is_interrupted(self) -> None:
        self.start()
        self.send("blocks")
        self.await_running()
        self.link.always("XCLAIM", [])
        until(lambda: self.results)
        self.assertEqual((["True"], False), (notes("cleanup"), is_alive(notes("pids")[0])))

    def test_closing_kills_a_fork_that_holds_the_gil(self) -> None:
        with self.start():
            self.send("holds_the_gil")
            self.await_running()
        self.assertEqual(RELEASED, self.link.wait_for(REPORTS))
        until(lambda: not any(map(is_alive, notes("imports") + notes("pids") + notes("subprocesses"))))

    def test_a_running_job_survives_the_template_and_later_jobs_get_a_new_one(self) -> None:
        self.start()
        self.send("waits_for_go")
        self.await_running()
        self.signal_template(signal.SIGKILL)
        until(lambda: len(notes("imports")) == 2)
        path("go").touch()
        until(lambda: self.results)
        for _ in range(2):
            self.finish("nothing")
        self.assertEqual(["done"] * 3, [result.outcome for result in self.results])
        self.assertEqual(2, len(notes("imports")))

    @patch("quorumlog._worker.children.fork._STATUS_WAIT", 0)
    def test_a_crash_is_noticed_while_the_template_is_dead_or_stopped(self) -> None:
        for number in (signal.SIGKILL, signal.SIGSTOP):
            with self.subTest(number):
                self.setUp()
                self.start()
                self.signal_template(number)
                self.assertIn("its template process could not report the status", self.finish("exits"))

    def test_a_fork_that_cannot_start_gets_a_new_template(self) -> None:
        path("logs").mkdir()
        note("prelude", "kept = path('logs/log').open('a') if path('logs').exists() else None")
        self.start()
        path("logs").rename(path("old logs"))
        for _ in range(2):
            self.assertRegex(self.finish("nothing"), "^XACK")
        first, _ = notes("imports")
        until(lambda: not is_alive(first))

    def test_a_template_that_cannot_import_fails_the_start(self) -> None:
        path("broken").touch()
        with self.assertRaisesRegex(JobsError, "could not start: ImportError: the deployment is broken"):
            self.start()


class ForkingProgramsTest(ProgramTest):
    def test_killing_the_parent_kills_the_template_and_a_fork_that_holds_the_gil(self) -> None:
        self.write("app.py")
        program = self.launch("app.py", "holds_the_gil", "forked")
        self.await_running()
        program.kill()
        until(lambda: not any(map(is_alive, notes("imports") + notes("pids") + notes("subprocesses"))))
        self.assertNotIn(notes("pids")[0], notes("imports"))

    def test_a_signal_to_every_process_leaves_a_running_job_its_grace_period(self) -> None:
        self.write("app.py", prelude="print('imported', end=' ')")
        program = self.launch("app.py", "waits_for_go", "forked")
        self.await_running()
        for group in notes("imports") + notes("pids"):
            os.killpg(int(group), signal.SIGTERM)
        path("go").touch()
        self.assertEqual("imported imported ", program.communicate(timeout=60)[0])
        self.assertEqual((0, ["done"]), (program.returncode, notes("outcomes")))
