package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A cause gives way only to a deeper one, or to the cause of later trouble. What follows from it never replaces it:
// a group that is empty after an eviction, the restart that is to fix it, or a check that can't tell.

// maxVerdicts bounds [Case.Verdicts].
const maxVerdicts = 50

// followCause decides which cause a case in trouble shows after a reading. It reports whether the reading names a new
// cause that has to wait for a second check.
func (c *Case) followCause(r *Reading, diagnosis *diagnose.Diagnosis, now time.Time) (awaitsRival bool) {
	episode := &c.Episode
	cause, finding := episode.Cause.Primary(), diagnosis.Primary()
	rival := episode.Rival
	episode.Rival = Cause{}

	replaces := r.State == diagnose.Unhealthy && (!c.isConsequence(finding, r) || c.isOutlastedBy(finding, r))
	isOtherCause := c.Subject.IsGroup() && namesCause(cause) && !causeOf(cause).includes(causeOf(finding))
	beginsOutage := r.level() >= Outage && episode.Level < Outage // its mention must name the right cause

	switch explanation := c.findExplanationIn(diagnosis); {
	case explanation > 0:
		c.name(new(withFirst(*diagnosis, explanation)), now)
	case c.followsAnswer(finding, r), c.isSymptomOf(finding, r):
		c.name(diagnosis, now)
	case c.knowsLess(finding):
	case replaces && isOtherCause && !beginsOutage && rival != causeOf(finding):
		episode.Rival = causeOf(finding)
		return rival == Cause{}
	case replaces:
		c.name(diagnosis, now)
	case r.State != diagnose.Healthy:
		if i := c.findCauseIn(diagnosis); i >= 0 {
			c.name(new(withFirst(*diagnosis, i)), now)
		}
	case c.isOwnEviction(finding, r), cause.Class == diagnose.SlowBatch && finding.Class == diagnose.NearEviction:
		c.name(diagnosis, now)
	}
	return false
}

// name puts a diagnosis on the card. The past stays: a finding that knows less of the same trouble changes nothing
// that the card has said.
func (c *Case) name(diagnosis *diagnose.Diagnosis, now time.Time) {
	episode := &c.Episode
	finding := diagnosis.Primary()
	isNews := c.IsWaiting()

	if !isNews {
		cause := episode.Cause.Primary()
		isSame := causeOf(cause) == causeOf(finding)
		if isSame && tellSameLoss(cause, finding) {
			if countLosses(finding) < countLosses(cause) {
				return
			}
			diagnosis = keepHeadline(*diagnosis, cause)
		}

		hasOtherRates := cause.EarlierRates() != nil && finding.EarlierRates() != nil && cause.Headline != finding.Headline
		episode.DetailsVary = isSame && (episode.DetailsVary || hasOtherRates || !slices.Equal(cause.Scope.Partitions, finding.Scope.Partitions))
		isNews = !isSame || cause.Confidence != finding.Confidence || cause.Urgency != finding.Urgency
	}

	episode.Cause, episode.Opened = new(*diagnosis), cmp.Or(episode.Opened, now)
	episode.Rates = cmp.Or(finding.EarlierRates(), episode.Rates)
	if finding.Class == diagnose.HotPartition { // it explains the lag better than the rates do
		episode.Rates = nil
	}

	if isNews {
		c.Verdicts = append(slices.Clip(c.Verdicts), verdictOf(finding, now))
	}
	if len(c.Verdicts) > maxVerdicts {
		c.Verdicts = slices.Delete(c.Verdicts, 1, 2)
	}
}

