package incident

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestEndOfOwnAlertOnUnmeasuredGroupIsNoRecovery(t *testing.T) {
	row := varyInput(t, func() State {
		return State{Occurrence: 2, Alerts: []Alert{{Watcher: true, Occurrence: 2, Cluster: "x", Subject: measuredGroup}},
			Standings: []Standing{{Cluster: "x", Subject: measuredGroup, State: diagnose.HealthUnknown}}}
	}, func(st State) bool { return st.hasBotAlertOnUnmeasured() })
	row("unmeasured", true, nil)
	row("recovered", false, func(st *State) { st.Gone = start })
	row("somebody's own rule", false, func(st *State) { st.Alerts[0].Watcher = false })
	row("an earlier occurrence", false, func(st *State) { st.Occurrence = 3 })
	row("measured", false, func(st *State) { st.Standings[0].State = diagnose.Healthy })
}

func TestUnbrokenTroubleEndsFlappingAfterHalfAnHour(t *testing.T) {
	type out struct {
		flapping, reworded bool
		relapses, calls    int
		retiredBy          string
		said               []Effect
	}
	d := &diagnose.Diagnosis{}
	row := varyOutcome(t, func() (State, out) {
		return State{Occurrence: 4, Diagnosis: d, Lead: measuredGroup, Flapping: true, Relapses: 3, Calls: 2, RetiredBy: "ana",
			Standings: []Standing{{Subject: measuredGroup, State: diagnose.Unhealthy, Course: Course{Ailed: true, UnwellSince: at(-30 * m)}}}}, out{reworded: true}
	}, func(st State) out {
		mv := &move{state: st, now: start}
		mv.followHealth(Examined{Diagnosed: Diagnosed{Diagnosis: *d}})
		return out{mv.state.Flapping, mv.needsEdit, mv.state.Relapses, mv.state.Calls, mv.state.RetiredBy, mv.effects}
	})
	flaps := out{flapping: true, relapses: 3, calls: 2}
	row("half an hour", nil)
	row("less", func(st *State, w *out) { st.Standings[0].Course.UnwellSince, *w = at(-30*m+s), flaps })
	row("well now", func(st *State, w *out) { st.Standings[0].Course.UnwellSince, *w = time.Time{}, flaps })
	row("no flapping", func(st *State, w *out) { st.Flapping, *w = false, out{relapses: 3, calls: 2} })
	row("acknowledged", func(st *State, w *out) {
		st.AckedBy, w.said = "ana", []Effect{Say{Line: LineRefired, Occurrence: 4, Now: d, Broadcast: true}}
	})
	row("an empty group stays silenced", func(st *State, w *out) { st.Standings[0].Sign.Kind, w.retiredBy = diagnose.SignUnread, "ana" })
	row("so does an unmeasured one", func(st *State, w *out) { st.Standings[0].State, w.retiredBy = diagnose.HealthUnknown, "ana" })
}

func TestRecoveryEndsTheTroubleAndIsToldOnce(t *testing.T) {
	type out struct {
		gone                     time.Time
		flapping, reworded, told bool
		alerts                   []Alert
		said                     []Effect
	}
	d := &diagnose.Diagnosis{}
	row := varyOutcome(t, func() (State, out) {
		return State{Occurrence: 2, Since: at(-2 * h), Diagnosis: d, Flapping: true, Lull: at(-h), Known: Known{Occurrence: 2},
				Alerts: []Alert{{Firing: true, Watcher: true}, {Firing: true}}, Standings: []Standing{{Course: Course{Ailed: true, Wells: 2, WellSince: at(-h)}}}},
			out{start, false, true, true, []Alert{{Watcher: true, EndsAt: start}, {Firing: true}}, []Effect{Say{Line: LineResolved, Lasted: 2 * h, Occurrence: 2, Now: d}}}
	}, func(st State) out {
		mv := (Policy{}).begin(st, start)
		mv.followHealth(Examined{Diagnosed: Diagnosed{Diagnosis: *d}})
		return out{mv.state.Gone, mv.state.Flapping, mv.needsEdit, mv.state.ToldOver, mv.state.Alerts, mv.effects}
	})
	open := func(st *State) out { return out{gone: st.Gone, flapping: true, alerts: st.Alerts} }
	row("recovered", nil)
	row("recovered before", func(st *State, w *out) { st.Gone = at(-m); *w = open(st) })
	row("never unwell", func(st *State, w *out) { st.Standings = nil; *w = open(st) })
	row("another is unwell", func(st *State, w *out) {
		st.Standings, *w = append(st.Standings, Standing{Course: Course{Ailed: true}}), open(st)
	})
	row("another is unchecked", func(st *State, w *out) { st.Alerts[0].Subject, *w = measuredOther, open(st) })
	row("told before", func(st *State, w *out) { st.ToldOver, w.said = true, nil })
	row("nobody was involved", func(st *State, w *out) { st.Known, w.told, w.said = Known{}, false, nil })
	row("a shared thread", func(st *State, _ *out) { st.Known, st.Kind = Known{}, KindUnknownCluster })
	row("the list of older trouble", func(st *State, w *out) { st.Known, st.Kind, w.told, w.said = Known{}, KindEarlier, false, nil })
}

