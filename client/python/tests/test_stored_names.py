"""Pickles, and the results of Celery and Django, name the module of a class. Other releases must find it there."""

import pickle
import unittest

import quorumlog
from quorumlog import Postpone

_MODULES_OF_VALUES = {
    "BulkResult": "quorumlog._tracked.bulk_actions",
    "Death": "quorumlog._death",
    "FailedAttempt": "quorumlog._tracked.history",
    "JobCounts": "quorumlog._counts",
    "RetryPolicy": "quorumlog._retry_policy",
    "Submission": "quorumlog._tracked.submission",
    "WorkerInfo": "quorumlog._client.workers",
}

# Release 0.9 has written this for Postpone(3).
_PICKLED_ERROR = (
    b"cquorumlog._errors\n_restore\np0\n(cquorumlog._errors\nPostpone\np1\n"
    b"(I3\ntp2\ntp3\nRp4\n(dp5\nVdelay\np6\nF3.0\nsb."
)


class StoredNamesTest(unittest.TestCase):
    def test_errors_keep_their_module(self) -> None:
        classes = [each for each in vars(quorumlog).values() if isinstance(each, type)]
        errors = [each for each in classes if issubclass(each, Exception)]
        self.assertEqual({"quorumlog._errors"}, {error.__module__ for error in errors})
        self.assertEqual(errors, pickle.loads(pickle.dumps(errors)))

    def test_values_keep_their_modules(self) -> None:
        modules = {name: getattr(quorumlog, name).__module__ for name in _MODULES_OF_VALUES}
        self.assertEqual(_MODULES_OF_VALUES, modules)

    def test_an_error_is_pickled_as_in_release_0_9(self) -> None:
        self.assertEqual(3, pickle.loads(_PICKLED_ERROR).delay)
        self.assertEqual(_PICKLED_ERROR, pickle.dumps(Postpone(3), protocol=0))
