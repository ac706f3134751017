package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Case is all that is known of one group, topic, connector or fault of brokers. Its thread is chosen at its first
// verdict, and it stays there.
type Case struct {
	Key
	Alerts []Alert `json:"alerts,omitempty"`
	// Truncated counts the alerts that the sender left out of the last delivery that began with this case.
	Truncated int `json:"truncated,omitempty"`
	// Report describes the subject if the bot has found its trouble without an alert. The first check of a case that
	// hasn't had one waits until Due.
	Report *Alert    `json:"report,omitempty"`
	Due    time.Time `json:"due,omitzero"`

	// Last is the latest reading that measured something, and Latest its diagnosis unless that is the episode's Cause.
	// Blind says why a later check measured nothing.
	Last   Reading             `json:"last,omitzero"`
	Latest *diagnose.Diagnosis `json:"latest,omitempty"`
	Blind  Blindness           `json:"blind,omitempty"`

	// Episode is the present trouble, or the last. Times counts how often that trouble has come, and Recovered is when
	// the subject last recovered before it.
	Episode   Episode   `json:"spell,omitzero"`
	Times     int       `json:"times,omitempty"`
	Recovered time.Time `json:"recovered,omitzero"`
	// Verdicts has the first verdict of the case and the newest ones, oldest first.
	Verdicts []Verdict `json:"verdicts,omitempty"`

	Mutes []Mute `json:"mutes,omitempty"`
	// Overrun is planned work that the trouble has outlasted, until people have been mentioned for that.
	Overrun *ledger.Plan `json:"overrun,omitempty"`
	// Hold is why the case pages nobody, as of the last step.
	Hold  Hold   `json:"hold,omitzero"`
	Pages []Page `json:"pages,omitempty"`
}

// Blindness is why a check couldn't measure a subject.
type Blindness string

// The kinds of blindness.
const (
	// BlindSources: the check failed, or its sources didn't answer.
	BlindSources Blindness = "sources"
	// BlindBrokers: an outage of brokers holds the group up. BlindReconnecting: that outage has just ended.
	BlindBrokers      Blindness = "brokers"
	BlindReconnecting Blindness = "reconnecting"
)

// IsWaiting reports whether the case has had no verdict yet.
func (c *Case) IsWaiting() bool { return c.Episode.Cause == nil }

// IsOpen reports whether the case has had a verdict, and its trouble isn't over.
func (c *Case) IsOpen() bool {
	return !c.IsWaiting() && (c.Episode.Ended.IsZero() || c.Episode.IsBetweenFlaps())
}

// IsInTrouble reports whether checks have measured trouble, and no recovery yet. An alert alone doesn't make it true.
func (c *Case) IsInTrouble() bool { return c.IsOpen() && c.Episode.IsTroubled() }

// IsHeldUp reports whether an outage of brokers hides how the group is doing.
func (c *Case) IsHeldUp() bool { return c.Blind == BlindBrokers || c.Blind == BlindReconnecting }

// IsOutage reports whether the subject is Act now.
func (c *Case) IsOutage() bool { return c.IsOpen() && c.Episode.Level >= Outage }

// Cause returns the finding that the case's card shows, at the card's urgency. It is zero before the first verdict.
func (c *Case) Cause() diagnose.Finding {
	if c.IsWaiting() {
		return diagnose.Finding{}
	}

	finding := c.Episode.Cause.Primary()
	if c.Episode.IsTroubled() {
		// Trouble that looks better isn't over yet, and is no more urgent than it was.
		finding.Urgency = cmp.Or(c.Episode.Level, min(c.Episode.Worst.Level, Trouble)).Urgency()
	}
	return finding
}

// LatestDiagnosis returns the newest diagnosis that measured something, and nil before the first verdict.
func (c *Case) LatestDiagnosis() *diagnose.Diagnosis { return cmp.Or(c.Latest, c.Episode.Cause) }

// IsCurrent reports whether all that the cause's finding says holds now. Otherwise the finding words the past, and the
// last reading words the present.
func (c *Case) IsCurrent() bool {
	episode := &c.Episode
	switch {
	case !episode.IsTroubled():
		return true
	case c.Latest != nil, c.Blind != "":
		return false
	case c.Last.Class != c.Cause().Class && c.Cause().Class.Is(diagnose.TellsLosses):
		return false
	}
	return c.Last.State == diagnose.Unhealthy || episode.Stopped.IsZero() || episode.IsBetweenFlaps()
}

