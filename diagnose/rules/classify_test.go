package rules

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// TestAbsorb: a cause hides the symptoms it explains, on its own subject.
func TestAbsorb(t *testing.T) {
	e := diagnose.Evidence{}
	f := groups.NewMembership(facts.New(&e, diagnose.DefaultLimits()))
	cause := diagnose.NewFinding(diagnose.ProcessGone, diagnose.Outcome{Answer: diagnose.Yes, Subject: "group orders"}, []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup})
	storm := diagnose.NewFinding(diagnose.RebalanceStorm, diagnose.Outcome{Answer: diagnose.Yes, Subject: "group orders"}, nil)
	lag := diagnose.NewFinding(diagnose.LagStableGroup, diagnose.Outcome{Answer: diagnose.Yes, Subject: "group billing"}, nil)
	if got := dropExplained(f, allRules(nil), []diagnose.Finding{cause, storm, lag}); len(got) != 2 || got[0].Class != diagnose.ProcessGone || got[1].Class != diagnose.LagStableGroup {
		t.Errorf("a dead process explains the rebalances of its group, not the lag of another: %v", got)
	}
}

// TestRank: severity, then independent citations, then code, then subject.
func TestRank(t *testing.T) {
	f := func(c diagnose.Class, subject string, paths ...string) diagnose.Finding {
		x := diagnose.Finding{Class: c, Subject: subject}
		for _, p := range paths {
			x.Citations = append(x.Citations, diagnose.Citation{Path: p})
		}
		return x
	}
	got := rankFindings([]diagnose.Finding{
		f(diagnose.CacheNearLimit, "broker 1", "a", "b", "c"), f(diagnose.RestartBurst, "broker 2", "a", "a"), f(diagnose.RestartBurst, "broker 1", "a", "a"),
		f(diagnose.RestartBurst, "broker 3", "a", "b"), f(diagnose.CacheThrash, "broker 9"),
	})
	var order []string
	for _, x := range got {
		order = append(order, x.Subject)
	}
	if s := strings.Join(order, ","); s != "broker 9,broker 3,broker 1,broker 2,broker 1" {
		t.Errorf("order %s", s)
	}
}

// On one subject what is confirmed comes first, then a cause before its loss.
func TestRankOnOneSubject(t *testing.T) {
	f := func(c diagnose.Class, subject string, conf diagnose.Confidence) diagnose.Finding {
		e, _ := diagnose.Lookup(c)
		return diagnose.Finding{Class: c, Family: e.Family, Subject: subject, Confidence: conf}
	}
	for _, x := range []struct{ first, second diagnose.Finding }{
		{f(diagnose.DuplicateStaticID, "group orders", diagnose.Confirmed), f(diagnose.SessionTimeout, "group orders", diagnose.Provisional)},
		{f(diagnose.DuplicateStaticID, "group orders", diagnose.Likely), f(diagnose.ProcessGone, "group orders", diagnose.Likely)},
		{f(diagnose.ProcessGone, "group orders", diagnose.Confirmed), f(diagnose.DuplicateStaticID, "group orders", diagnose.Likely)},
		{f(diagnose.SessionTimeout, "group billing", diagnose.Provisional), f(diagnose.RollingDeploy, "group orders", diagnose.Confirmed)},
	} {
		for _, in := range [][]diagnose.Finding{{x.first, x.second}, {x.second, x.first}} {
			if got := rankFindings(in); got[0].Class != x.first.Class {
				t.Errorf("%s (%s) came before %s (%s)", got[0].Class, got[0].Confidence, got[1].Class, got[1].Confidence)
			}
		}
	}
}

// Commits that were refused are said, also where nobody can tell whose they were.
func TestRefusedCommitsAreSaid(t *testing.T) {
	b := synthetic.Stable(2)
	b.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalOffsetCommit25: {{At: synthetic.Ago(3 * time.Minute), N: 11}}}
	e := synthetic.World(b).Evidence()
	e.Target, e.Groups = diagnose.Target{Group: "orders"}, []diagnose.Group{synthetic.Orders(synthetic.LagSpec{Totals: synthetic.Ramp(1, 1), Span: 600 * time.Second})}
	e.Watcher = diagnose.Watcher{Reading: evidencetest.Skipped}
	p := Classify(e, diagnose.DefaultLimits()).Primary()
	if p.Class != diagnose.Undecided || !strings.Contains(p.Headline, "rejected 11 requests with UNKNOWN_MEMBER_ID") {
		t.Errorf("%s: %s", p.Class, p.Summary)
	}
}