func TestSubjectHasToStayWellForLongEnough(t *testing.T) {
	type in struct {
		s State
		x Standing
	}
	type out struct{ unwell, betweenFlaps bool }
	row := varyInput(t, func() in {
		return in{State{Since: at(-h), Diagnosis: new(diagnosis(diagnose.CacheNearLimit, diagnose.Likely, 0))}, Standing{Course: Course{Ailed: true, Wells: 2, WellSince: start}}}
	}, func(c in) out {
		c.s.Standings = []Standing{c.x}
		return out{slices.ContainsFunc(c.s.listAiled(), (&move{state: c.s, now: start}).isStillUnwell), c.s.IsBetweenFlaps()}
	})
	row("well twice", out{}, nil)
	row("well once", out{unwell: true}, func(c *in) { c.x.Course.Wells = 1 })
	row("flapping, well once", out{unwell: true}, func(c *in) { c.s.Flapping, c.x.Course.Wells = true, 1 })
	row("flapping, never unwell", out{false, true}, func(c *in) { c.s.Flapping, c.x = true, Standing{} })
	row("flapping, under an hour", out{true, true}, func(c *in) { c.s.Flapping, c.x.Course.WellSince = true, at(-h+s) })
	row("flapping, retired", out{false, true}, func(c *in) { c.s.Flapping, c.x.Retired = true, true })
	row("a restart emptied the cache", out{unwell: true}, func(c *in) { c.x.Traits.LastStart, c.x.Course.WellSince = start, at(-4*m+s) })
	row("four minutes after that", out{}, func(c *in) { c.x.Traits.LastStart, c.x.Course.WellSince = start, at(-4*m) })
	row("a restart before the trouble", out{}, func(c *in) { c.x.Traits.LastStart = c.s.Since })
	row("a restart with another cause", out{}, func(c *in) { c.x.Traits.LastStart, c.s.Diagnosis = start, nil })
	row("raised slots", out{unwell: true}, func(c *in) { c.s.Fix = Fix{Was: "1", Now: "2"} })
}

func TestAlertWakesAnEndedIncident(t *testing.T) {
	type in struct {
		s State
		a Alert
	}
	type out struct {
		phase         Phase
		lead          Subject
		gone, ended   time.Time
		waking, looks bool
		said          []Effect
	}
	row := varyOutcome(t, func() (in, out) {
		return in{State{Phase: Resolved, Occurrence: 1, Ended: at(-m), Diagnosis: &diagnose.Diagnosis{}, Subjects: []Subject{measuredGroup}}, Alert{Firing: true, Subject: measuredGroup}},
			out{phase: Firing, lead: measuredGroup, gone: at(-m), waking: true, looks: true}
	}, func(c in) out {
		mv := &move{policy: Policy{BroadcastRefired: true}, state: c.s, now: start}
		mv.wakeForAlert(c.a)
		return out{mv.state.Phase, mv.state.Lead, mv.state.Gone, mv.state.Ended, mv.state.Waking, mv.checkNow, mv.effects}
	})
	row("its group leads", nil)
	row("the recovery keeps its date", func(c *in, w *out) { c.s.Gone, w.gone = at(-h), at(-h) })
	row("another group", func(c *in, w *out) { c.a.Subject, w.lead = measuredOther, Subject{} })
	row("a broker", func(c *in, w *out) {
		c.a.Subject.Kind, c.s.Subjects[0].Kind, w.lead = SubjectBroker, SubjectBroker, Subject{}
	})
	row("not over", func(c *in, w *out) { c.s.Phase, *w = Partly, out{phase: Partly, ended: at(-m)} })
	row("a resolved alert", func(c *in, w *out) { c.a.Firing, *w = false, out{phase: Resolved, ended: at(-m)} })
	row("never diagnosed", func(c *in, w *out) {
		c.s.Diagnosis, *w = nil, out{phase: Firing, looks: true, said: []Effect{Say{Line: LineRefired, Occurrence: 2, Broadcast: true}}}
	})
}

