//go:build long

package service

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// No seed draws troubles that belong together, so these scenarios are written out.

const troubleAt = draw.LeadIn + 15*time.Minute

// newPlainGroups returns steady groups of two consumers, with 15 records a second and nothing in common.
func newPlainGroups(n int) draw.Scenario {
	s := draw.Scenario{Seed: 1}
	for i, drawn := range draw.New(1).Groups[:n] {
		s.Groups = append(s.Groups, draw.Group{
			Number: i, Name: drawn.Name, Topic: drawn.Topic, Seed: drawn.Seed, Shares: []float64{0.25, 0.25, 0.25, 0.25}, ReplicationFactor: draw.Brokers,
			Traffic: draw.Traffic{Shape: draw.Steady, Rate: 15}, Members: 2, Client: draw.Librdkafka, Work: 10 * time.Millisecond, Batch: 10,
			Protocol: draw.Eager, Commits: draw.AutoCommit, Order: draw.InTurn,
		})
	}
	return s
}

// story is what a thread's card said over time.
type story struct {
	cards    []string
	replies  []string
	mentions int
}

// repliesWith reports whether a message in the thread has these words.
func (s story) repliesWith(words string) bool {
	return slices.ContainsFunc(s.replies, func(reply string) bool { return strings.Contains(reply, words) })
}

func (s story) says(words ...string) bool {
	return slices.ContainsFunc(s.cards, func(card string) bool {
		return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(card, w) })
	})
}

func (s story) String() string { return strings.Join(s.cards, "\n\n") }

func playStories(t *testing.T, scenario draw.Scenario, by opener) []*story {
	t.Helper()
	_, messages := simulate(t, scenario, by)
	var all []*story
	byThread := map[string]*story{}
	for _, m := range messages {
		if *transcript {
			fmt.Println(m)
		}
		if byThread[m.Thread] == nil {
			byThread[m.Thread] = &story{}
			all = append(all, byThread[m.Thread])
		}
		if s := byThread[m.Thread]; m.IsCard {
			s.cards = append(s.cards, strings.Join(m.Lines, "\n"))
		} else if m.Mentions {
			s.mentions++
		} else {
			s.replies = append(s.replies, strings.Join(m.Lines, "\n"))
		}
	}
	return all
}

func TestClustersOutageExplainsItsMembersLosses(t *testing.T) {
	sample.NeedsAll(t)
	for name, c := range map[string]struct {
		lasts time.Duration
		by    opener
		cards int
	}{
		"too short for a card": {80 * time.Second, byWatcher, 0},
		"by the watcher":       {7 * time.Minute, byWatcher, 1},
		"by alerts":            {7 * time.Minute, byAlerts, 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := newPlainGroups(3)
			s.Groups[1].Protocol, s.Groups[2].Client = draw.Cooperative, draw.Java
			for id := int32(1); id <= draw.Brokers; id++ {
				s.BrokerEvents = append(s.BrokerEvents, draw.Event{Kind: draw.BrokerOutage, Broker: id, At: troubleAt + 5*time.Second, Lasts: c.lasts})
			}
			all := playStories(t, s, c.by)
			if len(all) != c.cards {
				t.Fatalf("%d cards, want %d:\n%v", len(all), c.cards, all)
			}
			for _, outage := range all {
				if !outage.says("can't reach Kafka", "since 01:00", s.Groups[0].Name, s.Groups[1].Name, s.Groups[2].Name) {
					t.Errorf("the card doesn't say since when, and which groups it holds up:\n%s", outage)
				}
			}
		})
	}
}

func TestConsumersThatDieAfterAnOutageGetTheirCard(t *testing.T) {
	sample.NeedsAll(t)
	s := newPlainGroups(1)
	for id := int32(1); id <= draw.Brokers; id++ {
		s.BrokerEvents = append(s.BrokerEvents, draw.Event{Kind: draw.BrokerOutage, Broker: id, At: troubleAt, Lasts: 4 * time.Minute})
	}
	s.Groups[0].Events = []draw.Event{{Kind: draw.AllDead, At: troubleAt + time.Minute, Lasts: 15 * time.Minute}}
	if all := playStories(t, s, byWatcher); len(all) != 2 || all[1].mentions == 0 || !all[1].says("🔴 Group "+s.Groups[0].Name) {
		t.Errorf("want the outage's card, and then the group's with a mention:\n%v", all)
	}
}

