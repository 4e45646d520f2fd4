package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	ctx := context.Background()
	log := redis.NewClient(&redis.Options{Addr: "127.0.0.1:6500"})
	for {
		streams, err := log.XReadGroup(ctx, &redis.XReadGroupArgs{
			Group:    "billing",
			Consumer: fmt.Sprint("worker-", os.Getpid()),
			Streams:  []string{"orders", ">"},
			Count:    10,
			Block:    time.Second,
		}).Result()
		if err == redis.Nil {
			continue
		} else if err != nil {
			panic(err)
		}
		for _, order := range streams[0].Messages {
			fmt.Println("processed", order.ID, order.Values["quantity"])
			if err := log.XAck(ctx, "orders", "billing", order.ID).Err(); err != nil {
				panic(err)
			}
		}
	}
}
