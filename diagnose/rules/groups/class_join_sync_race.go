package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// joinSyncRace is the cause in which a member sends JoinGroup, and then no SyncGroup in time.
var joinSyncRace = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.JoinSyncRace,
		Corroboration: []string{"UNKNOWN_MEMBER_ID on SyncGroup or Heartbeat after the eviction: the member was alive and never synced in time"},
		Source:        "KAFKA-12890 pending sync expiry (2.8.1, 3.0.0); measured: dropped 12.02 s after joining for 12 s, while every API called the group Stable",
		Provides: append(lossSpecs(),
			diagnose.FactSpec{Name: "joined_at", Unit: diagnose.UnitTime, Meaning: "when it joined"},
			syncDueSpec(),
		),
	},
	timer:         joinTimer,
	rare:          true,
	recurs:        true,
	defaultReason: "nothing points to a join that it didn't finish",
	cause:         describeUnfinishedJoin,
	missing:       noteLeaveUnknown,
	lookAlike:     nameUnfinishedJoinLookAlike,
	describeWait:  describeUnfinishedJoinWait,
	ownFacts:      listUnfinishedJoinFacts,
	cites:         citeUnfinishedJoin,
	describeCheck: func(l *loss) string {
		return l.addBrokersLine("Whether the log of "+l.name()+" shows a join that never finished.", "pending sync request expiration")
	},
}

func describeUnfinishedJoin(l *loss, n int) clause {
	if l.logsExpiredNewID() && !l.logsLateSync() {
		return says("it", "they", "stalled while joining, until the new member id had expired")(l, n)
	}

	return says("it", "they", "stalled between JoinGroup and SyncGroup")(l, n)
}

// nameUnfinishedJoinLookAlike returns words for a second explanation of a member that seems to have sent no SyncGroup.
// A process that crashes at its first record also expires one session timeout after its join, without a commit. The
// result is "" if the coordinator counted a rejected SyncGroup, or if no such crash is possible.
func nameUnfinishedJoinLookAlike(l *loss) string {
	rejectedSyncs, _ := l.countRejectedSyncs()
	if rejectedSyncs != 0 || !l.sentNoHeartbeat() {
		return ""
	}

	if l.silence.waited == diagnose.Yes && l.mayBeCausedBy(diagnose.ProcessGone) {
		return "a crash at its first record"
	}

	return ""
}

// describeUnfinishedJoinWait returns the card's sentence on the damage done by a member that never finished joining:
// for how long nobody read the partitions that were assigned to it.
func describeUnfinishedJoinWait(l *loss) string {
	if waited := min(l.rebalanceTimeout(), l.timeAsMember()); waited > 0 {
		return "Nobody read the consumer's partitions for " + say.Ago(waited)
	}

	return "Nobody read the consumer's partitions while it was a member"
}

func listUnfinishedJoinFacts(l *loss) []diagnose.Fact {
	if l.joined.IsZero() {
		return nil
	}

	var values facts.Values
	values.Time("joined_at", l.joined)

	if due, isPending := l.findNextSyncDeadline(); isPending {
		values.Time("sync_due_at", due)
	}

	return values
}

func syncDueSpec() diagnose.FactSpec {
	return diagnose.FactSpec{Name: "sync_due_at", Unit: diagnose.UnitTime, Meaning: "when the next member would be dropped, while one that has joined since is not known to have sent its SyncGroup", Optional: true}
}

// findNextSyncDeadline predicts the next eviction for a missing SyncGroup. It looks for a member that has joined since
// this loss, and has neither committed nor led the group, so that it may be stuck in the same way. due is when the
// coordinator would drop that member, counted from the last rebalance. Until then the group looks stable. isPending is
// false if there is no such member, or that time has passed.
func (l *loss) findNextSyncDeadline() (due time.Time, isPending bool) {
	past := l.history

	lastRebalance, found := diagnose.LastRecord(past.group)
	if !found || l.lastListing < 0 {
		return due, false
	}

	mayLackSync := func(member diagnose.RecordMember) bool {
		if past.listings[l.lastListing].Has(member.ID) || diagnose.HasLed(past.group, member.ID) {
			return false
		}

		return len(past.commits.ListRequestTimes(member.ID, past.facts.At())) == 0
	}
	if !slices.ContainsFunc(lastRebalance.Members, mayLackSync) {
		return due, false
	}

	timeout := l.rebalanceTimeout()
	if l.sentNoHeartbeat() {
		timeout = l.sessionTimeout()
	}

	due = lastRebalance.At.Add(timeout)

	return due, past.facts.At().Before(due.Add(exactWithin))
}

