package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A member joins and never syncs in time.
var joinSyncRace = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.JoinSyncRace,
		Corroboration: []string{"UNKNOWN_MEMBER_ID on SyncGroup or Heartbeat after the eviction: the member was alive and never synced in time"},
		Source:        "KAFKA-12890 pending sync expiry (2.8.1, 3.0.0); measured: dropped 12.02 s after joining for 12 s, while every API called the group Stable",
		Provides: append(lossSpecs(),
			diagnose.FactSpec{Name: "joined_at", Unit: diagnose.UnitTime, Meaning: "when it joined"},
			diagnose.FactSpec{Name: "pending_seconds", Unit: diagnose.UnitSeconds, Meaning: "join to drop"},
		),
	},
	missing: leaveUnseen,
	rare:    true, recurs: true, otherwise: "it had been a member for longer than joining takes",
	describeWait: func(l *loss) (wait, takeover string) {
		return "Nobody read its partitions for " + say.Ago(min(l.rebalance(), l.pendingHigh())), ". Then the others took them over"
	},
	cause: says("it", "they", "stalled between JoinGroup and SyncGroup"),
	describeCheck: func(*loss) string {
		return "“Pending sync request expiration” in the broker's log: it never finished joining."
	},
	own: func(l *loss) []diagnose.Fact {
		var v facts.Values
		v.Time("joined_at", l.joined)
		v.Seconds("pending_seconds", l.pendingHigh())
		return v
	},
	cites: func(l *loss) []diagnose.Citation {
		var out []diagnose.Citation
		if c := l.dropCitation(); !l.joined.IsZero() && !l.sil.known && l.commitsVisible() {
			c.Value = "it had joined " + say.Seconds(l.pendingHigh()) + " before, and never committed"
			out = append(out, c)
		}
		if n, c := l.pendingSync(); n > 0 {
			if l.s.busyErrors {
				c.Value += " (a broker-wide count)"
			}
			out = append(out, c)
		}
		return out
	},
}

// expiredAfterJoin says that a member of a classic group which never committed was evicted
// exactly one timeout after it joined.
func (l *loss) expiredAfterJoin(timeout time.Duration) bool {
	return l.s.classic() && !l.joined.IsZero() && !l.sil.known && l.commitsVisible() && timeout > 0 &&
		max(0, l.after.Sub(l.joined)) <= timeout+syncSlack && l.pendingHigh() >= timeout-pollSlack
}

func (l *loss) pendingFits() bool { return l.expiredAfterJoin(l.rebalance()) }

// syncedTooLate is for clients that send no heartbeat before SyncGroup, so that their session runs
// out first. A process that crashes at its start is out at the same moment, and sends no late SyncGroup;
// where those aren't counted, or it had no record to crash on, members that stay alive beside it have to do.
func (l *loss) syncedTooLate() bool {
	if l.left() || !l.sentNoHeartbeat() || !l.triesAgain() {
		return false
	}
	b := l.s.coordinator()
	uncounted := b == nil || b.Counter(diagnose.SignalSyncGroup25).Last.Before(l.by.Add(l.session()))
	n, _ := l.pendingSync()
	return n > 0 || l.survivors > 0 && (uncounted || len(l.m.Partitions) == 0)
}

// sentNoHeartbeat says that its session ran from the end of the join phase, as nearly as the others' rejoin shows it.
func (l *loss) sentNoHeartbeat() bool {
	return l.expiredAfterJoin(l.session()) && l.pendingHigh() <= l.session()+max(l.heartbeat(), 2*defaultHeartbeat)
}

// triesAgain says that its client joined anew. A member without partitions has nothing to commit, so a
// deploy that closes it at that moment looks the same, but not twice in a row.
func (l *loss) triesAgain() bool {
	failedTwice := func(other *loss) bool { return (other.rejoinedAs(l) || l.rejoinedAs(other)) && other.sentNoHeartbeat() }
	return l.back != nil && !l.back.sameRecord && len(l.m.Partitions) > 0 || slices.ContainsFunc(l.s.losses, failedTwice)
}

// syncedAsLeader says that it never committed, and that the generation which it led got its assignment.
func (l *loss) syncedAsLeader() bool {
	return l.pendingFits() && slices.ContainsFunc(l.s.g.History.Records, func(r diagnose.GroupRecord) bool { return r.Leader == l.m.ID })
}

// mayHaveJustJoined says that it was not listed for longer than joining takes.
func (l *loss) mayHaveJustJoined() bool {
	if !l.s.classic() || l.s.hasRecords() || l.logged() {
		return l.expiredAfterJoin(l.session()) && l.back == nil && !l.longGone()
	}
	i := slices.IndexFunc(l.s.seen, func(x listing) bool { return x.has(l.m.ID) })
	return i < 0 || l.by.Sub(l.s.seen[i].from) <= max(l.rebalance(), 5*time.Minute)
}

// commitsVisible says that commits were read for the time it was a member: that
// there are none of its own only means something then. In a loop nobody commits for long, so
// a whole log of a group that has offsets counts as well.
func (l *loss) commitsVisible() bool {
	whole := !l.s.g.History.CompleteFrom.IsZero() && !l.s.g.History.CompleteFrom.After(l.joined)
	if whole && slices.ContainsFunc(l.s.g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.Committed >= 0 && l.had(p.TopicPartition) }) {
		return true
	}
	return slices.ContainsFunc(l.s.g.History.Commits, func(c diagnose.Commit) bool {
		return !c.At.Before(l.joined.Add(-l.session())) && c.At.Before(l.by)
	})
}

// neverSynced says that its SyncGroup came, too late.
func (l *loss) neverSynced() bool {
	n, _ := l.pendingSync()
	return l.pendingFits() && n > 0 && !l.s.busyErrors
}

// pendingSync counts UNKNOWN_MEMBER_ID on SyncGroup after the drop; 0 when it
// is not known.
func (l *loss) pendingSync() (float64, diagnose.Citation) {
	b := l.s.coordinator()
	if b == nil || !b.Counter(diagnose.SignalSyncGroup25).Known {
		return 0, diagnose.Citation{}
	}
	n := l.countCalls(b.Counter(diagnose.SignalSyncGroup25).Steps...)
	return n, b.Cite(diagnose.SignalSyncGroup25, fmt.Sprintf("%s on SyncGroup at broker %d since %s", say.Plural(n, "UNKNOWN_MEMBER_ID", "UNKNOWN_MEMBER_ID"), b.ID, say.Clock(l.after)))
}
