package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// findLosses compares the group's successive member lists, and adds a loss for each member that is in one list and
// missing from the next.
func (s *groupHistory) findLosses() {
	for _, departure := range s.membership.ListDepartures() {
		l := s.addLoss(departure.Member.ID, departure.Last, departure.Last+1)
		if departure.Relisted >= 0 {
			s.handleRelisted(l, s.listings[departure.Relisted])
		}
	}

	s.mergeSimultaneousLosses()
	s.splitLossesByKind()
}

// handleRelisted handles a lost member id that appears in a later member list. A classic member never gets its id back,
// so the loss wasn't real: two clocks disagreed, or the coordinator reloaded the group. That loss is cancelled. A
// KIP-848 member keeps its id, and has rejoined.
func (s *groupHistory) handleRelisted(l *loss, again listing) {
	withinClockSkew := again.From.Sub(l.droppedBy) <= 2*clockSkew
	dropIsRecord := l.dropRecord().KIP848 && s.listings[l.dropListing].Record == l.record
	recordsShowBoth := dropIsRecord && again.Record > l.record // the broker's clock dated both, so clock skew can't explain them

	switch {
	case s.isClassic():
		if !withinClockSkew {
			s.relisted[l.member.ID] = again.From
		}
		l.cancelDrop()
	case withinClockSkew && !recordsShowBoth:
		l.cancelDrop()
	case l.rejoin == nil:
		l.rejoin = &rejoin{at: again.From, id: l.member.ID, path: again.Path, reading: again.Reading, sameID: true}
	}
}

// cancelDrop withdraws a loss when the member turns out never to have left its group, as when two sources disagree only
// because of their clocks. It clears the time at which the member was dropped. [groupHistory.splitLossesByKind] later
// discards every loss without that time.
func (l *loss) cancelDrop() { l.droppedBy = time.Time{} }

// addLoss adds a loss for the member with the given id, and returns it. last is the index of the last member list that
// has the member, and drop is the index of the first list without it.
func (s *groupHistory) addLoss(id string, last, drop int) *loss {
	l := &loss{
		history:      s,
		member:       s.mergeMember(id, last),
		lastListing:  last,
		dropListing:  drop,
		droppedAfter: s.listings[last].Until,
		droppedBy:    s.listings[drop].From,
		joined:       s.membership.FindJoin(id),
		record:       -1,
		watcherLoss:  -1,
	}

	if l.droppedBy.Before(l.droppedAfter) {
		l.droppedAfter, l.droppedBy = l.droppedBy, l.droppedAfter
	}

	for _, listed := range s.listings[drop:] {
		if listed.Record >= 0 && !listed.Has(id) {
			l.record = listed.Record
			break
		}
	}

	l.survivors = s.countSurvivorsBetween(last, drop)
	l.together = len(s.listings[last].IDs) - l.survivors
	l.measureRebalanceWait()

	s.losses = append(s.losses, l)

	return l
}

// countSurvivorsBetween counts the members that stayed in the group from one of its member lists to a later one. last
// and drop are the indexes of those lists. The result is cached, since it is needed for every member that was lost
// between them.
func (s *groupHistory) countSurvivorsBetween(last, drop int) int {
	pair := [2]int{last, drop}
	if survivors, known := s.survivorCounts[pair]; known {
		return survivors
	}

	survivors := 0
	for _, id := range s.listings[last].IDs {
		if s.listings[drop].Has(id) {
			survivors++
		}
	}

	s.survivorCounts[pair] = survivors

	return survivors
}

// mergeMember combines what all the group's member lists say about one member, since no single list has everything. For
// example, only the records in __consumer_offsets have its timeouts. The member's partitions are the last ones that it
// held up to the list with index last.
func (s *groupHistory) mergeMember(id string, last int) diagnose.RecordMember {
	merged := diagnose.RecordMember{ID: id}
	for i, listed := range s.listings {
		member, found := listed.Find(id)
		if !found {
			continue
		}

		if len(member.Partitions) == 0 || i > last {
			member.Partitions = merged.Partitions
		}

		if member.SessionTimeoutMS == 0 && member.RebalanceTimeoutMS == 0 {
			member.SessionTimeoutMS = merged.SessionTimeoutMS
			member.RebalanceTimeoutMS = merged.RebalanceTimeoutMS
		}

		if member.ClientID == "" && member.Host == "" { // a client id alone may really be empty
			member.ClientID = merged.ClientID
			member.Host = merged.Host
			member.InstanceID = merged.InstanceID
		}

		merged = member
	}

	if !s.isClassic() && merged.SessionTimeoutMS == 0 {
		merged.SessionTimeoutMS = s.serverSession()
	}

	merged.SessionTimeoutMS = cmp.Or(merged.SessionTimeoutMS, s.group.SessionTimeoutMS)
	merged.RebalanceTimeoutMS = cmp.Or(merged.RebalanceTimeoutMS, s.group.MaxPollIntervalMS)

	return merged
}

