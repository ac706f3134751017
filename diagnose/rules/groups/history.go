package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Membership is the history of every group's members: who was dropped and when, and what each source saw around that
// moment. It is worked out from __consumer_offsets, the admin API and the watcher.
type Membership struct {
	*facts.Facts
	histories []*groupHistory
	// losses holds the lost members of all groups, by the broker id of their coordinator.
	losses map[int32][]diagnose.Loss
	// lossMoments are the times at which groups lost members, by group.
	lossMoments map[string][]time.Time
}

// History returns what the check knows of a consumer group's members over time, such as who joined and who was lost. It
// returns nil if the group isn't among those that the check has read.
func (f *Membership) History(g *diagnose.Group) *groupHistory {
	i := slices.IndexFunc(f.histories, func(s *groupHistory) bool { return s.group.ID == g.ID })
	if i < 0 {
		return nil
	}
	return f.histories[i]
}

// judgeEachGroup calls judge, which tests one cause of lost members, for each consumer group that the diagnosis was
// asked about, and returns the answers. For a share group the cause is ruled out without calling judge, because the
// other members of such a group simply get the records of a lost one.
func (f *Membership) judgeEachGroup(judge func(s *groupHistory) diagnose.Outcome) []diagnose.Outcome {
	always := func(*diagnose.Group) bool { return true }

	return f.judgeGroupsWhere(always, func(group *diagnose.Group) diagnose.Outcome {
		if group.Protocol == "share" {
			return diagnose.Excluded("the consumers of a share group share all records")
		}

		return judge(f.History(group))
	})
}

// judgeGroupsWhere runs one diagnostic rule on the consumer groups that the diagnosis was asked about. It calls judge
// for each group for which applies is true, and returns the answers, each labelled with its group.
func (f *Membership) judgeGroupsWhere(
	applies func(*diagnose.Group) bool, judge func(*diagnose.Group) diagnose.Outcome,
) []diagnose.Outcome {
	var outcomes []diagnose.Outcome
	for _, group := range f.GroupsAsked() {
		if applies(group) {
			outcome := judge(group)
			outcome.Subject = facts.OfGroup(group.ID)
			outcomes = append(outcomes, outcome)
		}
	}

	return outcomes
}

// groupHistory is what is known of one group's members over time: who was listed when, who was lost, and who committed.
type groupHistory struct {
	facts *Membership
	group *diagnose.Group

	// noisyLeaves says that the coordinator keeps counting LeaveGroup requests which this group's losses don't explain.
	// noisyErrors says that its UNKNOWN_MEMBER_ID errors may be those of other groups. A rise in a noisy counter proves
	// nothing about this group.
	noisyLeaves, noisyErrors bool
	// hasUnknownSenders says that the coordinator keeps counting UNKNOWN_MEMBER_ID errors or LeaveGroup requests that
	// no known loss accounts for.
	hasUnknownSenders bool

	// membership is the group's history as package timeline has read it. listings are its member lists, oldest first:
	// one for each record in __consumer_offsets and each snapshot from the admin API.
	membership timeline.Membership
	listings   []listing
	// losses are the members that were dropped in the window that this check judges, oldest first.
	losses []*loss
	// earlier are the last members that were dropped before the window. They show whether evictions repeat.
	earlier []*loss
	// open are the members that have only just gone while the group was in trouble. A new pod may yet show that
	// somebody restarted them, so they aren't among the losses.
	open []*loss
	// remembered is what the bot's server has stored about the group from earlier checks.
	remembered diagnose.EarlierGroup
	// replaced are static members whose group.instance.id passed to a new member id without a rebalance. Either the
	// process restarted within its session timeout, or two processes share that instance id.
	replaced []*loss
	// newMembers holds, for each of the listings, the ids of the members that appear there for the first time.
	newMembers [][]string

	// commits are the group's commits, with the members that made them.
	commits timeline.Commits
	// relisted holds the classic members that were dropped and then listed again, by member id, with the time of that
	// listing. This happens when a coordinator reloads the group from __consumer_offsets, whose last record still has
	// them.
	relisted map[string]time.Time
	// commitTimes are the moments at which any member committed. usualCommitInterval is the median time between two
	// recent commits of the group.
	commitTimes         []time.Time
	usualCommitInterval time.Duration

	// changes caches the results of compareRecords, by the index of the group record.
	changes map[int]memberChange
	// survivorCommits caches the results of sumUpSurvivors, by the index of the group record.
	survivorCommits map[int]diagnose.SurvivorCommits
	// survivorCounts caches, for a pair of listings, how many members both have.
	survivorCounts map[[2]int]int

	cache     groupCache
	lossCache lossCache

	// pattern is what keeps happening to the members of the whole group, such as restarts on one host. It is zero if
	// nothing does.
	pattern pattern
	// mayKeepRestarting says that a host keeps losing members that committed until they went. Samples of offsets don't
	// show whether something restarts them, or a very short timeout runs out.
	mayKeepRestarting bool
	// takenOver are the lost members that a new process of the same client clearly replaced before their sessions ran
	// out.
	takenOver []*loss
	// restartedSilently says that all the group's losses are one deploy of software that closes without a LeaveGroup
	// request, such as Kafka Streams.
	restartedSilently bool
	// Rebirth says when the coordinator lost the group's state. It is nil unless that happened in the window.
	Rebirth *stateLoss
}

