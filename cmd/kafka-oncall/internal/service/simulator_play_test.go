//go:build long

package service

import (
	"context"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/model"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/responder"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/alerting"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/scriptedkafka"
)

const shippedRules = "../../../../deploy/prometheus/rules-bot.yaml"

// simulate plays a scenario, and lets a server with default settings watch it in fake time.
func simulate(t *testing.T, scenario draw.Scenario, by opener) (run truth.Run, messages []judge.Message) {
	t.Helper()
	scenario.Mishaps = slices.DeleteFunc(slices.Clone(scenario.Mishaps), func(m draw.Mishap) bool { return m.Kind.IsOfDelivery() && by != byAlerts })
	cluster, run := model.Play(scenario)
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		bot, slack := serveTrace(t, cluster, by)
		bot.mishaps = scenario.Mishaps
		ctx, cancel := context.WithDeadline(t.Context(), start.Add(draw.End))
		defer cancel()
		var playing sync.WaitGroup
		if by == byAlerts {
			rules, err := os.ReadFile(shippedRules)
			check(t, err)
			playing.Go(func() {
				if err := alerting.Run(ctx, rules, bot, webhookToken); err != nil {
					t.Error(err)
				}
			})
		}
		playing.Go(func() { run.AddActions(responder.Play(ctx, slack.Double, run, start)...) })
		playing.Go(func() { bot.playStrayAlerts(scenario.Groups) })
		bot.playRestarts()
		<-ctx.Done()
		playing.Wait()
		bot.delayed.Wait()
		messages = judge.ReadJournal(slack.Journal(0), start, slackdouble.DefaultUser)
	})
	return run, messages
}

// serveTrace replays a trace from now on, and starts a server once its lead-in is over.
func serveTrace(t *testing.T, cluster *trace.Cluster, by opener) (*simulatedBot, *slackdouble.Server) {
	t.Helper()
	start := time.Now()
	time.Sleep(draw.LeadIn + 370*time.Millisecond) // out of step with the producers, which write at whole seconds

	slack, err := slackdouble.StartInMemory(slackdouble.Options{Users: responder.ListUsers()})
	check(t, err)
	t.Cleanup(slack.Close)
	bot := &simulatedBot{t: t, cfg: loadSimulatedConfig(t, slack, by), kafka: scriptedkafka.NewReplay(cluster, start), start: start, running: make(chan *Service, 1)}
	bot.startServer()
	return bot, slack
}
