package watch

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
)

// findDelay blames the bot for what was last seen so long ago that the rounds can't have had the time that they need.
func findDelay(seen, now time.Time, interval time.Duration) coverage.Reason {
	if now.Sub(seen) > max(gapFactor*interval, time.Minute) {
		return coverage.Behind
	}
	return ""
}

func (gs *watchedGroups) addCoverage(out *coverage.Cluster) {
	for id, r := range gs.byID {
		switch reason := cmp.Or(gs.findSampleGap(r), findDelay(r.lastSeen, out.At, gs.cfg.Interval)); {
		case r.missed >= goneAfter:
		case gs.overrides.isIgnored(id, out.At):
			out.Groups.Ignored++
		case reason == "":
			out.Groups.Judged++
		default:
			out.Groups.Unseen = append(out.Groups.Unseen, coverage.Gap{
				Name:    id,
				Reason:  gs.brokers.logins.blameLogin(reason, len(gs.brokers.failed)),
				Since:   gs.dateGap(r, reason),
				Sampled: reason == coverage.Partitions && r.hasReadablePart,
			})
		}
	}

	out.Groups.Unseen = append(out.Groups.Unseen, slices.Repeat([]coverage.Gap{{Reason: coverage.OverLimit}}, gs.overflow)...)
}

func (bs *watchedBrokers) addCoverage(out *coverage.Cluster) {
	for id, b := range bs.known {
		switch reason := cmp.Or(bs.findBrokerGap(id), findDelay(bs.lastAnswer, out.At, bs.cfg.Interval)); {
		case !bs.lastTopo.HasBroker(id) && !slices.Contains(bs.basics.absent, id): // it was taken out, with its replicas
		case reason == "": // that includes one that the cluster reports offline
			out.Brokers.Judged++
		default:
			out.Brokers.Unseen = append(out.Brokers.Unseen, coverage.Gap{Name: strconv.Itoa(int(id)), Reason: reason, Since: b.lastSeen})
		}
	}
}

// dateGap returns since when a group is unseen. Two reasons show only with the next full round: a silent broker that hides
// some partitions counts from its last answer, and an ACL from the group's last description.
func (gs *watchedGroups) dateGap(r *watchedGroup, reason coverage.Reason) time.Time {
	since := r.lastSeen
	if since.IsZero() && reason != coverage.New { // a bot that is blind from its start has to say so too
		return r.firstListed
	}

	if last := r.last(); r.reading.Status == diagnose.StatusForbidden && last != nil && last.Until.Before(since) {
		return last.Until
	}

	for id := range gs.brokers.failed {
		if b := gs.brokers.known[id]; reason == coverage.Partitions && b != nil && b.lastSeen.Before(since) && r.lastSeen.Sub(b.lastSeen) <= gs.cfg.LagInterval+gs.cfg.Interval {
			since = b.lastSeen
		}
	}

	return since
}

// noteSeen dates the groups of which a sweep leaves nothing unknown.
func (gs *watchedGroups) noteSeen(s *sweep.Sweep, now time.Time) {
	for id, r := range gs.byID {
		switch gap := gs.findGap(r); {
		case gap == "" && (s.Groups[id] != nil || (r.unlisted && len(gs.brokers.failed) == 0)): // one that is unlisted isn't asked for in each round
			r.lastSeen = now
		case gap.IsPermanent():
			r.firstListed = time.Time{}
		}
	}
}

// findBrokerGap returns why a broker did not answer the last round, "" if it did or was not asked.
func (bs *watchedBrokers) findBrokerGap(id int32) coverage.Reason {
	if r, failed := bs.failed[id]; failed && bs.roundFailed == "" {
		return cmp.Or(bs.logins.failed[id], coverage.ReasonOf(r.Status))
	}
	return bs.roundFailed
}

// findSampleGap is findGap once a round has ended, which may have missed the group.
func (gs *watchedGroups) findSampleGap(r *watchedGroup) coverage.Reason {
	reason := gs.findGap(r)
	if reason == "" && r.lastSeen.Before(gs.brokers.lastAnswer) && len(gs.brokers.failed) > 0 { // it left its coordinator, perhaps for one that fails
		return coverage.Failed
	}
	return reason
}

// findGap returns why the latest answers don't show how a group is doing, "" if they do.
func (gs *watchedGroups) findGap(r *watchedGroup) coverage.Reason {
	if reason := gs.brokers.findBrokerGap(r.coordinator); reason != "" {
		return reason
	}

	switch lag := r.lagReading; {
	case r.undecided.Status != "":
		return coverage.ReasonOf(r.undecided.Status)
	case r.missed > 0:
		return coverage.Failed
	case !r.reading.OK():
		return coverage.ReasonOf(r.reading.Status)
	case lag.OK(), lag.Status == diagnose.StatusEmpty:
		return ""
	case lag.Known() == diagnose.StatusSkipped:
		return coverage.New
	case lag.Status != diagnose.StatusPartial:
		return coverage.ReasonOf(lag.Status)
	case r.protocol == sweep.ProtocolShare:
		return coverage.Unsupported
	case r.hasHiddenTopics:
		return coverage.Forbidden
	}

	return coverage.Partitions
}
