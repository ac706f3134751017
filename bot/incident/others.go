package incident

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// An incident may be about several consumer groups. The card shows the diagnosis of one of them, which is called the
// lead. Each check also measures the other groups, and a group whose trouble turns out to be different moves to a new
// card.

// Other is a further group or other subject on the card, whose health a check measures besides diagnosing the main one.
type Other struct {
	// Cluster is set only in an incident that lists alerts of several clusters.
	Cluster string  `json:"cluster,omitempty"`
	Subject Subject `json:"subject"`
}

// Others lists the further subjects on the card, usually consumer groups, whose health the next check has to measure. A
// check diagnoses only the card's main subject, and would otherwise miss that another group recovers or gets worse. The
// subject that has gone unmeasured for longest comes first.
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

// measuresApart reports whether the incident tracks the health of this group, topic or broker by itself, instead of as
// part of the whole cluster's health. That is so for the consumer groups on an ordinary card. It is also so for
// everything on the overflow card (KindRest), which lists unrelated alerts when too many Slack threads are open.
func (s *State) measuresApart(sub Subject) bool {
	return s.Kind == KindRest || (sub.isGroup() && !s.Gathers())
}

// hasUnchecked reports whether the bot's watcher, which samples Kafka in the background, has reported trouble that no
// check has measured yet, such as that of a further consumer group on this card. The next check then comes at once.
func (s *State) hasUnchecked() bool {
	return s.hasFiring(func(a Alert) bool {
		return s.measuresApart(a.Subject) && a.Watcher && s.standingOf(a.Cluster, a.Subject).At.IsZero()
	})
}

// keepOrSplitOthers goes through the measurements of the card's other groups after a check. A group that has the same
// trouble as the card's main group stays, and its measurement is stored. The other groups move to a new incident.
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

	// If another group of a recovered card seems to be in trouble again, the next check diagnoses that group. Only its
	// own diagnosis can confirm a relapse.
	state.Lead = cmp.Or(relapsed, state.Lead)
}

// belongsOnCard reports whether a further group has the same trouble as the card's main group, and so stays on the
// card. lead is the main group's measurement. other is the further group's measurement from this check, and before the
// one from the previous check.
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
		hasNewClass := other.State == diagnose.Unhealthy && other.Class != before.Class
		return !hasNewClass || other.lacksOwnCause() || other.Class.Is(diagnose.Symptom|diagnose.CutsOffClients)
	case other.showsTrouble(before):
		return !state.hasRecovered() && lead.stoppedWith(other)
	}

	isOnlyBotsCard := state.hasOnlyOwnAlerts() && !state.Hidden
	return !lead.Course.Ailed || slices.Contains(state.Joined, other.Subject) || isOnlyBotsCard
}

// stoppedByChance reports whether a further group has stopped at the same time as the card's main group by mere
// coincidence: it has no cause, topic, host, client id or recent change in common with the card's groups. lead is the
// main group's measurement, and before and other are the further group's previous and present ones.
func (s *State) stoppedByChance(lead, before, other Standing) bool {
	if !s.Lead.isGroup() || before.Course.Ailed || !lead.stoppedWith(other) {
		return false
	}

	isLinked := other.ByBroker || other.Cause == lead.Cause || s.isTiedTo(other)
	return !isLinked
}

// countStoppedWithLead counts the groups that have stopped together, including the card's main group. It adds those
// that the card already lists as stopped, and those in others that this check finds to have stopped at the same time
// and in the same way as the main group.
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

// passLead chooses another of the card's groups as the one whose diagnosis the card shows ([State.Lead]). It does so
// when the present one has left the card, or is healthy again while another group is still unwell.
func (m *move) passLead() {
	state := &m.state
	if !state.Lead.isGroup() || state.Diagnosis == nil {
		return
	}

	lead := state.LeadStanding()
	hasLeadLeft := lead.At.IsZero()

	ailed := state.listAiled()
	i := slices.IndexFunc(ailed, func(x Standing) bool {
		return hasLeadLeft || (lead.State == diagnose.Healthy && x.State == diagnose.Unhealthy)
	})
	if i < 0 || !ailed[i].Subject.isGroup() {
		return
	}

	state.Lead = ailed[i].Subject
	state.Urgency = ailed[i].Urgency
	state.Again = true
}

