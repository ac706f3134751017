package incident

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// world answers an incident's looks and rings its timers, minute by minute.
type world struct {
	t      *testing.T
	p      Policy
	s      State
	now    time.Time
	timers map[TimerKind]SetTimer
	// groups tell how each group stands; brokers does where the look names none.
	groups  map[string]func() diagnose.Diagnosis
	brokers func() diagnose.Diagnosis
	traits  Traits
	// hosts are those of all its groups.
	hosts []string
	// passes are the steps whose own check passes.
	passes   []string
	outageAt time.Time
	said     []Line
	split    []Alert
	roots    int
	edits    []time.Time
}

func newWorld(t *testing.T, kind Kind) *world {
	t.Helper()
	p := DefaultPolicy()
	p.Call, p.CallAgain = true, 15*m
	return &world{t: t, p: p, s: New("i", "c", kind), now: start, timers: map[TimerKind]SetTimer{}, groups: map[string]func() diagnose.Diagnosis{}, hosts: []string{"10.0.0.1"}}
}

func (w *world) step(e Event) {
	var effects []Effect
	w.s, effects = w.p.Step(w.s, e, w.now)
	if broken := findBrokenInvariant(w.s); broken != "" {
		w.t.Fatalf("%s: %+v", broken, w.s)
	}
	if _, rings := e.(TimerDue); rings && w.now.Sub(start) < 20*m {
		w.s = roundTrip(w.t, w.s)
	}
	w.take(effects)
}

func (w *world) take(effects []Effect) {
	var looks []Look
	for _, f := range effects {
		switch f := f.(type) {
		case OpenRoot:
			w.roots++
		case EditRoot:
			w.edits = append(w.edits, w.now)
		case Say:
			if !f.Late {
				w.said = append(w.said, f.Line)
			}
		case Split:
			w.split = append(w.split, f.Alerts...)
		case SetTimer:
			w.timers[f.Timer] = f
		case Look:
			looks = append(looks, f)
		}
	}
	for _, l := range looks {
		w.answer(l)
	}
}

func (w *world) answer(l Look) {
	diagnoseNow := w.brokers
	if g := l.Request.Target.Group; g != "" {
		diagnoseNow = w.groups[g]
	}
	e := Examined{Diagnosed: Diagnosed{Seq: l.Seq, Diagnosis: diagnoseNow(), Worked: w.passes}, Traits: w.traits, OutageAt: w.outageAt}
	e.Traits.Hosts = w.hosts
	for _, o := range w.s.Others() {
		e.Others = append(e.Others, Assess(w.groups[o.Subject.Name](), o.Subject, Traits{Hosts: w.hosts}))
	}
	w.step(e)
}

func (w *world) pass(d time.Duration) {
	for end := w.now.Add(d); w.now.Before(end); {
		w.now = w.now.Add(5 * s)
		for _, k := range []TimerKind{TimerLook, TimerClose, TimerSilence} {
			if tm, ok := w.timers[k]; ok && !tm.At.After(w.now) {
				delete(w.timers, k)
				w.step(TimerDue{k, tm.Seq})
			}
		}
	}
}

func (w *world) want(class diagnose.Class, ailing bool, said ...Line) {
	w.t.Helper()
	if got := w.s.Diagnosis.Primary().Class; got != class || w.s.IsAiling() != ailing || !slices.Equal(w.said, said) {
		w.t.Fatalf("at %s: %s, ailing %v, said %v; want %s, %v, %v", w.now.Sub(start), got, w.s.IsAiling(), w.said, class, ailing, said)
	}
}

// set makes a group stand like this from now on. A sign of "" is health.
func (w *world) set(group string, class diagnose.Class, kind diagnose.SignKind, change ...func(*diagnose.Diagnosis)) {
	since := w.now.Add(-2 * m)
	w.groups[group] = func() diagnose.Diagnosis {
		d := diagnosis(class, diagnose.Likely, 0)
		d.Target.Group, d.At = group, w.now
		f := &d.Findings[0]
		f.Subject, f.Family, f.Urgency = "group "+group, familyOf(class), diagnose.NothingToDo
		h := diagnose.Health{Subject: f.Subject, State: diagnose.Healthy, Urgency: diagnose.NothingToDo}
		if f.Family == diagnose.FamilyEvictionTrigger {
			f.Urgency, f.Facts = diagnose.Today, []diagnose.Fact{diagnose.FactTime("dropped_at", since.Add(2*m))}
		}
		if kind != "" {
			h.State, h.Urgency, f.Urgency = diagnose.Unhealthy, diagnose.ActNow, diagnose.ActNow
			h.Signs = []diagnose.Sign{{Kind: kind, State: h.State, Urgency: h.Urgency, Since: since}}
		}
		d.Health = []diagnose.Health{h}
		for _, c := range change {
			c(&d)
		}
		return d
	}
}

