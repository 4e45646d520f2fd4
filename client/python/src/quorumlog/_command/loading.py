"""Imports the handler and the client that the command names as MODULE:NAME."""

import inspect
import os
from importlib import import_module
from types import ModuleType

from .._client.jobs import Jobs
from .._values.job import Handler
from .._values.job_type import JobType
from .._values.middleware import Chain
from .._worker.router import JobRouter


class ImportFailure(Exception):
    """A module exists, but importing it has raised the cause of this error."""


def load_handler(target: str) -> Handler:
    """It refuses what can't handle any job, because such a worker would turn its whole queue into dead letters."""
    handler = _load(target)
    if isinstance(handler, Jobs):
        raise ValueError(f"{target} is a client; name a handler or a JobRouter, and pass the client with --jobs")
    if isinstance(handler, JobType):
        raise ValueError(f"{target} is a job type; name a JobRouter that has a handler for it")
    if isinstance(handler, type):
        raise ValueError(f"{target} is a class; name an instance of it, or a function")
    if not callable(handler):
        raise ValueError(f"{target} has the type {type(handler).__name__}; name a function or a JobRouter")
    if isinstance(handler, JobRouter) and not handler._all_routes():
        raise ValueError(f"the router {target} has no routes; name a module that also imports its handlers")
    if not _takes_one_argument(handler):
        raise ValueError(f"{target} must take the job as its only argument; if it is a route, name its JobRouter")
    return handler


def _takes_one_argument(handler: Handler) -> bool:
    try:
        signature = inspect.signature(handler, follow_wrapped=False)  # A decorator may supply further arguments.
    except (TypeError, ValueError):  # Some functions of C extensions have no signature.
        return True
    try:
        signature.bind(None)
    except TypeError:
        return False
    return True


def load_client(target: str) -> Jobs:
    client = _load(target)
    if not isinstance(client, Jobs):
        raise ValueError(f"--jobs needs an instance of Jobs, but {target} has the type {type(client).__name__}")
    return client


def load_in_child(handler_target: str, client_target: str | None) -> tuple[Handler, Chain]:
    handler = load_handler(handler_target)
    return handler, Chain(()) if client_target is None else load_client(client_target)._chain


def _load(target: str) -> object:
    module = module_of(target)
    found: object = module
    for name in target.partition(":")[2].split("."):
        try:
            found = getattr(found, name)
        except AttributeError:
            origin = getattr(module, "__file__", None) or module.__name__
            raise ValueError(f"{target} does not exist; check the name {name!r} in {origin}") from None
    return found


def module_of(target: str) -> ModuleType:
    module, _, name = target.partition(":")
    if not all([*module.split("."), *name.split(".")]) or "/" in module:
        raise ValueError(f"{target!r} must be MODULE:NAME, such as shop.mail:send for send in shop/mail.py")
    try:
        return import_module(module)
    except (Exception, SystemExit) as error:
        if isinstance(error, ModuleNotFoundError) and f"{module}.".startswith(f"{error.name}."):
            raise ValueError(_missing_module(module)) from None
        raise ImportFailure(f"importing {module} has failed") from error


def _missing_module(module: str) -> str:
    if module.endswith(".py"):
        return f"there is no module {module!r}; leave out the ending .py"
    return f"there is no module {module!r} in {os.getcwd()} or on Python's path; change the directory or PYTHONPATH"
