package incident

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Trouble that keeps coming back and passing by itself is flapping. Its card then stays open, and nobody is mentioned
// or paged anew for each flap. An outage that differs from the flaps must still reach people.

const (
	// relapseWithin is how soon trouble must be back to count towards flapping, and how long flapping must pause to end.
	relapseWithin  = time.Hour
	relapsesToFlap = 3
	// A flap may last twice as long as the longest before it, within these bounds. Checks time a brief one only roughly.
	shortestFlapLimit, longestFlapLimit = 5 * time.Minute, 30 * time.Minute
)

// Flaps sums up the episodes before this one that have followed each other closely.
type Flaps struct {
	Relapses int `json:"relapses,omitempty"`
	// Causes has each cause as its [diagnose.Class.Timeout], so that a hang and the eviction that ends it are one.
	Causes  []diagnose.Class `json:"causes,omitempty"`
	Longest time.Duration    `json:"longest,omitempty"`
	Level   Level            `json:"level,omitempty"`
	// Ended is when an outage unlike those ended the flapping.
	Ended time.Time `json:"ended,omitzero"`
}

// IsFlapping reports whether the trouble has come back so often that the card stays open in between.
func (f *Flaps) IsFlapping() bool { return f.Relapses >= relapsesToFlap }

// sumUpFlaps returns the flaps of the episode that follows the present one.
func (c *Case) sumUpFlaps(now time.Time) Flaps {
	episode := &c.Episode
	if !episode.IsTroubled() || now.Sub(episode.Ended) >= relapseWithin {
		return Flaps{}
	}

	flaps := episode.Flaps
	flaps.Relapses++
	flaps.Level = max(flaps.Level, episode.Worst.Level)

	lastBegan := timeline.Later(episode.Troubled, episode.Stop.Since)
	flaps.Longest = max(flaps.Longest, episode.Improved.Sub(lastBegan))

	for _, named := range c.ListNamed() {
		flaps.Causes = appendNew(flaps.Causes, named.Class.Timeout())
	}
	return flaps
}

// stallsRepeatedly reports whether a group with several outages behind it is between two stalls. A diagnosis calls such
// a group unhealthy for their number, so its episode would never end.
func (s *Episode) stallsRepeatedly(r *Reading) bool {
	hasHadOutages := s.Flaps.IsFlapping() || (s.Worst.Level >= Outage && s.Flaps.Relapses+s.Stops >= relapsesToFlap)
	return hasHadOutages && r.Sign.Kind == diagnose.SignRepeatedStalls && r.Class == diagnose.Anomaly
}

// pauseBetweenStalls ends the episode of such a group, and makes it flap. Its next stall is then a relapse.
func (c *Case) pauseBetweenStalls(diagnosis *diagnose.Diagnosis, now time.Time) {
	episode := &c.Episode
	c.Times += max(0, episode.Stops-1)
	episode.Flaps.Relapses = max(episode.Flaps.Relapses, relapsesToFlap)
	episode.Ended, episode.Level = now, Trouble
	c.name(diagnosis, now)
}

// reviewFlapping ends the flapping if the present trouble is unlike the flaps. People are then told as for any outage.
func (c *Case) reviewFlapping(now time.Time) {
	episode := &c.Episode
	flaps := episode.Flaps
	if !flaps.IsFlapping() || episode.IsWell() || flaps.Longest == 0 {
		return
	}

	cause := episode.Cause.Primary().Class
	lasted := now.Sub(timeline.Later(episode.Troubled, episode.Improved))
	hasOtherCause := cause.Decides() && !slices.Contains(flaps.Causes, cause.Timeout())
	isLonger := lasted >= max(2*flaps.Longest, shortestFlapLimit)
	isOtherOutage := episode.Level >= Outage && (hasOtherCause || isLonger || episode.Level > flaps.Level)

	if isOtherOutage || lasted >= longestFlapLimit {
		episode.Flaps = Flaps{Ended: now}
		c.forgetTold(episode.Troubled)
	}
}

// IsBetweenFlaps reports whether the subject has recovered, and its card stays open only because it flaps.
func (s *Episode) IsBetweenFlaps() bool { return s.Flaps.IsFlapping() && !s.Ended.IsZero() }
