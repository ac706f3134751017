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

// Fix tracks whether the change that the card's playbook advises was made, and has worked.
type Fix struct {
	// Setting is the setting that the playbook advises to raise, and Of is the broker or group that has it. Was is the
	// setting's value during the trouble, and Now is its latest value.
	Of      string `json:"of,omitempty"`
	Setting string `json:"setting,omitempty"`
	Was     string `json:"was,omitempty"`
	Now     string `json:"now,omitempty"`
	// Mended is when a redeploy of the consumers ended their repeated evictions. A fix to their code, or to a setting
	// such as max.poll.records, is visible to Kafka only as such a redeploy.
	Mended time.Time `json:"mended,omitzero"`
	// Before is the strongest observation that showed the trouble. After is the observation that rules the trouble out
	// since the fix.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// At is when the fix was confirmed, because the fault had stayed away for longer than it used to take to come back.
	At time.Time `json:"at,omitzero"`
}

// ChangesSetting reports whether the setting that the playbook advises to raise is now higher than during the trouble.
func (f Fix) ChangesSetting() bool {
	was, _ := strconv.Atoi(f.Was)
	now, _ := strconv.Atoi(f.Now)
	return f.Was != "" && now > was
}

// isPending reports whether somebody has raised the setting that the card advises, or redeployed the consumers, and the
// bot hasn't yet confirmed that this worked. A fix is confirmed once the fault has stayed away for longer than it used
// to take to come back.
func (f Fix) isPending() bool { return (f.ChangesSetting() || !f.Mended.IsZero()) && f.At.IsZero() }

// redeployShowsWithin is how long checks go on after a group has recovered from repeated evictions, so that they can
// still see the redeploy that fixed it. Checks that went on for longer could pick up new trouble that belongs on
// another card.
const redeployShowsWithin = 3 * time.Minute

// awaitsFix reports whether checks have to go on after the recovery, to confirm a fix. Either a raised setting or a
// redeploy was seen and isn't confirmed yet, or a group's repeated evictions have just ended and the next check may
// still find the redeploy that ended them.
func (s *State) awaitsFix() bool {
	looped := slices.ContainsFunc(s.Standings, func(x Standing) bool { return x.Course.Period > 0 })
	return s.Fix.isPending() || (looped && s.LastLook.Sub(s.Gone) < redeployShowsWithin)
}

// followFix notices after a check whether somebody has applied a fix, such as raising the setting that the playbook
// advises or redeploying the consumers. Once the fault has then stayed away for longer than it used to take to come
// back, followFix marks the fix as confirmed on the card.
func (m *move) followFix(e Examined) {
	state := &m.state
	if !state.Ailed() || !state.Fix.At.IsZero() {
		return
	}

	m.noteAdvisedChange()

	if !state.Fix.isPending() || !state.hasRecovered() {
		return
	}
	if !state.hasFaultStayedAway(m.now) || !state.showsChange(e.Diagnosis) {
		return
	}

	if m.isFreeOfTrouble(e.Diagnosis) {
		m.confirmFix(e)
	}
}

// isFreeOfTrouble reports whether the group or broker that somebody has fixed shows no trouble in this diagnosis. A
// group must also have no other open card. Only then may the bot say that the fix has worked.
func (m *move) isFreeOfTrouble(diagnosis diagnose.Diagnosis) bool {
	state := &m.state
	lead := state.LeadStanding()

	if !state.Lead.isGroup() {
		return !slices.ContainsFunc(diagnosis.Findings, func(f diagnose.Finding) bool {
			return isTrouble(f) && (f.Subject == state.Fix.Of || isUnreachable(f))
		})
	}

	current := m.assessLead(diagnosis, lead.Traits)
	hasOtherCard := slices.ContainsFunc(m.elsewhere.Keys, func(key Key) bool { return key.Subject == state.Lead })
	isInDoubt := current.State == diagnose.Unhealthy || current.State == diagnose.HealthUnknown

	return !hasOtherCard && !isInDoubt && !current.hasEvictionSince(lead)
}