func TestRelapseKeepsWhatPeopleKnowForTenMinutes(t *testing.T) {
	type out struct {
		acked, called, flapping bool
		calls, relapses         int
	}
	row := varyInput(t, func() State {
		return State{Gone: at(-10*m + s), Ended: at(-m), AckedBy: "ana", Called: at(-h), Calls: 2, Relapses: 1, Standings: []Standing{{Course: Course{Ailed: true}}}}
	}, func(st State) out {
		mv := &move{state: st, now: start}
		mv.reopen(true)
		return out{mv.state.AckedBy != "", !mv.state.Called.IsZero(), mv.state.Flapping, mv.state.Calls, mv.state.Relapses}
	})
	row("within ten minutes", out{acked: true, relapses: 2}, nil)
	row("after ten minutes it is still a relapse", out{relapses: 2}, func(st *State) { st.Gone = at(-10 * m) })
	row("flapping keeps it for the hour", out{true, true, true, 2, 4}, func(st *State) { st.Gone, st.Flapping, st.Relapses = at(-h+s), true, 3 })
	row("an hour after the recovery", out{}, func(st *State) { st.Gone = at(-h) })
	row("an hour after the end", out{}, func(st *State) { st.Gone, st.Ended = time.Time{}, at(-h) })
	row("it never ended", out{acked: true, relapses: 2}, func(st *State) { st.Gone, st.Ended = time.Time{}, time.Time{} })
	row("unacknowledged", out{relapses: 2}, func(st *State) { st.AckedBy = "" })
	row("the third flaps", out{acked: true, flapping: true, relapses: 3}, func(st *State) { st.Relapses = 2 })
	row("flapping keeps its mentions", out{false, true, true, 2, 4}, func(st *State) { st.AckedBy, st.Flapping, st.Relapses = "", true, 3 })
	row("never unwell", out{acked: true}, func(st *State) { st.Standings = nil })
	row("a shared thread", out{acked: true}, func(st *State) { st.Kind = KindRest })
}

func TestReopenedIncidentBeginsAnOccurrenceOrGoesOn(t *testing.T) {
	type in struct {
		s    State
		anew bool
	}
	row := varyOutcome(t, func() (in, State) {
		st := State{Phase: Resolved, Occurrence: 1, Since: at(-h), Ended: at(-m), Gone: at(-m), Over: true, ToldOver: true, Trouble: "x", AckedBy: "ana",
			Known: Known{Occurrence: 1, Outages: []string{"group a"}}, Alerts: []Alert{{Occurrence: 1}, {Occurrence: 1, Firing: true, Severity: "critical"}},
			Standings: []Standing{{Cluster: "x", Subject: measuredGroup, At: start, Evicted: at(-h)}, {Subject: measuredOther}}}
		want := st.clone()
		want.Phase, want.Ended, want.Gone, want.Over, want.ToldOver = Firing, time.Time{}, time.Time{}, false, false
		return in{s: st}, want
	}, func(c in) State {
		mv := &move{state: c.s, now: start}
		if mv.reopen(c.anew); !mv.needsEdit {
			t.Error("the card keeps its words")
		}
		return mv.state
	})
	row("it had ended too early", func(_ *in, w *State) { w.Known.Outages = nil })
	row("it only seemed over, and said so", func(c *in, w *State) { c.s.Phase, w.ToldOver, w.Known.Outages = Firing, true, nil })
	row("it only seemed over", func(c *in, w *State) { c.s.Phase, c.s.ToldOver, w.Known.Outages = Firing, false, nil })
	row("a new occurrence", func(c *in, w *State) {
		c.anew, w.Occurrence, w.Since, w.Peak, w.Trouble, w.Alerts[1].Occurrence = true, 2, start, WorstRank, "", 2
		w.Standings, w.EndedBefore = []Standing{{Cluster: "x", Subject: measuredGroup, Evicted: at(-h)}}, c.s.Gone
	})
}

func TestUndiagnosedRelapseStaysInItsThreadUnlessConfigured(t *testing.T) {
	mv := &move{now: start}
	if mv.reopenUndiagnosed(); words(mv.effects) != "say:"+string(LineRefired) {
		t.Errorf("got %s", words(mv.effects))
	}
}
