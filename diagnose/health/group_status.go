package health

import (
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// This file words whether a group commits and how far behind it is. The rules and the cards both use it, so that
// a card reads the same whichever check has measured the group.

// GroupStatus is what one check has measured of a consumer group. A zero field is unknown, and is left out of the words.
type GroupStatus struct {
	// IsCommitting says that offsets have just moved, and that no partition is left behind.
	IsCommitting bool
	Stall        StallStatus
	Lag          LagStatus
}

// StallStatus is a time without commits, while records wait.
type StallStatus struct {
	Since time.Time
	// Partitions counts those that stand still, and Worst may name one of them. Both are zero if the whole group does.
	Partitions int
	Worst      diagnose.TopicPartition
	// IsNamed says that the card has named those partitions already.
	IsNamed bool
}

// LagStatus is a group's unread records.
type LagStatus struct {
	IsKnown bool
	Records int64
	// AtLeast says that some partitions couldn't be read.
	AtLeast bool
	// Behind is the age of the oldest unread record.
	Behind         time.Duration
	Grows, Shrinks bool
}

// StallOf returns the stall of a sign, which is zero for any other kind of sign.
func StallOf(sign diagnose.Sign) StallStatus {
	switch {
	case sign.Kind != diagnose.SignStalled:
		return StallStatus{}
	case sign.Partial:
		return StallStatus{Since: sign.Since, Partitions: sign.Count, Worst: sign.Partition}
	}

	return StallStatus{Since: sign.Since}
}

// String returns up to two sentences, such as "No commit since 13:02" and "Lag is 1,082 (10 min behind) and growing".
func (g GroupStatus) String() string {
	var sentences []string

	switch stall := g.Stall; {
	case !stall.Since.IsZero() && stall.IsNamed:
		sentences = append(sentences, "No commit there since "+say.Clock(stall.Since)+".")
	case !stall.Since.IsZero() && stall.Worst.Topic != "":
		partitions := say.Some([]string{stall.Worst.Name()}, stall.Partitions)
		sentences = append(sentences, "No commit on "+partitions+" since "+say.Clock(stall.Since)+".")
	case !stall.Since.IsZero() && stall.Partitions > 0:
		partitions := say.Plural(stall.Partitions, "partition", "partitions")
		sentences = append(sentences, "No commit on "+partitions+" since "+say.Clock(stall.Since)+".")
	case !stall.Since.IsZero():
		sentences = append(sentences, "No commit since "+say.Clock(stall.Since)+".")
	case g.IsCommitting:
		sentences = append(sentences, "Committing.")
	}

	if g.Lag.IsKnown {
		sentences = append(sentences, "Lag is "+g.Lag.String()+".")
	}

	return strings.Join(sentences, " ")
}

// String returns the lag as records and as time: "1,082 (10 min behind) and growing".
func (l LagStatus) String() string {
	words := say.Count(l.Records)
	if l.AtLeast {
		words = "at least " + words
	}
	if l.Behind > 0 {
		words += " (" + say.Span(l.Behind) + " behind)"
	}

	switch {
	case l.Grows:
		return words + " and growing"
	case l.Shrinks:
		return words + " and shrinking"
	}

	return words
}
