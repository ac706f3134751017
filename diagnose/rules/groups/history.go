package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline/history"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// Membership is what follows from records, snapshots and the watcher's losses:
// who was dropped from which group, when, and what the sources saw around it.
type Membership struct {
	*facts.Facts
	histories []*groupHistory
	// losses are those of all groups, by coordinator.
	losses map[int32][]diagnose.Loss
	// lossMoments are the times at which groups lost members, by group.
	lossMoments map[string][]time.Time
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
	always := func(*diagnose.Group) bool { return true }

	return f.judgeGroupsWhere(always, func(group *diagnose.Group) diagnose.Outcome {
		if group.Protocol == "share" {
			return diagnose.Excluded("the consumers of a share group share all records")
		}

		return judge(f.History(group))
	})
}

// judgeGroupsWhere returns one answer for each group that was asked about and to which the rule applies.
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

// groupHistory is one group's membership over time.
type groupHistory struct {
	facts *Membership
	group *diagnose.Group

	// noisyLeaves and noisyErrors say that other groups of the coordinator can account for its LeaveGroup requests
	// and its UNKNOWN_MEMBER_ID errors, so that these prove nothing about this group.
	noisyLeaves, noisyErrors bool
	// hasUnknownSenders says that the coordinator keeps counting requests that no known loss accounts for.
	hasUnknownSenders bool

	// membership is the timeline's history of the group, and listings are its member lists.
	membership timeline.Membership
	listings   []listing
	// losses are the members dropped in the window, oldest first.
	losses []*loss
	// earlier are the members dropped before the window, as far as the records reach.
	earlier []*loss
	// open are the members that have only just gone, and may turn out to have been restarted. They are no losses yet.
	open []*loss
	// remembered is what the server knows of the group from earlier checks.
	remembered diagnose.EarlierGroup
	// replaced are static members whose member id changed under the same
	// instance id: a restart within the session, or two processes with one id.
	replaced []*loss
	// newMembers holds, for each listing, the member ids that no earlier one has.
	newMembers [][]string

	// commits are the group's commits, with the members that made them.
	commits timeline.Commits
	// relisted are the members of a classic group that were listed again after they
	// had been dropped, by id, with the moment: the coordinator read its group from
	// the log again, whose last record still has them.
	relisted map[string]time.Time
	// commitTimes are the moments at which the group committed, usualCommit the usual time
	// between two of them.
	commitTimes         []time.Time
	usualCommitInterval time.Duration

	// changes caches compareRecords, by record.
	changes map[int]memberChange
	// survivorCommits caches sumUpSurvivors, by record.
	survivorCommits map[int]diagnose.SurvivorCommits
	// survivorCounts caches, for a pair of listings, how many members both have.
	survivorCounts map[[2]int]int

	cache     groupCache
	lossCache lossCache

	// pattern is what keeps happening to its members, if anything does.
	pattern pattern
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

// hasRecords reports whether __consumer_offsets was read, and holds records of the group's membership.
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

	// If everything was read and no member was seen, the group has none.
	if s.group.History.Usable() && s.facts.Evidence.GroupsReading.Usable() && s.group.Usable() {
		return nil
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
	count := len(last.IDs)

	for _, l := range s.losses {
		if l.dropListing < 0 && l.rejoin == nil && last.Has(l.member.ID) {
			count--
		}
	}

	return count
}

// stillHasAll reports whether the last listing has all of these members.
func (s *groupHistory) stillHasAll(ids []string) bool {
	for _, id := range ids {
		if !s.listings[len(s.listings)-1].Has(id) {
			return false
		}
	}

	return true
}

// countMembersBefore is the number of members before the first loss, -1 when unknown.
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

// lossesDecidedFor are the losses that were decided for a class, latest last.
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

// clockSkew is how far the clocks of the bot (snapshots) and of a broker (records,
// commits) may be apart before their order means something.
const clockSkew = time.Second

// stateLoss is the moment at which a group with members began again at its first generation.
type stateLoss struct {
	// after and by bound the moment.
	after, by time.Time
	// members is how many the group had.
	members int
	// unlisted says that the group has not begun again yet: its coordinator does not
	// hold it.
	unlisted bool
	// byErrorsOnly says that its members' rejected requests are the only evidence.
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
	groupHealth := s.facts.HealthOf(facts.OfGroup(s.group.ID))

	return s.countMembers() == 0 && groupHealth.State == diagnose.Well && len(groupHealth.Signs) > 0
}

// watchedSince reports whether the watcher has run since a moment, and so knows the other groups' losses.
func (f *Membership) watchedSince(from time.Time) bool {
	watcher := f.Evidence.Watcher

	return watcher.Usable() && !watcher.Since.IsZero() && !watcher.Since.After(from)
}

// HistoryFrom is the moment from which no record of the groups in question is missing.
func (f *Membership) HistoryFrom() (from time.Time) {
	for _, group := range f.GroupsAsked() {
		if group.History.Usable() && !group.History.CompleteFrom.IsZero() {
			completeFrom := moment.Later(group.History.CompleteFrom, f.From())
			from = moment.Later(from, completeFrom)
		}
	}

	return from
}
