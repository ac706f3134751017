package incident

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// verdictScene is a card, and the diagnosis d that has just come in and measures its lead as x.
type verdictScene struct {
	move
	d diagnose.Diagnosis
	x Standing
}

type verdictRow struct {
	name  string
	scene *verdictScene
	want  any
}

func checkVerdictRows(t *testing.T, got func(*verdictScene) any, rows []verdictRow) {
	t.Helper()
	for _, r := range rows {
		if g := got(r.scene); g != r.want {
			t.Errorf("%s: got %v, want %v", r.name, g, r.want)
		}
	}
}

// checkVerdictMoves takes each want for words of [verdictScene.outcome]. One after "!" must not hold.
func checkVerdictMoves(t *testing.T, act func(*verdictScene), rows []verdictRow) {
	t.Helper()
	for _, r := range rows {
		act(r.scene)
		holds := r.scene.outcome()
		for w := range strings.FieldsSeq(r.want.(string)) {
			word, not := strings.CutPrefix(w, "!")
			if got, known := holds[word]; !known && !strings.Contains(word, "=") || got == not {
				t.Errorf("%s: want %s", r.name, w)
			}
		}
	}
}

func (c *verdictScene) outcome() map[string]bool {
	st, x := &c.state, c.state.LeadStanding()
	said := func(fits func(Say) bool) bool {
		return slices.ContainsFunc(c.effects, func(e Effect) bool { y, ok := e.(Say); return ok && fits(y) })
	}
	line := func(l Line) bool {
		return said(func(y Say) bool { return y.Line == l && y.Now != nil && y.Now.Primary().Headline == "new" })
	}
	return map[string]bool{
		"new": st.cause().Headline == "new", "shown": c.shown, "edit": c.needsEdit, "checked": c.checked, "kept": st.Kept,
		"over": st.Over, "waking": st.Waking, "gone": st.Gone.Equal(start), "open": !st.hasRecovered(), "relapse": st.Occurrence == 2,
		"measured": x.At.Equal(start), "present": st.Present != nil, "earlier": st.Was != nil, "logged": st.lastVerdict().At.Equal(start),
		"first": st.FirstAt.Equal(start), "told": st.ToldOver, "confirmed": st.Fix.At.Equal(start),
		"split": slices.ContainsFunc(c.effects, func(e Effect) bool { _, ok := e.(Split); return ok }),
		"reply": said(func(Say) bool { return true }), "broadcast": said(func(y Say) bool { return y.Broadcast }),
		"late": said(func(y Say) bool { return y.Late }), "fixed": said(func(y Say) bool { return y.Line == LineFixed }),
		"compares": said(func(y Say) bool { return y.Was != nil && y.Was.Primary().Headline == "old" }),
		"second":   said(func(y Say) bool { return y.Occurrence == 2 }),
		"verdict":  line(LineVerdict), "worse": line(LineWorse), "changed": line(LineChanged), "back": line(LineRefired),
		"urgency=" + string(st.cause().Urgency): true, "state=" + string(x.State): true, "lead=" + st.Lead.Name: true,
		fmt.Sprint("subjects=", len(st.Subjects)): true, fmt.Sprint("standings=", len(st.Standings)): true,
		"was=" + st.Fix.Was: true, "now=" + st.Fix.Now: true, "before=" + st.Fix.Before: true, "after=" + st.Fix.After: true,
	}
}

// verdictOn is an open card that shows one class on an unwell subject, and a diagnosis that finds another. Both are Today.
func verdictOn(sub Subject, about string, was, now diagnose.Class) *verdictScene {
	one := func(class diagnose.Class, headline string) diagnose.Diagnosis {
		f := newFinding(class, about, diagnose.Today)
		f.Headline, f.Citations = headline, []diagnose.Citation{{Value: headline}}
		return diagnose.Diagnosis{At: start, Findings: []diagnose.Finding{f}}
	}
	c := &verdictScene{move: move{policy: DefaultPolicy(), now: start}, d: one(now, "new")}
	c.x = Standing{Subject: sub, At: start, State: diagnose.Unhealthy, Class: now, Urgency: diagnose.Today}
	c.state = State{ID: "i", Cluster: "c", Phase: Firing, Occurrence: 1, Since: at(-2 * h), LastLook: start, Subjects: []Subject{sub}, Diagnosis: new(one(was, "old"))}
	c.state.Standings = []Standing{{Subject: sub, At: at(-m), State: diagnose.Unhealthy, Class: was, Urgency: diagnose.Today, Course: Course{Ailed: true}}}
	return c
}

