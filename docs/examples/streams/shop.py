import csv
import sqlite3
import sys
import time

from redis import RedisError, Sentinel, backoff, retry

nodes = [("127.0.0.1", 6500), ("127.0.0.1", 6501), ("127.0.0.1", 6502)]
options = {"retry": retry.Retry(backoff.NoBackoff(), 0), "socket_timeout": 5, "client_name": "shop"}
log = Sentinel(nodes, sentinel_kwargs=options).master_for("quorumlog", decode_responses=True, **options)
effects = {"billing": "INSERT INTO ledger VALUES (:customer, :price)", "stock": "INSERT INTO ledger VALUES (:item, -1)"}


def call(command, *args, **kwargs):
    while True:
        try:
            return command(*args, **kwargs)
        except RedisError as error:
            if str(error).startswith("BUSYGROUP"):  # The group exists already.
                return None
            print("retrying:", error, file=sys.stderr)
            time.sleep(0.2)


role, name = sys.argv[1:]
if role == "place":
    with open(name, newline="") as file:
        for order in csv.DictReader(file):
            print("placed", order["id"], call(log.xadd, "shop", order), flush=True)
    sys.exit()
db = sqlite3.connect(f"{role}.db")
db.executescript("CREATE TABLE IF NOT EXISTS seen (id PRIMARY KEY); CREATE TABLE IF NOT EXISTS ledger (name, amount INT)")
call(log.xgroup_create, "shop", role, "0", mkstream=True)
call(log.execute_command, "XGROUP", "POLICY", "shop", role, "REDELIVER", 2000, "MAXDELIVER", 10, "DEADLETTER", "shop:dead")
while True:
    for message, order in dict(call(log.xreadgroup, role, name, {"shop": ">"}, 100, block=500)).get("shop", []):
        with db:  # One transaction stores both the order's ID and its effect.
            if db.execute("INSERT OR IGNORE INTO seen VALUES (:id)", order).rowcount:
                db.execute(effects[role], order)
        call(log.xack, "shop", role, message)
