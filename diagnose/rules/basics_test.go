package rules

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// Whatever else is in the evidence: where a basic fault is, the answer is not that
// all is well, and the fault is named. A second fault beside it hides nothing.
func TestBasicFaultIsNeverQuiet(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		if text.LogsOnly(&c.Ev) || c.Ev.TargetReading.Status == diagnose.StatusEmpty || !c.Ev.Cluster.Usable() {
			continue // log text knows no brokers; a name that nobody has is answered as such; these faults are seen through Kafka
		}
		for name, fault := range synthetic.BasicFaults() {
			e := c.Ev
			e.Basics = synthetic.HealthyBasics()
			synthetic.Shift(&e.Basics, e.At)
			fault.Put(&e.Basics)
			d := Classify(e, diagnose.DefaultLimits())
			if p := d.Primary().Class; !p.Decides() && !isSign(d.Primary()) && p != diagnose.UnexplainedAlert {
				t.Errorf("%s with %s: %s", c.Name, name, p)
			}
			if !slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == fault.Class }) {
				t.Errorf("%s with %s: no finding names it: %v", c.Name, name, evidencetest.Verdicts(d))
			}
		}
	}
}

// Eleven minutes in which 2 % went say nothing about tonight.
func TestShortDiskTrendIsNoForecast(t *testing.T) {
	e := synthetic.Whole(func(b *diagnose.Basics) {
		b.Disks[2].Usable, b.Disks[2].Before = 210e9, &diagnose.DiskPoint{At: synthetic.Ago(11 * time.Minute), Usable: 215e9}
	})
	if d := Classify(e, diagnose.DefaultLimits()); d.Primary().Class != diagnose.Quiet {
		t.Errorf("%v, want quiet", evidencetest.Verdicts(d))
	}
}

// A disk that will be full hurts no group yet: what was said of the group stays first.
func TestDiskTrendStaysBesideTheGroup(t *testing.T) {
	tried := 0
	for _, c := range evidencetest.Corpus(t) {
		was := Classify(c.Ev, diagnose.DefaultLimits()).Primary()
		if c.Ev.Target.Group == "" || was.Family == diagnose.FamilyBasics || !was.Class.Decides() || was.Class == diagnose.Quiet || was.Aside || !c.Ev.Cluster.Usable() {
			continue
		}
		e := c.Ev
		e.Basics.DisksReading, e.Basics.Disks = diagnose.Reading{Status: diagnose.StatusOK, AsOf: e.At}, nil
		for _, g := range e.Groups {
			e.Basics.Disks = append(e.Basics.Disks, diagnose.Disk{
				Reading: e.Basics.DisksReading, Broker: g.Coordinator, Dir: "/data", Total: 1000, Usable: 200,
				Before: &diagnose.DiskPoint{At: e.At.Add(-time.Hour), Usable: 250},
			})
		}
		d := Classify(e, diagnose.DefaultLimits())
		if d.Primary().Class != was.Class {
			t.Errorf("%s: %s instead of %s", c.Name, d.Primary().Class, was.Class)
		}
		if !slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == diagnose.DiskFull }) {
			t.Errorf("%s: the disk isn't named", c.Name)
		}
		tried++
	}
	if tried == 0 {
		t.Error("no group's finding was tried")
	}
}

// A question that a broker which is away may have swallowed says nothing of the controllers.
func TestSilenceIsNoMissingController(t *testing.T) {
	e := synthetic.Whole(func(b *diagnose.Basics) {
		synthetic.BasicFaults()["broker down"].Put(b)
		synthetic.BasicFaults()["no controller"].Put(b)
	})
	d := Classify(e, diagnose.DefaultLimits())
	if d.Primary().Class != diagnose.BrokerDown || len(d.Findings) != 1 {
		t.Errorf("%v, want the broker alone", evidencetest.Verdicts(d))
	}
	if !slices.ContainsFunc(d.BlindSpots, func(b diagnose.BlindSpot) bool { return slices.Contains(b.LeavesOpen, diagnose.ControllerTrouble) }) {
		t.Errorf("nothing says that it is open who leads: %+v", d.BlindSpots)
	}
}

