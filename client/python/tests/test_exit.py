import os
import subprocess
import sys
import unittest

PRELUDE = """
import asyncio, threading, time
from scripted_link import FIELDS, LOST_REPLY, ScriptedTest, until
from quorumlog._producer import shared_sends

shared_sends.SEND_CONNECTIONS = 1
test = ScriptedTest()
test.setUp()
link, mail, shared = test.link, test.mail, test.jobs._producer._own_state().shared
"""

DAEMON_SENDERS = """
link.always("XADD", threading.Event().wait)
link.once("XADD", lambda: until(lambda: shared._waiting) or "1-0")
for _ in range(2):
    threading.Thread(target=mail.send, args=[FIELDS], daemon=True).start()
until(lambda: len(link.requests("XADD")) == 2)
"""

LATE_SENDERS = """
async def send():
    print(*await asyncio.gather(mail.asend(FIELDS), mail.asend(FIELDS)))

threading.Thread(target=lambda: threading.main_thread().join() or asyncio.run(send())).start()
"""

ABANDONED_LOOP = """
link.always("XADD", lambda: print("added") or "1-0")
for _ in range(4):
    link.once("XADD", LOST_REPLY)
loop = asyncio.new_event_loop()
task = loop.create_task(mail.asend(FIELDS))
loop.run_until_complete(asyncio.sleep(0))
"""

LATE_HANDLER = """
from quorumlog._worker import receiver, worker

worker._STOP_AT_CLOSING = 0
may_end = threading.Event()
link.always("XACK", lambda: time.sleep(0.1) or print("acknowledged") or 1)
link.deliver("1-0")
test.worker().start(lambda job: may_end.wait())
link.wait_for("XCLAIM")
test.jobs.close()
"""


def output_of(program: str) -> str:
    command = [sys.executable, "-B", "-c", PRELUDE + program]
    environment = os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)}
    return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=20, check=True).stdout


class ExitTest(unittest.TestCase):
    def test_sends_of_daemon_threads_do_not_keep_the_process_alive(self) -> None:
        self.assertEqual("", output_of(DAEMON_SENDERS))

    def test_sends_are_shared_after_the_main_thread_has_ended(self) -> None:
        self.assertEqual("1-0 1-0\n", output_of(LATE_SENDERS))

    def test_exit_waits_for_an_awaited_send_that_has_begun(self) -> None:
        self.assertEqual("added\n", output_of(ABANDONED_LOOP))

    def test_handler_that_outlasts_closing_does_not_keep_the_process_alive(self) -> None:
        self.assertEqual("", output_of(LATE_HANDLER))

    def test_exit_waits_for_the_report_of_a_late_handler_that_has_just_ended(self) -> None:
        ending = "receiver._RETURN_AT_EXIT = receiver._REPORT_AT_EXIT = 10; may_end.set()"
        self.assertEqual("acknowledged\n", output_of(LATE_HANDLER + ending))
