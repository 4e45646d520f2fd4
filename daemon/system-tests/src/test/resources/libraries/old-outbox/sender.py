"""Makes the calls of OldOutboxSender.java, and takes its arguments."""

import sys
from datetime import datetime, timezone

import psycopg
from quorumlog import Jobs

URL, ROUND = sys.argv[1:]
TEXT = "\"'\\\n ? größe"
DISTANT = datetime(2100, 1, 1, tzinfo=timezone.utc)

with Jobs() as jobs, psycopg.connect(URL) as connection:
    outbox = jobs.queue("PYTHON").outbox(connection)
    outbox.send({"n": ROUND, "text": TEXT})
    outbox.send_at(DISTANT, {"n": ROUND})
    outbox.schedule("replaced", DISTANT, {"n": f"keyed-{ROUND}"})
    outbox.schedule("canceled", DISTANT, {"n": "canceled"})
    outbox.cancel("canceled")
    outbox.submit({"n": f"tracked-{ROUND}", "text": TEXT}, key=ROUND)
