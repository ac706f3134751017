//go:build same

package same

import (
	"context"
	"log/slog"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

const clusterName = "prod"

// stagger goes by between the starts of two things that tick, so that they never tick at the same moment.
const stagger = 137 * time.Millisecond

// site is a scripted cluster of three brokers, with the groups orders, billing and mailer.
type site struct {
	*scriptedkafka.Cluster

	second, third           *scriptedkafka.Broker
	orders, billing, mailer *scriptedkafka.Group
}

func openSite(t *testing.T) *site {
	time.Sleep(time.Until(opening))

	s := &site{Cluster: scriptedkafka.New("127.0.0.1", 9092, 1)}
	s.second = s.AddBroker()
	s.third = s.AddBroker()

	s.orders = s.addReader("orders", "purchases")
	s.billing = s.addReader("billing", "invoices")
	s.mailer = s.addReader("mailer", "mails")

	runUntilCleanup(t, s.Run)
	return s
}

// addReader adds a topic, and a group of two members that reads it.
func (s *site) addReader(group, topic string) *scriptedkafka.Group {
	s.CreateTopic(topic, 2, 10)
	return s.AddGroup(group, topic, 2, 100_000, time.Now())
}

// crash lets all members of a group fall silent, until the coordinator removes them.
func crash(group *scriptedkafka.Group) {
	group.Hang(2)
	time.Sleep(scriptedkafka.SessionTimeout)
	group.Leave(2)
}

// stopBroker lets the runner's client learn at once that the broker is gone. Otherwise the client might pick that broker
// at random for the watcher's next sample, which would then be late.
func stopBroker(t *testing.T, broker *scriptedkafka.Broker, runner *collect.Runner) {
	done := time.Now().Add(15 * time.Second)

	broker.Stop()
	runner.Access(t.Context())

	// How long that takes is random too, and must not shift the rest of the story.
	if time.Now().After(done) {
		t.Fatal("the client took too long to notice that the broker is gone")
	}
	time.Sleep(time.Until(done))
}

func runUntilCleanup(t *testing.T, run func(context.Context)) {
	var running sync.WaitGroup
	running.Go(func() { run(t.Context()) })
	t.Cleanup(running.Wait)

	time.Sleep(stagger)
}

type dialer = func(ctx context.Context, network, address string) (net.Conn, error)

func connect(t *testing.T, dial dialer) *collect.Kafka {
	config := readkafka.Config{BootstrapServers: []string{"127.0.0.1:9092"}}

	kafka, err := collect.NewKafkaWith(config, slog.New(slog.DiscardHandler), readkafka.Options{Dialer: dial})
	check(t, err)
	return kafka
}

// startWatcher runs a watcher until the test ends, and returns it with a runner that uses it.
func startWatcher(t *testing.T, dial dialer, registry prometheus.Registerer) (*watch.Watcher, *collect.Runner) {
	log := slog.New(slog.DiscardHandler)
	kafka := connect(t, dial)
	t.Cleanup(kafka.Close)

	watcher, err := collect.NewWatcher(watch.Config{
		Cluster:     clusterName,
		FollowRate:  200_000,
		WatchTopics: true,
		Registerer:  registry,
	}, kafka, log)
	check(t, err)

	runUntilCleanup(t, func(ctx context.Context) { _ = watcher.Run(ctx) })
	runUntilCleanup(t, watcher.RunChangeLog)

	runner := collect.NewRunner(collect.RunnerConfig{Cluster: clusterName, Kafka: kafka, Watcher: watcher}, log)
	return watcher, runner
}
