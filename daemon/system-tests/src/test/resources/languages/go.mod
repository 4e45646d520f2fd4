module program

go 1.24

require github.com/redis/go-redis/v9 v9.0.0

replace github.com/redis/go-redis/v9 => ./go-redis
