package main

import (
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

// With fromReplicas, commands that only read go to replicas.
func connect(ctx context.Context, fromReplicas bool) (*redis.ClusterClient, error) {
	root, err := os.ReadFile("ca.crt")
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(root)
	own, err := tls.LoadX509KeyPair("tls.crt", "tls.key")
	if err != nil {
		return nil, err
	}

	dialer := tls.Dialer{Config: &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{own}}}
	cluster := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs:        []string{net.JoinHostPort(os.Getenv("REDIS_HOST"), os.Getenv("REDIS_PORT"))},
		Username:     os.Getenv("REDIS_USER"),
		Password:     os.Getenv("REDIS_PASSWORD"),
		ReadOnly:     fromReplicas,
		MaxRedirects: 200, // counts every retry; they are up to 512 ms apart
		DialTimeout:  2 * time.Second,
		Dialer: func(ctx context.Context, network, address string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // a subscription's has no deadline
			defer cancel()
			connection, err := dialer.DialContext(ctx, network, address)
			if errors.Is(err, context.DeadlineExceeded) {
				err = fmt.Errorf("%v: %w", err, io.EOF) // an error that is retried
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

// Every write goes through this. Give it one command or script.
func patiently[C redis.Cmder](write func() C) C {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		if command := write(); !isRefused(command) || time.Now().After(deadline) {
			return command
		}
	}
}

// Calls fill for every try.
func transact(ctx context.Context, cluster *redis.ClusterClient, fill func(redis.Pipeliner) error) error {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		commands, err := cluster.TxPipelined(ctx, fill)
		if !slices.ContainsFunc(commands, isRefused) || time.Now().After(deadline) {
			return err
		}
	}
}

// Returns only after ctx has ended, so give it a goroutine.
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
