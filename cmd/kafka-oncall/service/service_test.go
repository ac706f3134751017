package service

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// Stores for logs refuse a line with a key twice, and "error":null reads like one.
func TestLogLinesAreUsable(t *testing.T) {
	var out bytes.Buffer
	log := NewLogger(&out, config.Log{Level: "info", Format: "json"})
	c := config.Cluster{Name: "shop", Kafka: readkafka.Config{BootstrapServers: []string{"127.0.0.1:1"}}}
	c.WithDefaults()
	cluster, err := openCluster(c, prometheus.NewRegistry(), log, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.kafka.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := cluster.watcher.Run(ctx); err != nil { // one check, which fails
		t.Fatal(err)
	}
	log.Info("stopped", "error", error(nil))
	log.Info("stopped", "error", errors.New("disk full"))
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 3 || strings.Count(lines[0], `"cluster":"shop"`) != 1 || strings.Contains(lines[1], "error") || !strings.Contains(lines[2], "disk full") {
		t.Errorf("%s", &out)
	}
}
