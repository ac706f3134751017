package playbooks

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// ClosedAs is the order by which somebody closed a card.
type ClosedAs string

// The orders.
const (
	ClosedResolved     ClosedAs = "resolved"
	ClosedNothingWrong ClosedAs = "nothing_wrong"
	ClosedJob          ClosedAs = "job"
	ClosedIgnored      ClosedAs = "ignored"
)

// Closure is such an order; zero for a card that nobody has closed.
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

// Words says what was ordered, after the name of who did.
func (c Closure) Words() string {
	group := "group " + Clean(c.Group, maxName)
	if c.Topic != "" {
		group = "topic " + Clean(c.Topic, maxName)
	}

	switch c.As {
	case ClosedJob:
		return "marked " + group + " as " + say.Job(c.Period)
	case ClosedIgnored:
		if c.Retired {
			return "marked " + group + " as retired"
		}
		if c.ByRule {
			return "ignores " + group
		}

		return "set " + group + " to be ignored until " + say.Clock(c.Until)
	case ClosedNothingWrong:
		return "closed this: nothing is wrong"
	default:
		return "closed this as resolved"
	}
}

// tellClosure writes the card that somebody has closed. It claims no recovery.
func tellClosure(m *Message, v View, who string) {
	c := v.Course.Closure
	if c.Group != "" {
		who = "Group " + Clean(c.Group, maxName)
	} else if c.Topic != "" {
		who = "Topic " + Clean(c.Topic, maxName)
	} else if n := len(v.Course.Groups); n > 0 {
		who = Count(n, "group") + " (" + listNames(v.Course.listGroupNames(), groupsInHeadline) + ")"
	}

	state := map[ClosedAs]string{ClosedJob: " is a job", ClosedIgnored: " is ignored", ClosedNothingWrong: ": nothing is wrong", ClosedResolved: ": resolved"}[c.As]
	if c.Retired {
		state = " is retired"
	}

	m.Title, m.Summary = makeTitle(mark{greySymbol, "Closed by " + Clean(c.By, maxLabel)}, who+state), markTerms(describeReopening(v))
	if c.As == ClosedIgnored && !c.Retired && !c.ByRule {
		m.Summary = joinSentences(T("That lasts until "+say.Clock(c.Until)+"."), m.Summary)
	}

	m.Also = nil
	m.Next = nil
	m.Command = ""
	m.Avoid = nil
}

// describeReopening says what is still measured under a closed card, and what would open it again.
func describeReopening(v View) string {
	c, f := v.Course, primary(v)
	measured := c.Ailed && c.Recovered.IsZero() && !c.Well
	still := "I still measure trouble: " + asSentence(headlineInSentence(f))

	if c.Kept && c.Lead != "" { // the finding's headline has the figures of its own time
		still = "I still measure trouble: group " + Clean(c.Lead, maxName) + " " + cmp.Or(describeSign(c.Sign), "isn't confirmed healthy yet") + "."
	}
	if c.Blind {
		still = "I can't see how it is doing now."
	}

	switch {
	case c.Closure.Retired:
		return "I report nothing about it until it reads again, and still answer if you ask by name."
	case c.Closure.ByRule:
		return "I report nothing about it for as long as its rule stays, and still answer if you ask by name."
	case c.Closure.As == ClosedIgnored:
		return "Until then I report nothing about it, and still answer if you ask by name."
	case c.Closure.As == ClosedJob && (!measured || c.Empty):
		return "Its pauses are normal from now on. If a run is overdue, that is an outage again."
	case measured && Urgency(f) == diagnose.ActNow:
		return still + " I'll open this again if it gets worse, or is still Act now at " + say.Clock(c.Closure.Until) + "."
	case measured:
		return still + " I'll open this again if it gets worse."
	case c.Ailed:
		return describePast(f) + " I'll open this again if it comes back."
	}

	return "I'll open this again if I measure trouble."
}

// ClosedReply says who closed the card, or took one group off it, and what would open it again.
func ClosedReply(v View, c Closure) Message {
	words := Clean(c.By, maxName) + " " + c.Words() + "."
	if c.ByRule {
		words = say.Upper(words)
	}

	if v.Course.Closure.As == "" {
		return Remark(v, words+" It is off this card, which stays open for the rest.")
	}

	return Remark(v, words+" "+describeReopening(v))
}

// describeRetired is the headline and summary of a group that needs nobody although it doesn't read.
func describeRetired(c Course, who string) (headline, summary string) {
	if c.NewLevel {
		return who + " still gets fewer writes", "That has lasted for 2 hours, so I take it as its new level. Nothing was fixed."
	}
	if c.Excused {
		return who + " is between runs", "Nobody reads it now, and that is allowed for this group. Nothing was fixed."
	}
	return who + " is no longer in use", "It was deleted or replaced, or nobody has read it for days. Nothing was fixed."
}

const mayBeJobNote = "It closed normally before I first started, so it may be a job. I mention nobody about it."

// nameWho is what a card is about, to begin a sentence.
func nameWho(v View, f diagnose.Finding) string {
	return say.Upper(Clean(cmp.Or(findSubject(v, f), "it"), maxLine))
}
