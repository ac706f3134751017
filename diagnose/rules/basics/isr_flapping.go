package basics

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// minFlaps is more than one pause and a relapse while catching up.
const minFlaps = 3

func isrFlappingRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.ISRFlapping,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics},
		Conditions: []string{
			"a leader's ISRs shrank three times in the window, and expanded in between",
			"shrinks while any broker was restarted, and for 2 min after, don't count; no broker is offline",
		},
		Corroboration: []string{"Metadata showed that several leaders lost one follower, or that one leader lost several"},
		Source:        "IsrShrinksPerSec and IsrExpandsPerSec, which leaders count; UnderReplicatedPartitions for followers that the controller fences",
		Explains:      []diagnose.Class{diagnose.UnderReplicated},
		Provides: []diagnose.FactSpec{
			{Name: "broker", Unit: diagnose.UnitText, Meaning: "the broker that the flaps have in common", Optional: true},
			{Name: "role", Unit: diagnose.UnitText, Meaning: "its part in them: follower or leader", Optional: true},
		},
	}, Judge: judgeISRFlapping, Covers: flappingCovers, Signs: []diagnose.SignKind{diagnose.SignUnderReplicated}}
}

// flappingCovers lets flapping of the last 2 minutes explain under-replication, unless writes are rejected.
func flappingCovers(f *facts.Facts, cause, symptom diagnose.Finding) bool {
	return symptom.Urgency != diagnose.ActNow && f.At().Sub(cause.At) < health.RestartTime
}

func judgeISRFlapping(f *facts.Facts) []diagnose.Outcome {
	// An offline broker's metrics aren't read, so its crash loop would pass for flapping.
	if f.Evidence.Target.Group != "" || len(f.Evidence.Basics.Absent) > 0 {
		return nil
	}

	flaps := map[int32][]facts.Step{}
	most := 0
	for _, b := range f.Brokers {
		if b.Counter(diagnose.SignalISRShrinks).Known && b.Counter(diagnose.SignalISRExpands).Known {
			flaps[b.ID] = listFlaps(f, b)
			most = max(most, len(flaps[b.ID]))
		}
	}

	if most >= minFlaps {
		return []diagnose.Outcome{describeFlapping(f, flaps)}
	}
	if !isAlerted(f, alertrule.ISRChurn) {
		return nil
	}

	o := diagnose.Excluded("apart from restarts, ISRs shrank %s", say.Plural(most, "time", "times"))
	if len(flaps) == 0 || len(flaps) < len(f.Brokers) {
		o = diagnose.Blind(diagnose.NeedBrokerMetrics, "ISR shrinks and expansions are not visible on every broker")
	}

	o.Subject = SubjectCluster(f)
	return []diagnose.Outcome{o}
}

// listFlaps returns a leader's first shrink, and each that followed an expansion.
func listFlaps(f *facts.Facts, b *facts.Broker) []facts.Step {
	shrinks := slices.Clone(b.Counter(diagnose.SignalISRShrinks).Steps)
	under := b.Gauge(diagnose.SignalUnderReplicated)
	expands := b.Counter(diagnose.SignalISRExpands)

	for i := 1; i < len(under); i++ {
		if under[i-1].V == 0 && under[i].V > 0 {
			shrinks = append(shrinks, facts.Step{From: under[i-1].T, At: under[i].T})
		}
	}

	slices.SortStableFunc(shrinks, func(x, y facts.Step) int { return x.At.Compare(y.At) })
	var out []facts.Step
	for _, s := range shrinks {
		if !s.At.After(f.From()) || isDuringRestart(f, s.At) {
			continue
		}

		wasWhole := slices.ContainsFunc(under, func(u diagnose.Sample) bool { return u.T.Equal(s.From) && u.V == 0 })
		expandedSince := func(last facts.Step) bool {
			return s.At.After(last.At) && expands.Increase(last.From, s.At) > 0 && (wasWhole || expands.Increase(last.At, s.At) > 0)
		}

		if len(out) == 0 || expandedSince(out[len(out)-1]) {
			out = append(out, s)
		}
	}

	return out
}

// isDuringRestart says that some broker was shutting down, down or catching up at a moment.
func isDuringRestart(f *facts.Facts, at time.Time) bool {
	return slices.ContainsFunc(f.Brokers, func(b *facts.Broker) bool {
		return slices.ContainsFunc(b.Scrapes.Starts, func(start time.Time) bool {
			return at.After(b.Scrapes.Before(start).Add(-time.Minute)) && at.Before(start.Add(health.RestartTime))
		})
	})
}

