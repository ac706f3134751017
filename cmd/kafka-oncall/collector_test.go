package main

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
)

// A consumer has committed one record and then hangs, on a cluster that shows no __consumer_offsets.
func TestOnlyWatchingTellsAStallWithoutPastCommits(t *testing.T) {
	_, stop := stoppable(t.Context()) // the runtime must set up its signal handling outside of fake time
	defer stop()

	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork

		cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.Ports(9092), kfake.ListenFn(network.Listen), kfake.SeedTopics(1, "orders"))
		noError(t, err)
		defer cluster.Close()

		consumer, err := kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.Dialer(network.DialContext),
			kgo.ConsumerGroup("orders"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
		noError(t, err)
		defer consumer.Close()

		write := func() { noError(t, consumer.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr()) }

		write()
		noError(t, consumer.PollFetches(t.Context()).Err())
		noError(t, consumer.CommitUncommittedOffsets(t.Context()))

		for range 42 {
			write()
			time.Sleep(10 * time.Second)
		}

		once := diagnoseOn(t, &network)
		if !strings.Contains(once, "--watch") || strings.Contains(strings.ToLower(once), "ask again") {
			t.Errorf("a single diagnosis doesn't send the user to --watch:\n%s", once)
		}

		watched := diagnoseOn(t, &network, "--watch", "10m")
		if strings.Contains(watched, "looks fine") || !strings.Contains(watched, "Act now") {
			t.Errorf("watching doesn't find the stall:\n%s", watched)
		}
	})
}

// diagnoseOn asks about group orders of the cluster in a network.
func diagnoseOn(t *testing.T, network *kfake.VirtualNetwork, flags ...string) string {
	t.Helper()

	connect := func(c config.Cluster, _ *app) (collector, error) {
		log := slog.New(slog.DiscardHandler)

		kafka, err := collect.NewKafkaWith(c.Kafka, log, readkafka.Options{Dialer: network.DialContext})
		noError(t, err)
		t.Cleanup(kafka.Close)

		runner := collect.RunnerConfig{Cluster: c.Name, Kafka: kafka}

		return &clusterReader{Runner: collect.NewRunner(runner, log), cluster: c, config: runner, log: log}, nil
	}

	var out bytes.Buffer

	a := &app{stdout: &out, stderr: &out, now: time.Now, newCollector: connect}
	a.run(t.Context(), append([]string{"diagnose", "--bootstrap-server", "localhost:9092", "--group", "orders"}, flags...))

	return out.String()
}
