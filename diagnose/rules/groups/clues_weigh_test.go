package groups

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// What is proven leaves no alternative, and says so where it rules others out.
func TestProvenStandsAlone(t *testing.T) {
	for _, tc := range []struct {
		name string
		tale synthetic.Tale
		want diagnose.Class
	}{
		{"frozen coordinator", synthetic.Frozen(), diagnose.CoordinatorTrouble},
		{"listed through the rebalance", synthetic.Held(synthetic.Bob, synthetic.Alice), diagnose.RebalanceTimeout},
		{"stuck leader", synthetic.LeaderStuck(), diagnose.SickLeader},
		{"removed", synthetic.Removed(), diagnose.RemovedByAdmin},
		{"state lost", synthetic.Wiped(), diagnose.GroupMetadataLost},
	} {
		t.Run(tc.name, func(t *testing.T) {
			l := historyOf(tc.tale.Evidence()).losses[0]
			d := l.decision
			if !d.is(tc.want) || len(d.alternatives) != 0 {
				t.Errorf("%s with alternatives %v, want %s alone", d.class(), d.alternatives, tc.want)
			}
			for _, v := range d.assessments {
				if v.Class != tc.want && (v.fit > unlikely || l.explainAssessment(v) == "") {
					t.Errorf("%s is left (%v): %q", v.Class, v.fit, l.explainAssessment(v))
				}
			}
		})
	}
}

// Two proofs of different families contradict each other: no answer is better
// than one of them.
func TestTwoProofsAreUndecided(t *testing.T) {
	d := decision{assessments: []assessment{{&rebalanceTimeout, proven, ""}, {&coordinatorTrouble, proven, ""}, {&sessionTimeout, fits, ""}}}
	d.excludeUnproven()
	if d.assessments[2].fit != excluded || d.assessments[0].fit != proven || d.assessments[1].fit != proven || !d.assessments[0].rivals(d.assessments[1]) {
		t.Errorf("%+v", d.assessments)
	}
}

func TestABlockedRebalanceOutlastsTheSession(t *testing.T) {
	for _, tc := range []struct {
		session, reb, held float64
		Lower              bool
		least, most        float64
		want               bool
	}{
		{45, 300, 290, true, 295, 305, true},
		{45, 300, 230, true, 235, 245, false},   // less than the rebalance timeout
		{45, 300, 235, false, 239, -1, false},   // less than 0.8 of it, and the beginning not seen
		{45, 300, 235, false, 241, -1, true},    // 0.8 of it
		{6, 12, 10, true, 10.9, 14.9, true},     // as measured, with a look every 2 s
		{6, 12, 7, true, 10.9, 14.9, false},     // its session may have run out just before
		{45, 60, 50, true, 55, 65, true},        // as Kafka Connect has them
		{60, 60, 55, true, 55, 65, false},       // its session may have run out as well
		{45, 0, 290, true, 295, 305, false},     // timeouts not known
		{45, 300, 290, true, 295, 299.8, true},  // the clocks differ a little
		{45, 300, 290, true, 295, 299.2, false}, // sooner than the rebalance timeout
	} {
		l := &loss{
			member: diagnose.RecordMember{SessionTimeoutMS: int32(tc.session * 1000), RebalanceTimeoutMS: int32(tc.reb * 1000)},
			wait:   rebalanceWait{seen: true, begun: tc.Lower, listedFor: synthetic.Lasting(tc.held), least: synthetic.Lasting(tc.least), most: synthetic.Lasting(tc.most)},
		}
		if got := l.blockedRebalance(); got != tc.want {
			t.Errorf("%+v: %v", tc, got)
		}
	}
}

func TestAStaticPollTimeoutIsJudgedByTheWholeRangeOfTheSilence(t *testing.T) {
	l := func(lo, hi float64) *loss {
		lost := historyOf(synthetic.Overslept().Evidence()).losses[0]
		lost.member.InstanceID = "a"
		lost.silence.shortest, lost.silence.longest = synthetic.Lasting(lo), synthetic.Lasting(hi)
		lost.droppedAfter = lost.silence.lastCommit.Add(lost.silence.shortest)
		lost.droppedBy = lost.silence.lastCommit.Add(lost.silence.longest)
		lost.wait.least = lost.droppedBy.Sub(lost.droppedAfter)

		return lost
	}
	for _, tc := range []struct {
		lo, hi float64
		want   bool
	}{
		{340, 347, true}, {325, 330, true},
		{320, 324, false}, // sooner than 300 s and 45 s, less a heartbeat of 15 s
		{366, 370, false}, // later than both, a heartbeat and a commit
		{10, 350, false},  // a slow survivor may explain all of it
	} {
		if got := l(tc.lo, tc.hi).staticExceededPollLimit(); got != tc.want {
			t.Errorf("silent %v to %v s: %v", tc.lo, tc.hi, got)
		}
	}
}

