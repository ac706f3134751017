package incident

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// stop has the watcher report that group a has stopped.
func (w *world) stop(class diagnose.Class, kind diagnose.SignKind) {
	w.now = w.now.Add(s)
	w.set("a", class, kind)
	w.step(delivery(w.notice("a")))
}

// mend lets group a recover, and then a time pass from the moment at which that was confirmed.
func (w *world) mend(then time.Duration) {
	w.set("a", diagnose.Quiet, "")
	for w.s.Gone.IsZero() {
		w.pass(5 * s)
	}
	w.pass(then)
	w.said = nil
}

func (w *world) wantMention(reason MentionReason, mentions int) {
	w.t.Helper()
	got := len(slices.DeleteFunc(slices.Clone(w.said), func(l Line) bool { return l != LineCall }))
	if w.s.Mention.Reason != reason || got != mentions {
		w.t.Fatalf("at %s: %d mentions and then %q; want %d and %q", w.now.Sub(start), got, w.s.Mention.Reason, mentions, reason)
	}
}

func TestAnOutagesNextPhaseGetsNoSecondMentionWithinAMinute(t *testing.T) {
	for name, c := range map[string]struct {
		after    time.Duration
		answer   Event
		mentions int
	}{
		"after 20 seconds":         {20 * s, nil, 0},
		"after a minute":           {m, nil, 1},
		"after an acknowledgement": {20 * s, Acknowledged{By: "ana"}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindLag)
			w.stop(diagnose.PollInterval, diagnose.SignUnread)
			w.wantMention(MentionRepeat, 1)
			if c.answer != nil {
				w.step(c.answer)
			}

			w.said = nil
			w.s.Known.Outages = nil // as when its loop has eased for one check
			w.now = w.now.Add(c.after)
			w.step(LookAsked{})

			w.wantMention(MentionRepeat, c.mentions)
		})
	}
}

func TestAcknowledgementHoldsForTheSameTroubleOnly(t *testing.T) {
	type trouble struct {
		class diagnose.Class
		sign  diagnose.SignKind
	}
	hang, evicted := trouble{diagnose.SlowBatch, diagnose.SignStalled}, trouble{diagnose.SessionTimeout, ""}
	for name, c := range map[string]struct {
		first, then trouble
		after       time.Duration
		kept        bool
	}{
		"the same within ten minutes":   {hang, hang, 8 * m, true},
		"the same after ten minutes":    {hang, hang, 11 * m, false},
		"its eviction":                  {hang, trouble{diagnose.PollInterval, diagnose.SignUnread}, m, true},
		"its next phase":                {hang, trouble{diagnose.StuckPartition, diagnose.SignStalled}, m, true},
		"another cause":                 {trouble{diagnose.PollInterval, diagnose.SignUnread}, trouble{diagnose.GroupWithoutMembers, diagnose.SignUnread}, m, false},
		"an outage without a cause":     {hang, trouble{diagnose.Undecided, diagnose.SignStalled}, m, false},
		"an outage after an eviction":   {evicted, trouble{diagnose.SessionTimeout, diagnose.SignUnread}, m, false},
		"an eviction after an eviction": {evicted, evicted, m, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindLag)
			w.stop(c.first.class, c.first.sign)
			w.step(Acknowledged{By: "ana", ByID: "U1"})
			w.mend(c.after)
			w.stop(c.then.class, c.then.sign)
			if kept := w.s.AckedBy != "" || w.s.AckedID != ""; kept != c.kept || slices.Contains(w.said, LineCall) == c.kept || w.s.Occurrence != 2 {
				t.Errorf("acknowledged by %q in occurrence %d, said %v", w.s.AckedBy, w.s.Occurrence, w.said)
			}
		})
	}
}

func TestAcknowledgementDoesNotOutlastARecoveryUnderAStandingAlert(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	a := w.alert("a")
	a.Expression = TroubleSeries
	w.step(delivery(a))
	w.step(Acknowledged{By: "ana"})
	w.mend(8 * h)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.pass(m)
	w.wantMention(MentionRepeat, 1)
}

