package incident

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func looping(d *diagnose.Diagnosis) {
	d.Findings[0].Facts = append(d.Findings[0].Facts, diagnose.Fact{Name: "loop_seconds", Number: 100})
}

func TestLoopIsNeverGreenAndOnlyAChangeFixesIt(t *testing.T) {
	for name, c := range map[string]struct {
		class diagnose.Class
		fact  diagnose.Fact
		want  []Line
	}{
		"it stops by itself": {class: diagnose.PollInterval},
		"a redeploy":         {class: diagnose.RollingDeploy, want: []Line{LineFixed}},
		"batches finish":     {diagnose.PollInterval, diagnose.Fact{Name: "batches", Text: "finishing"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindLag)
			w.set("a", diagnose.PollInterval, "", looping)
			w.step(delivery(w.notice("a")))
			w.pass(5 * m)
			w.want(diagnose.PollInterval, true)
			w.set("a", diagnose.PollInterval, "", func(d *diagnose.Diagnosis) {
				f := d.Findings[0]
				f.Class, f.Family, f.Facts = c.class, familyOf(c.class), slices.Concat(f.Facts, []diagnose.Fact{c.fact})
				d.Findings = append(d.Findings, f)
			})
			w.pass(5 * m)
			w.want(diagnose.PollInterval, false)
			w.pass(3 * m)
			w.want(diagnose.PollInterval, false, c.want...)
		})
	}
}

func TestOnlyANewEvictionBringsALoopBack(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SessionTimeout, "")
	w.step(delivery(w.alert("a")))
	w.pass(5 * m)
	w.set("a", diagnose.SessionTimeout, "", func(d *diagnose.Diagnosis) {
		d.Findings[0].Facts = []diagnose.Fact{diagnose.FactTime("dropped_at", start)}
	}, looping)
	if w.pass(5 * m); w.s.IsAiling() {
		t.Fatal("the old eviction has ended the recovery")
	}
	w.set("a", diagnose.SessionTimeout, "", looping)
	if w.pass(2 * m); !w.s.IsAiling() {
		t.Error("a new eviction is no relapse")
	}
}

func TestDeployAfterOneEvictionIsNoFix(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SessionTimeout, "")
	w.step(delivery(w.notice("a")))
	w.pass(110 * s)
	w.want(diagnose.SessionTimeout, true)
	w.set("a", diagnose.RollingDeploy, "", func(d *diagnose.Diagnosis) {
		d.Findings[0].Facts = []diagnose.Fact{diagnose.FactTime("dropped_at", start.Add(2*m))}
	})
	w.pass(15 * m)
	w.want(diagnose.SessionTimeout, false)
}

func TestGroupsWithDifferentTriggersShareNoCard(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.PollInterval, diagnose.SignUnread)
	w.set("b", diagnose.PollInterval, diagnose.SignUnread)
	w.set("c", diagnose.SessionTimeout, diagnose.SignUnread)
	w.step(delivery(w.notice("a"), w.notice("b"), w.notice("c")))
	if len(w.s.Common()) != 2 || len(w.split) != 1 || w.split[0].Subject.Name != "c" {
		t.Fatalf("common %+v, split off %+v", w.s.Common(), w.split)
	}
	w.set("b", diagnose.JoinSyncRace, "", looping)
	if w.pass(2 * m); len(w.split) != 2 || w.split[1].Subject.Name != "b" {
		t.Errorf("split off %+v", w.split)
	}
}

func TestLoopThatStopsTheGroupStaysUrgent(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SessionTimeout, diagnose.SignUnread)
	w.step(delivery(w.notice("a")))
	w.set("a", diagnose.SessionTimeout, "")
	w.pass(m)
	for range 3 {
		w.set("a", diagnose.SessionTimeout, diagnose.SignUnread, looping)
		w.pass(m)
		w.set("a", diagnose.SessionTimeout, "", looping)
		w.pass(m)
		if w.want(diagnose.SessionTimeout, true, LineCall); w.s.cause().Urgency != diagnose.ActNow {
			t.Fatalf("between two evictions it is %s", w.s.cause().Urgency)
		}
	}
}

