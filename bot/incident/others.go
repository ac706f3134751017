package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An incident may be about several groups. The card shows the diagnosis of one, the lead; each
// look measures the others too, and those with a trouble of their own are split off.

// Other is a subject that a look measures besides the lead.
type Other struct {
	// Cluster is set where the incident gathers alerts of several.
	Cluster string  `json:"cluster,omitempty"`
	Subject Subject `json:"subject"`
}

// Others lists what a look has to measure besides its request, the longest unmeasured first.
func (s State) Others() []Other {
	if s.Gathers() && s.Kind != KindRest {
		return nil
	}
	measured := map[Other]Standing{}
	for _, x := range s.Standings {
		measured[Other{x.Cluster, x.Subject}] = x
	}
	var out []Other
	listed := map[Other]bool{{Subject: s.Lead}: true}
	for _, a := range s.Alerts {
		o := Other{a.Cluster, a.Subject}
		unsettled := !s.isOver() && (measured[o].Course.Ailed || measured[o].State == diagnose.HealthUnknown)
		if !listed[o] && (s.Gathers() || a.Subject.Kind == SubjectGroup) && (a.Firing || unsettled) {
			out, listed[o] = append(out, o), true
		}
	}
	slices.SortStableFunc(out, func(a, b Other) int { return measured[a].At.Compare(measured[b].At) })
	return out
}

// hasUnchecked reports whether the watcher has reported a subject that no look has measured yet.
func (s State) hasUnchecked() bool {
	return slices.ContainsFunc(s.Alerts, func(a Alert) bool {
		other := s.Kind == KindRest || a.Subject.Kind == SubjectGroup && !s.Gathers()
		return other && a.Firing && a.Watcher && s.standingOf(a.Cluster, a.Subject).At.IsZero()
	})
}

// keepOrSplitOthers keeps the subjects that share the lead's trouble, and splits off the rest.
func (m *move) keepOrSplitOthers(others []Standing) {
	lead := m.s.LeadStanding()
	var apart []Subject
	for _, x := range others {
		before := m.s.standingOf(x.Cluster, x.Subject)
		newOutage := m.s.IsAiling() && before.hasLongRecovered(m.now) && x.showsTrouble(before)
		switch {
		case x.Subject == m.s.Lead, !slices.ContainsFunc(m.s.Alerts, func(a Alert) bool { return a.Subject == x.Subject }):
		case !m.s.Gathers() && (!m.s.belongsOnCard(lead, before, x) || newOutage):
			apart = append(apart, x.Subject)
		case m.s.hasRecovered() && x.showsTrouble(before) && m.s.Gathers():
			m.beginOccurrence()
			m.s.Flapping = false // these are different subjects
			m.recordStanding(x)
		case m.s.hasRecovered() && x.showsTrouble(before):
			m.s.Lead, m.s.Again = x.Subject, true // its own diagnosis makes it a relapse
		default:
			m.recordStanding(x)
		}
	}
	m.splitSubjects(apart)
	m.passLead()
}

// belongsOnCard reports whether another subject, measured as x and earlier as before, shares the lead's trouble and so stays
// on the card.
func (s State) belongsOnCard(lead, before, x Standing) bool {
	switch {
	case x.State == "", x.Class == lead.Class && x.Cause == lead.Cause:
		return true
	case (x.isLooping() || x.Backlog != diagnose.Unknown) && lead.differsInEvictions(x):
		return false
	case before.Course.Ailed && s.Lead.Kind == SubjectGroup:
		return x.State != diagnose.Unwell || x.Class == before.Class || x.lacksOwnCause() || isSymptom(x.Class)
	case x.showsTrouble(before):
		return !s.hasRecovered() && lead.stoppedWith(x)
	}
	return !lead.Course.Ailed || slices.Contains(s.Joined, x.Subject) || s.hasOnlyOwnAlerts() && !s.Hidden
}

// passLead lets a group lead that is still unwell, once the lead no longer is.
func (m *move) passLead() {
	if m.s.Lead.Kind != SubjectGroup || m.s.LeadStanding().State != diagnose.Well {
		return
	}
	if i := slices.IndexFunc(m.s.Standings, func(x Standing) bool { return x.State == diagnose.Unwell && x.Course.Ailed }); i >= 0 {
		m.s.Lead, m.s.Again = m.s.Standings[i].Subject, true
	}
}

