package timeline

import (
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file answers how members committed. Where the evidence lists only a selection of commits, the answers come
// from its summary.

// IsSelection reports whether the evidence says that it leaves commits out.
func (c *Commits) IsSelection() bool { return c.summary != nil }

// findStay returns the summary of a member's stay that lasted until a moment, zero without one.
func (c *Commits) findStay(member string, until time.Time) (stay diagnose.MemberCommits) {
	stays := c.stays[member]
	for _, stay = range stays {
		if stay.Left.IsZero() || until.Sub(stay.Left) <= MaxRecordDelay {
			break
		}
	}

	return stay
}

// indexStays returns each member's stays, oldest first.
func indexStays(summary *diagnose.CommitSummary) map[string][]diagnose.MemberCommits {
	byMember := map[string][]diagnose.MemberCommits{}
	for _, stay := range summary.Members {
		stays := byMember[stay.ID]
		place := sort.Search(len(stays), func(i int) bool {
			return !stay.Left.IsZero() && (stays[i].Left.IsZero() || stays[i].Left.After(stay.Left))
		})

		byMember[stay.ID] = slices.Insert(stays, place, stay)
	}

	return byMember
}

// DateDeparture returns when a KIP-848 member left, given the time of the record that shows it. In a big group that
// record may be of a later change.
func (c *Commits) DateDeparture(member string, recorded time.Time) time.Time {
	for _, stay := range slices.Backward(c.stays[member]) {
		if !stay.Left.After(recorded) && recorded.Sub(stay.Left) <= MaxRecordDelay {
			return stay.Left
		}
	}

	return recorded
}

// HasLastOffsets reports whether the last commit to each partition of a member that left at a moment is listed.
func (c *Commits) HasLastOffsets(member string, left time.Time) bool {
	stay := c.findStay(member, left)
	return stay.ID == "" || stay.Detailed
}

// ListRequestTimes returns a member's last commit requests before it left at a moment. None between them is missing.
func (c *Commits) ListRequestTimes(member string, left time.Time) (times []time.Time) {
	if !c.IsSelection() {
		return c.listTimes(member, time.Time{}, left)
	}

	stay := c.findStay(member, left)
	if stay.Last.IsZero() {
		return nil
	}

	for _, ms := range stay.EarlierByMS {
		times = append(times, stay.Last.Add(-time.Duration(ms)*time.Millisecond))
	}
	times = append(times, stay.Last)

	earlier := c.listTimes(member, c.summary.RecentFrom, times[0].Add(-SameRequest-time.Nanosecond))

	return TimesUntil(append(earlier, times...), left)
}

func (c *Commits) listTimes(member string, from, to time.Time) (times []time.Time) {
	for _, request := range c.listRequests(member, from, to) {
		times = append(times, c.TimeOf(request))
	}
	return times
}

// FindCommitAt returns the commit to cite for a member's request at a moment.
func (c *Commits) FindCommitAt(member string, at time.Time) int {
	if own := c.listRequests(member, at.Add(-time.Nanosecond), at); len(own) > 0 {
		return own[0]
	}

	// The record that made it the owner isn't in the evidence.
	return max(0, c.countUntil(at)-1)
}

// countUntil counts the listed commits up to a moment.
func (c *Commits) countUntil(at time.Time) int {
	return sort.Search(len(c.all), func(i int) bool { return c.all[i].At.After(at) })
}

// HasWorkedBy reports whether a member that left at a moment had moved an offset by an earlier one.
func (c *Commits) HasWorkedBy(member string, by, left time.Time) bool {
	if !c.IsSelection() {
		return c.countRecords(member, time.Time{}, by) > 0
	}

	firstMove := c.findStay(member, left).FirstMove
	return !firstMove.IsZero() && !firstMove.After(by)
}

// LastWork is how far a member's last few requests moved its offsets, and how far the whole group's moved meanwhile.
type LastWork struct {
	Span
	Requests              int
	Records, GroupRecords int64
}

// MeasureLastWork measures the last requests of a member that left at a moment.
func (c *Commits) MeasureLastWork(member string, left time.Time) LastWork {
	times := c.ListRequestTimes(member, left)
	if len(times) == 0 {
		return LastWork{}
	}

	times = times[max(0, len(times)-MinRequests-1):]
	work := LastWork{Span: Span{From: times[0], To: times[len(times)-1]}, Requests: len(times)}

	if !c.IsSelection() {
		work.Records = c.countRecords(member, work.From, work.To)
		work.GroupRecords = c.countRecords("", work.From, work.To)
	} else if stay := c.findStay(member, left); stay.Last.Equal(work.To) {
		work.Records = stay.Records
		work.GroupRecords = stay.GroupRecords
	}

	return work
}

// FindSteadyCommit returns another member's last commit up to a moment, if it committed all through a member's silence
// with every pause shorter than a limit. A selection shows the pauses of the group only, so there the others count as one.
func (c *Commits) FindSteadyCommit(silent string, members []string, silence Span, until time.Time, limit time.Duration) (commit int, found bool) {
	isSteady := func(times []time.Time) bool {
		previous := silence.From
		for _, at := range times {
			if at.Sub(previous) >= limit {
				return false
			}
			previous = at
		}

		return len(times) > 0 && silence.To.Sub(previous) < limit
	}

	if c.IsSelection() {
		last := c.countUntil(until) - 1
		isAnothers := last >= 0 && c.owners[last] != silent && c.owners[last] != ""

		return last, isAnothers && isSteady(c.listGroupRequests(silence.From, until))
	}

	// Where nobody committed in time, no member needs to be asked.
	first := c.countUntil(silence.From)
	if first >= c.countUntil(until) || c.TimeOf(first).Sub(silence.From) >= limit {
		return -1, false
	}

	for _, id := range members {
		if times := c.listTimes(id, silence.From, until); id != silent && isSteady(times) {
			return c.FindCommitAt(id, times[len(times)-1]), true
		}
	}

	return -1, false
}

// listGroupRequests returns the RequestTimes in (from, to].
func (c *Commits) listGroupRequests(from, to time.Time) []time.Time {
	times := c.RequestTimes
	times = times[:sort.Search(len(times), func(i int) bool { return times[i].After(to) })]

	return times[sort.Search(len(times), func(i int) bool { return times[i].After(from) }):]
}

// ListRecentRequests returns the RequestTimes between which none is missing, or all if those are too few to show a pace.
func (c *Commits) ListRecentRequests() []time.Time {
	if !c.IsSelection() {
		return c.RequestTimes
	}

	recent := c.listGroupRequests(c.summary.RecentFrom, c.TimeOf(len(c.all)-1))
	if len(recent) < MinRequests {
		return c.RequestTimes
	}

	return recent
}