func TestMentionsRepeatUntilUsedUpAndResumeInFull(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.SlowBatch, diagnose.SignStalled)
	w.pass(15*m - 10*s)
	w.wantMention(MentionRepeat, 1)
	w.pass(20 * s)
	w.wantMention(MentionRepeat, 2)
	w.pass(2 * h)
	w.wantMention(QuietUsedUp, 3)
	w.step(Silenced{"ana", w.now.Add(10 * m)})
	w.said = nil
	w.pass(9 * m)
	w.wantMention(QuietSilenced, 0)
	w.pass(2 * h)
	if w.wantMention(QuietUsedUp, 3); !slices.Contains(w.said, LineLoud) {
		t.Errorf("the silence ended without a word: %v", w.said)
	}
	w.step(Acknowledged{By: "ana"})
	w.wantMention(QuietAcknowledged, 3)
	w.step(Released{})
	w.wantMention(MentionRepeat, 4)
}

func TestNobodyIsMentionedUnlessConfigured(t *testing.T) {
	w := newWorld(t, KindLag)
	w.p.Call = false
	w.stop(diagnose.SlowBatch, diagnose.SignStalled)
	w.wantMention(QuietNobody, 0)
	w.p.Call, w.p.CallAgain = true, 0
	w.pass(h)
	w.wantMention(QuietUsedUp, 1)
}

func TestInhibitedOutageIsMentionedOnceItIsHeard(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.Quiet, "")
	a := w.alert("a")
	w.step(delivery(a))
	w.step(held(a.Fingerprint).quiet("", time.Time{}, a.Fingerprint))
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.pass(h)
	w.wantMention(QuietInhibited, 0)
	w.step(held(a.Fingerprint))
	w.wantMention(MentionRepeat, 1)
}

func TestClosedCardOpensAgain(t *testing.T) {
	resolve := Dismissed{Dismissal{Reason: AsResolved, By: "ana"}}
	t.Run("after an hour of Act now, whoever was on it", func(t *testing.T) {
		w := newWorld(t, KindLag)
		w.stop(diagnose.SlowBatch, diagnose.SignStalled)
		w.step(Acknowledged{By: "ana"})
		w.step(resolve)
		w.set("a", diagnose.PollInterval, diagnose.SignStalled)
		w.pass(59 * m)
		w.want(diagnose.PollInterval, true, LineCall, LineDismissed)
		w.pass(90 * s)
		w.want(diagnose.PollInterval, true, LineCall, LineDismissed, LineReinstated, LineCall)
	})
	t.Run("when it gets worse, and not for time alone", func(t *testing.T) {
		w := newWorld(t, KindLag)
		w.set("a", diagnose.SessionTimeout, "", looping)
		w.step(delivery(w.notice("a")))
		w.step(resolve)
		if w.pass(3 * h); w.s.Stage() != StageDismissed {
			t.Fatalf("it is %s", w.s.Stage())
		}
		w.set("a", diagnose.SessionTimeout, diagnose.SignUnread)
		w.pass(m)
		w.want(diagnose.SessionTimeout, true, LineDismissed, LineReinstated, LineCall)
	})
	t.Run("an ignored group only when its time is up", func(t *testing.T) {
		w := newWorld(t, KindLag)
		w.stop(diagnose.SessionTimeout, "")
		w.step(Dismissed{Dismissal{Reason: AsIgnored, By: "ana", Group: "a", Until: w.now.Add(5 * h)}})
		w.set("a", diagnose.SessionTimeout, diagnose.SignUnread)
		w.pass(5*h - m)
		w.wantMention(QuietDismissed, 0)
		w.pass(2 * m)
		w.wantMention(MentionRepeat, 1)
	})
	t.Run("when it is undone", func(t *testing.T) {
		w := newWorld(t, KindLag)
		w.stop(diagnose.SlowBatch, diagnose.SignStalled)
		w.step(resolve)
		w.pass(m)
		w.step(Unmuted{"ben"})
		w.pass(20 * s)
		w.want(diagnose.SlowBatch, true, LineCall, LineDismissed, LineUnmuted, LineCall)
	})
	t.Run("by a relapse, and its recovery gets no reply", func(t *testing.T) {
		w := newWorld(t, KindLag)
		w.stop(diagnose.SlowBatch, diagnose.SignStalled)
		w.step(resolve)
		w.set("a", diagnose.Quiet, "")
		w.pass(5 * m)
		w.want(diagnose.SlowBatch, false, LineCall, LineDismissed)
		w.stop(diagnose.SlowBatch, diagnose.SignStalled)
		if w.want(diagnose.SlowBatch, true, LineCall, LineDismissed, LineCall); w.s.Stage() != StageOpen {
			t.Errorf("it is %s", w.s.Stage())
		}
	})
}