// noteAdvisedChange watches whether somebody has applied the card's advice, such as raising max.poll.interval.ms or
// redeploying the consumers. After a check, it stores in [State.Fix] the value that the advised setting had during the
// trouble, the value that it has now, and the time of the redeploy that ended the group's repeated evictions.
func (m *move) noteAdvisedChange() {
	fix := &m.state.Fix
	cause := m.state.cause()
	traits := m.state.LeadStanding().Traits

	setting := cause.Class.Raise().Setting
	if m.state.holdsKind(troubleCache) { // other trouble may have the headline for a while
		setting = cmp.Or(setting, fix.Setting)
	}

	if fix.Setting != setting || fix.Was == "" {
		*fix = Fix{Setting: setting, Of: cause.Subject, Was: traits.findSetting(cause.Subject, setting)}
	}

	wasRaised := fix.ChangesSetting()
	endedWithRedeploy := !fix.Mended.IsZero() && fix.Mended.Before(m.state.Gone)
	if !endedWithRedeploy { // a restart after the recovery is no part of the fix
		fix.Mended = m.state.findLastRedeploy()
	}

	fix.Now = cmp.Or(traits.findSetting(fix.Of, fix.Setting), fix.Now) // a broker that is away can't be read
	m.requestEditIf(wasRaised != fix.ChangesSetting())

	if fix.Now == fix.Was && m.shown {
		fix.Before = verdictOf(cause, m.now).Observed
	}
}

// confirmFix handles a check which shows that a change that the bot had advised, such as a higher timeout, has ended
// the trouble. It records that success for the card. Playbook steps that people had marked as done, and whose result
// was still open, count as having worked, unless the check saw no sign of them. The bot says in the thread that the
// trouble is fixed, unless a reply has already announced its end.
func (m *move) confirmFix(e Examined) {
	state := &m.state

	for i := range state.Done {
		if step := &state.Done[i]; step.Pending() { // the confirmed fix settles the done steps too
			isUnseen := slices.Contains(e.Unseen, step.Step)
			step.Judged = m.now
			step.Worked = !isUnseen
			step.Uncredited = isUnseen
		}
	}

	state.Fix.At = m.now
	state.Fix.After = findRuledOut(e.Diagnosis, state.cause().Class)
	m.requestEdit()

	if !state.HasEndReply {
		state.ToldOver = true
		state.HasEndReply = true
		m.reply(Say{Line: LineFixed})
	}
}

// showsChange reports whether there is evidence that somebody has changed something, with no eviction after it: a
// setting was raised, the consumers were deployed, or a person has marked a step as done. A consumer that merely left
// and came back is no such evidence. It may have been evicted, or scaled away.
func (s *State) showsChange(diagnosis diagnose.Diagnosis) bool {
	lead := s.LeadStanding()
	from := timeline.Later(s.Since, lead.Evicted.Add(-lead.Course.evictionGrace()))

	switch {
	case s.Fix.ChangesSetting():
		return lead.Mended.IsZero() || !lead.Mended.Before(from)
	case diagnosis.Changes == nil: // without a change log, nothing speaks against the redeploy
		return true
	}

	changes := changelog.ListChangesBetween(diagnosis, from, diagnosis.At)
	isChange := func(step Done) bool { return s.isOfOccurrence(step) && step.Wait > 0 && !step.At.Before(from) }
	isDeploy := func(change diagnose.Change) bool {
		mayBeEvictions := len(change.Names) == 0 && change.Joined < change.Left // a deploy brings all of them back
		return changelog.IsDeploy(change) && !mayBeEvictions
	}

	return slices.ContainsFunc(changes, isDeploy) || slices.ContainsFunc(s.Done, isChange)
}

// findRuledOut returns the observation, in words, by which a diagnosis excludes the cause c, or "" if the diagnosis
// doesn't exclude it. After somebody has applied a fix, the bot keeps those words as evidence that the cause is gone.
func findRuledOut(d diagnose.Diagnosis, c diagnose.Class) string {
	if i := slices.IndexFunc(d.RuledOut, func(r diagnose.RuledOut) bool { return r.Class == c }); i >= 0 {
		return d.RuledOut[i].Because
	}
	return ""
}

// hasFaultStayedAway reports whether each subject that was in trouble has been healthy for so long that its fault would
// have come back by now without a fix.
func (s *State) hasFaultStayedAway(now time.Time) bool {
	for _, standing := range s.listAiled() {
		if !s.provesFix(standing, now) {
			return false
		}
	}
	return true
}

// provesFix reports whether one group or cluster has been healthy for so long that its fault would have come back by
// now if the fix hadn't worked. If a redeploy ended repeated evictions, the time counts from that redeploy. If a
// setting was raised, the time counts from the recovery. A raised setting proves nothing if several groups on the card
// had stopped, because only one group has it.
func (s *State) provesFix(standing Standing, now time.Time) bool {
	if standing.Retired || standing.Sign.Kind == diagnose.SignBetweenRuns {
		return false
	}

	if !s.Fix.Mended.IsZero() {
		calmFor := now.Sub(timeline.Later(standing.Evicted, s.Fix.Mended))
		return standing.HasRecovered() && calmFor >= standing.Course.outlastLoop(diagnose.EvictionPeriod)
	}

	needed := standing.Course.outlastLoop(s.cause().Class.Raise().Period)
	return standing.hasBeenWellFor(needed, now) && len(s.Common()) == 0
}
