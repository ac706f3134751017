package groups

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/members"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/eviction"
)

// loss is one member that was dropped from its group.
type loss struct {
	history *groupHistory
	// member is what is known of the member, from records where there are any.
	member diagnose.RecordMember
	// sessionChanged says that its KIP-848 group has another session timeout by now, or may have.
	sessionChanged bool

	// droppedAfter and droppedBy are the earliest and the latest moment at which it can have been dropped.
	droppedAfter, droppedBy time.Time
	// lastListing is the last listing that has the member, dropListing the first without it; -1 without listings.
	lastListing, dropListing int
	// record is the record that no longer lists it, -1 when there is none yet.
	record int
	// watcherLoss is the index into Watcher.Losses, -1 when the watcher has none.
	watcherLoss int
	// lapse cites the client's metrics, where only they show the loss.
	lapse diagnose.Citation
	// joined is the end of the join phase that made it a member; zero when it
	// was a member as far back as is visible.
	joined time.Time
	// together is the number of members dropped at the same moment, itself
	// included; survivors is the number of members that stayed.
	together, survivors int

	// rejoin is its return to the group, nil while it is gone.
	rejoin *rejoin
	// successor is the id of a new member of the same client that joined before this one was dropped.
	successor string
	// successorWaited says that the successor came after this one fell silent, and waited for its session to run out.
	successorWaited bool

	// wait is what was seen of the rebalance that ended without it.
	wait rebalanceWait
	// standstill is what the records say of the time in which nobody of the group
	// committed before it was dropped.
	standstill standstill

	// silence comes from its commits. Where those can't be read, stall comes from samples of its offsets.
	silence silence
	stall   stall
	// leave is what the coordinator's LeaveGroup requests say: whether it left by itself.
	leave signalView
	// oldIDUse is what the coordinator's UNKNOWN_MEMBER_ID errors say: whether its member id was used after the
	// drop.
	oldIDUse    signalView
	client      clientView
	peers       peers
	coordinator coordinatorView
	pod         podView
	gc          gcView
	// library caches findLibrary, which most clues ask.
	library *diagnose.Witness
	// logLines are the log lines about it, as indexes into LogText.Findings.
	logLines []int
	// text holds the log lines of its group. It is set only if a log is the only evidence.
	text text.Scope
	// loggedNext is the same consumer's next loss in such a log, or nil.
	loggedNext *loss

	// stored is its entry in the group's list of departures. It is zero if no check has stored the loss.
	stored diagnose.EarlierLoss
	// restartBasis is what shows that a restart stopped the member, empty if nothing does.
	restartBasis diagnose.DepartureBasis
	// closedForRestart says that its own clues show a deploy amid trouble, so that it needs no such excuse.
	closedForRestart bool
	// isInPattern says that the group's pattern stands for the loss, which then counts as a normal close.
	isInPattern bool
	// answer is what a person has found in the consumer's log. If a measurement excludes that, answer is empty, and
	// overruled has the measurement.
	answer    eviction.LogSign
	overruled assessment

	// decision is which cause it was, as far as that can be told.
	decision decision
}

// rejoin is the return of a lost member under a new or the same id.
type rejoin struct {
	at      time.Time
	id      string
	path    string
	reading diagnose.Reading
	sameID  bool
	// elsewhere says that it returned with the same client id on another host.
	elsewhere bool
	// sameRecord says that it was back in the record that dropped it.
	sameRecord bool
}

// compareLossesByDroppedBy orders losses oldest first.
func compareLossesByDroppedBy(a, b *loss) int { return a.droppedBy.Compare(b.droppedBy) }

// isStatic says that the member has a group.instance.id.
func (l *loss) isStatic() bool { return l.member.InstanceID != "" }

// sentLeave reports whether the member is known to have left by itself.
func (l *loss) sentLeave() bool { return l.leave.answer == diagnose.Yes }

// sentNoLeave reports whether the member is known not to have left by itself. With sentLeave false too, it is
// unknown.
func (l *loss) sentNoLeave() bool { return l.leave.answer == diagnose.No }

