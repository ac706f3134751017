package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// stability says whether the members of a group came or went in the window.
type stability struct {
	// Changed is true if a member came or went. How says in words what was seen.
	Changed bool
	How     string
	// Known is true if a change was seen, or if a source covers the whole window. Otherwise somebody may have left
	// unseen.
	Known bool
	// By cites the source that shows the answer.
	By diagnose.Citation
}

// Stability tells whether any consumer joined or left the group during the period that the check examines, and cites
// the evidence. The answer is unknown if no change was seen but no source covers the whole period.
func (f *Membership) Stability(g *diagnose.Group) stability {
	return f.checkStabilitySince(g, f.From())
}

// checkStabilitySince tells whether any consumer has joined or left the group since from, and cites the evidence. It is
// used to tell whether lag grew while the members stayed the same. The answer is unknown if no change was seen but no
// source covers the whole time.
func (f *Membership) checkStabilitySince(group *diagnose.Group, from time.Time) stability {
	changed := func(by diagnose.Citation) stability {
		return stability{Changed: true, Known: true, How: by.Value, By: by}
	}
	unchanged := func(by diagnose.Citation) stability { return stability{Known: true, By: by} }

	if diagnose.IsUnlisted(group) {
		words := "no broker lists the group at " + say.Clock(group.AsOf)
		return changed(facts.Cite(diagnose.PathOfGroup(group.ID, "status"), words, group.Reading))
	}

	past := f.History(group)
	for _, l := range slices.Concat(past.losses, past.replaced) {
		if l.droppedBy.After(from) {
			return changed(l.citeDrop())
		}
	}

	for i, listed := range past.listings {
		joined := len(past.newMembers[i])
		isFirstSnapshot := i == 0 && listed.Record < 0 // the first snapshot's members may have joined long before
		if listed.From.After(from) && joined > 0 && !isFirstSnapshot {
			words := say.Plural(joined, "member", "members") + " more at " + say.Clock(listed.From)
			return changed(facts.Cite(listed.Path, words, listed.Reading))
		}
	}

	switch {
	case f.watchedSince(from):
		words := "no consumer has left since " + say.Clock(from)
		return unchanged(facts.Cite("watcher.since", words, f.Evidence.Watcher.Reading))
	case group.History.Usable() && group.History.Baseline:
		words := "no member joined or left in the last " + say.Ago(f.At().Sub(from))
		return unchanged(facts.Cite(diagnose.PathOfGroup(group.ID, "history"), words, group.History.Reading))
	case len(past.listings) > 0 && !past.listings[0].From.After(from):
		first := past.listings[0]
		return unchanged(facts.Cite(first.Path, "the same members since "+say.Clock(from), first.Reading))
	default:
		return stability{How: "whether members came or went is not visible"}
	}
}
