// SPDX-License-Identifier: GPL-2.0
// go-redis SERVICE PORT: writes through Sentinel, and prints the server's process id or the error.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	ctx, port := context.Background(), os.Args[2]
	client := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName:    os.Args[1],
		SentinelAddrs: []string{"127.0.0.1:" + port, "127.0.0.2:" + port, "127.0.0.3:" + port},
	})
	for ; ; time.Sleep(50 * time.Millisecond) {
		if err := client.Incr(ctx, "n").Err(); err != nil {
			fmt.Println("error", err)
		} else {
			fmt.Println("ok", client.InfoMap(ctx, "server").Item("Server", "process_id"))
		}
	}
}