// keepHeadline returns a diagnosis that tells the card's eviction again, under the card's headline unless it knows more.
// That headline may go into the past tense, and then stays there.
func keepHeadline(diagnosis diagnose.Diagnosis, shown diagnose.Finding) *diagnose.Diagnosis {
	finding := diagnosis.Primary()
	goesOn, wentOn := finding.Headline != finding.Past, shown.Headline != shown.Past

	isSurer := len(finding.Alternatives) < len(shown.Alternatives) || isConfirmed(finding) != isConfirmed(shown)
	showsLoop := goesOn && !wentOn && finding.Past != shown.Past
	if !eviction.IsTold(finding) || finding.IsOver() || isSurer || showsLoop || countLosses(finding) > countLosses(shown) {
		return &diagnosis
	}

	finding.Headline, finding.Past = shown.Past, shown.Past
	if goesOn {
		finding.Headline = shown.Headline
	}

	diagnosis.Findings = slices.Concat([]diagnose.Finding{finding}, diagnosis.Findings[1:])
	return &diagnosis
}

// knowsLess reports whether a finding is less sure than the card of the very same loss. Evidence leaves the window as
// time passes, and that is no news.
func (c *Case) knowsLess(finding diagnose.Finding) bool {
	cause := c.Cause()
	shown, found := eviction.Describe(cause), eviction.Describe(finding)
	isSameLoss := eviction.IsSameLoss(shown, found) && !eviction.EndsLater(found, shown)

	hasLostCause := cause.Class.Decides() && eviction.IsUnexplained(finding)
	hasLostProof := cause.Class == finding.Class && cause.Confidence == diagnose.Confirmed && finding.Confidence != diagnose.Confirmed
	return isSameLoss && (hasLostCause || hasLostProof)
}

// ListNamed returns the verdicts of the present episode.
func (c *Case) ListNamed() []Verdict {
	return without(c.Verdicts, func(v Verdict) bool { return v.At.Before(c.Episode.Opened) })
}

func (c *Case) lastVerdict() Verdict {
	if len(c.Verdicts) == 0 {
		return Verdict{}
	}
	return c.Verdicts[len(c.Verdicts)-1]
}

// findNamedAt returns since when the card has shown its present class.
func (c *Case) findNamedAt() (at time.Time) {
	for _, verdict := range slices.Backward(c.Verdicts) {
		if verdict.Class != c.Cause().Class {
			break
		}
		at = verdict.At
	}
	return at
}

// findCauseIn returns the index of the card's cause among a diagnosis's findings, or -1. A loss matches only at the same
// time, because the restart that is to fix the group may look like another.
func (c *Case) findCauseIn(diagnosis *diagnose.Diagnosis) int {
	cause := c.Cause()
	if !c.Subject.IsGroup() || !cause.Class.Decides() {
		return -1
	}

	return slices.IndexFunc(diagnosis.Findings, func(finding diagnose.Finding) bool {
		isSameCause := causeOf(cause).includes(causeOf(finding)) && finding.Subject == cause.Subject
		return isSameCause && (tellSameLoss(cause, finding) || cause.Class.Is(diagnose.KillsMembers))
	})
}

// findExplanationIn returns the index of a finding that names the trigger of the card's unexplained eviction, or -1. It
// looks only if the leading finding is a symptom, as when the group is empty between two evictions of a loop.
func (c *Case) findExplanationIn(diagnosis *diagnose.Diagnosis) int {
	cause := c.Cause()
	if !eviction.IsUnexplained(cause) || !diagnosis.Primary().Class.Is(diagnose.Symptom) {
		return -1
	}

	shown := eviction.Describe(cause)
	return slices.IndexFunc(diagnosis.Findings, func(finding diagnose.Finding) bool {
		isSameLoss := eviction.IsSameLoss(shown, eviction.Describe(finding))
		return finding.Family == diagnose.FamilyEvictionTrigger && finding.Subject == cause.Subject && isSameLoss
	})
}

// followsAnswer reports whether a finding gives the card's eviction another cause because of a person's answer.
func (c *Case) followsAnswer(finding diagnose.Finding, r *Reading) bool {
	cause := c.Cause()
	turnsOnAnswer := c.Last.Evictions.Basis == diagnose.BasisAnswer || r.Evictions.Basis == diagnose.BasisAnswer
	isSameLoss := eviction.IsSameLoss(eviction.Describe(cause), eviction.Describe(finding))
	return turnsOnAnswer && isSameLoss && cause.Class != finding.Class && finding.Class == r.Evictions.Class
}

