"""A handler in a child process can do what it can in a thread."""

import logging
import os
import threading
import traceback
from functools import partial
from unittest.mock import Mock, patch

import child_handlers
from child_handlers import HttpError, Swallowing, Tracing, notes, path
from scripted_children import ChildrenTest
from scripted_link import until
from scripted_retries import IMPORT, fail
from scripted_tracking import full

from quorumlog import JobRouter, JobsError, JobType, RetryPolicy
from quorumlog.testing import FakeJobs

TRACKED = ("job-serial", "9", "job-key", "k")


class ChildHandlersTest(ChildrenTest):
    def test_one_lasting_child_runs_jobs_with_every_kind_of_end(self) -> None:
        self.start()
        self.assertRegex(self.finish("nothing"), "^XACK")
        self.assertRegex(self.finish("retries"), "FAIL DELAY 7000 REASON later ")
        self.assertRegex(self.finish("postpones"), "SILENT DELAY 8000 ")
        self.assertRegex(self.finish("rejects"), "FATAL REASON never ")
        self.assertRegex(self.finish("calls_exit"), "FAIL REASON SystemExit: 3 ")
        self.assertTrue(self.finish("follows_up").endswith(" large " + "x" * 3_000_000))
        self.finish("leaves_an_alarm")
        self.finish("notes_its_alarm")
        self.assertEqual(["0"], notes("alarm"))
        (pid,) = set(notes("pids"))
        self.assertNotEqual(os.getpid(), int(pid))

    def test_a_tracked_job_has_its_progress_attempt_and_result(self) -> None:
        self.link.always("XJOBDONE|XJOBPROGRESS", 1)
        self.set_attempt(2)
        self.start(retry=RetryPolicy(attempts=2, delay=0))
        self.send("uses_the_job", *TRACKED, "large", "x" * 3_000_000)
        self.assertRegex(self.link.wait_for("XJOBPROGRESS"), " 1-0 1$")
        path("go").touch()
        self.assertRegex(self.link.wait_for("XJOBDONE"), r'RESULT \["9:k","k",2,true,3000000]$')
        until(lambda: self.results)
        self.assertEqual((1, "9:k"), (self.results[0].job.progress, self.results[0].job.result[0]))

    def test_a_handler_resumes_from_a_checkpoint_and_leaves_the_next_one_with_its_stack(self) -> None:
        self.link.always("XJOBGET mail FULL 9:k", [[*full("running"), "last-progress", "500"]])
        self.link.always("XJOBPROGRESS", 1)
        self.start()
        self.finish("resumes", *TRACKED)
        stack = self.link.full_requests("XNACK")[0].partition(" STACK ")[2]
        frame = r'  File ".*child_handlers.py", line \d+, in resumes'
        self.assertRegex(stack, f"^KeyError\n{frame}\n(  File .*\n)*Caused by: ValueError\n{frame} ATTEMPTS 5 ")
        self.assertRegex(self.link.requests("XJOBPROGRESS")[-1], " 1-0 599$")

    def test_a_refused_request_for_the_attempt_raises_in_the_child(self) -> None:
        self.link.always("XPENDING .* 1$", JobsError("NOPERM no"))
        self.start()
        self.send("uses_asyncio")
        self.assertRegex(self.link.wait_for("XNACK"), "REASON JobsError: NOPERM no ")

    def test_async_handlers_share_a_loop_that_also_runs_between_jobs(self) -> None:
        self.start()
        self.finish("uses_asyncio")
        until(lambda: notes("between jobs"))
        self.assertRegex(self.finish("uses_asyncio"), "^XACK")
        first, second = notes("loops")
        self.assertEqual(first, second)

    def test_signals_multiprocessing_and_forks_work(self) -> None:
        self.start()
        self.assertRegex(self.finish("uses_its_process"), "^XACK")
        self.assertEqual(["alarm", "1", "1", "0"], notes("seen"))
        self.assertRegex(self.finish("rejects"), "FATAL")
        self.assertEqual(1, len(set(notes("pids"))))

    def test_a_child_logs_through_the_parents_handlers_at_their_levels(self) -> None:
        with self.assertLogs("application", logging.INFO) as logs:
            self.start()
            self.finish("logs")
        self.assertEqual(["sent to ada", "failed"], [record.getMessage() for record in logs.records])
        self.assertEqual(7, vars(logs.records[0])["tenant"])
        self.assertIn('raise KeyError("key")', logs.output[1])

    def test_the_policy_judges_an_error_that_pickle_refuses(self) -> None:
        def delay(attempt: int, error: BaseException) -> float:
            assert isinstance(error, HttpError)
            return error.response.headers["retry-after"]

        rejecting = RetryPolicy(delay=0, reject_on=[HttpError])
        self.start(retry=lambda job: rejecting if "final" in job.fields else RetryPolicy(delay=delay, jitter=0))
        reason = "REASON HttpError: retry after 9; caused by KeyError: 'the cause' "
        self.assertIn("FAIL DELAY 9000 " + reason, self.finish("fails_with_a_socket"))
        self.assertIn("FATAL " + reason, self.finish("fails_with_a_socket", "final", "1"))
        self.assertIn("raise HttpError(response", "".join(traceback.format_exception(self.results[0].error)))

    def test_a_job_that_the_router_cannot_read_keeps_the_queues_policy(self) -> None:
        self.start(child_handlers.router, retry=RetryPolicy(attempts=1, delay=0))
        self.assertRegex(self.finish("", "job-type", "import", "data", "{"), "FAIL REASON ValueError: could not decode")

    def test_middleware_wraps_the_handler_and_its_follow_ups_in_the_child(self) -> None:
        for middleware in (child_handlers.tracing, Tracing()):
            with self.subTest(middleware):
                self.setUp()
                self.connect(middleware)
                self.start(child_handlers.traced)
                self.assertRegex(self.finish(""), r"pid (\d+) trace in \1$")

    def test_neither_swallowing_middleware_nor_a_returned_generator_finishes_a_job(self) -> None:
        self.connect(Swallowing())
        self.start()
        self.assertIn("FAIL REASON HttpError: ", self.finish("fails_with_a_socket"))
        self.assertIn("FAIL REASON TypeError: the handler has returned a generator", self.finish("generates"))
        self.assertEqual(["HttpError", "TypeError"], notes("swallowed"))

    def test_a_child_finds_a_decorated_function_and_a_partial(self) -> None:
        for handler in (child_handlers.decorated, partial(child_handlers.with_arguments, child_handlers.tracing)):
            with self.subTest(handler), self.start(handler):
                self.assertRegex(self.finish(""), "^XACK")

    def test_what_no_child_can_import_is_refused_before_any_request(self) -> None:
        for handler in (lambda job: None, partial(fail, threading.Lock()), JobRouter().on(IMPORT, fail)):
            with self.subTest(handler), self.assertRaisesRegex(TypeError, "the handler must be importable; define"):
                self.start(handler)
        self.connect(Tracing(threading.Lock()))
        with self.assertRaisesRegex(TypeError, "the middleware or its Jobs must be importable.*lock"):
            self.start()
        self.assertEqual([], self.link.requests(""))

    def test_a_route_that_no_import_adds_is_refused(self) -> None:
        with patch.dict(child_handlers.router._handlers):
            child_handlers.router.on(JobType("late", int), fail)
            with self.assertRaisesRegex(JobsError, "the router lacks the job type 'late'"):
                self.start(child_handlers.router)

    def test_wrong_options_are_refused(self) -> None:
        with self.assertRaisesRegex(ValueError, "needs processes=True"):
            self.worker(max_jobs_per_child=1)
        with self.assertRaisesRegex(ValueError, "positive whole number, but is 0"):
            self.worker(processes=True, max_jobs_per_child=0)
        with self.assertRaisesRegex(TypeError, "concurrency sets their number"):
            self.worker(processes=4)

    def test_the_test_client_runs_such_a_workers_handlers_in_the_tests_process(self) -> None:
        jobs, handler = FakeJobs(), Mock(return_value=None)
        mail = jobs.queue("mail")
        jobs.worker(mail, processes=True, max_jobs_per_child=1).start(handler)
        mail.send({"to": "ada"})
        jobs.run_worker(mail)
        handler.assert_called_once()
