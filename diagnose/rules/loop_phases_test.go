package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// Two consumers were evicted at the rebalance timeout. They are back, and now the new pod's revoke callback blocks.
func TestTheNextBlockedRebalanceBelongsToItsLoop(t *testing.T) {
	d := classifyRecording(t, "revoke-again", asRecorded)
	lead := d.Primary()

	if lead.Class != diagnose.RebalanceTimeout || lead.Urgency != diagnose.ActNow {
		t.Errorf("%s (%s)", lead.Class, lead.Urgency)
	}
	if !strings.Contains(lead.Summary, "for consumer rdkafka on 127.0.7.35") {
		t.Error(lead.Summary)
	}
	if slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == diagnose.SlowBatch }) {
		t.Error("the stall has a finding of its own")
	}
	if suspect, found := changelog.FindSuspect(d); found {
		t.Errorf("the older pods failed too, and it suspects %+v", suspect)
	}
}

// One consumer exceeds its poll limit on the only record of each of three partitions. The bot may not read the topic.
func TestALoopGetsOneAnswerWithAndWithoutAMember(t *testing.T) {
	for _, name := range []string{"lag-of-three", "loop-between-members"} {
		lead := classifyRecording(t, name, asRecorded).Primary()

		if lead.Class != diagnose.PollInterval || lead.Urgency != diagnose.Today || lead.Confidence != diagnose.Confirmed {
			t.Errorf("%s: %s, %s, %s; missing: %q", name, lead.Class, lead.Urgency, lead.Confidence, lead.Missing)
		}
		if !strings.Contains(lead.Summary, "Lag is 3.") {
			t.Errorf("%s: %s", name, lead.Summary)
		}
	}
}

// repeatLastRebalance lets the deployed group rebalance so often, ten seconds apart, after its last record.
func repeatLastRebalance(times int, change func(*diagnose.GroupRecord)) func(*diagnose.Evidence) {
	return func(e *diagnose.Evidence) {
		history := &e.Groups[0].History
		for i := range history.Records {
			history.Records[i].At = history.Records[i].At.Add(-2 * time.Minute)
			history.Records[i].StateAt = history.Records[i].At
		}

		for i := range times {
			record := history.Records[len(history.Records)-1]
			record.Generation++
			record.At = e.At.Add(time.Duration(i-times) * 10 * time.Second)
			record.StateAt = record.At
			record.Members = slices.Clone(record.Members)

			change(&record)
			history.Records = append(history.Records, record)
		}
	}
}

func TestRepeatedRebalancesAreAStormEvenAfterADeploy(t *testing.T) {
	keepAll := func(*diagnose.GroupRecord) {}
	movePartitions := func(r *diagnose.GroupRecord) {
		r.Members[0].Partitions, r.Members[1].Partitions = r.Members[1].Partitions, r.Members[0].Partitions
	}
	replaceMember := func(r *diagnose.GroupRecord) { r.Members[0].ID = fmt.Sprint("member-", r.Generation) }

	for name, c := range map[string]struct {
		change  func(*diagnose.Evidence)
		repeats bool
	}{
		"eight that change nothing": {repeatLastRebalance(8, keepAll), true},
		"a few follow-ups":          {repeatLastRebalance(4, keepAll), false},
		"partitions move":           {repeatLastRebalance(8, movePartitions), false},
		"members are replaced":      {repeatLastRebalance(8, replaceMember), false},
	} {
		d := classifyRecording(t, "deploy-with-surge", c.change)
		churn, _ := d.Health[0].Sign(diagnose.SignChurn)
		if churn.SameMembers != c.repeats {
			t.Errorf("%s: the sign is %+v", name, churn)
		}

		lead := d.Primary()
		changed, _ := lead.Fact("changed")
		isOpenStorm := lead.Class == diagnose.RebalanceStorm && lead.Urgency == diagnose.Today && changed.Text == "unknown"
		if c.repeats && !isOpenStorm {
			t.Errorf("%s: %s (%s): %s", name, lead.Class, lead.Urgency, lead.Headline)
		}
	}
}

// In both recordings, two consumers block in their revoke callback for 299 s, and commit their old offsets as they close.
func TestConsumersThatCloseAfterABlockedRebalanceMissedItsTimeout(t *testing.T) {
	for _, name := range []string{"revoke-then-commit", "revoke-then-close"} {
		lead := classifyRecording(t, name, asRecorded).Primary()
		if lead.Class != diagnose.RebalanceTimeout || !strings.Contains(lead.Headline, "lost 2 consumers: they probably didn't rejoin") {
			t.Errorf("%s: got %s: %s", name, lead.Class, lead.Headline)
		}
	}
}
