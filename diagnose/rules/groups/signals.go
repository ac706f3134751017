package groups

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// leaves counts LeaveGroup requests around the drop. A member that leaves by
// itself sends one; a session that runs out, and a process that dies, none.
// KIP-848 members leave by heartbeat, which this counter does not see; their
// records show it for static members only.
func (l *loss) leaves() signalView {
	b := l.s.coordinator()
	if v, ok := l.leftForNow(); ok {
		return v
	}
	if !l.s.classic() {
		return signalView{why: "KIP-848 members leave by heartbeat, which no counter shows", blind: true}
	}
	if b == nil {
		return signalView{why: "the coordinator's metrics were not read", blind: true}
	}
	c := b.Counter(diagnose.SignalLeaveRequests)
	if !c.Known {
		return signalView{why: "LeaveGroup requests are not exported", blind: true}
	}
	if c.Since.After(l.by) {
		return signalView{why: "the coordinator was not scraped around the eviction", blind: true}
	}
	if c.Last.Before(l.by) {
		return signalView{why: "the coordinator has not been scraped since the eviction"}
	}
	from, to := l.after.Add(-skew), l.by.Add(skew)
	v := signalView{n: overlapping(c.Steps, from, to)}
	at := say.Clock(l.by)
	// A step holds all requests between two scrapes, so any neighbour lost between them is a rival.
	all, neighbours := l.s.countLosses(from, to)
	_, scraped := l.s.countLosses(widenToSteps(c.Steps, from, to))
	rivals := all - neighbours + scraped
	v.rivals = rivals
	strayFitsBetter := l.onlySessionFits() && l.s.hasStrayLeaves(c)
	unseenNeighbours := !l.s.f.watched(from) && (int(v.n) > rivals || l.matchesSession() && !l.s.f.Evidence.Departures.OK())
	switch {
	case v.n == 0:
		v.answer = diagnose.No
		v.cite = b.Cite(diagnose.SignalLeaveRequests, fmt.Sprintf("it didn't leave by itself: no LeaveGroup request at broker %d", b.ID))
	case l.by.Sub(l.after) > leaveWithin:
		v.why = fmt.Sprintf("%s at broker %d between %s and %s, too long a time to say whose", say.Plural(v.n, "LeaveGroup request", "LeaveGroup requests"), b.ID, say.Clock(l.after), at)
		v.cite = b.Cite(diagnose.SignalLeaveRequests, v.why)
	case l.s.busyLeaves, strayFitsBetter, unseenNeighbours:
		v.why = fmt.Sprintf("%s at broker %d around %s, which members of other groups may have sent", say.Plural(v.n, "LeaveGroup request", "LeaveGroup requests"), b.ID, at)
		v.cite = b.Cite(diagnose.SignalLeaveRequests, v.why)
	case int(v.n) >= rivals:
		v.answer = diagnose.Yes
		v.cite = b.Cite(diagnose.SignalLeaveRequests, fmt.Sprintf("%s at broker %d around %s", say.Plural(v.n, "LeaveGroup request", "LeaveGroup requests"), b.ID, at))
	default:
		v.why = fmt.Sprintf("%s for %d members lost at the same time on broker %d", say.Plural(v.n, "LeaveGroup request", "LeaveGroup requests"), rivals, b.ID)
		v.cite = b.Cite(diagnose.SignalLeaveRequests, v.why)
	}
	return v
}

// leaveWithin is how well the moment of the drop must be known to call a
// LeaveGroup request the member's own: consumers that come and go between two
// looks of the watcher send them too.
const leaveWithin = time.Minute

// overlapping sums the steps that can lie in (from, to].
func overlapping(steps []facts.Step, from, to time.Time) float64 {
	n := 0.0
	for _, s := range steps {
		if s.At.After(from) && s.From.Before(to) {
			n += s.N
		}
	}
	return n
}

// widenToSteps extends (from, to] over the steps that can lie in it.
func widenToSteps(steps []facts.Step, from, to time.Time) (start, end time.Time) {
	start, end = from, to
	for _, s := range steps {
		if s.At.After(from) && s.From.Before(to) {
			start, end = facts.Earliest(start, s.From), facts.Latest(end, s.At)
		}
	}
	return start, end
}