func (s *groupHistory) coordinator() *facts.Broker { return s.facts.Broker(s.group.Coordinator) }

// title returns the start of a headline, such as "Group orders". It is "A group" if the only evidence is a log that
// doesn't name the group.
func (s *groupHistory) title() string {
	if s.group.ID == "" {
		return "A group"
	}
	return "Group " + s.group.ID
}

// isClassic reports whether the group uses the classic protocol, not KIP-848.
func (s *groupHistory) isClassic() bool { return s.group.Protocol != "consumer" }

// hasRecords reports whether __consumer_offsets was read, and holds records of the group's membership.
func (s *groupHistory) hasRecords() bool {
	_, found := diagnose.FirstRecord(s.group)

	return s.group.History.Usable() && found
}

// watchedWholeWindow reports whether the bot's background polling of consumer groups (the watcher) has been running for
// the whole period that this check examines. If not, as just after the bot's start, members may have come and gone
// unseen.
func (s *groupHistory) watchedWholeWindow() bool { return s.facts.watchedSince(s.facts.From()) }

// hasSeenMembers reports whether the check has any evidence of who was in the consumer group: at least one member list,
// or at least one member that is known to have gone.
func (s *groupHistory) hasSeenMembers() bool { return len(s.listings) > 0 || len(s.losses) > 0 }

// Invisible returns nil if the group's members are known, even if there are none. Otherwise it returns the sources that
// could show them, for a finding to name as missing.
func (s *groupHistory) Invisible() []diagnose.Need {
	if s.hasSeenMembers() {
		return nil
	}

	// If everything was read and no member was seen, the group has none.
	if s.group.History.Usable() && s.facts.Evidence.GroupsReading.Usable() && s.group.Usable() {
		return nil
	}

	return []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedOffsets, diagnose.NeedWatcher}
}

// mayHaveLostMemberBy reports whether the group may have lost a member before t, within the period that the diagnosis
// examines. The time of a drop is known only as a range, so it is enough that the range begins before t.
func (s *groupHistory) mayHaveLostMemberBy(t time.Time) bool {
	return slices.ContainsFunc(s.losses, func(l *loss) bool { return l.droppedAfter.Before(t) })
}

// countMembers returns how many members the group has now, or -1 if that isn't known. It takes the last member list,
// and subtracts the members that the watcher has seen go since.
func (s *groupHistory) countMembers() int {
	if len(s.listings) == 0 {
		return -1
	}

	last := s.listings[len(s.listings)-1]
	count := len(last.IDs)

	for _, l := range s.losses {
		if l.dropListing < 0 && l.rejoin == nil && last.Has(l.member.ID) {
			count--
		}
	}

	return count
}

// stillHasAll reports whether all of these member ids are still in the consumer group, according to its newest member
// list.
func (s *groupHistory) stillHasAll(ids []string) bool {
	for _, id := range ids {
		if !s.listings[len(s.listings)-1].Has(id) {
			return false
		}
	}

	return true
}