// TestConfidence is derived, never set.
func TestConfidence(t *testing.T) {
	for _, tt := range []struct {
		o    diagnose.Outcome
		want diagnose.Confidence
	}{
		{diagnose.Outcome{Answer: diagnose.Yes}, diagnose.Confirmed},
		{diagnose.Outcome{Answer: diagnose.Yes, Missing: []string{"x"}}, diagnose.Likely},
		{diagnose.Outcome{Answer: diagnose.Yes, Blind: []diagnose.Need{diagnose.NeedDemand}}, diagnose.Likely},
		{diagnose.Outcome{Answer: diagnose.Yes, Alternatives: []diagnose.Alternative{{}}}, diagnose.Likely},
		{diagnose.Outcome{Answer: diagnose.Yes, Missing: []string{"x"}, Provisional: true}, diagnose.Provisional},
		{diagnose.Outcome{Answer: diagnose.Unknown}, diagnose.Open},
	} {
		if got := tt.o.Confidence(); got != tt.want {
			t.Errorf("%+v: %s, want %s", tt.o, got, tt.want)
		}
	}
}

// TestScope: a question is about its target.
func TestScope(t *testing.T) {
	thrashing := synthetic.Small(synthetic.Alike(synthetic.Waves(64, synthetic.Every120(30*time.Second, 10)...)))
	w := synthetic.World(synthetic.Stable(1), synthetic.Stable(2), thrashing)
	id := int32(1)
	w.Target = &id
	if d := Classify(w.Evidence(), diagnose.DefaultLimits()); d.Primary().Class != diagnose.Quiet || d.Primary().Subject != "broker 1" {
		t.Errorf("broker 1 is fine: %s of %s", d.Primary().Class, d.Primary().Subject)
	}
	w.Target = nil
	if d := Classify(w.Evidence(), diagnose.DefaultLimits()); d.Primary().Class != diagnose.CacheThrash || d.Primary().Subject != "broker 3" {
		t.Errorf("the cluster is not: %s of %s", d.Primary().Class, d.Primary().Subject)
	}
	e := w.Evidence()
	g := synthetic.Orders(synthetic.LagSpec{Totals: synthetic.Ramp(1, 1), Span: 600 * time.Second})
	e.Groups, e.Target.Group = []diagnose.Group{g}, g.ID
	if d := Classify(e, diagnose.DefaultLimits()); d.Primary().Class != diagnose.Quiet || d.Primary().Subject != "group orders" {
		t.Errorf("the group is fine: %s of %s", d.Primary().Class, d.Primary().Subject)
	}
}

// TestMissingTarget: what was asked about and is not in the evidence is not
// healthy.
func TestMissingTarget(t *testing.T) {
	id := int32(7)
	for _, target := range []diagnose.Target{{Broker: &id}, {Group: "nobody"}, {Topic: "nothing"}, {}} {
		e := synthetic.World(synthetic.Stable(1)).Evidence()
		e.Brokers, e.Target = nil, target
		d := Classify(e, diagnose.DefaultLimits())
		if p := d.Primary(); p.Class != diagnose.Undecided || p.Confidence != diagnose.Open || p.Summary == "" || p.Decides == "" {
			t.Errorf("%+v: %s %s %q", target, p.Class, p.Confidence, p.Summary)
		}
	}
}

// TestForeign: the fetch-session classes do not apply to a Kafka-like system.
func TestForeign(t *testing.T) {
	e := synthetic.World(synthetic.Stable(1), synthetic.Stable(2), synthetic.Small(synthetic.Alike(synthetic.Waves(64, synthetic.Every120(30*time.Second, 10)...)))).Evidence()
	e.Cluster.Flavour = "redpanda"
	d := Classify(e, diagnose.DefaultLimits())
	if p := d.Primary(); p.Class != diagnose.Undecided || !strings.Contains(p.Headline, "redpanda") {
		t.Errorf("%s: %s", p.Class, p.Summary)
	}
	for _, r := range d.RuledOut {
		if e, _ := diagnose.Lookup(r.Class); e.Family == diagnose.FamilySustainedThrash && !strings.Contains(r.Because, "not applicable") {
			t.Errorf("%+v", r)
		}
	}
}

