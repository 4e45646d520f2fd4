"""Usage: billing.py work | send ORDER QUANTITY [DELAY_MS] | cancel ID"""

import sys
import time

from jobs import Job, Postpone, Queue, RetryLater


def bill(job: Job) -> None:
    quantity = int(job.fields["quantity"])
    if quantity < 0:
        raise Postpone(delay_ms=60_000)
    if quantity > 100:
        raise RetryLater("out of stock", delay_ms=2000)
    time.sleep(quantity / 10)  # Do the work here, in a way that is safe to repeat.
    print("processed", job.id, quantity, flush=True)


queue = Queue("orders", "billing")
match sys.argv[1:]:
    case ["work"]:
        queue.work(bill)
    case ["send", order, quantity, *delay]:
        print("sent", queue.send(order, {"order": order, "quantity": quantity}, int(delay[0]) if delay else 0))
    case ["cancel", job_id]:
        print("canceled" if queue.cancel(job_id) else "not found")
    case _:
        sys.exit(__doc__)
