// Usage: quickstart URL. Run by test_libraries.py.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"reflect"
	"time"

	"github.com/redis/go-redis/v9"
)

func expect[T any](command interface{ Result() (T, error) }, expected T) {
	if found, err := command.Result(); err != nil || !reflect.DeepEqual(found, expected) {
		log.Fatalf("%v, not %v", command, expected)
	}
}

func main() {
	options, err := redis.ParseURL(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	ctx, client := context.Background(), redis.NewClient(options)
	expect(client.SetNX(ctx, "greeting", "hello", time.Hour), true)
	expect(client.Get(ctx, "greeting"), "hello")
	expect(client.HSet(ctx, "user", "name", "Ada"), int64(1))
	expect(client.HGetAll(ctx, "user"), map[string]string{"name": "Ada"})
	add := redis.NewScript(`return redis.call("INCRBY", KEYS[1], ARGV[1])`)
	expect[any](add.Run(ctx, client, []string{"count"}, 4), int64(4))

	double := func(tx *redis.Tx) error {
		count, err := tx.Get(ctx, "count").Int()
		if err == nil {
			_, err = tx.TxPipelined(ctx, func(block redis.Pipeliner) error {
				return block.Set(ctx, "count", 2*count, 0).Err()
			})
		}
		return err
	}
	if err := client.Watch(ctx, double, "count"); err != nil {
		log.Fatal(err)
	}
	expect(client.Get(ctx, "count"), "8")
	fmt.Println("OK")
}