// splitSubjects moves groups from this card to a new incident, with their alerts, pages and history. If dismissal is
// set, somebody has closed the card for those groups only, and the new card begins closed.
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

// listAlertsToMove returns the firing alerts that a consumer group takes along when it moves from this card to another.
// If all of its alerts have resolved, the group may still be in trouble. The result is then one alert that the bot
// raises itself, because a new incident needs a firing alert.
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

// removeSubjects takes groups off the card, with their alerts and measurements. If the card was waiting to confirm a
// fix for one of these groups, it stops waiting.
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

// makeWatcherAlert makes a firing alert on a group, as if the watcher had reported the group. It is a copy of the given
// alert, and so goes to the same channel and team.
func (s *State) makeWatcherAlert(alert Alert, group Subject) Alert {
	alert.Fingerprint = WatcherFingerprint(s.Cluster, alert.Channel, group)
	alert.Subject = group
	alert.Firing = true
	alert.Watcher = true
	return alert
}

// moveAlerts moves the firing alerts for which fits is true to a new incident. groups are the consumer groups that the
// new incident must be about. If no moved alert names one of them, an alert on that group is made up, as if the bot's
// watcher had reported it.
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

// takeAlerts prepares moving the firing alerts that pass the test fits. It marks them as ended on this card, and
// returns copies that still fire, for the other card.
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

// splitAlerts opens a new incident for a finding that has nothing to do with the card's cause, and moves the firing
// alerts that the finding explains there. If the finding is new trouble of this card's own group, all of the group's
// alerts move, because they must not fire on a card that says that the group has recovered.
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

// Common returns the measurements of the groups in a shared outage: all groups on the card that have stopped consuming
// in the present spell of trouble. It returns nil if there are fewer than two.
func (s State) Common() []Standing {
	all := slices.DeleteFunc(slices.Clone(s.Standings), func(x Standing) bool { return x.Course.Stopped.IsZero() })
	if len(all) < 2 || !s.Lead.isGroup() {
		return nil
	}
	return all
}

// isCommonOutage reports whether a consumer group that has stopped consuming is surely part of the same outage as the
// other groups on the card. Either the group shares something, such as a topic or a host, with another stopped group,
// or at least three groups have stopped, which is too many for chance.
func (s *State) isCommonOutage(x Standing) bool {
	all := s.Common()
	return len(all) >= minCrowd || (len(all) > 0 && s.isTiedTo(x))
}

// isOtherTrouble reports whether a diagnosis's top finding belongs on another card than this one. A finding about
// another group does. A finding about the card's own group stays here until the group has recovered. After that it
// stays only if it is the same kind of trouble as before: an eviction's card doesn't reopen for a hot partition.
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

// deservesOwnCard reports whether a top finding that doesn't belong on this card is worth a new card. It is if it shows
// trouble that is new, such as a further eviction, or if it explains an alert that has just fired. It isn't if the
// alerts are only late reports of what this card has shown.
func (s *State) deservesOwnCard(diagnosis diagnose.Diagnosis, standing Standing) bool {
	finding := diagnosis.Primary()
	known := s.LeadStanding()
	areAlertsLate := (s.Waking || isRestart(finding)) && s.isEcho(finding, s.LastLook)

	switch {
	case isOfGroup(finding) && finding.Subject != s.Lead.String():
		// The alert has counted failed requests, and a process that is gone sends none, so such a loss can't be the
		// reason for the alert. Assess ignores that kind of loss in a Kafka Streams application, so the group is
		// assessed as if it were one.
		standing = Assess(diagnosis, groupOf(finding), Traits{Streams: true})
		known = Standing{Evicted: timeline.Later(s.Gone, s.Since)}
	case !s.Lead.isGroup():
		return !areAlertsLate
	case isFetchSessionTrouble(finding) && s.hasFiring(Alert.CountsFetchErrors): // the group's health doesn't show that
		return true
	}

	return standing.showsTrouble(known) || (s.Waking && !areAlertsLate)
}
