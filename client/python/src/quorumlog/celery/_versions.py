"""Says which versions of Celery and kombu work, and what to do about the others."""

import contextlib
import operator
import re
from collections.abc import Iterator
from typing import Any

import celery
import kombu

# pyproject.toml has the same floor, and .ci/install has the oldest and the newest version.
_OLDEST = (5, 4)
_NEWEST = (5, 6)
_SUPPORTED = "quorumlog supports Celery 5.4 to 5.6"
_REMEDY = "run pip install 'celery>=5.4,<5.7' 'kombu<5.7'"
# What the worker's bootstep replaces or calls. Celery promises none of these.
_HOOKS = ("call_soon", "connect", "apply_eta_task", "_limit_post_eta", "on_task_message", "timer.call_at")


def _series(package: Any) -> tuple[int, int]:
    """A pre-release, such as 5.7.0rc1, counts as its release."""
    major, minor, *_ = re.findall(r"\d+", package.__version__)
    return int(major), int(minor)


def _installed() -> str:
    return f"{_SUPPORTED}, and this is Celery {celery.__version__} with kombu {kombu.__version__}"


def too_old() -> str | None:
    """Returns why no worker may start. Sending needs none of the worker's hooks."""
    if _series(celery) < _OLDEST:
        return f"{_installed()}, which is too old to run a worker; {_REMEDY}"
    return None


def untested() -> str | None:
    if max(_series(celery), _series(kombu)) > _NEWEST:
        return f"{_installed()}, which is newer than the tested versions; if it fails, upgrade quorumlog, or {_REMEDY}"
    return None


def require_hooks(consumer: Any) -> None:
    """Raises an AttributeError at the start, which a worker would otherwise get only from some later task."""
    operator.attrgetter(*_HOOKS)(consumer)


def lacks(error: Exception) -> str:
    return f"{_installed()}, which lacks a part that quorumlog needs ({error}); upgrade quorumlog, or {_REMEDY}"


@contextlib.contextmanager
def explaining_failed_imports() -> Iterator[None]:
    try:
        yield
    except (ImportError, AttributeError) as error:
        raise ImportError(lacks(error)) from error