// assignedAt returns when the member last got its assignment, which is the time of the last group record that lists it.
// It is zero if no group record lists the member.
func (l *loss) assignedAt() time.Time {
	for _, listed := range slices.Backward(l.history.listings[:l.lastListing+1]) {
		if listed.Record >= 0 && listed.Has(l.member.ID) {
			return listed.From
		}
	}
	return time.Time{}
}

// compareRecords returns who stayed and who joined between a group record and the one before. The result is empty for
// the first record. It is cached, since all members that one record drops need it.
func (s *groupHistory) compareRecords(record int) memberChange {
	if change, known := s.changes[record]; known {
		return change
	}

	step, found := s.membership.StepTo(record)
	if !found {
		return memberChange{}
	}

	joined := step.ListJoined()
	s.changes[record] = memberChange{stayed: step.ListStayed(), joined: joined, hasNewMember: len(joined) > 0}

	return s.changes[record]
}

// dropRecord returns the group's member list right after this member was dropped, from the first group metadata record
// in __consumer_offsets that no longer has the member. It is zero if there is no such record yet.
func (l *loss) dropRecord() listing { return l.history.membership.ListingOf(l.record) }

// splitLossesByKind divides the losses that were found. Those in the window stay in s.losses, and older ones go to
// s.earlier. A static member whose instance id passed to a new member without a rebalance goes to s.replaced. Losses
// that turned out not to be real are discarded.
func (s *groupHistory) splitLossesByKind() {
	var inWindow []*loss
	for _, l := range s.losses {
		switch {
		case l.droppedBy.IsZero(), l.droppedAfter.After(s.facts.At()): // cancelled, or after the window
		case l.droppedBy.Before(s.facts.From()):
			if !s.wasReplacedInPlace(l) {
				s.earlier = append(s.earlier, l)
			}
		case s.wasReplacedInPlace(l):
			s.replaced = append(s.replaced, l)
		default:
			inWindow = append(inWindow, l)
		}
	}

	s.losses = inWindow
}

// wasReplacedInPlace reports whether a static member's instance id passed straight to a new member id, without a
// rebalance. That happens when its process restarts within the session timeout, or a second process uses the same
// instance id.
func (s *groupHistory) wasReplacedInPlace(l *loss) bool {
	if l.member.InstanceID == "" {
		return false
	}

	before := s.listings[l.lastListing]
	after := s.listings[l.dropListing]
	if after.Record >= 0 && before.Record >= 0 && after.Generation != before.Generation {
		return false
	}

	return timeline.Step{Before: before, After: after}.Replaces(l.member)
}

// addWatcherLosses adds what the watcher has seen of members going. If the group's member lists show the same loss, the
// watcher's observation only narrows down its time. Otherwise it becomes a new loss.
func (s *groupHistory) addWatcherLosses() {
	watcher := s.facts.Evidence.Watcher
	if !watcher.Usable() {
		return
	}

	recordsCoverWindow := s.group.History.OK() && s.group.History.Baseline
	byID := newLossIndex(s.losses).byID
	replacedByID := newLossIndex(s.replaced).byID

	for i, seen := range watcher.Losses {
		if seen.Group != s.group.ID || seen.By.Before(s.facts.From()) || seen.After.After(s.facts.At()) {
			continue
		}

		wasReplaced := len(replacedByID[seen.MemberID]) > 0
		if wasReplaced || (s.isClassic() && s.listedAfter(seen.MemberID, seen.By)) {
			continue
		}

		if known := s.findLossOf(seen, byID[seen.MemberID]); known != nil {
			known.narrowByWatcher(i, seen)
			continue
		}

		if recordsCoverWindow && seen.After.Before(s.facts.From()) && !s.listedAfter(seen.MemberID, s.facts.From()) {
			continue // the group's records show no such loss in the window, so it came just before
		}

		member := s.mergeMember(seen.MemberID, len(s.listings))
		if member.ClientID == "" && member.Host == "" {
			member.ClientID = seen.ClientID
			member.Host = seen.Host
		}

		byID[member.ID] = append(byID[member.ID], len(s.losses))
		s.losses = append(s.losses, &loss{
			history:      s,
			member:       member,
			droppedAfter: seen.After,
			droppedBy:    seen.By,
			lastListing:  -1,
			dropListing:  -1,
			record:       -1,
			watcherLoss:  i,
			together:     1,
			survivors:    -1,
			wait:         rebalanceWait{at: -1, most: -1},
		})
	}
}

