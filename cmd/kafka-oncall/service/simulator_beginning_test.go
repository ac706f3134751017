//go:build long

package service

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// These tests are about a trouble's beginning: its time, the rates before it, and the changes just before.

func TestARiseOfWritesStaysTheCause(t *testing.T) {
	sample.NeedsAll(t)

	even, skewed := []float64{0.25, 0.25, 0.25, 0.25}, []float64{0.7, 0.1, 0.1, 0.1}
	restart := []draw.BotFailure{{Kind: draw.BotRestart, At: troubleAt + 6*time.Minute, Lasts: 10 * time.Second}}

	for name, c := range map[string]struct {
		shares      []float64
		after       time.Duration
		botFailures []draw.BotFailure
	}{
		"on the minute":            {even, 0, nil},
		"with an old skew":         {skewed, 20 * time.Second, nil},
		"across the bot's restart": {skewed, 20 * time.Second, restart},
	} {
		t.Run(name, func(t *testing.T) {
			scenario := newPlainGroups(1)
			scenario.BotFailures = c.botFailures
			scenario.Groups[0].Shares = c.shares
			scenario.Groups[0].Events = []draw.Event{{Kind: draw.WritesRise, At: troubleAt + c.after, Lasts: 20 * time.Minute, Rate: 400}}

			threads := playStories(t, scenario, byWatcher)
			if len(threads) != 1 || !threads[0].says("At about 01:00 UTC writes rose from 15 to") {
				t.Errorf("want one card that says when writes rose, and from which rate:\n%.600v", threads)
			}

			wantNoCardSays(t, threads, "hot partition", "too slow", "Just before")
		})
	}
}

func wantNoCardSays(t *testing.T, threads []*story, phrases ...string) {
	t.Helper()

	for _, thread := range threads {
		for _, phrase := range phrases {
			if i := slices.IndexFunc(thread.cards, func(card string) bool { return strings.Contains(card, phrase) }); i >= 0 {
				t.Errorf("a card says %q:\n%s", phrase, thread.cards[i])
			}
		}
	}
}

func TestLagBeginsWhenItsRatesChanged(t *testing.T) {
	sample.NeedsAll(t)

	scenario := newPlainGroups(1)
	scenario.Groups[0].Events = []draw.Event{
		{Kind: draw.Freezes, At: troubleAt - 8*time.Minute, Lasts: 8 * time.Minute, Member: 1, Count: 3, Pause: 70 * time.Second},
		{Kind: draw.RollingDeploy, At: troubleAt + time.Minute, Lasts: 40 * time.Second, Pause: 10 * time.Second},
		{Kind: draw.TooSlow, At: troubleAt + 5*time.Minute, Lasts: 15 * time.Minute, Work: 600 * time.Millisecond},
	}

	threads := playStories(t, scenario, byWatcher)
	if !slices.ContainsFunc(threads, func(s *story) bool { return s.says("since 01:05", "At about 01:05 UTC reads fell") }) {
		t.Errorf("no card begins when reads fell:\n%.600v", threads)
	}
}

func TestADeploysHarmlessLossDoesNotDateALaterStop(t *testing.T) {
	sample.NeedsAll(t)

	threads := playStories(t, draw.New(9802).Keep("fraud36"), byAlerts)
	if !slices.ContainsFunc(threads, func(s *story) bool { return s.says("Group fraud36 has no consumers", "since 01:12") }) {
		t.Errorf("no card begins when the group emptied:\n%.600v", threads)
	}

	wantNoCardSays(t, threads, "sick leader")
}

func TestAJobThatEndsInAGapGetsNoCard(t *testing.T) {
	sample.NeedsAll(t)

	scenario := draw.New(9801).WithBotFailures().Keep("pricing30")
	scenario.BotFailures = slices.DeleteFunc(scenario.BotFailures, func(m draw.BotFailure) bool { return m.Kind == draw.StrayAlerts })
	if job := scenario.Groups[0]; !job.IsJob || job.Protocol != draw.KIP848 {
		t.Fatalf("the seed no longer draws a KIP-848 job: %s", job)
	}

	wantNoCardSays(t, playStories(t, scenario, byWatcher), "🔴 Group pricing30", "🟠 Group pricing30", "🟡 Group pricing30")
}

func TestJustBeforeNamesOnlyWhatCanCauseTheTrouble(t *testing.T) {
	sample.NeedsAll(t)

	for name, scenario := range map[string]draw.Scenario{
		"a job's usual start":       draw.New(9801).WithBotFailures().Keep("search25"),
		"a deploy early in a gap":   draw.New(9802).WithBotFailures().Keep("fraud36"),
		"writes that rise in waves": draw.New(9801).Keep("shipping13"),
	} {
		t.Run(name, func(t *testing.T) {
			threads := slices.DeleteFunc(playStories(t, scenario, chooseOpener(scenario.Seed)), func(s *story) bool {
				return !s.says("Group " + scenario.Groups[0].Name)
			})
			if len(threads) == 0 {
				t.Fatal("the group has no card")
			}

			wantNoCardSays(t, threads[:1], "Just before", "roll it back")
		})
	}
}

func TestABrokersRestartIsNoChangeBeforeItsThrashing(t *testing.T) {
	sample.NeedsAll(t)

	const stopped = draw.StoryLeadIn + 2*time.Minute

	plot := draw.ListFixedStories()[0]
	growth := plot.Events[0]
	growth.At = stopped + time.Minute
	plot.Events = []draw.StoryEvent{
		{Kind: draw.Stop, Broker: 3, At: stopped, Lasts: 30 * time.Second, LeadersAfter: 10 * time.Second},
		growth,
	}

	_, messages := playStory(t, plot)
	messages = slices.DeleteFunc(messages, func(m judge.Message) bool { return !strings.Contains(m.Lines[0], "thrashing") })

	if len(messages) == 0 || strings.Contains(fmt.Sprint(messages), "Just before") {
		t.Errorf("want thrashing without a change before it:\n%.600v", messages)
	}
}

func TestAStrayAlertDoesNotDateALaterTrouble(t *testing.T) {
	sample.NeedsAll(t)

	for name, scenario := range map[string]draw.Scenario{
		"in the postmortem":             draw.New(9926),
		"while it is too early to tell": draw.New(9922),
	} {
		t.Run(name, func(t *testing.T) {
			run, messages := simulate(t, scenario.WithResponders().WithBotFailures().Keep("mailer10"), byAlerts)

			for _, failure := range judge.Judge(run, messages).ListFailures() {
				if failure.Bar == judge.FalseStatements {
					t.Error(failure)
				}
			}
		})
	}
}
