package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A successor is started without the old process leaving. A kill after the grace
// period, a crash loop and a Kafka Streams deploy look the same to every source of
// Kafka.
var processReplaced = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.ProcessReplaced,
		Corroboration: []string{"pod or node evidence: killed after its grace period, crash loop, or a Kafka Streams deploy"},
		Source:        "measured: kill -9 and start again, and a Kafka Streams restart (no LeaveGroup on close): old and new member listed together for one session timeout, UNKNOWN_MEMBER_ID errors and LeaveGroup 0",
	},
	rare: true, otherwise: "no successor was listed beside it",
	cause:         says("it", "they", "restarted without a LeaveGroup"),
	describeCheck: func(*loss) string { return "Whether its pod was killed, crashes again and again, or was redeployed." },
	cites: func(l *loss) []diagnose.Citation {
		for _, x := range l.s.seen {
			if l.beside != "" && x.has(l.m.ID) && x.has(l.beside) {
				return []diagnose.Citation{facts.Cite(x.path, "its successor had joined by "+say.Clock(x.from)+", while it was still a member", x.reading)}
			}
		}
		return nil
	},
	missing: whyEnded,
}

// tookOver says that a successor of the same client was there before it was
// dropped, and that nobody called with the old member id: the process was
// replaced without leaving. Clients that gave up on a coordinator that stood still
// come back with a new member id beside the old one as well.
func (l *loss) tookOver() bool {
	hasOwnSuccessor := l.sil.known && l.beside != "" && !l.sharedClient()
	oldIDUnused := l.called.answer == diagnose.No || l.s.busyErrors && hasOwnSuccessor // noisy errors can't show it
	if !oldIDUnused || l.left() || l.staticOverslept() || l.coord.kind == coordFrozen {
		return false
	}
	swappedInOneRecord := l.back != nil && l.back.sameRecord && !l.back.sameID
	sessionExpired := l.stayed() && l.sil.known && !l.sil.idle && l.session() > 0 && l.sil.hi >= l.silentAtLeast()
	return l.beside != "" || swappedInOneRecord && sessionExpired
}

// replaced says that its successor was seen in the group, and that this explains the loss.
func (l *loss) replaced() bool { return l.beside != "" && l.decision.is(diagnose.ProcessReplaced) }

// likeOthers says that it is one of several that were replaced without leaving:
// its successor took longer to start than its session lasted.
func (l *loss) likeOthers() bool {
	restartedSoon := l.back != nil && !l.back.sameID && !l.calledBack() && l.back.at.Sub(l.by) <= max(l.session(), time.Minute)
	if !restartedSoon || l.left() || l.leftAtOnce() {
		return false
	}
	return slices.ContainsFunc(l.s.takenOver, func(x *loss) bool {
		return x != l && x.by.Sub(l.by).Abs() <= 5*time.Minute
	})
}

// sharedClient says that other members have its client id as well, so that a
// new one with that id need not be its successor.
func (l *loss) sharedClient() bool {
	if l.last < 0 {
		return false
	}
	for id, m := range l.s.seen[l.last].members {
		if id != l.m.ID && id != l.beside && m.ClientID == l.m.ClientID && m.InstanceID == "" {
			return true
		}
	}
	return false
}