func TestBrokersCardNamesTheGroupsThatItHoldsUp(t *testing.T) {
	sample.NeedsAll(t)
	s := newPlainGroups(2)
	s.Groups[0].ReplicationFactor = 1
	s.BrokerEvents = []draw.Event{{Kind: draw.BrokerOutage, Broker: 2, At: troubleAt + 15*time.Second, Lasts: 8 * time.Minute}}
	all := playStories(t, s, byWatcher)
	if len(all) != 1 || !all[0].says("Broker 2 is offline", "since 01:00", "holds up group "+s.Groups[0].Name+".") || all[0].says(s.Groups[1].Name) {
		t.Errorf("want one card, since the broker left, that names only %s:\n%v", s.Groups[0].Name, all)
	}
}

func TestGroupsThatShareOnlyTheMinuteNameEachOther(t *testing.T) {
	sample.NeedsAll(t)
	for words, fault := range map[string]draw.Event{
		"slowed down then too": {Kind: draw.TooSlow, Work: 400 * time.Millisecond},
		"stopped then too":     {Kind: draw.AllDead},
	} {
		t.Run(words, func(t *testing.T) {
			s := newPlainGroups(2)
			fault.At, fault.Lasts = troubleAt, 12*time.Minute
			s.Groups[0].Events, s.Groups[1].Events = []draw.Event{fault}, []draw.Event{fault}
			all := playStories(t, s, byWatcher)
			if len(all) != 2 {
				t.Fatalf("%d cards, want one for each:\n%v", len(all), all)
			}
			for _, g := range s.Groups {
				if !slices.ContainsFunc(all, func(other *story) bool { return other.repliesWith("Group " + g.Name + " " + words) }) {
					t.Errorf("no thread says that %s %s:\n%v", g.Name, words, all)
				}
			}
			if fault.Kind == draw.AllDead && (all[0].mentions == 0 || all[1].mentions == 0) {
				t.Errorf("%d and %d mentions", all[0].mentions, all[1].mentions)
			}
		})
	}
}

func TestManyGroupsThatStopTogetherShareACard(t *testing.T) {
	sample.NeedsAll(t)
	s := newPlainGroups(6)
	for i := range s.Groups {
		s.Groups[i].Events = []draw.Event{{Kind: draw.AllDead, Clean: true, At: troubleAt, Lasts: 6 * time.Minute}}
	}
	all := playStories(t, s, byWatcher)
	if len(all) > 3 || !slices.ContainsFunc(all, func(x *story) bool { return x.says("groups stopped committing") }) {
		t.Errorf("want a shared card, and three in all at most:\n%v", all)
	}
}

func TestRecoveredGroupLeavesItsSharedCard(t *testing.T) {
	sample.NeedsAll(t)
	s := newPlainGroups(2)
	for i, lasts := range []time.Duration{6 * time.Minute, 25 * time.Minute} {
		s.Groups[i].Number = 0 // so they run on the same hosts
		s.Groups[i].Events = []draw.Event{{Kind: draw.AllDead, Clean: true, At: troubleAt, Lasts: lasts}}
	}
	all := playStories(t, s, byWatcher)
	if len(all) != 1 || !all[0].says("2 groups stopped committing", "They share host") {
		t.Fatalf("want one shared card:\n%v", all)
	}
	if !all[0].says("🔴 Group "+s.Groups[1].Name) || !all[0].says("2 groups are reading again") {
		t.Errorf("the card doesn't follow the group that is left:\n%s", all[0])
	}
}