func TestPersistentRejectionsAreToldFromABurst(t *testing.T) {
	at := func(secs ...float64) []facts.Step {
		var out []facts.Step
		for _, s := range secs {
			out = append(out, facts.Step{From: synthetic.Ago(synthetic.Lasting(s + 15)), At: synthetic.Ago(synthetic.Lasting(s)), N: 4})
		}
		return out
	}
	for _, tc := range []struct {
		name  string
		steps []facts.Step
		held  int
		want  bool
	}{
		{"three in 4 min", at(300, 180, 60), 0, true},
		{"two", at(300, 60), 0, false},
		{"two, as a member with three partitions makes them", at(300, 60), 3, false},
		{"two, and nobody holds more than one partition", at(300, 60), 1, true},
		{"three in 90 s", at(150, 100, 60), 0, false},
		{"one burst and two stragglers", append([]facts.Step{{From: synthetic.Ago(synthetic.Lasting(315)), At: synthetic.Ago(synthetic.Lasting(300)), N: 100}}, at(180, 60)...), 0, false},
	} {
		if got := rejectionsPersist(tc.steps, tc.held); got != tc.want {
			t.Errorf("%s: %v", tc.name, got)
		}
	}
}

func TestStormSources(t *testing.T) {
	for _, c := range synthetic.StormCases() {
		if c.Primary != diagnose.RebalanceStorm {
			continue
		}
		e := c.Ev.Sorted()
		s := NewMembership(facts.New(&e, diagnose.DefaultLimits())).histories[0]
		if x := s.countRebalances(); x.count < 3 || x.cite.Path == "" || !x.from.Before(x.to) {
			t.Errorf("%s: %+v", c.Name, x)
		}
	}
	// A restart of the coordinator explains what follows within three minutes.
	x := synthetic.Restless(3)
	x.Started = synthetic.Ago(synthetic.Lasting(485))
	s := historyOf(x.Evidence())
	if !s.afterCoordinatorStart(s.countRebalances()) {
		t.Error("rebalances right after the coordinator's start are taken for a storm")
	}
}

// Trouble of one coordinator accounts for its own groups in that minute only.
func TestWhichFindingsCoordinatorTroubleExplains(t *testing.T) {
	e := synthetic.Frozen().Evidence().Sorted()
	other := e.Groups[0]
	other.ID, other.Coordinator = "elsewhere", 3
	e.Groups = append(e.Groups, other)
	e = e.Sorted()
	f := NewMembership(facts.New(&e, diagnose.DefaultLimits()))
	i := slices.IndexFunc(f.histories, func(s *groupHistory) bool { return s.group.ID == "orders" })
	mine := f.histories[i].lossesDecidedFor(diagnose.CoordinatorTrouble)
	cause := diagnose.NewFinding(diagnose.CoordinatorTrouble, buildCoordinatorOutcome(f, 2, mine), nil)
	loss := func(group string, at time.Time) diagnose.Finding {
		return diagnose.Finding{Class: diagnose.SessionTimeout, Subject: facts.OfGroup(group), At: at}
	}
	for _, tc := range []struct {
		name string
		s    diagnose.Finding
		want bool
	}{
		{"same minute", loss("orders", synthetic.Ago(synthetic.Lasting(120))), true},
		{"five minutes later", loss("orders", synthetic.T0.Add(3*time.Minute)), false},
		{"another coordinator", loss("elsewhere", synthetic.Ago(synthetic.Lasting(133))), false},
		{"rebalances", diagnose.Finding{Class: diagnose.RebalanceStorm, Subject: facts.OfGroup("orders")}, true},
	} {
		if got := coordinatorCovers(f.Facts, cause, tc.s); got != tc.want {
			t.Errorf("%s: %v", tc.name, got)
		}
	}
}
