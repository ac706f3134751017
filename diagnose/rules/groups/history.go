package groups

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/members"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// Membership is what follows from records, snapshots and the watcher's losses:
// who was dropped from which group, when, and what the sources saw around it.
type Membership struct {
	*facts.Facts
	histories []*groupHistory
	// losses are those of all groups, by coordinator.
	losses  map[int32][]diagnose.Loss
	moments map[string][]time.Time
}

// History returns the membership history of a group in scope.
func (f *Membership) History(g *diagnose.Group) *groupHistory {
	i := slices.IndexFunc(f.histories, func(s *groupHistory) bool { return s.group.ID == g.ID })
	if i < 0 {
		return nil
	}
	return f.histories[i]
}

// judgeEachGroup runs a judge on every group that was asked about. Share groups are excluded: their other
// members get a lost one's records.
func (f *Membership) judgeEachGroup(judge func(s *groupHistory) diagnose.Outcome) []diagnose.Outcome {
	return f.judgeGroupsWhere(func(*diagnose.Group) bool { return true }, func(g *diagnose.Group) diagnose.Outcome {
		if g.Protocol == "share" {
			return diagnose.Excluded("the consumers of a share group share all records")
		}
		return judge(f.History(g))
	})
}

// judgeGroupsWhere returns one answer for each group that was asked about and to which the rule applies.
func (f *Membership) judgeGroupsWhere(applies func(*diagnose.Group) bool, judge func(*diagnose.Group) diagnose.Outcome) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		if applies(g) {
			o := judge(g)
			o.Subject = facts.OfGroup(g.ID)
			out = append(out, o)
		}
	}

	return out
}

// groupHistory is one group's membership over time.
type groupHistory struct {
	// noisyLeaves and noisyErrors say that other groups of the coordinator can account for its LeaveGroup requests
	// and its UNKNOWN_MEMBER_ID errors, so that these prove nothing about this group.
	noisyLeaves, noisyErrors bool
	facts                    *Membership
	group                    *diagnose.Group
	// membership is the timeline's history of the group, and listings are its member lists.
	membership timeline.Membership
	listings   []listing
	// losses are the members dropped in the window, oldest first.
	losses []*loss
	// earlier are those dropped before it, as far as the records reach.
	earlier []*loss
	// replaced are static members whose member id changed under the same
	// instance id: a restart within the session, or two processes with one id.
	replaced []*loss
	// newMembers holds, for each listing, the member ids that no earlier one has.
	newMembers [][]string
	// commits are the group's, with the members that made them.
	commits timeline.Commits
	// relisted are the members of a classic group that were listed again after they
	// had been dropped, by id, with the moment: the coordinator read its group from
	// the log again, whose last record still has them.
	relisted map[string]time.Time
	// commitTimes are the moments at which the group committed, usualCommit the usual time
	// between two of them.
	commitTimes []time.Time
	usualCommit time.Duration
	// changes caches compareRecords, by record.
	changes map[int]memberChange
	// survivorCounts caches, for a pair of listings, how many members both have.
	survivorCounts map[[2]int]int
	// takenOver are the losses for which wasTakenOver holds.
	takenOver []*loss
	// restartedSilently says that its losses are one deploy of software that sends no LeaveGroup.
	restartedSilently bool
	// Rebirth is set if the coordinator lost the group's state in the window.
	Rebirth *stateLoss
}

// coordinator returns the facts of the group's coordinator, nil if unknown.
func (s *groupHistory) coordinator() *facts.Broker { return s.facts.Broker(s.group.Coordinator) }

// title is how a headline begins. A log may not name the group.
func (s *groupHistory) title() string {
	if s.group.ID == "" {
		return "A group"
	}
	return "Group " + s.group.ID
}

// isClassic reports whether the group uses the classic protocol, not KIP-848.
func (s *groupHistory) isClassic() bool { return s.group.Protocol != "consumer" }

// hasRecords says that the group's log was read and holds its membership.
func (s *groupHistory) hasRecords() bool {
	_, found := history.FirstRecord(s.group)
	return s.group.History.Usable() && found
}