func (w *world) setBrokers(class diagnose.Class, conf diagnose.Confidence) {
	w.brokers = func() diagnose.Diagnosis {
		d := diagnosis(class, conf, 60)
		e, _ := diagnose.Lookup(class)
		d.Findings[0].Urgency, d.Health = e.Urgency, []diagnose.Health{{Subject: "cluster c", State: diagnose.Healthy}}
		return d
	}
}

func (w *world) alert(group string) Placed {
	a := fired("fp-"+group, Subject{SubjectGroup, group}, w.now)
	a.Kind = KindLag
	return a
}

func (w *world) notice(group string) Placed {
	a := w.alert(group)
	a.Fingerprint, a.Watcher = WatcherFingerprint("c", "", a.Subject), true
	return a
}

func blind(d *diagnose.Diagnosis) {
	d.Health[0] = diagnose.Health{Subject: d.Health[0].Subject, State: diagnose.HealthUnknown, Urgency: diagnose.UrgencyUnknown}
	d.Findings[0].Urgency = diagnose.UrgencyUnknown
}

func TestOutageOutlastsItsAlert(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	a := w.alert("a")
	w.step(delivery(a))
	w.pass(3 * m)
	w.set("a", diagnose.PollInterval, diagnose.SignUnread)
	w.step(delivery(resolved(a, w.now)))
	w.pass(10 * m)
	w.set("a", diagnose.GroupWithoutMembers, diagnose.SignUnread) // the eviction has left the window
	w.pass(3 * h)
	w.want(diagnose.PollInterval, true, LineCall, LineChanged, LineCall, LineCall, LineCall)
	w.said = nil
	w.set("a", diagnose.Undecided, "", blind)
	w.pass(h)
	w.want(diagnose.PollInterval, true)
	w.set("a", diagnose.Quiet, "")
	w.pass(2 * m)
	if w.want(diagnose.PollInterval, false, LineResolved); w.s.Phase != Resolved {
		t.Errorf("phase %s", w.s.Phase)
	}
}

func TestCrashLoopStaysTheCauseOfItsLosses(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.CrashLoop, diagnose.SignStalled)
	w.step(delivery(w.alert("a")))
	w.pass(3 * m)
	w.set("a", diagnose.JoinSyncRace, diagnose.SignChurn) // offsets move again, and the losses are still in the window
	w.pass(3 * m)
	w.want(diagnose.CrashLoop, true, LineCall)
}

func TestWatcherIsHeardOnlyOfRealTrouble(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.RollingDeploy, "")
	if w.step(delivery(w.notice("a"))); w.roots != 0 || w.s.Phase != Closed || len(w.said) > 0 {
		t.Errorf("a deploy: %d roots, phase %s, said %v", w.roots, w.s.Phase, w.said)
	}
}

func TestEvictionsAreCountedInOneThreadUntilItFlaps(t *testing.T) {
	w := newWorld(t, KindLag)
	for n := 1; n <= 3; n++ {
		w.set("a", diagnose.SessionTimeout, "")
		w.step(delivery(w.notice("a")))
		w.step(Acknowledged{By: "ana"})
		w.pass(10 * m)
		if w.s.Phase != Resolved || w.s.Occurrence != n || w.roots != 1 {
			t.Fatalf("eviction %d: phase %s, occurrence %d, %d roots", n, w.s.Phase, w.s.Occurrence, w.roots)
		}
	}
	late := w.alert("a")
	late.Expression = TroubleSeries
	w.said = nil
	w.step(delivery(late))
	w.step(delivery(resolved(late, w.now)))
	w.want(diagnose.SessionTimeout, false)
	w.pass(m)
	w.set("a", diagnose.SessionTimeout, "")
	w.step(delivery(w.notice("a")))
	w.pass(50 * m)
	if w.want(diagnose.SessionTimeout, true, LineRefired); !w.s.Flapping || w.s.AckedBy != "ana" {
		t.Errorf("flapping %v, acknowledged by %q", w.s.Flapping, w.s.AckedBy)
	}
	w.pass(15 * m)
	w.want(diagnose.SessionTimeout, false, LineRefired, LineResolved)
}

