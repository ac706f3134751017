// Command kafka-oncall is the on-call bot for Apache Kafka.
//
// Exit codes of `diagnose` and `replay`: 0 nothing wrong found, 10 a cause was
// named, 20 it cannot be told yet. All commands: 1 could not run, 2 bad usage
// or configuration.
//
// To read on: root.go lists the commands, one file each; package config reads the
// configuration file; collector.go builds the clients; package render prints a
// diagnosis.
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	os.Exit(run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr, os.Environ()))
}

// stoppable is a context that Ctrl-C and SIGTERM end, for commands that look at it;
// a second signal ends the process. Others are ended by the first.
func stoppable(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx, stop
}

// run is the whole program. It returns the exit code.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer, env []string) int {
	a := &app{stdin: stdin, stdout: stdout, stderr: stderr, env: env, now: time.Now, newCollector: newCollector}
	return a.run(ctx, args)
}