func groupVerdict(was, now diagnose.Class) *verdictScene {
	c := verdictOn(Subject{SubjectGroup, "a"}, "group a", was, now)
	c.state.Lead, c.d.Target.Group = c.x.Subject, "a"
	return c
}

func brokerVerdict(was, now diagnose.Class) *verdictScene {
	return verdictOn(Subject{Kind: SubjectCluster}, "broker 1", was, now)
}

func (c *verdictScene) was() *diagnose.Finding { return &c.state.Diagnosis.Findings[0] }
func (c *verdictScene) f() *diagnose.Finding   { return &c.d.Findings[0] }
func (c *verdictScene) lead() *Standing        { return &c.state.Standings[0] }

func (c *verdictScene) with(change func(*verdictScene)) *verdictScene      { change(c); return c }
func (c *verdictScene) about(sub string) *verdictScene                     { c.f().Subject = sub; return c }
func (c *verdictScene) wasAbout(sub string) *verdictScene                  { c.was().Subject = sub; return c }
func (c *verdictScene) urgency(u diagnose.Urgency) *verdictScene           { c.f().Urgency = u; return c }
func (c *verdictScene) wasUrgency(u diagnose.Urgency) *verdictScene        { c.was().Urgency = u; return c }
func (c *verdictScene) likely() *verdictScene                              { c.f().Confidence = diagnose.Likely; return c }
func (c *verdictScene) unrelated() *verdictScene                           { c.f().Unrelated = true; return c }
func (c *verdictScene) standingState(v diagnose.HealthState) *verdictScene { c.x.State = v; return c }
func (c *verdictScene) well() *verdictScene                                { return c.standingState(diagnose.Healthy) }
func (c *verdictScene) sign(k diagnose.SignKind) *verdictScene             { c.x.Sign.Kind = k; return c }
func (c *verdictScene) evicted(d time.Duration) *verdictScene              { c.x.Evicted = at(-d); return c }
func (c *verdictScene) loops() *verdictScene                               { c.x.Period = 5 * m; return c }
func (c *verdictScene) remedy() *verdictScene                              { c.x.Remedy = true; return c }
func (c *verdictScene) neverAiled() *verdictScene                          { c.lead().Course.Ailed = false; return c }
func (c *verdictScene) hadStopped() *verdictScene                          { c.lead().Course.Stopped = at(-h); return c }
func (c *verdictScene) halted() *verdictScene {
	c.lead().Course.Halt.Kind = diagnose.SignStalled
	return c
}
func (c *verdictScene) gone(d time.Duration) *verdictScene   { c.state.Gone = at(-d); return c }
func (c *verdictScene) over() *verdictScene                  { c.state.Phase = Resolved; return c }
func (c *verdictScene) waking() *verdictScene                { c.state.Waking = true; return c }
func (c *verdictScene) flapping() *verdictScene              { c.state.Flapping = true; return c }
func (c *verdictScene) undiagnosed() *verdictScene           { c.state.Diagnosis = nil; return c.neverAiled() }
func (c *verdictScene) kind(k Kind) *verdictScene            { c.state.Kind = k; return c }
func (c *verdictScene) restarted(ids ...int32) *verdictScene { c.state.Restarted = ids; return c }

// health makes the diagnosis measure what its finding is about.
func (c *verdictScene) health(v diagnose.HealthState) *verdictScene {
	c.d.Health = []diagnose.Health{{Subject: c.f().Subject, State: v}}
	return c
}

// healthy makes it measure that as well, with nothing to do.
func (c *verdictScene) healthy() *verdictScene {
	return c.health(diagnose.Healthy).urgency(diagnose.NothingToDo)
}

// lost makes it find a group that is well after an eviction.
func (c *verdictScene) lost(ago time.Duration) *verdictScene {
	c.f().Facts = []diagnose.Fact{diagnose.FactTime("dropped_at", at(-ago))}
	return c.health(diagnose.Healthy)
}

// fires adds an alert that any cause can explain.
func (c *verdictScene) fires(severity string) *verdictScene {
	c.state.Alerts = append(c.state.Alerts, Alert{Name: "X", Kind: KindLag, Firing: true, Severity: severity, Subject: Broker(1)})
	return c
}