// watchedWholeWindow says that the watcher has seen the whole window.
func (s *groupHistory) watchedWholeWindow() bool { return s.facts.watchedSince(s.facts.From()) }

// hasSeenMembers says that the member list was seen at all.
func (s *groupHistory) hasSeenMembers() bool { return len(s.listings) > 0 || len(s.losses) > 0 }

// Invisible returns the sources that are needed if nothing is known of the group's members, else nil.
func (s *groupHistory) Invisible() []diagnose.Need {
	if s.hasSeenMembers() {
		return nil
	}
	if s.group.History.Usable() && s.facts.Evidence.GroupsReading.Usable() && s.group.Usable() {
		return nil // read, and empty: the group has no members
	}
	return []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedOffsets, diagnose.NeedWatcher}
}

// mayHaveLostMemberBy reports whether one of the losses can lie before a moment.
func (s *groupHistory) mayHaveLostMemberBy(t time.Time) bool {
	return slices.ContainsFunc(s.losses, func(l *loss) bool { return l.droppedAfter.Before(t) })
}

// countMembers is the number of members now, -1 when it is not known: those of the last
// listing without those that the watcher saw go since.
func (s *groupHistory) countMembers() int {
	if len(s.listings) == 0 {
		return -1
	}

	last := s.listings[len(s.listings)-1]
	n := len(last.IDs)
	for _, l := range s.losses {
		if l.dropListing < 0 && l.rejoin == nil && last.Has(l.member.ID) {
			n--
		}
	}

	return n
}

// stillHasAll reports whether the last listing has all of these members.
func (s *groupHistory) stillHasAll(ids []string) bool {
	return !slices.ContainsFunc(ids, func(id string) bool { return !s.listings[len(s.listings)-1].Has(id) })
}

// countMembersBefore is the number of members before the first loss, -1 when unknown.
func (s *groupHistory) countMembersBefore() int {
	if len(s.losses) == 0 {
		return s.countMembers()
	}

	first := s.losses[0]
	for i := first.lastListing; i >= 0; i-- {
		if l := s.listings[i]; l.IsSettled() && l.Has(first.member.ID) {
			return len(l.IDs)
		}
	}

	if first.lastListing >= 0 {
		return len(s.listings[first.lastListing].IDs)
	}

	return -1
}

// lossesDecidedFor are the losses that were decided for a class, latest last.
func (s *groupHistory) lossesDecidedFor(c diagnose.Class) []*loss {
	return slices.DeleteFunc(slices.Clone(s.losses), func(l *loss) bool { return !l.decision.is(c) })
}

// listing is the member list as one record or snapshot shows it.
type listing = timeline.Listing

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
	// awaited says that the successor came after this one fell silent, and waited for its session to run out.
	awaited bool
	// wait is what was seen of the rebalance that ended without it.
	wait rebalanceWait
	// standstill is what the records say of the time in which nobody of the group
	// committed before it was dropped.
	standstill standstill

	silence silence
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
	// logLines are the log findings about it, as indexes.
	logLines []int
	// text are the lines of its group where log text is all there is.
	text text.Scope
	// decision is which cause it was, as far as that can be told.
	decision decision
}

// isStatic says that the member has a group.instance.id.
func (l *loss) isStatic() bool { return l.member.InstanceID != "" }

// sentLeave reports whether the member is known to have left by itself.
func (l *loss) sentLeave() bool { return l.leave.answer == diagnose.Yes }

// sentNoLeave reports whether the member is known not to have left by itself. With sentLeave false too, it is
// unknown.
func (l *loss) sentNoLeave() bool { return l.leave.answer == diagnose.No }

// usedOldID reports whether its member id was used after the drop, so that its process lived.
func (l *loss) usedOldID() bool { return l.oldIDUse.answer == diagnose.Yes }

// isFromLogOnly says that log text is all there is about it.
func (l *loss) isFromLogOnly() bool { return l.dropListing < 0 && l.watcherLoss < 0 }

