package incident

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// An incident may be about several groups. The card shows the diagnosis of one, the lead. Each check measures the
// others too, and those with a trouble of their own are split off.

// Other is a subject that a check measures besides the lead.
type Other struct {
	// Cluster is set where the incident gathers alerts of several.
	Cluster string  `json:"cluster,omitempty"`
	Subject Subject `json:"subject"`
}

// Others lists the subjects that a check has to measure besides its request, the longest unmeasured first.
func (s State) Others() []Other {
	if !s.isDiagnosed() {
		return nil
	}

	standings := map[Other]Standing{}
	for _, x := range s.Standings {
		standings[Other{x.Cluster, x.Subject}] = x
	}

	isWatched := !s.isOver() || s.awaitsFix()
	listed := map[Other]bool{{Subject: s.Lead}: true}

	var others []Other
	for _, alert := range s.Alerts {
		other := Other{alert.Cluster, alert.Subject}
		if listed[other] || !s.measuresApart(alert.Subject) {
			continue
		}

		isUnsettled := standings[other].Course.Ailed || standings[other].State == diagnose.HealthUnknown
		if alert.Firing || (isWatched && isUnsettled) {
			others = append(others, other)
			listed[other] = true
		}
	}

	slices.SortStableFunc(others, func(a, b Other) int { return standings[a].At.Compare(standings[b].At) })
	return others
}

// measuresApart reports whether a subject gets a standing of its own.
func (s *State) measuresApart(sub Subject) bool {
	return s.Kind == KindRest || (sub.isGroup() && !s.Gathers())
}

// hasUnchecked reports whether the watcher has reported a subject that no check has measured yet.
func (s *State) hasUnchecked() bool {
	return s.hasFiring(func(a Alert) bool {
		return s.measuresApart(a.Subject) && a.Watcher && s.standingOf(a.Cluster, a.Subject).At.IsZero()
	})
}

// keepOrSplitOthers keeps the subjects that share the lead's trouble, and splits off the rest.
func (m *move) keepOrSplitOthers(others []Standing) {
	state := &m.state
	lead := state.LeadStanding()
	isCrowd := state.countStoppedWithLead(others) >= minCrowd

	var leaving []Subject
	var relapsed Subject

	for _, standing := range others {
		subject := standing.Subject
		hasAlert := slices.ContainsFunc(state.Alerts, func(a Alert) bool { return a.Subject == subject })
		if subject == state.Lead || !hasAlert {
			continue
		}

		before := state.standingOf(standing.Cluster, subject)
		standing = m.markConsequence(standing)
		hasRelapsed := state.hasRecovered() && standing.showsTrouble(before)

		switch {
		case !state.Gathers() && !m.belongsOnCard(lead, before, standing),
			!state.Gathers() && !isCrowd && state.stoppedByChance(lead, before, standing):
			leaving = append(leaving, subject)
		case !hasRelapsed:
			m.recordStanding(standing)
		case state.Gathers():
			m.reopen(true)
			m.recordStanding(standing)
		default:
			relapsed = subject
			state.Again = true
		}
	}

	m.splitSubjects(leaving, nil)
	m.passLead()

	// A group that seems to have relapsed leads the next check: only its own diagnosis makes it a relapse.
	state.Lead = cmp.Or(relapsed, state.Lead)
}

// belongsOnCard reports whether another subject shares the lead's trouble, and so stays on the card. before is its
// standing at the previous check.
func (m *move) belongsOnCard(lead, before, other Standing) bool {
	state := &m.state

	switch {
	case state.IsAiling() && before.hasLongRecovered(m.now) && other.showsTrouble(before): // a new outage
		return false
	case other.State == "", other.ByBroker, other.Class == lead.Class && other.Cause == lead.Cause:
		return true
	case (other.isLooping() || other.Backlog != diagnose.Unknown) && lead.differsInEvictions(other):
		return false
	case before.Course.Ailed && state.Lead.isGroup():
		hasNewClass := other.State == diagnose.Unwell && other.Class != before.Class
		return !hasNewClass || other.lacksOwnCause() || other.Class.Is(diagnose.Symptom|diagnose.CutsOffClients)
	case other.showsTrouble(before):
		return !state.hasRecovered() && lead.stoppedWith(other)
	}

	isOnlyBotsCard := state.hasOnlyOwnAlerts() && !state.Hidden
	return !lead.Course.Ailed || slices.Contains(state.Joined, other.Subject) || isOnlyBotsCard
}

