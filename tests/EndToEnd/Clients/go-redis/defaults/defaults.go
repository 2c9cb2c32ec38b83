// go-redis with the cluster's Secret and nothing else. Each line says how many of 30 keys were written.
package main

import (
	"context"
	"crypto/x509"
	"fmt"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	options := must(redis.ParseClusterURL(string(must(os.ReadFile("uri")))))
	if options.TLSConfig != nil {
		options.TLSConfig.RootCAs = x509.NewCertPool()
		options.TLSConfig.RootCAs.AppendCertsFromPEM(must(os.ReadFile("ca.crt")))
	}
	cluster := redis.NewClusterClient(options)
	for {
		written := 0
		for written < 30 && cluster.Set(context.Background(), fmt.Sprint("k", written), written, 0).Err() == nil {
			written++
		}
		fmt.Println(written)
		time.Sleep(200 * time.Millisecond)
	}
}
