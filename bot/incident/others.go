package incident

import (
	"cmp"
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
	if !s.isDiagnosed() {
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
		unsettled := (!s.isOver() || s.awaitsFix()) && (measured[o].Course.Ailed || measured[o].State == diagnose.HealthUnknown)
		if !listed[o] && s.measuresApart(a.Subject) && (a.Firing || unsettled) {
			out = append(out, o)
			listed[o] = true
		}
	}

	slices.SortStableFunc(out, func(a, b Other) int { return measured[a].At.Compare(measured[b].At) })
	return out
}

// measuresApart reports whether a subject gets a standing of its own.
func (s *State) measuresApart(sub Subject) bool {
	return s.Kind == KindRest || (sub.isGroup() && !s.Gathers())
}

// hasUnchecked reports whether the watcher has reported a subject that no look has measured yet.
func (s *State) hasUnchecked() bool {
	return s.hasFiring(func(a Alert) bool {
		return s.measuresApart(a.Subject) && a.Watcher && s.standingOf(a.Cluster, a.Subject).At.IsZero()
	})
}

// keepOrSplitOthers keeps the subjects that share the lead's trouble, and splits off the rest.
func (m *move) keepOrSplitOthers(others []Standing) {
	s, lead := &m.state, m.state.LeadStanding()
	var apart []Subject
	var relapsed Subject
	isCrowd := s.countStoppedWithLead(others) >= minCrowd

	for _, x := range others {
		before := s.standingOf(x.Cluster, x.Subject)
		x = m.markConsequence(x)
		switch relapses := s.hasRecovered() && x.showsTrouble(before); {
		case x.Subject == s.Lead, !slices.ContainsFunc(s.Alerts, func(a Alert) bool { return a.Subject == x.Subject }):
		case !s.Gathers() && !m.belongsOnCard(lead, before, x), !s.Gathers() && !isCrowd && s.stoppedByChance(lead, before, x):
			apart = append(apart, x.Subject)
		case !relapses:
			m.recordStanding(x)
		case s.Gathers():
			m.reopen(true)
			m.recordStanding(x)
		default:
			relapsed = x.Subject
			s.Again = true
		}
	}

	m.splitSubjects(apart, nil)
	m.passLead()
	s.Lead = cmp.Or(relapsed, s.Lead) // its own diagnosis makes it a relapse
}

// belongsOnCard reports whether another subject, measured as x and earlier as before, shares the lead's trouble and so stays
// on the card.
func (m *move) belongsOnCard(lead, before, x Standing) bool {
	switch s := &m.state; {
	case s.IsAiling() && before.hasLongRecovered(m.now) && x.showsTrouble(before): // a new outage
		return false
	case x.State == "", x.ByBroker, x.Class == lead.Class && x.Cause == lead.Cause:
		return true
	case (x.isLooping() || x.Backlog != diagnose.Unknown) && lead.differsInEvictions(x):
		return false
	case before.Course.Ailed && s.Lead.isGroup():
		return x.State != diagnose.Unwell || x.Class == before.Class || x.lacksOwnCause() || x.Class.Is(diagnose.Symptom|diagnose.CutsOffClients)
	case x.showsTrouble(before):
		return !s.hasRecovered() && lead.stoppedWith(x)
	default:
		return !lead.Course.Ailed || slices.Contains(s.Joined, x.Subject) || (s.hasOnlyOwnAlerts() && !s.Hidden)
	}
}

// stoppedByChance reports whether a group is first seen stopped, and nothing but the time ties it to those of the card.
func (s *State) stoppedByChance(lead, before, x Standing) bool {
	return s.Lead.isGroup() && !before.Course.Ailed && lead.stoppedWith(x) && !x.ByBroker && x.Cause != lead.Cause && !s.isTiedTo(x)
}

// countStoppedWithLead counts the lead, the groups that have stopped on its card, and those of others that did with it.
func (s *State) countStoppedWithLead(others []Standing) int {
	n := max(1, len(s.Common()))
	lead := s.LeadStanding()
	for _, x := range others {
		n += countTrue(x.Subject != s.Lead && s.standingOf(x.Cluster, x.Subject).Course.Stopped.IsZero() && lead.stoppedWith(x))
	}
	return n
}

// passLead lets a group lead that is still unwell, once the lead is well or has left the card.
func (m *move) passLead() {
	s, lead, ailed := &m.state, m.state.LeadStanding(), m.state.listAiled()
	i := slices.IndexFunc(ailed, func(x Standing) bool {
		return lead.At.IsZero() || (lead.State == diagnose.Well && x.State == diagnose.Unwell)
	})

	if i >= 0 && s.Lead.isGroup() && ailed[i].Subject.isGroup() && s.Diagnosis != nil {
		s.Lead = ailed[i].Subject
		s.Urgency = ailed[i].Urgency
		s.Again = true
	}
}

