// Package realalertmanager runs Debian's prometheus-alertmanager for a test.
package realalertmanager

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// Start returns the URL of an Alertmanager on loopback that runs until the test ends.
func Start(t *testing.T, config string) string {
	t.Helper()

	dir := t.TempDir()
	file := filepath.Join(dir, "alertmanager.yml")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}

	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	listener.Close()

	server := exec.CommandContext(t.Context(), "prometheus-alertmanager",
		"--config.file="+file, "--storage.path="+dir, "--web.listen-address="+address, "--cluster.listen-address=")
	server.Stderr = t.Output()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })

	awaitListener(t, address)
	return "http://" + address
}

func awaitListener(t *testing.T, address string) {
	t.Helper()

	deadline := time.Now().Add(2 * time.Minute)
	for {
		connection, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		if err == nil {
			_ = connection.Close()
			return
		}

		if time.Now().After(deadline) {
			t.Fatalf("Alertmanager doesn't listen: %v", err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}