// isSymptomOf reports whether the card shows only a symptom, such as a stall, and a finding names the eviction behind
// it. The eviction takes the card even if the group reads again, which it may do between two stalls.
func (c *Case) isSymptomOf(finding diagnose.Finding, r *Reading) bool {
	cause := c.Cause()
	lost := cmp.Or(finding.Dropout().At, r.Evicted)

	endsHangUnexplained := cause.Class == diagnose.SlowBatch && eviction.IsUnexplained(finding) && !r.Evicted.IsZero()
	isEviction := finding.Family == diagnose.FamilyEvictionTrigger || endsHangUnexplained
	endsHang := cause.Class.Is(diagnose.Hangs) && isHang(finding.Class)
	isHarmless := finding.Urgency == diagnose.CanWait && !endsHang

	switch {
	case !isEviction, isHarmless, finding.Subject != cause.Subject, c.isRemedy(r):
		return false
	case cause.Class.Is(diagnose.Lags): // a consumer may also die beside lag, or be restarted for it
		return isHang(finding.Class) && lost.After(c.findNamedAt())
	case cause.Class.Is(diagnose.Symptom | diagnose.Hangs):
		return !lost.Before(c.Episode.Stopped.Add(-togetherWithin)) && !c.isOldLoss(finding)
	}
	return false
}

// isOldLoss reports whether a finding is about evictions that the card has shown, and has moved on from. Such a cause
// returns only with a further eviction, or with proof that the card's guess was wrong.
func (c *Case) isOldLoss(finding diagnose.Finding) bool {
	cause := c.Cause()
	wasShown := slices.ContainsFunc(c.ListNamed(), func(v Verdict) bool {
		return v.Class == finding.Class || (v.Class.IsSameCause(finding.Class) && v.Class.Is(diagnose.TellsLosses) && v.Class != cause.Class)
	})
	if !wasShown || !finding.Class.Is(diagnose.TellsLosses) || finding.Class == cause.Class {
		return false
	}

	hasReturned := cause.Class == diagnose.ProcessGone && c.Episode.Losses.Missing.At.IsZero()
	isProven := (isConfirmed(finding) || hasReturned) && !isConfirmed(cause)
	if isProven && tellSameLoss(cause, finding) {
		return false
	}
	return cmp.Or(finding.Dropout().At, c.Episode.Losses.Last).Before(c.findNamedAt())
}

// isOwnEviction reports whether a finding about a healthy group tells the card's eviction anew, as with the news that
// the consumer is back.
func (c *Case) isOwnEviction(finding diagnose.Finding, r *Reading) bool {
	cause := c.Cause()
	isStillUnexplained := eviction.IsUnexplained(finding) && cause.Class == diagnose.Undecided && !r.Evicted.IsZero()
	isEviction := finding.Family == diagnose.FamilyEvictionTrigger || isStillUnexplained
	if !isEviction || cause.Subject != finding.Subject || c.isRemedy(r) || c.isOldLoss(finding) {
		return false
	}

	hasOnlyEvictions := c.Episode.Stopped.IsZero() && !cause.Class.Is(diagnose.Lags)
	return hasOnlyEvictions || cause.Class == finding.Class || correctsGuess(cause, finding)
}