// narrowByWatcher dates more exactly when the member was dropped from its group. The bot's watcher polls the group's
// member list in the background, and seen has the two polls between which the member vanished. If that span overlaps
// the one known so far, only the overlap is kept. i is the index of seen in the watcher's list of losses, and is stored
// for citing it.
func (l *loss) narrowByWatcher(i int, seen diagnose.Loss) {
	after := seen.After.Add(-clockSkew)
	by := seen.By.Add(clockSkew)
	if by.Before(l.droppedAfter) || after.After(l.droppedBy) {
		return
	}

	l.watcherLoss = i
	l.droppedAfter = timeline.Later(l.droppedAfter, after)
	l.droppedBy = timeline.Earlier(l.droppedBy, by)
}

// findLossOf keeps one departure from being counted twice. seen is a member that the bot's background polling saw
// vanish. The function returns the same loss as found in the group's member lists, or nil. withItsID are the indexes in
// s.losses of the losses with that member id. A KIP-848 member can be lost twice under one id, so the loss nearest in
// time is taken, if it is within a minute.
func (s *groupHistory) findLossOf(seen diagnose.Loss, withItsID []int) *loss {
	var nearest *loss
	shortest := time.Minute

	for _, i := range withItsID {
		l := s.losses[i]
		if s.isClassic() {
			return l
		}

		distance := max(0, seen.After.Sub(l.droppedBy), l.droppedAfter.Sub(seen.By))
		if distance < shortest {
			nearest = l
			shortest = distance
		}
	}

	return nearest
}

// listedAfter reports whether the member with the given id was still in the group after t, according to any member list
// from a group record in __consumer_offsets or from a snapshot of the group.
func (s *groupHistory) listedAfter(id string, t time.Time) bool {
	return slices.ContainsFunc(s.listings, func(listed listing) bool { return listed.From.After(t) && listed.Has(id) })
}

// firstRecordAt returns the time of the oldest membership record of the group that the bot has read from
// __consumer_offsets. If it has read none, the result is the start of the period that this check examines.
func (s *groupHistory) firstRecordAt() time.Time {
	if !s.hasRecords() {
		return s.facts.From()
	}
	return s.firstRecord().At()
}

// firstRecord returns the group's member list according to the oldest group metadata record that the bot has read from
// __consumer_offsets. The result is zero if no such record was read.
func (s *groupHistory) firstRecord() listing { return s.membership.ListingOf(0) }

// baselineKnown reports whether it is known who the group's members were at the start of the window. Only then would
// the bot notice every member that has left since.
func (s *groupHistory) baselineKnown() bool {
	records := s.group.History

	switch {
	case records.Usable() && records.Baseline:
		return true
	case records.Usable() && s.hasFirstRecord() && !s.firstRecord().KIP848:
		return true
	default:
		return s.watchedWholeWindow() && len(s.listings) > 0
	}
}

// hasFirstRecord reports whether the bot has read the group's membership records in __consumer_offsets back to the
// group's creation. That is so if the oldest record read is of generation 1 or less, or if the bot was already
// monitoring the cluster and saw the group first appear with that record.
func (s *groupHistory) hasFirstRecord() bool {
	return s.hasRecords() && (s.firstRecord().Generation <= 1 || s.watchedBeforeFirstRecord())
}

// watchedBeforeFirstRecord reports whether the group's oldest known record in __consumer_offsets marks the group's
// creation, so that no earlier members can have been missed. That is so if the bot was already watching the cluster's
// groups before that record, and hadn't seen this group. The record may be of generation 2, as it is when the first two
// members join at once.
func (s *groupHistory) watchedBeforeFirstRecord() bool {
	first := s.firstRecord()
	if first.Generation > firstGenerations {
		return false
	}

	watcher := s.facts.Evidence.Watcher
	ranBefore := watcher.Usable() && !watcher.Since.IsZero() && watcher.Since.Before(first.At().Add(-2*clockSkew))
	couldSeeGroup := s.facts.Evidence.GroupsReading.Usable() && s.group.Usable()

	return ranBefore && couldSeeGroup && !s.listings[0].From.Before(first.From)
}

// firstGenerations is the highest generation that a new group's first record can have. If two members join at once, the
// first record is of generation 2 (measured).
const firstGenerations = 2

// timeAsMember returns how long the lost member was in its group at most. The moment of its drop is known only as a
// span, so the time runs from its join to the end of that span.
func (l *loss) timeAsMember() time.Duration { return l.droppedBy.Sub(l.joined) }

// findFirstListing finds where the lost member first appears among the group's member lists, which are in the order of
// time. It returns the index of that list, or -1 if no list has the member.
func (l *loss) findFirstListing() int {
	return slices.IndexFunc(l.history.listings, func(listed listing) bool { return listed.Has(l.member.ID) })
}

func (s *groupHistory) lastAssignor() string { return diagnose.LastAssignor(s.group) }
