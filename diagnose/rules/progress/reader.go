package progress

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// nearDone is how long before or after a restart somebody presses Done on the step that asked for it.
const nearDone = 5 * time.Minute

// reader is one consumer with its partitions.
type reader struct {
	diagnose.Member
	// stands are its stuck partitions, the longest stuck first.
	stands []row
	// moves are partitions whose offset changed after the first of the others got stuck.
	moves []row
	// committed is the last commit to its partitions, polled its last known poll: commits
	// happen between polls, and so does joining.
	committed, polled time.Time
	// mayHavePolled is until when it may have polled unseen: between two commits, and while nothing came.
	mayHavePolled time.Time
	// joined is when it became a member, zero when that was before anybody looked.
	joined time.Time
	// isUntried says that it may run a new version, and that nothing shows whether that version commits at all.
	isUntried bool
	// repeats says that it still commits an offset that no longer changes.
	repeats bool
	// limit is how long it may take between two polls before it leaves; 0 = it has no such
	// limit, or none is known.
	limit   time.Duration
	library diagnose.Library
	// lingers is how long it may stay a member after that limit.
	lingers time.Duration
}

// listStuckReaders lists the consumers that have a stuck partition, the longest stuck first. Those that a quota starves are
// left out.
func (t *table) listStuckReaders() []reader {
	by := map[string]*reader{}
	for _, r := range t.rows {
		if r.Owner == "" || r.stands.IsZero() || r.held || r.Leader < 0 {
			continue
		}
		if by[r.Owner] == nil {
			by[r.Owner] = &reader{Member: t.findMember(r.Owner)}
		}

		by[r.Owner].stands = append(by[r.Owner].stands, r)
	}

	lastProven := t.findLastProvenJoin()

	var out []reader
	for _, c := range by {
		since := sortByStall(c.stands)[0].stands
		for _, r := range t.rowsOf[c.ID] {
			c.committed = timeline.Later(c.committed, r.CommitAt)
			if r.stands.IsZero() && r.Still.Sub(since) > together {
				c.moves = append(c.moves, *r)
			}

			c.repeats = c.repeats || (!r.stands.IsZero() && r.CommitAt.Sub(r.stands) > together && t.f.At().Sub(r.CommitAt) < r.measured.StallTimeout())
		}

		c.limit, c.library = t.findPollLimit(c.Member)
		c.lingers = t.findLingering(c)
		if at, isExact := timeline.Of(t.f, t.g).FindFirstListed(c.ID); isExact {
			c.joined = at
		}

		hasCommittingPeer := c.joined.Sub(lastProven) < together
		awaitsFirstCommit := !c.joined.IsZero() && !c.committed.After(c.joined) && len(c.moves) == 0
		c.isUntried = awaitsFirstCommit && !hasCommittingPeer && t.mayBeRelease(*c)

		c.polled = timeline.Later(c.committed, c.joined)
		c.mayHavePolled = timeline.Later(c.polled, since).Add(min(c.stands[0].measured.Pause, timeline.MinStallTimeout))
		keepsUpElsewhere := slices.ContainsFunc(c.moves, func(r row) bool { return !r.isFallingBehind(t.lagThreshold()) })

		if keepsUpElsewhere || !t.isStarvedByQuota(c.ClientID) {
			out = append(out, *c)
		}
	}

	slices.SortFunc(out, func(a, b reader) int {
		return cmp.Or(a.stands[0].stands.Compare(b.stands[0].stands), a.stands[0].index-b.stands[0].index)
	})

	return out
}

// findStop returns since when a consumer that has stopped as a whole has committed nothing.
func (t *table) findStop(c reader) time.Time {
	return timeline.Later(c.stands[0].stands, timeline.Of(t.f, t.g).FindStop(c.stands[0].measured))
}

// mayBeRelease reports whether a consumer's join may have brought a release that is to blame for its stall. A new member
// id alone doesn't show that: an evicted process gets one as it rejoins, and so does one that was restarted to end
// earlier trouble.
func (t *table) mayBeRelease(c reader) bool {
	appliedStep := slices.ContainsFunc(t.f.Evidence.EarlierOf(t.g.ID).RestartsDone, func(done time.Time) bool {
		return c.joined.Sub(done).Abs() <= nearDone
	})

	return !appliedStep && !t.hasInheritedStall(c) && !timeline.Of(t.f, t.g).MayHaveRejoined(c.ID)
}

// hasInheritedStall reports whether earlier members had already stalled where a consumer stands.
func (t *table) hasInheritedStall(c reader) bool {
	of := timeline.Of(t.f, t.g)
	since := c.stands[0].measured.WaitingSince
	held := max(0, c.joined.Sub(timeline.Later(since, of.Started)))
	for _, r := range of.Runs {
		held += max(0, r.To.Sub(timeline.Later(since, r.From)))
	}
	return !since.IsZero() && held >= timeline.MinStallTimeout
}