// stoppedByChance reports whether a group is newly seen stopped, and only the time ties it to the card's groups.
func (s *State) stoppedByChance(lead, before, other Standing) bool {
	if !s.Lead.isGroup() || before.Course.Ailed || !lead.stoppedWith(other) {
		return false
	}

	isLinked := other.ByBroker || other.Cause == lead.Cause || s.isTiedTo(other)
	return !isLinked
}

// countStoppedWithLead counts the lead, the groups that have stopped on its card, and those among others that have
// newly stopped with it.
func (s *State) countStoppedWithLead(others []Standing) int {
	lead := s.LeadStanding()
	count := max(1, len(s.Common()))

	for _, other := range others {
		isCounted := other.Subject == s.Lead || !s.standingOf(other.Cluster, other.Subject).Course.Stopped.IsZero()
		if !isCounted && lead.stoppedWith(other) {
			count++
		}
	}

	return count
}

// passLead makes a group that is still unwell the lead, once the lead is well or has left the card.
func (m *move) passLead() {
	state := &m.state
	if !state.Lead.isGroup() || state.Diagnosis == nil {
		return
	}

	lead := state.LeadStanding()
	hasLeadLeft := lead.At.IsZero()

	ailed := state.listAiled()
	i := slices.IndexFunc(ailed, func(x Standing) bool {
		return hasLeadLeft || (lead.State == diagnose.Well && x.State == diagnose.Unwell)
	})
	if i < 0 || !ailed[i].Subject.isGroup() {
		return
	}

	state.Lead = ailed[i].Subject
	state.Urgency = ailed[i].Urgency
	state.Again = true
}

// splitSubjects moves groups to another incident. With a dismissal, that incident's card is closed.
func (m *move) splitSubjects(leaving []Subject, dismissal *Dismissal) {
	state := &m.state

	var moved []Alert
	for _, subject := range leaving {
		moved = append(moved, state.listAlertsToMove(subject)...)
	}

	if len(moved) == 0 {
		return
	}

	carried := state.listCarried(leaving)
	pages := state.takePages(func(p Page) bool { return slices.Contains(leaving, p.Subject) })

	m.removeSubjects(leaving...)
	m.addEffect(Split{Alerts: moved, Dismissal: dismissal, Carried: carried, Pages: pages})
}

// listAlertsToMove returns the firing alerts of a group that leaves the card. One whose alerts have ended is still
// unwell, so it moves with an alert of the watcher.
func (s *State) listAlertsToMove(group Subject) []Alert {
	own := slices.DeleteFunc(slices.Clone(s.Alerts), func(a Alert) bool { return a.Subject != group })
	firing := slices.DeleteFunc(slices.Clone(own), func(a Alert) bool { return !a.Firing })
	if len(firing) > 0 {
		return firing
	}

	model := s.firstAlert()
	if len(own) > 0 {
		model = own[0]
	}

	return []Alert{s.makeWatcherAlert(model, group)}
}

// removeSubjects takes groups off the card. A fix of theirs goes too, unless it is confirmed already.
func (m *move) removeSubjects(leaving ...Subject) {
	state := &m.state
	leaves := func(subject Subject) bool { return slices.Contains(leaving, subject) }

	state.Alerts = slices.DeleteFunc(state.Alerts, func(a Alert) bool { return leaves(a.Subject) })
	state.Standings = slices.DeleteFunc(state.Standings, func(x Standing) bool { return leaves(x.Subject) })
	state.Subjects = slices.DeleteFunc(state.Subjects, leaves)
	state.Joined = slices.DeleteFunc(state.Joined, leaves)

	ownsFix := func(subject Subject) bool { return subject.String() == state.Fix.Of }
	if state.Fix.At.IsZero() && slices.ContainsFunc(leaving, ownsFix) {
		state.Fix = Fix{}
	}

	m.passLead()
	m.requestEdit()
}

// makeWatcherAlert returns an alert of the watcher on a group. It is routed like the given alert, which has ended or
// doesn't name the group.
func (s *State) makeWatcherAlert(alert Alert, group Subject) Alert {
	alert.Fingerprint = WatcherFingerprint(s.Cluster, alert.Channel, group)
	alert.Subject = group
	alert.Firing = true
	alert.Watcher = true
	return alert
}

