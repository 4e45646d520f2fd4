import itertools
import os
import time

import redis

servers = os.getenv("QUORUMLOG_SERVERS", "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502").split(",")
ca = os.getenv("QUORUMLOG_TLS_CA")
login = {"username": os.getenv("QUORUMLOG_USER"), "password": os.getenv("QUORUMLOG_PASSWORD")}


def work(log):
    while True:
        for _, orders in log.xreadgroup("billing", f"worker-{os.getpid()}", {"orders": ">"}, count=10, block=1000):
            for order_id, order in orders:
                try:
                    print("processed", order_id, int(order["quantity"]), flush=True)
                except (KeyError, ValueError) as error:
                    print("failed", order_id, error, flush=True)  # Without XACK, the policy delivers it again.
                else:
                    log.xack("orders", "billing", order_id)


for server in itertools.cycle(servers):
    url = f"rediss://{server}?ssl_ca_certs={ca}" if ca else f"redis://{server}"
    try:
        work(redis.from_url(url, **login, socket_timeout=10, decode_responses=True))
    except redis.RedisError as error:
        print("trying the next node:", error, flush=True)
        time.sleep(0.5)