// Two basic faults at once: both are named, and the more urgent one stands first.
func TestBasicFaultsDoNotHideEachOther(t *testing.T) {
	for one, a := range synthetic.BasicFaults() {
		for two, b := range synthetic.BasicFaults() {
			if a.Class == b.Class || a.Class == diagnose.KafkaUnreachable || b.Class == diagnose.KafkaUnreachable {
				continue // without Kafka the others are not seen
			}
			e := synthetic.Whole(func(all *diagnose.Basics) {
				first := synthetic.HealthyBasics()
				a.Put(&first)
				b.Put(all)
				all.Partitions.Faulty = append(all.Partitions.Faulty, first.Partitions.Faulty...)
				all.Partitions.Leaderless += first.Partitions.Leaderless
				all.Partitions.UnderReplicated += first.Partitions.UnderReplicated
				all.Partitions.BelowMin += first.Partitions.BelowMin
				all.Absent = append(all.Absent, first.Absent...)
				if first.Controllers.Leader < 0 {
					all.Controllers = first.Controllers
				}
				if len(first.Disks) > 2 && len(all.Disks) > 2 && first.Disks[2].Usable < all.Disks[2].Usable {
					all.Disks = first.Disks
				}
			})
			d := Classify(e, diagnose.DefaultLimits())
			for _, c := range []diagnose.Class{a.Class, b.Class} {
				cause := c == diagnose.BrokerDown && slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == diagnose.DiskFull })
				gone := c == diagnose.DiskFull && len(e.Basics.Absent) > 0          // the disk went with its broker
				open := c == diagnose.ControllerTrouble && len(e.Basics.Absent) > 0 // it may have swallowed the question
				if !cause && !gone && !open && !slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == c }) {
					t.Errorf("%s and %s: no finding names %s: %v", one, two, c, evidencetest.Verdicts(d))
				}
			}
			if slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Urgency == diagnose.ActNow }) && d.Primary().Urgency != diagnose.ActNow {
				t.Errorf("%s and %s: %s comes first", one, two, d.Primary().Headline)
			}
		}
	}
}

// Health that was not watched for long enough is provisional, and says until when.
func TestQuietTakesTime(t *testing.T) {
	young := synthetic.Restarted(3, synthetic.Ago(66*time.Second), synthetic.Ago(60*time.Second))
	young.Slots, young.Sessions = 64, synthetic.Always(64)
	d := Classify(synthetic.World(synthetic.Stable(1), synthetic.Stable(2), young).Evidence(), diagnose.DefaultLimits())
	if f := d.Primary(); f.Confidence == diagnose.Confirmed || d.NextCheckSeconds == 0 {
		t.Errorf("66 s after a start: %s, %s, next look in %d s: %s", f.Class, f.Confidence, d.NextCheckSeconds, f.Summary)
	}
}

// The order of the basics among each other, and beside what touches the question.
func TestBasicsStandFirstWhereTheyTouch(t *testing.T) {
	asked := func(g diagnose.Group, put func(b *diagnose.Basics)) diagnose.Evidence {
		e := synthetic.Ask(g)
		put(&e.Basics)
		return e
	}
	steady := synthetic.Orders(synthetic.LagSpec{Totals: synthetic.Ramp(12, 12), Span: 600 * time.Second, Produce: 6000, Took: 6000})
	elsewhere := func(b *diagnose.Basics) {
		synthetic.BrokerAway(b, 5*time.Minute)
		for i := range b.Partitions.Faulty {
			b.Partitions.Faulty[i].Topic = "other"
		}
	}
	for name, c := range map[string]struct {
		ev   diagnose.Evidence
		want []diagnose.Class
	}{
		"a healthy group, and a broker that is down elsewhere": {asked(steady, elsewhere), []diagnose.Class{diagnose.BrokerDown}},
		"an unread group, and a broker that is down elsewhere": {asked(synthetic.Left(500, 9*time.Minute), elsewhere), []diagnose.Class{diagnose.GroupWithoutMembers, diagnose.BrokerDown}},
		"a group whose partitions only lack a copy":            {asked(synthetic.Left(500, 9*time.Minute), func(b *diagnose.Basics) { synthetic.BrokerAway(b, 5*time.Minute) }), []diagnose.Class{diagnose.GroupWithoutMembers, diagnose.BrokerDown}},
		"a group whose partitions have no leader": {asked(synthetic.Left(500, 9*time.Minute), func(b *diagnose.Basics) {
			synthetic.BrokerAway(b, 5*time.Minute)
			synthetic.NoLeader(b)
			b.Partitions.Faulty[len(b.Partitions.Faulty)-1].Topic = "orders"
		}), []diagnose.Class{diagnose.BrokerDown, diagnose.GroupWithoutMembers}},
	} {
		t.Run(name, func(t *testing.T) {
			var got []diagnose.Class
			for _, f := range Classify(c.ev, diagnose.DefaultLimits()).Findings {
				got = append(got, f.Class)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("got %v, want %v", fmt.Sprint(got), c.want)
			}
		})
	}
}

