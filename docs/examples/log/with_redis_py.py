import os
import re
import sys
import time
from pathlib import Path

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry
from redis.sentinel import Sentinel

nodes = [("127.0.0.1", 6500), ("127.0.0.1", 6501), ("127.0.0.1", 6502)]
options = {"retry": Retry(NoBackoff(), 0), "socket_timeout": 5, "client_name": "my-program"}
log = Sentinel(nodes, sentinel_kwargs=options).master_for("quorumlog", **options)

first = log.execute_command("APPEND", "hello")

for index, term, millis, payload in log.execute_command("READ", first, "COUNT", 10):
    print("read", index, payload.decode(errors="backslashreplace"))


def cluster_id():
    return re.search(r"cluster_id:(\w*)", log.execute_command("STATUS", "node").decode())[1]


position = Path("position")
cluster, last = position.read_text().split() if position.exists() else (cluster_id(), -1)
wanted = int(last) + 1
while True:
    try:
        entries = log.execute_command("READ", wanted, "BLOCK", 2000)
        if cluster_id() != cluster:
            raise SystemExit(f"the position belongs to another cluster: {cluster}")
    except redis.RedisError as error:
        if str(error).startswith("TRIMMED"):
            raise  # To continue would skip entries.
        print("retrying:", error, file=sys.stderr)
        log.connection_pool.disconnect()  # The next connection goes to the current leader.
        time.sleep(0.5)
        continue
    for index, term, millis, payload in entries:
        print("tail", index, payload.decode(errors="backslashreplace"), flush=True)
        wanted = index + 1
    if entries:
        with open("position.new", "w") as file:
            print(cluster, wanted - 1, file=file, flush=True)
            os.fsync(file.fileno())
        os.replace("position.new", position)
