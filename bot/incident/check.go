package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Check is how an incident's checks stand. One check reads all of its cases, and only one runs at a time.
type Check struct {
	// Seq numbers the last check that was started.
	Seq       int64 `json:"seq,omitempty"`
	IsRunning bool  `json:"is_running,omitempty"`
	// Last is when the last result came, and Failure why that check gave no diagnosis.
	Last    time.Time `json:"last,omitzero"`
	Failure string    `json:"failure,omitempty"`
	// Wanted is when an event has asked for the next check, and Next when that is due for any reason.
	Wanted time.Time `json:"wanted,omitzero"`
	Next   time.Time `json:"next,omitzero"`
	// PutOff is when a check was last left out, because the watcher had seen no change.
	PutOff time.Time `json:"put_off,omitzero"`
}

// Awaits reports whether the result of a check is still wanted.
func (c Check) Awaits(seq int64) bool { return c.IsRunning && seq == c.Seq }

// CheckAsked asks for a check at once. By is empty unless a person waits for it.
type CheckAsked struct{ By string }

func (e CheckAsked) apply(m *move) {
	m.state.Edited = time.Time{} // so that the result shows, even if only figures change
	m.checksNow, m.personAsks = !m.state.Check.IsRunning, e.By != ""
}

func (m *move) checkWithin(wait time.Duration) {
	m.state.Check.Wanted = timeline.EarliestKnown(m.state.Check.Wanted, m.now.Add(wait))
}

func (s *State) isDiagnosed() bool {
	return s.Phase != Closed && len(s.Cases) > 0 && (!s.IsList() || s.List == KindRest)
}

func (m *move) startCheck() {
	check := &m.state.Check
	if check.IsRunning && m.checksNow {
		m.checkWithin(0)
	}

	next := m.findNextCheck()
	isDue := m.checksNow || (!next.IsZero() && !next.After(m.now))
	if !isDue || check.IsRunning || !m.state.isDiagnosed() {
		return
	}

	check.Seq++
	check.IsRunning, check.Wanted = true, time.Time{}
	m.addEffect(m.state.planCheck(m.personAsks, m.now))
}

// findNextCheck returns when the next check is due. It is zero while one runs, and once none is needed.
func (m *move) findNextCheck() time.Time {
	state := &m.state
	check := state.Check
	if check.IsRunning || !state.isDiagnosed() {
		return time.Time{}
	}

	soonest := check.Last.Add(m.policy.MinGap)
	due := []time.Time{check.Wanted}

	for c := range state.each() {
		switch {
		case c.IsWaiting() && c.Blind != "": // its check has failed, so it keeps to the schedule
		case c.IsWaiting() && c.Due.IsZero() && check.Failure == "" && state.needsFirstCheck(c):
			return timeline.Later(check.Last.Add(time.Second), state.Opened)
		case c.IsWaiting():
			due = append(due, c.Due)
		}
	}

	if !state.HasEnded() || m.needsFollowUp() {
		rested := timeline.Later(check.Last, check.PutOff)
		isAhead := func(at time.Time) bool { return at.After(check.Last) }

		due = append(due, m.policy.nextCheck(state.Since, rested))
		due = append(due, without([]time.Time{state.CheckBy(), state.Mentions.Next}, func(at time.Time) bool { return !isAhead(at) })...)

		for c := range state.each() {
			if interval := c.findInterval(state.HasEnded(), check.Last); interval > 0 {
				due = append(due, rested.Add(interval))
			}
			if at := c.Last.findVerdictDue(); isAhead(at) {
				due = append(due, at)
			}
			if c.Hold.Reason == HoldOwnAlert && isAhead(c.Hold.Until) {
				due = append(due, c.Hold.Until)
			}
		}
	}

	next := timeline.EarliestKnown(due...)
	if next.IsZero() {
		return next
	}
	return timeline.Later(next, soonest)
}

// findInterval returns how often a case's health has to be measured, and 0 if the incident's schedule is enough.
func (c *Case) findInterval(hasEnded bool, last time.Time) time.Duration {
	episode := &c.Episode
	isUnsettled := c.Last.Pending || c.Blind != "" || (!c.IsWaiting() && slices.ContainsFunc(c.LatestDiagnosis().Findings, isBrieflyAway))
	followsTrouble := episode.IsTroubled() && (!hasEnded || episode.awaitsFix(last))
	hasUnjudgedReport := c.IsWaiting() && c.Report != nil

	switch {
	case c.IsInTrouble() && (episode.Stop.Moves > 0 || !episode.Rising.IsZero()):
		return confirmWithin
	case followsTrouble, c.IsOpen() && isUnsettled, hasEnded, hasUnjudgedReport:
		return time.Minute
	}
	return 0
}

