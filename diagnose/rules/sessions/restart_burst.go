package sessions

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// burst is how the session errors since the broker's start relate to the
// return of leadership.
type burst struct {
	// total is the number of errors since the start, less those that evictions explain.
	// It is the counter's raw value, since increase() misses the first value of a series.
	total float64
	// in came with a return of leadership, out apart from it; undated is the
	// part that happened before the first sample.
	in, out, undated float64
}

// measureBurst splits the errors 70 since the start. Where leaders are not exported,
// the first step stands for the return of leadership.
func measureBurst(b *facts.Broker) burst {
	e := b.Counter(diagnose.SignalErrors70)
	x := burst{total: e.Raw, undated: e.Older}
	evicted := countErrorsFromEvictions(b)

	for _, s := range e.Steps {
		if !s.At.After(b.Start) {
			continue
		}

		if belongsToRestart(b, s) {
			x.total -= evicted[s.At]
			x.in += s.N - evicted[s.At]
		} else {
			x.out += s.N
		}
	}

	return x
}

// boundRestartedClients bounds the clients that a restart can have given one error each: the consumers in groups, or the peak
// of sessions since shortly before the start, whichever is larger. ok is false if neither is known.
func boundRestartedClients(b *facts.Broker) (n float64, ok bool) {
	if boundDemand(b).low >= 0 {
		n = float64(countConsumers(b))
		ok = true
	}

	if s, known := b.Peak(diagnose.SignalSessions, b.Start.Add(-b.Facts.Wave())); known {
		n = max(n, s)
		ok = true
	}

	return n, ok
}

// hasMoreErrorsThanClients reports whether the errors that came with the return of leadership
// are more than one for each client, with some allowance for clients that were
// not counted.
func hasMoreErrorsThanClients(b *facts.Broker) (clients float64, many bool) {
	n, known := boundRestartedClients(b)
	return n, known && measureBurst(b).in > 1.1*n+2
}

func restartBurstRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.RestartBurst,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics},
		Conditions: []string{
			"the broker's process started, or its leaders rose from about 0, within the last 15 min",
			"errors 70 since the start are not more than the clients with partitions here",
			"at least 90 % of them came within two scrapes and a poll gap of a return of leadership, or 120 s later while they are fewer than the sessions before the restart",
			"provisional until leadership is at its plateau (or 15 min after the start) and two silent 120 s periods and a scrape have passed",
		},
		Corroboration: []string{
			"the return of leadership was seen",
		},
		Source: "KIP-227; measured: 20 of 20, 12 of 12 and 4 of 4 Java consumers got one error each, within 98 ms of the return of leadership; none after kill -9 for clients with a fetch in flight",
		// A restart moves leaders and coordinators: rebalances of the next minutes
		// in the groups that it coordinates belong to it.
		Explains: []diagnose.Class{diagnose.RebalanceStorm},
		Provides: []diagnose.FactSpec{
			{Name: "errors", Unit: diagnose.UnitCount, Meaning: "errors 70 since the process start"},
			{Name: "up_seconds", Unit: diagnose.UnitSeconds, Meaning: "how long the broker has been up"},
			{Name: "leadership_back", Unit: diagnose.UnitText, Meaning: "yes or no: does the broker lead partitions again"},
			{Name: "silent_seconds", Unit: diagnose.UnitSeconds, Meaning: "time without a new error, up to the last scrape"},
			{Name: "over", Unit: diagnose.UnitText, Meaning: "yes when the burst is confirmed to be over, else no"},
		},
	}, Judge: func(f *facts.Facts) []diagnose.Outcome { return f.EachBroker(judgeBurst) }, Covers: RestartCovers}
}

// burstShare is the share of errors that must come with the return of
// leadership; the rest is left to clients that were slow or had stale metadata
// (measured: 1 of 2 in one run of slow consumers, 0 elsewhere).
const burstShare = 0.9

// RestartCovers says that a restart accounts for rebalances right after it, of groups that
// the broker coordinates and that had their members then.
func RestartCovers(f *facts.Facts, cause, symptom diagnose.Finding) bool {
	return slices.ContainsFunc(f.Past, func(p facts.GroupPast) bool {
		return p.Stormed && facts.OfGroup(p.Group) == symptom.Subject && facts.OfBroker(p.Coordinator) == cause.Subject
	})
}

