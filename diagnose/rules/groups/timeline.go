package groups

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// findRejoins sets each lost member's rejoin and successor.
func (s *groupHistory) findRejoins() {
	taken := map[string]bool{}
	for _, x := range slices.Concat(s.losses, s.earlier) {
		if x.successor == "" {
			x.successor = s.findSuccessor(x)
		}
		if x.rejoin != nil {
			continue
		}

		x.rejoin = s.findRejoin(x, taken)
		if x.rejoin != nil {
			taken[x.rejoin.id] = true
		}
	}
}

// findRejoin finds the first new member after the drop that is the same client:
// the same instance id, or else the same client id. Where all members share a client
// id, each new one counts once.
func (s *groupHistory) findRejoin(x *loss, taken map[string]bool) *rejoin {
	from := x.dropListing
	if from < 0 { // the watcher's loss: by time
		from = slices.IndexFunc(s.listings, func(l listing) bool { return !l.From.Before(x.droppedAfter) })
	}

	if from < 0 {
		return nil
	}

	for i := from; i < len(s.listings); i++ {
		l := s.listings[i]
		for _, id := range s.newMembers[i] {
			if taken[id] || id == x.member.ID || !sameClient(x.member, l.Member(id)) {
				continue
			}

			// Pods may share a client id. A newcomer on a host that the group had before is that pod's return.
			host := l.Member(id).Host
			if !x.isStatic() && host != x.member.Host && s.hadHostBy(host, i) {
				continue
			}

			return &rejoin{
				at: facts.Latest(l.From, x.droppedBy), id: id, path: l.Path, reading: l.Reading, elsewhere: l.Member(id).Host != x.member.Host,
				sameRecord: l.Record >= 0 && l.Record == x.record,
			}
		}
	}

	return nil
}

// hadHostBy reports whether a listing before that one had a member on the host.
func (s *groupHistory) hadHostBy(host string, end int) bool {
	return slices.ContainsFunc(s.listings[:end], func(l listing) bool { return l.HasHost(host) })
}

// sameClient reports whether two members have the same instance id or, without one, the same client id.
func sameClient(a, b diagnose.RecordMember) bool {
	if a.InstanceID != "" || b.InstanceID != "" {
		return a.InstanceID == b.InstanceID
	}
	return a.ClientID == b.ClientID
}

// findSuccessor returns the id of a new member of the same client that was listed together with this one shortly
// before its drop.
func (s *groupHistory) findSuccessor(x *loss) string {
	if x.lastListing < 0 {
		return ""
	}

	for i := 1; i <= x.lastListing; i++ {
		l := s.listings[i]
		if !l.Has(x.member.ID) || l.From.Before(x.droppedBy.Add(-successorSpan(x))) {
			continue
		}

		for _, id := range s.newMembers[i] {
			if id != x.member.ID && sameClient(x.member, l.Member(id)) {
				return id
			}
		}
	}

	return ""
}

// successorSpan is how long before the drop a successor can have come: the session
// timeout that had to run out, and the others' rejoin.
func successorSpan(x *loss) time.Duration {
	if x.sessionTimeout() == 0 {
		return time.Minute
	}
	return 2 * x.sessionTimeout()
}

// findLosses records a loss for each departure from the group.
func (s *groupHistory) findLosses() {
	for _, departure := range s.membership.ListDepartures() {
		x := s.addLoss(departure.Member.ID, departure.Last, departure.Last+1)
		if departure.Relisted >= 0 {
			s.handleRelisted(x, s.listings[departure.Relisted])
		}
	}

	s.mergeSimultaneousLosses()
	s.partitionLosses()
}

// handleRelisted handles a lost member id that is listed again. A classic member never gets its id back, so the
// loss was an artefact of two clocks or of a coordinator's reload, and is cancelled. A KIP-848 member keeps its
// id, and has rejoined.
func (s *groupHistory) handleRelisted(x *loss, l listing) {
	written := l.Record > x.record && x.dropRecord().KIP848 && s.listings[x.dropListing].Record == x.record
	if s.isClassic() || (l.From.Sub(x.droppedBy) <= 2*clockSkew && !written) {
		if s.isClassic() && l.From.Sub(x.droppedBy) > 2*clockSkew {
			s.relisted[x.member.ID] = l.From
		}
		x.droppedBy = time.Time{}
		return
	}

	if x.rejoin == nil {
		x.rejoin = &rejoin{at: l.From, id: x.member.ID, path: l.Path, reading: l.Reading, sameID: true}
	}
}

