import io
import logging
import os
import signal
import subprocess
import sys
import tempfile
from contextlib import redirect_stderr
from pathlib import Path
from typing import Any
from unittest.mock import patch

from scripted_link import ScriptedTest, opened

from quorumlog import Jobs, JobsError, Worker
from quorumlog._command.loading import load_in_child
from quorumlog._command.main import main
from quorumlog._connection.settings import Settings

APPLICATION = """
import signal
from quorumlog import JobRouter, Jobs, JobType, Middleware

calls = []

class Tracing(Middleware):
    def run(self, job, call_next):
        calls.append("middleware")
        call_next()

jobs = Jobs(middleware=[Tracing()])
welcome = JobType("welcome", str)
router, limited, empty = JobRouter(), JobRouter(), JobRouter()

@router.on(welcome)
def route(payload, job): ...

limited.on(welcome, route, time_limit=60)

def send(job):
    calls.append(job.text("to"))
    signal.raise_signal(signal.SIGTERM)

def generator(job):
    yield

class Service:
    def handle(self, job): ...

service = Service()
"""

MODULES = {
    "shop": APPLICATION,
    "lacks_dependency": "import not_installed",
    "misspelled": "def send(job) pass",
    "exits": "import sys; sys.exit(0)",
    "interrupted": "raise KeyboardInterrupt",
    "declares": "import quorumlog; mail = quorumlog.Jobs().declare('mail', attempts=9, lazy=True); send = print",
    "caps": "from shop import *; from quorumlog import RetryPolicy; jobs.declare('mail', attempts=5);"
    " router.otherwise(send, retry=RetryPolicy(attempts=9, delay=1))",
}


class CommandTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        for name, source in MODULES.items():
            Path(directory.name, f"{name}.py").write_text(source)
            self.addCleanup(sys.modules.pop, name, None)
        self.replace(patch.object(sys, "path", [directory.name, *sys.path]))
        self.replace(patch.multiple(logging.root, handlers=[]))
        self.addCleanup(logging.root.setLevel, logging.root.level)
        self.new_link = self.replace(patch("quorumlog._client.jobs.Link", return_value=self.link))
        self.link.always("XQUEUE DECLARE", opened())

    def replace(self, replacement: Any) -> Any:
        self.addCleanup(replacement.stop)
        return replacement.start()

    def command(self, line: str) -> tuple[object, str]:
        """Returns the exit status and the standard error."""
        with redirect_stderr(io.StringIO()) as errors:
            try:
                status: object = main(line.split())
            except SystemExit as error:
                status = error.code
        return status, errors.getvalue()

    def assert_fails(self, status: int, pattern: str, line: str) -> str:
        self.link.always("XREADGROUP", JobsError("ERR the worker must not have started"))
        actual_status, errors = self.command(line)
        self.assertRegex(errors, pattern)
        self.assertEqual(status, actual_status)
        self.assertEqual([], self.link.requests("XREADGROUP"))
        return errors

    def worker_arguments(self, line: str) -> dict[str, Any]:
        with patch.object(Jobs, "worker") as new_worker:
            self.assertEqual(0, self.command(line)[0])
        return {"queues": [queue.name for queue in new_worker.call_args.args], **new_worker.call_args.kwargs}

    def test_it_runs_jobs_until_sigterm_and_logs_its_start(self) -> None:
        self.link.deliver("1-0")
        with patch.dict(os.environ, QUORUMLOG_SERVERS="127.0.0.1:2"):
            status, errors = self.command("worker shop:send mail")
        settings: Settings = self.new_link.call_args.args[0]
        self.assertEqual((0, ["ada"], 2), (status, sys.modules["shop"].calls, settings.servers[0].port))
        self.assertEqual(["XACK mail workers 1-0"], self.link.requests("XACK"))
        self.assertRegex(errors, r"INFO quorumlog: starting shop:send .*'mail'.*\n.*has closed\n$")

    def test_named_client_brings_its_middleware(self) -> None:
        self.link.deliver("1-0")
        self.assertEqual(0, self.command("worker shop:send mail --jobs shop:jobs")[0])
        self.assertEqual(["middleware", "ada"], sys.modules["shop"].calls)

    def test_logging_of_the_application_stays(self) -> None:
        logging.root.addHandler(logging.NullHandler())
        with patch.object(Worker, "run"):
            self.assertEqual((0, ""), self.command("worker shop:service.handle mail"))

    def test_options_reach_the_worker(self) -> None:
        options = "--concurrency 8 --processes --max-jobs-per-child 3 --rotate --time-limit 1.5 --grace-period 7"
        expected = {
            "queues": ["b", "a"],
            "concurrency": 8,
            "processes": True,
            "max_jobs_per_child": 3,
            "rotate": True,
            "weights": None,
            "time_limit": 1.5,
            "fail_when_hung": True,
            "grace_period": 7,
        }
        self.assertEqual(expected, self.worker_arguments(f"worker shop:router b a {options}"))
        self.assertEqual([3, 1], self.worker_arguments("worker shop:router b a --weights 3,1")["weights"])

    def test_repeated_queue_is_read_once(self) -> None:
        self.link.deliver("1-0")
        self.assertEqual(0, self.command("worker shop:send mail mail")[0])
        self.assertRegex(self.link.wait_for("XREADGROUP"), "STREAMS mail >$")

    def test_rotate_refuses_a_repeated_queue(self) -> None:
        self.link.deliver("1-0")
        status, errors = self.command("worker shop:send mail mail --rotate")
        self.assertNotEqual(0, status)
        self.assertRegex(errors, "'mail' only once.* use weights")
        self.assertNotIn("Traceback", errors)

    def test_only_a_time_limit_implies_fail_when_hung(self) -> None:
        self.assertTrue(self.worker_arguments("worker shop:limited mail")["fail_when_hung"])
        self.assertFalse(self.worker_arguments("worker shop:router mail")["fail_when_hung"])

    def test_missing_queue_gets_the_options_that_the_module_declares(self) -> None:
        self.link.always("XQUEUE", JobsError("NOPERM no right"))
        self.assert_fails(1, "error: NOPERM no right", "worker declares:send mail")
        self.assertIn("MAXDELIVER 9", self.link.wait_for("XQUEUE"))

    def test_attempts_that_the_module_has_declared_are_not_raised(self) -> None:
        self.link.deliver("1-0")
        self.assertEqual(0, self.command("worker caps:router mail")[0])
        self.assertEqual([], self.link.requests(".*MINDELIVER"))

    def test_group_chooses_among_several(self) -> None:
        self.link.deliver("1-0")
        self.assertEqual(0, self.command("worker shop:send mail --group workers")[0])
        self.assertEqual(["XQUEUE OPEN mail GROUP workers"], self.link.requests("XQUEUE OPEN"))

    def test_wrong_arguments_get_a_remedy_and_no_traceback(self) -> None:
        cases = {
            "": "usage: python -m quorumlog",
            "worker shop:send": "required: QUEUE",
            "worker shop.send mail": "must be MODULE:NAME",
            "worker shop: mail": "must be MODULE:NAME",
            "worker .shop:send mail": "must be MODULE:NAME",
            "worker src/shop.py:send mail": "must be MODULE:NAME",
            "worker shop.py:send mail": "leave out the ending .py",
            "worker missing.mail:send mail": "no module 'missing.mail' in .*PYTHONPATH",
            "worker shop:typo mail": "check the name 'typo' in .*shop.py",
            "worker shop:calls mail": "has the type list; name a function or a JobRouter",
            "worker shop:jobs mail": "is a client.*--jobs",
            "worker shop:welcome mail": "is a job type; name a JobRouter",
            "worker shop:Service mail": "is a class",
            "worker shop:empty mail": "has no routes",
            "worker shop:route mail": "only argument",
            "worker shop:generator mail": "remove its yield",
            "worker shop:send mail --jobs shop:router": "--jobs needs an instance of Jobs.*JobRouter",
            "worker shop:send mail --concurrency 0": "concurrency from 1",
            "worker shop:send mail --time-limit 0": "must be positive",
            "worker shop:send mail --max-jobs-per-child 1": "needs --processes",
            "worker shop:send mail bulk --weights 3:1": "--weights: needs whole numbers .* not '3:1'",
            "worker shop:send mail bulk --weights 3": "weights needs one number for each",
            "worker shop:send mail bulk --weights 3,1 --rotate": "weights and rotate",
            "worker shop:send mail mail bulk --weights 3,1": "with weights, name the queue 'mail' only once",
        }
        for line, pattern in cases.items():
            with self.subTest(line):
                self.assertNotIn("Traceback", self.assert_fails(2, pattern, line))

    def test_wrong_variables_are_named(self) -> None:
        for name, value in [("SERVERS", "localhost"), ("USER", "ada"), ("TLS_CA", "/missing/ca.pem")]:
            with self.subTest(name), patch.dict(os.environ, {f"QUORUMLOG_{name}": value}):
                self.assert_fails(2, "QUORUMLOG_ variables", "worker builtins:print mail")

    def test_error_inside_the_module_shows_its_traceback(self) -> None:
        cases = {"lacks_dependency": "'not_installed'", "misspelled": "SyntaxError", "exits": "SystemExit"}
        for module, cause in cases.items():
            with self.subTest(module):
                pattern = rf'(?s){module}.py", line 1.*{cause}.*importing {module} has failed'
                self.assert_fails(1, pattern, f"worker {module}:send mail")

    def test_process_finds_the_module_in_its_directory_and_exits_with_the_status(self) -> None:
        command = [sys.executable, "-B", "-m", "quorumlog", "worker", "shop:calls", "mail"]
        environment = os.environ | {"PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path[1:]))}
        ended = subprocess.run(command, cwd=sys.path[0], env=environment, capture_output=True, text=True, timeout=30)
        self.assertIn("shop:calls has the type list", ended.stderr)
        self.assertEqual(2, ended.returncode)

    def test_ctrl_c_before_the_start_is_quiet(self) -> None:
        self.assertEqual((128 + signal.SIGINT, ""), self.command("worker interrupted:send mail"))

    def test_child_gets_the_handler_and_only_the_named_clients_middleware(self) -> None:
        handler, chain = load_in_child("shop:send", "shop:jobs")
        self.assertEqual((sys.modules["shop"].send, sys.modules["shop"].jobs._chain), (handler, chain))
        self.assertEqual([], load_in_child("shop:send", None)[1]._middleware)