// usedOldID reports whether its member id was used after the drop, so that its process lived.
func (l *loss) usedOldID() bool { return l.oldIDUse.answer == diagnose.Yes }

// mayHaveUsedOldID reports whether errors were counted that can be the member's own, even if they can be another's too.
func (l *loss) mayHaveUsedOldID() bool {
	return l.usedOldID() || (l.oldIDUse.answer == diagnose.Unknown && l.oldIDUse.n > 0)
}

// isFromLogOnly reports whether a log is the only evidence of the loss.
func (l *loss) isFromLogOnly() bool {
	return l.dropListing < 0 && l.watcherLoss < 0 && !l.isFromClientOnly()
}

// timeSinceDrop is the time from the drop to now.
func (l *loss) timeSinceDrop() time.Duration { return max(0, l.history.facts.At().Sub(l.droppedBy)) }

// heldPartition reports whether the partition was assigned to the member.
func (l *loss) heldPartition(p diagnose.TopicPartition) bool {
	return slices.Contains(l.member.Partitions, p)
}

// rejoinedFromSameHost reports whether the member is back, and not on another host.
func (l *loss) rejoinedFromSameHost() bool { return l.rejoin != nil && !l.rejoin.elsewhere }

// rejoinedFromOtherHost reports whether the member's client id is back on another host.
func (l *loss) rejoinedFromOtherHost() bool { return l.rejoin != nil && l.rejoin.elsewhere }

// rejoinedAs reports whether the member's client came back as the member of another loss.
func (l *loss) rejoinedAs(next *loss) bool {
	if l.loggedNext != nil {
		return l.loggedNext == next
	}

	id, isBack := l.findNextID()
	return isBack && id == next.member.ID
}

// findNextID returns the id under which the member's client went on.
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

// findPreviousLoss is the loss after which this member joined as the same client, nil without one.
func (l *loss) findPreviousLoss() *loss {
	for _, previous := range l.listAdjacentLosses() {
		if previous != l && previous.rejoinedAs(l) {
			return previous
		}
	}

	return nil
}

// findLaterDeploy returns the last member that was closed normally after this one was lost, nil without one.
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

// findLaterRestart returns when the group was restarted after its last eviction, and zero if it wasn't. Only the list
// of departures knows of a restart that found the evicted consumers out of their group.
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

// endedInDeploy reports whether the group's last member to go was closed normally, after this one
// was lost. If the group is empty now, that deploy emptied it.
func (l *loss) endedInDeploy() bool {
	deploy := l.findLaterDeploy()
	return deploy != nil && deploy == l.history.losses[len(l.history.losses)-1]
}

// name is how people find the member: by its name and its host.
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

// shortName is the member's client id, or else its member id.
func (l *loss) shortName() string { return cmp.Or(l.member.ClientID, l.member.ID) }

// distinctName returns a name that tells the member from those that were listed with it.
func (l *loss) distinctName() string {
	if l.lastListing < 0 {
		return l.shortName()
	}

	return nameMember(l.member, l.history.listings[l.lastListing])
}

// nameNextOwner returns a name that tells a present member from the others, and from this lost one.
func (l *loss) nameNextOwner(owner diagnose.RecordMember) string {
	listings := l.history.listings
	present := listings[len(listings)-1]

	if l.lastListing >= 0 {
		return nameMember(owner, listings[l.lastListing], present)
	}

	return nameMember(owner, present)
}

// nameMember is [members.Name] among the members of some listings: the client id, or a short member id if another member
// has the same client id and host.
func nameMember(member diagnose.RecordMember, among ...listing) string {
	for _, listed := range among {
		for _, other := range listed.Members {
			if other.ID != member.ID && other.ClientID == member.ClientID && other.Host == member.Host {
				return members.ShortID(member.ID, member.ClientID)
			}
		}
	}

	return cmp.Or(member.ClientID, member.ID)
}

// hostOf is a member's host as people write it: Kafka puts a slash before it.
func hostOf(m diagnose.RecordMember) string { return strings.TrimPrefix(m.Host, "/") }
