package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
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
	timer:   joinTimer,
	missing: noteLeaveUnknown,
	lookAlike: func(l *loss) string {
		if n, _ := l.countRejectedSyncs(); n == 0 && l.sentNoHeartbeat() && l.silence.waited == diagnose.Yes && l.mayBeCausedBy(diagnose.ProcessGone) {
			return "a crash at its first record"
		}
		return ""
	},
	rare: true, recurs: true, defaultReason: "nothing points to a join that it didn't finish",
	describeWait: func(l *loss) (wait, takeover string) {
		wait = "Nobody read its partitions while it was a member"
		if waited := min(l.rebalanceTimeout(), l.timeAsMember()); waited > 0 {
			wait = "Nobody read its partitions for " + say.Ago(waited)
		}
		return wait, ". Then the others took them over"
	},
	cause: says("it", "they", "stalled between JoinGroup and SyncGroup"),
	describeCheck: func(*loss) string {
		return "“Pending sync request expiration” in the broker's log: it never finished joining."
	},
	ownFacts: func(l *loss) []diagnose.Fact {
		var v facts.Values
		v.Time("joined_at", l.joined)
		v.Seconds("pending_seconds", l.timeAsMember())
		return v
	},
	cites: func(l *loss) []diagnose.Citation {
		var out []diagnose.Citation
		if c := l.citeDrop(); !l.joined.IsZero() && !l.silence.known && l.commitsVisible() {
			c.Value = "it had joined " + say.Seconds(l.timeAsMember()) + " before, and never committed"
			out = append(out, c)
		}

		if n, c := l.countRejectedSyncs(); n > 0 {
			if l.history.noisyErrors {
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
	return l.history.isClassic() && !l.joined.IsZero() && !l.silence.known && timeout > 0 &&
		max(0, l.droppedAfter.Sub(l.joined)) <= timeout+syncSlack && l.timeAsMember() >= timeout-pollSlack && l.commitsVisible()
}

// expiredAtRebalanceTimeout reports whether the member never committed, and was evicted one rebalance timeout
// after it joined.
func (l *loss) expiredAtRebalanceTimeout() bool { return l.expiredAfterJoin(l.rebalanceTimeout()) }

// syncedTooLate reports whether the member's session expired before its SyncGroup, again and again; some clients
// send no heartbeat until then. A crash at start has the same timing, so a late SyncGroup must have been
// counted. Where none can be, other members that stay alive are enough.
func (l *loss) syncedTooLate() bool {
	if l.sentLeave() || !l.sentNoHeartbeat() || !l.keepsRejoining() {
		return false
	}
	b := l.history.coordinator()
	uncounted := b == nil || b.Counter(diagnose.SignalSyncGroup25).Last.Before(l.droppedBy.Add(l.sessionTimeout()))
	n, _ := l.countRejectedSyncs()
	return n > 0 || (l.survivors > 0 && (uncounted || len(l.member.Partitions) == 0))
}

// sentNoHeartbeat reports whether the member never committed, and was evicted one session timeout after it
// joined.
func (l *loss) sentNoHeartbeat() bool {
	return l.expiredAfterJoin(l.sessionTimeout()) && l.timeAsMember() <= l.sessionTimeout()+max(l.heartbeatInterval(), 2*defaultHeartbeat)
}

// keepsRejoining reports whether the same client joined again. A member without partitions looks like one that a
// deploy closed, so it must have failed twice in a row.
func (l *loss) keepsRejoining() bool {
	failedTwice := func(other *loss) bool { return (other.rejoinedAs(l) || l.rejoinedAs(other)) && other.sentNoHeartbeat() }
	return (l.rejoin != nil && !l.rejoin.sameRecord && len(l.member.Partitions) > 0) || slices.ContainsFunc(l.history.losses, failedTwice)
}

// syncedAsLeader reports whether the member never committed but led a generation that has a record. The record
// is written at the leader's SyncGroup, so it did sync.
func (l *loss) syncedAsLeader() bool {
	return (l.expiredAtRebalanceTimeout() || l.sentNoHeartbeat()) && history.HasLed(l.history.group, l.member.ID)
}

// hungLikeAnother reports whether a member that is known to have synced went the same way: the owner of its
// records before it, or the leader, as when a deploy makes all hang.
func (l *loss) hungLikeAnother() bool {
	wentAlike := func(other *loss) bool {
		return other != l && other.syncedAsLeader() && other.sentNoHeartbeat() == l.sentNoHeartbeat()
	}

	if l.expiredAtRebalanceTimeout() && l.pollLimit() > 0 && l.inheritedHang() {
		return true
	}

	return (l.expiredAtRebalanceTimeout() || l.sentNoHeartbeat()) && slices.ContainsFunc(l.history.losses, wentAlike)
}

// expiredAfterSync reports whether the member sent no heartbeat after a join that it, or a member like it, is known to
// have finished.
func (l *loss) expiredAfterSync() bool {
	return l.sentNoHeartbeat() && !l.sentLeave() && (l.syncedAsLeader() || l.hungLikeAnother())
}

// mayHaveMissedLastSync reports whether a follower that had worked before took part in a rebalance, and then fell silent
// at once. The record is written at the leader's SyncGroup, so it doesn't show whether a follower sent its own.
func (l *loss) mayHaveMissedLastSync() bool {
	assigned := l.assignedAt()
	if !l.history.isClassic() || !l.silence.known || assigned.IsZero() || l.sessionTimeout() == 0 || l.sentLeave() {
		return false
	}

	// Without its return, a process that was stopped while it waited in JoinGroup is likelier.
	if !l.isBackOnItsHost() || l.wasGroupLeader() || l.silence.lastCommit.After(assigned) {
		return false
	}

	expiry := assigned.Add(l.sessionTimeout())

	return l.droppedAfter.Before(expiry.Add(syncSlack)) && l.droppedBy.After(expiry.Add(-syncSlack))
}

// mayHaveJustJoined reports whether the member may have been lost while joining: one session timeout after its
// join by the records, or by snapshots within a rebalance timeout of its first one, or soon after another member came.
func (l *loss) mayHaveJustJoined() bool {
	if !l.history.isClassic() || l.history.hasRecords() || l.isFromLogOnly() {
		return l.expiredAfterJoin(l.sessionTimeout()) && l.rejoin == nil && !l.isLongGone()
	}
	i := l.findFirstListing()
	return i < 0 || l.droppedBy.Sub(l.history.listings[i].From) <= max(l.rebalanceTimeout(), 5*time.Minute) || l.wentSoonAfterNewcomer()
}

// wentSoonAfterNewcomer reports whether another member joined within a usual session timeout before the drop. All
// members join again then.
func (l *loss) wentSoonAfterNewcomer() bool {
	for i, listed := range l.history.listings[:l.lastListing+1] {
		isRecent := l.droppedAfter.Sub(listed.From) <= longestUsualSession
		if i > 0 && isRecent && len(l.history.newMembers[i]) > 0 {
			return true
		}
	}

	return false
}

// commitsVisible reports whether commits of the member would have been seen: others were read for that time, or
// the log is complete and its partitions have offsets.
func (l *loss) commitsVisible() bool {
	whole := !l.history.group.History.CompleteFrom.IsZero() && !l.history.group.History.CompleteFrom.After(l.joined)
	if whole && slices.ContainsFunc(l.history.group.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.Committed >= 0 && l.heldPartition(p.TopicPartition) }) {
		return true
	}
	from := l.joined.Add(-l.sessionTimeout())
	return l.history.commits.HasAnyBetween(from, l.droppedBy)
}

// syncedAfterEviction reports whether the member was evicted at its rebalance timeout, and its SyncGroup was
// rejected afterwards.
func (l *loss) syncedAfterEviction() bool {
	n, _ := l.countRejectedSyncs()
	return l.expiredAtRebalanceTimeout() && n > 0 && !l.history.noisyErrors
}

// countRejectedSyncs counts UNKNOWN_MEMBER_ID on SyncGroup after the drop; 0 when it
// is not known.
func (l *loss) countRejectedSyncs() (float64, diagnose.Citation) {
	b := l.history.coordinator()
	if b == nil || !b.Counter(diagnose.SignalSyncGroup25).Known {
		return 0, diagnose.Citation{}
	}
	n := l.countOwnErrors(b.Counter(diagnose.SignalSyncGroup25).Steps...)
	return n, b.Cite(diagnose.SignalSyncGroup25, fmt.Sprintf("%s on SyncGroup at broker %d since %s", say.Plural(n, "UNKNOWN_MEMBER_ID", "UNKNOWN_MEMBER_ID"), b.ID, say.Clock(l.droppedAfter)))
}
