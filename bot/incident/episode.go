package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// shortestRecovery is how far apart two healthy checks must be to count as two.
const shortestRecovery = 55 * time.Second

// Episode lasts from the start of a subject's trouble to its recovery. An alert gets an episode even if checks measure
// nothing wrong. Such an episode shows each new diagnosis, and ends with its alert.
type Episode struct {
	// Began dates the trouble, and Opened is the episode's first verdict. Troubled is the first check that measured
	// trouble, if any has.
	Began    time.Time `json:"began,omitzero"`
	Opened   time.Time `json:"opened,omitzero"`
	Troubled time.Time `json:"troubled,omitzero"`
	Ended    time.Time `json:"ended,omitzero"`

	// Changed is when Level last gave the card another colour. Rising is since when readings show a higher level that
	// has yet to last. HasEased says that a loop of evictions has once fallen below an outage, which it may not do
	// again, or the card would change colour with each eviction.
	Level    Level     `json:"level,omitempty"`
	Changed  time.Time `json:"changed,omitzero"`
	Rising   time.Time `json:"rising,omitzero"`
	HasEased bool      `json:"has_eased,omitempty"`
	// Told is the level that on-call has been mentioned for.
	Told  Level `json:"told,omitempty"`
	Worst Worst `json:"worst,omitzero"`

	// Deadline is when the trouble is forecast to become an outage, if that can't wait for the morning.
	Deadline time.Time `json:"deadline,omitzero"`

	// Cause is the diagnosis that the card shows. Rival is another cause that awaits a second check. Rates are the
	// group's from before its lag grew, which later evidence no longer reaches.
	Cause *diagnose.Diagnosis    `json:"cause,omitempty"`
	Rival Cause                  `json:"rival,omitzero"`
	Rates *diagnose.EarlierRates `json:"rates,omitempty"`

	// DetailsVary says that checks have found the present cause in different partitions, or with different rates.
	DetailsVary bool `json:"details_vary,omitempty"`

	// WellSince is since when every check has found the subject healthy. Improved is when that last began.
	WellSince time.Time `json:"well_since,omitzero"`
	Improved  time.Time `json:"improved,omitzero"`

	// Stopped is when the group first stopped, Stops how often it has, and Stop the latest time.
	Stopped time.Time `json:"stopped,omitzero"`
	Stops   int       `json:"stops,omitempty"`
	Stop    Stop      `json:"stop,omitzero"`
	Losses  Losses    `json:"losses,omitzero"`
	Brokers Brokers   `json:"brokers,omitzero"`

	Flaps Flaps `json:"flaps,omitzero"`
	Fix   Fix   `json:"fix,omitzero"`
	// Plan is the planned work during which all of the trouble has happened.
	Plan *ledger.Plan `json:"plan,omitempty"`
}

// Worst has the highest figures that checks found before the recovery.
type Worst struct {
	Level Level         `json:"level,omitempty"`
	Lag   int64         `json:"lag,omitempty"`
	Wait  time.Duration `json:"wait,omitempty"`
	// HasGap says that a check couldn't read the lag, so the real peak may be higher.
	HasGap bool `json:"has_gap,omitempty"`
}

// IsTroubled reports whether a check has found the subject unhealthy, or a member evicted. It stays true after the
// recovery.
func (s *Episode) IsTroubled() bool { return !s.Troubled.IsZero() }

// IsWell reports whether the latest check found the subject healthy.
func (s *Episode) IsWell() bool { return !s.WellSince.IsZero() }

// followStop follows the group's stop, and corrects a reading that looks better than the offsets bear out.
func (s *Episode) followStop(r *Reading) {
	if r.HasStopped() {
		if !s.Stop.Holds() || s.Stop.Moves > 0 {
			s.Stops++
		}
		if s.Stopped.IsZero() && r.Class.Is(diagnose.Hangs) && r.Class.Decides() {
			s.Losses.HungWith = r.Traits.Members
		}

		s.Stopped = cmp.Or(s.Stopped, r.Sign.Since)
		s.Began = timeline.EarliestKnown(s.Began, s.Stopped)
		s.Stop = newStop(r)
		return
	}

	if !s.Stop.Holds() || r.Retired {
		return
	}

	s.Stop.follow(r)
	mayPause := r.Traits.Excused || r.Sign.UsualPauseSeconds == 0

	switch {
	case !s.Stop.Holds():
	case r.Sign.Kind == diagnose.SignBetweenRuns && mayPause:
		r.Retired = true
	case r.State == diagnose.Healthy, r.isBehind():
		r.markPending()
		r.Sign = diagnose.Sign{}
	}
}

