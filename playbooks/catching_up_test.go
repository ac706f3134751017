package playbooks

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// After poll timeouts, two Java consumers were restarted with max.poll.records=10. Six minutes later, each still works
// off one partition while its other one waits. The bot may only describe.
func viewCatchUp(t *testing.T, change func(*diagnose.Group)) wording.View {
	t.Helper()

	evidence := readEvidenceFile(t, "../diagnose/rules/testdata/catching-up.json.gz")
	change(&evidence.Groups[0])

	diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())
	step, _ := defaultSet(t).Next(diagnosis, nil)

	return wording.View{Diagnosis: &diagnosis, Step: step, Phase: wording.PhaseFiring}
}

func askForLag(view wording.View) string {
	return show(Replies(view, wording.Background{}, []question.Question{{Kind: question.Lag}}))
}

func TestPartitionsThatWaitInACatchUpAreNoOutage(t *testing.T) {
	view := viewCatchUp(t, func(*diagnose.Group) {})
	card := show(wording.Card(view))
	answer := askForLag(view)

	if !strings.Contains(card, "🟠") {
		t.Errorf("the card isn't orange:\n%s", card)
	}

	for _, message := range []string{card, answer} {
		if !strings.Contains(message, "The group is catching up: sosogami-0 and 1 more aren't read yet") {
			t.Errorf("the catch-up or its partition is missing:\n%s", message)
		}

		for _, untrue := range []string{"commits nothing", "stopped committing", "No commit since", "hasn't committed", "growing"} {
			if strings.Contains(message, untrue) {
				t.Errorf("%q stands in:\n%s", untrue, message)
			}
		}
	}
}

func TestAWaitingPartitionIsAnOutageUnlessTheGroupCatchesUp(t *testing.T) {
	for name, change := range map[string]func(*diagnose.Group){
		"the lag rises": func(group *diagnose.Group) {
			for i := range group.Lag {
				group.Lag[i].Total += int64(200 * i)
				group.Lag[i].EndTotal += int64(200 * i)
			}
		},
		"the other partitions rest too": func(group *diagnose.Group) {
			for i := range group.Progress.Partitions {
				group.Progress.Partitions[i].Still = group.Progress.Partitions[0].Still
			}
		},
		"the owners have had over 15 minutes": keepPresentOwners,
	} {
		t.Run(name, func(t *testing.T) {
			card := show(wording.Card(viewCatchUp(t, change)))

			if !strings.Contains(card, "🔴") || strings.Contains(card, "catching up") {
				t.Errorf("want an outage:\n%s", card)
			}
		})
	}
}

// keepPresentOwners has the group's present members own their partitions for an hour.
func keepPresentOwners(group *diagnose.Group) {
	group.Snapshots = slices.Clone(group.Snapshots[len(group.Snapshots)-1:])
	group.Snapshots[0].At = group.Snapshots[0].At.Add(-time.Hour)
}

func TestAFallingLagIsNotCalledGrowingBesideAStall(t *testing.T) {
	view := viewCatchUp(t, keepPresentOwners)

	for _, message := range []string{show(wording.Card(view)), askForLag(view)} {
		if !strings.Contains(message, "1,443") || strings.Contains(message, "growing") {
			t.Errorf("want the group's lag, which doesn't grow:\n%s", message)
		}
	}
}
