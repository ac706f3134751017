package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func diagnoseRecording(t *testing.T, name string) diagnose.Diagnosis {
	t.Helper()
	return rules.Classify(readEvidenceFile(t, "../diagnose/rules/testdata/"+name+".json.gz"), diagnose.DefaultLimits())
}

func collectIDs(steps []richtext.Step) (ids []string) {
	for _, step := range steps {
		ids = append(ids, step.ID)
	}
	return ids
}

// Both pods were replaced, and crashed from then on. Only their client ids show it, as all run on one host.
func TestABadReleaseIsRolledBackFirst(t *testing.T) {
	steps := defaultSet(t).Steps(diagnoseRecording(t, "bad-release"))

	first := steps[0]
	if first.Title != "If this was a release, roll it back" || !strings.Contains(first.Text, "inventory-z49dn") {
		t.Errorf("the first step is: %s. %s", first.Title, first.Text)
	}
	if ids := collectIDs(steps); slices.Contains(ids, "go-back-a-version") {
		t.Errorf("the rollback comes twice: %v", ids)
	}
}

// The new consumers came at 11:34, and slowed down at 11:38.
func TestARollbackDatesTheReleaseAndNotTheTrouble(t *testing.T) {
	first := defaultSet(t).Steps(diagnoseRecording(t, "slow-minutes-after-deploy"))[0]

	if want := "The trouble began after the new consumers came at about 2027-01-02T11:34:50Z."; !strings.Contains(first.Text, want) {
		t.Errorf("got %q, want %q", first.Text, want)
	}
}

// A new pod came as these began, and an older one is evicted just as often.
func TestOneNewPodAmongOthersThatFailIsNoRelease(t *testing.T) {
	for _, name := range []string{"slow-restore", "late-rejoin"} {
		ids := collectIDs(defaultSet(t).Steps(diagnoseRecording(t, name)))
		if slices.Contains(ids, wording.ReleaseStepID) || ids[0] == "go-back-a-version" {
			t.Errorf("%s: %v", name, ids)
		}
	}
}

func TestATriggersOwnStepComesBeforeARollback(t *testing.T) {
	set := defaultSet(t)
	eviction := diagnoseRecording(t, "poll-limit-after-slow-batches")
	deploy := diagnose.Change{
		Aspect: diagnose.AspectGroups, Kind: diagnose.ChangeMembers, Before: "1", After: "1", Left: 1, Joined: 1,
		Names: []string{"10.0.0.7"},
	}

	ids := collectIDs(set.Steps(afterChanges(eviction, deploy)))
	if own := set.Steps(eviction)[0].ID; ids[0] != own || ids[1] != wording.ReleaseStepID {
		t.Errorf("steps: %v, want %s and then the rollback", ids, own)
	}
}

// The group's second consumer came six seconds after its first, and later lost its session.
func TestAYoungGroupHasNoReleaseToRollBack(t *testing.T) {
	ids := collectIDs(defaultSet(t).Steps(diagnoseRecording(t, "young-group")))
	if len(ids) == 0 || slices.Contains(ids, wording.ReleaseStepID) {
		t.Errorf("steps: %v", ids)
	}
}

func TestARollbackLeadsOnlyIfItsReleaseShortenedTheExpiredTimer(t *testing.T) {
	eviction := diagnoseRecording(t, "poll-limit-after-slow-batches")

	for key, leads := range map[string]bool{diagnose.SettingPollInterval: true, diagnose.SettingSessionTimeout: false} {
		lowered := diagnose.Change{Aspect: diagnose.AspectTimeouts, Kind: diagnose.ChangeSetting, Key: key, Before: "300000", After: "10000"}

		ids := collectIDs(defaultSet(t).Steps(afterChanges(eviction, lowered)))
		if !slices.Contains(ids, wording.ReleaseStepID) || leads != (ids[0] == wording.ReleaseStepID) {
			t.Errorf("%s: %v", key, ids)
		}
	}
}

func TestARollbackNeverAnswersAQuestion(t *testing.T) {
	t.Parallel()

	set := defaultSet(t)
	release := diagnose.Change{Aspect: diagnose.AspectGroups, Kind: diagnose.ChangeAssignor, Before: "range", After: "sticky"}
	checked := 0

	for name, diagnosis := range corpus(t) {
		diagnosis = afterChanges(diagnosis, release)
		steps := set.Steps(diagnosis)

		rollback := slices.Index(collectIDs(steps), wording.ReleaseStepID)
		for _, asking := range steps[:max(0, rollback)] {
			if asking.Question == nil {
				continue
			}

			checked++
			afterYes := answerStep(t, set, diagnosis, asking.ID, diagnose.Yes).Step
			afterNo := answerStep(t, set, diagnosis, asking.ID, diagnose.No).Step

			if afterYes.ID == wording.ReleaseStepID && afterNo.ID == wording.ReleaseStepID {
				t.Errorf("%s: both answers to %s lead to the rollback", name, asking.ID)
			}
		}
	}

	if checked == 0 {
		t.Error("no question came before a rollback")
	}
}