// beat25 are the errors 25 that a member with an old id gets. Which of them is
// a race between its heartbeat and its commit, so only the sum means anything;
// commits count once a partition.
var beat25 = [...]diagnose.Signal{diagnose.SignalHeartbeat25, diagnose.SignalOffsetCommit25, diagnose.SignalGroupBeat25}

// calls counts UNKNOWN_MEMBER_ID after the drop: somebody called with the old
// member id, so the process lived.
func (l *loss) calls() signalView {
	b := l.s.coordinator()
	if b == nil {
		return signalView{why: "the coordinator's metrics were not read", blind: true}
	}
	if !l.s.classic() && !b.Counter(diagnose.SignalGroupBeat25).Known {
		// A member of such a group calls by ConsumerGroupHeartbeat first; that nobody
		// was refused elsewhere says nothing.
		return signalView{why: "UNKNOWN_MEMBER_ID errors of ConsumerGroupHeartbeat are not exported", blind: true}
	}
	v := signalView{answer: diagnose.No}
	var last time.Time
	seen := 0
	for _, s := range beat25 {
		c := b.Counter(s)
		if !c.Known || c.Since.After(l.after) {
			continue
		}
		seen++
		last = c.Last
		n := l.countCalls(c.Steps...)
		v.n += n
		if v.cite.Path == "" || n > 0 {
			v.cite = b.Cite(s, "")
		}
	}
	switch {
	case seen == 0:
		return signalView{why: "UNKNOWN_MEMBER_ID errors are not exported, or not since before the eviction", blind: true}
	case last.Before(l.by):
		return signalView{why: "the coordinator has not been scraped since the eviction"}
	}
	v.cite.Value = fmt.Sprintf("%s at broker %d since %s", say.Plural(v.n, "UNKNOWN_MEMBER_ID", "UNKNOWN_MEMBER_ID"), b.ID, say.Clock(l.after))
	if v.n == 0 {
		if l.back != nil && (l.back.sameID || l.leave.answer != diagnose.Yes) && last.Before(l.back.at) {
			// A member that was silent calls when it wakes up, and rejoins: nobody has
			// looked since. One that was removed calls at its next heartbeat.
			return signalView{why: "the coordinator has not been scraped since its return"}
		}
		v.cite.Value = fmt.Sprintf("no UNKNOWN_MEMBER_ID at broker %d since %s", b.ID, say.Clock(l.after))
		return v
	}
	v.answer = diagnose.Yes
	if l.s.busyErrors || !l.s.f.watched(l.after) && l.left() && l.matchesPollLimit() {
		v.answer, v.why = diagnose.Unknown, fmt.Sprintf("UNKNOWN_MEMBER_ID at broker %d can come from other groups", b.ID)
	}
	return v
}

// countCalls counts the errors of a counter that the lost member can have got. The
// counter is the broker's, so the time has to fit: a process that calls with an
// old id rejoins at once, and one that was removed calls at its next heartbeat.
// Errors long after its return, or long ago while it is still away, are somebody
// else's.
func (l *loss) countCalls(steps ...facts.Step) float64 {
	removed := l.leave.answer == diagnose.Yes
	slack := 2*l.s.coordinator().Scrapes.Every + l.heartbeat()
	if !removed {
		slack += max(l.session(), defaultSession)
	}
	n := 0.0
	for _, s := range steps {
		fits := !s.At.After(l.by.Add(slack)) || !removed && s.At.After(l.s.f.At().Add(-slack))
		if l.back != nil {
			fits = !s.At.After(l.back.at.Add(slack))
		}
		if s.At.After(l.after) && fits {
			n += s.N
		}
	}
	return n
}

// facts are the values that lossSpecs declares, for one loss.
func (lost lossScope) facts() []diagnose.Fact {
	l := lost[0]
	var v facts.Values
	v.Text("group", l.s.g.ID)
	v.Text("protocol", l.protocol())
	v.Text("member", l.m.ID)
	v.Text("who", l.shortName())
	v.Text("client_id", l.m.ClientID)
	v.Text("host", hostOf(l.m))
	v.Text("instance_id", l.m.InstanceID)
	v.Library(l.library())
	v.Time("dropped_at", l.by)
	l.timing(&v)
	l.returning(&v)
	if d := longestSilence(lost); d > 0 {
		v.Seconds("longest_silence_seconds", d)
	}
	l.podFacts(&v)
	v.Count("lost_members", len(lost))
	v.Count("members", max(0, l.s.current()))
	v.Count("baseline_members", max(0, l.s.baseline()))
	return v
}

