package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Level is how bad a trouble is. Colours, mentions, pages and mutes compare levels, and nothing else.
type Level int

// The levels. Their numbers are stored.
const (
	Calm Level = iota
	// Minor can wait, and Trouble is for working hours.
	Minor
	Trouble
	// Outage is Act now. Stopped is an outage in which the whole group reads nothing.
	Outage
	Stopped
)

var levelOfUrgency = map[diagnose.Urgency]Level{diagnose.CanWait: Minor, diagnose.Today: Trouble, diagnose.ActNow: Outage}

// Urgency returns the urgency that a card shows for a level of trouble, which is never green.
func (l Level) Urgency() diagnose.Urgency {
	switch l {
	case Minor:
		return diagnose.CanWait
	case Outage, Stopped:
		return diagnose.ActNow
	default:
		return diagnose.Today
	}
}

// colour is the same for both kinds of outage.
func (l Level) colour() Level { return min(l, Outage) }

// level is how bad a reading looks by itself.
func (r *Reading) level() Level {
	level := levelOfUrgency[r.Urgency]
	if level == Outage && r.HasStopped() && !r.Sign.Partial {
		return Stopped
	}
	return level
}

const (
	// shortestColour is the least time for which a card keeps a colour, unless the trouble gets worse.
	shortestColour = 50 * time.Second
	// restartWithin is a little longer than a restart of two minutes.
	restartWithin = 150 * time.Second
	// confirmWithin is how soon a check follows one whose result needs a second.
	confirmWithin = 20 * time.Second
)

// followLevel moves an episode to the level of a reading. A level rises at once, unless the rise may be a restart or rests
// on a forecast. It falls only on proof.
func (s *Episode) followLevel(r, before *Reading) {
	level := s.findLevel(r, before)
	patience, mayRise := s.findPatience(level, r, before)

	switch {
	case level <= s.Level, patience == 0 && mayRise:
		s.Rising = time.Time{}
	case !mayRise:
		level, s.Rising = max(s.Level, Trouble), time.Time{}
	case s.Rising.IsZero() || r.At.Sub(s.Rising) < patience:
		level, s.Rising = max(s.Level, Trouble), cmp.Or(s.Rising, r.At)
	default:
		s.Rising = time.Time{}
	}

	if level.colour() != s.Level.colour() {
		s.Changed = r.At
	}
	s.Level = level
	s.Worst.Level = max(s.Worst.Level, level)
}

func (s *Episode) findLevel(r, before *Reading) Level {
	cause := s.Cause.Primary().Class
	isHealthy := r.State == diagnose.Healthy
	hasJustResumed := s.Stop.Resumed.Equal(r.At) && !r.Traits.Partial

	// After each eviction a diagnosis gives the next owner time to start, however long the records have waited.
	hasHung := r.Class.Trigger() == diagnose.PollInterval && r.Sign.Kind == diagnose.SignUnread
	staysUnread := hasHung || (r.isLooping() && s.Stop.Holds())
	hasWaitedTooLong := staysUnread && r.Traits.Wait >= timeline.OutageWait && !r.Traits.Excused

	switch {
	case r.Retired:
		return Calm
	case s.Level >= Outage && s.staysOutage(r, before):
		return max(s.Level, r.level())
	case isHealthy && (s.Losses.Missing.MayHang || s.Flaps.IsFlapping()):
		return Trouble
	case isHealthy && s.Stopped.IsZero() && (r.Class == cause || areBoth(r.Class, cause, diagnose.TellsLosses)):
		return min(r.level(), Trouble) // a consumer was evicted, and the others read on
	case isHealthy:
		return Calm
	case hasWaitedTooLong:
		return max(r.level(), Outage)
	case r.State == diagnose.Unhealthy:
		return cmp.Or(r.level(), Trouble)
	case hasJustResumed:
		return Trouble
	case s.Changed.IsZero(): // the episode begins with an eviction, and it is too early to tell how the group is doing
		return cmp.Or(r.level(), Trouble)
	}
	return s.Level
}

// staysOutage reports whether an outage goes on although a reading may look better: the group has shown no progress,
// its records are overdue or wait ever longer, or it is between two evictions of a loop.
func (s *Episode) staysOutage(r, before *Reading) bool {
	waitsEverLonger := r.State != diagnose.Healthy && r.lag() >= before.lag() && r.Traits.Wait >= max(before.Traits.Wait, timeline.OutageWait)
	if s.Stop.Holds() || r.Traits.Overdue || waitsEverLonger {
		return true
	}

	isLooping := r.isLooping() && r.Class != diagnose.RollingDeploy
	return isLooping && (s.HasEased || !s.hasOutlastedOutage(r))
}

// hasOutlastedOutage reports whether a group in a loop has kept up for long enough to be no outage. If its records
// are still late, it must have read for as long as its last stop lasted.
func (s *Episode) hasOutlastedOutage(r *Reading) bool {
	if len(r.Traits.Offsets) == 0 || !r.keepsUp() || r.IsUrgent() {
		return false
	}

	needed := calmAfterEviction
	if !r.Traits.Measured || r.Traits.Wait >= timeline.MinStallTimeout {
		needed = max(needed, s.Stop.Resumed.Sub(s.Stop.Since))
	}
	return r.At.Sub(timeline.Later(s.Losses.Last, s.Stop.Resumed)) >= needed
}

// findPatience returns how long readings must show a higher level before the episode takes it, and whether it may take
// it at all.
func (s *Episode) findPatience(level Level, r, before *Reading) (_ time.Duration, mayRise bool) {
	isPastOrUnknown := (r.Class.Is(diagnose.TellsLosses) || r.Class == diagnose.Undecided) && !r.isLooping()
	hasNoOtherCause := r.Class.Is(diagnose.Lags) || isPastOrUnknown
	isOnlyLag := r.isBehind() && hasNoOtherCause && s.Level < Outage && level >= Outage
	hasEarlierCheck := before.Traits.Measured && !before.Traits.Partial && !s.Changed.IsZero()
	isFalling := hasEarlierCheck && r.Traits.Lag < before.Traits.Lag && !r.Traits.Overdue

	switch {
	case level == Stopped && s.Level == Outage: // a restart stops the whole group too, for a while
		return restartWithin, true
	case isOnlyLag && isFalling:
		return 0, false
	case isOnlyLag && r.Traits.Measured && r.Traits.Wait < timeline.OutageWait: // no record is late yet
		return confirmWithin / 2, true
	}
	return 0, true
}

// findLevelShown returns the level that somebody who reads the card now has seen. The card tells of a full stop
// before that has lasted long enough to count.
func (s *Episode) findLevelShown(now time.Time) Level {
	if s.Level == Outage && !s.Rising.IsZero() && now.Sub(s.Rising) >= time.Minute {
		return Stopped
	}
	return s.Level
}
