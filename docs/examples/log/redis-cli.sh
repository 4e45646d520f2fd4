leader=$(redis-cli -p 6500 SENTINEL get-master-addr-by-name quorumlog)
host=$(echo "$leader" | head -n 1)
port=$(echo "$leader" | tail -n 1)

redis-cli -h "$host" -p "$port" APPEND "hello"
printf 'APPEND hello world\nREAD 0\n' | nc -N "$host" "$port"
redis-cli -p 6500 READ 0 COUNT 10