// firesOwn adds an alert that repeats the bot's judgement.
func (c *verdictScene) firesOwn() *verdictScene {
	c.state.Alerts = append(c.state.Alerts, Alert{Firing: true, Severity: "critical", Expression: TroubleSeries, Subject: c.x.Subject})
	return c
}

func TestWhichDiagnosisReachesTheCard(t *testing.T) {
	b := func() *verdictScene {
		return groupVerdict(diagnose.StuckPartition, diagnose.StuckPartition).health(diagnose.Healthy)
	}
	same := func() *verdictScene { return b().with(func(c *verdictScene) { c.state.Diagnosis = new(c.d) }) }
	instance := func(subjects ...Subject) *verdictScene {
		return brokerVerdict(diagnose.DiskFull, diagnose.DiskFull).with(func(c *verdictScene) { c.state.Subjects, c.d.Target.Broker = subjects, new(int32(1)) })
	}
	host := Subject{SubjectInstance, "h"}
	checkVerdictMoves(t, func(c *verdictScene) { Diagnosed{Seq: 1, Diagnosis: c.d}.apply(&c.move) }, []verdictRow{
		{"a new one is shown", b(), "checked new !kept"},
		{"an empty one is dropped", b().with(func(c *verdictScene) { c.d.Findings = nil }), "!checked"},
		{"a shared thread needs no finding", b().kind(KindRest).with(func(c *verdictScene) { c.d.Findings = nil }), "checked"},
		{"a shared thread shows no verdict", b().kind(KindRest), "checked !new"},
		{"a repeated one is dropped", b().with(func(c *verdictScene) { c.state.SeenSeq = 1 }), "!checked !new"},
		{"the note of a failed check goes", same().with(func(c *verdictScene) { c.state.Trouble = "timeout" }), "edit"},
		{"the cause's steps are back", same().with(func(c *verdictScene) { c.state.Present = &groupVerdict(diagnose.Quiet, diagnose.CrashLoop).d }), "edit !present"},
		{"a former lead's is set aside", b().with(func(c *verdictScene) { c.d.Target.Group = "b" }), "checked !new kept"},
		{"a first one counts whoever leads", b().undiagnosed().with(func(c *verdictScene) { c.d.Target.Group = "b" }), "new"},
		{"one without a group counts", b().with(func(c *verdictScene) { c.d.Target.Group = "" }), "new"},
		{"brokers have no former lead", brokerVerdict(diagnose.DiskFull, diagnose.DiskFull).health(diagnose.Healthy).with(func(c *verdictScene) { c.d.Target.Group = "b" }), "new"},
		{"no trouble leaves no cause to keep", groupVerdict(diagnose.RollingDeploy, diagnose.Quiet).neverAiled().healthy(), "!kept !shown"},
		{"an instance gets its broker", instance(host), "subjects=2"},
		{"but only once", instance(host, Broker(1)), "subjects=2"},
		{"a topic gets none", instance(Subject{SubjectTopic, "t"}), "subjects=1"},
		{"no broker was found", instance(host).with(func(c *verdictScene) { c.d.Target.Broker = nil }), "subjects=1"},
	})
	checkVerdictMoves(t, func(c *verdictScene) {
		Examined{Diagnosed: Diagnosed{Seq: 1, Diagnosis: c.d, Skipped: "Restart"}, OutageAt: at(-m)}.apply(&c.move)
		if !c.outageAt.Equal(at(-m)) || !slices.Equal(c.wantedChecks, []time.Time{at(40 * s)}) {
			t.Errorf("outage at %v, next check by %v", c.outageAt, c.wantedChecks)
		}
	}, []verdictRow{
		{"a skipped step rewords the card", same().with(func(c *verdictScene) { c.d.NextCheckSeconds = 40 }), "edit"},
		{"unless its diagnosis isn't shown", b().with(func(c *verdictScene) { c.d.NextCheckSeconds, c.d.Target.Group = 40, "b" }), "!edit"},
	})
}