// addLoss records that a member is in listing last and not in listing drop.
func (s *groupHistory) addLoss(id string, last, drop int) *loss {
	x := &loss{history: s, member: s.mergeMember(id, last), lastListing: last, dropListing: drop, record: -1, watcherLoss: -1}
	from := s.listings[last]
	to := s.listings[drop]
	x.droppedAfter = from.Until
	x.droppedBy = to.From

	if x.droppedBy.Before(x.droppedAfter) {
		x.droppedAfter, x.droppedBy = x.droppedBy, x.droppedAfter
	}

	for i := drop; i < len(s.listings); i++ {
		if l := s.listings[i]; l.Record >= 0 && !l.Has(id) {
			x.record = l.Record
			break
		}
	}

	stayed, known := s.survivorCounts[[2]int{last, drop}]
	if !known {
		for _, other := range from.IDs {
			if to.Has(other) {
				stayed++
			}
		}

		s.survivorCounts[[2]int{last, drop}] = stayed
	}

	x.survivors = stayed
	x.together = len(from.IDs) - stayed
	x.joined = s.membership.FindJoin(id)
	x.measureRebalanceWait()
	s.losses = append(s.losses, x)

	return x
}

// mergeMember merges what all listings know of a member: its timeouts are only in records. Its partitions are
// the last it held up to listing last.
func (s *groupHistory) mergeMember(id string, last int) diagnose.RecordMember {
	out := diagnose.RecordMember{ID: id}
	for i, l := range s.listings {
		m, ok := l.Find(id)
		if !ok {
			continue
		}

		if len(m.Partitions) == 0 || i > last {
			m.Partitions = out.Partitions
		}

		if m.SessionTimeoutMS == 0 && m.RebalanceTimeoutMS == 0 {
			m.SessionTimeoutMS = out.SessionTimeoutMS
			m.RebalanceTimeoutMS = out.RebalanceTimeoutMS
		}

		if m.ClientID == "" {
			m.ClientID = out.ClientID
			m.Host = out.Host
			m.InstanceID = out.InstanceID
		}

		out = m
	}

	if !s.isClassic() && out.SessionTimeoutMS == 0 {
		out.SessionTimeoutMS = s.serverSession()
	}

	return out
}

const groupSessionKey = "consumer.session.timeout.ms"

// serverSession is the session timeout of KIP-848 groups in milliseconds, a setting
// of the group itself or else of the coordinator; 0 when neither was read.
func (s *groupHistory) serverSession() int32 { return s.serverSetting(groupSessionKey) }

// serverSetting is a setting of KIP-848 groups in milliseconds: the group's own, or
// else its coordinator's, whose name begins with "group."; 0 when neither was read.
func (s *groupHistory) serverSetting(name string) int32 {
	if n := timeoutSetting(s.group.Settings[name]); n > 0 {
		return n
	}
	return s.coordinatorSetting(name)
}

// coordinatorSetting is what holds for a KIP-848 group without a setting of its own.
func (s *groupHistory) coordinatorSetting(name string) int32 {
	b := s.coordinator()
	if b == nil {
		return 0
	}
	return timeoutSetting(b.Settings["group."+name])
}

// longestSession is what the broker lets a session timeout be at most: its
// group.consumer.max.session.timeout.ms for KIP-848 groups, group.max.session.timeout.ms
// for classic ones, else their defaults (60 s, 30 min). Rounded down to 5 s.
func (s *groupHistory) longestSession() time.Duration {
	if s.isClassic() {
		return s.longestClassicSession()
	}

	return s.readSessionLimit("group.consumer.max.session.timeout.ms", time.Minute)
}

func (s *groupHistory) longestClassicSession() time.Duration {
	return s.readSessionLimit("group.max.session.timeout.ms", 30*time.Minute)
}

// readSessionLimit returns a limit of the coordinator, or its default where the setting wasn't read.
func (s *groupHistory) readSessionLimit(name string, most time.Duration) time.Duration {
	if b := s.coordinator(); b != nil {
		if n := timeoutSetting(b.Settings[name]); n > 0 {
			most = millis(n)
		}
	}
	return max(most.Truncate(5*time.Second), min(most, 5*time.Second))
}

// timeoutSetting is a setting in milliseconds, 0 when it was not read or is none.
func timeoutSetting(v diagnose.Setting) int32 {
	n, err := strconv.Atoi(v.Value)
	if !v.Usable() || err != nil || n < 0 || n > 24*3600*1000 {
		return 0
	}
	return int32(n)
}

// assignedAt is the end of the last rebalance that it took part in, zero where no record lists it.
func (l *loss) assignedAt() time.Time {
	for _, x := range slices.Backward(l.history.listings[:l.lastListing+1]) {
		if x.Record >= 0 && x.Has(l.member.ID) {
			return x.From
		}
	}
	return time.Time{}
}

