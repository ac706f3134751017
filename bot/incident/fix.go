package incident

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Fix follows whether the change that the playbook advises was made, and has worked.
type Fix struct {
	// Setting is what the playbook advises to raise, and Of the broker or group that has it. Was is its value during
	// the trouble, and Now its latest.
	Of      string `json:"of,omitempty"`
	Setting string `json:"setting,omitempty"`
	Was     string `json:"was,omitempty"`
	Now     string `json:"now,omitempty"`
	// Mended is when a redeploy ended repeated evictions. Kafka shows a fix to code or to max.poll.records only so.
	Mended time.Time `json:"mended,omitzero"`
	// Before is the strongest observation of the trouble, and After the one that rules it out since.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// At is when the fix was confirmed, because the fault had stayed away for longer than it used to.
	At time.Time `json:"at,omitzero"`
}

// ChangesSetting reports whether the advised setting is now higher than during the trouble.
func (f *Fix) ChangesSetting() bool {
	was, _ := strconv.Atoi(f.Was)
	now, _ := strconv.Atoi(f.Now)
	return f.Was != "" && now > was
}

func (f *Fix) isPending() bool { return (f.ChangesSetting() || !f.Mended.IsZero()) && f.At.IsZero() }

// awaitsFix reports whether checks have to go on after the recovery, to confirm a fix or to find the redeploy that has
// ended a loop. Looking for that any longer could pick up new trouble.
func (s *Episode) awaitsFix(now time.Time) bool {
	const redeployShowsWithin = 3 * time.Minute
	return s.Fix.isPending() || (s.Losses.Gap > 0 && s.Fix.At.IsZero() && now.Sub(s.Ended) < redeployShowsWithin)
}

// followFix notices an advised change, and confirms it once the fault has stayed away.
func (m *move) followFix(c *Case, result Result) {
	episode := &c.Episode
	if !episode.IsTroubled() || !episode.Fix.At.IsZero() {
		return
	}

	c.noteChange(result.Traits)

	isHealthy := c.Last.State == diagnose.Healthy && c.Last.At.Equal(m.now) && !c.IsOpen()
	if !episode.Fix.isPending() || !isHealthy || !m.hasFaultStayedAway(c) || !m.showsChange(c, result.Diagnosis) {
		return
	}

	episode.Fix.At = m.now
	episode.Fix.After = findRuledOut(result.Diagnosis, c.Cause().Class)
}

func (c *Case) noteChange(traits Traits) {
	episode := &c.Episode
	fix := &episode.Fix
	cause := c.Cause()

	setting := cause.Class.Raise().Setting
	if c.Fault == FaultCache { // a cache that refills is only near its limit for a while
		setting = cmp.Or(setting, fix.Setting)
	}
	if fix.Setting != setting || fix.Was == "" {
		*fix = Fix{Setting: setting, Of: cause.Subject, Was: traits.findSetting(cause.Subject, setting)}
	}

	if endedWithRedeploy := !fix.Mended.IsZero() && fix.Mended.Before(episode.Ended); !endedWithRedeploy {
		fix.Mended = c.findEndOfLoop()
	}

	fix.Now = cmp.Or(traits.findSetting(fix.Of, fix.Setting), fix.Now) // a broker that is away can't be read
	if fix.Now == fix.Was && c.IsCurrent() {
		fix.Before = verdictOf(cause, c.Last.At).Observed
	}
}

// findEndOfLoop returns the time of the redeploy that ended a loop of evictions. It is zero if the loop goes on, or had
// stopped by itself before.
func (c *Case) findEndOfLoop() time.Time {
	losses := &c.Episode.Losses
	wasRedeployed := losses.Restarted.After(timeline.Later(losses.Last.Add(-losses.findGrace()), c.Episode.Opened))
	isTooLate := losses.Restarted.Sub(losses.Last) > losses.Gap*3/2

	if losses.Gap == 0 || c.Last.isLooping() || !wasRedeployed || isTooLate {
		return time.Time{}
	}
	return timeline.Later(losses.Last, losses.Restarted)
}

// hasFaultStayedAway reports whether the fault would have come back by now without a fix. A raised setting proves
// nothing where several groups had stopped, because only one has it.
func (m *move) hasFaultStayedAway(c *Case) bool {
	episode := &c.Episode
	loopReturnsWithin := episode.Losses.Gap * 5 / 4

	switch {
	case c.Last.Retired, c.Last.Sign.Kind == diagnose.SignBetweenRuns:
		return false
	case !episode.Fix.Mended.IsZero():
		return m.now.Sub(episode.Fix.Mended) >= max(diagnose.EvictionPeriod, loopReturnsWithin)
	}

	calmSince := timeline.Later(episode.WellSince, episode.Losses.Last.Add(calmAfterEviction))
	return m.now.Sub(calmSince) >= max(c.Cause().Class.Raise().Period, loopReturnsWithin) && len(m.state.ListStopped()) < 2
}

// showsChange reports whether there is evidence of a change that no eviction followed. A consumer that merely left and
// came back is none: it may have been evicted, or scaled away.
func (m *move) showsChange(c *Case, diagnosis diagnose.Diagnosis) bool {
	losses := &c.Episode.Losses
	from := timeline.Later(c.Episode.Opened, losses.Last.Add(-losses.findGrace()))

	switch {
	case c.Episode.Fix.ChangesSetting():
		return losses.Restarted.IsZero() || !losses.Restarted.Before(from)
	case diagnosis.Changes == nil: // without a change log, nothing speaks against the redeploy
		return true
	}

	isDone := func(step Done) bool { return step.Wait > 0 && !step.At.Before(from) }
	isDeploy := func(change diagnose.Change) bool {
		mayBeEvictions := len(change.Names) == 0 && change.Joined < change.Left // a deploy brings all members back
		return changelog.IsDeploy(change) && !mayBeEvictions
	}

	changes := changelog.ListChangesBetween(diagnosis, from, diagnosis.At)
	return slices.ContainsFunc(changes, isDeploy) || slices.ContainsFunc(m.state.Done, isDone)
}

// findRuledOut returns the observation by which a diagnosis excludes a class, if it does.
func findRuledOut(diagnosis diagnose.Diagnosis, class diagnose.Class) string {
	for _, ruledOut := range diagnosis.RuledOut {
		if ruledOut.Class == class {
			return ruledOut.Because
		}
	}
	return ""
}
