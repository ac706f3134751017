package lost

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A classic coordinator writes a group's record only when the leader has sent its SyncGroup, or when the group is empty.
// So no record lists a group's only member that goes before its SyncGroup. Two empty records skip that generation.

// addUnsyncedLosses adds such members, unless the watcher saw them.
func (g *Group) addUnsyncedLosses() {
	var before timeline.Listing
	var previous *Loss

	for i, record := range g.Listings {
		if !isRecord(record) {
			continue
		}

		areBothEmpty := !before.From.IsZero() && len(before.IDs)+len(record.IDs) == 0
		skipsGeneration := areBothEmpty && !record.KIP848 && record.Generation == before.Generation+2
		wasSeenToGo := func(l *Loss) bool { return widen(l.Out, slack, slack).Holds(record.From) }
		before = record

		if !skipsGeneration || g.all.Any(wasSeenToGo) {
			previous = nil
			continue
		}

		// Whoever joins the empty group next is most likely the same consumer.
		back := g.findNextOnlyMember(i)
		member := back.Member
		member.ID, member.Partitions = "", nil

		l := g.addUnlisted(member, exactly(record.From))
		l.NeverSynced, l.Back = true, back
		l.seenBy = facts.Cite(record.Path, "the only member dropped out at "+say.Clock(record.From)+", before its SyncGroup", record.Reading)

		if previous != nil {
			l.previous, previous.next = previous, l
		}
		previous = l
	}
}

// findNextOnlyMember returns the first member that came after a listing, if it came alone.
func (g *Group) findNextOnlyMember(listing int) Arrival {
	next := listing + slices.IndexFunc(g.Joins[listing:], func(joined []diagnose.RecordMember) bool { return len(joined) > 0 })
	if next <= listing || len(g.Joins[next]) > 1 {
		return Arrival{}
	}

	return Arrival{g.CompleteMember(g.Joins[next][0], nil), g.Listings[next].From, next}
}

// mayHaveClosedUnsynced reports whether only a skipped generation shows a member, and nothing shows that it was dropped.
// A script that polls once and closes skips one too. The broker counts both requests for all its groups, so a LeaveGroup
// outweighs a rejected SyncGroup only once.
func (l *Loss) mayHaveClosedUnsynced() bool {
	g := l.group
	if !l.NeverSynced || l.isListed() {
		return false
	}

	mayHaveBeenRejected := g.Broker() != nil && len(listSteps(g.Broker().Counter(diagnose.SignalSyncGroup25), g.spanOfRejections(&l.Features))) > 0
	leftOnce := l.SentLeave == yes && l.previous == nil && l.next == nil

	return !mayHaveBeenRejected || leftOnce
}
