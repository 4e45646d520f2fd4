"""The reason of a failed attempt holds no credentials."""

from unittest.mock import patch

from application import CeleryTest


class ReasonsTest(CeleryTest):
    def test_the_url_of_a_failed_result_backend_is_masked(self) -> None:
        self.app.conf.task_acks_late = True
        error = OSError("redis://:s3cret@results is away")
        patch.object(type(self.app.backend), "store_result", side_effect=error).start()
        self.start_worker("threads")
        self.note.delay(1)
        self.assertIn("REASON OSError: redis://:***@results is away ", self.link.wait_for("XNACK"))