// countMembersBefore returns how many members the consumer group had before it lost the first of them in the period
// that the check examines, or -1 if that isn't known. If the group lost none, it returns the present number.
func (s *groupHistory) countMembersBefore() int {
	if len(s.losses) == 0 {
		return s.countMembers()
	}

	first := s.losses[0]
	for i := first.lastListing; i >= 0; i-- {
		if listed := s.listings[i]; listed.IsSettled() && listed.Has(first.member.ID) {
			return len(listed.IDs)
		}
	}

	if first.lastListing >= 0 {
		return len(s.listings[first.lastListing].IDs)
	}

	return -1
}

// lossesDecidedFor returns the group's lost members whose diagnosed cause is c, such as a session timeout. The oldest
// loss comes first.
func (s *groupHistory) lossesDecidedFor(c diagnose.Class) (decided []*loss) {
	for _, l := range s.losses {
		if l.decision.is(c) {
			decided = append(decided, l)
		}
	}

	return decided
}

// listing is the member list as one record or snapshot shows it.
type listing = timeline.Listing

// clockSkew is by how much the bot's clock, which dates snapshots, may differ from a broker's, which dates records and
// commits. Two events that are closer together than this may have happened in either order.
const clockSkew = time.Second

// stateLoss describes when the coordinator forgot a group that had members, so that the group's generation starts over.
type stateLoss struct {
	// The state was lost between after and by.
	after, by time.Time
	// members is how many members the group had before.
	members int
	// unlisted says that no broker lists the group now, because no member has joined it again.
	unlisted bool
	// byErrorsOnly says that the only evidence is a rise in GROUP_ID_NOT_FOUND errors.
	byErrorsOnly bool
	cite         diagnose.Citation
	// hadEpoch says that it was a KIP-848 group.
	hadEpoch bool
}

// memberChange is the difference between the member list of a group record and that of the record before.
type memberChange struct {
	// stayed are the members of the record before that this one still lists.
	stayed []diagnose.RecordMember
	// joined are the members that the record before didn't list. hasNewMember says that there is at least one.
	joined       []diagnose.RecordMember
	hasNewMember bool
}

// findSign returns the measurement of one symptom of this group, such as committed offsets that have stopped or lag
// that grows. The second result is true only if the group has that symptom, and badly enough to count as unwell.
// Package health makes these measurements.
func (s *groupHistory) findSign(kind diagnose.SignKind) (diagnose.Sign, bool) {
	sign, found := s.facts.HealthOf(facts.OfGroup(s.group.ID)).Sign(kind)
	return sign, found && sign.State == diagnose.Unhealthy
}

// hasStoppedAsWhole reports whether the whole group has stopped committing, and not just some of its partitions.
func (s *groupHistory) hasStoppedAsWhole() bool {
	sign, stalled := s.findSign(diagnose.SignStalled)
	return stalled && !sign.Partial
}

// isRebalancing reports whether the group is in a rebalance now, so that some partitions may have no owner.
func (s *groupHistory) isRebalancing() bool {
	return timeline.Of(s.facts, s.group).Rebalancing
}

// isBetweenRuns reports whether the group has no members and was judged healthy all the same, like a batch job between
// two runs. Its consumers left because their work was done, so the empty group is no sign of trouble.
func (s *groupHistory) isBetweenRuns() bool {
	groupHealth := s.facts.HealthOf(facts.OfGroup(s.group.ID))

	return s.countMembers() == 0 && groupHealth.State == diagnose.Healthy && len(groupHealth.Signs) > 0
}

// watchedSince reports whether the bot's watcher, which keeps polling Kafka for the members of all groups, has been
// running since the time from. If so, the bot knows of every member that any group has lost since then.
func (f *Membership) watchedSince(from time.Time) bool {
	watcher := f.Evidence.Watcher

	return watcher.Usable() && !watcher.Since.IsZero() && !watcher.Since.After(from)
}

// HistoryFrom returns how far back the diagnosis can see the membership of all groups that it was asked about, by
// reading __consumer_offsets without a gap. That is the start of the examined period, or later if compaction or a limit
// on reading cut the history short. It is zero if no history was read.
func (f *Membership) HistoryFrom() (from time.Time) {
	for _, group := range f.GroupsAsked() {
		if group.History.Usable() && !group.History.CompleteFrom.IsZero() {
			completeFrom := timeline.Later(group.History.CompleteFrom, f.From())
			from = timeline.Later(from, completeFrom)
		}
	}

	return from
}