// timeSinceDrop is the time from the drop to now.
func (l *loss) timeSinceDrop() time.Duration { return max(0, l.history.facts.At().Sub(l.droppedBy)) }

// shortName is the member's client id, or else its member id.
func (l *loss) shortName() string { return cmp.Or(l.member.ClientID, l.member.ID) }

// nameMember is [members.Name] among the members of some listings.
func nameMember(m diagnose.RecordMember, among ...listing) string {
	for _, x := range among {
		for _, other := range x.Members {
			if other.ID != m.ID && other.ClientID == m.ClientID && other.Host == m.Host {
				return members.ShortID(m.ID, m.ClientID)
			}
		}
	}

	return cmp.Or(m.ClientID, m.ID)
}

// distinctName tells the member from those that were listed with it.
func (l *loss) distinctName() string {
	if l.lastListing < 0 {
		return l.shortName()
	}
	return nameMember(l.member, l.history.listings[l.lastListing])
}

// nameNextOwner tells a present member from the others, and from this lost one.
func (l *loss) nameNextOwner(owner diagnose.RecordMember) string {
	all := l.history.listings
	if l.lastListing >= 0 {
		return nameMember(owner, all[l.lastListing], all[len(all)-1])
	}
	return nameMember(owner, all[len(all)-1])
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

// hostOf is a member's host as people write it: Kafka puts a slash before it.
func hostOf(m diagnose.RecordMember) string { return strings.TrimPrefix(m.Host, "/") }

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

// clockSkew is how far the clocks of the bot (snapshots) and of a broker (records,
// commits) may be apart before their order means something.
const clockSkew = time.Second

// signalView is what a broker counter says about one loss.
type signalView struct {
	answer diagnose.Answer
	// n is the increase that was counted.
	n float64
	// byHeartbeat says that more than commits were rejected: a heartbeat, a JoinGroup or a SyncGroup.
	byHeartbeat bool
	// rivals is the number of losses whose moment it can be about.
	rivals int
	// why says in words why the answer is not known.
	why string
	// cite is the observation; its Path is empty when nothing was read.
	cite diagnose.Citation
	// unreadable is true when the counter could not be read at all.
	unreadable bool
}

// silence is the time between a member's last commit and its drop: at least shortest, at most longest.
//
// It is an interval: a record shows the drop when the survivors have rejoined,
// which takes up to their longest gap between polls and a heartbeat (measured:
// a session timeout of 6 s beside a slow survivor showed 12.4 s). Snapshots and
// the survivors' own commits narrow it.
type silence struct {
	// known says that a commit of the member was seen.
	known bool
	// lastCommit is when it last committed; commit is the index into History.Commits.
	lastCommit        time.Time
	commit            int
	shortest, longest time.Duration
	// commitInterval is the member's longest time between two commits before it fell silent; 0 with too few commits.
	commitInterval time.Duration
	// idle says that nothing was left to commit on its partitions, so the silence means nothing.
	idle bool
	// waited says whether records waited on its partitions when it was dropped, and waitedSince since when.
	waited      diagnose.Answer
	waitedSince time.Time
	// rejoinTime bounds the time the survivors took to rejoin; negative = unknown.
	rejoinTime time.Duration
	// survivorCommit is the index of a survivor's commit that was accepted meanwhile,
	// -1 if there is none.
	survivorCommit int
	// survivorsCommitted says that the survivors' commits were accepted all the time, with
	// no gap near a session timeout: the coordinator was well.
	survivorsCommitted bool
}

// rebalanceWait is what snapshots show of the rebalance at whose end a member was dropped.
type rebalanceWait struct {
	// seen says that a snapshot fell into the rebalance, begun that one before it exists too.
	seen, begun bool
	// listedFor is how long snapshots list the member in that rebalance. It sent heartbeats for that long, less one
	// session timeout.
	listedFor time.Duration
	// least and most bound the rebalance's length up to the drop; most is negative without a snapshot before it.
	least, most time.Duration
	// at is the first listing that has the member in that rebalance, -1 for none.
	at int
}

// standstill is the time before a drop in which nobody of a classic group
// committed, by the group's own records.
//
// Where a member's session runs out, the others work on until they hear of it,
// and rejoin at their next heartbeat and poll. Where a group waits for a member
// that does not rejoin, everybody stops at once and for the rebalance timeout;
// where it waits for a leader that does not sync, for the followers' session
// timeout on top (measured: 10.1 and 10.6 s of 12 s, 18.1 s of 6 and 12 s). Slow
// survivors alone can look like that, so it is never proof.
type standstill struct {
	// known says that the others missed their usual commits, and so were not idle.
	known bool
	// since is the last commit of a member that stayed, length from there to the
	// end of the join phase.
	since  time.Time
	length time.Duration
	// commitInterval is the others' longest time between commits before.
	commitInterval time.Duration
}

// clientView is what the lost member's own metrics say.
type clientView struct {
	known bool
	// why says in words why nothing is known.
	why string
	// longestPoll is the longest time between two polls around the drop, 0 = not seen;
	// it is recorded when the next poll begins.
	longestPoll time.Duration
	// sinceLastPoll is the longest last-poll-seconds-ago around the drop.
	sinceLastPoll time.Duration
	// scrapeGap is the longest time without a scrape of the client around the drop: a
	// frozen process cannot be scraped.
	scrapeGap time.Duration
	// scrapedWhileSilent says that it was scraped all through the silence, never a session
	// timeout apart: a frozen process cannot be scraped.
	scrapedWhileSilent bool
	// hasLastPollAge says that last-poll-seconds-ago was scraped, which shows a stall before it ends.
	hasLastPollAge bool
	// scrapedAfterRejoin says that the client was scraped soon enough after its return for longestPoll to cover the
	// stall.
	scrapedAfterRejoin bool
	// ranOn says that its scrapes went on without a gap past the drop, and their values changed. A gateway serves a
	// dead process's last values for ever.
	ranOn bool
	cite  diagnose.Citation
}

// coordinatorView says how the coordinator was while a member was lost. A coordinator
// that froze, was overloaded or just loaded drops members of healthy clients.
type coordinatorView struct {
	// healthy is yes when it served others all the time, no when something points
	// to it.
	healthy diagnose.Answer
	// sure says that what points to it leaves no room for a client's fault.
	sure bool
	// kind is "frozen", "started", "away", "overloaded" or "several groups"; empty
	// unless something points to it.
	kind string
	why  string
	cite diagnose.Citation
	// outage is set for the kind "away".
	outage diagnose.GroupOutage
	// isInferred says that nobody saw the outage: it follows from an election.
	isInferred bool
}

// podView is what the member's pod did around the loss.
type podView struct {
	// why says in words why nothing is known.
	why string
	// pod is the member's, nil when it is not known; cause is the reason that
	// Kubernetes gives for the end of its container.
	pod   *diagnose.Pod
	cause string
	// label is the pod's name, and how it is known where not by its address.
	label string
	// ended says that a process of the pod ended, or the pod itself.
	ended diagnose.Answer
	// words say what happened, as in "container app of pod shop/orders-1 was
	// restarted at 02:16:10 (OOMKilled)".
	words string
	cites []diagnose.Citation
	// throttled is the share of CPU periods in which a container had used up its
	// quota while the member was silent, negative = not known.
	throttled float64
}

// gcView is the time that the client's JVM spent in garbage collection while
// the member was silent.
type gcView struct {
	known bool
	spent time.Duration
	cite  diagnose.Citation
}

// stateLoss is the moment at which a group with members began again at its first generation.
type stateLoss struct {
	// after and by bound the moment.
	after, by time.Time
	members   int
	// unlisted says that the group has not begun again yet: its coordinator does not
	// hold it.
	unlisted bool
	// byErrorsOnly says that only the refused calls of its members tell of it.
	byErrorsOnly bool
	cite         diagnose.Citation
	// hadEpoch says that it was a KIP-848 group.
	hadEpoch bool
}

// memberChange compares a record's member list with that of the record before.
type memberChange struct {
	// stayed are the members of the record before that this one still lists.
	stayed []diagnose.RecordMember
	// joined are those that the record before did not list, and hasNewMember says that there are any.
	joined       []diagnose.RecordMember
	hasNewMember bool
}

// findSign returns a sign of the group's health, and whether it shows the group to be unwell.
func (s *groupHistory) findSign(kind diagnose.SignKind) (diagnose.Sign, bool) {
	sign, found := s.facts.HealthOf(facts.OfGroup(s.group.ID)).Sign(kind)
	return sign, found && sign.State == diagnose.Unwell
}

// hasStoppedAsWhole reports whether the group is stalled, and none of its consumers works.
func (s *groupHistory) hasStoppedAsWhole() bool {
	sign, stalled := s.findSign(diagnose.SignStalled)
	return stalled && !sign.Partial
}

// isRebalancing reports whether partitions that were given up may still lack an owner.
func (s *groupHistory) isRebalancing() bool {
	return timeline.Of(s.facts, s.group).Rebalancing
}

// isBetweenRuns reports whether the group is empty and health expects that, as of a job between its runs.
func (s *groupHistory) isBetweenRuns() bool {
	h := s.facts.HealthOf(facts.OfGroup(s.group.ID))
	return s.countMembers() == 0 && h.State == diagnose.Well && len(h.Signs) > 0
}

// peers is how the coordinator's other groups fared at the moment of a loss. Groups that lose
// members all the time are left out.
type peers struct {
	// hit lost members too; hitAtOnce are those of them whose moment is known to seconds.
	hit, hitAtOnce []string
	// spared is how many did not, as far as the watcher counted.
	spared int
}

// watchedSince reports whether the watcher has run since a moment, and so knows the other groups' losses.
func (f *Membership) watchedSince(from time.Time) bool {
	w := f.Evidence.Watcher
	return w.Usable() && !w.Since.IsZero() && !w.Since.After(from)
}

// HistoryFrom is the moment from which no record of the groups in question is missing.
func (f *Membership) HistoryFrom() (from time.Time) {
	for _, g := range f.GroupsAsked() {
		if h := g.History; h.Usable() && !h.CompleteFrom.IsZero() {
			from = facts.Latest(from, facts.Latest(h.CompleteFrom, f.From()))
		}
	}
	return from
}

// heldPartition reports whether the partition was assigned to the member.
func (l *loss) heldPartition(p diagnose.TopicPartition) bool {
	return slices.Contains(l.member.Partitions, p)
}

// rejoinedAs reports whether the member's client came back as the member of another loss.
func (l *loss) rejoinedAs(next *loss) bool {
	if l.wasReplaced() {
		return l.successor == next.member.ID
	}
	return l.rejoin != nil && l.rejoin.id == next.member.ID
}

// findPreviousLoss is the loss after which this member joined as the same client, nil without one.
func (l *loss) findPreviousLoss() *loss {
	if i := slices.IndexFunc(l.history.losses, func(before *loss) bool { return before != l && before.rejoinedAs(l) }); i >= 0 {
		return l.history.losses[i]
	}
	return nil
}

// findLaterDeploy returns the last member that was closed normally after this one was lost, nil without one.
func (l *loss) findLaterDeploy() *loss {
	if deploys := l.history.lossesDecidedFor(diagnose.RollingDeploy); len(deploys) > 0 && deploys[len(deploys)-1].droppedBy.After(l.droppedBy) {
		return deploys[len(deploys)-1]
	}
	return nil
}

// endedInDeploy reports whether the group's last member to go was closed normally, after this one
// was lost. If the group is empty now, that deploy emptied it.
func (l *loss) endedInDeploy() bool {
	deploy := l.findLaterDeploy()
	return deploy != nil && deploy == l.history.losses[len(l.history.losses)-1]
}
