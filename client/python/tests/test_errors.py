import pickle
import unittest

from quorumlog import Canceled, JobsError, Postpone, Reject, Retry, SendError


class RateLimited(Postpone):
    def __init__(self) -> None:
        super().__init__(60)


class ErrorsTest(unittest.TestCase):
    def test_errors_survive_the_way_from_a_process_pool(self) -> None:
        for error in [
            Retry(1.5, "busy"),
            Retry(2),
            Postpone(3),
            RateLimited(),
            Reject("never"),
            Canceled("stop"),
            JobsError("gone", kind="missing"),
            SendError("failed", ["1-0"], 2, kind="full"),
        ]:
            copy = pickle.loads(pickle.dumps(error))
            self.assertEqual((repr(error), vars(error)), (repr(copy), vars(copy)))
