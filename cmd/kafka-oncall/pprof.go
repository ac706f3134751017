package main

import (
	"context"
	"net"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
)

// servePprof serves Go's profiles until ctx ends. They need no token and show the program's memory, so
// only this machine may reach them.
func servePprof(ctx context.Context, address string) (net.Addr, error) {
	if !config.IsLoopback(address) {
		return nil, usage("--pprof: %q is not an address on loopback; write 127.0.0.1:6060, and forward that port to reach it from elsewhere", address)
	}

	ln, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, failed("--pprof: %w", err)
	}

	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(ln) }() // it ends only by Close
	context.AfterFunc(ctx, func() { _ = server.Close() })

	return ln.Addr(), nil
}
