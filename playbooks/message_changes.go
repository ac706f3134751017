package playbooks

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxSpanChanges bounds the list of an answer about a span.
const maxSpanChanges = 15

// ChangesAnswer answers "what changed?" about a subject, such as "group orders", over a span.
func ChangesAnswer(subject string, r diagnose.ChangeReport, now time.Time) Message {
	head := Count(len(r.List)+r.Omitted, "change")
	switch {
	case len(r.List) > 0:
	case slices.ContainsFunc(r.Compared, wasCompared):
		head = "no change in what I compared"
	default:
		head = "I have no readings to compare"
	}

	title := say.Upper(Clean(subject, maxName)) + ": " + head
	var more details
	more.addList("Oldest first", listChanges(r, maxSpanChanges))
	compared, unread := DescribeComparisons(r)
	more.addLine("Compared:", compared)
	more.addLine("Not compared:", unread)

	return Message{Text: title, Title: bold(title), Details: more}.withTimes(now)
}
