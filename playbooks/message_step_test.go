package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestAStepsReplyClaimsNoCredit(t *testing.T) {
	falling := diagnose.Sign{Kind: diagnose.SignBehind, PerMinute: 90}
	for _, c := range []struct {
		result wording.StepResult
		sign   diagnose.Sign
		want   string
	}{
		{wording.StepResult{Worked: true}, diagnose.Sign{}, "It is better now"},
		{wording.StepResult{Uncredited: true}, diagnose.Sign{}, "It is better now"},
		{wording.StepResult{Worked: true}, falling, "It commits again, but it isn't catching up yet — Fix in working hours"},
		{wording.StepResult{Passed: true}, falling, "Not fixed yet — Fix in working hours"},
		{wording.StepResult{}, falling, "No change so far — Fix in working hours"},
	} {
		v := view(t, pollBreach())
		v.History = wording.History{Stage: wording.StageUnhealthy, Present: wording.Reading{Sign: c.sign}}
		c.result.Title = "Restart it"

		reply := wording.StepReply(v, c.result)
		if reply.Title.String() != c.want || strings.Contains(reply.Summary.String(), "help") {
			t.Errorf("%+v: %s", c.result, reply.Text)
		}
		if hasStep := len(reply.Next) > 0; hasStep != (c.sign == falling) {
			t.Errorf("%+v has a step: %t", c.result, hasStep)
		}
	}
}

func TestStepWithAConditionFollowsAnotherInOneClause(t *testing.T) {
	for title, want := range map[string]string{
		"If its process is up, restart it": "if your last step doesn't help and its process is up, restart it.",
		"Restart it if it hangs":           "if your last step doesn't help, restart it if it hangs.",
	} {
		d := diag(diagnose.BrokerDown, diagnose.Confirmed, "broker 3")
		v := defaultSet(t).Fill(wording.View{Diagnosis: &d, Phase: wording.PhaseFiring, Checking: true}, nil)
		v.Step = &richtext.Step{View: richtext.StepView{Title: title}}
		if got := answerKind(v, wording.Background{}, question.Next).Next.String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// A service was restarted into a long first batch, and has now committed that batch.
func TestACommitEndsTheStepsAgainstAHang(t *testing.T) {
	evidence := readEvidenceFile(t, "../diagnose/rules/testdata/first-batch-after-restart.json.gz")
	diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())

	for sign, want := range map[diagnose.SignKind]string{
		diagnose.SignStalled: "roll it back",
		diagnose.SignBehind:  "let it catch up",
	} {
		v := defaultSet(t).Fill(wording.View{Diagnosis: &diagnosis, Phase: wording.PhaseFiring}, nil)
		v.History = wording.History{Stage: wording.StageUnhealthy, Past: wording.Past{Kept: true}, Present: wording.Reading{Halted: diagnosis.At, Sign: diagnose.Sign{Kind: sign}}, Group: "reports"}

		card := wording.BuildCard(v)
		if !strings.Contains(card.Next.String(), want) {
			t.Errorf("%s: the step is %q, want %q", card.Title, card.Next, want)
		}
		if warns := len(card.Avoid) > 0; warns != (sign == diagnose.SignStalled) {
			t.Errorf("%s: the warning is %q", card.Title, card.Avoid)
		}
	}
}
