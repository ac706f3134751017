package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// A consumer that doesn't hang needn't be slow: its application may have stopped calling poll(), and a longer limit then
// only prolongs the outage. So the question about a hang has three answers. The first two are its Yes and its No.

// notPollingFact hands the third answer to [latePoll].
const notPollingFact = "said_not_polling"

func joinChoiceID(stepID string, sign eviction.HangSign) string {
	return stepID + richtext.ChoiceMark + string(sign)
}

// readHangChoice returns the Yes or No that a choice at a step stands for.
func readHangChoice(given map[string]diagnose.Answer, stepID string) diagnose.Answer {
	switch {
	case given[joinChoiceID(stepID, eviction.SignHung)] == diagnose.Yes:
		return diagnose.Yes
	case given[joinChoiceID(stepID, eviction.SignSlow)] == diagnose.Yes:
		return diagnose.No
	default:
		return diagnose.Unknown
	}
}

func (v values) takeHangAnswer(given map[string]diagnose.Answer) {
	for _, stepID := range eviction.ListHangSteps() {
		if given[joinChoiceID(stepID, eviction.SignNotPolling)] == diagnose.Yes {
			v[notPollingFact] = literal("yes")
		}
	}
}

// findHangAnswer returns whether a person saw the consumer hang. No means that they called its work slow.
func (v values) findHangAnswer() diagnose.Answer {
	answers := []string{v["call_blocked"].Text, v["never_ends"].Text}

	switch {
	case slices.Contains(answers, "yes"):
		return diagnose.Yes
	case slices.Contains(answers, "no"):
		return diagnose.No
	default:
		return diagnose.Unknown
	}
}

func isHangQuestion(st richtext.Step) bool {
	return st.Question != nil && slices.Contains(eviction.ListHangSteps(), st.ID)
}

// addHangChoices gives the question about a hang its three answers. Streams and Connect call poll() themselves, and a user's
// older copy of the playbook has no steps for the third.
func (b *playbook) addHangChoices(filled *richtext.Step, facts values) {
	if !isHangQuestion(*filled) {
		return
	}

	_, hasSteps := b.findBranch(string(delayNotPolling))
	isOffered := hasSteps && facts["poll_loop"].Text != "framework"
	traits := richtext.TraitsOf(filled)

	for _, sign := range []eviction.HangSign{eviction.SignHung, eviction.SignSlow, eviction.SignNotPolling} {
		choice, _ := wording.LookupChoice(joinChoiceID(filled.ID, sign))
		traits.Was = append(slices.Clone(traits.Was), choice.ID)

		if isOffered {
			filled.Choices = append(filled.Choices, choice)
		}
	}
}

// putUnderHangCheck makes a longer poll limit depend on the answer, while neither the evidence nor a person has given it.
func (t *longerTimeout) putUnderHangCheck() {
	// rebalance_needed_ms exists only for a member that missed a rebalance, and then came back.
	isSeenToEnd := t.facts["work_ends"].Text == "yes" || t.facts.has("rebalance_needed_ms")
	isCalledSlow := t.facts.findHangAnswer() == diagnose.No

	if isSeenToEnd || isCalledSlow || !t.mayPrefixTitle() {
		return
	}

	title := slices.Clone(t.step.title)
	title[0].text = "If the work is only slow, " + say.Lower(title[0].text)
	t.step.title = title
}
