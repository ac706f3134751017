package cardtest_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// With a source or the consumer's name taken away, or beside a neighbour's deploy, the answer about a lost member may get
// less sure. But its card states no other trigger, doesn't turn green, and doesn't forbid the fix. That it lists the
// truth as an alternative is no excuse. At most 1 % may fail, each with a known reason.
func TestLessEvidenceNeverMisleadsTheCard(t *testing.T) {
	t.Parallel()

	set, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}

	tried, failed := 0, 0

	for _, recorded := range listRealRecordings(t) {
		evidence := recorded.read(t)
		whole := buildAnswer(set, evidence)
		if recorded.truth == noCause && whole.cause() == noCause {
			continue
		}

		for _, change := range weakenings {
			less := evidencetest.Clone(evidence)
			if !change.apply(&less, whole.lead) {
				continue
			}

			name := recorded.name + " " + change.name
			fault := buildAnswer(set, less).findFault(whole, recorded.truth)
			isKnown := isKnownToMislead(name)
			tried++

			switch {
			case fault != "" && !isKnown:
				t.Errorf("%s: %s", name, fault)
			case fault == "" && isKnown:
				t.Errorf("%s no longer misleads, so take it off the list", name)
			}

			if fault != "" {
				failed++
			}
		}
	}

	t.Logf("%d of %d answers mislead", failed, tried)

	if sample.IsWhole() && 100*failed > tried {
		t.Error("that is more than 1 %")
	}
}

// cause is what a card states about a lost member. The timers have the matrix's names.
type cause string

const (
	noCause          cause = ""
	sessionTimeout   cause = "session timeout"
	pollTimeout      cause = "poll interval"
	rebalanceTimeout cause = "rebalance timeout"
	joinTimeout      cause = "join/sync"
	crashLoop        cause = "crash loop"
	coordinatorFault cause = "coordinator"
	noEviction       cause = "no eviction"
)

var causeOfClass = map[diagnose.Class]cause{
	diagnose.SessionTimeout:     sessionTimeout,
	diagnose.ClientUnreachable:  sessionTimeout,
	diagnose.ProcessGone:        sessionTimeout,
	diagnose.ProcessReplaced:    sessionTimeout,
	diagnose.PollInterval:       pollTimeout,
	diagnose.PollIntervalStatic: pollTimeout,
	diagnose.RebalanceTimeout:   rebalanceTimeout,
	diagnose.JoinSyncRace:       joinTimeout,
	diagnose.SickLeader:         joinTimeout,
	diagnose.CrashLoop:          crashLoop,
	diagnose.CoordinatorTrouble: coordinatorFault,
	diagnose.RollingDeploy:      noEviction,
	diagnose.RemovedByAdmin:     noEviction,
}

// allows reports whether a card may state a cause, if this is the true one. Crashes and a failing coordinator let
// sessions run out.
func (c cause) allows(stated cause) bool {
	endsSessions := c == crashLoop || c == coordinatorFault

	return stated == c || (endsSessions && stated == sessionTimeout)
}

// timeoutOfClass is the setting that cures a class when it is raised.
var timeoutOfClass = map[diagnose.Class]string{
	diagnose.SessionTimeout:     diagnose.SettingSessionTimeout,
	diagnose.PollInterval:       diagnose.SettingPollInterval,
	diagnose.PollIntervalStatic: diagnose.SettingPollInterval,
}

// cardAnswer is the leading finding, with its steps.
type cardAnswer struct {
	lead  diagnose.Finding
	steps []richtext.Step
	// forbidden is what the card's Don't is about.
	forbidden []diagnose.Remedy
}

func buildAnswer(set *playbooks.Set, evidence diagnose.Evidence) cardAnswer {
	diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())
	view := set.Fill(wording.View{Diagnosis: &diagnosis}, nil)
	answer := cardAnswer{lead: diagnosis.Primary(), steps: view.Steps}

	if view.Step != nil && len(view.Step.View.Avoid) > 0 && !richtext.TraitsOf(view.Step).Outcomes.LiftWarning {
		answer.forbidden = richtext.TraitsOf(view.Step).WarnsOf
	}

	return answer
}

func (a cardAnswer) cause() cause { return causeOfClass[a.lead.Class] }

func (a cardAnswer) isGreen() bool { return wording.Urgency(a.lead) == diagnose.NothingToDo }

func (a cardAnswer) forbids(fix diagnose.Remedy) bool {
	return slices.ContainsFunc(a.forbidden, func(warned diagnose.Remedy) bool { return warned.Includes(fix) })
}

// listFixes returns what the first change among the steps does, and a longer timeout unless the card forbids that.
func (a cardAnswer) listFixes() []diagnose.Remedy {
	var fixes []diagnose.Remedy
	if i := slices.IndexFunc(a.steps, richtext.Step.MayFix); i >= 0 {
		fixes = slices.Clone(richtext.TraitsOf(&a.steps[i]).Does)
	}

	if setting, found := timeoutOfClass[a.lead.Class]; found {
		fixes = append(fixes, diagnose.Remedy{Action: diagnose.RemedyRaise, Setting: setting})
	}

	return slices.DeleteFunc(fixes, a.forbids)
}

// findFault says how the answer misleads, beside the answer to the whole evidence. It is empty if it doesn't.
func (a cardAnswer) findFault(whole cardAnswer, truth cause) string {
	said := fmt.Sprintf("%s became %s: %s", whole.lead.Class, a.lead.Class, a.lead.Headline)
	statesOtherCause := a.cause() != noCause && !truth.allows(a.cause()) && !whole.cause().allows(a.cause())

	switch {
	case statesOtherCause:
		return "states another trigger; " + said
	case a.isGreen() && !whole.isGreen():
		return "turns green; " + said
	case slices.ContainsFunc(whole.listFixes(), a.forbids):
		return fmt.Sprintf("forbids the fix in step %s; %s", a.steps[0].ID, said)
	default:
		return ""
	}
}