// A broker that is down is no side matter to the groups that it coordinates: nobody
// can join them or commit until another broker leads their part of the offsets topic.
func TestCoordinatorDownTouchesItsGroups(t *testing.T) {
	for coordinator, aside := range map[int32]bool{1: true, 3: false} {
		g := synthetic.Orders(synthetic.LagSpec{Totals: synthetic.Ramp(12, 12), Span: 600 * time.Second, Produce: 6000, Took: 6000})
		g.Coordinator = coordinator
		e := synthetic.Ask(g)
		synthetic.BrokerAway(&e.Basics, 5*time.Minute)
		if p := Classify(e, diagnose.DefaultLimits()).Primary(); p.Class != diagnose.BrokerDown || p.Aside != aside {
			t.Errorf("coordinator %d: %s, aside %v", coordinator, p.Class, p.Aside)
		}
	}
}

func isSign(f diagnose.Finding) bool {
	_, ok := f.Fact("sign")
	return ok
}

// Only a few facts are read of a group that nobody asked about. It gets the patience of any other.
func TestGroupThatHasJustLeftIsNotUrgent(t *testing.T) {
	e := evidencetest.CaseNamed(t, "group-without-members/not-asked")
	for i := range e.Basics.Unread {
		e.Basics.Unread[i].Left = e.At.Add(-45 * time.Second)
	}
	if f := Classify(e, diagnose.DefaultLimits()).Primary(); f.Class != diagnose.GroupWithoutMembers || f.Urgency != diagnose.UrgencyUnknown {
		t.Errorf("%s, %s", f.Class, f.Urgency)
	}
}

// A console consumer of group g2 was closed 25 minutes before its broker restarted.
func TestAClosedConsoleConsumerHidesNoBurst(t *testing.T) {
	for about, broker := range map[string]*int32{"the broker": new(int32(1)), "the cluster": nil} {
		diagnosis := classifyRecording(t, "burst-behind-console-group", func(e *diagnose.Evidence) { e.Target.Broker = broker })

		if lead := diagnosis.Primary(); broker != nil && lead.Class != diagnose.RestartBurst {
			t.Errorf("the answer about %s begins with %q", about, lead.Headline)
		}
		if slices.ContainsFunc(diagnosis.Findings, func(f diagnose.Finding) bool { return f.Subject == "group g2" }) {
			t.Errorf("the answer about %s has the console consumer", about)
		}
	}
}

func TestAConsoleConsumerThatWasReadWholeLeadsNoAnswerAboutItsCoordinator(t *testing.T) {
	e := evidencetest.CaseNamed(t, "coordinator-trouble/near-console-consumer")
	e.Groups = slices.DeleteFunc(slices.Clone(e.Groups), func(g diagnose.Group) bool { return g.ID != "debug-1" })
	e.Target.Broker = &e.Groups[0].Coordinator
	e.Survey = diagnose.Survey{}

	if lead := Classify(e, diagnose.DefaultLimits()).Primary(); lead.Subject == "group debug-1" {
		t.Errorf("%s: %s", lead.Class, lead.Headline)
	}
}