// describeFlapping words the flaps of each leader, and names the follower or leader that they have in common, if
// there is one.
func describeFlapping(f *facts.Facts, flaps map[int32][]facts.Step) diagnose.Outcome {
	// The latest flaps decide who is to blame: earlier ones may have had another cause.
	var latest []facts.Step
	for _, b := range f.Brokers {
		if own := flaps[b.ID]; len(own) >= minFlaps && (latest == nil || own[len(own)-minFlaps].At.After(latest[len(latest)-minFlaps].At)) {
			latest = own
		}
	}

	since := latest[len(latest)-minFlaps].From
	last := latest[len(latest)-1].At
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: SubjectCluster(f), At: last, Headline: "ISRs keep shrinking and expanding", Past: "ISRs kept shrinking and expanding",
		Summary: fmt.Sprintf("ISRs shrank %d times in %s, last at %s. Writes with acks=all stall each time.", len(latest), say.Span(f.Window()), say.Clock(last)),
	}

	if slices.ContainsFunc(f.Brokers, func(b *facts.Broker) bool { return b.Estimated }) {
		o.Alternatives = []diagnose.Alternative{{Class: diagnose.BrokerDown, Because: "a broker has restarted, and without its start times I can't tell how often"}}
	}

	var leaders, calm []int32
	for _, id := range slices.Sorted(maps.Keys(flaps)) {
		own := flaps[id]
		if len(own) == 0 || own[len(own)-1].At.Before(since) {
			calm = append(calm, id)
		}

		if len(own) < 2 || own[len(own)-2].At.Before(since) {
			continue
		}
		if leaders = append(leaders, id); len(leaders) <= 3 {
			o.Citations = append(o.Citations, f.Broker(id).Cite(diagnose.SignalISRShrinks, fmt.Sprintf("leader %d lost followers %d times", id, len(own))))
		}
	}

	if len(leaders) == 1 {
		since = f.From() // Metadata misses short drops, so a few can single out a follower by chance
	}

	follower, dominant, several := findDroppedFollower(f, since, leaders)
	blame := func(id int32, role, does string) {
		o.Subject = facts.OfBroker(id)
		o.Headline, o.Past = fmt.Sprintf("Broker %d keeps %s", id, does), fmt.Sprintf("Broker %d kept %s", id, does)
		o.Facts = []diagnose.Fact{diagnose.FactText("broker", fmt.Sprint(id)), diagnose.FactText("role", role)}
	}

	const dropping = "dropping out of the ISR"
	switch {
	case dominant:
		blame(follower, "follower", dropping)
		o.Citations = slices.Insert(o.Citations, 0, facts.Cite("basics.activity.isr_drops", fmt.Sprintf("Metadata showed follower %d leaving the ISR", follower), f.Evidence.Basics.Partitions.Reading))
	case len(leaders) == 1 && (several || len(calm) == len(flaps)-1):
		blame(leaders[0], "leader", "losing followers from its ISRs")
		o.Citations[0].Restated = true
	case len(calm) == 1 && len(leaders) == len(flaps)-1: // a broker doesn't follow itself
		blame(calm[0], "follower", dropping)
	}

	if seen := (dominant && len(leaders) > 1) || (several && len(leaders) == 1); !seen || len(flaps) < len(f.Brokers) {
		o.Missing = []string{"which replicas left: the counters don't say"}
		o.Decides = "the leaders' log lines with Shrinking ISR"
	}

	if asked := f.Evidence.Target.Broker; asked != nil {
		// Metadata also shows drops that the counters missed.
		_, repeated, _ := findDroppedFollower(f, since, []int32{*asked})
		o.Aside = o.Subject != facts.OfBroker(*asked) && !slices.Contains(leaders, *asked) && !repeated
	}

	return o
}

// findDroppedFollower returns the follower that the leaders were seen to lose most often,
// whether it has two thirds of at least two drops, and whether there were others.
func findDroppedFollower(f *facts.Facts, since time.Time, leaders []int32) (id int32, dominant, several bool) {
	drops := map[int32]int{}
	all := 0
	for _, d := range f.Evidence.Basics.Activity.Drops {
		if !d.At.Before(since) && slices.Contains(leaders, d.Leader) && !isDuringRestart(f, d.At) {
			all++
			if drops[d.Follower]++; drops[d.Follower] > drops[id] {
				id = d.Follower
			}
		}
	}

	several = len(drops) > 1
	return id, all > 1 && 3*drops[id] >= 2*all && (!several || len(leaders) > 1), several
}
