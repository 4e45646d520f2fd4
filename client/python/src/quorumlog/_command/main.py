"""The command `python -m quorumlog worker`. Its exit status is 1 after a failure, and 2 for a wrong argument."""

import logging
import signal
import sys
import traceback
from argparse import ArgumentParser, Namespace
from collections.abc import Sequence
from functools import partial

from .._client.jobs import Jobs
from .._client.queue import Queue
from .._values.errors import JobsError
from .._values.job import Handler, check_handler
from .._values.log import log
from .._worker.worker import Worker
from .loading import ImportFailure, load_client, load_handler, load_in_child, module_of
from .options import add_worker_options, worker_arguments

_PROGRAM = "python -m quorumlog"
_LOG_FORMAT = "%(asctime)s %(levelname)s %(name)s: %(message)s"


def main(arguments: Sequence[str]) -> int:
    options = _parse(arguments)
    try:
        return _run_worker(options)
    except ImportFailure as error:
        traceback.print_exception(error.__cause__ or error)
        return _fail(error, 1)
    except JobsError as error:
        return _fail(error, 1)
    except KeyboardInterrupt:  # The worker handles the signal only once it has started.
        return 128 + signal.SIGINT


def _parse(arguments: Sequence[str]) -> Namespace:
    parser = ArgumentParser(prog=_PROGRAM)
    commands = parser.add_subparsers(dest="command", required=True)
    summary = "Runs the jobs of some queues until SIGTERM or SIGINT."
    worker = commands.add_parser("worker", help=summary, description=summary)
    worker.add_argument("handler", metavar="MODULE:NAME", help="The handler or the JobRouter, as in shop.mail:send.")
    worker.add_argument(
        "queues", metavar="QUEUE", nargs="+", help="The queues, most urgent first. A missing one is created."
    )
    worker.add_argument(
        "--jobs",
        metavar="MODULE:NAME",
        help="The client to use, with its middleware. By default, QUORUMLOG_SERVERS and the other variables apply.",
    )
    worker.add_argument("--group", help="The consumer group, if the queues have several.")
    add_worker_options(worker)
    return parser.parse_args(arguments)


def _run_worker(options: Namespace) -> int:
    try:
        handler = load_handler(options.handler)
        check_handler(handler)
        jobs = _client_from_variables(options) if options.jobs is None else load_client(options.jobs)
        # This follows the imports, because it does nothing if the application has set up its own logging.
        logging.basicConfig(level=logging.INFO, format=_LOG_FORMAT)
        worker = _new_worker(jobs, handler, options)
    except (TypeError, ValueError) as error:
        return _fail(error, 2)
    slots = f"{options.concurrency} in {'processes' if options.processes else 'threads'}"
    log.info("starting %s for the queues %s, with a concurrency of %s", options.handler, options.queues, slots)
    with jobs:
        worker.run(handler)
    log.info("the worker has closed")
    return 0


def _client_from_variables(options: Namespace) -> Jobs:
    """It adopts the declarations of the handler's module, because a queue keeps most options of its creation."""
    try:
        jobs = Jobs()
    except (OSError, ValueError) as error:
        raise ValueError(f"{error}; check QUORUMLOG_SERVERS and the other QUORUMLOG_ variables") from error
    for value in list(vars(module_of(options.handler)).values()):
        if issubclass(type(value), (Jobs, Queue)):  # isinstance would load lazy objects.
            jobs._setup.adopt(value._setup)
    return jobs


def _new_worker(jobs: Jobs, handler: Handler, options: Namespace) -> Worker:
    queues = [jobs.declare(name, group=options.group, lazy=True) for name in options.queues]
    worker = jobs.worker(*queues, **worker_arguments(vars(options), handler))
    worker._child_loader = partial(load_in_child, options.handler, options.jobs)
    return worker


def _fail(error: Exception, status: int) -> int:
    print(f"{_PROGRAM} worker: error: {error}", file=sys.stderr)
    return status
