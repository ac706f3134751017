package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// These signs say that a group isn't known to be well.

// unmissedAfter is how long a topic must have gone unread to show that nobody misses it.
const unmissedAfter = 24 * time.Hour

// replaceTimedOutSigns says that reads timed out, instead of the signs that rest on those reads.
func (g *group) replaceTimedOutSigns(signs []diagnose.Sign) []diagnose.Sign {
	before := len(signs)
	signs = slices.DeleteFunc(signs, g.restsOnIncompleteHistory)

	timedOut := g.LagReading.Status == diagnose.StatusTimeout || g.Progress.Status == diagnose.StatusTimeout
	if timedOut || len(signs) < before {
		sign := g.deferSign(diagnose.Sign{Kind: diagnose.SignTimedOut}, g.now.Add(time.Minute))
		signs = append(signs, sign)
	}

	return signs
}

// restsOnIncompleteHistory reports whether a sign judges the pace of a partition whose commits weren't all read.
func (g *group) restsOnIncompleteHistory(sign diagnose.Sign) bool {
	if sign.Kind != diagnose.SignStalled && sign.Kind != diagnose.SignBehind {
		return false
	}

	return slices.ContainsFunc(g.parts, func(p timeline.Partition) bool {
		return p.TopicPartition == sign.Partition && g.wasCutShort(p)
	})
}

// wasCutShort says that the read of the offsets topic ended before a partition's newest commit,
// or may have, and its leader didn't date the lag either.
func (g *group) wasCutShort(p timeline.Partition) bool {
	if g.History.Status != diagnose.StatusPartial || p.Committed < 0 {
		return false
	}

	lastRead, found := g.FindCommit(p.TopicPartition, p.CommitAt)
	missesNewestCommit := found && lastRead.Offset < p.Committed && p.Resting()
	isUndated := len(p.Ends) == 0 && p.Oldest.IsZero()

	return missesNewestCommit || isUndated
}

// findUnmeasuredLag finds lag that is old or large, and of which nothing shows whether it moves.
func (g *group) findUnmeasuredLag() []diagnose.Sign {
	first, samples := diagnose.FirstLag(g.Group)

	// A watch that has just begun dates every offset to its first sample.
	isNewWatch := g.Progress.Since.IsZero() && g.now.Sub(first.At) < timeline.MinStallTimeout

	parts := g.filter(func(p timeline.Partition) bool {
		isUndated := p.RestingSince.IsZero() || (isNewWatch && !p.Still.After(first.At))

		return p.Lag > timeline.MarkerLag && isUndated && g.now.Sub(p.Arrived) >= timeline.MinStallTimeout
	})

	hasNoPast := samples == 1 && g.Progress.Since.IsZero()

	limit := g.f.Limits.LagGrowthRecords
	isLarge := limit > 0 && first.Total >= limit

	if hasNoPast && isLarge {
		parts = g.filter(hasLag)
	}

	if len(parts) == 0 {
		return nil
	}

	sign := g.newSign(diagnose.SignBehind, diagnose.UrgencyUnknown, parts)
	sign.PerMinute = 0
	sign.BehindSeconds = 0
	sign.Due = g.now.Add(timeline.MinStallTimeout)

	for _, p := range parts {
		if !p.Arrived.IsZero() {
			age := g.now.Sub(p.Arrived)
			sign.BehindSeconds = max(sign.BehindSeconds, int(age.Seconds()))
		}
	}

	return []diagnose.Sign{sign}
}

// findUnseenDrop finds topics that get records, that the group no longer reads, and that no member was seen to give
// up. Their service may as well have died before the oldest record of the history that was read.
func (g *group) findUnseenDrop() []diagnose.Sign {
	parts := g.filter(g.wasDroppedUnseen)
	if len(parts) == 0 {
		return nil
	}

	// A dropped partition has no lag of its own, since the group isn't expected to read it.
	for i := range parts {
		parts[i].Lag = parts[i].Waiting()
	}

	sign := g.newSign(diagnose.SignUnread, diagnose.UrgencyUnknown, parts)
	if otherLag, _ := g.CountLag(); otherLag > 0 {
		sign.GroupLag = otherLag + sign.Records
	}

	return []diagnose.Sign{sign}
}

func (g *group) wasDroppedUnseen(p timeline.Partition) bool {
	if !p.Dropped || p.Moved || p.Held {
		return false
	}

	wasRead := p.Committed >= 0
	getsRecords := p.In.PerMinute > 0

	if !wasRead || !getsRecords {
		return false
	}

	mayBeMissed := !p.Oldest.IsZero() && g.now.Sub(p.Oldest) < unmissedAfter

	return mayBeMissed && g.now.Sub(p.Still) >= p.StallTimeout()
}