// isConsequence reports whether the leading finding of an unhealthy reading only follows from the card's cause.
func (c *Case) isConsequence(finding diagnose.Finding, r *Reading) bool {
	cause := c.Cause()
	followsLag := r.isBehind() && cause.Class.Is(diagnose.Lags)
	isSingleLoss := finding.Class.Is(diagnose.FollowsRestart) && !r.isLooping()

	switch {
	case c.isRemedy(r):
		return true
	case !c.Subject.IsGroup(), !namesCause(cause), cause.Class == finding.Class, cause.Subject != c.Subject.String():
		return false
	case cause.Class.Is(diagnose.Lags) && r.HasStopped() && r.Traits.Measured && r.Traits.Members == 0:
		return false // lag ends no consumer, and its steps start none
	case eviction.ReadPattern(finding) == diagnose.PatternGrowth:
		return false // a process abandons its consumers, which is why they stalled or were evicted
	case c.isOldLoss(finding), c.isNextStall(finding), followsLag && (isSingleLoss || !finding.Class.Decides()):
		return true
	case finding.Class.Decides() && c.beganAfterImprovement(r), changesHang(cause, finding, r):
		return false
	case finding.Class.Is(diagnose.Symptom):
		followsStop := !c.Episode.Stopped.IsZero() && !areBoth(cause.Class, finding.Class, diagnose.Lags)
		return cause.Class.Empties() || followsStop || !finding.Class.Decides()
	}

	isUnconfirmedLoss := finding.Class.Is(diagnose.TellsLosses) && finding.Confidence != diagnose.Confirmed
	return isUnconfirmedLoss && cause.Class.Is(diagnose.KillsMembers) && !c.refutesGuess(finding)
}

// changesHang reports whether a finding shows that the card's hang has become something else: it stops more or fewer
// partitions, it keeps coming back, or it was only a slow batch.
func changesHang(cause, finding diagnose.Finding, r *Reading) bool {
	isOtherHang := finding.Class.Is(diagnose.Hangs) && finding.Class.Decides()
	isOverdueLag := finding.Class == diagnose.LagStableGroup && r.isBehind() && r.Traits.Overdue
	return cause.Class.Is(diagnose.Hangs) && (isOtherHang || isOverdueLag || r.Sign.Kind == diagnose.SignRepeatedStalls)
}

// isNextStall reports whether the card shows the eviction of a consumer that hung, and a finding is the stall that
// leads to the next one. After a redeploy a stall may have another cause.
func (c *Case) isNextStall(finding diagnose.Finding) bool {
	cause := c.Cause()
	endedStall := cause.Family == diagnose.FamilyEvictionTrigger && isHang(cause.Class)
	return endedStall && finding.Class == diagnose.SlowBatch && !c.Episode.Losses.Restarted.After(cause.Dropout().At)
}

// beganAfterImprovement reports whether the card's cause last showed, then a check found the group healthy, and only
// then the present stop or loop began.
func (c *Case) beganAfterImprovement(r *Reading) bool {
	var began time.Time
	switch {
	case r.HasStopped():
		began = r.Sign.Since
	case r.isLooping():
		began = r.Evicted
	}

	cause := c.Cause()
	lastShowed := slices.MaxFunc([]time.Time{cause.Dropout().At, cause.At, c.findNamedAt()}, time.Time.Compare)
	return c.Episode.Improved.After(lastShowed) && began.After(c.Episode.Improved)
}

func isGuessedCrashLoop(cause diagnose.Finding) bool {
	return cause.Class == diagnose.CrashLoop && cause.Confidence != diagnose.Confirmed
}

// correctsGuess rests on this: a crashed consumer is evicted at its session timeout, and can't stay until the poll limit.
func correctsGuess(cause, finding diagnose.Finding) bool {
	return isGuessedCrashLoop(cause) && finding.Class.Trigger() == diagnose.PollInterval && !mayBe(finding, diagnose.CrashLoop)
}

// refutesGuess reports whether a finding explains the evictions better than the card's guess of a crash loop.
func (c *Case) refutesGuess(finding diagnose.Finding) bool {
	cause := c.Cause()
	repeats := finding.Class.Is(diagnose.Recurs) && (finding.Dropout().Period > 0 || countLosses(finding) > 1)
	outlivesGuess := isGuessedCrashLoop(cause) && repeats && finding.Dropout().At.After(c.Episode.Cause.At)
	return outlivesGuess || correctsGuess(cause, finding)
}