// Each Kafka-like system is told apart from Apache Kafka alike.
func TestForeignByAnyName(t *testing.T) {
	for _, flavour := range []string{"azure-event-hubs", "warpstream", "bufstream"} {
		e := synthetic.World(synthetic.Stable(1), synthetic.Small(synthetic.Alike(synthetic.Waves(64, synthetic.Every120(30*time.Second, 10)...)))).Evidence()
		e.Cluster.Flavour = flavour
		for _, r := range Classify(e, diagnose.DefaultLimits()).RuledOut {
			if x, _ := diagnose.Lookup(r.Class); x.Family == diagnose.FamilySustainedThrash && !strings.Contains(r.Because, flavour) {
				t.Errorf("%s: %+v", flavour, r)
			}
		}
	}
}

// TestBlindSpots: what could not be read names its status, its hint and the
// classes it leaves open.
func TestBlindSpots(t *testing.T) {
	b := synthetic.Small(synthetic.Alike(synthetic.Waves(64, synthetic.Every120(30*time.Second, 10)...)))
	b.Consumers = -1
	d := Classify(synthetic.World(synthetic.Stable(1), synthetic.Stable(2), b).Evidence(), diagnose.DefaultLimits())
	want := diagnose.BlindSpot{Reading: "demand", Status: diagnose.StatusForbidden, LeavesOpen: []diagnose.Class{diagnose.MisroutedSessions}, Detail: "DescribeGroups: not authorized; grant DESCRIBE on groups"}
	if len(d.BlindSpots) != 1 || fmt.Sprint(d.BlindSpots[0]) != fmt.Sprint(want) {
		t.Errorf("%+v, want %+v", d.BlindSpots, want)
	}
}

func TestALogQueryWithoutLinesIsABlindSpot(t *testing.T) {
	e := synthetic.World(synthetic.Stable(1)).Evidence()

	e.Logs = diagnose.Reading{Status: diagnose.StatusEmpty, Hint: "check the query"}
	if spots := Classify(e, diagnose.DefaultLimits()).BlindSpots; len(spots) > 0 {
		t.Errorf("a filter that finds nothing gives %+v", spots)
	}

	e.Logs.Error = "Loki has no lines"
	want := []diagnose.BlindSpot{{Reading: "logs", Status: diagnose.StatusEmpty, Detail: "Loki has no lines; check the query"}}
	if spots := Classify(e, diagnose.DefaultLimits()).BlindSpots; fmt.Sprint(spots) != fmt.Sprint(want) {
		t.Errorf("%+v, want %+v", spots, want)
	}
}

// TestNextCheck: a provisional burst is looked at when time has told.
func TestNextLook(t *testing.T) {
	d := Classify(synthetic.World(synthetic.Stable(1), synthetic.Stable(2), synthetic.Burst3(time.Minute, 20)).Evidence(), diagnose.DefaultLimits())
	if n := d.NextCheckSeconds; n < 180 || n > 260 {
		t.Errorf("next look in %d s, want when two periods of 120 s are over", n)
	}
	if n := Classify(synthetic.World(synthetic.Stable(1)).Evidence(), diagnose.DefaultLimits()).NextCheckSeconds; n != 0 {
		t.Errorf("quiet: next look in %d s", n)
	}
}

// Limits that make no sense never stop a diagnosis.
func TestAnyLimits(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		if d := Classify(c.Ev, diagnose.Limits{}); len(d.Findings) == 0 {
			t.Errorf("%s: no finding", c.Name)
		}
	}
}

// TestWindowDifference: waves are seen in any window, since the cache is never
// judged over less than three periods.
func TestWindowDifference(t *testing.T) {
	e := synthetic.World(synthetic.Stable(1), synthetic.Stable(2), synthetic.Small(synthetic.Alike(synthetic.Waves(64, synthetic.Every120(100*time.Second, 10)...)))).Evidence()
	for _, w := range []int{60, 120, 360, 600, 1200} {
		e.WindowSeconds = w
		if p := Classify(e, diagnose.DefaultLimits()).Primary(); p.Class != diagnose.CacheThrash || p.Confidence != diagnose.Confirmed {
			t.Errorf("window %d s: %s (%s)", w, p.Class, p.Confidence)
		}
	}
}