// findLastProvenJoin returns when the newest member joined that has moved an offset since, zero without one.
func (t *table) findLastProvenJoin() (last time.Time) {
	past := timeline.Of(t.f, t.g)

	for _, r := range t.rows {
		joined, isExact := past.FindFirstListed(r.Owner)
		if isExact && !r.StillLonger && r.Still.Sub(joined) > together {
			last = timeline.Later(last, joined)
		}
	}

	return last
}

// listStuck returns the consumers' stuck partitions: first the worst of each, so that citations reach each consumer.
func listStuck(all []reader) []row {
	var worst, others []row
	for _, c := range all {
		worst = append(worst, c.stands[0])
		others = append(others, c.stands[1:]...)
	}
	return append(worst, sortByStall(others)...)
}

// findJoinWithoutCommit returns when the first of these consumers joined, if none has committed since joining; else zero. They
// may be reading all the same.
func findJoinWithoutCommit(all []reader) time.Time {
	var first time.Time
	for _, c := range all {
		if !c.isUntried {
			return time.Time{}
		}
		if first.IsZero() || c.joined.Before(first) {
			first = c.joined
		}
	}

	return first
}

// findPollLimit returns a member's max.poll.interval.ms, 0 if it has none or that is unknown, and its library. Clients
// with the setting send it as their rebalance timeout; others send 60 s or 30 s, and aiokafka its session timeout.
func (t *table) findPollLimit(member diagnose.Member) (time.Duration, diagnose.Library) {
	library, _ := diagnose.Agreed(t.f.LibraryShown(t.g, member.ID, member.ClientID))

	record, recorded := diagnose.FindMember(t.g, member.ID)
	if !recorded {
		return 0, library
	}

	limit := time.Duration(record.RebalanceTimeoutMS) * time.Millisecond
	mayBeOtherTimeout := limit == time.Minute || limit == time.Minute/2 || record.RebalanceTimeoutMS == record.SessionTimeoutMS

	switch {
	case library == "" && mayBeOtherTimeout:
		return 0, library
	case library != "" && !library.HasPollLimit():
		return 0, library
	case library == diagnose.LibraryAiokafka:
		return 0, library
	default:
		return limit, library
	}
}

// findLingering returns the session timeout of a consumer that may only stop its heartbeats at its poll limit, and
// not leave: a static member, or librdkafka under KIP-848. It is 0 for others.
func (t *table) findLingering(c *reader) time.Duration {
	if c.limit == 0 || (c.InstanceID == "" && (t.g.Protocol != "consumer" || c.library == diagnose.LibraryJava)) {
		return 0
	}
	if m, _ := diagnose.FindMember(t.g, c.ID); m.SessionTimeoutMS > 0 {
		return time.Duration(m.SessionTimeoutMS) * time.Millisecond
	}

	setting := t.g.Settings["consumer.session.timeout.ms"].Value
	if b := t.f.Broker(t.g.Coordinator); b != nil {
		setting = cmp.Or(setting, b.Settings["group.consumer.session.timeout.ms"].Value)
	}

	const defaultSession = 45 * time.Second
	session, _ := time.ParseDuration(setting + "ms") // 0 if it wasn't read

	return cmp.Or(session, defaultSession)
}

// isPolling reports whether the consumer still polls: another of its partitions moves, it repeats a commit, or it is
// still a member when max.poll.interval.ms would have removed it. aiokafka repeats commits without polling.
func (c reader) isPolling(now time.Time) bool {
	outlivedLimit := c.limit > 0 && now.Sub(c.mayHavePolled) > c.limit+c.lingers+together
	return len(c.moves) > 0 || (c.repeats && c.library != diagnose.LibraryAiokafka) || outlivedLimit
}

// leavesAt returns when the consumer is evicted for exceeding max.poll.interval.ms; zero if that is unknown.
func (c reader) leavesAt() time.Time {
	if c.limit == 0 || c.polled.IsZero() {
		return time.Time{}
	}
	return c.polled.Add(c.limit + c.lingers)
}

// splitStuckReaders divides the consumers with a stuck partition into those that hang in one batch, and those that still poll.
func (t *table) splitStuckReaders() (busy, stuck []reader) {
	for _, c := range t.listStuckReaders() {
		switch {
		case c.isPolling(t.f.At()):
			stuck = append(stuck, c)
		default:
			busy = append(busy, c)
		}
	}

	return busy, stuck
}

// describeSilent is the headline for n consumers that have never committed.
func (t *table) describeSilent(n int) string {
	if n < len(t.st.Members) {
		return fmt.Sprintf("Group %s: %d of %d consumers committed nothing since starting", t.g.ID, n, len(t.st.Members))
	}
	return "Group " + t.g.ID + " has committed nothing since its consumers started"
}
