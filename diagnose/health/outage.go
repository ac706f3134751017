package health

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// allowForOutage leaves a sign open if an outage of the brokers accounts for it, until the group has had time to reconnect.
func (g *group) allowForOutage(sign diagnose.Sign) diagnose.Sign {
	if sign.State != diagnose.Unhealthy {
		return sign
	}

	if sign.Kind == diagnose.SignStalled || sign.Kind == diagnose.SignUnread {
		outage, found := g.FindOutageBehind(sign.Since, findStallTimeout(sign))
		if found {
			return g.deferSign(sign, outage.To.Add(timeline.MinStallTimeout))
		}
	}

	outage, found := g.FindReconnection()
	if !found || outage.Of == diagnose.OutageOfLeader {
		return sign
	}

	// Two signs aren't dated within the outage: a backlog has no date, and a group empties only when the sessions expire.
	emptiedAfterwards := sign.Kind == diagnose.SignUnread && sign.Since.After(outage.To)
	if sign.Kind == diagnose.SignBehind || emptiedAfterwards {
		return g.deferSign(sign, outage.To.Add(timeline.MinStallTimeout))
	}

	return sign
}

// isApartFromGap reports whether no outage behind a gap in the watch can have caused a sign. A sign is dated by the last
// commit, which precedes any outage by up to a usual pause, so it has to be older than the gap by half of its
// stall timeout.
func isApartFromGap(sign diagnose.Sign, gap diagnose.WatchGap) bool {
	if sign.Since.IsZero() {
		return false
	}

	return gap.Commits || sign.Since.Add(findStallTimeout(sign)/2).Before(gap.From)
}

// findStallTimeout returns how long records may wait without a commit, by the usual pause that a sign states.
func findStallTimeout(sign diagnose.Sign) time.Duration {
	return timeline.Partition{Pause: seconds(sign.UsualPauseSeconds)}.StallTimeout()
}
