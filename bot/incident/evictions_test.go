package incident

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// Two kafka-go consumers miss each other's rebalances every 35 s, and the group has no lag.
func TestRepeatedEvictionsAreTroubleWithoutLag(t *testing.T) {
	evidence := evidencetest.ReadPacked(t, "../../diagnose/rules/testdata/late-rejoin.json.gz")
	limits := diagnose.DefaultLimits()

	group := Subject{SubjectGroup, evidence.Target.Group}
	standing := Assess(rules.Classify(evidence, limits), group, ReadTraits(evidence, limits))

	if evidence.At.Sub(standing.Evicted) > m || standing.Urgency != diagnose.Today {
		t.Errorf("%s, last evicted at %s: %s", standing.Urgency, standing.Evicted, standing.Headline)
	}
}

func TestACardStaysOpenWhileAnEvictedConsumerHangs(t *testing.T) {
	staysAway := func(d *diagnose.Diagnosis) {
		away := diagnose.Fact{Name: "away_seconds", Number: 60}
		d.Findings[0].Facts = append(d.Findings[0].Facts, away, diagnose.FactCount("baseline_members", 2))
	}

	w := newWorld(t, KindLag)
	w.traits = Traits{Measured: true, Members: 1}
	w.set("a", diagnose.PollInterval, "", staysAway)
	w.step(delivery(w.notice("a")))
	w.pass(10 * m)

	w.set("a", diagnose.Quiet, "") // the eviction has left the window
	w.pass(30 * m)
	w.want(diagnose.PollInterval, true)

	w.traits.Members = 2
	w.pass(10 * m)
	w.want(diagnose.PollInterval, false)
}

func TestOldOffsetsDontKeepAGroupStopped(t *testing.T) {
	evidence := evidencetest.Clone(evidencetest.CaseNamed(t, "unowned-partition/shared-id-scaled"))
	limits := diagnose.DefaultLimits()
	assess := func() Standing {
		group := Subject{SubjectGroup, evidence.Target.Group}
		return Assess(rules.Classify(evidence, limits), group, ReadTraits(evidence, limits))
	}

	stopped := assess().continueCourse(Standing{}, evidence.At)
	if !stopped.HasStopped() {
		t.Fatalf("it hasn't stopped: %s", stopped.Headline)
	}

	topics := evidence.Groups[0].Progress.Topics
	unread := slices.IndexFunc(topics, func(topic diagnose.TopicProgress) bool { return topic.Topic == stopped.Sign.Partition.Topic })
	topics[unread].MovedTo = "its-own"

	cured := assess().continueCourse(stopped, evidence.At.Add(m))
	if cured.State != diagnose.Healthy || !cured.isBetterSince(evidence.At) {
		t.Errorf("it is %s, with the halt %+v", cured.State, cured.Course.Halt)
	}
}
