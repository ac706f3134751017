package groups

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
)

// findComebacks matches each lost member with the new member that is the same
// client again, and notes a successor that was listed beside it.
func (s *groupHistory) findComebacks() {
	taken := map[string]bool{}
	for _, x := range slices.Concat(s.losses, s.earlier) {
		if x.beside == "" {
			x.beside = s.besides(x)
		}
		if x.back != nil {
			continue
		}
		x.back = s.comeback(x, taken)
		if x.back != nil {
			taken[x.back.id] = true
		}
	}
}

// comeback finds the first new member after the drop that is the same client:
// the same instance id, or else the same client id. Where all members share a client
// id, each new one counts once.
func (s *groupHistory) comeback(x *loss, taken map[string]bool) *comeback {
	from := x.drop
	if from < 0 { // the watcher's loss: by time
		from = slices.IndexFunc(s.seen, func(l listing) bool { return !l.from.Before(x.after) })
	}
	if from < 0 {
		return nil
	}
	for i := from; i < len(s.seen); i++ {
		l := s.seen[i]
		for _, id := range s.fresh[i] {
			if taken[id] || id == x.m.ID || !sameClient(x.m, l.members[id]) {
				continue
			}
			return &comeback{
				at: facts.Latest(l.from, x.by), id: id, path: l.path, reading: l.reading, elsewhere: l.members[id].Host != x.m.Host,
				sameRecord: l.rec >= 0 && l.rec == x.rec,
			}
		}
	}
	return nil
}

func sameClient(a, b diagnose.RecordMember) bool {
	if a.InstanceID != "" || b.InstanceID != "" {
		return a.InstanceID == b.InstanceID
	}
	return a.ClientID == b.ClientID
}

// besides finds a successor: a member of the same client id that came while
// this one was silent and was listed together with it. Siblings that have
// always been there are no successors.
func (s *groupHistory) besides(x *loss) string {
	if x.last < 0 {
		return ""
	}
	for i := 1; i <= x.last; i++ {
		l := s.seen[i]
		if !l.has(x.m.ID) || l.from.Before(x.by.Add(-besideSpan(x))) {
			continue
		}
		for _, id := range s.fresh[i] {
			if id != x.m.ID && sameClient(x.m, l.members[id]) {
				return id
			}
		}
	}
	return ""
}

// besideSpan is how long before the drop a successor can have come: the session
// timeout that had to run out, and the others' rejoin.
func besideSpan(x *loss) time.Duration {
	if x.session() == 0 {
		return time.Minute
	}
	return 2 * x.session()
}

// listings puts records and snapshots of a group into one order of time.
func listings(f *Membership, g *diagnose.Group) []listing {
	var out []listing
	if g.History.Usable() {
		for i, r := range g.History.Records {
			out = append(out, recordListing(g, i, r))
		}
	}
	if f.Evidence.GroupsReading.Usable() && g.Usable() {
		for i, s := range g.Snapshots {
			out = append(out, snapshotListing(g, i, s))
		}
		if facts.Unlisted(g) {
			out = append(out, listing{from: g.AsOf, until: g.AsOf, rec: -1, state: facts.StateDead, path: diagnose.PathOfGroup(g.ID, "status"), reading: g.Reading})
		}
	}
	slices.SortStableFunc(out, func(a, b listing) int { return a.from.Compare(b.from) })
	return out
}

func recordListing(g *diagnose.Group, i int, r diagnose.GroupRecord) listing {
	l := listing{
		from: r.At, until: r.At, rec: i, members: map[string]diagnose.RecordMember{},
		path: diagnose.PathOfGroup(g.ID, fmt.Sprintf("history.records[%d]", i)), reading: g.History.Reading,
	}
	// The members are settled at the end of the join phase; the record is
	// written when the leader has synced. A static member that is replaced
	// keeps the generation and the old state time.
	if !r.StateAt.IsZero() && (i == 0 || g.History.Records[i-1].Generation != r.Generation) {
		l.from = r.StateAt
	}
	for _, m := range r.Members {
		l.members[m.ID] = m
	}
	l.ids = slices.Sorted(maps.Keys(l.members))
	return l
}

func snapshotListing(g *diagnose.Group, i int, s diagnose.GroupSnapshot) listing {
	l := listing{
		from: s.At, until: s.Until, rec: -1, state: s.State, members: map[string]diagnose.RecordMember{},
		path: diagnose.PathOfGroup(g.ID, fmt.Sprintf("snapshots[%d]", i)), reading: g.Reading,
	}
	if l.until.Before(l.from) {
		l.until = l.from
	}
	for _, m := range s.Members {
		l.members[m.ID] = diagnose.RecordMember{ID: m.ID, InstanceID: m.InstanceID, ClientID: m.ClientID, Host: m.Host, Partitions: m.Partitions}
	}
	l.ids = slices.Sorted(maps.Keys(l.members))
	return l
}

