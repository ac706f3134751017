package wording

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// ClosedAs is how somebody closed a card.
type ClosedAs string

// The ways to close a card.
const (
	ClosedResolved     ClosedAs = "resolved"
	ClosedNothingWrong ClosedAs = "nothing_wrong"
	ClosedJob          ClosedAs = "job"
	ClosedExpected     ClosedAs = "expected"
	ClosedIgnored      ClosedAs = "ignored"
)

// Closure is the command that closed a card; zero for a card that nobody has closed.
type Closure struct {
	As ClosedAs
	By string
	// Group is the one that is a job or is ignored, and Period how often a job runs.
	Group  string
	Period time.Duration
	// Topic is the one that is ignored, in place of a group.
	Topic string
	// Retired says that the group is ignored only until it reads again.
	Retired bool
	// ByRule says that the configuration ignores it, without an end.
	ByRule bool
	// Until is when trouble that is Act now opens the card again.
	Until time.Time
}

// Words says what the command did, to follow the name of who gave it.
func (c Closure) Words() string {
	subject := "group " + richtext.Clean(c.Group, richtext.MaxName)
	if c.Topic != "" {
		subject = "topic " + richtext.Clean(c.Topic, richtext.MaxName)
	}

	switch c.As {
	case ClosedJob:
		return "marked " + subject + " as " + say.Job(c.Period)
	case ClosedExpected:
		return "marked the wait of " + subject + " as expected"
	case ClosedIgnored:
		if c.Retired {
			return "marked " + subject + " as retired"
		}
		if c.ByRule {
			return "ignores " + subject
		}

		return "set " + subject + " to be ignored until " + say.Clock(c.Until)
	case ClosedNothingWrong:
		return "closed this: nothing is wrong"
	default:
		return "closed this as resolved"
	}
}

// closedStates continue the subject in a closed card's headline.
var closedStates = map[ClosedAs]string{
	ClosedJob:          " is a job",
	ClosedExpected:     " waits, as expected",
	ClosedIgnored:      " is ignored",
	ClosedNothingWrong: ": nothing is wrong",
	ClosedResolved:     ": resolved",
}

// tellClosure writes the card that somebody has closed. It claims no recovery.
func tellClosure(card *richtext.Message, view View, who string) {
	history := view.History
	closure := history.Closure

	switch {
	case closure.Group != "":
		who = "Group " + richtext.Clean(closure.Group, richtext.MaxName)
	case closure.Topic != "":
		who = "Topic " + richtext.Clean(closure.Topic, richtext.MaxName)
	case history.isCommonOutage():
		who = richtext.Count(len(history.Groups), "group") + " (" + richtext.ListNames(history.listGroupNames(), groupsInHeadline) + ")"
	}

	state := closedStates[closure.As]
	if closure.Retired {
		state = " is retired"
	}

	closedBy := mark{greySymbol, "Closed by " + richtext.Clean(closure.By, maxLabel)}
	card.Title = makeTitle(closedBy, who+state)

	card.Summary = richtext.MarkTerms(describeReopening(view))
	if closure.As == ClosedIgnored && !closure.Retired && !closure.ByRule {
		card.Summary = richtext.JoinSentences(richtext.T("That lasts until "+say.Clock(closure.Until)+"."), card.Summary)
	}

	card.Also = nil
	card.Next, card.Step = nil, nil
	card.Command = ""
	card.Diff = ""
	card.Avoid = nil
	card.Outcomes = nil
}

// describeReopening says what is still measured under a closed card, and what would open it again.
func describeReopening(view View) string {
	history := view.History
	closure := history.Closure
	finding := primary(view)
	isUnhealthy := history.Stage.isInTrouble() && !history.Stage.isWell()

	switch {
	case closure.Retired:
		return "I report nothing about it until it reads again, and still answer if you ask by name."
	case closure.ByRule:
		return "I report nothing about it for as long as its rule stays, and still answer if you ask by name."
	case closure.As == ClosedIgnored:
		return "Until then I report nothing about it, and still answer if you ask by name."
	case closure.As == ClosedExpected:
		return "This wait may last a day. Later ones are an outage again if they last clearly longer than this one."
	case closure.As == ClosedJob && (!isUnhealthy || history.Present.Empty):
		return "Its pauses are normal from now on. If a run is overdue, that is an outage again."
	case isUnhealthy && Urgency(finding) == diagnose.ActNow:
		return describeRemainingTrouble(history, finding) +
			" I'll open this again if it gets worse, or is still Act now at " + say.Clock(closure.Until) + "."
	case isUnhealthy:
		return describeRemainingTrouble(history, finding) + " I'll open this again if it gets worse."
	case history.Stage.isMeasured():
		return describePast(finding) + " I'll open this again if it comes back."
	}

	return "I'll open this again if I measure trouble."
}

// describeRemainingTrouble says what the latest check found under a card that was closed before its trouble ended.
func describeRemainingTrouble(history History, finding diagnose.Finding) string {
	switch {
	case history.Stage == StageUnseen:
		return unseenNow
	case history.Past.Kept && history.Group != "": // the finding's headline has out-of-date figures
		state := cmp.Or(describeSign(history.Present.Sign), "isn't confirmed healthy yet")
		return "I still measure trouble: group " + richtext.Clean(history.Group, richtext.MaxName) + " " + state + "."
	}

	return "I still measure trouble: " + richtext.AsSentence(headlineInSentence(finding))
}

// ClosedReply says who closed the card, or took one group off it, and what would open it again.
func ClosedReply(v View, c Closure) richtext.Message {
	words := richtext.Clean(c.By, richtext.MaxName) + " " + c.Words() + "."
	if c.ByRule {
		words = say.Upper(words)
	}

	if !v.History.isClosed() {
		return Remark(v, words+" It is off this card, which stays open for the rest.")
	}
	return Remark(v, words+" "+describeReopening(v))
}
