package judge

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// What the bot says of a group's members.

var memberClaims = []claim{
	newClaim(`has no consumers|has no members now`, func(s statement) bool { return s.hasMembers(0, s.now) }),
	newClaim(`(?:[Tt]he group|It) has {N} (?:members?|consumers?|now)(?: now|,|;|$)`, statement.hasMembersNow),
	newClaim(`consumers \(now {N}`, statement.hasMembersNow),
	newClaim(`All {N} consumers are alive`, func(s statement) bool { return s.hadAtLeast(int(s.number(1)), s.now) }),
	newClaim(`Its last consumer.* left (?:by itself )?at {T}`, func(s statement) bool { return s.hasMembers(0, s.around(1)) }),
	newClaim(`lost {N} consumers?`, func(s statement) bool {
		return s.countDepartures(truth.Span{From: s.trouble.From - quarterHour, To: s.At}) >= max(1, int(s.number(1)))
	}),
	newClaim(`^Also: it lost .*at {T}`, func(s statement) bool { return s.countDepartures(s.around(1)) > 0 }),
	newClaim(`^Also: a consumer left the group at {T}`, func(s statement) bool { return s.hasAnyLeft(s.around(1)) }),
	newClaim(`consumers? now, and had {N}`, func(s statement) bool {
		return s.hasMembers(int(s.number(1)), truth.Span{From: s.trouble.From, To: s.At})
	}),
	newClaim(`At {T} it had {N} consumers?, and lag was {N}`, func(s statement) bool {
		return s.hasMembers(int(s.number(2)), s.around(1)) && s.hasLag(s.number(3), s.around(1))
	}),
	newClaim(`A consumer was evicted at {T}`, func(s statement) bool { return s.countLosses(s.around(1)) > 0 }),
	newClaim(`{N} (?:evictions?|crash|crashes) (?:since|at) {T}`, func(s statement) bool {
		return s.countDepartures(truth.Span{From: s.time(2) - rounding, To: s.At}) >= int(s.number(1))
	}),
	newClaim(`{N} of them came after (?:the|your) restart at {T}`, func(s statement) bool {
		return s.countLosses(truth.Span{From: s.time(2) - rounding, To: s.At}) >= int(s.number(1))
	}),
	newClaim(`(?:I have seen no|No) eviction since (?:(?:the|your) restart at )?{T}`, func(s statement) bool {
		return !slices.ContainsFunc(s.group.Losses, func(l truth.Loss) bool {
			return l.Reason != truth.ClosedSilently && !isInHarmlessEvent(s.group, l) && s.time(1)+rounding < l.At && l.At < s.now.From
		})
	}),
}

const quarterHour = 15 * time.Minute

// around is the minute of a time, and the delay of a sample.
func (s statement) around(i int) truth.Span {
	return truth.Span{From: s.time(i) - rounding, To: s.time(i) + 2*rounding}
}

func (s statement) hasMembersNow() bool { return s.hasMembers(int(s.number(1)), s.now) }

// hasMembers is true where the truth has no count.
func (s statement) hasMembers(said int, when truth.Span) bool {
	when.To += time.Second // members are counted once a second, and the bot may read between two counts

	return holdsOnce(when, func(at time.Duration) bool {
		n, isKnown := s.group.MemberCounts.At(at)
		return !isKnown || n == said
	})
}

func (s statement) hadAtLeast(said int, when truth.Span) bool {
	return holdsOnce(when, func(at time.Duration) bool {
		n, isKnown := s.group.MemberCounts.At(at)
		return !isKnown || n >= said
	})
}

// countLosses leaves out the members that a deploy or a scale-down closed.
func (s statement) countLosses(when truth.Span) (n int) {
	for _, l := range s.group.Losses {
		if when.Has(l.At) && l.Reason != truth.ClosedSilently {
			n++
		}
	}
	return n
}

// countDepartures takes in those that were closed without a word, and those that a fault closed.
func (s statement) countDepartures(when truth.Span) (n int) {
	for _, l := range s.group.Losses {
		if when.Has(l.At) {
			n++
		}
	}
	for _, e := range s.group.Events {
		if e.Kind == draw.AllDead && e.Clean && when.Has(e.At) {
			n += s.group.Members
		}
	}
	return n
}

// hasAnyLeft reports whether a member left in any way: it was lost, or a deploy or a responder closed it.
func (s statement) hasAnyLeft(when truth.Span) bool {
	closesMembers := func(e draw.Event) bool {
		isMended := e.Kind == draw.MissingSync && when.Has(e.End())
		return isMended || (isDeploy(e) || e.Kind == draw.Scaling) && findEffects(e).Overlaps(when)
	}
	return s.countDepartures(when) > 0 || len(s.findChanges(when)) > 0 || slices.ContainsFunc(s.group.Events, closesMembers)
}