func TestLoopThatKeepsUpEasesOnceAndItsNextOutageIsNews(t *testing.T) {
	slowLoop := func(d *diagnose.Diagnosis) {
		d.Findings[0].Facts = append(d.Findings[0].Facts, diagnose.Fact{Name: "loop_seconds", Number: 660})
	}
	for _, acked := range []bool{false, true} {
		w := newWorld(t, KindLag)
		w.set("a", diagnose.SessionTimeout, diagnose.SignUnread, slowLoop)
		if w.step(delivery(w.notice("a"))); acked {
			w.step(Acknowledged{By: "anna"})
		}
		for _, want := range []diagnose.Urgency{diagnose.Today, diagnose.ActNow} {
			w.set("a", diagnose.SessionTimeout, "", slowLoop)
			w.traits.Offsets = []Offset{{Committed: w.now.Unix(), End: w.now.Unix()}}
			if w.pass(10 * m); w.s.cause().Urgency != want {
				t.Fatalf("after 10 healthy minutes it is %s, want %s", w.s.cause().Urgency, want)
			}
			w.set("a", diagnose.SessionTimeout, diagnose.SignUnread, slowLoop)
			w.pass(m)
		}
		w.want(diagnose.SessionTimeout, true, LineCall, LineCall)
	}
}

func TestFixedOutlastsTheLoopAndNeedsAChangeThatHelped(t *testing.T) {
	deployedAt := func(at time.Time) func(*diagnose.Diagnosis) {
		return func(d *diagnose.Diagnosis) {
			f := d.Findings[0]
			f.Class, f.Family, f.Facts = diagnose.RollingDeploy, familyOf(diagnose.RollingDeploy), []diagnose.Fact{diagnose.FactTime("dropped_at", at)}
			d.Findings = append(d.Findings, f)
		}
	}
	for before, want := range map[time.Duration][]Line{0: {LineFixed}, 4 * m: nil} {
		w := newWorld(t, KindLag)
		w.set("a", diagnose.SessionTimeout, "", func(d *diagnose.Diagnosis) {
			d.Findings[0].Facts = append(d.Findings[0].Facts, diagnose.Fact{Name: "loop_seconds", Number: 480})
		})
		w.step(delivery(w.notice("a")))
		w.pass(10 * m)
		w.set("a", diagnose.SessionTimeout, "", deployedAt(w.now.Add(-before)))
		w.pass(9 * m)
		w.want(diagnose.SessionTimeout, false)
		w.pass(3 * m)
		w.want(diagnose.SessionTimeout, false, want...)
	}
}

func TestOldLossThatIsWeighedAnewIsNoRelapse(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SessionTimeout, "")
	w.step(delivery(w.notice("a")))
	w.pass(4 * m)
	w.set("a", diagnose.SessionTimeout, "", func(d *diagnose.Diagnosis) {
		d.Findings[0].Facts = []diagnose.Fact{diagnose.FactTime("dropped_at", start.Add(50*s))}
	})
	w.step(delivery(w.notice("a")))
	w.pass(m)
	w.want(diagnose.SessionTimeout, false)
}

func TestFullBatchesLeaveTheCardOfBlockedCalls(t *testing.T) {
	batches := func(text string) func(*diagnose.Diagnosis) {
		return func(d *diagnose.Diagnosis) {
			d.Findings[0].Facts = append(d.Findings[0].Facts, diagnose.Fact{Name: "batches", Text: text})
		}
	}
	w := newWorld(t, KindLag)
	for _, g := range []string{"a", "b", "c"} {
		w.set(g, diagnose.SlowBatch, diagnose.SignStalled)
	}
	w.step(delivery(w.notice("a"), w.notice("b"), w.notice("c")))
	for g, text := range map[string]string{"a": "small", "b": "small", "c": "full"} {
		w.set(g, diagnose.PollInterval, diagnose.SignStalled, batches(text))
	}
	if w.pass(2 * m); len(w.s.Common()) != 2 || len(w.split) != 1 || w.split[0].Subject.Name != "c" {
		t.Errorf("common %+v, split off %+v", w.s.Common(), w.split)
	}
}

