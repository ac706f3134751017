package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func measureHealth(e diagnose.Evidence) (*groups.Membership, diagnose.Health) {
	f := groups.NewMembership(facts.New(&e, diagnose.DefaultLimits()))
	return f, f.HealthOf(f.TargetSubject())
}

// TestHealthProperties holds that health depends on no rule, on no exact moment and on no
// record's timestamp.
func TestHealthProperties(t *testing.T) {
	unhealthy, dated := 0, 0
	for _, c := range evidencetest.Corpus(t) {
		e := c.Ev.Sorted()
		f, h := measureHealth(e)
		later := e
		later.At = e.At.Add(time.Second)
		if _, then := measureHealth(later); c.Provenance == "recorded" && then.State != h.State {
			t.Errorf("%s is %s, and %s a second later", c.Name, h.State, then.State)
		}
		if h.State != diagnose.Unhealthy {
			continue
		}
		unhealthy++
		// A rule that doesn't hold changes nothing by its absence.
		for _, found := range judgeAll(f, allRules(f)).listFindings() {
			rest := slices.DeleteFunc(allRules(f), func(r facts.Rule) bool { return r.Class == found.Class })
			if p := classifyWith(f, rest).Primary(); h.Urgency.Exceeds(p.Urgency) && p.Class != diagnose.UnexplainedAlert {
				t.Errorf("%s without the rule %s: %s is %s, its health %s", c.Name, found.Class, p.Class, p.Urgency, h.Urgency)
			}
		}
		if g := f.Group(e.Target.Group); g == nil || !g.Progress.Usable() {
			continue
		}
		dated++
		for _, by := range []time.Duration{-time.Hour, -3 * time.Minute, -90 * time.Second, time.Hour} {
			if _, then := measureHealth(shiftRecordTimestamps(e, by)); then.State == diagnose.Healthy {
				t.Errorf("%s is well with timestamps shifted by %s", c.Name, by)
			}
		}
	}
	if unhealthy < sample.Size(50, 1) || dated < sample.Size(15, 1) {
		t.Errorf("only %d unwell cases, %d with partitions", unhealthy, dated)
	}
}

// shiftRecordTimestamps gives look-ups by time the answers that they would get from records
// that arrive steadily with shifted timestamps.
func shiftRecordTimestamps(e diagnose.Evidence, by time.Duration) diagnose.Evidence {
	e = evidencetest.Clone(e)
	for _, g := range e.Groups {
		for i := range g.Progress.Partitions {
			p := &g.Progress.Partitions[i]
			if len(p.Ends) == 0 {
				continue
			}
			if !p.Oldest.IsZero() {
				p.Oldest = timeline.Earlier(p.Oldest.Add(by), e.At)
			}
			last := p.Ends[len(p.Ends)-1]
			perSecond := (float64(p.End) - last.V) / e.At.Sub(last.T).Seconds()
			for k := 0; k < len(p.Ends) && !p.EndsObserved; k++ {
				p.Ends[k].V = min(float64(p.End), max(float64(p.Start), p.Ends[k].V-perSecond*by.Seconds()))
			}
			p.Misdated = p.Misdated || by > 0 // the collector looks for records from the future
		}
	}
	return e
}

func TestClusterIsNotGreenWhileAGroupMayHaveStalled(t *testing.T) {
	f := &facts.Facts{Evidence: &diagnose.Evidence{}, Health: []diagnose.Health{{
		Subject: "group pay", State: diagnose.HealthUnknown, Urgency: diagnose.UrgencyUnknown,
		Signs: []diagnose.Sign{{Kind: diagnose.SignStalled, Due: time.Unix(60, 0)}},
	}}}
	if got := leadByHealth(f, []diagnose.Finding{{Class: diagnose.Quiet, Urgency: diagnose.NothingToDo}}); got[0].Urgency != diagnose.UrgencyUnknown {
		t.Errorf("urgency %s", got[0].Urgency)
	}
}

func TestALossJustBeforeTheWindowIsNoEviction(t *testing.T) {
	e := synthetic.World(synthetic.Stable(2)).Evidence()
	e.Target, e.Groups = diagnose.Target{Group: "orders"}, []diagnose.Group{synthetic.Orders(synthetic.LagSpec{Totals: synthetic.Ramp(1, 1), Span: 10 * time.Minute})}
	from := e.At.Add(-time.Duration(e.WindowSeconds) * time.Second)
	e.Watcher.Losses = []diagnose.Loss{{Group: "orders", Coordinator: 2, MemberID: "old", After: from.Add(-40 * time.Second), By: from.Add(20 * time.Second)}}
	if p := Classify(e, diagnose.DefaultLimits()).Primary(); p.Urgency.Exceeds(diagnose.UrgencyUnknown) {
		t.Errorf("%s: %s", p.Urgency, p.Headline)
	}
}

func TestACrashLoopIsNamedWhateverTheTimestamps(t *testing.T) {
	e := evidencetest.CaseNamed(t, "crash-loop/live-alone")
	e.Groups = slices.Clone(e.Groups)
	parts := slices.Clone(e.Groups[0].Progress.Partitions)
	for i := range parts {
		parts[i].Misdated, parts[i].Oldest = true, e.At
	}
	e.Groups[0].Progress.Partitions = parts
	if p := Classify(e, diagnose.DefaultLimits()).Primary(); p.Class != diagnose.CrashLoop {
		t.Errorf("%s: %s", p.Class, p.Headline)
	}
}

func TestAnotherGroupsDeployDoesNotMakeTheClusterGreen(t *testing.T) {
	f := &facts.Facts{Evidence: &diagnose.Evidence{Survey: diagnose.Survey{Groups: 2}, Groups: []diagnose.Group{{ID: "a"}, {ID: "b"}}}}
	all := []diagnose.Finding{finding(diagnose.RollingDeploy, "group a", diagnose.NothingToDo), finding(diagnose.Undecided, "group b", diagnose.Today)}
	if got := leadByHealth(f, all)[0]; got.Subject != "group b" {
		t.Errorf("%s of %s leads", got.Class, got.Subject)
	}
}
