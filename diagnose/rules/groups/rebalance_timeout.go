package groups

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A member does not rejoin in time. It stays listed through the rebalance that it holds
// up; a member whose session ran out does not.
var rebalanceTimeout = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.RebalanceTimeout,
		Needs:         []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedWatcher},
		Corroboration: []string{"it was seen in the rebalance: records or client metrics alone make it likely"},
		Source:        "Kafka GroupCoordinator: “removed dynamic members who haven't joined”; measured: a blocking revoke callback ends so for the Java client, exactly one rebalance timeout after the rebalance began",
		Provides: append(lossSpecs(),
			diagnose.FactSpec{Name: "assignor", Unit: diagnose.UnitText, Meaning: "the group's assignor, as it was last seen", Optional: true},
		),
	},
	recurs: true, otherwise: "whether the group waited for it isn't visible",
	describeWait: func(l *loss) (wait, takeover string) {
		waited := " waited up to " + say.Ago(l.rebalance()) + " for it"
		if !l.s.classic() || strings.Contains(l.s.assignor(), "cooperative") {
			return "The partitions that had to move" + waited, ". Then the others took over its partitions"
		}
		return "The others" + waited, ", then took over its partitions"
	},
	cause: func(l *loss, n int) clause {
		if l.s.classic() {
			return clause{itOrThey(n), "didn't rejoin within the rebalance timeout"}
		}
		return clause{itOrThey(n), "didn't revoke " + say.Fitting(n, "its", "their") + " partitions in time"}
	},
	describeCheck: func(*loss) string {
		return "“Removed dynamic members who haven't joined” in the broker's log: it rejoined too late."
	},
	own: func(l *loss) []diagnose.Fact {
		var v facts.Values
		v.Text("assignor", l.s.assignor())
		return v
	},
	cites: func(l *loss) []diagnose.Citation {
		if l.wait.at < 0 {
			return nil
		}
		x := l.s.seen[l.wait.at]
		return []diagnose.Citation{facts.Cite(x.path, fmt.Sprintf("the group waited for %s in PreparingRebalance from %s", l.m.ClientID, say.Clock(x.from)), x.reading)}
	},
}

// heldUp says that it was still listed while the group waited for it, for longer
// than its session lasts, and that the wait can have been its rebalance timeout:
// it went on with its heartbeats and did not rejoin. A member whose session ran
// out is listed for one session timeout at most.
func (l *loss) heldUp() bool {
	w, reb := l.wait, l.rebalance()
	if reb <= 0 || w.held <= l.session()+skew {
		return false
	}
	if !w.begun { // nearly all of it must have been seen
		return w.least >= reb*8/10
	}
	return w.most >= reb-pollSlack
}

// committedLate says that its last commit is nearer to the drop than a rebalance that
// waited for it allows.
func (l *loss) committedLate() bool {
	return l.sil.known && l.rebalance() > 0 && l.sil.hi < l.rebalance()-l.lastWords()
}

// shortRebalance says that the others rejoined in less than its rebalance timeout, as
// far as their commits tell, and that nobody saw it last longer; or that it was seen to begin too late.
func (l *loss) shortRebalance() bool {
	if l.wait.begun && l.wait.most < l.rebalance()-sampling {
		return true
	}
	most := l.rebalance() * 8 / 10
	return l.s.classic() && most > 0 && l.sil.join >= 0 && l.sil.join < most && (l.wait.at < 0 || l.wait.least < most)
}

// workedThroughRebalance says that it committed until a rebalance ended without it, and that the
// record came a session later. Sarama gives up on a JoinGroup after 30 s (Net.ReadTimeout) and
// sends another; the generation with the abandoned member gets no assignment, and isn't written.
// Survivors show the wait; without any, the library has to fit.
func (l *loss) workedThroughRebalance() bool {
	if !l.generationGap() || l.left() || !l.sil.known || l.sil.rhythm == 0 || l.rebalance() <= l.session() {
		return false
	}
	silent := settledAt(l.s.g.History, l.rec).Sub(l.sil.last)
	if silent < l.silentAtLeast() || silent > l.session()+l.noticedWithin() {
		return false
	}
	if l.still.known {
		return l.sil.last.Sub(l.still.since) >= l.rebalance()-l.lastWords()
	}
	lib, _ := l.library()
	return l.survivors == 0 && l.s.change(l.rec).fresh && (lib == diagnose.LibrarySarama || lib == "" && l.rebalance() == defaultRebalance)
}

// outwaited says that the group's records show a wait for this member that no
// silence of its own explains (see standstill).
func (l *loss) outwaited() bool {
	return l.heldByRecords() && l.rebalanceFirst()
}

// leftLate says that the group had waited for it for its rebalance timeout and
// that the LeaveGroup request around the drop is not what took it out. A Java
// client whose revoke callback blocks counts its poll limit from the poll that the
// callback is part of, which is a heartbeat after the rebalance began: it leaves
// right after it was dropped (measured: 0.3 to 1.9 s). Its poll limit seems to fit
// as well where its last commit came within half a second of that poll (measured:
// 16.6 s of 17 s); a rebalance that somebody else began, and that was seen to last for
// nearly the whole rebalance timeout, decides.
func (l *loss) leftLate() bool {
	if !l.left() {
		return false
	}
	first := l.rebalanceFirst()
	if l.tooSoonForPoll() {
		return l.heldUp() || l.heldByRecords() && first
	}
	return l.heldUp() && first && l.sil.known && l.sil.hi < l.rebalance() && l.wait.least >= l.rebalance()*8/10
}

// unrevoked is how long a KIP-848 member had been asked to give up partitions when it
// was dropped; 0 when it was not, ok is false when that is not known.
func (l *loss) unrevoked() (d time.Duration, ok bool) {
	m, i := l.lastStand()
	switch {
	case i < 0 || m.State == "":
		return 0, false
	case m.State != diagnose.MemberUnrevoked:
		return 0, true
	default:
		return l.by.Sub(m.StateAt), true
	}
}

// revokeOverdue says that it was fenced for not giving up partitions: exactly
// its rebalance timeout after it was asked to. A client that left at its poll
// limit goes before that, since it stopped polling before it was asked.
func (l *loss) revokeOverdue() bool {
	d, ok := l.unrevoked()
	return ok && l.rebalance() > 0 && (d-l.rebalance()).Abs() <= syncSlack
}

// owedNothing says that it had no partitions to give up, or for less than a session
// timeout. A client whose callback stops its heartbeats, as franz-go's does, loses its
// session over one that it owes for longer.
func (l *loss) owedNothing() bool {
	d, ok := l.unrevoked()
	return ok && (d == 0 || l.session() == 0 || d < l.silentAtLeast()) && !l.revokeOverdue()
}
