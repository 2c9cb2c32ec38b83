package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"os"

	"github.com/redis/go-redis/v9"
)

func main() {
	binding := cmp.Or(os.Getenv("SERVICE_BINDING_ROOT"), "/bindings") + "/redis/"
	options := must(redis.ParseClusterURL(string(must(os.ReadFile(binding + "uri")))))
	if config := options.TLSConfig; config != nil {
		config.RootCAs = x509.NewCertPool()
		config.RootCAs.AppendCertsFromPEM(must(os.ReadFile(binding + "ca.crt")))
		if _, err := os.Stat(binding + "tls.crt"); err == nil {
			config.Certificates = []tls.Certificate{must(tls.LoadX509KeyPair(binding+"tls.crt", binding+"tls.key"))}
		}
	}
	must(redis.NewClusterClient(options).Set(context.Background(), "hello", "world", 0).Result())
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