// splitSubjects moves groups to another incident. A group whose alerts have ended is still unwell, so it moves with
// an alert of the watcher.
func (m *move) splitSubjects(apart []Subject) {
	var moved []Alert
	for _, sub := range apart {
		own := slices.DeleteFunc(slices.Clone(m.s.Alerts), func(a Alert) bool { return a.Subject != sub })
		firing := slices.DeleteFunc(slices.Clone(own), func(a Alert) bool { return !a.Firing })
		if len(firing) == 0 {
			firing = []Alert{m.s.makeWatcherAlert(own[0], sub)}
		}
		moved = append(moved, firing...)
	}
	if len(moved) == 0 {
		return
	}
	leaves := func(sub Subject) bool { return slices.Contains(apart, sub) }
	m.s.Alerts = slices.DeleteFunc(m.s.Alerts, func(a Alert) bool { return leaves(a.Subject) })
	m.s.Standings = slices.DeleteFunc(m.s.Standings, func(x Standing) bool { return leaves(x.Subject) })
	m.s.Subjects, m.s.Joined = slices.DeleteFunc(m.s.Subjects, leaves), slices.DeleteFunc(m.s.Joined, leaves)
	m.reworded = true
	m.addEffect(Split{moved})
}

// makeWatcherAlert returns a watcher's alert on a group, routed like an alert that has ended or doesn't name the group.
func (s State) makeWatcherAlert(a Alert, group Subject) Alert {
	a.Fingerprint, a.Subject, a.Firing, a.Watcher = WatcherFingerprint(s.Cluster, a.Channel, group), group, true, true
	return a
}

// splitAlerts gives the firing alerts that an independent cause explains to another incident.
// A new trouble of the lead takes all of them: this card must not stay green beside it.
func (m *move) splitAlerts(f diagnose.Finding) {
	var moved []Alert
	ofLead := m.s.Lead.Kind == SubjectGroup && (!isOfGroup(f) || f.Subject == m.s.Lead.String())
	for i, a := range m.s.Alerts {
		elsewhere := a.Subject.Kind == SubjectGroup && isOfGroup(f) && a.Subject.String() != f.Subject
		explained := !f.Unrelated && canExplain(f, a) && (f.Urgency != diagnose.NothingToDo || m.s.hasRecovered())
		if a.Firing && !elsewhere && (explained || m.s.Waking || ofLead) {
			if !m.s.Waking {
				a.StartsAt = m.now // until now it was about the other cause
			}
			moved = append(moved, a)
			m.s.Alerts[i].Firing, m.s.Alerts[i].EndsAt, m.s.Alerts[i].Occurrence = false, m.now, 0
		}
	}
	if len(moved) == 0 {
		return
	}
	if ofLead && isOfGroup(f) && !slices.ContainsFunc(moved, func(a Alert) bool { return a.Subject == m.s.Lead }) {
		moved = slices.Insert(moved, 0, m.s.makeWatcherAlert(moved[0], m.s.Lead))
	}
	m.reworded = m.reworded || !m.s.Waking
	m.addEffect(Split{moved})
}

// splitFailedRestart gives back the alerts of a restart that was taken for the fix of a full
// cache, once it has become an outage.
func (m *move) splitFailedRestart(d diagnose.Diagnosis) {
	failed := func(f diagnose.Finding) bool { return isOutage(f) && f.Urgency.Exceeds(diagnose.UrgencyUnknown) }
	if !isOfCache(m.s.Diagnosis.Primary().Class) || !slices.ContainsFunc(d.Findings, failed) {
		return
	}
	var moved []Alert
	for i, a := range m.s.Alerts {
		if a.Firing && a.Kind == KindBroker && i > 0 {
			moved = append(moved, a)
			m.s.Alerts[i].Firing, m.s.Alerts[i].EndsAt, m.s.Alerts[i].Occurrence = false, m.now, 0
		}
	}
	if len(moved) > 0 {
		m.reworded = true
		m.addEffect(Split{moved})
	}
}

// Common returns the groups of a common outage, and nil where fewer than two have stopped.
func (s State) Common() []Standing {
	all := slices.DeleteFunc(slices.Clone(s.Standings), func(x Standing) bool { return x.Course.Stopped.IsZero() })
	if len(all) < 2 || s.Lead.Kind != SubjectGroup {
		return nil
	}
	return all
}