func TestNewTimeoutMendsALoopOnACommonCard(t *testing.T) {
	w := newWorld(t, KindLag)
	w.traits.Settings = []Setting{{"group a", diagnose.SettingPollInterval, "60000"}}
	w.set("a", diagnose.PollInterval, diagnose.SignStalled, looping)
	w.set("b", diagnose.PollInterval, diagnose.SignStalled)
	w.step(delivery(w.notice("a"), w.notice("b")))
	w.pass(2 * m)
	w.traits.Settings = []Setting{{"group a", diagnose.SettingPollInterval, "120000"}}
	w.set("a", diagnose.PollInterval, "")
	w.set("b", diagnose.PollInterval, "")
	w.pass(10 * m)
	w.want(diagnose.PollInterval, false, LineCall, LineResolved)
	if w.s.Fix.At.IsZero() {
		t.Error("the card isn't Fixed")
	}
}

func redeployed(d *diagnose.Diagnosis) {
	f := d.Findings[0]
	f.Class, f.Family = diagnose.RollingDeploy, familyOf(diagnose.RollingDeploy)
	d.Findings = append(d.Findings, f)
}

// loopTogether has two groups stop in a loop of evictions, on one card.
func loopTogether(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, KindMembership)
	for _, group := range []string{"a", "b"} {
		w.set(group, diagnose.PollInterval, diagnose.SignStalled, looping)
	}
	w.step(delivery(w.notice("a"), w.notice("b")))
	w.pass(3 * m)
	return w
}

func TestFixThatShowsOnlyAfterTheRecoveryIsConfirmed(t *testing.T) {
	w := loopTogether(t)
	w.set("a", diagnose.PollInterval, "", redeployed)
	w.set("b", diagnose.PollInterval, "")
	recovered := w.groups["b"]
	if w.pass(4 * m); w.s.Stage() != StageOver || len(w.s.Common()) != 2 {
		t.Fatalf("it is %s, with %d groups", w.s.Stage(), len(w.s.Common()))
	}
	w.groups["b"] = func() diagnose.Diagnosis {
		d := recovered()
		redeployed(&d)
		return d
	}
	if w.pass(4 * m); w.s.Fix.At.IsZero() || slices.Contains(w.said, LineFixed) { // Over has had the reply
		t.Errorf("said %v", w.said)
	}
}

func TestPendingFixKeepsItsGroupMeasuredUnderABrokersAlert(t *testing.T) {
	st := New("i", "c", KindMembership)
	st.Lead, st.Gone, st.Fix.Mended = Subject{SubjectGroup, "a"}, start, start
	st.Subjects, st.Alerts = []Subject{st.Lead}, []Alert{fired("fp", Broker(1), start).Alert}
	for want, change := range map[string]func(*State){
		"a": func(*State) {},
		"":  func(s *State) { s.Waking = true },
	} {
		changed := st
		change(&changed)
		if got, _ := changed.Target(); got.Group != want {
			t.Errorf("group %q, want %q", got.Group, want)
		}
	}
	if st.Fix.At = start; !st.asksCoordinatorAgain([]Subject{Broker(1)}) {
		t.Error("the coordinator isn't asked once the fix is confirmed")
	}
}

func TestFixLeavesTheCardWithItsGroup(t *testing.T) {
	for group, stays := range map[string]bool{"a": false, "b": true} {
		w := loopTogether(t)
		w.s.Fix = Fix{Of: "group a", Setting: diagnose.SettingPollInterval, Was: "300000"}
		if w.step(Dismissed{Dismissal{Reason: AsIgnored, By: "ana", Group: group}}); (w.s.Fix.Was != "") != stays {
			t.Errorf("without %s: %+v", group, w.s.Fix)
		}
	}
}

func TestConfirmedFixOutlastsItsGroup(t *testing.T) {
	w := loopTogether(t)
	fix := Fix{Of: "group a", Mended: start, At: w.now}
	w.s.Fix = fix
	if w.step(Dismissed{Dismissal{Reason: AsIgnored, By: "ana", Group: "a"}}); w.s.Fix != fix {
		t.Errorf("%+v", w.s.Fix)
	}
}

func TestLoopWithoutAFixIsNotCheckedForLong(t *testing.T) {
	w := loopTogether(t)
	w.set("a", diagnose.PollInterval, "")
	w.set("b", diagnose.PollInterval, "")
	if w.pass(15 * m); w.s.Gone.IsZero() || w.s.LastLook.Sub(w.s.Gone) > 5*m {
		t.Errorf("recovered at %s, last checked at %s", w.s.Gone, w.s.LastLook)
	}
}