func TestVerdictStaysOrGetsItsOwnCard(t *testing.T) {
	g, b := groupVerdict, brokerVerdict
	other := func() *verdictScene { return g(diagnose.SlowBatch, diagnose.OpenTransaction).about("group b") }
	checkVerdictMoves(t, func(c *verdictScene) { c.judgeDiagnosis(c.d, Traits{}) }, []verdictRow{
		{"the first verdict", g("", diagnose.CrashLoop).undiagnosed().health(diagnose.Healthy), "new shown first verdict late logged measured edit"},
		{"a first verdict reopens for trouble", g("", diagnose.OpenTransaction).undiagnosed().health(diagnose.Healthy).over(), "open !relapse"},
		{"only a card that is over", g("", diagnose.OpenTransaction).undiagnosed().health(diagnose.Healthy).gone(m), "!open"},
		{"an alert outlives the recovery beside a deploy", g(diagnose.SlowBatch, diagnose.RollingDeploy).healthy().gone(15 * m).fires("warning"), "split over"},
		{"and not for health", g("", diagnose.Quiet).undiagnosed().healthy().over(), "!open"},
		{"a first verdict names the group", b("", diagnose.CrashLoop).undiagnosed().kind(KindLag).about("group b"), "lead=b"},
		{"another group's trouble moves out", other().health(diagnose.Healthy).fires("warning"), "split !new !measured"},
		{"another group's health stays aside", other().healthy().fires("warning"), "!split !new !measured !edit"},
		{"a late alert is answered", other().healthy().gone(m).waking().firesOwn(), "!split !edit !waking"},
		{"a wake without an alert edits nothing", other().healthy().waking(), "!edit !waking"},
		{"another fault after the recovery moves out", g(diagnose.SlowBatch, diagnose.OpenTransaction).health(diagnose.Healthy).gone(m).fires("warning"), "split !new !relapse !measured"},
		{"the same fault is a relapse", g(diagnose.SlowBatch, diagnose.SlowBatch).health(diagnose.Healthy).gone(m), "relapse"},
		{"also between flaps", g(diagnose.SlowBatch, diagnose.SlowBatch).health(diagnose.Healthy).flapping().with(func(c *verdictScene) { c.lead().Course.Wells = 2 }), "relapse"},
		{"a broker's outage after the recovery is none", g(diagnose.BrokerDown, diagnose.BrokerDown).health(diagnose.Healthy).gone(m).waking().fires("critical").with(func(c *verdictScene) { c.outageAt = start }), "split !relapse"},
		{"before the recovery it stays on the card", g(diagnose.SlowBatch, diagnose.BrokerDown).health(diagnose.Healthy).fires("critical").with(func(c *verdictScene) { c.outageAt = start }), "!split measured"},
		{"another fault of brokers clears the cause", b(diagnose.CacheThrash, diagnose.DiskFull).health(diagnose.Healthy).fires("warning"), "split !new measured state=well !over"},
		{"after the end it leaves the card over", b(diagnose.CacheThrash, diagnose.DiskFull).health(diagnose.Healthy).gone(m).waking(), "over !waking"},
		{"the same fault isn't cleared", b(diagnose.DiskFull, diagnose.DiskFull).health(diagnose.Healthy), "state=unwell new"},
		{"an unexplained fault isn't cleared", b(diagnose.DiskFull, diagnose.Undecided).health(diagnose.Healthy), "state=unwell"},
		{"Kafka out of reach is no recovery", b(diagnose.CacheThrash, diagnose.KafkaUnreachable).health(diagnose.Healthy), "state=unknown"},
		{"a blind spot is no recovery", b(diagnose.DiskFull, diagnose.Quiet).healthy().blindTo(diagnose.DiskFull), "state=unknown"},
		{"a blind spot on no cause hides nothing", b(diagnose.Undecided, diagnose.Quiet).healthy().blindTo(diagnose.Undecided), "state=well"},
		{"a group goes by its own health", g(diagnose.SlowBatch, diagnose.Quiet).healthy().blindTo(diagnose.SlowBatch), "state=well"},
		{"a finding that names the cause isn't blind", b(diagnose.DiskFull, diagnose.DiskFull).healthy().blindTo(diagnose.DiskFull), "state=well"},
	})
}