// isOutlastedBy reports whether a consequence has become trouble of its own, such as lag that stays long after an
// eviction. A restart never becomes the cause.
func (c *Case) isOutlastedBy(finding diagnose.Finding, r *Reading) bool {
	return !c.isRemedy(r) && finding.Subject == c.Subject.String() && c.needsOtherSteps(finding, r)
}

// needsOtherSteps reports whether the steps for the card's cause no longer help against a finding that followed it.
func (c *Case) needsOtherSteps(finding diagnose.Finding, r *Reading) bool {
	episode := &c.Episode
	cause := c.Cause()

	haveDied := cause.Class == diagnose.CrashLoop || cause.Class.Is(diagnose.ProcessDied)
	aliveFor := r.At.Sub(timeline.Later(cause.At, episode.Losses.Last))
	stallsAlive := haveDied && r.Sign.Kind == diagnose.SignStalled && aliveFor >= calmAfterEviction+r.Traits.sessionTimeout()

	switch isRemedy := c.isRemedy(r); {
	case c.wasEmptiedLater(finding, r), stallsAlive && r.HasStopped() && isHang(finding.Class) && finding.Class.Decides():
		return true
	case r.State != diagnose.Unhealthy, r.isLooping(), !finding.Class.Decides():
		return false
	case cause.Class.IsSameCause(finding.Class), c.isNextStall(finding):
		return false
	case isRemedy && r.Sign.Kind != diagnose.SignUnread, !isRemedy && finding.Class.Is(diagnose.TellsLosses):
		return false
	}

	isRestarting := r.Sign.Kind == diagnose.SignStalled && r.At.Sub(episode.Losses.Restarted) < calmAfterEviction
	areStepsOutdated := (c.WasRestarted() && !isRestarting) || !cause.Class.Empties() || stallsAlive
	hadTimeToCatchUp := r.At.Sub(timeline.Later(episode.Losses.Last, episode.Stop.Seen)) >= catchUpWindow
	return (areStepsOutdated && r.HasStopped()) || (hadTimeToCatchUp && (areStepsOutdated || r.isBehind()))
}

// wasEmptiedLater reports whether the group has no consumers, but still had one well after the card's eviction. The
// steps for a dead process restart the consumers anyway.
func (c *Case) wasEmptiedLater(finding diagnose.Finding, r *Reading) bool {
	cause := c.Cause()
	evicted := cause.Dropout().At
	if cause.Family != diagnose.FamilyEvictionTrigger || evicted.IsZero() || cause.Class.Is(diagnose.ProcessDied) {
		return false
	}

	staysEmpty := finding.Class == diagnose.GroupWithoutMembers && finding.Confidence == diagnose.Confirmed
	isEmpty := r.HasStopped() && r.Traits.Measured && r.Traits.Members == 0
	return staysEmpty && isEmpty && timeline.Later(c.Episode.Losses.Last, r.Sign.Since).Sub(evicted) > restartAfter
}

// WasRestarted reports whether the group's consumers were restarted since its trouble was found.
func (c *Case) WasRestarted() bool { return c.Episode.Losses.Restarted.After(c.Episode.Troubled) }

// Advised returns the diagnosis whose steps the card shows. That is the cause's, unless its steps no longer help, as
// when a restart has left the group without consumers. It is nil before the first verdict.
func (c *Case) Advised() *diagnose.Diagnosis {
	if c.Latest == nil || !c.IsInTrouble() || !c.Subject.IsGroup() || c.Last.State == diagnose.Healthy {
		return c.Episode.Cause
	}

	finding := c.Latest.Primary()
	missing := c.Episode.Losses.Missing
	isAboutMissing := !missing.At.IsZero() && finding.Dropout().At.Equal(missing.At)
	staysAway := isAboutMissing && c.Last.At.Sub(missing.At) >= restartAfter && c.Last.Traits.Members > 0

	if c.needsOtherSteps(finding, &c.Last) || (staysAway && !c.Cause().Class.Is(diagnose.TellsLosses)) {
		return c.Latest
	}
	return c.Episode.Cause
}

