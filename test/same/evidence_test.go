//go:build same

package same

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/model"
)

// TestEvidence writes what is collected from scripted clusters, with a watcher and without one.
func TestEvidence(t *testing.T) {
	scripts := map[string]func(*site, *survey){
		"groups":    scriptGroups,
		"protocols": scriptProtocols,
		"refusals":  scriptRefusals,
		"brokers":   scriptBrokers,
		"topics":    scriptTopics,
	}

	for name, script := range scripts {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := openSite(t)
				script(cluster, startSurvey(t, name, cluster.Dial))
			})
		})
	}

	for seed := range uint64(2) {
		name := fmt.Sprintf("simulated-%d", seed+1)
		t.Run(name, func(t *testing.T) { surveySimulated(t, name, draw.New(seed+1)) })
	}
}

// survey reads one cluster as the server does, and as the command line does.
type survey struct {
	t        *testing.T
	name     string
	registry *prometheus.Registry
	watcher  *watch.Watcher
	watching *collect.Runner
	dial     dialer
}

func startSurvey(t *testing.T, name string, dial dialer) *survey {
	s := &survey{t: t, name: name, dial: dial, registry: prometheus.NewRegistry()}
	s.watcher, s.watching = startWatcher(t, dial, s.registry)
	return s
}

// after waits, and then writes what the watcher knows, and the evidence on each target.
func (s *survey) after(wait time.Duration, targets ...diagnose.Target) {
	time.Sleep(wait)

	ctx := s.t.Context()
	moment := s.name + time.Now().Format("/15-04-05/")

	writeDump(s.t, moment+"metrics.txt", formatMetrics(s.t, s.registry))
	writeDump(s.t, moment+"watcher.json", formatJSON(map[string]any{
		"suspects": s.watcher.Suspects(),
		"coverage": readCoverage(s.watcher),
		"spells":   sortByJSON(s.watcher.TakeEpisodes()),
		"habits":   sortByJSON(s.watcher.TakeSchedules()),
		"silent":   s.watcher.SilentTopics(),
		"fallen":   s.watcher.FallenTopics(),
		"names":    readNames(ctx, s.watching),
	}))

	for _, target := range targets {
		target.Cluster = clusterName
		file := moment + target.Group + target.Topic
		if target.Broker != nil {
			file += fmt.Sprint("broker-", *target.Broker)
		} else if target.IsCluster() {
			file += "cluster"
		}

		writeDump(s.t, file+".json", s.describe(ctx, diagnose.NewRequest(target, 0)))
	}
}

func (s *survey) describe(ctx context.Context, request diagnose.Request) string {
	kafka := connect(s.t, s.dial)
	defer kafka.Close()
	alone := collect.NewRunner(collect.RunnerConfig{Cluster: clusterName, Kafka: kafka}, slog.New(slog.DiscardHandler))

	ways := map[string]any{
		"watching": sortEvidence(s.watching.Collect(ctx, request)),
		"alone":    sortEvidence(alone.Collect(ctx, request)),
	}

	if evidence, isStopped := s.watching.Recall(request); isStopped {
		ways["recalled as stopped"] = sortEvidence(evidence)
	}
	if evidence, isReading := s.watching.RecallReading(request); isReading {
		ways["recalled as reading"] = sortEvidence(evidence)
	}
	return formatJSON(ways)
}

var wholeCluster diagnose.Target

func groups(ids ...string) (targets []diagnose.Target) {
	for _, id := range ids {
		targets = append(targets, diagnose.Target{Group: id})
	}
	return targets
}