func TestGroupsThatStopTogetherShareACard(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.set("b", diagnose.SlowBatch, diagnose.SignStalled)
	w.set("own", diagnose.OpenTransaction, diagnose.SignStalled)
	w.set("later", diagnose.SlowBatch, diagnose.SignStalled, func(d *diagnose.Diagnosis) { d.Health[0].Signs[0].Since = start.Add(-h) })
	w.step(delivery(w.notice("a"), w.notice("b"), w.notice("own"), w.notice("later")))
	if len(w.s.Common()) != 2 || len(w.split) != 2 || w.split[0].Subject.Name != "own" || w.split[1].Subject.Name != "later" {
		t.Fatalf("common %+v, split off %+v", w.s.Common(), w.split)
	}
	w.step(Acknowledged{By: "ana"})
	w.set("c", diagnose.SlowBatch, diagnose.SignStalled)
	other := newWorld(t, KindLag)
	other.s.ID, other.groups = "o", w.groups
	other.step(delivery(other.notice("c")))
	index := NewIndex(w.p)
	index.Put(w.s)
	home, found := index.FindHome(other.s)
	if !found {
		t.Fatal("a third group found no home")
	}
	var effects []Effect
	w.s, _, effects = w.p.Absorb(home, other.s, w.now)
	w.take(effects)
	w.set("a", diagnose.Quiet, "")
	w.set("b", diagnose.Quiet, "")
	w.pass(10 * m)
	if w.want(diagnose.SlowBatch, true, LineCall, LineCall); w.s.Lead.Name != "c" {
		t.Errorf("%s leads", w.s.Lead)
	}
	w.set("c", diagnose.Quiet, "")
	w.pass(2 * m)
	w.want(diagnose.SlowBatch, false, LineCall, LineCall, LineResolved)
}

func TestAnotherCauseGetsAnotherMessage(t *testing.T) {
	for name, ended := range map[string]bool{"the alert fires on": false, "the alert comes back": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindFetch)
			w.setBrokers(diagnose.RestartBurst, diagnose.Confirmed)
			a := fired("a", Broker(3), start)
			w.step(delivery(a))
			if ended {
				w.step(delivery(resolved(a, w.now)))
			}
			w.pass(5 * m)
			w.setBrokers(diagnose.CacheThrash, diagnose.Confirmed)
			w.step(delivery(fired("a", Broker(3), w.now)))
			w.pass(2 * m)
			if w.want(diagnose.RestartBurst, false); len(w.split) != 1 || w.s.Phase != Resolved {
				t.Errorf("split off %v, phase %s", w.split, w.s.Phase)
			}
		})
	}
}

func TestOnlyAChangedSettingIsAFix(t *testing.T) {
	for slots, want := range map[string][]Line{"1000": {LineFixed}, "64": nil} {
		w := newWorld(t, KindFetch)
		w.traits.Settings = []Setting{{"broker 1", diagnose.SettingCacheSlots, "1000"}, {"broker 3", diagnose.SettingCacheSlots, "64"}}
		w.setBrokers(diagnose.CacheThrash, diagnose.Confirmed)
		w.step(delivery(fired("a", Broker(3), start)))
		w.traits.Settings = []Setting{{"broker 1", diagnose.SettingCacheSlots, "1000"}, {"broker 3", diagnose.SettingCacheSlots, slots}}
		w.traits.Restarted, w.traits.LastStart = []int32{3}, w.now.Add(s)
		w.setBrokers(diagnose.RestartBurst, diagnose.Provisional)
		w.pass(4 * m)
		w.want(diagnose.CacheThrash, true)
		w.pass(2 * m)
		if w.want(diagnose.CacheThrash, false, want...); len(w.split) > 0 {
			t.Errorf("the restart left the thread: %v", w.split)
		}
	}
}

func TestRetiredGroupStaysQuietUntilItHasMembers(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.GroupWithoutMembers, diagnose.SignUnread)
	w.step(delivery(w.notice("a")))
	w.step(Retired{By: "ana"})
	w.pass(2 * h)
	w.want(diagnose.GroupWithoutMembers, true, LineCall, LineRetired)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.pass(m + confirmWithin)
	w.want(diagnose.SlowBatch, true, LineCall, LineRetired, LineCall, LineChanged)
}

