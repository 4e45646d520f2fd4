"""Usage: billing.py work | send ORDER QUANTITY [DELAY_MS]"""

import sys

from quorumlog import Job, Jobs, Retry


def bill(job: Job) -> None:
    quantity = int(job.text("quantity"))
    if quantity > 100:
        raise Retry(2, "out of stock")
    job.sleep(quantity / 10)  # Do the work here, in a way that is safe to repeat.
    print(f"processed {job.id} {quantity}\n", end="", flush=True)  # One write keeps the threads' lines apart.


with Jobs() as jobs:
    orders = jobs.queue("orders", "billing")
    match sys.argv[1:]:
        case ["work"]:
            jobs.worker(orders, concurrency=4).run(bill)
        case ["send", order, quantity]:
            print("sent", orders.send({"order": order, "quantity": quantity}))
        case ["send", order, quantity, delay_ms]:
            print("sent", orders.send_in(int(delay_ms) / 1000, {"order": order, "quantity": quantity}))
        case _:
            sys.exit(__doc__)