// followBacklog corrects a reading by how the lag has changed since the check before. A diagnosis averages rates over
// minutes, so it lags behind both a relapse and a catch-up.
func (s *Episode) followBacklog(r, before *Reading) {
	wasCatchingUp := s.IsWell() && before.Sign.State == diagnose.Recovering

	// Lag rises between two commits, so it takes two checks to see that a catch-up has ended.
	mayAwaitCommit := wasCatchingUp && r.Sign.State == diagnose.Recovering && !before.Traits.Overdue
	isLate := r.isBehind() && r.Traits.Wait >= timeline.OutageWait
	hasGrown := before.Traits.Measured && r.Traits.Lag > before.Traits.Lag && r.Traits.Wait >= before.Traits.Wait
	fallsBehind := (r.Traits.Overdue && !mayAwaitCommit) || (isLate && hasGrown && !s.IsWell())
	mustRead := !r.Retired && r.Sign.Kind != diagnose.SignBetweenRuns

	hasNotStarted := !s.IsWell() && r.standsStillSince(before)
	if r.State == diagnose.Healthy && mustRead && (fallsBehind || hasNotStarted) {
		r.markPending()
	}

	// A consumer may read its backlog one partition after the other. After an outage, a partition that waits is no news.
	isOnlyBehind := r.isBehind() && !r.isLooping() && (!r.IsUrgent() || s.Worst.Level >= Outage)
	hasShrunk := !r.Traits.Partial && r.Traits.Lag > r.Traits.Markers && r.Traits.Lag < before.Traits.Lag

	if wasCatchingUp && isOnlyBehind && hasShrunk {
		r.State, r.Pending, r.Sign.State = diagnose.Healthy, false, diagnose.Recovering
	}
}

// followHealth notes since when the subject is healthy, and the worst figures until then.
func (s *Episode) followHealth(r, before *Reading) {
	s.Worst.Lag = max(s.Worst.Lag, r.lag())
	s.Worst.Wait = max(s.Worst.Wait, r.Traits.Wait)
	s.followDeadline(r)

	switch {
	case r.State != diagnose.Healthy:
		s.WellSince = time.Time{}
	case s.WellSince.IsZero():
		s.WellSince = r.At
		if before.State == diagnose.Unhealthy || s.Stop.Resumed.After(s.Improved) {
			s.Improved = r.At
		}
	}
}

// followDeadline takes a forecast only if it is far from the one that people have read. Rates swing from check to check.
func (s *Episode) followDeadline(r *Reading) {
	left := max(0, s.Deadline.Sub(r.At))
	hasForecast := r.UrgentIn > 0 && r.UrgentIn < diagnose.Night
	isImproving := r.State != diagnose.Unhealthy || r.lag() < s.Worst.Lag*4/5

	switch {
	case hasForecast && (r.UrgentIn < left/2 || r.UrgentIn > 3*left):
		s.Deadline = r.At.Add(r.UrgentIn).Truncate(time.Minute)
	case !hasForecast && (isImproving || left == 0):
		s.Deadline = time.Time{}
	}
}

// hasRecovered reports whether the subject has been healthy for long enough. That takes two checks, and more where
// the trouble is likely to return.
func (s *Episode) hasRecovered(r, before *Reading) bool {
	isCalm := r.At.Sub(s.Losses.Last) >= s.Losses.findCalmNeeded() || r.Retired
	if !s.IsWell() || !isCalm || before.findsLag() || r.AwaitsSync || s.Losses.Missing.MayHang || s.isLate(r, before) {
		return false
	}
	if r.standsStillSince(before) || (r.Traits.Overdue && r.Sign.State == diagnose.Recovering) {
		return false
	}

	cause := s.Cause.Primary().Class
	hasCrashedTwice := s.Flaps.Relapses > 0 && cause.Is(diagnose.ProcessDied) && s.Losses.Gap == 0
	needed := shortestRecovery

	switch {
	case cause.Is(diagnose.FullCache) && (s.mayBeEmptiedByRestart(r) || s.Fix.isPending()):
		needed = diagnose.CachePeriod
	case hasCrashedTwice && s.Worst.Level < Outage && !s.Flaps.IsFlapping():
		needed = diagnose.EvictionPeriod // only a third crash shows a loop
	}
	return r.At.Sub(s.WellSince) >= needed
}

// isLate reports whether a group is catching up on records that have waited too long. After a loop of evictions it is
// enough that the lag shrinks, unless that may hide a stuck partition.
func (s *Episode) isLate(r, before *Reading) bool {
	if r.Sign.State != diagnose.Recovering || r.Traits.Wait < timeline.OutageWait {
		return false
	}

	resting := r.Traits.sumOffsets(r.Traits.Resting[:min(1, len(r.Traits.Resting))])
	mayHideStuck := len(r.Traits.Resting) > 0 && resting.End-resting.Committed < r.lag()
	isShrinking := r.lag() < before.lag() || (r.lag() == before.lag() && r.lag() < s.Worst.Lag)
	return s.Losses.Gap == 0 || !isShrinking || mayHideStuck
}

// findColourWait returns how long a reading has to wait so that the card doesn't change its colour twice within
// seconds. A rise never waits.
func (s *Episode) findColourWait(r, before *Reading) time.Duration {
	if s.findLevel(r, before).colour() < s.Level.colour() {
		return s.Changed.Add(shortestColour).Sub(r.At)
	}

	if !s.IsWell() || !r.Pending {
		return 0
	}

	// The card would say "too early to tell", and change again when the pause becomes a stall or a restart ends. In a
	// scale-down one pause follows another, so a reading waits only while the card's figures are recent.
	untilVerdict := r.Sign.Due.Sub(r.At)
	isCardFresh := r.At.Sub(before.At) < restartAfter+confirmWithin
	if isCardFresh && (untilVerdict < shortestColour || r.Sign.Kind == diagnose.SignUnread) {
		return min(untilVerdict, shortestColour)
	}
	return 0
}
