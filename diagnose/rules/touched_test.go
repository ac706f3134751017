package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// A restart accounts for what it was seen to reach, and for nothing else.
func TestRestartTouches(t *testing.T) {
	start := synthetic.Ago(4*time.Minute + 40*time.Second) // leaders are back 40 s later
	for _, c := range []struct {
		name   string
		change func(g *diagnose.Group, other *diagnose.Broker)
		want   []string
	}{
		{"a group that it coordinates", func(*diagnose.Group, *diagnose.Broker) {}, []string{"group orders"}},
		{"another coordinator's group", func(g *diagnose.Group, _ *diagnose.Broker) { g.Coordinator = 1 }, nil},
		{"a group that was made after it", func(g *diagnose.Group, _ *diagnose.Broker) {
			g.Snapshots[0].At, g.History.Records[0].At = start.Add(time.Minute), start.Add(time.Minute)
		}, nil},
		{"a group of which nothing from before is known", func(g *diagnose.Group, _ *diagnose.Broker) {
			g.Snapshots[0].At, g.History = synthetic.T0, diagnose.GroupHistory{Reading: evidencetest.Skipped, OffsetsPartition: -1}
		}, nil},
		{"a group that lost a member since", func(g *diagnose.Group, _ *diagnose.Broker) {
			was := g.Snapshots[0]
			was.Until = synthetic.Ago(time.Minute)
			g.Snapshots = []diagnose.GroupSnapshot{was, {At: synthetic.Ago(50 * time.Second), Until: synthetic.T0, State: "Stable", Epoch: -1, Members: synthetic.Members(2)}}
		}, nil},
		{"copies missing since it stopped", func(g *diagnose.Group, b *diagnose.Broker) {
			g.Coordinator = 1
			lacks(b, start.Add(-10*time.Second), start.Add(30*time.Second))
		}, []string{"broker 1"}},
		{"copies missing since a minute ago", func(g *diagnose.Group, b *diagnose.Broker) {
			g.Coordinator = 1
			lacks(b, synthetic.Ago(time.Minute), synthetic.T0)
		}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := synthetic.Orders(synthetic.LagSpec{})
			g.Coordinator = 3
			e := synthetic.World(synthetic.Stable(1), synthetic.Stable(2), synthetic.Burst3(4*time.Minute, 20)).Evidence()
			c.change(&g, &e.Brokers[0])
			e.Groups = []diagnose.Group{g}
			p := Classify(e, diagnose.DefaultLimits()).Findings
			i := slices.IndexFunc(p, func(f diagnose.Finding) bool { return f.Class == diagnose.RestartBurst })
			if i < 0 {
				t.Fatalf("no restart in %+v", p)
			}
			var got []string
			for _, x := range p[i].Touched {
				got = append(got, x.Subject)
				if x.Until.IsZero() || x.Until.After(synthetic.T0.Add(facts.AlertDelay)) {
					t.Errorf("%s until %s", x.Subject, x.Until)
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("touched %v, want %v", got, c.want)
			}
		})
	}
}

// lacks makes partitions of a broker lack a copy in a span.
func lacks(b *diagnose.Broker, from, to time.Time) {
	for _, s := range b.Signals[diagnose.SignalUnderReplicated].Series {
		for i, x := range s.Samples {
			if !x.T.Before(from) && !x.T.After(to) {
				s.Samples[i].V = 3
			}
		}
	}
}

// Rebalances belong to the coordinator's restart when they follow it, in a group
// that was there.
func TestRestartCovers(t *testing.T) {
	start := synthetic.Ago(4*time.Minute + 40*time.Second)
	for _, c := range []struct {
		name        string
		begin       time.Time
		coordinator int32
		made        time.Time
		want        bool
	}{
		{"right after the restart", start.Add(30 * time.Second), 3, synthetic.Ago(time.Hour), true},
		{"at another coordinator", start.Add(30 * time.Second), 1, synthetic.Ago(time.Hour), false},
		{"before it", start.Add(-3 * time.Minute), 3, synthetic.Ago(time.Hour), false},
		{"in a group that was made after it", start.Add(50 * time.Second), 3, start.Add(20 * time.Second), false},
	} {
		g := synthetic.Orders(synthetic.LagSpec{})
		g.Coordinator, g.History = c.coordinator, diagnose.GroupHistory{Reading: evidencetest.Skipped, OffsetsPartition: -1}
		g.Snapshots = nil
		for i, state := range []string{"Stable", "PreparingRebalance", "Stable", "PreparingRebalance", "Stable"} {
			at := c.begin.Add(time.Duration(i-1) * 20 * time.Second)
			if i == 0 {
				at = c.made
			}
			g.Snapshots = append(g.Snapshots, diagnose.GroupSnapshot{At: at, Until: at.Add(10 * time.Second), State: state, Epoch: -1, Members: synthetic.Members(3)})
		}
		e := synthetic.World(synthetic.Stable(1), synthetic.Stable(2), synthetic.Burst3(4*time.Minute, 20)).Evidence()
		e.Groups = []diagnose.Group{g}
		f := groups.NewMembership(facts.New(&e, diagnose.DefaultLimits())).Facts
		cause, storm := diagnose.Finding{Class: diagnose.RestartBurst, Subject: "broker 3"}, diagnose.Finding{Class: diagnose.RebalanceStorm, Subject: "group orders"}
		if got := sessions.RestartCovers(f, cause, storm); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}
