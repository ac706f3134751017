package matrix

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/lab"
)

// Access is what a set-up of the matrix may read.
type Access string

const (
	fullAccess Access = "full"       // all ACLs and broker metrics
	describing Access = "restricted" // neither __consumer_offsets nor Prometheus
)

var accesses = []Access{fullAccess, describing}

// watch runs a watcher as serve does, until ctx ends. The API of serve gives no evidence, so the rig has its own.
func (m *matrixPlay) watch(ctx context.Context, access Access, background *sync.WaitGroup) (*collect.Runner, error) {
	info := m.Cluster.Info()
	log := slog.New(slog.DiscardHandler)
	config := collect.RunnerConfig{Cluster: info.Name, Window: 10 * time.Minute, Budget: 20 * time.Second}
	kafka := readkafka.Config{BootstrapServers: strings.Split(info.Bootstrap, ",")}

	var err error
	if access == fullAccess {
		prometheus := prom.Config{URL: info.Prometheus, Selector: fmt.Sprintf("{cluster=%q}", info.Name)}
		if config.Prometheus, err = prom.New(prometheus, log); err != nil {
			return nil, err
		}
	} else {
		kafka.BootstrapServers = []string{m.SASLAddr}
		kafka.SASL = readkafka.SASLConfig{Mechanism: "PLAIN", Username: lab.SASLUser, Password: lab.SASLUser}
	}

	if config.Kafka, err = collect.NewKafka(kafka, log); err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, config.Kafka.Close)

	watcher, err := collect.NewWatcher(watch.Config{Cluster: info.Name, WatchTopics: true}, config.Kafka, log)
	if err != nil {
		return nil, err
	}
	if err := watcher.ChangeLog().Open(nil, nil, time.Now()); err != nil {
		return nil, err
	}
	background.Go(func() { _ = watcher.Run(ctx) }) // the evidence says what it couldn't see
	background.Go(func() { watcher.RunChangeLog(ctx) })

	config.Watcher = watcher
	return collect.NewRunner(config, log), nil
}

// collectEvidence asks about a group as a person does, and takes the machine's paths out of the answer.
func (m *matrixPlay) collectEvidence(ctx context.Context, runner *collect.Runner, group string) ([]byte, error) {
	info := m.Cluster.Info()
	evidence := runner.Collect(ctx, diagnose.NewRequest(diagnose.Target{Cluster: info.Name, Group: group}, 0))

	encoded, err := diagnose.Encode(evidence)
	return bytes.ReplaceAll(encoded, []byte(info.Dir), []byte("/var/lib/kafka")), err
}
