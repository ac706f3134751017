package basics

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// yieldToEmptyingCause puts what emptied a group before the empty group, and makes it as urgent.
func yieldToEmptyingCause(all []diagnose.Finding) []diagnose.Finding {
	for i := range all {
		if all[i].Class != diagnose.GroupWithoutMembers || all[i].Aside {
			continue
		}

		j := slices.IndexFunc(all, func(c diagnose.Finding) bool {
			_, rejoined := c.Fact("return_seconds")
			_, deployed := c.Fact("deployed_at")
			wasHarmless := c.Urgency == diagnose.CanWait && !c.At.IsZero() && all[i].At.Sub(c.At) > timeline.MinStallTimeout
			emptiedLater := rejoined || wasHarmless || (deployed && all[i].Urgency != diagnose.ActNow)
			isOpenEviction := c.Class == diagnose.Undecided && c.Urgency == diagnose.ActNow && all[i].Urgency == diagnose.ActNow && isCertainLoss(c)
			emptiedIt := (c.Class.Empties() && !emptiedLater) || isOpenEviction || groupErrorHeadlines[c.Class] != ""
			return c.Subject == all[i].Subject && emptiedIt && !c.Aside
		})

		if j >= 0 {
			// What was measured to be harmless stays so until records have waited too long.
			if all[i].Aside = true; all[i].Urgency == diagnose.ActNow || all[j].Urgency != diagnose.CanWait {
				all[j].Urgency = diagnose.ActNow
			}
		} else if slices.ContainsFunc(all, func(c diagnose.Finding) bool { return c.Class.Empties() && c.Reaches(all[i].Subject) }) {
			all[i].Urgency = diagnose.ActNow // its coordinator emptied it, so it is no deploy to wait for
		}
	}

	return all
}

// doubtMetricsAlone adjusts the other findings when Kafka is unreachable. They rest on metrics alone, so provisional
// and undecided ones are dropped, and the rest stand aside, likely at most.
func doubtMetricsAlone(all []diagnose.Finding) []diagnose.Finding {
	var out []diagnose.Finding
	for _, f := range all {
		if f.Class == diagnose.ConnectTaskFailed {
			f.Aside = true // Connect itself says so
		} else if f.Class != diagnose.KafkaUnreachable {
			if _, measured := f.Fact("sign"); f.Confidence == diagnose.Provisional || (!f.Class.Decides() && !measured) {
				continue
			}

			f.Aside, f.Headline = true, "Metrics alone say: "+say.Lower(f.Headline)
			f.Missing = append(f.Missing, "Kafka itself: this is what metrics alone say")
			if f.Confidence == diagnose.Confirmed {
				f.Confidence = diagnose.Likely
			}
		}

		out = append(out, f)
	}

	return out
}

// isCertainLoss reports whether a finding without a cause is about members that were evicted for sure.
func isCertainLoss(finding diagnose.Finding) bool {
	certain, _ := finding.Fact("certain")
	_, isLoss := finding.Fact("first_at")

	return isLoss && certain.Text == "yes"
}