func TestWhichFindingDeservesItsOwnCard(t *testing.T) {
	own := func() *verdictScene { return groupVerdict(diagnose.SlowBatch, diagnose.OpenTransaction).gone(m) }
	other := func(class diagnose.Class) *verdictScene {
		return groupVerdict(diagnose.SlowBatch, class).about("group b")
	}
	checkVerdictRows(t, func(c *verdictScene) any { return c.state.deservesOwnCard(c.d, c.x) }, []verdictRow{
		{"the lead is unwell", own(), true},
		{"the lead is well", own().well(), false},
		{"a known eviction", own().well().evicted(h).with(func(c *verdictScene) { c.lead().Evicted = at(-h) }), false},
		{"an alert wants an answer", own().well().waking().fires("critical"), true},
		{"a late alert doesn't", own().well().waking().firesOwn(), false},
		{"a fault of brokers", brokerVerdict(diagnose.CacheThrash, diagnose.DiskFull).well(), true},
		{"the restart that fixes the cache", brokerVerdict(diagnose.CacheThrash, diagnose.RestartBurst), false},
		{"a broker's finding goes by the lead's health", own().about("broker 1"), true},
		{"another group's eviction", other(diagnose.PollInterval).lost(m).urgency(diagnose.NothingToDo).well(), true},
		{"one from before the card", other(diagnose.PollInterval).lost(3 * h).urgency(diagnose.NothingToDo), false},
		{"one from before the recovery", other(diagnose.PollInterval).lost(h).urgency(diagnose.NothingToDo).gone(m), false},
		{"a dead process moves no counter", other(diagnose.ProcessGone).lost(m).urgency(diagnose.NothingToDo), false},
	})
}

func TestCardAdoptsTheGroupOfItsVerdict(t *testing.T) {
	b := func(was diagnose.Class) *verdictScene {
		return brokerVerdict(was, diagnose.CrashLoop).about("group b").kind(KindLag)
	}
	checkVerdictMoves(t, func(c *verdictScene) { c.adoptGroup(*c.f()) }, []verdictRow{
		{"a lag alert", b("").undiagnosed(), "lead=b subjects=2 standings=0"},
		{"a membership alert", b("").undiagnosed().kind(KindMembership), "lead=b"},
		{"a broker alert", b("").undiagnosed().kind(KindBroker), "lead= standings=1"},
		{"no cause yet", b(diagnose.Undecided).neverAiled(), "lead=b"},
		{"a cause stays", b(diagnose.DiskFull).neverAiled(), "lead="},
		{"measured trouble stays", b(diagnose.Undecided), "lead="},
		{"a group leads already", groupVerdict("", diagnose.CrashLoop).undiagnosed().about("group b").kind(KindLag), "lead=a"},
		{"a finding on a broker", b("").undiagnosed().about("broker 1"), "lead="},
		{"unknown urgency", b("").undiagnosed().urgency(diagnose.UrgencyUnknown), "lead="},
		{"can wait", b("").undiagnosed().urgency(diagnose.CanWait), "lead=b"},
		{"the group is listed once", b("").undiagnosed().with(func(c *verdictScene) { c.state.Subjects = []Subject{{SubjectGroup, "b"}} }), "lead=b subjects=1"},
	})
}

func TestOpenCardKeepsOrReplacesItsCause(t *testing.T) {
	g := groupVerdict
	urgent := func(c *verdictScene) { c.x.Urgency = diagnose.ActNow }
	checkVerdictMoves(t, func(c *verdictScene) { c.judgeOpen(c.d, c.x) }, []verdictRow{
		{"a harmless cause has gone", g(diagnose.RollingDeploy, diagnose.Quiet).neverAiled().well(), "gone edit !new"},
		{"although its alert fires", g(diagnose.RollingDeploy, diagnose.UnexplainedAlert).neverAiled().well(), "gone !new"},
		{"there was no cause to go", g(diagnose.Undecided, diagnose.Quiet).neverAiled().well(), "!gone new shown"},
		{"another harmless cause", g(diagnose.RollingDeploy, diagnose.RemovedByAdmin).neverAiled().well(), "!gone new shown"},
		{"one healthy check ends no trouble", g(diagnose.CrashLoop, diagnose.Quiet).well(), "!gone !new !shown"},
		{"a better explanation", g(diagnose.SlowBatch, diagnose.PollInterval).with(urgent), "new shown urgency=act-now"},
		{"an effect only gives its urgency", g(diagnose.PollInterval, diagnose.GroupWithoutMembers).with(urgent), "!new !shown urgency=act-now !present"},
		{"an effect that needs its own steps", g(diagnose.CrashLoop, diagnose.BrokerDown), "!new present"},
		{"a gap in the evidence", g(diagnose.SessionTimeout, diagnose.PollInterval).standingState(diagnose.HealthUnknown), "!new !shown"},
		{"the evicted member is back", g(diagnose.PollInterval, diagnose.PollInterval).well().with(func(c *verdictScene) { c.x.Urgency = diagnose.CanWait }), "new shown urgency=can-wait"},
		{"after an outage that is only its cause", g(diagnose.PollInterval, diagnose.PollInterval).well().hadStopped(), "new !shown"},
	})
	c := g("", diagnose.CrashLoop).with(urgent)
	if c.showFirstVerdict(c.d, c.x); c.state.cause().Urgency != diagnose.ActNow || c.f().Urgency != diagnose.Today {
		t.Errorf("the card is %s and the diagnosis %s, want only the card to take the measured urgency", c.state.cause().Urgency, c.f().Urgency)
	}
}

