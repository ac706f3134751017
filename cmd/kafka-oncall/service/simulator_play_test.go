//go:build long

package service

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/alerting"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/amdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/model"
	"github.com/kafka-oncall/kafka-oncall/test/sim/responder"
	"github.com/kafka-oncall/kafka-oncall/test/sim/trace"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	shippedRules = "../../../deploy/prometheus/rules-bot.yaml"
	pagerURL     = "http://127.0.0.1:9093"
	// otherChannel gets no cards.
	otherChannel = "C0OTHER01"
)

// simulate plays a scenario, and lets a server with teams and a pager watch it in fake time.
func simulate(t *testing.T, scenario draw.Scenario, by opener) (run truth.Run, messages []judge.Message) {
	t.Helper()
	scenario.BotFailures = slices.DeleteFunc(slices.Clone(scenario.BotFailures), func(m draw.BotFailure) bool { return m.Kind.IsOfDelivery() && by != byAlerts })
	cluster, run := model.Play(scenario)
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		bot, slack := serveTrace(t, cluster, by)
		bot.botFailures = scenario.BotFailures
		ctx, cancel := context.WithDeadline(t.Context(), start.Add(draw.End))
		defer cancel()
		var playing sync.WaitGroup
		if by == byAlerts {
			rules, err := os.ReadFile(shippedRules)
			check(t, err)
			playing.Go(func() {
				if err := alerting.Run(ctx, rules, bot.route, webhookToken); err != nil {
					t.Error(err)
				}
			})
		}
		playing.Go(func() {
			if err := bot.route.Run(ctx); err != nil {
				t.Error(err)
			}
		})

		var actions []truth.Action
		var paging truth.Paging
		site := responder.Site{Slack: slack.Double, Pager: bot.pager, Bot: bot}
		playing.Go(func() { actions = responder.Play(ctx, slack.Double, run, start) })
		playing.Go(func() { paging = responder.Observe(ctx, site, run, start) })
		playing.Go(func() { bot.playStrayAlerts(scenario.Groups) })
		bot.playRestarts()

		<-ctx.Done()
		playing.Wait()
		bot.delayed.Wait()

		run.AddActions(actions...)
		run.Diagnoses = bot.diagnoses.read(start)
		run.Paging = paging
		run.Paging.AwaitsAlerts = by == byAlerts
		messages = responder.ReadTranscript(slack.Double, start)
	})
	return run, messages
}

// serveTrace replays a trace from now on, and starts a server once its lead-in is over.
func serveTrace(t *testing.T, cluster *trace.Cluster, by opener) (*simulatedBot, *slackdouble.Server) {
	t.Helper()
	start := time.Now()
	time.Sleep(draw.LeadIn + 370*time.Millisecond) // out of step with the producers, which write at whole seconds

	channels := []slackdouble.Channel{{ID: slackdouble.DefaultChannel, Name: "kafka-alerts"}, {ID: otherChannel, Name: "other"}}
	slack, err := slackdouble.StartInMemory(slackdouble.Options{Users: responder.ListUsers(), Channels: channels})
	check(t, err)
	t.Cleanup(slack.Close)

	bot := &simulatedBot{
		t: t, cfg: loadSimulatedConfig(t, slack, by, formatTeamsAndPager()), kafka: scriptedkafka.NewReplay(cluster, start),
		start: start, pager: amdouble.New(), running: make(chan *Service, 1),
	}
	bot.route = bot.pager.NewRoute(bot)
	bot.startServer()

	return bot, slack
}

// formatTeamsAndPager leaves all teams in the site's channel, where the responders and the judge read.
// The site's own alerts page, so that the judge also tests when the bot holds its page back for them.
func formatTeamsAndPager() string {
	lines := []string{fmt.Sprintf("alertmanager: {urls: [%q], post_incidents: true, post_alerted_incidents: false}", pagerURL), "teams:"}
	for _, team := range draw.ListTeams() {
		patterns := strings.Join(team.Services, "*, ") + "*"
		lines = append(lines, fmt.Sprintf("  - {name: %s, call: [%s], groups: [%s]}", team.Name, team.OnCall, patterns))
	}
	lines = append(lines, fmt.Sprintf("  - {name: %s}", draw.Platform))

	return strings.Join(lines, "\n")
}