func TestCommandOnOneGroupLeavesTheOthersOpen(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.set("b", diagnose.SlowBatch, diagnose.SignStalled)
	w.step(delivery(w.notice("a"), w.notice("b")))
	w.step(Dismissed{Dismissal{Reason: AsIgnored, By: "ana", Group: "a"}})
	if w.s.Stage() != StageOpen || w.s.Lead.Name != "b" || w.s.About(Subject{SubjectGroup, "a"}) || len(w.split) != 1 || w.split[0].Subject.Name != "a" {
		t.Errorf("%s, led by %s, about %v; split off %v", w.s.Stage(), w.s.Lead, w.s.Subjects, w.split)
	}
}

func TestAcknowledgementDoesNotOutlastASilenceForAnotherOutage(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.SlowBatch, diagnose.SignStalled)
	w.step(Acknowledged{By: "ana"})
	w.step(Silenced{"ana", w.now.Add(h)})
	w.mend(20 * m)
	w.stop(diagnose.GroupWithoutMembers, diagnose.SignUnread)
	w.wantMention(QuietSilenced, 0)
	w.pass(45 * m)
	w.wantMention(MentionRepeat, 1)
}

func TestOutageThatBeganInhibitedEndsAnEarlierAcknowledgement(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SessionTimeout, "", looping)
	a := w.alert("a")
	w.step(delivery(a))
	w.step(Acknowledged{By: "ana"})
	w.step(held(a.Fingerprint).quiet("", time.Time{}, a.Fingerprint))
	w.set("a", diagnose.SessionTimeout, diagnose.SignUnread)
	w.pass(30 * m)
	w.wantMention(QuietInhibited, 0)
	w.step(held(a.Fingerprint))
	w.wantMention(MentionRepeat, 1)
}

func TestStoredAcknowledgementWithoutAMentionHoldsForNoOutage(t *testing.T) {
	w := newWorld(t, KindLag)
	w.p.Call = false
	w.stop(diagnose.SessionTimeout, diagnose.SignUnread)
	w.p.Call, w.s.AckedBy, w.s.Mention = true, "ana", Mention{}
	w.pass(2 * m)
	w.wantMention(MentionRepeat, 1)
}

func TestIgnoringAGroupHoldsForThatGroupOnly(t *testing.T) {
	ignore := Dismissed{Dismissal{Reason: AsIgnored, By: "ana", Group: "a", Until: start.Add(24 * h)}}
	t.Run("another group", func(t *testing.T) {
		w := newWorld(t, KindLag)
		w.stop(diagnose.SlowBatch, diagnose.SignStalled)
		w.step(ignore)
		w.set("b", diagnose.SlowBatch, diagnose.SignStalled)
		w.step(delivery(w.notice("b")))
		w.pass(5 * m)
		w.wantMention(MentionRepeat, 2)
	})
	t.Run("a broker", func(t *testing.T) {
		w := newWorld(t, KindLag)
		w.set("a", diagnose.Quiet, "")
		w.step(delivery(w.alert("a")))
		w.step(ignore)
		w.set("a", diagnose.BrokerDown, diagnose.SignStalled, func(d *diagnose.Diagnosis) { d.Findings[0].Subject = "broker 1" })
		w.pass(10 * m)
		w.wantMention(MentionRepeat, 1)
		if w.step(ignore); w.s.Stage() != StageOpen {
			t.Errorf("the brokers' card is %s", w.s.Stage())
		}
	})
}