// Origin returns the alert or the report by which the case is routed. It is zero for a fault that a check came across.
func (c *Case) Origin() Alert {
	if c.Report != nil {
		return *c.Report
	}
	if len(c.Alerts) > 0 {
		return c.Alerts[0]
	}
	return Alert{}
}

func (c *Case) isOf(cluster string, subject Subject) bool {
	return c.Cluster == cluster && c.Subject == subject
}

func (c *Case) isAlerting() bool { return slices.ContainsFunc(c.Alerts, isFiring) }

func (c *Case) hasFiring(fits func(Alert) bool) bool {
	return slices.ContainsFunc(c.Alerts, func(alert Alert) bool { return alert.Firing && fits(alert) })
}

func (c *Case) hasHad(alert Alert) bool {
	return slices.ContainsFunc(c.Alerts, func(known Alert) bool { return known.Fingerprint == alert.Fingerprint })
}

// Result is what a check has found for the cases with these keys.
type Result struct {
	Keys      []Key              `json:"keys"`
	Diagnosis diagnose.Diagnosis `json:"diagnosis"`
	Traits    Traits             `json:"traits,omitzero"`
}

// follow applies a check's result to a case. It returns how soon the next check has to come, if the result can't be
// shown before another agrees.
func (c *Case) follow(result Result, around Surroundings, now time.Time) (recheck time.Duration) {
	r, diagnosis := c.read(result, now)
	blind := c.findBlindness(&r, around)
	c.answerAlerts(&diagnosis, now)

	if c.Subject.IsGroup() && r.State == diagnose.Healthy && !c.Episode.IsTroubled() && isOutageOfBrokers(diagnosis.Primary()) {
		diagnosis = withNoProblem(diagnosis, c.Subject)
	}

	showsTrouble := blind == "" && c.showsTrouble(&r)
	if showsTrouble && c.Episode.IsTroubled() && !c.Episode.Ended.IsZero() && c.takesBack(diagnosis.Primary(), around, now) {
		c.beginEpisode(now)
	}

	if c.Blind != "" && blind == "" && !c.Episode.IsTroubled() && c.Cause().Class.Is(diagnose.CutsOffClients) { // people have only heard of the brokers
		c.Episode.Told = Calm
	}

	shown := c.Episode.Cause
	switch episode := &c.Episode; {
	case !episode.IsTroubled() && showsTrouble:
		c.beginTrouble(&r, &diagnosis, now)
	case !episode.IsTroubled():
		c.followAlert(&r, &diagnosis, blind, around, now)
	case blind != "":
		c.loseSight(blind)
		return 0
	case episode.Ended.IsZero():
		if recheck = c.followTrouble(&r, &diagnosis, now); recheck > 0 {
			return recheck
		}
	default:
		c.followRecovery(&r, now)
	}

	c.Blind, c.Last, c.Latest = blind, r, nil
	if isKept := c.Episode.Cause == shown; isKept {
		c.Latest = &diagnosis
	}

	// These lists are too large to store, and the episode has kept what later checks compare.
	c.Last.Traits.Offsets, c.Last.Traits.Resting, c.Last.Traits.Joins = nil, nil, nil
	return 0
}

// read returns what a result says of the case's subject, and the diagnosis with that subject's finding first.
func (c *Case) read(result Result, now time.Time) (Reading, diagnose.Diagnosis) {
	diagnosis := c.relateToAlerts(result.Diagnosis)

	var r Reading
	if c.Subject.IsGroup() {
		r, diagnosis = c.readGroup(diagnosis, result.Traits, now)
	} else {
		r, diagnosis = c.readBrokers(diagnosis, result.Traits)
	}

	r.At = now
	return r, diagnosis
}