// measureRebalanceWait measures the rebalance before the drop. A member that is only slow to rejoin stays listed
// all through it; one whose session expires doesn't.
func (l *loss) measureRebalanceWait() {
	w := rebalanceWait{at: -1, most: -1}
	var last time.Time
	for i := l.dropListing; i >= 0; i-- {
		x := l.history.listings[i]
		if x.Record >= 0 || (i == l.dropListing && x.IsSettled()) {
			continue // written, or seen, when the rebalance was over
		}

		if x.State != groupstate.PreparingRebalance {
			w.begun = w.seen
			w.most = l.droppedBy.Sub(x.Until)
			break
		}

		w.seen = true
		w.least = l.droppedBy.Sub(x.From)
		if x.Has(l.member.ID) {
			if last.IsZero() {
				last = x.Until
			}
			w.listedFor = last.Sub(x.From)
			w.at = i
		}
	}

	l.wait = w
}

// compareRecords compares record rec with the one before; the first record has none.
// Every loss of a record asks, so the answer is worked out once.
func (s *groupHistory) compareRecords(rec int) memberChange {
	if c, known := s.changes[rec]; known {
		return c
	}

	step, found := s.membership.StepTo(rec)
	if !found {
		return memberChange{}
	}

	joined := step.ListJoined()
	s.changes[rec] = memberChange{stayed: step.ListStayed(), joined: joined, hasNewMember: len(joined) > 0}

	return s.changes[rec]
}

// dropRecord is the listing of the record that no longer has the member, zero when there is none yet.
func (l *loss) dropRecord() listing { return l.history.membership.ListingOf(l.record) }

// partitionLosses sorts the losses into those of the window, earlier ones and replaced static members, and drops
// cancelled ones.
func (s *groupHistory) partitionLosses() {
	var kept []*loss
	for _, x := range s.losses {
		switch {
		case x.droppedBy.IsZero(), x.droppedAfter.After(s.facts.At()):
		case x.droppedBy.Before(s.facts.From()):
			if !s.wasReplacedInPlace(x) {
				s.earlier = append(s.earlier, x)
			}
		case s.wasReplacedInPlace(x):
			s.replaced = append(s.replaced, x)
		default:
			kept = append(kept, x)
		}
	}

	s.losses = kept
}

// wasReplacedInPlace says that a new member id took over the instance id in the very
// listing that dropped the old one, without a rebalance.
func (s *groupHistory) wasReplacedInPlace(x *loss) bool {
	if x.member.InstanceID == "" {
		return false
	}

	from := s.listings[x.lastListing]
	to := s.listings[x.dropListing]
	if to.Record >= 0 && from.Record >= 0 && to.Generation != from.Generation {
		return false
	}

	return timeline.Step{Before: from, After: to}.Replaces(x.member)
}

// addWatcherLosses merges in the watcher's losses: each narrows the time of a known loss, or is added as a new
// one.
func (s *groupHistory) addWatcherLosses() {
	w := s.facts.Evidence.Watcher
	if !w.Usable() {
		return
	}

	for i, v := range w.Losses {
		if v.Group != s.group.ID || v.By.Before(s.facts.From()) || v.After.After(s.facts.At()) {
			continue
		}
		if s.isReplacedStatic(v.MemberID) || (s.isClassic() && s.listedAfter(v.MemberID, v.By)) {
			continue
		}

		if x := s.findLossOf(v.MemberID, v.By); x != nil {
			x.narrowByWatcher(i, v)
			continue
		}

		if h := s.group.History; h.OK() && h.Baseline && v.After.Before(s.facts.From()) && !s.listedAfter(v.MemberID, s.facts.From()) {
			continue // the records show no such loss in the window, so it was just before
		}

		m := s.mergeMember(v.MemberID, len(s.listings))
		if m.ClientID == "" {
			m.ClientID = v.ClientID
			m.Host = v.Host
		}

		s.losses = append(s.losses, &loss{
			history: s, member: m, droppedAfter: v.After, droppedBy: v.By, lastListing: -1, dropListing: -1, record: -1, watcherLoss: i, together: 1, survivors: -1,
		})
	}
}

// narrowByWatcher narrows the time of the drop to the watcher's loss i, if the two overlap.
func (l *loss) narrowByWatcher(i int, v diagnose.Loss) {
	after := v.After.Add(-clockSkew)
	by := v.By.Add(clockSkew)
	if by.Before(l.droppedAfter) || after.After(l.droppedBy) {
		return
	}
	l.watcherLoss = i
	l.droppedAfter, l.droppedBy = facts.Latest(l.droppedAfter, after), facts.Earliest(l.droppedBy, by)
}

// findLossOf returns the loss of a member id, nil without one.
func (s *groupHistory) findLossOf(id string, near time.Time) *loss {
	for _, x := range s.losses {
		// A KIP-848 member may be lost twice under one id.
		if x.member.ID == id && (s.isClassic() || near.Sub(x.droppedBy).Abs() < time.Minute) {
			return x
		}
	}
	return nil
}