func (l *loss) timing(v *facts.Values) {
	if l.sil.known {
		v.Seconds("delta_seconds", l.sil.hi)
	}
	if l.session() > 0 {
		v.Seconds("session_timeout_seconds", l.session())
	}
	v.Seconds("session_max_seconds", l.longestSession())
	if l.session() > 0 {
		beat, by := l.longestHeartbeat()
		v.Seconds("heartbeat_interval_seconds", beat)
		v.Text("heartbeat_interval_by", by)
	}
	limit := l.rebalance()
	if w := l.decision.lossCause; w != nil && w.byBatch {
		limit = l.pollLimit() // its steps compute with that
	}
	if limit > 0 {
		v.Seconds("rebalance_timeout_seconds", limit)
	}
	if l.client.known && l.client.longest() > 0 {
		v.Seconds("stall_seconds", l.client.longest())
		if l.coversDrop() {
			v.Text("metrics_cover_drop", "yes")
		}
	}
	p := l.timePerRecord()
	if p.perRecord > 0 {
		v.Seconds("per_record_seconds", p.perRecord)
		v.Text("per_record_by", "its commits while the group had a backlog")
	}
	if p.atMost > 0 {
		v.Seconds("per_record_at_most_seconds", p.atMost)
	}
	v.Text("per_record_missing", p.missing)
}

// longestSession is what broker and client accept: librdkafka doesn't start with a session above its poll limit.
func (l *loss) longestSession() time.Duration {
	if lib, _ := l.library(); lib == diagnose.LibraryLibrdkafka && l.s.classic() && l.rebalance() > 0 {
		return min(l.s.longestSession(), l.rebalance())
	}
	return l.s.longestSession()
}

// longestSilence is the longest time without heartbeats of those who came back; 0 if none did.
func longestSilence(losses []*loss) (longest time.Duration) {
	for _, l := range losses {
		if l.back != nil && l.session() > 0 {
			longest = max(longest, l.session()+max(0, l.back.at.Sub(l.by)))
		}
	}
	return longest
}

func (l *loss) returning(v *facts.Values) {
	if l.back == nil {
		v.Seconds("away_seconds", l.away())
		return
	}
	v.Seconds("return_seconds", max(0, l.back.at.Sub(l.by)))
}

// protocol is the protocol by which the lost member was one: a group that is being
// converted to KIP-848 has members of the classic one, which bring their own session
// timeout.
func (l *loss) protocol() string {
	if l.s.classic() {
		return l.s.g.Protocol
	}
	for _, x := range l.s.seen {
		if x.members[l.m.ID].SessionTimeoutMS > 0 {
			return "classic"
		}
	}
	return l.s.g.Protocol
}

// protocolOf is the protocol that all lost members have in common, empty when they
// have none.
func protocolOf(all []*loss) string {
	for _, l := range all[1:] {
		if l.protocol() != all[0].protocol() {
			return ""
		}
	}
	return all[0].protocol()
}

// lastStep is when the last of these was seen, zero without one.
func lastStep(steps []facts.Step) time.Time {
	if len(steps) == 0 {
		return time.Time{}
	}
	return steps[len(steps)-1].At
}

// groupsAt counts the groups of a broker that kept and that lost members, by the watcher.
func groupsAt(f *facts.Facts, id int32) (kept, hurt int, known bool) {
	for _, c := range f.Evidence.Watcher.StableGroups {
		if c.Broker == id && f.Evidence.Watcher.Usable() {
			return c.Stable, c.Hurt, true
		}
	}
	return 0, 0, false
}

func sampleTimes(in []diagnose.Sample) []time.Time {
	out := make([]time.Time, len(in))
	for i, s := range in {
		out[i] = s.T
	}
	return out
}