func firstSeen(seen []listing) [][]string {
	known, fresh := map[string]bool{}, make([][]string, len(seen))
	for i, l := range seen {
		for _, id := range l.ids {
			if !known[id] {
				known[id], fresh[i] = true, append(fresh[i], id)
			}
		}
	}
	return fresh
}

// follow walks through the listings and notes who is no longer listed.
func (s *groupHistory) follow() {
	last := map[string]int{} // present members, by the listing that showed them last
	gone := map[string]*loss{}
	for i, l := range s.seen {
		for _, id := range slices.Sorted(maps.Keys(last)) {
			if !l.has(id) {
				gone[id] = s.drop(id, last[id], i)
				delete(last, id)
			}
		}
		for _, id := range l.ids {
			if x := gone[id]; x != nil {
				s.recover(x, l)
				delete(gone, id)
			}
			last[id] = i
		}
	}
	s.joinMoments()
	s.keepInWindow()
}

// recover handles an id that is listed again. A classic member never gets its
// id back, so nothing was lost: the clocks of two sources differ, or an answer
// came from a coordinator that did not hold the group; such a loss is forgotten.
// A KIP-848 member keeps its id for life and has come back, at once where its own
// records say so.
func (s *groupHistory) recover(x *loss, l listing) {
	written := l.rec > x.rec && epochs(s.g.History, x.rec) && s.seen[x.drop].rec == x.rec
	if s.classic() || l.from.Sub(x.by) <= 2*skew && !written {
		if s.classic() && l.from.Sub(x.by) > 2*skew {
			s.relisted[x.m.ID] = l.from
		}
		x.by = time.Time{}
		return
	}
	if x.back == nil {
		x.back = &comeback{at: l.from, id: x.m.ID, path: l.path, reading: l.reading, sameID: true}
	}
}

func (s *groupHistory) drop(id string, last, drop int) *loss {
	x := &loss{s: s, m: s.member(id, last), last: last, drop: drop, rec: -1, watched: -1}
	from, to := s.seen[last], s.seen[drop]
	x.after, x.by = from.until, to.from
	if x.by.Before(x.after) {
		x.after, x.by = x.by, x.after
	}
	for i := drop; i < len(s.seen); i++ {
		if l := s.seen[i]; l.rec >= 0 && !l.has(id) {
			x.rec = l.rec
			break
		}
	}
	stayed, known := s.stayed[[2]int{last, drop}]
	if !known {
		for _, other := range from.ids {
			if to.has(other) {
				stayed++
			}
		}
		s.stayed[[2]int{last, drop}] = stayed
	}
	x.survivors, x.together = stayed, len(from.ids)-stayed
	x.joined = s.joined(id)
	x.notePreparing()
	s.losses = append(s.losses, x)
	return x
}

// member joins what the listings know of a member: the timeouts are in records
// only, the partitions are those it held in listing last or before. (A KIP-848
// member may be back under its id, with others.)
func (s *groupHistory) member(id string, last int) diagnose.RecordMember {
	out := diagnose.RecordMember{ID: id}
	for i, l := range s.seen {
		m, ok := l.members[id]
		if !ok {
			continue
		}
		if len(m.Partitions) == 0 || i > last {
			m.Partitions = out.Partitions
		}
		if m.SessionTimeoutMS == 0 && m.RebalanceTimeoutMS == 0 {
			m.SessionTimeoutMS, m.RebalanceTimeoutMS = out.SessionTimeoutMS, out.RebalanceTimeoutMS
		}
		if m.ClientID == "" {
			m.ClientID, m.Host, m.InstanceID = out.ClientID, out.Host, out.InstanceID
		}
		out = m
	}
	if !s.classic() && out.SessionTimeoutMS == 0 {
		out.SessionTimeoutMS = s.serverSession()
	}
	return out
}

// serverSession is the session timeout of KIP-848 groups in milliseconds, a setting
// of the group itself or else of the coordinator; 0 when neither was read.
func (s *groupHistory) serverSession() int32 { return s.serverSetting("consumer.session.timeout.ms") }

