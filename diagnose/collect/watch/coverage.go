package watch

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// findDelay blames the bot for what was last seen so long ago that the rounds can't have had the time that they need.
func findDelay(lastSeen, now time.Time, interval time.Duration) diagnose.GapReason {
	if now.Sub(lastSeen) > max(gapFactor*interval, time.Minute) {
		return diagnose.GapBehind
	}

	return ""
}

// addCoverage counts each group as ignored or judged, or lists why it is unseen.
func (gs *watchedGroups) addCoverage(report *diagnose.Coverage) {
	for id, group := range gs.byID {
		if group.missed >= goneAfter {
			continue
		}

		reason := cmp.Or(gs.findSampleGap(group), findDelay(group.lastSeen, report.At, gs.cfg.Interval))

		switch {
		case gs.overrides.isIgnored(id, report.At):
			report.Groups.Ignored++
		case reason == "":
			report.Groups.Judged++
		default:
			report.Groups.Unseen = append(report.Groups.Unseen, diagnose.CoverageGap{
				Name:    id,
				Reason:  gs.brokers.logins.blameLogin(reason, len(gs.brokers.failed)),
				Since:   gs.dateGap(group, reason),
				Sampled: reason == diagnose.GapPartitions && group.hasReadablePart,
			})
		}
	}

	overLimit := slices.Repeat([]diagnose.CoverageGap{{Reason: diagnose.GapOverLimit}}, gs.overflow)
	report.Groups.Unseen = append(report.Groups.Unseen, overLimit...)
}

// addCoverage counts each broker as judged, or lists why it is unseen.
func (bs *watchedBrokers) addCoverage(report *diagnose.Coverage) {
	for id, broker := range bs.known {
		wasRemoved := !bs.lastTopo.HasBroker(id) && !slices.Contains(bs.basics.absent, id) // with its replicas
		if wasRemoved {
			continue
		}

		reason := cmp.Or(bs.findBrokerGap(id), findDelay(bs.lastAnswer, report.At, bs.cfg.Interval))
		if reason == "" {
			report.Brokers.Judged++ // that includes a broker that the cluster reports offline
			continue
		}

		gap := diagnose.CoverageGap{Name: strconv.Itoa(int(id)), Reason: reason, Since: broker.lastSeen}
		report.Brokers.Unseen = append(report.Brokers.Unseen, gap)
	}
}

// dateGap returns since when a group is unseen. Two reasons show only with the next full round, and so are dated
// earlier: an ACL from the group's last description, and a silent broker that hides some partitions from its last answer.
func (gs *watchedGroups) dateGap(group *watchedGroup, reason diagnose.GapReason) time.Time {
	since := group.lastSeen
	if since.IsZero() && reason != diagnose.GapNew {
		return group.firstListed // a bot that is blind from its start has to say so too
	}

	last := group.last()
	if group.reading.Status == diagnose.StatusForbidden && last != nil && last.Until.Before(since) {
		return last.Until
	}

	if reason != diagnose.GapPartitions {
		return since
	}

	for id := range gs.brokers.failed {
		broker := gs.brokers.known[id]
		if broker == nil {
			continue
		}

		failedJustBefore := group.lastSeen.Sub(broker.lastSeen) <= gs.cfg.LagInterval+gs.cfg.Interval
		if failedJustBefore && broker.lastSeen.Before(since) {
			since = broker.lastSeen
		}
	}

	return since
}

// noteSeen dates the groups of which a sweep leaves nothing unknown.
func (gs *watchedGroups) noteSeen(swept *sweep.Sweep, now time.Time) {
	for id, group := range gs.byID {
		gap := gs.findGap(group)

		// An unlisted group isn't asked for in each round.
		isAccountedFor := swept.Groups[id] != nil || (group.unlisted && len(gs.brokers.failed) == 0)

		switch {
		case gap == "" && isAccountedFor:
			group.lastSeen = now
		case gap.IsPermanent():
			group.firstListed = time.Time{}
		}
	}
}

// findBrokerGap returns why a broker did not answer the last round, "" if it did or was not asked.
func (bs *watchedBrokers) findBrokerGap(id int32) diagnose.GapReason {
	if reading, failed := bs.failed[id]; failed && bs.roundFailed == "" {
		return cmp.Or(bs.logins.failed[id], diagnose.GapReasonOf(reading.Status))
	}

	return bs.roundFailed
}

// findSampleGap is findGap for use after a round, which may have missed the group.
func (gs *watchedGroups) findSampleGap(group *watchedGroup) diagnose.GapReason {
	if reason := gs.findGap(group); reason != "" {
		return reason
	}

	// The group has left its coordinator, perhaps for one that fails.
	if group.lastSeen.Before(gs.brokers.lastAnswer) && len(gs.brokers.failed) > 0 {
		return diagnose.GapFailed
	}

	return ""
}

// findGap returns why the latest answers don't show how a group is doing, "" if they do.
func (gs *watchedGroups) findGap(group *watchedGroup) diagnose.GapReason {
	if reason := gs.brokers.findBrokerGap(group.coordinator); reason != "" {
		return reason
	}

	lag := group.lagReading

	switch {
	case group.undecided.Status != "":
		return diagnose.GapReasonOf(group.undecided.Status)
	case group.missed > 0:
		return diagnose.GapFailed
	case !group.reading.OK():
		return diagnose.GapReasonOf(group.reading.Status)
	case lag.OK(), lag.Status == diagnose.StatusEmpty:
		return ""
	case lag.Known() == diagnose.StatusSkipped:
		return diagnose.GapNew
	case lag.Status != diagnose.StatusPartial:
		return diagnose.GapReasonOf(lag.Status)
	case group.protocol == sweep.ProtocolShare:
		return diagnose.GapUnsupported
	case group.hasHiddenTopics:
		return diagnose.GapForbidden
	}

	return diagnose.GapPartitions
}
