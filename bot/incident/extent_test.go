package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// stopTo makes group a stand still to an extent, always for the same cause.
func (w *world) stopTo(e Extent) {
	kind := diagnose.SignStalled
	if e == ExtentEmpty {
		kind = diagnose.SignUnread
	}
	w.set("a", diagnose.SlowBatch, kind, func(d *diagnose.Diagnosis) { d.Health[0].Signs[0].Partial = e == ExtentPart })
}

// newAnswered returns an outage that has had its mention, and an answer.
func newAnswered(t *testing.T, e Extent, answer Event) *world {
	t.Helper()
	w := newWorld(t, KindLag)
	w.stopTo(e)
	w.step(delivery(w.notice("a")))
	w.step(answer)
	w.said = nil
	return w
}

var answersToAnOutage = map[string]Event{
	"acknowledged": Acknowledged{By: "ana"},
	"silenced":     Silenced{"ana", start.Add(3 * h)},
	"closed":       Dismissed{Dismissal{Reason: AsNothingWrong, By: "ana"}},
}

func (w *world) wantMentions(n int) {
	w.t.Helper()
	w.wantMention(w.s.Mention.Reason, n)
}

func TestOutageThatGrowsBeyondItsAnswerMentionsOnce(t *testing.T) {
	for name, answer := range answersToAnOutage {
		for _, grown := range []Extent{ExtentAll, ExtentEmpty} {
			t.Run(name, func(t *testing.T) {
				w := newAnswered(t, ExtentPart, answer)
				w.pass(10 * m)
				w.stopTo(grown)
				w.pass(2 * m)
				w.wantMentions(0)
				w.pass(2 * m)
				w.wantMentions(1)
				w.stopTo(ExtentPart)
				w.pass(5 * m)
				w.stopTo(ExtentEmpty)
				w.pass(5 * m)
				w.wantMentions(1)
			})
		}
	}
}

func TestAnswerToUrgentLagDoesNotCoverAStop(t *testing.T) {
	for name, answer := range answersToAnOutage {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindLag)
			w.set("a", diagnose.RecordsExpiring, diagnose.SignBehind, func(d *diagnose.Diagnosis) {
				d.Findings[0].Urgency, d.Health[0].Urgency, d.Health[0].Signs[0].Urgency = diagnose.ActNow, diagnose.ActNow, diagnose.ActNow
			})
			w.step(delivery(w.notice("a")))
			w.step(answer)
			w.said = nil
			w.pass(10 * m)
			w.wantMentions(0)
			w.stopTo(ExtentAll)
			w.pass(5 * m)
			w.wantMentions(1)
		})
	}
}

func TestAnswerCoversAStallThatWasOnlyTooYoungToCount(t *testing.T) {
	for name, answer := range answersToAnOutage {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindLag)
			w.set("a", diagnose.CrashLoop, diagnose.SignChurn, func(d *diagnose.Diagnosis) {
				young := diagnose.Sign{Kind: diagnose.SignStalled, State: diagnose.HealthUnknown, Since: w.now}
				d.Health[0].Signs = append(d.Health[0].Signs, young)
			})
			w.step(delivery(w.notice("a")))
			w.step(answer)
			w.said = nil

			w.pass(2 * m)
			w.set("a", diagnose.CrashLoop, diagnose.SignStalled)
			w.pass(5 * m)

			w.wantMentions(0)
		})
	}
}

func withoutLastExtent(c Course) Course {
	c.LastExtent, c.LastExtentSince = 0, time.Time{}
	return c
}

func TestClosingACardCoversOnlyTheChangeThatItShowed(t *testing.T) {
	w := newAnswered(t, ExtentPart, LookAsked{})
	w.stopTo(ExtentAll)
	w.pass(2*m + 20*s)
	w.step(answersToAnOutage["closed"])
	w.said = nil
	w.stopTo(ExtentEmpty)
	w.pass(4 * m)
	w.wantMentions(1)
}

func TestRestartIsNoGrowth(t *testing.T) {
	for name, answer := range answersToAnOutage {
		t.Run(name, func(t *testing.T) {
			w := newAnswered(t, ExtentPart, answer)
			for range 5 {
				w.stopTo(ExtentEmpty)
				w.pass(2 * m)
				w.stopTo(ExtentPart)
				w.pass(m + 20*s)
			}
			w.wantMentions(0)
		})
	}
}

func TestRelapseKeepsItsAnswerUnlessItIsGreater(t *testing.T) {
	for _, c := range []struct {
		first, then Extent
		mentions    int
	}{{ExtentPart, ExtentPart, 0}, {ExtentPart, ExtentAll, 1}, {ExtentPart, ExtentEmpty, 1}, {ExtentAll, ExtentPart, 0}, {ExtentAll, ExtentEmpty, 0}} {
		for _, name := range []string{"acknowledged", "silenced"} {
			t.Run(name, func(t *testing.T) {
				w := newAnswered(t, c.first, answersToAnOutage[name])
				w.mend(8 * m)
				w.stopTo(c.then)
				w.step(delivery(w.notice("a")))
				w.wantMentions(c.mentions)
			})
		}
	}
}

func TestLossOfTheLastHungConsumerOpensOnlyAClosedCard(t *testing.T) {
	for name, answer := range answersToAnOutage {
		t.Run(name, func(t *testing.T) {
			w := newAnswered(t, ExtentAll, answer)
			w.stopTo(ExtentEmpty)
			w.pass(4 * m)
			if w.wantMentions(countTrue(name == "closed")); w.s.Stage() != StageOpen {
				t.Errorf("it is %s", w.s.Stage())
			}
		})
	}
}

func TestAnswerKnowsWhatTheOutageHasShrunkTo(t *testing.T) {
	w := newAnswered(t, ExtentAll, LookAsked{})
	w.stopTo(ExtentPart)
	w.pass(5 * m)
	w.step(Acknowledged{By: "ana"})
	w.stopTo(ExtentAll)
	w.pass(4 * m)
	w.wantMentions(1)
}

func TestStoredAnswerHoldsForTheExtentThatIsMeasuredFirst(t *testing.T) {
	for first, mentions := range map[Extent]int{ExtentPart: 1, ExtentAll: 0, ExtentEmpty: 0} {
		w := newAnswered(t, ExtentPart, Acknowledged{By: "ana"})
		c := &w.s.Standings[0].Course
		w.s.Known.Extents, c.Extent, c.ExtentChanging = nil, 0, time.Time{}
		w.stopTo(first)
		w.pass(10 * m)
		w.wantMentions(0)
		w.stopTo(ExtentEmpty)
		w.pass(10 * m)
		w.wantMentions(mentions)
	}
}

func TestAnswerCoversTheGrowthThatTheCardShows(t *testing.T) {
	for name, answer := range answersToAnOutage {
		for after, mentions := range map[time.Duration]int{m: 1, 2*m + 20*s: 0} {
			t.Run(name, func(t *testing.T) {
				w := newAnswered(t, ExtentPart, LookAsked{})
				w.pass(5 * m)
				w.stopTo(ExtentEmpty)
				w.pass(after)
				w.step(answer)
				w.pass(10 * m)
				w.wantMentions(mentions)
			})
		}
	}
}

func TestSilenceHoldsWhenAnEvictionOpensItsClosedCard(t *testing.T) {
	w := newAnswered(t, ExtentAll, answersToAnOutage["silenced"])
	w.step(answersToAnOutage["closed"])
	w.stopTo(ExtentEmpty)
	w.pass(5 * m)
	w.wantMention(QuietSilenced, 0)
}
