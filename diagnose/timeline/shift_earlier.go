package timeline

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// sameShift is how far two checks may differ on when the rates changed.
const sameShift = 3 * time.Minute

// RecallRates returns the rates that an incident has stored for a group, nil without any.
func RecallRates(evidence *diagnose.Evidence, group *diagnose.Group) *diagnose.EarlierRates {
	if evidence.Earlier == nil || group.ID != evidence.Target.Group {
		return nil
	}
	return evidence.Earlier.Rates
}

// FollowShift is [FindShift] for all rules of a diagnosis. A change that an incident has stored keeps its time and its
// earlier rates, also once it has left the window. Only another change replaces it.
func (t *Timeline) FollowShift(evidence *diagnose.Evidence) Shift {
	shift := FindShift(t.group)

	earlier := RecallRates(evidence, t.group)
	if earlier == nil {
		return shift
	}

	if shift.HasChanged() {
		stored := CompareWithEarlier(*earlier, shift.Now)
		stored.Slowed = shift.Slowed

		isSameKind := stored.WritesRose == shift.WritesRose && stored.ReadsFell == shift.ReadsFell
		if isSameKind && shift.Began.Sub(stored.Began).Abs() <= sameShift {
			return stored
		}
		return shift
	}

	trend, _ := MeasureTrend(t.group, t.now.Add(-fromSeconds(evidence.WindowSeconds)), t.now)
	now, isMeasured := t.MeasureRates(trend)
	if stored := CompareWithEarlier(*earlier, now); isMeasured && stored.HasChanged() {
		return stored
	}

	return shift
}

// MeasureRates returns the group's rates since its last rebalance, or else those of a trend.
func (t *Timeline) MeasureRates(trend Trend) (_ Rates, isMeasured bool) {
	written, read, isMeasured := t.RatesSinceRebalance()
	if !isMeasured {
		written, read, isMeasured = trend.MeasureRates()
	}

	return Rates{Written: written, Read: read}, isMeasured
}
