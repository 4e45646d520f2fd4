import os
import redis

log = redis.from_url("redis://127.0.0.1:6500", decode_responses=True)
while True:
    for _, orders in log.xreadgroup("billing", f"worker-{os.getpid()}", {"orders": ">"}, count=10, block=1000):
        for order_id, order in orders:
            print("processed", order_id, int(order["quantity"]), flush=True)
            log.xack("orders", "billing", order_id)