func TestWords(t *testing.T) {
	for got, want := range map[string]string{
		say.Count(1310): "1,310", say.Count(-1234567): "-1,234,567", say.Count(999): "999", say.Count(20.0): "20",
		say.Plural(1, "client", "clients"): "1 client", say.Plural(0, "client", "clients"): "0 clients",
		say.Span(45 * time.Second): "45 s", say.Span(119 * time.Second): "119 s", say.Span(10 * time.Minute): "10 min", say.Span(3 * time.Hour): "3 h", say.Span(72 * time.Hour): "3 d",
		say.Percent(0.229): "23 %", say.Upper(""): "", say.Upper("a b"): "A b",
	} {
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// TestNoSubject: a name nobody uses is no good news, and no rule runs. A broker that
// is down is said to be down, also by evidence from before the basics.
func TestNoSubject(t *testing.T) {
	id := int32(3)
	for status, want := range map[diagnose.Status]diagnose.Class{diagnose.StatusEmpty: diagnose.Undecided, diagnose.StatusForbidden: diagnose.Undecided, diagnose.StatusUnreachable: diagnose.BrokerDown} {
		e := synthetic.World(synthetic.Stable(1), synthetic.Stable(3)).Evidence()
		e.Basics = diagnose.Basics{}
		e.Target.Broker, e.TargetReading = &id, diagnose.Reading{Status: status, Error: "there is no broker 3"}
		d := Classify(e, diagnose.DefaultLimits())
		p := d.Primary()
		if absent, _ := p.Fact("absent"); p.Class != want || (absent.Text == "yes") != (want == diagnose.Undecided) || want == diagnose.Undecided && len(d.Findings) != 1 {
			t.Errorf("%s: %s %q, absent %q; want %s", status, p.Class, p.Summary, absent.Text, want)
		}
	}
}

// TestNothingComesBack: a broker that leads nothing and awaits nothing, and one
// whose partitions are new, have no burst to come.
func TestNothingComesBack(t *testing.T) {
	start := synthetic.Ago(5 * time.Minute)
	fresh := synthetic.BrokerSpec{
		Id: 1, Procs: []synthetic.Proc{{Start: start}}, Leaders: 14, Sessions: synthetic.Always(0), Slots: 1000, Followers: 0, Connections: 3, Bytes: [3]float64{30, 29, 29},
	}
	none, some := 0, 2
	for name, c := range map[string]struct {
		awaited *int
		back    time.Time
		want    diagnose.Class
	}{
		"idle":                 {&none, time.Time{}, diagnose.Quiet},
		"partitions elsewhere": {&some, time.Time{}, diagnose.RestartBurst},
		"not known":            {nil, time.Time{}, diagnose.RestartBurst},
		"its first partitions": {&none, synthetic.Ago(15 * time.Second), diagnose.Quiet},
	} {
		b := fresh
		b.Procs = []synthetic.Proc{{Start: start, LeadersAt: c.back}}
		e := synthetic.World(b).Evidence()
		e.Brokers[0].Awaited = c.awaited
		if p := Classify(e, diagnose.DefaultLimits()).Primary(); p.Class != c.want {
			t.Errorf("%s: %s (%s), want %s", name, p.Class, p.Summary, c.want)
		}
	}
}

// Two brokers that are asked for what the other leads are no election, however short it was.
func TestStraysOnTwoBrokersAreARoutingFault(t *testing.T) {
	astray := func() synthetic.BrokerSpec {
		b := synthetic.Stable(3)
		b.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalNotLeaderList: synthetic.GoingOn(1200, 5*time.Second, 40*time.Second)}
		return b
	}
	if p := Classify(synthetic.World(astray(), astray(), synthetic.Stable(3)).Evidence(), diagnose.DefaultLimits()).Primary(); p.Class != diagnose.MisroutedSessions || p.Confidence != diagnose.Provisional {
		t.Errorf("%s, %s: %s", p.Class, p.Confidence, p.Summary)
	}
}