// needsFollowUp reports whether an incident that has ended needs further checks: to judge a step, to confirm a fix or
// a provisional cause, or to see whether the cause has gone with the alert.
func (m *move) needsFollowUp() bool {
	state := &m.state
	lead := state.Lead()

	switch {
	case !state.CheckBy().IsZero():
		return true
	case state.Check.Last.Sub(state.Ended) >= m.policy.Confirm, lead.IsWaiting():
		return false
	case lead.Episode.IsTroubled():
		return state.has(func(c *Case) bool { return c.Episode.awaitsFix(state.Check.Last) })
	case lead.Episode.Ended.Before(state.Ended), lead.Latest != nil: // a check has found the cause gone
		return false
	}
	return !state.Check.Last.After(state.Ended) || lead.Cause().Confidence == diagnose.Provisional
}

// mayPutOffCheck reports whether a check that is due would only find again what the watcher's samples show: that the
// card's one group still stands still, or stays healthy between flaps.
func (m *move) mayPutOffCheck() bool {
	const longestRest = 15 * time.Minute

	state := &m.state
	lead := state.Lead()
	episode := &lead.Episode
	rested := m.now.Sub(state.Check.Last)

	isDue := func(at time.Time) bool { return at.After(state.Check.Last) && !at.After(m.now) }
	hasMoreToDo := !state.Check.Wanted.IsZero() || !state.CheckBy().IsZero() || episode.Fix.isPending() || isDue(state.Mentions.Next)
	mayEndMute := lead.FindMute(MuteSilence, MutePlanned) != nil || isDue(lead.Hold.Until)

	switch {
	case len(state.Cases) > 1, !lead.IsInTrouble(), !lead.Subject.IsGroup(), lead.Blind != "", hasMoreToDo, mayEndMute:
		return false
	case episode.IsBetweenFlaps():
		return rested < longestRest && m.now.Sub(episode.WellSince) < relapseWithin
	}
	return lead.Last.HasStopped() && episode.Rising.IsZero() && rested < min(state.findSlack(m.now), longestRest)
}

// Checked ends a check. It has the results for the cases that stay in their thread.
type Checked struct {
	Results []Result
	// Failed are the cases that the check couldn't diagnose. Failure says why, if the lead is among them.
	Failed  []Key
	Failure string
	Around  Surroundings

	// Diagnosis is the lead's. Worked and Unseen are the steps whose own test it passes, and whose effect it lacks.
	Diagnosis      diagnose.Diagnosis
	Worked, Unseen []string
	// Question is what the card asked until now.
	Question   Question
	EvidenceID string
}

func (e Checked) apply(m *move) {
	state := &m.state
	if e.Failure != "" && state.Check.Failure == "" && state.Lead().IsWaiting() && !state.IsList() {
		m.reply(Say{Line: LineTrouble, Trouble: e.Failure, Late: true})
	}
	if e.Failure != "" && e.Failure != state.Check.Failure {
		m.log(Entry{What: CheckFailed, Text: e.Failure})
	}

	state.Check.IsRunning, state.Check.Last, state.Check.Failure = false, m.now, e.Failure
	state.noteQuestion(e.Question)
	m.evidenceID = e.EvidenceID

	for _, key := range e.Failed {
		if c := state.Find(key); c != nil && (c.IsOpen() || c.IsWaiting()) {
			c.loseSight(BlindSources)
		}
	}

	for _, result := range e.Results {
		for _, key := range result.Keys {
			m.takeResult(key, result, e.Around)
		}
	}

	for c := range state.each() {
		if c.Last.At.Equal(m.now) {
			m.judgeSteps(c, e)
		}
	}
}

// takeResult gives a result to one case of the thread.
func (m *move) takeResult(key Key, result Result, around Surroundings) {
	state := &m.state
	c := state.Find(key)
	if c == nil {
		return
	}

	// The coordinator's counters were asked which group they mean now, and that says nothing of this one.
	if c.Subject.IsGroup() && !c.IsWaiting() && result.Diagnosis.Target.Group == "" && !result.names(c.Subject) {
		return
	}

	if c.IsWaiting() && c.Fault == FaultUnchecked { // in a list
		c = m.settleOnList(c, result)
	}

	wasOver := m.isBetweenOccurrences()
	around.Outage = state.findOutage(around.Outage)
	around.isLastResort = state.IsList() && !slices.Contains(around.Groups, c.Subject)

	if recheck := c.follow(result, around, m.now); recheck > 0 {
		m.checkWithin(recheck)
	}
	c.Due = time.Time{} // on a list, nothing else ends the wait of a fault that a check came across
	m.followCase(c, result, around, wasOver)
}

