package groups

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// loss is one member that went from its group, whether it closed, crashed or was evicted. It holds when that happened,
// what each source saw of it, and the cause that was decided.
//
// Several fields are indexes into the group's listings, which are its member lists from __consumer_offsets and from the
// admin API, oldest first.
type loss struct {
	history *groupHistory
	// member has the member's ids, host, partitions and timeouts, merged from all listings.
	member diagnose.RecordMember
	// sessionChanged says that the member's KIP-848 group has, or may have, another session timeout today than at the
	// time of the loss.
	sessionChanged bool

	// The coordinator dropped the member between droppedAfter and droppedBy. No source shows the exact moment for a
	// classic group.
	droppedAfter, droppedBy time.Time
	// lastListing is the index of the last member list that has the member, and dropListing that of the first without
	// it. Both are -1 if only the watcher, a log or the client's metrics show the loss.
	lastListing, dropListing int
	// record is the index of the first group record in __consumer_offsets that no longer lists the member, or -1 if
	// there is none yet.
	record int
	// watcherLoss is the index of this loss in the evidence's Watcher.Losses, or -1 if the watcher didn't see it.
	watcherLoss int
	// lapse cites the client's metric that shows its heartbeats stopping. It is set only if nothing else shows the
	// loss.
	lapse diagnose.Citation
	// joined is when the rebalance that added the member ended its join phase. It is zero if the evidence doesn't reach
	// back that far.
	joined time.Time
	// together is the number of members that were dropped at the same moment, including this one. survivors is the
	// number of members that stayed, or -1 if that isn't known.
	together, survivors int

	// rejoin is the consumer's return to the group. It is nil while the consumer is gone.
	rejoin *rejoin
	// successor is the id of a new member of the same client that joined before this member was dropped, as when a
	// killed pod restarts within the session timeout. It is empty without one.
	successor string
	// successorWaited says that the successor joined after this member had fallen silent, and so had to wait for this
	// member's session to run out.
	successorWaited bool

	// wait is what snapshots show of the rebalance during which the member was dropped.
	wait rebalanceWait
	// standstill is the time before the drop in which the other members committed nothing either, as when a rebalance
	// waits for this member.
	standstill standstill

	// silence is the time from the member's last commit to its drop, by __consumer_offsets. Where that topic can't be
	// read, stall has what the watcher's samples of the member's offsets show.
	silence silence
	stall   stall
	// leave says whether the member sent a LeaveGroup request, by the coordinator's count of those requests.
	leave signalView
	// oldIDUse says whether a request came with the member's id after the drop, by the coordinator's count of
	// UNKNOWN_MEMBER_ID errors. Such a request shows that the process was still alive.
	oldIDUse    signalView
	client      clientView
	peers       peers
	coordinator coordinatorView
	pod         podView
	gc          gcView
	// library caches the result of findLibrary, which most clues call.
	library *diagnose.Witness
	// logLines are the log lines about this loss, as indexes into the evidence's LogText.Findings.
	logLines []int
	// text holds all log lines of the member's group. It is set only if a log is the only evidence.
	text text.Scope
	// loggedNext is the same consumer's next loss, or nil. It is set only if a log is the only evidence.
	loggedNext *loss

	// stored is the entry that an earlier check has stored for this loss in the group's list of departures. It is zero
	// if there is none.
	stored diagnose.EarlierLoss
	// restartBasis is the evidence that somebody restarted the member in answer to the group's trouble, such as a
	// pressed Done button or a new host. It is empty without such evidence.
	restartBasis diagnose.DepartureBasis
	// closedForRestart says that the member closed normally and came back while the group was in trouble. Its own clues
	// show that restart, so it has no restartBasis.
	closedForRestart bool
	// isInPattern says that the loss is part of a pattern of the whole group, such as repeated restarts. The pattern
	// gets the finding, and the loss counts as a normal close.
	isInPattern bool
	// answer is what a person says they found in the consumer's log, such as a poll timeout. If a measurement excludes
	// that cause, answer is empty and overruled holds the reason.
	answer    eviction.LogSign
	overruled assessment

	// decision is the cause of the loss, or the candidates if the clues don't settle it.
	decision decision
}

// rejoin is the return of a lost member under a new or the same id.
type rejoin struct {
	at      time.Time
	id      string
	path    string
	reading diagnose.Reading
	sameID  bool
	// elsewhere says that the consumer came back on another host.
	elsewhere bool
	// sameRecord says that one group record both drops the old member and adds the new one.
	sameRecord bool
}

func compareLossesByDroppedBy(a, b *loss) int { return a.droppedBy.Compare(b.droppedBy) }

// isStatic reports whether the member has a group.instance.id.
func (l *loss) isStatic() bool { return l.member.InstanceID != "" }

// sentLeave reports whether the member is known to have left its group by itself, as with a LeaveGroup request, rather
// than being evicted by the coordinator. It is also false if the evidence doesn't show how the member went.
func (l *loss) sentLeave() bool { return l.leave.answer == diagnose.Yes }

// sentNoLeave reports whether the member is known not to have left by itself. If both this and sentLeave are false, it
// isn't known how the member went.
func (l *loss) sentNoLeave() bool { return l.leave.answer == diagnose.No }

// usedOldID reports whether the coordinator rejected a request with the member's id after the drop, which shows that
// the process was still alive.
func (l *loss) usedOldID() bool { return l.oldIDUse.answer == diagnose.Yes }

