package groups

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A KIP-848 group's records differ from a classic group's in three ways that
// matter to the rules. The moment of a loss is exact, since it is written down
// as it happens and not when the survivors have rejoined. They say how far a
// member had taken up its assignment. And they do not say why a member went: a
// leave and a fence look alike, but for a static member that leaves for now.

// sameFence joins losses of one moment: members of a KIP-848 group are fenced
// one by one (measured: all of a group within 1–2 ms).
const sameFence = 100 * time.Millisecond

// mergeSimultaneousLosses recounts together and survivors for a KIP-848 group, which writes one record for each
// member that it fences at the same moment.
func (s *groupHistory) mergeSimultaneousLosses() {
	for _, x := range s.losses {
		if !x.dropRecord().KIP848 {
			continue
		}

		gone := map[string]bool{}
		for _, y := range s.losses {
			if y.record >= 0 && y.droppedBy.Sub(x.droppedBy).Abs() <= sameFence {
				gone[y.member.ID] = true
			}
		}

		x.together = len(gone)
		x.survivors = 0
		for _, id := range s.listings[x.lastListing].IDs {
			if !gone[id] {
				x.survivors++
			}
		}
	}
}

// findLastKIP848State is the member as the last record before its drop shows it, and that
// record's index; -1 where the drop is in no record of a KIP-848 group.
func (l *loss) findLastKIP848State() (diagnose.RecordMember, int) {
	if !l.dropRecord().KIP848 {
		return diagnose.RecordMember{}, -1
	}
	return l.history.membership.FindLastRecordOf(l.member.ID, l.record)
}

func (l *loss) expiredAfterStaticLeave() bool {
	m, i := l.findLastKIP848State()
	return i >= 0 && m.Epoch == diagnose.EpochLeftForNow && l.sessionTimeout() > 0 && l.droppedBy.Sub(m.StateAt) >= l.sessionTimeout()
}

// findStaticLeave reads from a KIP-848 group's records that a static member left (member epoch -2) and didn't
// return within its session timeout.
func (l *loss) findStaticLeave() (signalView, bool) {
	m, i := l.findLastKIP848State()
	if i < 0 || m.Epoch != diagnose.EpochLeftForNow {
		return signalView{}, false
	}
	return signalView{answer: diagnose.Yes, n: 1, cite: facts.Cite(diagnose.PathOfGroup(l.history.group.ID, fmt.Sprintf("history.records[%d]", i)),
		fmt.Sprintf("%s left for now at %s (member epoch %d)", l.name(), say.Clock(m.StateAt), diagnose.EpochLeftForNow), l.history.group.History.Reading)}, true
}
