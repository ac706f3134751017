package incident

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func readRecording(t *testing.T, name string) diagnose.Evidence {
	t.Helper()
	return evidencetest.ReadPacked(t, "../../diagnose/rules/testdata/"+name+".json.gz")
}

// newWorldBefore has the card of a slow batch, for the stall that has led to a recording.
func newWorldBefore(t *testing.T, evidence diagnose.Evidence, stalled time.Time) *world {
	t.Helper()
	w := newWorld(t, KindLag)
	w.now = stalled.Add(2 * m)

	w.set(evidence.Target.Group, diagnose.SlowBatch, diagnose.SignStalled)
	w.step(delivery(w.notice(evidence.Target.Group)))
	w.pass(2 * m)

	return w
}

// checkWith makes one check, which reads a recording.
func (w *world) checkWith(evidence diagnose.Evidence, changes ...func(*diagnose.Diagnosis)) {
	limits := diagnose.DefaultLimits()
	found := rules.Classify(evidence, limits)
	for _, change := range changes {
		change(&found)
	}

	w.now = evidence.At
	w.traits = ReadTraits(evidence, limits)
	w.groups[evidence.Target.Group] = func() diagnose.Diagnosis { return found }
	w.step(LookAsked{})
}

func (w *world) wantEviction(class diagnose.Class) {
	w.t.Helper()
	course := w.s.LeadStanding().Course

	if w.s.cause().Class != class || w.s.advisedClass() != class || course.Restarted {
		w.t.Fatalf("the card names %s, with the steps of %s; restarted: %t; want %s",
			w.s.cause().Class, w.s.advisedClass(), course.Restarted, class)
	}
}

// Two revoke callbacks blocked until the rebalance timed out. The third consumer then caught up, and blocked the
// rebalance for which the others came back.
func TestARebalanceTimeoutKeepsTheCardBetweenTwoStops(t *testing.T) {
	first := readRecording(t, "revoke-first")
	w := newWorldBefore(t, first, first.Earlier.Began.Add(35*s))

	w.checkWith(first)
	w.wantEviction(diagnose.RebalanceTimeout)
	if !slices.Contains(w.said, LineChanged) {
		t.Errorf("the thread got only %v", w.said)
	}

	w.checkWith(readRecording(t, "revoke-again"))
	w.wantEviction(diagnose.RebalanceTimeout)
	if !w.s.LeadStanding().IsUrgent() {
		t.Errorf("the second stop is %s", w.s.LeadStanding().Urgency)
	}
}

// Two consumers left at their poll limit, and the next owners began the same batches.
func TestAPollTimeoutReplacesItsSlowBatchAtOnce(t *testing.T) {
	for name, change := range map[string]func(*diagnose.Diagnosis){
		"the stall goes on":                  func(*diagnose.Diagnosis) {},
		"the new owners haven't stalled yet": func(d *diagnose.Diagnosis) { d.Health[0].Signs = d.Health[0].Signs[1:] },
		"it is too early to tell": func(d *diagnose.Diagnosis) {
			d.Health[0].Signs[0].State = diagnose.HealthUnknown
			d.Health[0].Signs[0].Due = d.At.Add(m)
		},
	} {
		t.Run(name, func(t *testing.T) {
			surge := readRecording(t, "surge")
			w := newWorldBefore(t, surge, surge.Earlier.Began)

			w.checkWith(surge, change)
			w.wantEviction(diagnose.PollInterval)

			w.checkWith(surge, change)
			w.wantEviction(diagnose.PollInterval)
		})
	}
}

// A sink task left at its poll limit. A minute later, other groups had moved the coordinator's counters too.
func TestADoubtLeavesTheEvictionOnItsCard(t *testing.T) {
	hung := readRecording(t, "hung-task")
	loss := rules.Classify(hung, diagnose.DefaultLimits()).Primary().Dropout()
	w := newWorldBefore(t, hung, loss.At.Add(-5*m))

	nameAs := func(class diagnose.Class) func(*diagnose.Diagnosis) {
		return func(d *diagnose.Diagnosis) {
			d.Findings[0].Class = class
			d.Findings[0].Family = familyOf(class)
		}
	}

	w.checkWith(hung, nameAs(diagnose.PollInterval))
	w.wantEviction(diagnose.PollInterval)

	w.checkWith(hung, nameAs(diagnose.Undecided))
	w.wantEviction(diagnose.PollInterval)
}

