package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// checkLeaveRequests tells from the coordinator's LeaveGroup counter whether the member left by itself. An
// expired session and a dead process send none. KIP-848 members leave by heartbeat, which only a static member's
// record shows.
func (l *loss) checkLeaveRequests() signalView {
	b := l.history.coordinator()
	if v, ok := l.findStaticLeave(); ok {
		return v
	}

	if !l.history.isClassic() {
		return signalView{why: "KIP-848 members leave by heartbeat, which no counter shows", unreadable: true}
	}
	if b == nil {
		return signalView{why: "the coordinator's metrics were not read", unreadable: true}
	}

	c := b.Counter(diagnose.SignalLeaveRequests)
	if !c.Known {
		return signalView{why: "LeaveGroup requests are not exported", unreadable: true}
	}

	if c.Since.After(l.droppedBy) {
		return signalView{why: "the coordinator was not scraped around the eviction", unreadable: true}
	}
	if c.Last.Before(l.droppedBy) {
		return signalView{why: "the coordinator has not been scraped since the eviction"}
	}

	from := l.droppedAfter.Add(-clockSkew)
	to := l.droppedBy.Add(clockSkew)
	v := signalView{n: sumOverlappingSteps(c.Steps, from, to)}
	at := say.Clock(l.droppedBy)

	// A step holds all requests between two scrapes, so any neighbour lost between them is a rival.
	all, neighbours := l.history.countCoordinatorLosses(from, to)
	_, scraped := l.history.countCoordinatorLosses(widenToSteps(c.Steps, from, to))
	rivals := all - neighbours + scraped
	v.rivals = rivals
	strayFitsBetter := l.onlySessionFits() && l.history.hasStrayLeaves(c)
	unseenNeighbours := !l.history.facts.watchedSince(from) && (int(v.n) > rivals || (l.matchesSession() && !l.history.facts.Evidence.Departures.OK()))

	switch {
	case v.n == 0:
		v.answer = diagnose.No
		v.cite = b.Cite(diagnose.SignalLeaveRequests, fmt.Sprintf("it didn't leave by itself: no LeaveGroup request at broker %d", b.ID))
		if !l.isStatic() { // a static member sends none at a poll timeout either
			v.cite.Excludes = diagnose.PollInterval
		}
	case l.droppedBy.Sub(l.droppedAfter) > leaveWithin:
		v.why = fmt.Sprintf("%s at broker %d between %s and %s, too long a time to say whose", say.Plural(v.n, "LeaveGroup request", "LeaveGroup requests"), b.ID, say.Clock(l.droppedAfter), at)
		v.cite = b.Cite(diagnose.SignalLeaveRequests, v.why)
	case l.history.noisyLeaves, strayFitsBetter, unseenNeighbours:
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

// sumOverlappingSteps sums the steps that can lie in (from, to].
func sumOverlappingSteps(steps []facts.Step, from, to time.Time) float64 {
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
	start = from
	end = to
	for _, s := range steps {
		if s.At.After(from) && s.From.Before(to) {
			start = facts.Earliest(start, s.From)
			end = facts.Latest(end, s.At)
		}
	}

	return start, end
}

// unknownMemberSignals count UNKNOWN_MEMBER_ID. Whether a heartbeat or a commit gets it first is a race, so only
// their sum means anything; commits count once a partition.
var unknownMemberSignals = [...]diagnose.Signal{diagnose.SignalHeartbeat25, diagnose.SignalOffsetCommit25, diagnose.SignalGroupBeat25}

// oldIDSignals add the requests of a member that was dropped during a rebalance, which may never send a heartbeat.
var oldIDSignals = append(unknownMemberSignals[:], diagnose.SignalJoinGroup25, diagnose.SignalSyncGroup25)

// checkOldIDUse tells from the coordinator's UNKNOWN_MEMBER_ID errors whether the member id was used after the
// drop, which shows that the process lived.
func (l *loss) checkOldIDUse() signalView {
	b := l.history.coordinator()
	if b == nil {
		return signalView{why: "the coordinator's metrics were not read", unreadable: true}
	}

	if !l.history.isClassic() && !b.Counter(diagnose.SignalGroupBeat25).Known {
		// A member of such a group calls by ConsumerGroupHeartbeat first; that nobody
		// was refused elsewhere says nothing.
		return signalView{why: "UNKNOWN_MEMBER_ID errors of ConsumerGroupHeartbeat are not exported", unreadable: true}
	}

	v := signalView{answer: diagnose.No}
	var last time.Time
	seen := 0

	for _, s := range oldIDSignals {
		c := b.Counter(s)
		if !c.Known || c.Since.After(l.droppedAfter) {
			continue
		}

		if slices.Contains(unknownMemberSignals[:], s) {
			seen++
			last = c.Last
		}

		n := l.countOwnErrors(c.Steps...)
		v.n += n
		v.byHeartbeat = v.byHeartbeat || (n > 0 && s != diagnose.SignalOffsetCommit25)

		if v.cite.Path == "" || n > 0 {
			v.cite = b.Cite(s, "")
		}
	}

	switch {
	case seen == 0:
		return signalView{why: "UNKNOWN_MEMBER_ID errors are not exported, or not since before the eviction", unreadable: true}
	case last.Before(l.droppedBy):
		return signalView{why: "the coordinator has not been scraped since the eviction"}
	}

	v.cite.Value = fmt.Sprintf("%s at broker %d since %s", say.Plural(v.n, "UNKNOWN_MEMBER_ID", "UNKNOWN_MEMBER_ID"), b.ID, say.Clock(l.droppedAfter))
	if v.n == 0 {
		if l.rejoin != nil && (l.rejoin.sameID || l.leave.answer != diagnose.Yes) && last.Before(l.rejoin.at) {
			// A member that was silent calls when it wakes up, and rejoins: nobody has
			// looked since. One that was removed calls at its next heartbeat.
			return signalView{why: "the coordinator has not been scraped since its return"}
		}

		v.cite.Value = fmt.Sprintf("no UNKNOWN_MEMBER_ID at broker %d since %s", b.ID, say.Clock(l.droppedAfter))
		return v
	}

	v.answer = diagnose.Yes
	if l.history.noisyErrors || (!l.history.facts.watchedSince(l.droppedAfter) && l.sentLeave() && l.matchesPollLimit()) {
		v.answer, v.why = diagnose.Unknown, fmt.Sprintf("UNKNOWN_MEMBER_ID at broker %d can come from other groups", b.ID)
	}

	return v
}

// countOwnErrors sums the steps of a broker-wide error counter that can be this member's. A rejected client
// rejoins at once, so errors long after its return are another's, and so are old ones while it is still gone.
func (l *loss) countOwnErrors(steps ...facts.Step) float64 {
	removed := l.leave.answer == diagnose.Yes
	slack := 2*l.history.coordinator().Scrapes.Every + l.heartbeatInterval()
	if !removed {
		slack += max(l.sessionTimeout(), defaultSession)
	}

	n := 0.0
	for _, s := range steps {
		fits := !s.At.After(l.droppedBy.Add(slack)) || (!removed && s.At.After(l.history.facts.At().Add(-slack)))
		if l.rejoin != nil {
			fits = !s.At.After(l.rejoin.at.Add(slack))
		}

		if s.At.After(l.droppedAfter) && fits {
			n += s.N
		}
	}

	return n
}

// listFacts returns the values that lossSpecs declares.
func (lost lossScope) listFacts() []diagnose.Fact {
	l := lost[0]
	var v facts.Values
	v.Text("group", l.history.group.ID)
	v.Text("protocol", l.protocol())
	v.Text("member", l.member.ID)
	v.Text("who", l.shortName())
	v.Text("client_id", l.member.ClientID)
	v.Text("host", hostOf(l.member))
	v.Text("instance_id", l.member.InstanceID)
	v.Library(l.findLibrary())
	v.Text("framework", l.findFramework())
	v.Time("dropped_at", l.droppedBy)
	l.addTimingFacts(&v)
	lost.addPollLimit(&v)
	l.addRejoinFacts(&v)

	if d := longestSilence(lost); d > 0 {
		v.Seconds("longest_silence_seconds", d)
	}

	l.addPodFacts(&v)
	v.Count("lost_members", len(lost))
	if n := len(lost.keepLatest()); n < len(lost) {
		v.Count("lost_consumers", n)
	}

	v.Count("members", max(0, l.history.countMembers()))
	v.Count("baseline_members", max(0, l.history.countMembersBefore()))

	return v
}

// addTimingFacts adds the member's timeouts, its silence and its time per record.
func (l *loss) addTimingFacts(v *facts.Values) {
	if l.silence.known {
		v.Seconds("delta_seconds", l.silence.longest)
	}
	if l.sessionTimeout() > 0 && !l.sessionChanged { // steps print it as today's value, and as the way back
		v.Seconds("session_timeout_seconds", l.sessionTimeout())
	}

	v.Seconds("session_max_seconds", l.longestSession())
	if l.sessionTimeout() > 0 {
		beat, by := l.longestHeartbeat()
		v.Seconds("heartbeat_interval_seconds", beat)
		v.Text("heartbeat_interval_by", by)
	}

	limit := l.rebalanceTimeout()
	if w := l.decision.lossCause; w != nil && w.byBatch {
		limit = l.pollLimit() // its steps compute with that
	}

	if limit > 0 {
		v.Seconds("rebalance_timeout_seconds", limit)
	}

	if l.client.known && l.client.longestStall() > 0 {
		v.Seconds("stall_seconds", l.client.longestStall())
		if l.metricsCoverSilence() {
			v.Text("metrics_cover_drop", "yes")
		}
	}

	p := l.measureTimePerRecord()
	if p.perRecord > 0 {
		v.Seconds("per_record_seconds", p.perRecord)
		v.Text("per_record_by", "its commits while the group had a backlog")
	}

	if p.atMost > 0 {
		v.Seconds("per_record_at_most_seconds", p.atMost)
	}

	v.Text("per_record_missing", p.missing)
}

// longestSession is what broker and client accept. A classic member has the classic limit in a KIP-848 group too.
func (l *loss) longestSession() time.Duration {
	if l.history.isClassic() || l.protocol() == "classic" {
		return min(l.history.longestClassicSession(), longestClientSession())
	}

	return l.history.longestSession()
}

// addPollLimit adds the max.poll.interval.ms that all lost members share. One value for members that differ would
// lower the limit of some.
func (lost lossScope) addPollLimit(v *facts.Values) {
	limit := lost[0].pollLimit()
	differs := func(l *loss) bool { return l.lacksPollLimit() || l.pollLimit() != limit || l.mayHaveOtherPollLimit() }

	if limit > 0 && !slices.ContainsFunc(lost, differs) {
		v.Seconds("poll_limit_seconds", limit)
	}
}

// longestSilence is the longest time without heartbeats of those who came back; 0 if none did.
func longestSilence(losses []*loss) (longest time.Duration) {
	for _, l := range losses {
		if l.rejoin != nil && l.sessionTimeout() > 0 {
			longest = max(longest, l.sessionTimeout()+max(0, l.rejoin.at.Sub(l.droppedBy)))
		}
	}
	return longest
}

// addRejoinFacts adds how long the member was, or has been, gone.
func (l *loss) addRejoinFacts(v *facts.Values) {
	switch {
	case l.rejoin != nil:
		v.Seconds("return_seconds", max(0, l.rejoin.at.Sub(l.droppedBy)))
	case l.wasReplaced(): // its successor was there already, whatever has become of that one
		v.Seconds("return_seconds", 0)
	default:
		v.Seconds("away_seconds", l.timeSinceDrop())
	}
}

// lastStepTime is when the last of these was seen, zero without one.
func lastStepTime(steps []facts.Step) time.Time {
	if len(steps) == 0 {
		return time.Time{}
	}
	return steps[len(steps)-1].At
}