func TestCardOfAStallCountsItsRebalances(t *testing.T) {
	sample.NeedsAll(t)
	s := newPlainGroups(1)
	s.Groups[0].Events = []draw.Event{
		{Kind: draw.PartitionBlocked, At: troubleAt, Lasts: 20 * time.Minute},
		{Kind: draw.Scaling, At: troubleAt + time.Minute, Lasts: 5 * time.Minute, Count: 2, Pause: 40 * time.Second},
	}
	if all := playStories(t, s, byWatcher); len(all) != 1 || !all[0].says("4 rebalances since 01:01") {
		t.Errorf("want one card that counts them:\n%v", all)
	}
}

func TestGroupsCardLetsGoOfAnOutageThatIsOver(t *testing.T) {
	sample.NeedsAll(t)
	s := newPlainGroups(1)
	s.Groups[0].Events = []draw.Event{{Kind: draw.TooSlow, At: troubleAt - 5*time.Minute, Lasts: 25 * time.Minute, Work: 400 * time.Millisecond}}
	for id := int32(1); id <= draw.Brokers; id++ {
		s.BrokerEvents = append(s.BrokerEvents, draw.Event{Kind: draw.BrokerOutage, Broker: id, At: troubleAt, Lasts: 5 * time.Minute})
	}
	_, messages := simulate(t, s, byWatcher)
	var cards []string
	for _, m := range messages {
		if *transcript {
			fmt.Println(m)
		}
		if m.IsCard && m.At > troubleAt+5*time.Minute+30*time.Second {
			cards = append(cards, strings.Join(m.Lines, "\n"))
		}
	}
	if after := (story{cards: cards}); !after.says("Group "+s.Groups[0].Name) || after.says("thread of its own") || after.says("thread dump of") || after.says("outage cost", "— Fix") {
		t.Errorf("after the outage:\n%s", after)
	}
}

// The watcher suspected the group, and its diagnosis led with a broker that had left 19 s before.
func TestGroupsVerdictOpensNoCardForARestart(t *testing.T) {
	sample.NeedsAll(t)
	run, messages := simulate(t, draw.New(447).Keep("mailer10"), byWatcher)
	for _, f := range judge.Judge(run, messages).ListFailures() {
		t.Errorf("%s\n%s", f, judge.Tell(run, messages, "mailer10"))
	}
}

// The consumers recover at 01:36, and pause at 01:38. Their mean rate then lies just below that of the writes, which
// they had kept up with for an hour.
func TestPauseAfterASlowSpellIsNoHotPartition(t *testing.T) {
	sample.NeedsAll(t)

	diagnoseAllAlong(t, draw.New(301).Keep("fraud36"), func(_ diagnose.Evidence, d diagnose.Diagnosis) {
		if d.Primary().Class == diagnose.HotPartition {
			t.Errorf("%s: %s", d.At.Format(time.TimeOnly), d.Primary().Headline)
		}
	})
}

// Each had kept up with its skewed keys until its consumers slowed down.
func TestSlowedConsumersAreNoHotPartition(t *testing.T) {
	sample.NeedsAll(t)
	for group, seed := range map[string]uint64{"fraud36": 301, "billing24": 303, "pricing38": 303, "pricing30": 306} {
		if all := playStories(t, draw.New(seed).Keep(group), chooseOpener(seed)); slices.ContainsFunc(all, func(s *story) bool { return s.says("hot partition") }) {
			t.Errorf("seed %d:\n%v", seed, all)
		}
	}
}

func TestRepeatedEvictionsOfAnIdleGroupGetACardAndNoMention(t *testing.T) {
	sample.NeedsAll(t)
	scenario := newPlainGroups(1)
	group := &scenario.Groups[0]
	group.Members = 1
	group.Traffic.Rate = 0.001
	group.Events = []draw.Event{{Kind: draw.Freezes, At: troubleAt, Lasts: 14 * time.Minute, Pause: time.Minute, Count: 5}}

	all := playStories(t, scenario, byWatcher)
	if len(all) != 1 || all[0].mentions > 0 {
		t.Errorf("want one card without a mention:\n%v", all)
	}
}