// citeUnfinishedJoin returns the evidence that the member never finished joining: it never committed, and the
// coordinator rejected a SyncGroup afterwards. Each of the two is cited only if it was seen.
func citeUnfinishedJoin(l *loss) []diagnose.Citation {
	var cites []diagnose.Citation

	if !l.joined.IsZero() && !l.silence.known && l.commitsVisible() {
		drop := l.citeDrop()
		drop.Value = "it had joined " + say.Seconds(l.timeAsMember()) + " before, and never committed"
		cites = append(cites, drop)
	}

	if rejectedSyncs, cite := l.countRejectedSyncs(); rejectedSyncs > 0 {
		if l.history.noisyErrors {
			cite.Value += " (a broker-wide count)"
		}

		return append(cites, cite)
	}

	// The cause may come from an earlier loss of the loop, since the last one's rejection isn't scraped yet.
	if i := slices.IndexFunc(l.history.losses, (*loss).returnedWithRejectedSync); i >= 0 {
		broker := l.history.coordinator()
		words := fmt.Sprintf("broker %d rejected a SyncGroup just as the consumer came back at %s", broker.ID, say.Clock(l.history.losses[i].rejoin.at))
		cites = append(cites, broker.Cite(diagnose.SignalSyncGroup25, words))
	}

	return cites
}

// expiredAtSyncDeadline reports whether the member never committed, and was evicted one rebalance timeout after it
// joined. That is how long the coordinator waits for the SyncGroup of a member that sends heartbeats.
func (l *loss) expiredAtSyncDeadline() bool {
	return l.syncDeadline(l.groupRebalanceTimeout()).isDue()
}

// syncedTooLate reports whether the member's client keeps joining, and each time is evicted before it sends its
// SyncGroup. Some clients send no heartbeat between JoinGroup and SyncGroup, so their session expires if they are slow
// there.
//
// A process that crashes right after its start has the same timing. So the coordinator must have counted a rejected
// SyncGroup, which only a living process sends. If that counter isn't available or the member had no partitions, it is
// enough that other members stayed in the group.
func (l *loss) syncedTooLate() bool {
	if l.sentLeave() || !l.sentNoHeartbeat() || !l.keepsRejoining() {
		return false
	}

	if rejectedSyncs, _ := l.countRejectedSyncs(); rejectedSyncs > 0 {
		return true
	}

	broker := l.history.coordinator()
	syncDueBy := l.droppedBy.Add(l.sessionTimeout())
	isUncounted := broker == nil || broker.Counter(diagnose.SignalSyncGroup25).Last.Before(syncDueBy)

	return l.survivors > 0 && (isUncounted || len(l.member.Partitions) == 0)
}

// sentNoHeartbeat reports whether the member seems to have sent nothing after its JoinGroup: it never committed, and
// was evicted one session timeout after it joined.
func (l *loss) sentNoHeartbeat() bool {
	if !l.syncDeadline(l.sessionTimeout()).isDue() {
		return false
	}

	slack := max(l.heartbeatInterval(), 2*defaultHeartbeat)

	return l.timeAsMember() <= l.sessionTimeout()+slack
}

// keepsRejoining reports whether the member's client joins again after it is evicted. For a member that held
// partitions, one later rejoin shows that. For a member without partitions, one rejoin may be a deploy. There the same
// client's previous or next member must have expired one session timeout after its join, without a commit.
func (l *loss) keepsRejoining() bool {
	rejoinedLater := l.rejoin != nil && !l.rejoin.sameRecord
	if rejoinedLater && len(l.member.Partitions) > 0 {
		return true
	}

	return slices.ContainsFunc(l.listAdjacentLosses(), func(other *loss) bool {
		isSameClient := other.rejoinedAs(l) || l.rejoinedAs(other)

		return isSameClient && other.sentNoHeartbeat()
	})
}

// syncedAsLeader reports whether a member that never committed is nevertheless known to have sent its SyncGroup,
// because it was the group's leader. The coordinator writes a generation's record only when the leader's SyncGroup
// arrives.
func (l *loss) syncedAsLeader() bool {
	return (l.expiredAtSyncDeadline() || l.sentNoHeartbeat()) && diagnose.HasLed(l.history.group, l.member.ID)
}

// hungLikeAnother reports whether a member that never committed probably hung on its first records, rather than failing
// to send its SyncGroup. Both look alike, so the member is compared with another one that is known to have sent its
// SyncGroup. Either the previous owner of the same records hung on them, or the group's leader was lost with the same
// timing, as when a bad deploy makes all members hang.
func (l *loss) hungLikeAnother() bool {
	if l.expiredAtSyncDeadline() && l.pollLimit() > 0 && l.inheritedHang() {
		return true
	}

	if !l.expiredAtSyncDeadline() && !l.sentNoHeartbeat() {
		return false
	}

	leaders := l.history.lossCache.syncedAsLeader.get(func() []*loss {
		return slices.DeleteFunc(slices.Clone(l.history.losses), func(other *loss) bool { return !other.syncedAsLeader() })
	})

	return slices.ContainsFunc(leaders, func(other *loss) bool {
		return other != l && other.sentNoHeartbeat() == l.sentNoHeartbeat()
	})
}

// expiredAfterSync reports whether the member had finished joining, although it never committed and expired one session
// timeout after its join. The group's leader is known to have finished, because the coordinator writes a generation's
// record only at the leader's SyncGroup. Another member is taken to have finished if it was lost in the same way as one
// that had.
func (l *loss) expiredAfterSync() bool {
	if !l.sentNoHeartbeat() || l.sentLeave() {
		return false
	}

	return l.syncedAsLeader() || l.hungLikeAnother()
}