// serverSetting is a setting of KIP-848 groups in milliseconds: the group's own, or
// else its coordinator's, whose name begins with "group."; 0 when neither was read.
func (s *groupHistory) serverSetting(name string) int32 {
	if n := timeoutSetting(s.g.Settings[name]); n > 0 {
		return n
	}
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
	name, most := "group.max.session.timeout.ms", 30*time.Minute
	if !s.classic() {
		name, most = "group.consumer.max.session.timeout.ms", time.Minute
	}
	if b := s.coordinator(); b != nil {
		if n := timeoutSetting(b.Settings[name]); n > 0 {
			most = ms(n)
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

// joined is the end of the join phase that made it a member, from records.
func (s *groupHistory) joined(id string) time.Time {
	seen := false
	for _, l := range s.seen {
		if l.rec < 0 {
			continue
		}
		if l.has(id) {
			if !seen {
				return time.Time{}
			}
			return l.from
		}
		seen = true
	}
	return time.Time{}
}

// assignedAt is the end of the last rebalance that it took part in, zero where no record lists it.
func (l *loss) assignedAt() time.Time {
	for _, x := range slices.Backward(l.s.seen[:l.last+1]) {
		if x.rec >= 0 && x.has(l.m.ID) {
			return x.from
		}
	}
	return time.Time{}
}

// notePreparing measures the rebalance before the drop: a member that is only
// slow to rejoin stays listed all through it, a lost one does not.
func (l *loss) notePreparing() {
	w := waiting{at: -1, most: -1}
	var last time.Time
	for i := l.drop; i >= 0; i-- {
		x := l.s.seen[i]
		if x.rec >= 0 || i == l.drop && x.settled() {
			continue // written, or seen, when the rebalance was over
		}
		if x.state != "PreparingRebalance" {
			w.begun, w.most = w.seen, l.by.Sub(x.until)
			break
		}
		w.seen, w.least = true, l.by.Sub(x.from)
		if x.has(l.m.ID) {
			if last.IsZero() {
				last = x.until
			}
			w.held, w.at = last.Sub(x.from), i
		}
	}
	l.wait = w
}

// change compares record rec with the one before; the first record has none.
// Every loss of a record asks, so the answer is worked out once.
func (s *groupHistory) change(rec int) memberChange {
	if rec < 1 {
		return memberChange{}
	}
	if c, known := s.changes[rec]; known {
		return c
	}
	before, now := s.g.History.Records[rec-1].Members, s.g.History.Records[rec].Members
	had, has := idSet(before), idSet(now)
	var c memberChange
	for _, m := range before {
		if has[m.ID] {
			c.stayed = append(c.stayed, m)
		}
	}
	for _, m := range now {
		c.fresh = c.fresh || !had[m.ID]
	}
	s.changes[rec] = c
	return c
}

func idSet(ms []diagnose.RecordMember) map[string]bool {
	ids := make(map[string]bool, len(ms))
	for _, m := range ms {
		ids[m.ID] = true
	}
	return ids
}

// keepInWindow drops what was cancelled, and sets apart what lies before the window
// and static members whose id was replaced.
func (s *groupHistory) keepInWindow() {
	var kept []*loss
	for _, x := range s.losses {
		switch {
		case x.by.IsZero(), x.after.After(s.f.At()):
		case x.by.Before(s.f.From()):
			if !s.inPlace(x) {
				s.earlier = append(s.earlier, x)
			}
		case s.inPlace(x):
			s.replaced = append(s.replaced, x)
		default:
			kept = append(kept, x)
		}
	}
	s.losses = kept
}

// inPlace says that a new member id took over the instance id in the very
// listing that dropped the old one, without a rebalance.
func (s *groupHistory) inPlace(x *loss) bool {
	if x.m.InstanceID == "" {
		return false
	}
	from, to := s.seen[x.last], s.seen[x.drop]
	if to.rec >= 0 && from.rec >= 0 && s.g.History.Records[to.rec].Generation != s.g.History.Records[from.rec].Generation {
		return false
	}
	for _, id := range to.ids {
		if !from.has(id) && to.members[id].InstanceID == x.m.InstanceID {
			return true
		}
	}
	return false
}

// addWatched joins the watcher's losses: they narrow the moment of a known one,
// and are all there is where nothing else was read.
func (s *groupHistory) addWatched() {
	w := s.f.Evidence.Watcher
	if !w.Usable() {
		return
	}
	for i, v := range w.Losses {
		if v.Group != s.g.ID || v.By.Before(s.f.From()) || v.After.After(s.f.At()) {
			continue
		}
		if s.replacedOf(v.MemberID) || s.classic() && s.listedAfter(v.MemberID, v.By) {
			continue
		}
		if x := s.lossOf(v.MemberID, v.By); x != nil {
			x.narrow(i, v)
			continue
		}
		if h := s.g.History; h.OK() && h.Baseline && v.After.Before(s.f.From()) && !s.listedAfter(v.MemberID, s.f.From()) {
			continue // the records show no such loss in the window, so it was just before
		}
		m := s.member(v.MemberID, len(s.seen))
		if m.ClientID == "" {
			m.ClientID, m.Host = v.ClientID, v.Host
		}
		s.losses = append(s.losses, &loss{
			s: s, m: m, after: v.After, by: v.By, last: -1, drop: -1, rec: -1, watched: i, together: 1, survivors: -1,
		})
	}
}

// narrow takes over the watcher's bounds where they are about the same moment.
func (l *loss) narrow(i int, v diagnose.Loss) {
	after, by := v.After.Add(-skew), v.By.Add(skew)
	if by.Before(l.after) || after.After(l.by) {
		return
	}
	l.watched = i
	l.after, l.by = facts.Latest(l.after, after), facts.Earliest(l.by, by)
}

func (s *groupHistory) lossOf(id string, near time.Time) *loss {
	for _, x := range s.losses {
		// A KIP-848 member may be lost twice under one id.
		if x.m.ID == id && (s.classic() || near.Sub(x.by).Abs() < time.Minute) {
			return x
		}
	}
	return nil
}

func (s *groupHistory) listedAfter(id string, t time.Time) bool {
	return slices.ContainsFunc(s.seen, func(l listing) bool { return l.from.After(t) && l.has(id) })
}

func (s *groupHistory) replacedOf(id string) bool {
	return slices.ContainsFunc(s.replaced, func(x *loss) bool { return x.m.ID == id })
}

// firstRecordAt is the oldest record of the group that was read.
func (s *groupHistory) firstRecordAt() time.Time {
	if len(s.g.History.Records) == 0 {
		return s.f.From()
	}
	return s.g.History.Records[0].At
}

// baselineKnown says that the membership at the beginning of the window is
// known, so that whoever left is visible.
func (s *groupHistory) baselineKnown() bool {
	h := s.g.History
	if h.Usable() && (h.Baseline || s.birthRead() && !epochs(h, 0)) {
		return true
	}
	return s.watchedWhole() && len(s.seen) > 0
}

// birthRead says that the oldest record which was read is the group's first.
func (s *groupHistory) birthRead() bool {
	return s.hasRecords() && (s.g.History.Records[0].Generation <= 1 || s.watchedFirst())
}

// watchedFirst says that the watcher was there before a classic group's first record
// and had not seen the group: nobody left before. Two members that join at once make
// that the second generation, since nobody has synced in the first (measured).
func (s *groupHistory) watchedFirst() bool {
	first, w := s.g.History.Records[0], s.f.Evidence.Watcher
	looked := w.Usable() && !w.Since.IsZero() && s.f.Evidence.GroupsReading.Usable() && s.g.Usable()
	return looked && first.Generation <= firstGenerations && w.Since.Before(first.At.Add(-2*skew)) &&
		!s.seen[0].from.Before(settledAt(s.g.History, 0))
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

// measureFencing looks at commits and heartbeats: whichever the old holder sends first is refused. So
// that nobody was fenced is known only where both were scraped since its next heartbeat.
func (s *groupHistory) measureFencing() fencing {
	b := s.coordinator()
	if b == nil {
		return fencing{}
	}
	var takeovers []health.Span
	for _, l := range s.replaced {
		from := l.after
		if l.rec >= 0 { // the record is the takeover itself
			from = l.by
		}
		takeovers = append(takeovers, health.Span{From: from.Add(-skew), To: l.by.Add(cmp.Or(l.heartbeat(), defaultSession/3) + skew)})
	}
	var x fencing
	for _, signal := range []diagnose.Signal{diagnose.SignalBeatFenced, diagnose.SignalCommitFenced} {
		c := b.Counter(signal)
		if onset, began := health.FindOnset(s.f.Facts, c, takeovers...); began {
			x.own, x.signal = x.own+c.Increase(onset.From, s.f.At()), signal
			x.foreign += c.Increase(s.f.From(), onset.From)
		} else {
			x.foreign += c.Increase(s.f.From(), s.f.At())
		}
	}
	commits := b.Counter(diagnose.SignalCommitFenced)
	scraped := !slices.ContainsFunc(s.replaced, func(l *loss) bool { return commits.Last.Before(l.by.Add(l.heartbeat())) })
	x.known = x.own > 0 || commits.Known && (b.Counter(diagnose.SignalBeatFenced).Known || !s.classic()) && scraped
	return x
}

// pendingHigh is the time from the end of the join phase that made it a member to its
// drop, at most.
func (l *loss) pendingHigh() time.Duration { return l.by.Sub(l.joined) }
