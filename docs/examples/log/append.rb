require "redis"

sentinels = [6500, 6501, 6502].map { |port| { host: "127.0.0.1", port: port } }
log = Redis.new(url: "redis://quorumlog", sentinels: sentinels, reconnect_attempts: 0)
first = log.call("APPEND", "hello")
