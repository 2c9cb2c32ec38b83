// Carries out the requests of ../Application.cs with go-redis.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/redis/go-redis/v9"
)

func main() {
	ctx := context.Background()
	masters, err := connect(ctx, false)
	if err != nil {
		log.Fatal(err)
	}
	replicas, err := connect(ctx, true)
	if err != nil {
		log.Fatal(err)
	}
	script := redis.NewScript(os.Getenv("SCRIPT"))

	carryOut := func(verb string, words []string) (any, error) {
		switch verb {
		case "set":
			return withRetry(func() *redis.StatusCmd { return masters.Set(ctx, words[0], words[1], 0) }).Result()
		case "get":
			return masters.Get(ctx, words[0]).Result()
		case "replica":
			return replicas.Get(ctx, words[0]).Result()
		case "mset":
			return withRetry(func() *redis.StatusCmd {
				return masters.MSet(ctx, words[0], words[2], words[1], words[2])
			}).Result()
		case "mget":
			values, err := masters.MGet(ctx, words...).Result()
			return strings.Trim(fmt.Sprint(values), "[]"), err
		case "script":
			return withRetry(func() *redis.Cmd { return script.Run(ctx, masters, words) }).Result()
		case "incr":
			return withRetry(func() *redis.IntCmd { return masters.Incr(ctx, words[0]) }).Result()
		case "transaction":
			var count *redis.IntCmd
			err := transact(ctx, masters, func(transaction redis.Pipeliner) error {
				transaction.Get(ctx, words[0])
				count = transaction.Incr(ctx, words[0])
				return nil
			})
			return count.Val(), err
		case "publish":
			return masters.SPublish(ctx, words[0], words[1]).Result()
		case "subscribe":
			go listen(ctx, masters, words[0], func(message string) { fmt.Println(">", words[0], message) })
			return "", nil
		}
		return nil, fmt.Errorf("%s is no request", verb)
	}
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		words := strings.Fields(requests.Text())
		if result, err := carryOut(words[0], words[1:]); err == nil || err == redis.Nil {
			fmt.Println("=", result)
		} else {
			fmt.Println("!", err)
		}
	}
}