// moveAlerts gives the firing alerts that fit to another incident. That incident is also about the given groups, even if
// none of the alerts names them.
func (m *move) moveAlerts(fits func(Alert) bool, groups ...Subject) {
	moved := m.takeAlerts(fits)
	if len(moved) == 0 {
		return
	}

	for _, group := range groups {
		if !slices.ContainsFunc(moved, func(a Alert) bool { return a.Subject == group }) {
			moved = slices.Insert(moved, 0, m.state.makeWatcherAlert(moved[0], group))
		}
	}

	m.addEffect(Split{Alerts: moved})
}

// takeAlerts ends the firing alerts that fit on this card, and returns copies that still fire.
func (m *move) takeAlerts(fits func(Alert) bool) (taken []Alert) {
	state := &m.state

	for alert := range state.firing() {
		if !fits(*alert) {
			continue
		}

		copied := *alert
		if !state.Waking {
			copied.StartsAt = m.now // until now it was about this card's cause
			m.requestEdit()
		}
		taken = append(taken, copied)

		alert.Firing = false
		alert.EndsAt = m.now
		alert.Occurrence = 0
	}

	return taken
}

// splitAlerts gives the firing alerts that an independent cause explains to another incident.
// A new trouble of the lead takes all of them: this card must not stay green beside it.
func (m *move) splitAlerts(finding diagnose.Finding) {
	state := &m.state
	takesAll := state.Waking || (state.Lead.isGroup() && !state.Lead.isOtherGroupThan(finding))
	mayTakeAny := !finding.Unrelated && (finding.Urgency != diagnose.NothingToDo || state.hasRecovered())

	fits := func(alert Alert) bool {
		if alert.Subject.isOtherGroupThan(finding) {
			return false
		}
		return takesAll || (mayTakeAny && canExplain(finding, alert))
	}

	if finding.Subject == state.Lead.String() {
		m.moveAlerts(fits, state.Lead)
	} else {
		m.moveAlerts(fits)
	}
}

// Common returns the groups of a common outage, and nil where fewer than two have stopped.
func (s State) Common() []Standing {
	all := slices.DeleteFunc(slices.Clone(s.Standings), func(x Standing) bool { return x.Course.Stopped.IsZero() })
	if len(all) < 2 || !s.Lead.isGroup() {
		return nil
	}
	return all
}

// isCommonOutage reports whether a group's stop is surely part of the card's outage: it shares something with another
// group there, or too many have stopped for chance.
func (s *State) isCommonOutage(x Standing) bool {
	all := s.Common()
	return len(all) >= minCrowd || (len(all) > 0 && s.isTiedTo(x))
}

// isOtherTrouble reports whether a leading finding is not for this card, which has a group or no cause yet. A group has
// one card until it recovers. After that, the card takes only the keys that it had.
func (s *State) isOtherTrouble(finding diagnose.Finding) bool {
	switch {
	case s.Lead.isOtherGroupThan(finding):
		return true
	case !s.hasCause():
		return s.isOfUnknownGroup(finding) && s.Ailed()
	case s.Silence != nil && areBoth(s.cause().Class, finding.Class, diagnose.StopsGroup):
		return false // a silence holds for the group's next stop, and a new card would mention
	}

	return s.hasRecovered() && finding.Class.Decides() && !s.holds(finding) && !s.awaitsConfirmation()
}

// isNews reports whether a finding that isn't the card's deserves a message of its own: it is trouble
// that the incident doesn't know, or answers an alert that has just fired.
func (s *State) isNews(diagnosis diagnose.Diagnosis, standing Standing) bool {
	finding := diagnosis.Primary()
	known := s.LeadStanding()
	areAlertsLate := (s.Waking || isRestart(finding)) && s.isEcho(finding, s.LastLook)

	switch {
	case isOfGroup(finding) && finding.Subject != s.Lead.String():
		// A process that is gone sends no requests, so its loss can't be what an alert on errors has counted. Assess
		// ignores such a loss in a Streams application, so the group is assessed as if it were one.
		standing = Assess(diagnosis, groupOf(finding), Traits{Streams: true})
		known = Standing{Evicted: moment.Later(s.Gone, s.Since)}
	case !s.Lead.isGroup():
		return !areAlertsLate
	case isFetchSessionTrouble(finding) && s.hasFiring(Alert.CountsFetchErrors): // the group's health doesn't show that
		return true
	}

	return standing.showsTrouble(known) || (s.Waking && !areAlertsLate)
}
