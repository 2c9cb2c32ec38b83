package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"
)

var binding = cmp.Or(os.Getenv("SERVICE_BINDING_ROOT"), "/bindings") + "/redis/"

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

func newDialer(useTLS bool, ca string) (dialFunc, error) {
	if !useTLS {
		return new(net.Dialer).DialContext, nil
	}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM([]byte(ca))
	if _, err := os.Stat(binding + "tls.crt"); err == nil {
		certificate, err := tls.LoadX509KeyPair(binding+"tls.crt", binding+"tls.key")
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{certificate}
	}
	return (&tls.Dialer{Config: config}).DialContext, nil
}

// With fromReplicas, read-only commands go to replicas.
func connect(ctx context.Context, fromReplicas bool) (*redis.ClusterClient, error) {
	secret := map[string]string{}
	for _, key := range []string{"host", "port", "username", "password", "ssl", "ca.crt"} {
		value, err := os.ReadFile(binding + key)
		if err != nil {
			return nil, err
		}
		secret[key] = string(value)
	}
	dial, err := newDialer(secret["ssl"] == "true", secret["ca.crt"])
	if err != nil {
		return nil, err
	}

	cluster := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs:        []string{net.JoinHostPort(secret["host"], secret["port"])},
		Username:     secret["username"],
		Password:     secret["password"],
		ReadOnly:     fromReplicas,
		MaxRedirects: 200, // counts every retry; they are up to 512 ms apart
		DialTimeout:  2 * time.Second,
		Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // a subscription's context has no deadline
			defer cancel()
			connection, err := dial(ctx, network, address)
			if errors.Is(err, context.DeadlineExceeded) {
				err = fmt.Errorf("%v: %w", err, io.EOF) // go-redis retries after io.EOF
			}
			return connection, err
		},
	})
	go func() {
		for ; ctx.Err() == nil; time.Sleep(2 * time.Second) {
			cluster.ReloadState(ctx)
		}
	}()
	return cluster, nil
}

var refusal = regexp.MustCompile(`^(EXECABORT .*: )?NOREPLICAS `)

func isRefused(command redis.Cmder) bool {
	return command.Err() != nil && refusal.MatchString(command.Err().Error())
}

// Wrap every write in this. Pass one command or script.
func withRetry[C redis.Cmder](write func() C) C {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		if command := write(); !isRefused(command) || time.Now().After(deadline) {
			return command
		}
	}
}

// Calls fill for every attempt.
func transact(ctx context.Context, cluster *redis.ClusterClient, fill func(redis.Pipeliner) error) error {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		commands, err := cluster.TxPipelined(ctx, fill)
		if !slices.ContainsFunc(commands, isRefused) || time.Now().After(deadline) {
			return err
		}
	}
}

// Blocks until ctx is canceled, so run it in its own goroutine.
func listen(ctx context.Context, cluster *redis.ClusterClient, channel string, handle func(string)) {
	for ; ctx.Err() == nil; time.Sleep(500 * time.Millisecond) {
		subscription := cluster.SSubscribe(ctx, channel)
		for subscribed := true; subscribed; {
			received, err := subscription.Receive(ctx)
			switch received := received.(type) {
			case *redis.Message:
				handle(received.Payload)
			case *redis.Subscription:
				subscribed = received.Kind != "sunsubscribe" // else the slot has moved
			default:
				subscribed = err == nil
			}
		}
		subscription.Close()
	}
}
