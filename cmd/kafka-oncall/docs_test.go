package main

import (
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/awstest"
)

// pages are the documents that people read.
func pages(t *testing.T) map[string]string {
	t.Helper()
	files, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	for _, f := range append(files, readme, "../../CONTRIBUTING.md") {
		data, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		out[filepath.Base(f)] = string(data)
	}
	return out
}

// Every configuration for a provider's Kafka loads.
func TestManagedKafkaConfigurationsLoad(t *testing.T) {
	awstest.Isolate(t)
	dir := t.TempDir()
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	for _, name := range []string{"ca.pem", "ca.crt"} {
		if err := os.WriteFile(filepath.Join(dir, name), ca, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	env := []string{"SLACK_BOT_TOKEN=xoxb-1", "SLACK_APP_TOKEN=xapp-1", "KAFKA_ONCALL_LISTEN=127.0.0.1:8080", "KAFKA_PASSWORD=p"}
	blocks := regexp.MustCompile("(?s)## ([^\n]+)\n.*?```yaml\n(.*?)```").FindAllStringSubmatch(pages(t)["managed-kafka.md"], -1)
	if len(blocks) < 6 {
		t.Errorf("%d configurations, want one for each of 6 services", len(blocks))
	}
	for _, b := range blocks {
		file := filepath.Join(dir, "config.yaml")
		if err := os.WriteFile(file, []byte(b[2]), 0o600); err != nil {
			t.Fatal(err)
		}
		if r := cli(t, nil, env, "check", "config", file); r.code != 0 {
			t.Errorf("%s: %+v", b[1], r)
		}
	}
}

// Every command of the documents exists, with its flags. Those that need nothing but the
// program are run.
func TestDocCommands(t *testing.T) {
	command := regexp.MustCompile(`(?m)^ {4}(?:.*\| )?(?:go run \./cmd/kafka-oncall|kafka-oncall) ([^|>#\n]*)`)
	n := 0
	for page, text := range pages(t) {
		for _, m := range command.FindAllStringSubmatch(text, -1) {
			n++
			args := strings.Fields(regexp.MustCompile(`'[^']*'|"[^"]*"`).ReplaceAllString(m[1], "X"))
			a := &app{}
			c, rest, err := a.root().Find(args)
			if err == nil {
				err = c.ParseFlags(rest)
			}
			if err != nil && !errors.Is(err, pflag.ErrHelp) {
				t.Errorf("%s: %s: %v", page, m[0], err)
				continue
			}
			switch c.Name() {
			case "show", "list", "explain", "version":
				if c.Parent().Name() == "incident" {
					continue
				}
				if r := cli(t, nil, nil, args...); r.code != 0 {
					t.Errorf("%s: %s: %+v", page, m[0], r)
				}
			}
		}
	}
	if n < 20 {
		t.Errorf("only %d commands found", n)
	}
}