// splitSubjects moves groups to another incident. A group whose alerts have ended is still unwell, so it moves with
// an alert of the watcher.
func (m *move) splitSubjects(apart []Subject, d *Dismissal) {
	var moved []Alert
	for _, sub := range apart {
		own := slices.DeleteFunc(slices.Clone(m.state.Alerts), func(a Alert) bool { return a.Subject != sub })
		firing := slices.DeleteFunc(slices.Clone(own), func(a Alert) bool { return !a.Firing })
		if len(firing) == 0 {
			firing = []Alert{m.state.makeWatcherAlert(append(own, m.state.firstAlert())[0], sub)}
		}

		moved = append(moved, firing...)
	}

	if len(moved) > 0 {
		carried := m.state.listCarried(apart)
		pages := m.state.takePages(func(p Page) bool { return slices.Contains(apart, p.Subject) })
		m.removeSubjects(apart...)
		m.addEffect(Split{Alerts: moved, Dismissal: d, Carried: carried, Pages: pages})
	}
}

// removeSubjects takes groups off the card, with a fix of theirs unless the thread was told of it.
func (m *move) removeSubjects(gone ...Subject) {
	s, leaves := &m.state, func(sub Subject) bool { return slices.Contains(gone, sub) }
	s.Alerts = slices.DeleteFunc(s.Alerts, func(a Alert) bool { return leaves(a.Subject) })
	s.Standings = slices.DeleteFunc(s.Standings, func(x Standing) bool { return leaves(x.Subject) })
	s.Subjects, s.Joined = slices.DeleteFunc(s.Subjects, leaves), slices.DeleteFunc(s.Joined, leaves)

	if s.Fix.At.IsZero() && slices.ContainsFunc(gone, func(sub Subject) bool { return sub.String() == s.Fix.Of }) {
		s.Fix = Fix{}
	}

	m.passLead()
	m.requestEdit()
}

// makeWatcherAlert returns a watcher's alert on a group, routed like an alert that has ended or doesn't name the group.
func (s *State) makeWatcherAlert(a Alert, group Subject) Alert {
	a.Fingerprint = WatcherFingerprint(s.Cluster, a.Channel, group)
	a.Subject = group
	a.Firing = true
	a.Watcher = true
	return a
}

// moveAlerts ends the firing alerts that fit, and gives them to another incident. With groups, that is about those too.
func (m *move) moveAlerts(fits func(Alert) bool, groups ...Subject) {
	var moved []Alert
	for a := range m.state.firing() {
		if fits(*a) {
			if moved = append(moved, *a); !m.state.Waking {
				moved[len(moved)-1].StartsAt = m.now // until now it was about the other cause
			}

			a.Firing = false
			a.EndsAt = m.now
			a.Occurrence = 0
		}
	}

	if len(moved) == 0 {
		return
	}

	for _, group := range groups {
		if !slices.ContainsFunc(moved, func(a Alert) bool { return a.Subject == group }) {
			moved = slices.Insert(moved, 0, m.state.makeWatcherAlert(moved[0], group))
		}
	}

	m.requestEditIf(!m.state.Waking)
	m.addEffect(Split{Alerts: moved})
}

// splitAlerts gives the firing alerts that an independent cause explains to another incident.
// A new trouble of the lead takes all of them: this card must not stay green beside it.
func (m *move) splitAlerts(f diagnose.Finding) {
	s := &m.state
	all := s.Waking || (s.Lead.isGroup() && !s.Lead.isOtherGroupThan(f))
	fits := func(a Alert) bool {
		explained := !f.Unrelated && canExplain(f, a) && (f.Urgency != diagnose.NothingToDo || s.hasRecovered())
		return !a.Subject.isOtherGroupThan(f) && (explained || all)
	}

	if f.Subject == s.Lead.String() {
		m.moveAlerts(fits, s.Lead)
	} else {
		m.moveAlerts(fits)
	}
}

// splitFailedRestart gives back the alerts of a restart that was taken for the fix of a full
// cache, once it has become an outage.
func (m *move) splitFailedRestart(d diagnose.Diagnosis) {
	failed := func(f diagnose.Finding) bool {
		return isOutage(f) && !isRestart(f) && f.Urgency.Exceeds(diagnose.UrgencyUnknown)
	}
	if m.state.cause().Class.Is(diagnose.FullCache) && slices.ContainsFunc(d.Findings, failed) {
		m.moveAlerts(func(a Alert) bool { return a.Kind == KindBroker && a.Fingerprint != m.state.firstAlert().Fingerprint })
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

// isCommonOutage reports whether a group's stop is surely part of the card's: it shares something with another group there,
// or too many have stopped for chance.
func (s *State) isCommonOutage(x Standing) bool {
	all := s.Common()
	return len(all) >= minCrowd || (len(all) > 0 && s.isTiedTo(x))
}
