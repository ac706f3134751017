package playbooks

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxBefore bounds the changes on a card.
const maxBefore = 2

// JustBefore lists the changes that belong to a diagnosis's trouble. began is when its incident did, or zero.
func JustBefore(d diagnose.Diagnosis, began time.Time) []diagnose.Change {
	if d.Changes == nil || !journal.IsAbout(*d.Changes, d.Primary()) {
		return nil
	}
	return journal.Backdate(d, began).Changes.JustBefore
}

// ChangeLine is an answer's line on changes: those just before its trouble, or without any, those of the last hour.
func ChangeLine(d diagnose.Diagnosis) Rich {
	r := d.Changes
	if r == nil || !r.Onset.IsZero() {
		return tellJustBefore("Just before:", d, time.Time{})
	}
	recent := slices.DeleteFunc(slices.Clone(r.List), func(c diagnose.Change) bool { return journal.Touches(c, r.Around) != diagnose.Yes })
	slices.Reverse(recent)
	return tellChanges("In the last hour:", recent, len(recent))
}

// buildBeforeLine is the card's line. A shared card has the diagnosis of one of its groups, and says which.
func buildBeforeLine(v View) Rich {
	if v.Course.Closure.As != "" {
		return nil
	}

	label := "Just before:"
	if len(v.Course.Groups) > 0 {
		label = "Just before " + nameLead(v) + " stopped:"
	}

	line := tellJustBefore(label, journal.DropUndone(*v.Diagnosis, *v.latest()), v.Since)
	alike := v.Course.selectGroups(func(g StoppedGroup) bool { return g.AfterLikeChange && Clean(g.Name, maxLine) != nameLead(v) })
	if len(line) > 0 && len(alike) > 0 {
		line = append(line, Span{Text: " The same kind of change came for " + listNames(alike, groupsInHeadline) + "."})
	}

	return line
}

func tellJustBefore(label string, d diagnose.Diagnosis, began time.Time) Rich {
	changes := JustBefore(d, began)
	return tellChanges(label, changes, journal.CountTelling(changes, d.Primary()))
}

// tellChanges words up to two of the first changes in one line, and counts the others.
func tellChanges(label string, changes []diagnose.Change, first int) Rich {
	if len(changes) == 0 {
		return nil
	}

	var shown []diagnose.Change
	for _, c := range changes[:first] {
		// One command changes a setting on every broker, and must not crowd out the next change.
		if len(shown) < maxBefore && !slices.ContainsFunc(shown, func(x diagnose.Change) bool { return journal.IsSame(x, c) }) {
			shown = append(shown, c)
		}
	}

	line := Rich{{Text: label, Style: Bold}, {Text: " "}}
	for i, c := range shown {
		words := TellChange(c)
		if i > 0 {
			words[0].Text = " " + say.Upper(words[0].Text)
		}
		line = append(line, withPeriod(words)...)
	}

	if more := len(changes) - len(shown); more > 0 {
		line = append(line, Span{Text: " And " + Count(more, "more change") + "."})
	}

	return line
}
