"""A process runs one isolated job at a time, so that a job that crashes it takes no other isolated job along."""

import os
import threading


class Permit:
    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self.lock = threading.Lock()


PROCESS_PERMIT = Permit()

# A child does not have the thread that would release its parent's permit.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=PROCESS_PERMIT.reset)