func TestFiguresAreEditedOnceAMinute(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled, func(d *diagnose.Diagnosis) { d.NextCheckSeconds = 15 })
	w.step(delivery(w.alert("a")))
	if w.pass(10 * m); len(w.edits) != 11 {
		t.Errorf("%d edits in 10 minutes", len(w.edits))
	}
}

// Whatever alerts and people do, a group that was last measured unwell keeps its incident open,
// is checked again within a minute, and is mentioned unless somebody has said that they know.
func TestTroubleIsNeverGreen(t *testing.T) {
	for seed := range sample.Size(uint64(150), 10) {
		r := rand.New(rand.NewPCG(seed, 14))
		w := newWorld(t, KindLag)
		w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
		a := w.alert("a")
		w.step(delivery(a))
		unwell, log := true, []string{}
		for range 40 {
			acts := map[string]func(){
				"fire":    func() { a = w.alert("a"); w.step(delivery(a)) },
				"end":     func() { w.step(delivery(resolved(a, w.now))) },
				"notice":  func() { w.step(delivery(w.notice("a"))) },
				"ack":     func() { w.step(Acknowledged{By: "ana"}) },
				"release": func() { w.step(Released{}) },
				"silence": func() { w.step(Silenced{"ana", w.now.Add(20 * m)}) },
				"inhibit": func() {
					w.step(Asked{Known: true, Firing: []string{a.Fingerprint}, Muted: []Muted{{Fingerprint: a.Fingerprint}}})
				},
				"forget": func() { w.step(Asked{Known: r.IntN(2) == 0}) },
				"blind":  func() { w.set("a", diagnose.Undecided, "", blind) },
				"mend":   func() { w.set("a", diagnose.Quiet, ""); unwell = false },
				"break": func() {
					w.set("a", diagnose.PollInterval, diagnose.SignUnread)
					w.step(LookAsked{})
					unwell = true
				},
			}
			name := []string{"fire", "end", "end", "notice", "ack", "release", "silence", "inhibit", "forget", "blind", "mend", "break"}[r.IntN(12)]
			acts[name]()
			log = append(log, name)
			before := w.s
			w.said = nil
			w.pass(time.Duration(1+r.IntN(100)) * 5 * s)
			fail := func(what string) { t.Fatalf("seed %d, after %s: %s", seed, strings.Join(log, " "), what) }
			quiet := before.AckedBy != "" || before.Inhibited() || before.Silence != nil && before.Silence.Until.After(w.now) && !before.Called.IsZero()
			switch called := slices.Contains(w.said, LineCall); {
			case quiet && called:
				fail("somebody was mentioned")
			case !unwell:
			case !w.s.IsAiling():
				fail("the trouble counts as over")
			case w.s.NextLook.IsZero() || w.s.NextLook.Sub(w.now) > m:
				fail("it isn't checked again")
			case !quiet && w.s.Silence == nil && (w.s.Calls < maxCalls || w.s.isAlerting()) && w.now.Sub(w.s.Called) > 16*m:
				fail("nobody is mentioned")
			}
		}
	}
}

func TestFormerGroupOfACardIsNotCoveredByIt(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.set("b", diagnose.SlowBatch, diagnose.SignStalled)
	w.step(delivery(w.notice("a"), w.notice("b")))
	w.set("a", diagnose.Quiet, "")
	w.set("b", diagnose.Quiet, "")
	w.pass(2 * h)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.step(delivery(w.notice("a")))
	index := NewIndex(w.p)
	index.Put(w.s)
	if a, b := index.Covers("c", w.notice("a").Alert, w.now), index.Covers("c", w.notice("b").Alert, w.now); !a || b {
		t.Errorf("a is covered: %v, b: %v", a, b)
	}
}

func TestSeemsOverEndsWithinAMinuteOfNewTrouble(t *testing.T) {
	for class, splits := range map[diagnose.Class]bool{diagnose.GroupWithoutMembers: false, diagnose.SlowBatch: true, diagnose.OpenTransaction: true} {
		w := newWorld(t, KindMembership)
		w.set("a", diagnose.SessionTimeout, "")
		a := w.alert("a")
		a.Name, a.Kind, a.Expression = "KafkaGroupMemberLost", KindMembership, TroubleSeries
		w.step(delivery(a))
		w.pass(18 * m)
		w.set("a", class, diagnose.SignStalled)
		if w.pass(m); w.s.IsAiling() == splits || len(w.split) > 0 != splits {
			t.Errorf("%s: ailing %v, split off %v", class, w.s.IsAiling(), w.split)
		}
	}
}

