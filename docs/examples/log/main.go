package main

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	ctx := context.Background()
	log := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName:    "quorumlog",
		SentinelAddrs: []string{"127.0.0.1:6500", "127.0.0.1:6501", "127.0.0.1:6502"},
		MaxRetries:    -1,
	})

	first, err := log.Do(ctx, "APPEND", "hello").Int64()
	must(err)

	entries, err := log.Do(ctx, "READ", first, "COUNT", 10).Slice()
	must(err)
	for _, entry := range entries {
		fields := entry.([]any)
		fmt.Println("read", fields[0], fields[3])
	}

	cluster, last := "", int64(-1)
	if saved, err := os.ReadFile("position"); !os.IsNotExist(err) {
		must(err)
		_, err = fmt.Sscan(string(saved), &cluster, &last)
		must(err)
	}
	clusterID := regexp.MustCompile(`cluster_id:(\w*)`)
	for {
		var status string
		entries, err := log.Do(ctx, "READ", last+1, "BLOCK", 2000).Slice()
		if err == nil {
			status, err = log.Do(ctx, "STATUS", "node").Text()
		}
		if err != nil {
			if strings.HasPrefix(err.Error(), "TRIMMED") {
				panic(err) // To continue would skip entries.
			}
			fmt.Fprintln(os.Stderr, "retrying:", err)
			log.Do(ctx, "QUIT") // The next connection goes to the current leader.
			time.Sleep(500 * time.Millisecond)
			continue
		}
		found := clusterID.FindStringSubmatch(status)[1]
		if cluster != "" && found != cluster {
			panic("the position belongs to another cluster: " + cluster)
		}
		cluster = found
		for _, entry := range entries {
			fields := entry.([]any)
			last = fields[0].(int64)
			fmt.Println("tail", last, fields[3])
		}
		if len(entries) > 0 {
			file, err := os.Create("position.new")
			must(err)
			_, err = fmt.Fprintln(file, cluster, last)
			must(err)
			must(file.Sync())
			must(file.Close())
			must(os.Rename("position.new", "position"))
		}
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