// mayHaveMissedLastSync reports whether a member that used to commit may have failed to send its SyncGroup in its last
// rebalance. It committed nothing after that rebalance, expired one session timeout later, and came back on its host.
// The coordinator writes the group record when the leader's SyncGroup arrives, so the record doesn't show whether a
// follower sent its own.
func (l *loss) mayHaveMissedLastSync() bool {
	assigned := l.assignedAt()
	timesKnown := l.silence.known && !assigned.IsZero() && l.sessionTimeout() != 0
	if !l.history.isClassic() || !timesKnown || l.sentLeave() {
		return false
	}

	// If the member didn't come back, it is likelier that its process was stopped while it waited in JoinGroup.
	if !l.rejoinedFromSameHost() || l.wasGroupLeader() || l.silence.lastCommit.After(assigned) {
		return false
	}

	expiry := assigned.Add(l.sessionTimeout())

	return l.droppedAfter.Before(expiry.Add(syncSlack)) && l.droppedBy.After(expiry.Add(-syncSlack))
}

// mayHaveJustJoined reports whether the member may have been lost between its JoinGroup and its SyncGroup. If group
// records date the join, the drop must have come one session timeout after it. If there are only snapshots, it is
// enough that the member hadn't committed since its last rebalance, and went soon after it or another member had
// joined.
func (l *loss) mayHaveJustJoined() bool {
	// Group records show when the member joined, so the drop must have come one session timeout after that.
	hasOnlySnapshots := l.history.isClassic() && !l.history.hasRecords() && !l.isFromLogOnly()
	if !hasOnlySnapshots {
		return l.syncDeadline(l.sessionTimeout()).isDue() && l.rejoin == nil && !l.isLongGone()
	}

	// A member that has committed since the last rebalance had finished joining.
	if rebalance, _ := l.findLastSampledRebalance(); l.stall.Commit.To.After(rebalance.To) {
		return false
	}

	// Snapshots date a join only roughly. It is enough that the loss came within a rebalance timeout of the member's
	// first listing, or soon after another member joined.
	first := l.findFirstListing()
	if first < 0 {
		return true
	}

	listedFor := l.droppedBy.Sub(l.history.listings[first].From)

	return listedFor <= max(l.rebalanceTimeout(), 5*time.Minute) || l.wentSoonAfterNewcomer()
}

// wentSoonAfterNewcomer reports whether another member joined at most a default session timeout before this member was
// dropped. A newcomer makes all members of a classic group rejoin, so this member may have been lost while it did.
func (l *loss) wentSoonAfterNewcomer() bool {
	for i, listed := range l.history.listings[:l.lastListing+1] {
		isRecent := l.droppedAfter.Sub(listed.From) <= longestUsualSession
		if i > 0 && isRecent && len(l.history.newMembers[i]) > 0 {
			return true
		}
	}

	return false
}

// commitsVisible reports whether the member's commits would have been seen, had it sent any. Either other commits from
// that time were read, or __consumer_offsets was read without a gap since the member joined and its partitions have
// committed offsets.
func (l *loss) commitsVisible() bool {
	group := l.history.group
	completeFrom := group.History.CompleteFrom

	isCompleteSinceJoin := !completeFrom.IsZero() && !completeFrom.After(l.joined)
	hasOffset := func(p diagnose.PartitionProgress) bool { return p.Committed >= 0 }

	if isCompleteSinceJoin && slices.ContainsFunc(l.listHeldProgress(), hasOffset) {
		return true
	}

	return l.history.commits.HasAnyBetween(l.joined.Add(-l.sessionTimeout()), l.droppedBy)
}

// syncedAfterEviction reports whether the member seems to have sent its SyncGroup too late. It never committed, it was
// evicted one rebalance timeout after it joined, and the coordinator rejected a SyncGroup afterwards. It is false if
// that rejection may have been another group's, since a broker counts errors for all its groups together.
func (l *loss) syncedAfterEviction() bool {
	rejectedSyncs, _ := l.countRejectedSyncs()

	return l.expiredAtSyncDeadline() && rejectedSyncs > 0 && !l.history.noisyErrors
}

// countRejectedSyncs returns how many SyncGroup requests the coordinator rejected with UNKNOWN_MEMBER_ID after the
// member's drop, and a line of evidence that says so. Such a rejection suggests that the member was dropped between its
// JoinGroup and its SyncGroup. The count is 0 if the broker's metric wasn't read.
func (l *loss) countRejectedSyncs() (float64, diagnose.Citation) {
	broker := l.history.coordinator()
	if broker == nil || !broker.Counter(diagnose.SignalSyncGroup25).Known {
		return 0, diagnose.Citation{}
	}

	rejected := l.countOwnErrors(broker.Counter(diagnose.SignalSyncGroup25).Steps...)
	words := fmt.Sprintf("%s on SyncGroup at broker %d since %s",
		say.Plural(rejected, "UNKNOWN_MEMBER_ID", "UNKNOWN_MEMBER_ID"), broker.ID, say.Clock(l.droppedAfter))

	return rejected, broker.Cite(diagnose.SignalSyncGroup25, words)
}