func judgeBurst(b *facts.Broker) diagnose.Outcome {
	e := b.Counter(diagnose.SignalErrors70)
	if !e.Known {
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "fetch session errors are not visible")
	}

	age, dated := b.Age()
	if !dated {
		// Errors from before the samples may be of a start that is not visible.
		if watched := e.Last.Sub(e.Since); len(e.Steps) == 0 && (e.Older == 0 || watched >= b.Facts.Grace()) {
			return diagnose.Excluded("no fetch session error in the %s that can be seen", say.Span(watched))
		}
		return diagnose.Blind(diagnose.NeedBrokerMetrics, "the broker's start time")
	}

	x := measureBurst(b)
	if age > b.Facts.Grace()+b.Facts.CacheWindow() || (age > b.Facts.Grace() && x.in+x.undated == 0) {
		return diagnose.Excluded("up for %s: no fetch session error of the last %s is from a restart", say.Span(age), say.Span(b.Facts.CacheWindow()))
	}

	if !b.LeadersBack() || x.total == 0 {
		return judgeExpectedBurst(b, x, age)
	}
	if x.out > (1-burstShare)*x.total {
		return diagnose.Excluded("%s of %s errors came at other times than its restart", say.Count(x.out), say.Count(x.total))
	}
	if n, many := hasMoreErrorsThanClients(b); many {
		return diagnose.Excluded("%s errors since the restart, more than one for each of %s", say.Count(x.total), say.Plural(n, "client", "clients"))
	}

	return describeBurst(b, x, age)
}

// judgeExpectedBurst judges a restart without errors, or with the few that come
// before leadership is back (measured: one client with stale metadata).
func judgeExpectedBurst(b *facts.Broker, x burst, age time.Duration) diagnose.Outcome {
	back := b.LeadersBack()
	switch {
	case !back && len(b.Leaders.Rises) > 0:
		return diagnose.Excluded("it has led partitions since its start, so that isn't why it leads none")
	case !back && !leadsByTopology(b) && b.Awaited != nil && *b.Awaited == 0:
		return diagnose.Excluded("no partition is to come back to it: it is the preferred leader of none that another broker leads")
	case back && (!b.Leaders.Known || !b.Scrapes.Last().Before(b.Leaders.Settled(b.Scrapes.Every, b.Facts.PollGap()))):
		return diagnose.Excluded("started %s ago and leads partitions again, without a fetch session error of its own", say.Span(age))
	case back && b.Leaders.Before <= 0:
		return diagnose.Excluded("no fetch session error, and it is not known to have led partitions before its start: these may be new ones")
	}

	o := diagnose.Outcome{
		Answer: diagnose.Yes, Provisional: true, NextLookSeconds: diagnose.DefaultNextLook, Past: fmt.Sprintf("Broker %d restarted", b.ID),
		Headline:  fmt.Sprintf("Broker %d restarted and leads no partition yet", b.ID),
		Summary:   "When its partitions return, each consumer may get one harmless FETCH_SESSION_ID_NOT_FOUND. No records are lost.",
		Decides:   "the return of leadership (preferred leader election), and silence after it",
		Citations: citeBurst(b, x), Facts: burstFacts(b, x, false), Touched: touchedByStart(b),
		Alternatives: []diagnose.Alternative{{Class: diagnose.Quiet, Because: "there may be no error at all: after a kill hardly any client gets one, nor do clients without fetch sessions"}},
	}

	if back || leadsByTopology(b) {
		o.Headline = fmt.Sprintf("Broker %d restarted and leads partitions again", b.ID)
		o.Summary = "Each consumer may now get one harmless FETCH_SESSION_ID_NOT_FOUND. No records are lost."
		o.Decides = "the next two scrapes show the errors, or there are none"
	}

	return o
}

// describeBurst judges errors that fit a restart: going on, or over.
func describeBurst(b *facts.Broker, x burst, age time.Duration) diagnose.Outcome {
	e := b.Counter(diagnose.SignalErrors70)
	settled := (b.Leaders.Known && hasLeadersBack(b)) || age >= b.Facts.Grace()
	need := quietToEnd(b)
	over := settled && e.Silent() >= need
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Provisional: !over, Missing: listBurstGaps(b, x),
		Citations: citeBurst(b, x), Facts: burstFacts(b, x, over), Touched: touchedByStart(b),
		Headline: fmt.Sprintf("Broker %d restarted; its fetch session errors are harmless", b.ID), Past: fmt.Sprintf("Broker %d restarted; all clients are back", b.ID),
		Summary: say.Plural(x.total, "consumer got one FETCH_SESSION_ID_NOT_FOUND.", "consumers got one FETCH_SESSION_ID_NOT_FOUND each.") + " That loses no record and stops no consumer.",
	}

	if e.AtLeast {
		o.Summary = "Consumers got one FETCH_SESSION_ID_NOT_FOUND each; Prometheus doesn't show how many. " +
			"That loses no record and stops no consumer."
	}

	if over {
		o.Headline = o.Past
		return o
	}

	o.NextLookSeconds = diagnose.DefaultNextLook
	if left := need - e.Silent(); settled && left > 0 {
		o.Decides = fmt.Sprintf("no new error until %s: two silent periods of %d s and a scrape", say.Clock(b.Facts.At().Add(left)), b.Facts.Limits.WaveSeconds)
		o.NextLookSeconds = max(15, int(left/time.Second)+int(b.Scrapes.Every/time.Second)+1)
	} else {
		o.Decides = fmt.Sprintf("leadership at its earlier number (now %s of %s), then two silent periods of %d s", say.Count(b.Leaders.Now), say.Count(max(b.Leaders.Before, b.Leaders.Now)), b.Facts.Limits.WaveSeconds)
	}

	return o
}