// HasEvidenceForChanges reports whether the card may advise a step that changes something. A step goes when its finding
// does, unless it is against an eviction, which has happened for good.
func (c *Case) HasEvidenceForChanges() bool {
	cause := c.Cause()
	isPastEvent := cause.Class.Is(diagnose.TellsLosses) || cause.Class == diagnose.NearEviction || eviction.IsUnexplained(cause)
	wasCurrentUntilBlind := c.Blind != "" && c.Latest == nil
	isAdviceCurrent := c.IsCurrent() || c.Advised() != c.Episode.Cause || wasCurrentUntilBlind

	return isAdviceCurrent || isPastEvent || !c.Subject.IsGroup()
}

// IsCatchingUp reports whether the group reads again after a stop, so that the steps to end that stop are needless. Those
// against an eviction or repeated stalls are meant to prevent the next one.
func (c *Case) IsCatchingUp() bool {
	cause := c.Cause()
	preventsNext := eviction.IsTold(cause) || cause.Class == diagnose.NearEviction || (cause.Class == diagnose.Anomaly && c.Episode.IsBetweenFlaps())
	return !c.IsCurrent() && c.Advised() == c.Episode.Cause && !c.Episode.Stop.Resumed.IsZero() && !preventsNext
}

// CatchUpBy returns when it will be known whether a group that reads again after a stop catches up, and zero otherwise.
func (c *Case) CatchUpBy() time.Time {
	isOnlyBehind := c.Last.State == diagnose.Unhealthy && c.Last.isBehind() && !c.Last.isLooping()
	if deadline := c.Episode.Stop.Seen.Add(catchUpWindow); isOnlyBehind && c.Last.At.Before(deadline) {
		return deadline
	}
	return time.Time{}
}

// IsUnconfirmed reports whether the subject had got better, and the last check can tell neither that nor the contrary.
func (c *Case) IsUnconfirmed() bool {
	isUndecided := c.Blind == "" && c.Last.State == diagnose.HealthUnknown && c.Last.Traits.Measured
	return c.Episode.Level == Calm && isUndecided && c.Last.Sign.Kind == "" && !c.Last.Traits.Overdue
}

// FindFurtherLoss returns the group's last eviction if that is recent, and news beyond the card's cause.
func (c *Case) FindFurtherLoss() time.Time {
	const recent = 10 * time.Minute

	last := c.Episode.Losses.Last
	if isFurther := last.After(c.findNamedAt()) || c.Last.isLooping(); !isFurther || c.IsHeldUp() || c.Last.At.Sub(last) >= recent {
		return time.Time{}
	}
	return last
}

// StallsOnAndOff reports whether the group has committed and stopped again under the card's cause. The first
// relapse after a healthy check doesn't count, since that is news.
func (c *Case) StallsOnAndOff() bool {
	episode := &c.Episode
	isRepeated := episode.Stops > 2 || (episode.Stops == 2 && episode.Improved.IsZero())
	return c.IsInTrouble() && !episode.IsWell() && isRepeated && episode.Stop.Since.After(c.findNamedAt())
}

// CountTimes returns how often the case's trouble has come. An eviction with a new cause is no repetition.
func (c *Case) CountTimes() int {
	cause := c.Cause().Class
	earlier := without(c.Verdicts, func(v Verdict) bool { return !v.At.Before(c.Episode.Opened) || !v.Class.Decides() })
	isRepeated := slices.ContainsFunc(earlier, func(v Verdict) bool { return cause.IsSameCause(v.Class) })

	if len(earlier) > 0 && cause.Is(diagnose.TellsLosses) && cause.Decides() && !isRepeated {
		return 1
	}
	return c.Times
}