func scriptGroups(cluster *site, s *survey) {
	manual := cluster.AddGroupWithoutMembers("manual", "mails", 100)
	targets := append(groups("orders", "billing", "mailer", "manual", "ordrs"), wholeCluster, diagnose.Target{Topic: "mails"})
	s.after(warmUp, targets...)

	cluster.orders.Hang(2)
	cluster.mailer.Join(1)
	cluster.mailer.Leave(1)
	manual.SetBehind(100_000)
	crash(cluster.billing)
	s.after(time.Minute, targets...)
	s.after(4*time.Minute, targets...)

	cluster.orders.Leave(1)
	cluster.orders.Hang(0)
	cluster.billing.Join(2)
	cluster.mailer.Delete()
	s.after(2*time.Minute, targets...)
	s.after(20*time.Minute, targets...)
}

func scriptProtocols(cluster *site, s *survey) {
	var added []*scriptedkafka.Group
	targets := []diagnose.Target{wholeCluster}

	for _, protocol := range []scriptedkafka.Protocol{scriptedkafka.Consumer, scriptedkafka.Share, scriptedkafka.Streams} {
		id := "of-" + string(protocol)
		added = append(added, cluster.AddGroupOf(protocol, id, "purchases", 2, 100_000))
		targets = append(targets, diagnose.Target{Group: id})
	}
	s.after(warmUp, targets...)

	for _, group := range added {
		group.Hang(1)
	}
	s.after(4*time.Minute, targets...)

	for _, group := range added {
		group.Leave(2)
	}
	s.after(3*time.Minute, targets...)
}

func scriptRefusals(cluster *site, s *survey) {
	targets := append(groups("orders", "billing", "mailer"), wholeCluster)
	s.after(warmUp)

	cluster.orders.Refuse(kerr.GroupAuthorizationFailed)
	cluster.RefuseOffsets("invoices", kerr.TopicAuthorizationFailed)
	cluster.HideEmptyGroups()
	cluster.mailer.Leave(2)
	s.after(4*time.Minute, targets...)

	cluster.orders.Refuse(nil)
	cluster.RefuseOffsets("invoices", nil)
	s.after(2*time.Minute, targets...)
}

func scriptBrokers(cluster *site, s *survey) {
	targets := append(groups("orders", "billing"), wholeCluster, diagnose.Target{Broker: new(int32(2))})
	cluster.Assign("purchases", 2)
	cluster.Spread("invoices", 1, 2, 3)
	s.after(warmUp, targets...)

	cluster.Lag("invoices", 3)
	s.after(3*time.Minute, targets...)

	cluster.Lag("invoices")
	stopBroker(s.t, cluster.second, s.watching)
	s.after(3*time.Minute, targets...)

	cluster.second.Start()
	s.after(3*time.Minute, targets...)
}

func scriptTopics(cluster *site, s *survey) {
	targets := append(groups("orders"), wholeCluster, diagnose.Target{Topic: "purchases"}, diagnose.Target{Topic: "invoices"})
	s.after(2 * time.Hour)

	now := time.Now()
	cluster.PauseWrites("purchases", now, now.Add(time.Hour))
	cluster.ScaleWrites("invoices", now, now.Add(time.Hour), 0.1)
	cluster.CreateTopic("refunds", 3, 1)
	s.after(45*time.Minute, targets...)
	s.after(20*time.Minute, targets...)
}

// surveySimulated watches the simulator's groups, whose rebalances take time, and collects evidence on the suspects.
func surveySimulated(t *testing.T, name string, scenario draw.Scenario) {
	const pause = 15 * time.Minute

	scenario.BrokerEvents = nil // the Kafka client retries after a random time
	scenario.Groups = scenario.Groups[:10]
	trace, _ := model.Play(scenario)

	synctest.Test(t, func(t *testing.T) {
		cluster := scriptedkafka.NewReplay(trace, time.Now())
		time.Sleep(draw.LeadIn + stagger)
		s := startSurvey(t, name, cluster.Dial)

		for range 5 {
			time.Sleep(pause)

			targets := []diagnose.Target{wholeCluster}
			for _, suspect := range s.watcher.Suspects().Groups {
				targets = append(targets, diagnose.Target{Group: suspect.Group})
			}
			s.after(0, targets...)
		}
	})
}