func listBurstGaps(b *facts.Broker, x burst) []string {
	var out []string
	if len(b.Leaders.Rises) == 0 {
		out = append(out, "the return of leadership is not in the samples")
	}

	if x.undated > 0 {
		out = append(out, fmt.Sprintf("%s happened before the samples begin", say.Plural(x.undated, "error", "errors")))
	}
	if b.Estimated {
		out = append(out, "the broker's start time is not exported; it was inferred from counters that fell")
	}

	return out
}

func citeBurst(b *facts.Broker, x burst) []diagnose.Citation {
	e := b.Counter(diagnose.SignalErrors70)
	words := "no FETCH_SESSION_ID_NOT_FOUND since the restart"
	if x.total > 0 {
		words = say.Count(x.total) + " FETCH_SESSION_ID_NOT_FOUND since the restart"
	}

	if x.total > 0 && e.AtLeast {
		words = "at least " + words
	}
	if x.total > 0 && e.Silent() >= time.Minute {
		words += ", none in the last " + say.Span(e.Silent())
	}

	out := []diagnose.Citation{b.Cite(diagnose.SignalErrors70, words)}
	if !b.Estimated {
		out = append(out, b.Cite(diagnose.SignalProcessStart, b.Subject()+" started "+say.Clock(b.Start)))
	}

	if t := b.Leaders.Back(); !t.IsZero() {
		out = append(out, b.Cite(diagnose.SignalLeaders, fmt.Sprintf("partitions it leads: 0 → %s at %s", say.Count(b.Leaders.Rises[0].N), say.Clock(t))))
	} else if b.Leaders.Known {
		words := say.Plural(b.Leaders.Now, "partition", "partitions") + " led"
		if !b.LeadersBack() && leadsByTopology(b) {
			words += fmt.Sprintf(" at the last scrape, %s by now", say.Count(*b.Leading))
			out = append(out, facts.Cite(b.Path("leading"), "Kafka names it as the leader of "+say.Plural(*b.Leading, "partition", "partitions"), b.Facts.Evidence.Cluster.Reading))
		}

		out = append(out, b.Cite(diagnose.SignalLeaders, words))
	}

	if ev := b.Counter(diagnose.SignalEvictions); ev.Known {
		out = append(out, b.Cite(diagnose.SignalEvictions, say.Plural(ev.Raw, "eviction", "evictions")+" since the restart"))
	}
	if n, ok := b.Now(diagnose.SignalSessions); ok {
		out = append(out, b.Cite(diagnose.SignalSessions, describeSlotsInUse(b, n)))
	}

	return out
}

func burstFacts(b *facts.Broker, x burst, over bool) []diagnose.Fact {
	age, _ := b.Age()
	return []diagnose.Fact{
		diagnose.FactCount("errors", x.total), diagnose.FactSeconds("up_seconds", age), diagnose.FactYes("leadership_back", b.LeadersBack() || leadsByTopology(b)),
		diagnose.FactSeconds("silent_seconds", b.Counter(diagnose.SignalErrors70).Silent()), diagnose.FactYes("over", over),
	}
}

// touchedByStart lists what the broker's last start was seen to reach.
func touchedByStart(b *facts.Broker) []diagnose.Touched {
	var out []diagnose.Touched
	for _, p := range b.Facts.Past {
		if p.Kept && p.Coordinator == b.ID {
			out = append(out, diagnose.Touched{Subject: facts.OfGroup(p.Group), Until: facts.Earliest(b.Start.Add(facts.AfterStart), b.Facts.At())})
		}
	}

	for _, other := range b.Facts.Brokers {
		if other == b {
			continue
		}
		if x, ok := findUnderReplicationByRestart(other, b); ok {
			out = append(out, diagnose.Touched{Subject: other.Subject(), Until: x.to.Add(facts.AlertDelay)})
		}
	}

	return out
}

// findUnderReplicationByRestart finds the span of under-replication on broker b that began with the last restart of the other.
func findUnderReplicationByRestart(b *facts.Broker, other *facts.Broker) (lossSpan, bool) {
	down := other.Start
	if t := other.Scrapes.Before(down); !t.IsZero() {
		down = t
	}

	for _, x := range listUnderReplicatedSpans(b) {
		if !x.from.Before(down.Add(-stopping)) && !x.from.After(other.Start.Add(stopping+b.Scrapes.Every)) {
			return x, true
		}
	}

	return lossSpan{}, false
}
