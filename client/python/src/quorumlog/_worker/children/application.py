"""Imports the handler and the middleware, in a child or in a template."""

import faulthandler
import os
import sys
from collections.abc import Callable
from contextlib import suppress
from typing import NoReturn

from ..._values.job import Handler
from ..._values.middleware import Chain
from ..router import route_names
from . import django_setup, log_forwarding, main_module
from .copies import Copy
from .exits import flush_output
from .messages import Setup, StartFailure

_UNGUARDED = (
    "importing the application starts a worker, so each child would start another; "
    'start the worker under `if __name__ == "__main__":`'
)


class Application:
    handler: Handler
    chain: Chain

    def __init__(self, setup: Setup, send: Callable[[object], bool]) -> None:
        """If the import fails, it tells the parent, and ends the process."""
        self.send = send  # A fork of the template replaces this with its own connection.
        with suppress(Exception):
            faulthandler.enable()
            sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]  # A kill must not lose lines.
        sys.argv = setup.argv
        # This ends the process, because the application might catch an error and try again.
        main_module.before_worker_start = lambda: self._fail(RuntimeError(_UNGUARDED))
        try:
            log_forwarding.name_loggers_as_in_parent()
            self._load(setup)
            django_setup.set_up(setup.django_settings)
            log_forwarding.adopt(setup.loggers, lambda record: self.send(record))
            self.chain.prepare_thread()
        except BaseException as error:
            self._fail(error)
        main_module.before_worker_start = lambda: None

    def _load(self, setup: Setup) -> None:
        if setup.loader is not None:
            self.handler, self.chain = setup.loader.open()()
        elif setup.handler is not None:
            main_module.prepare_main(setup.main_name, setup.main_path)
            django_setup.set_up_before_import(setup.django_settings)
            self.handler = setup.handler.open()
            self.chain = Chain() if setup.chain is None else setup.chain.open()
        if missing := sorted(set(setup.routes) - set(route_names(self.handler))):
            raise LookupError(f"after its import, the router lacks {', '.join(missing)}; add all routes in an import")

    def _fail(self, error: BaseException) -> NoReturn:
        flush_output()
        self.send(StartFailure(Copy.of(error)))
        os._exit(1)
