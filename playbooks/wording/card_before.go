package wording

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// maxBefore bounds the changes on a card.
const maxBefore = 2

// JustBefore lists the changes that belong to a diagnosis's trouble. began is when its incident did, or zero.
func JustBefore(d diagnose.Diagnosis, began time.Time) []diagnose.Change {
	if d.Changes == nil || !changelog.IsAbout(*d.Changes, d.Primary()) {
		return nil
	}
	return changelog.Backdate(d, began).Changes.JustBefore
}

// ChangeLine is an answer's line on changes: those just before its trouble or, without trouble, those of the last hour.
func ChangeLine(d diagnose.Diagnosis) richtext.Rich {
	report := d.Changes
	if report == nil || !report.Onset.IsZero() {
		return tellJustBefore("Just before:", d, time.Time{})
	}

	recent := richtext.Without(report.List, func(c diagnose.Change) bool { return changelog.Touches(c, report.Around) != diagnose.Yes })
	slices.Reverse(recent)

	return tellChanges("In the last hour:", recent, len(recent))
}

// buildBeforeLine is the card's line on changes. The card of a common outage has the diagnosis of one of its groups,
// and says which.
func buildBeforeLine(view View) richtext.Rich {
	if view.History.isClosed() {
		return nil
	}

	label := "Just before:"
	if view.History.isCommonOutage() {
		label = "Just before " + nameLead(view) + " stopped:"
	}

	diagnosis := changelog.DropUndone(*view.Diagnosis, *view.latest())
	line := tellJustBefore(label, diagnosis, view.Since)

	alike := view.History.selectGroups(func(g StoppedGroup) bool { return g.AfterLikeChange && !view.isLead(g) })
	if len(line) > 0 && len(alike) > 0 {
		line = append(line, richtext.Span{Text: " The same kind of change came for " + richtext.ListNames(alike, groupsInHeadline) + "."})
	}

	return line
}

func tellJustBefore(label string, diagnosis diagnose.Diagnosis, began time.Time) richtext.Rich {
	changes := JustBefore(diagnosis, began)
	return tellChanges(label, keepBeginnings(changes), changelog.CountTelling(changes, diagnosis.Primary()))
}

// keepBeginnings tells only the arrival of new hosts whose consumers then came and went. That coming and going is the
// trouble itself.
func keepBeginnings(changes []diagnose.Change) []diagnose.Change {
	changes = slices.Clone(changes)

	for i, change := range changes {
		if changelog.HaveNewcomersLeft(change) && len(change.Names) > 0 {
			changes[i] = diagnose.Change{
				Kind: diagnose.ChangeNewHosts, Aspect: change.Aspect, Of: change.Of, From: change.From, To: change.To, Names: change.Names,
			}
		}
	}

	return changes
}

// tellChanges words up to [maxBefore] changes in one line, and counts the others. Only the first eligible changes may
// be worded.
func tellChanges(label string, changes []diagnose.Change, eligible int) richtext.Rich {
	if len(changes) == 0 {
		return nil
	}

	var shown []diagnose.Change
	for _, change := range changes[:eligible] {
		if len(shown) == maxBefore {
			break
		}

		// One command changes a setting on every broker, and must not crowd out the next change.
		isRepeat := slices.ContainsFunc(shown, func(other diagnose.Change) bool { return changelog.IsSame(other, change) })
		if !isRepeat {
			shown = append(shown, change)
		}
	}

	line := richtext.Rich{{Text: label, Style: richtext.Bold}, {Text: " "}}
	for i, change := range shown {
		words := TellChange(change)
		if i > 0 {
			words[0].Text = " " + say.Upper(words[0].Text)
		}
		line = append(line, richtext.WithPeriod(words)...)
	}

	if more := len(changes) - len(shown); more > 0 {
		line = append(line, richtext.Span{Text: " And " + richtext.Count(more, "more change") + "."})
	}

	return line
}