// listedAfter reports whether a listing after a moment has the member.
func (s *groupHistory) listedAfter(id string, t time.Time) bool {
	return slices.ContainsFunc(s.listings, func(l listing) bool { return l.From.After(t) && l.Has(id) })
}

// isReplacedStatic reports whether the id is that of a static member that was replaced in place.
func (s *groupHistory) isReplacedStatic(id string) bool {
	return slices.ContainsFunc(s.replaced, func(x *loss) bool { return x.member.ID == id })
}

// firstRecordAt is the oldest record of the group that was read.
func (s *groupHistory) firstRecordAt() time.Time {
	if !s.hasRecords() {
		return s.facts.From()
	}
	return s.firstRecord().At()
}

// firstRecord is the listing of the oldest record that was read, zero without one.
func (s *groupHistory) firstRecord() listing { return s.membership.ListingOf(0) }

// baselineKnown says that the membership at the beginning of the window is
// known, so that whoever left is visible.
func (s *groupHistory) baselineKnown() bool {
	h := s.group.History
	if h.Usable() && (h.Baseline || (s.hasFirstRecord() && !s.firstRecord().KIP848)) {
		return true
	}
	return s.watchedWholeWindow() && len(s.listings) > 0
}

// hasFirstRecord says that the oldest record which was read is the group's first.
func (s *groupHistory) hasFirstRecord() bool {
	return s.hasRecords() && (s.firstRecord().Generation <= 1 || s.watchedBeforeFirstRecord())
}

// watchedBeforeFirstRecord reports whether the watcher ran before the oldest record and hadn't seen the group,
// so that this record is its first even at generation 2.
func (s *groupHistory) watchedBeforeFirstRecord() bool {
	first := s.firstRecord()
	w := s.facts.Evidence.Watcher
	looked := w.Usable() && !w.Since.IsZero() && s.facts.Evidence.GroupsReading.Usable() && s.group.Usable()
	return looked && first.Generation <= firstGenerations && w.Since.Before(first.At().Add(-2*clockSkew)) &&
		!s.listings[0].From.Before(first.From)
}

// firstGenerations is the highest generation of a group's first record: two
// members that join at once make it the second (measured).
const firstGenerations = 2

// fencing is what the coordinator's FENCED_INSTANCE_ID errors say of a group's takeovers.
type fencing struct {
	// own counts the errors that began with them, in signal; foreign those that didn't.
	own, foreign float64
	signal       diagnose.Signal
	// known is false while nothing is counted, and an error could have gone unseen.
	known bool
}

// measureFencing counts the coordinator's FENCED_INSTANCE_ID errors on heartbeats and commits, split by whether
// they began with this group's takeovers. That nobody was fenced is known only once both were scraped after the
// old holder's next heartbeat.
func (s *groupHistory) measureFencing() fencing {
	b := s.coordinator()
	if b == nil {
		return fencing{}
	}

	var takeovers []timeline.Span
	for _, l := range s.replaced {
		from := l.droppedAfter
		if l.record >= 0 { // the record is the takeover itself
			from = l.droppedBy
		}
		takeovers = append(takeovers, timeline.Span{From: from.Add(-clockSkew), To: l.droppedBy.Add(cmp.Or(l.heartbeatInterval(), defaultSession/3) + clockSkew)})
	}

	var x fencing
	for _, signal := range []diagnose.Signal{diagnose.SignalBeatFenced, diagnose.SignalCommitFenced} {
		c := b.Counter(signal)
		if onset, began := health.FindOnset(s.facts.Facts, c, takeovers...); began {
			x.own = x.own + c.Increase(onset.From, s.facts.At())
			x.signal = signal
			x.foreign += c.Increase(s.facts.From(), onset.From)
		} else {
			x.foreign += c.Increase(s.facts.From(), s.facts.At())
		}
	}

	commits := b.Counter(diagnose.SignalCommitFenced)
	scraped := !slices.ContainsFunc(s.replaced, func(l *loss) bool { return commits.Last.Before(l.droppedBy.Add(l.heartbeatInterval())) })
	x.known = x.own > 0 || (commits.Known && (b.Counter(diagnose.SignalBeatFenced).Known || !s.isClassic()) && scraped)

	return x
}

// timeAsMember is the longest possible time from the member's join to its drop.
func (l *loss) timeAsMember() time.Duration { return l.droppedBy.Sub(l.joined) }

// findFirstListing returns the index of the first listing that has the member, -1 without one.
func (l *loss) findFirstListing() int {
	return slices.IndexFunc(l.history.listings, func(x listing) bool { return x.Has(l.member.ID) })
}

func (l *loss) isBackOnItsHost() bool { return l.rejoin != nil && !l.rejoin.elsewhere }

// lastAssignor is the group's assignor as last seen.
func (s *groupHistory) lastAssignor() string { return history.LastAssignor(s.group) }