// settleOnList gives a waiting case its key. It takes over from a case that has that key, unless that is in trouble.
func (m *move) settleOnList(c *Case, result Result) *Case {
	fresh := *c
	fresh.Fault, fresh.Times = "", 1
	if c.Subject.IsOfBrokers() {
		fresh.Fault = faultOf(result.Diagnosis.Primary())
	}
	if m.state.Find(fresh.Key) == nil {
		*c = fresh
		return c
	}

	m.remove(c.Key)
	c = m.state.Find(fresh.Key)
	if !c.IsInTrouble() {
		*c = Case{Key: c.Key, Alerts: c.Alerts, Pages: c.Pages, Mutes: fresh.Mutes, Times: 1}
	}
	c.Report = cmp.Or(fresh.Report, c.Report)
	m.addAlerts(c, fresh.Alerts)
	return c
}

// followCase does what follows for the thread from a case's new reading.
func (m *move) followCase(c *Case, result Result, around Surroundings, wasOver bool) {
	state := &m.state
	if wasOver && c.Episode.Opened.Equal(m.now) {
		m.beginOccurrence()
	}

	// A case in trouble is checked each minute anyway.
	wait := time.Duration(result.Diagnosis.NextCheckSeconds) * time.Second
	if wait > 0 && c.IsOpen() && (!c.IsInTrouble() || wait < time.Minute) {
		m.checkWithin(wait)
	}

	m.followFix(c, result)

	// Until it has measured trouble, a case of brokers is about whatever its alert turns out to mean.
	if !c.Episode.Troubled.Before(m.now) || !c.Episode.IsTroubled() {
		if key := (Key{c.Cluster, c.Subject, faultOf(c.Cause())}); c.Subject.IsOfBrokers() && state.Find(key) == nil {
			c.Key = key
		}
	}

	finder := *c
	if !c.Episode.IsTroubled() && len(c.Alerts) == 0 && !c.IsHeldUp() { // the watcher's report wasn't borne out
		m.remove(c.Key)
	}
	if !state.IsList() || finder.Subject.IsOfBrokers() {
		m.noteFaults(finder, result, around)
	}
}

func (r Result) names(subject Subject) bool { return subjectOf(r.Diagnosis.Primary()) == subject }

// isBetweenOccurrences reports whether the thread has had cases, and all of them have recovered.
func (m *move) isBetweenOccurrences() bool {
	lead := m.state.Lead()
	goesOn := func(c *Case) bool {
		return !c.IsWaiting() && c.Episode.Ended.IsZero() && c.Episode.IsTroubled() == lead.Episode.IsTroubled()
	}
	return !lead.IsWaiting() && !m.state.has(goesOn)
}

// findOutage returns the later of an outage of brokers and the one that the thread's own cases have seen.
func (s State) findOutage(latest BrokerOutage) BrokerOutage {
	for c := range s.each() {
		if seen := c.Episode.Brokers.CutOff; seen.After(latest.Seen) {
			latest = BrokerOutage{Seen: seen}

			named := c.ListNamed()
			if i := slices.IndexFunc(named, func(v Verdict) bool { return !v.Left.IsZero() }); i >= 0 {
				latest.From = named[i].Left
			}
		}
	}
	return latest
}

// Observed is the watcher's word on what it can't see. No check follows that, since the watcher has confirmed it.
type Observed struct {
	Delivered
	Headline string
	// Urgency is NothingToDo once all is in view again.
	Urgency diagnose.Urgency
}

func (e Observed) apply(m *move) {
	Deliveries{e.Delivered}.apply(m)
	c := m.state.Find(e.Key)
	level := levelOfUrgency[e.Urgency]

	if !c.IsOpen() && !c.IsWaiting() {
		c.beginEpisode(m.now)
		c.Episode.Flaps = Flaps{}
		m.beginOccurrence()
	}

	finding := diagnose.Finding{Class: diagnose.Undecided, Headline: e.Headline, Urgency: e.Urgency}
	c.name(&diagnose.Diagnosis{At: m.now, Findings: []diagnose.Finding{finding}}, m.now)
	c.Last = Reading{Subject: c.Subject, At: m.now, State: diagnose.Unhealthy, Headline: e.Headline, Urgency: e.Urgency}

	episode := &c.Episode
	episode.Level, episode.Began, episode.Troubled = level, cmp.Or(episode.Began, m.now), cmp.Or(episode.Troubled, m.now)
	if level == Calm {
		episode.Ended, c.Last.State = m.now, diagnose.Healthy
	}
}