func TestRelapseOrLateAlertAfterTheEnd(t *testing.T) {
	recovered := func(c *verdictScene) { c.lead().State = diagnose.Healthy }
	c := groupVerdict(diagnose.PollInterval, diagnose.Quiet).gone(h).well().fires("warning").firesOwn()
	if c.judgeAfterEnd(c.d, c.x); c.state.Alerts[0].Firing || !c.state.Alerts[1].Firing {
		t.Errorf("alerts %+v, want only the bot's own to stay on the card", c.state.Alerts)
	}
	same := func() *verdictScene {
		return groupVerdict(diagnose.PollInterval, diagnose.PollInterval).gone(5 * m).with(recovered)
	}
	quiet := func() *verdictScene {
		return groupVerdict(diagnose.PollInterval, diagnose.Quiet).gone(5 * m).well().with(recovered)
	}
	harmless := func(now diagnose.Class) *verdictScene {
		return groupVerdict(diagnose.RollingDeploy, now).gone(5 * m).neverAiled().well()
	}
	checkVerdictMoves(t, func(c *verdictScene) { c.judgeAfterEnd(c.d, c.x) }, []verdictRow{
		{"it is back", same(), "relapse new back second !broadcast"},
		{"in the channel if so set", same().with(func(c *verdictScene) { c.policy.BroadcastRefired = true }), "back broadcast"},
		{"no reply for nothing to do", same().urgency(diagnose.NothingToDo), "relapse !reply"},
		{"no reply while it flaps", same().flapping(), "relapse !reply"},
		{"a loss from before the recovery", same().well().evicted(5*m + 30*s), "!relapse over measured !edit"},
		{"a loss at the recovery", same().well().evicted(5*m + 29*s), "relapse"},
		{"a loss that was known", same().well().evicted(m).with(func(c *verdictScene) { c.lead().Evicted = at(-m) }), "!relapse"},
		{"an old loss is new to a harmless card", harmless(diagnose.Quiet).evicted(h).over(), "open !relapse new shown"},
		{"unmeasured and more urgent", same().standingState("").urgency(diagnose.ActNow), "relapse"},
		{"unmeasured and as urgent", same().standingState(""), "!relapse"},
		{"more urgent on another subject", same().standingState("").urgency(diagnose.ActNow).about("broker 1"), "!relapse"},
		{"more urgent and measured well", same().well().urgency(diagnose.ActNow), "!relapse"},
		{"an alert brings trouble to a harmless card", harmless(diagnose.CrashLoop).standingState(diagnose.Unhealthy).waking(), "relapse"},
		{"an alert that health can't answer", quiet().standingState(diagnose.HealthUnknown).waking().fires("critical"), "relapse"},
		{"an alert on a harmless card", harmless(diagnose.Quiet).waking().fires("critical"), "relapse"},
		{"an alert on a healthy group moves", quiet().waking().fires("critical"), "!relapse split over edit !waking"},
		{"a late alert stays", quiet().waking().fires("warning"), "!relapse !split !edit !waking"},
		{"the alert has ended again", harmless(diagnose.Quiet).waking(), "!relapse over !waking"},
		{"also on brokers", brokerVerdict(diagnose.RestartBurst, diagnose.Quiet).gone(h).neverAiled().well().waking(), "!relapse over"},
		{"which edits nothing", quiet().waking(), "!edit"},
		{"an alert fires on for under 15 minutes", quiet().gone(15*m - s).fires("warning"), "!split !edit"},
		{"for 15 minutes", quiet().gone(15 * m).fires("warning"), "split"},
		{"a flapping card keeps it", quiet().gone(15 * m).fires("warning").flapping(), "!split !over"},
		{"an alert outlives a harmless cause", harmless(diagnose.Quiet).gone(15 * m).fires("warning"), "open !relapse new shown measured"},
		{"the bot's own doesn't", harmless(diagnose.Quiet).gone(15 * m).firesOwn(), "!open over !new measured"},
		{"another finding while the alert fires", harmless(diagnose.RemovedByAdmin), "open new"},
		{"another finding once it is over", harmless(diagnose.RemovedByAdmin).over(), "!open over !new"},
		{"the same finding is refreshed", harmless(diagnose.RollingDeploy).over(), "!open !over new shown measured"},
	})
}