// readGroup corrects a group's reading for what only looks like trouble: the restart that is to fix it, the pause of a
// job, and a loop whose last eviction the episode has seen.
func (c *Case) readGroup(diagnosis diagnose.Diagnosis, traits Traits, now time.Time) (Reading, diagnose.Diagnosis) {
	episode := &c.Episode
	diagnosis = leaveOutOfflineBroker(diagnosis, c.Subject, traits)
	r := Read(diagnosis, c.Subject, traits)
	r.At = now

	wasOnlyEmpty := episode.Stop.Class == diagnose.GroupWithoutMembers && episode.Losses.Trigger == ""
	wasReported := c.Report != nil || slices.ContainsFunc(c.Alerts, Alert.IsOwn)
	if c.FindMute(MuteJob) != nil || (wasOnlyEmpty && !wasReported) {
		r.Traits.Excused = r.Traits.Excused || r.Sign.Kind == diagnose.SignBetweenRuns
	}

	// As old evictions leave the evidence, a loop's period seems longer, as if another were still due.
	if !episode.Ended.IsZero() && r.isLooping() && r.Sign.Kind == "" && !c.isNewEviction(r.Evicted) {
		r.State, r.Period = diagnose.Healthy, 0
	}

	showsOnlyRestart := c.isRemedy(&r) && r.State == diagnose.Unhealthy && r.Sign.State != diagnose.Unhealthy && !r.isLooping()
	switch {
	case showsOnlyRestart && r.Sign.State == diagnose.HealthUnknown, episode.stallsRepeatedly(&r) && r.AtRest:
		r.markPending()
	case showsOnlyRestart, episode.stallsRepeatedly(&r):
		r.State = diagnose.Healthy
	}
	return r, diagnosis
}

// isRemedy reports whether a reading's deploy is somebody's attempt to fix the group. A deploy that stops a group
// which was reading is a cause instead.
func (c *Case) isRemedy(r *Reading) bool {
	beginsOutage := r.HasStopped() && !c.Episode.Stop.Holds()
	return r.Class == diagnose.RollingDeploy && c.Episode.IsTroubled() && !beginsOutage
}

func (c *Case) showsTrouble(r *Reading) bool {
	return r.State == diagnose.Unhealthy || (c.isNewEviction(r.Evicted) && !c.isRemedy(r))
}

// takesBack reports whether trouble that a case finds after its recovery is its own. A group's trouble of another kind
// gets another thread.
func (c *Case) takesBack(finding diagnose.Finding, around Surroundings, now time.Time) bool {
	if !c.Subject.IsGroup() || c.Episode.IsBetweenFlaps() || around.isLastResort {
		return true
	}
	isMuted := c.hasLasting(MuteIgnored, now) || c.hasLasting(MuteSilence, now)
	return !slices.Contains(around.Groups, c.Subject) && (isMuted || mayBeSameKind(c.Cause(), finding))
}

// isNewEviction is false for a member that left before the recovery, even if a diagnosis only now calls that an eviction.
func (c *Case) isNewEviction(at time.Time) bool {
	recovered := c.Recovered
	if c.Episode.IsTroubled() {
		recovered = timeline.Later(recovered, c.Episode.Ended)
	}
	return at.After(timeline.Later(c.Episode.Losses.Last, recovered.Add(-time.Minute)).Add(sameEviction))
}

// beginEpisode begins the next episode. What people know of the trouble is kept only while it flaps.
func (c *Case) beginEpisode(now time.Time) {
	previous := c.Episode
	c.Episode = Episode{Flaps: c.sumUpFlaps(now), Losses: Losses{Last: previous.Losses.Last}}
	c.Recovered = previous.Ended
	c.Times++

	if wasNeverOver := previous.IsTroubled() && now.Sub(previous.Ended) <= alertLeadsBy; wasNeverOver {
		c.Episode.Began = previous.Began
	}
	if previous.Flaps.IsFlapping() {
		c.Episode.Told = previous.Told
	}

	c.Mutes = without(c.Mutes, func(mute Mute) bool {
		return muteRules[mute.Kind].endsWithEpisode || (mute.Kind == MuteAck && now.Sub(previous.Ended) >= ackOutlasts)
	})
}

// beginTrouble takes the first reading of an episode that measures trouble.
func (c *Case) beginTrouble(r *Reading, diagnosis *diagnose.Diagnosis, now time.Time) {
	episode := &c.Episode
	episode.Began = c.dateTrouble(r, diagnosis)
	episode.Troubled, episode.Ended, episode.WellSince = now, time.Time{}, time.Time{}
	c.name(diagnosis, now)

	episode.followStop(r)
	episode.Losses.follow(r, &Reading{})
	episode.Brokers.follow(r, diagnosis)
	episode.followLevel(r, &c.Last)
	episode.followHealth(r, &c.Last)
	episode.Changed = now
	c.reviewFlapping(now)
}

// alertLeadsBy is how much sooner than a check an alert may notice the same trouble.
const alertLeadsBy = 2 * time.Minute

