def retry(*words):
    while True:
        try:
            return log.execute_command(*words)
        except redis.RedisError as error:
            if isinstance(error, redis.ResponseError) and not re.match("NOTLEADER|NOLEADER|UNCERTAIN", str(error)):
                raise
            time.sleep(0.1)


writer, last = retry("WRITER", "orders-import", os.urandom(16))
for number, line in enumerate(Path("orders.txt").read_bytes().splitlines()[last:], start=last + 1):
    print("appended", number, retry("APPENDONCE", writer, number, line), flush=True)