func TestAlertmanagerDoesNotEndASilenceThatItNeverKnew(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.step(delivery(w.notice("a")))
	w.step(Silenced{"ana", w.now.Add(h)})
	a := w.alert("a")
	w.step(delivery(a))
	w.step(Asked{Known: true, Firing: []string{a.Fingerprint}})
	w.pass(50 * m)
	w.want(diagnose.SlowBatch, true, LineCall, LineSilenced)
}

func TestFlappingThatTurnsIntoAnOutageMentionsAgain(t *testing.T) {
	w := newWorld(t, KindLag)
	for range 10 {
		w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
		w.step(delivery(w.notice("a")))
		w.pass(5 * m)
		w.set("a", diagnose.Quiet, "")
		w.pass(15 * m)
	}
	w.said = nil
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.pass(8 * m)
	w.want(diagnose.SlowBatch, true)
	w.pass(5 * m)
	w.want(diagnose.SlowBatch, true, LineCall)
}

func TestRestartBeforeThrashingDoesNotDelayItsEnd(t *testing.T) {
	w := newWorld(t, KindFetch)
	w.traits.Restarted, w.traits.LastStart = []int32{3}, start.Add(-3*m)
	w.setBrokers(diagnose.CacheThrash, diagnose.Confirmed)
	w.step(delivery(fired("a", Broker(3), start)))
	w.setBrokers(diagnose.Quiet, diagnose.Likely)
	w.pass(2 * m)
	w.want(diagnose.CacheThrash, false)
}

func TestEndOfAShippedAlertIsNoRecovery(t *testing.T) {
	w := newWorld(t, KindMembership)
	w.set("a", diagnose.Undecided, "", blind)
	a := w.alert("a")
	a.Expression = TroubleSeries
	w.wantEndOnlyByMeasurement(a, 90*s)
}

// wantEndOnlyByMeasurement lets an alert fire and end while group a can't be measured, and then makes the group well.
func (w *world) wantEndOnlyByMeasurement(a Placed, within time.Duration) {
	w.t.Helper()
	w.step(delivery(a))
	w.pass(2 * m)
	w.step(delivery(resolved(a, w.now)))
	if w.pass(10 * m); w.s.hasRecovered() {
		w.t.Fatal("it ended without a measurement")
	}
	w.set("a", diagnose.Quiet, "")
	if w.pass(within); w.s.Phase != Resolved {
		w.t.Errorf("phase %s after it was measured well", w.s.Phase)
	}
}

func TestEvictionThatEndsAHangIsTold(t *testing.T) {
	w := newWorld(t, KindLag)
	w.set("a", diagnose.SlowBatch, diagnose.SignStalled)
	w.step(delivery(w.notice("a")))
	w.pass(3 * m)
	w.set("a", diagnose.PollInterval, "") // the other consumer has taken over
	w.pass(3 * m)
	w.want(diagnose.PollInterval, false, LineCall, LineChanged, LineResolved)
}

func TestAlertThatIsNoRelapseLeavesTheCardToItsGroup(t *testing.T) {
	w := newWorld(t, KindLag)
	w.stop(diagnose.SlowBatch, diagnose.SignStalled)
	w.s.Subjects = append(w.s.Subjects, Subject{SubjectGroup, "b"}) // of an earlier occurrence
	w.mend(m)
	w.set("b", diagnose.Quiet, "")
	w.step(delivery(w.notice("b")))
	if w.want(diagnose.SlowBatch, false); w.s.Lead.Name != "a" {
		t.Errorf("%s leads the card of a's hang", w.s.Lead)
	}
}

func TestGroupThatRelapsesKeepsTheLeadUntilItIsDiagnosed(t *testing.T) {
	c := newSketch()
	c.Gone, c.g().State = at(-m), diagnose.Healthy
	b := c.addAlert("b").Subject
	if c.keepOrSplitOthers([]Standing{{Subject: b, State: diagnose.Unhealthy}}); c.Lead != b || !c.Again {
		t.Errorf("%s leads", c.Lead)
	}
}