// dateTrouble returns when the trouble of a reading began: by its evidence, or by its alert if that is earlier.
func (c *Case) dateTrouble(r *Reading, diagnosis *diagnose.Diagnosis) time.Time {
	began := c.leaveOutStrayAlert(cmp.Or(c.Episode.Began, c.dateAlerts(r.At)), r)

	var onset time.Time
	switch {
	case r.Onset.After(c.Recovered), r.Sign.Kind == diagnose.SignRepeatedStalls: // stalls add up across recoveries
		onset = r.Onset
	case r.isBehind() && r.Traits.Wait > 0:
		onset = timeline.Later(r.At.Add(-r.Traits.Wait), c.Recovered)
	}
	return timeline.EarliestKnown(began, onset, verdictOf(diagnosis.Primary(), r.At).Left)
}

// leaveOutStrayAlert moves a beginning up to what a reading shows, if the last check found the group healthy long after it. The alert
// that fired then had another reason.
func (c *Case) leaveOutStrayAlert(began time.Time, r *Reading) time.Time {
	if c.Episode.IsWell() && c.Last.At.Sub(began) >= alertLeadsBy {
		return timeline.Later(c.Last.At, cmp.Or(r.Onset, r.Sign.Since))
	}
	return began
}

// dateAlerts returns when the first of the alerts began that fire since the last recovery.
func (c *Case) dateAlerts(now time.Time) time.Time {
	began := now
	for _, alert := range append(slices.Clip(c.Alerts), c.Origin()) {
		if alert.StartsAt.After(c.Recovered) {
			began = timeline.Earlier(began, alert.StartsAt)
		}
	}
	return began
}

// followAlert takes a reading of a subject in which no check has measured trouble.
func (c *Case) followAlert(r *Reading, diagnosis *diagnose.Diagnosis, blind Blindness, around Surroundings, now time.Time) {
	episode := &c.Episode
	cause, finding := c.Cause(), diagnosis.Primary()
	hasCause := !c.IsWaiting() && cause.Class.Decides()
	episode.Began = cmp.Or(episode.Began, c.dateAlerts(now))
	if r.Pending && r.Sign.Kind != "" {
		episode.Began = c.leaveOutStrayAlert(episode.Began, r)
	}
	if r.mayHaveStopped() && r.Sign.Since.After(c.Recovered) && blind == "" {
		episode.Began = timeline.Earlier(episode.Began, r.Sign.Since)
	}
	episode.Brokers.follow(r, diagnosis)

	lacksEvidence := r.State == diagnose.HealthUnknown && (blind != "" || (!r.Pending && !r.Class.Decides()))
	corrects := finding.Subject == cause.Subject && (finding.Class == cause.Class || cause.Confidence == diagnose.Provisional)

	wasHeldUp := c.Subject.IsGroup() && isOutageOfBrokers(cause)

	switch {
	case wasHeldUp && r.BrokersDown:
		c.name(diagnosis, now)
	case wasHeldUp && blind != "":
	case hasCause && c.Last.Pending && r.State == diagnose.Healthy && r.standsStillSince(&c.Last):
		r.markPending()
	case hasCause && c.findsOnlyTheEnd(finding), wasHeldUp && finding.Urgency == diagnose.NothingToDo:
		episode.Ended = cmp.Or(episode.Ended, now)
	case hasCause && lacksEvidence && cause.Subject == c.Subject.String():
	case eviction.IsUnexplained(cause) && !finding.Class.Decides() && !eviction.IsLoss(finding): // the loss has only left the window
	case episode.Ended.IsZero(), c.isAlerting(), isBrieflyAway(finding):
		episode.Ended = time.Time{}
		c.name(diagnosis, now)
	case corrects:
		c.name(diagnosis, now)
	}

	episode.Level, episode.WellSince = Calm, time.Time{}

	// An alert on a group that brokers hold up mentions its team, unless that team hears of the brokers anyway.
	isNewsToTeam := len(c.Alerts) > 0 && (around.BrokersHaveOtherOwner || finding.Class == diagnose.KafkaUnreachable)
	tellsOfBrokers := finding.Class.Is(diagnose.CutsOffClients) && isNewsToTeam
	takesCausesLevel := blind == "" || blind == BlindSources || tellsOfBrokers

	if episode.Ended.IsZero() && takesCausesLevel {
		episode.Level = levelOfUrgency[c.Cause().Urgency]
	}
	if r.State == diagnose.Healthy && r.Traits.Measured {
		episode.WellSince = now
	}
}