func TestWhichAlertsAreOnlyLate(t *testing.T) {
	g, b := groupVerdict, brokerVerdict
	late := func(now diagnose.Class) *verdictScene {
		return g(diagnose.PollInterval, now).gone(m).waking().fires("warning")
	}
	checkVerdictRows(t, func(c *verdictScene) any { return c.state.isEcho(*c.f(), start) }, []verdictRow{
		{"the restart for a full cache", b(diagnose.CacheThrash, diagnose.RestartBurst), true},
		{"just after the recovery", b(diagnose.CacheThrash, diagnose.RestartBurst).gone(15*m - s), true},
		{"15 minutes after it", b(diagnose.CacheThrash, diagnose.RestartBurst).gone(15 * m), false},
		{"no restart", b(diagnose.CacheThrash, diagnose.DiskFull), false},
		{"the next broker's restart", b(diagnose.RestartBurst, diagnose.RestartBurst).restarted(1), true},
		{"no broker is back yet", b(diagnose.RestartBurst, diagnose.RestartBurst), false},
		{"a restart on another card", b(diagnose.DiskFull, diagnose.RestartBurst).restarted(1), false},
		{"an alert on the trouble that ended", late(diagnose.Quiet), true},
		{"long after", late(diagnose.Quiet).gone(15 * m), false},
		{"nothing had been wrong", late(diagnose.Quiet).neverAiled(), false},
		{"another trouble", late(diagnose.OpenTransaction), false},
		{"the same trouble", late(diagnose.SessionTimeout), true},
		{"another, harmless finding", late(diagnose.RollingDeploy).urgency(diagnose.NothingToDo), true},
		{"an unknown group", late(diagnose.Quiet).about("group b"), false},
		{"a critical alert", late(diagnose.Quiet).fires("critical"), false},
		{"an alert that the cause can't explain", late(diagnose.Quiet).with(func(c *verdictScene) { c.state.Alerts[0].Kind = KindOther }), false},
		{"the bot's own critical alert too", late(diagnose.Quiet).firesOwn(), true},
		{"only its own, on a group", g(diagnose.PollInterval, diagnose.Quiet).gone(h).waking().firesOwn(), true},
		{"only its own, on brokers", b(diagnose.DiskFull, diagnose.Quiet).gone(h).waking().firesOwn(), false},
	})
}

