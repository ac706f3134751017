package groups

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A KIP-848 group's records differ from a classic group's in three ways that matter to the rules:
//   - The moment of a loss is exact. It is recorded as it happens, and not when the survivors have rejoined.
//   - They say how far a member had taken up its assignment.
//   - They don't say why a member went. A leave and a fence look alike, except for a static member's temporary leave.

// simultaneousFenceSpan is how far apart losses may be to count as one moment. The members of a KIP-848 group are fenced one by
// one (measured: all of a group within 1–2 ms).
const simultaneousFenceSpan = 100 * time.Millisecond

// mergeSimultaneousLosses works out how many members of a KIP-848 group were dropped at the same moment, and how many
// stayed (the fields together and survivors of each loss). The coordinator writes a separate record for each member
// that it fences, so members that went together would otherwise each seem to have gone alone.
func (s *groupHistory) mergeSimultaneousLosses() {
	var counted *loss

	for _, l := range s.losses {
		if !l.dropRecord().KIP848 {
			continue
		}

		if counted != nil && counted.lastListing == l.lastListing && counted.droppedBy.Equal(l.droppedBy) {
			l.together = counted.together
			l.survivors = counted.survivors
			continue
		}

		counted = l
		gone := map[string]bool{}
		for _, other := range s.losses {
			if other.record >= 0 && other.droppedBy.Sub(l.droppedBy).Abs() <= simultaneousFenceSpan {
				gone[other.member.ID] = true
			}
		}

		l.together = len(gone)
		l.survivors = 0

		for _, id := range s.listings[l.lastListing].IDs {
			if !gone[id] {
				l.survivors++
			}
		}
	}
}

// findLastKIP848State returns the lost member as the last record before its drop shows it, such as with partitions that
// it still had to give up, and the index of that record. The index is -1 unless a record of a KIP-848 group shows the
// drop.
func (l *loss) findLastKIP848State() (diagnose.RecordMember, int) {
	if !l.dropRecord().KIP848 {
		return diagnose.RecordMember{}, -1
	}
	return l.history.membership.FindLastRecordOf(l.member.ID, l.record)
}

// expiredAfterStaticLeave reports whether a static member of a KIP-848 group announced a temporary leave (member epoch
// -2), as it does on closing, and was dropped a session timeout or more later. The member then simply didn't return in
// time, which rules out that an admin removed it.
func (l *loss) expiredAfterStaticLeave() bool {
	member, record := l.findLastKIP848State()
	if record < 0 || member.Epoch != diagnose.EpochLeftForNow {
		return false
	}

	return l.sessionTimeout() > 0 && l.droppedBy.Sub(member.StateAt) >= l.sessionTimeout()
}

// findStaticLeave reports whether a KIP-848 group's records in __consumer_offsets show that this static member
// announced a temporary leave (member epoch -2) before its drop, as it does on closing. The member then left by itself,
// and the first result cites that record.
func (l *loss) findStaticLeave() (signalView, bool) {
	member, record := l.findLastKIP848State()
	if record < 0 || member.Epoch != diagnose.EpochLeftForNow {
		return signalView{}, false
	}

	group := l.history.group
	path := diagnose.PathOfGroup(group.ID, fmt.Sprintf("history.records[%d]", record))
	words := fmt.Sprintf("%s left for now at %s (member epoch %d)", l.name(), say.Clock(member.StateAt), diagnose.EpochLeftForNow)

	return signalView{answer: diagnose.Yes, n: 1, cite: facts.Cite(path, words, group.History.Reading)}, true
}