// followTrouble takes a reading of a subject that is in trouble.
func (c *Case) followTrouble(r *Reading, diagnosis *diagnose.Diagnosis, now time.Time) (recheck time.Duration) {
	before := &c.Last
	next := c.Episode
	next.followStop(r)
	next.followBacklog(r, before)
	next.Losses.follow(r, before)

	if wait := next.findColourWait(r, before); wait > 0 && c.Subject.IsGroup() {
		return wait
	}

	// A loop's stalls and evictions take turns, and are all one outage.
	last := c.Episode.Stop
	stopsAnew := r.HasStopped() && !last.Resumed.IsZero() && (next.Level < Outage || r.Class.Decides())
	if stopsAnew && !last.Class.IsSameCause(r.Class) && next.Losses.Gap == 0 {
		next.Told = Calm
		c.dropMutes(MuteAck)
	}

	wasOutage, cause := next.Level >= Outage, c.Cause().Class
	c.Episode = next
	episode := &c.Episode
	episode.Brokers.follow(r, diagnosis)

	awaitsRival := c.followCause(r, diagnosis, now)
	episode.followLevel(r, before)
	episode.followHealth(r, before)

	if !wasOutage && episode.Level >= Outage {
		c.noteReturn(cause, r)
	}
	if wasOutage && episode.Level < Outage && r.isLooping() && !episode.Flaps.IsFlapping() {
		episode.HasEased, episode.Told = true, Calm
	}

	switch {
	case awaitsRival:
		return confirmWithin
	case episode.IsWell() && episode.stallsRepeatedly(r):
		c.pauseBetweenStalls(diagnosis, now)
	case episode.hasRecovered(r, before):
		c.endEpisode(r, now)
	default:
		c.reviewFlapping(now)
	}
	return 0
}

// noteReturn makes an outage news if the group had been healthy for a while, and its card stayed open only to see whether
// a loop would go on. An acknowledgement covers it as it would a relapse. cause is what the card showed until now.
func (c *Case) noteReturn(cause diagnose.Class, r *Reading) {
	episode := &c.Episode
	healthyFor := cmp.Or(r.Sign.Since, r.At).Sub(episode.Improved)
	needed := calmAfterEviction
	if c.Closure() != nil { // a closed card promises to open again when its trouble returns
		needed = shortestRecovery
	}
	if episode.Improved.IsZero() || healthyFor < needed || episode.Flaps.IsFlapping() {
		return
	}

	episode.Told = Calm
	c.Mutes = without(c.Mutes, func(mute Mute) bool { return muteRules[mute.Kind].endsWithEpisode })

	if healthyFor >= ackOutlasts || !cause.IsSameCause(c.Cause().Class) {
		c.forgetTold(episode.Improved.Add(healthyFor))
	}
}

func (c *Case) endEpisode(r *Reading, now time.Time) {
	episode := &c.Episode
	episode.Ended = now

	// From here on the card tells how the group was at its recovery.
	members := r.Traits.Members
	episode.Losses.Fewer = max(0, episode.Losses.Missing.MembersBefore-members)
	if members == 0 {
		episode.Losses.Fewer = 0
	}
	if members == 0 || members >= episode.Losses.HungWith {
		episode.Losses.HungWith = 0
	} else {
		episode.Losses.Fewer = episode.Losses.HungWith - members
	}

	if r.Retired {
		episode.Flaps = Flaps{}
	}
}

// followRecovery takes a reading without trouble after the episode's end. The past stays as it is: members that leave
// now may belong to any deploy.
func (c *Case) followRecovery(r *Reading, now time.Time) {
	episode := &c.Episode
	episode.Losses.followAnswer(r)
	episode.Losses.Restarted = timeline.Later(episode.Losses.Restarted, r.Restarted)

	// A backlog that is worked off doesn't return to the card if the group falls behind later.
	if c.Last.Sign.State != diagnose.Recovering && r.Sign.State == diagnose.Recovering {
		r.Sign = diagnose.Sign{}
	}

	hasStayedAway := r.State == diagnose.Healthy && now.Sub(episode.WellSince) >= relapseWithin
	if episode.IsBetweenFlaps() && (hasStayedAway || r.Retired) {
		episode.Flaps, episode.Ended, episode.Level = Flaps{}, now, Calm
	}
}

// loseSight keeps the episode's level and cause, but starts the count towards a recovery again.
func (c *Case) loseSight(why Blindness) {
	if !c.Episode.Ended.IsZero() {
		return
	}

	c.Blind = why
	c.Episode.Worst.HasGap = c.Episode.Worst.HasGap || (!c.Episode.IsWell() && c.Last.Traits.Measured)
	c.Episode.WellSince = time.Time{}
}