func TestWhichEvictionReplacesASymptom(t *testing.T) {
	g := func(was, now diagnose.Class) *verdictScene {
		c := groupVerdict(was, now)
		c.x.Course.Stopped = at(-6 * m)
		c.x.Lost = at(-m)
		c.state.History = []Verdict{verdictOf(c.state.cause(), at(-4*m))}
		return c
	}
	lostLongAgo := func(c *verdictScene) { c.x.Lost = at(-9 * m) }

	checkVerdictRows(t, func(c *verdictScene) any { return c.state.isSymptomOf(*c.f(), c.x) }, []verdictRow{
		{"a poll timeout after a stall", g(diagnose.SlowBatch, diagnose.PollInterval), true},
		{"a session timeout after an open question", g(diagnose.Undecided, diagnose.SessionTimeout), true},
		{"the one that emptied the group", g(diagnose.GroupWithoutMembers, diagnose.PollInterval), true},
		{"a poll timeout after lag", g(diagnose.LagStableGroup, diagnose.PollInterval), true},
		{"a death beside lag", g(diagnose.LagStableGroup, diagnose.ProcessGone), false},
		{"a poll timeout before the lag", g(diagnose.LagStableGroup, diagnose.PollInterval).with(lostLongAgo), false},
		{"one before the stall", g(diagnose.SlowBatch, diagnose.PollInterval).with(lostLongAgo), false},
		{"the kill of the hung member", g(diagnose.SlowBatch, diagnose.ProcessGone).remedy(), false},
		{"a harmless loss", g(diagnose.SlowBatch, diagnose.SessionTimeout).urgency(diagnose.CanWait), false},
		{"a poll timeout that has done no more harm", g(diagnose.SlowBatch, diagnose.PollInterval).urgency(diagnose.CanWait), true},
		{"another group's", g(diagnose.SlowBatch, diagnose.PollInterval).about("group b"), false},
		{"the card has a cause", g(diagnose.CrashLoop, diagnose.PollInterval), false},
	})
}

func TestTheNextStallLeavesItsEvictionOnTheCard(t *testing.T) {
	for _, eviction := range []diagnose.Class{diagnose.PollInterval, diagnose.RebalanceTimeout} {
		w := newWorld(t, KindLag)
		w.stop(eviction, diagnose.SignStalled)
		w.set("a", diagnose.Quiet, "")
		w.pass(90 * s)

		w.set("a", diagnose.SlowBatch, diagnose.SignStalled, func(d *diagnose.Diagnosis) { d.Health[0].Signs[0].Since = w.now })
		w.pass(4 * m)

		w.wantEviction(eviction)
	}
}

// The group is one member short at this check too, as it may be at each check of a loop.
func TestAConsumerThatHasRejoinedIsNotMissing(t *testing.T) {
	surge := readRecording(t, "surge")
	traits := ReadTraits(surge, diagnose.DefaultLimits())
	lost := rules.Classify(surge, diagnose.DefaultLimits()).Primary().Dropout().At

	for name, c := range map[string]struct {
		missing   Missing
		isMissing bool
	}{
		"it has rejoined":          {Missing{ClientID: "consumer-previews-2", Host: "127.0.7.2", At: lost}, false},
		"it has gone again":        {Missing{ClientID: "consumer-previews-2", Host: "127.0.7.2", At: surge.At}, true},
		"only others have come in": {Missing{ClientID: "consumer-previews-2", Host: "127.0.7.9", At: lost}, true},
	} {
		c.missing.MembersBefore = traits.Members + 1

		standing := Standing{Traits: traits}
		standing.followMissing(Standing{Missing: c.missing})

		if got := standing.Missing; got.At.IsZero() == c.isMissing || got.MembersBefore != c.missing.MembersBefore {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// With Describe alone, a consumer hung until its own poll limit of 180 s. Nobody had killed it.
func TestAnEvictionUnderAnUnknownLimitReplacesItsSlowBatch(t *testing.T) {
	hung := readRecording(t, "sampled-hang-own-limit")
	loss := rules.Classify(hung, diagnose.DefaultLimits()).Primary().Dropout()
	w := newWorldBefore(t, hung, loss.At.Add(-3*m))

	w.checkWith(hung)
	w.wantEviction(diagnose.PollInterval)
}

// A process keeps abandoning consumers. The rebalance that waited for the first has just ended, so the group reads for now.
func TestALeakReplacesTheStallOrEvictionThatItCaused(t *testing.T) {
	for _, shown := range []diagnose.Class{diagnose.SlowBatch, diagnose.PollInterval} {
		t.Run(string(shown), func(t *testing.T) {
			leak := readRecording(t, "abandoned-between-stalls")
			w := newWorld(t, KindLag)
			w.now = leak.At.Add(-3 * m)

			w.set(leak.Target.Group, shown, diagnose.SignStalled)
			w.step(delivery(w.notice(leak.Target.Group)))
			w.pass(2 * m)

			w.checkWith(leak)
			w.checkWith(leak)

			if got := w.s.cause(); got.Class != diagnose.RebalanceStorm {
				t.Errorf("the card names %s", got.Class)
			}
		})
	}
}
