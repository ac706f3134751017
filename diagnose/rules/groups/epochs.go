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

// epochs says that record rec is one of a KIP-848 group.
func epochs(h diagnose.GroupHistory, rec int) bool {
	return rec >= 0 && rec < len(h.Records) && h.Records[rec].Protocol == "consumer"
}

// sameFence joins losses of one moment: members of a KIP-848 group are fenced
// one by one (measured: all of a group within 1–2 ms).
const sameFence = 100 * time.Millisecond

// joinMoments counts members that were fenced one by one at one moment as lost
// together.
func (s *groupHistory) joinMoments() {
	for _, x := range s.losses {
		if !epochs(s.g.History, x.rec) {
			continue
		}
		gone := map[string]bool{}
		for _, y := range s.losses {
			if y.rec >= 0 && y.by.Sub(x.by).Abs() <= sameFence {
				gone[y.m.ID] = true
			}
		}
		x.together, x.survivors = len(gone), 0
		for _, id := range s.seen[x.last].ids {
			if !gone[id] {
				x.survivors++
			}
		}
	}
}

// lastStand is the member as the last record before its drop shows it, and that
// record's index; -1 where the drop is in no record of a KIP-848 group.
func (l *loss) lastStand() (diagnose.RecordMember, int) {
	h := l.s.g.History
	if !epochs(h, l.rec) {
		return diagnose.RecordMember{}, -1
	}
	for i := l.rec - 1; i >= 0; i-- {
		for _, m := range h.Records[i].Members {
			if m.ID == l.m.ID {
				return m, i
			}
		}
	}
	return diagnose.RecordMember{}, -1
}

// leftForNow is what the records say of a static member that left and was
// waited for in vain until its session ran out.
func (l *loss) leftForNow() (signalView, bool) {
	m, i := l.lastStand()
	if i < 0 || m.Epoch != diagnose.EpochLeftForNow {
		return signalView{}, false
	}
	return signalView{answer: diagnose.Yes, n: 1, cite: facts.Cite(diagnose.PathOfGroup(l.s.g.ID, fmt.Sprintf("history.records[%d]", i)),
		fmt.Sprintf("%s left for now at %s (member epoch %d)", l.name(), say.Clock(m.StateAt), diagnose.EpochLeftForNow), l.s.g.History.Reading)}, true
}
