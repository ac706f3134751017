package main

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Ctrl-C ends a command that reads a file and looks at no context.
func TestCtrlCEndsReadingLogs(t *testing.T) {
	const child = "KAFKA_ONCALL_TEST_CHILD"
	if os.Getenv(child) != "" {
		os.Args = []string{"kafka-oncall", "diagnose", "--logs", "-"}
		main()
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestCtrlCEndsReadingLogs$")
	c.Env = append(os.Environ(), child+"=1")
	in, err := c.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	// A shell's background job ignores SIGINT, and so would the child, unless it is caught here.
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, os.Interrupt)
	defer signal.Stop(caught)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	// More than a pipe holds: it is written once the command reads.
	if _, err := in.Write(bytes.Repeat([]byte("a line\n"), 100_000)); err != nil {
		t.Fatal(err)
	}
	if err := c.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	var exit *exec.ExitError
	if err := c.Wait(); !errors.As(err, &exit) {
		t.Fatalf("it ended with %v", err)
	}
	if s, ok := exit.Sys().(syscall.WaitStatus); !ok || s.Signal() != syscall.SIGINT {
		t.Errorf("it ended with %s", strings.TrimSpace(exit.String()))
	}
}