// mayHaveUsedOldID reports whether the consumer may have sent a request with its old member id after it was dropped,
// which would show that its process was still alive. The sign is an UNKNOWN_MEMBER_ID error that the coordinator
// counted then. Unlike usedOldID, it also accepts an error that may have been another member's.
func (l *loss) mayHaveUsedOldID() bool {
	return l.usedOldID() || (l.oldIDUse.answer == diagnose.Unknown && l.oldIDUse.n > 0)
}

// isFromLogOnly reports whether a log is the only evidence of the loss.
func (l *loss) isFromLogOnly() bool {
	return l.dropListing < 0 && l.watcherLoss < 0 && !l.isFromClientOnly()
}

func (l *loss) timeSinceDrop() time.Duration { return max(0, l.history.facts.At().Sub(l.droppedBy)) }

func (l *loss) heldPartition(p diagnose.TopicPartition) bool {
	return slices.Contains(l.member.Partitions, p)
}

// rejoinedFromSameHost reports whether the consumer has rejoined its group after this loss, and not from another host,
// as a replacement pod might.
func (l *loss) rejoinedFromSameHost() bool { return l.rejoin != nil && !l.rejoin.elsewhere }

// rejoinedFromOtherHost reports whether the lost member's client id has joined the group again from another host, as
// when a pod is replaced. That shows a new process, rather than the old one coming back.
func (l *loss) rejoinedFromOtherHost() bool { return l.rejoin != nil && l.rejoin.elsewhere }

// rejoinedAs reports whether the two losses hit the same consumer one after the other: after this loss it came back
// under the member id that was then lost in next.
func (l *loss) rejoinedAs(next *loss) bool {
	if l.loggedNext != nil {
		return l.loggedNext == next
	}

	id, isBack := l.findNextID()
	return isBack && id == next.member.ID
}

// findNextID returns the member id under which the consumer came back or was replaced.
func (l *loss) findNextID() (id string, found bool) {
	switch {
	case l.wasReplaced():
		return l.successor, true
	case l.rejoin != nil:
		return l.rejoin.id, true
	default:
		return "", false
	}
}

// findPreviousLoss returns the last time that the same consumer went from the group before this loss: the loss after
// which it rejoined as this member. It returns nil if the period under diagnosis has no such loss.
func (l *loss) findPreviousLoss() *loss {
	for _, previous := range l.listAdjacentLosses() {
		if previous != l && previous.rejoinedAs(l) {
			return previous
		}
	}

	return nil
}

// findLaterDeploy looks for a deploy of the group's consumers after this member was lost, since such a deploy may have
// brought a fix. It returns the loss of the last member that was shut down normally after this one, or nil if there is
// none.
func (l *loss) findLaterDeploy() *loss {
	deploys := l.history.lossesDecidedFor(diagnose.RollingDeploy)
	if len(deploys) == 0 {
		return nil
	}

	last := deploys[len(deploys)-1]
	if !last.droppedBy.After(l.droppedBy) {
		return nil
	}

	return last
}

// findLaterRestart returns when the group was restarted after its last eviction, or zero if it wasn't. A consumer that
// hangs is already out of its group when somebody restarts it, so Kafka shows no departure then. Such a restart is
// known only from what the bot has noted in its stored list of departures.
func (l *loss) findLaterRestart() time.Time {
	if l.endedInDeploy() {
		return l.findLaterDeploy().droppedBy
	}

	evictions := l.history.sumUpEvictions()
	if restart := evictions.Restart.At; restart.After(l.droppedBy) && restart.After(evictions.Last) {
		return restart
	}

	return time.Time{}
}

// endedInDeploy reports whether this member's loss was followed by a deploy: the last member to leave the group went
// later, and closed normally. If the group is empty now, the card must then put that down to the deploy, and not to
// this loss.
func (l *loss) endedInDeploy() bool {
	deploy := l.findLaterDeploy()
	return deploy != nil && deploy == l.history.losses[len(l.history.losses)-1]
}

// name returns words by which people can find the member, such as "member orders-1 on 10.0.0.7".
func (l *loss) name() string {
	who := l.distinctName()
	if who == "" {
		return "a member"
	}

	if h := hostOf(l.member); h != "" {
		return "member " + who + " on " + h
	}

	return "member " + who
}

// shortName returns a short name for the lost member in text for people: its client id or, if it has none, its member
// id.
func (l *loss) shortName() string { return cmp.Or(l.member.ClientID, l.member.ID) }

// distinctName returns a name for the member that no other member of its group had. That is its client id, or a
// shortened member id if another member had the same client id and host.
func (l *loss) distinctName() string {
	if l.lastListing < 0 {
		return l.shortName()
	}

	return nameMember(l.member, l.history.listings[l.lastListing])
}

// nameNextOwner returns a name for the present owner of the lost member's partitions. The name tells that owner from
// the lost member and from all others, even if they share a client id.
func (l *loss) nameNextOwner(owner diagnose.RecordMember) string {
	listings := l.history.listings
	present := listings[len(listings)-1]

	if l.lastListing >= 0 {
		return nameMember(owner, listings[l.lastListing], present)
	}

	return nameMember(owner, present)
}

// nameMember returns the member's client id. If another member in the given lists has the same client id and host, it
// returns a shortened member id instead, as [facts.NameMember] does.
func nameMember(member diagnose.RecordMember, among ...listing) string {
	for _, listed := range among {
		for _, other := range listed.Members {
			if other.ID != member.ID && other.ClientID == member.ClientID && other.Host == member.Host {
				return facts.ShortMemberID(member.ID, member.ClientID)
			}
		}
	}

	return cmp.Or(member.ClientID, member.ID)
}

// hostOf is a member's host as people write it: Kafka puts a slash before it.
func hostOf(m diagnose.RecordMember) string { return strings.TrimPrefix(m.Host, "/") }