func TestWhichRevisionGetsAReply(t *testing.T) {
	g, b := groupVerdict, brokerVerdict
	worse := func() *verdictScene { return g(diagnose.PollInterval, diagnose.PollInterval).urgency(diagnose.ActNow) }
	better := func() *verdictScene { return g(diagnose.SlowBatch, diagnose.PollInterval) }
	called, loop := func(c *verdictScene) { c.state.Called = at(-m) }, func(c *verdictScene) { c.lead().Period = m }
	named := func(c *verdictScene) { c.was().Alternatives = []diagnose.Alternative{{Class: c.f().Class}} }
	shown := func(class diagnose.Class, ago time.Duration) *verdictScene {
		return better().with(func(c *verdictScene) { c.state.History = []Verdict{{Class: class, At: at(-ago)}} })
	}
	checkVerdictMoves(t, func(c *verdictScene) { c.reviseVerdict(verdict{diagnosis: c.d}) }, []verdictRow{
		{"nothing has changed", g(diagnose.SlowBatch, diagnose.SlowBatch), "new !reply !logged !edit !earlier"},
		{"another confidence", g(diagnose.SlowBatch, diagnose.SlowBatch).likely(), "!reply logged edit"},
		{"another subject", b(diagnose.DiskFull, diagnose.DiskFull).about("broker 2"), "logged edit"},
		{"more urgent", worse(), "worse broadcast compares logged !earlier"},
		{"once it is over", worse().over(), "!reply new"},
		{"another group leads", worse().wasAbout("group b"), "!reply"},
		{"while it flaps", worse().flapping(), "!reply"},
		{"a loop that had its mention", worse().with(loop).with(called), "!reply"},
		{"a loop that had none", worse().with(loop), "worse"},
		{"a mention without a loop", worse().with(called), "worse"},
		{"a loop with another cause", better().with(loop).with(called), "changed"},
		{"a better explanation", better(), "changed compares !broadcast earlier logged"},
		{"no cause", b(diagnose.DiskFull, diagnose.Undecided).urgency(diagnose.CanWait), "!reply"},
		{"a harmless one", better().urgency(diagnose.NothingToDo), "!reply"},
		{"one that was shown", shown(diagnose.PollInterval, 2*h), "!reply"},
		{"in an earlier occurrence", shown(diagnose.PollInterval, 2*h+s), "changed"},
		{"another was shown", shown(diagnose.SlowBatch, h), "changed"},
		{"a symptom with other steps", g(diagnose.StuckPartition, diagnose.SlowBatch), "changed"},
		{"only a symptom", g(diagnose.Undecided, diagnose.SlowBatch), "!reply"},
		{"a more urgent symptom", g(diagnose.Undecided, diagnose.SlowBatch).wasUrgency(diagnose.UrgencyUnknown), "changed"},
		{"the next broker's turn", b(diagnose.RestartBurst, diagnose.BrokerDown).urgency(diagnose.CanWait), "!reply"},
		{"a restart turns into a fault", b(diagnose.RestartBurst, diagnose.DiskFull), "changed"},
		{"a fault turns out a restart", b(diagnose.DiskFull, diagnose.RestartBurst), "changed"},
		{"an alternative that was named", better().with(named), "!reply"},
		{"by a card without a cause", g(diagnose.Undecided, diagnose.PollInterval).with(named), "changed"},
		{"of brokers", b(diagnose.DiskFull, diagnose.BrokerDown).with(named), "changed"},
		{"another subject's cause replaces none", b(diagnose.DiskFull, diagnose.BrokerDown).about("broker 2"), "!earlier"},
		{"but it replaces no cause", b(diagnose.Undecided, diagnose.BrokerDown).about("broker 2"), "earlier"},
		{"and no cause replaces it", b(diagnose.DiskFull, diagnose.Undecided).about("broker 2"), "earlier"},
	})
}

func TestFullHistoryKeepsTheFirstVerdict(t *testing.T) {
	for had, second := range map[int]string{maxHistory - 1: "1", maxHistory: "2"} {
		c := groupVerdict(diagnose.SlowBatch, diagnose.PollInterval)
		for i := range had {
			c.state.History = append(c.state.History, Verdict{Headline: fmt.Sprint(i)})
		}
		c.showVerdict(verdict{diagnosis: c.d})
		if got := c.state.History; len(got) != maxHistory || got[0].Headline != "0" || got[1].Headline != second || c.state.lastVerdict().Headline != "new" {
			t.Errorf("after %d verdicts: %d, beginning with %v", had, len(got), got[:2])
		}
	}
}

func TestWhichVerdictIsMoreUrgent(t *testing.T) {
	b := func(was, now diagnose.Urgency) *verdictScene {
		return brokerVerdict(diagnose.DiskFull, diagnose.DiskFull).wasUrgency(was).urgency(now)
	}
	checkVerdictRows(t, func(c *verdictScene) any { return isMoreUrgent(*c.was(), *c.f()) }, []verdictRow{
		{"higher", b(diagnose.CanWait, diagnose.Today), true},
		{"the same", b(diagnose.Today, diagnose.Today), false},
		{"today after unknown", b(diagnose.UrgencyUnknown, diagnose.Today), false},
		{"act now after unknown", b(diagnose.UrgencyUnknown, diagnose.ActNow), true},
		{"unknown after nothing", b(diagnose.NothingToDo, diagnose.UrgencyUnknown), false},
		{"a restart", brokerVerdict(diagnose.Quiet, diagnose.BrokerDown).wasUrgency(diagnose.NothingToDo).urgency(diagnose.CanWait), false},
		{"stored without: a worse class", brokerVerdict(diagnose.CacheThrash, diagnose.DiskFull).urgency(""), true},
		{"stored without: the same class", b("", diagnose.ActNow), false},
		{"stored without: after undecided", brokerVerdict(diagnose.Undecided, diagnose.DiskFull).wasUrgency(""), false},
		{"stored without: no cause", brokerVerdict(diagnose.Quiet, diagnose.Undecided).wasUrgency("").urgency(diagnose.UrgencyUnknown), false},
	})
}
