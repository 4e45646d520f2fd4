package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	servers := strings.Split(cmp.Or(os.Getenv("QUORUMLOG_SERVERS"), "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502"), ",")
	var secure *tls.Config
	if path := os.Getenv("QUORUMLOG_TLS_CA"); path != "" {
		ca, err := os.ReadFile(path)
		if err != nil {
			panic(err)
		}
		secure = &tls.Config{RootCAs: x509.NewCertPool()}
		secure.RootCAs.AppendCertsFromPEM(ca)
	}
	for next := 0; ; next = (next + 1) % len(servers) {
		log := redis.NewClient(&redis.Options{Addr: servers[next], TLSConfig: secure,
			Username: os.Getenv("QUORUMLOG_USER"), Password: os.Getenv("QUORUMLOG_PASSWORD")})
		fmt.Println("trying the next node:", work(context.Background(), log))
		log.Close()
		time.Sleep(500 * time.Millisecond)
	}
}

func work(ctx context.Context, log *redis.Client) error {
	for {
		streams, err := log.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "billing", Consumer: fmt.Sprint("worker-", os.Getpid()),
			Streams: []string{"orders", ">"}, Count: 10, Block: time.Second}).Result()
		if err == redis.Nil {
			continue
		} else if err != nil {
			return err
		}
		for _, order := range streams[0].Messages {
			quantity, err := strconv.Atoi(fmt.Sprint(order.Values["quantity"]))
			if err != nil {
				fmt.Println("failed", order.ID, err) // Without XACK, the policy delivers it again.
				continue
			}
			fmt.Println("processed", order.ID, quantity)
			if err := log.XAck(ctx, "orders", "billing", order.ID).Err(); err != nil {
				return err
			}
		}
	}
}
