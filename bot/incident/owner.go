package incident

import (
	"cmp"
	"slices"
	"time"
)

// Owner is where an alert's team or route leads. Team is empty where no team owns it.
type Owner struct {
	Channel string `json:"channel"`
	Team    string `json:"team,omitempty"`
}

// Owner returns where the alert is routed.
func (a Alert) Owner() Owner { return Owner{a.Channel, a.Team} }

// Owner returns whose incident it is.
func (s State) Owner() Owner { return s.firstAlert().Owner() }

// RoutedTo returns the alert with an owner. The watcher's fingerprints name their channel.
func (a Alert) RoutedTo(cluster string, o Owner) Alert {
	if a.Channel, a.Team = o.Channel, o.Team; a.Watcher {
		a.Fingerprint = WatcherFingerprint(cluster, a.Channel, a.Subject)
	}
	return a
}

// Reassigned says that the configuration routes the alerts anew. Owners has an entry for each of [State.Alerts].
type Reassigned struct{ Owners []Owner }

// apply hands the incident over. Where only some groups of a shared card have a new owner, those get a card of their own.
func (e Reassigned) apply(m *move) {
	s, was := &m.state, m.state.Owner()
	home := e.chooseHome(s)
	if s.isOver() && areKnownToDiffer(was.Channel, home.Channel) {
		m.closeIncident() // a relapse begins in the new channel
		return
	}

	var leaving []Subject
	for i, a := range s.Alerts {
		to, stays := e.Owners[i], e.Owners[i] == home || (s.Gathers() && e.Owners[i].Channel == home.Channel)
		if !stays && !a.Subject.Wide() && !e.hasAlertOwnedBy(s, a.Subject, home) {
			leaving = appendNew(leaving, a.Subject)
		} else if !stays {
			to = home
		}

		s.Alerts[i] = a.RoutedTo(cmp.Or(a.Cluster, s.Cluster), to)
	}

	m.handOverSubjects(leaving)
	if s.Gathers() || home == was || (was.Channel == "" && home.Team == "") {
		return
	}

	if m.requestEdit(); !s.isOver() && !s.Hidden {
		s.Called = time.Time{}
		s.Calls = 0
		m.reply(Say{Line: LineReassigned, Owner: home})
	}
}

// chooseHome keeps the card where it is while one of its subjects stays.
func (e Reassigned) chooseHome(s *State) Owner {
	if s.Gathers() {
		return Owner{Channel: s.Subjects[0].Name}
	}

	home := e.Owners[0]
	for i, a := range s.Alerts {
		switch isMain := a.Subject == s.Lead || (!a.Joined && !a.Subject.Wide() && !s.HasReleased(a.Subject)); {
		case isMain && e.Owners[i] == s.Owner():
			return s.Owner()
		case a.Subject == s.Lead:
			home = e.Owners[i]
		}
	}

	return home
}

// hasAlertOwnedBy reports whether any alert on a subject has this owner.
func (e Reassigned) hasAlertOwnedBy(s *State, sub Subject, o Owner) bool {
	for i, a := range s.Alerts {
		if a.Subject == sub && e.Owners[i] == o {
			return true
		}
	}
	return false
}

// handOverSubjects takes subjects off the card. Those that are still in trouble get one of their own.
func (m *move) handOverSubjects(leaving []Subject) {
	if len(leaving) == 0 {
		return
	}

	s := &m.state
	m.splitSubjects(slices.DeleteFunc(slices.Clone(leaving), func(sub Subject) bool {
		return s.isOver() || s.Kind == KindEarlier || s.HasReleased(sub) || (s.Gathers() && !s.hasFiring(func(a Alert) bool { return a.Subject == sub }))
	}), nil)
	m.removeSubjects(leaving...)
	m.checkNow = !s.isOver() // the card may show the diagnosis of one that has left
}

// OthersTold lists the channels that have been told that the incident holds up their groups, and not yet of its end.
type OthersTold struct{ Channels []string }

func (e OthersTold) apply(m *move) { m.state.ToldChannels = e.Channels }

// ClusterRemoved says that the configuration no longer has a cluster, so that nothing can measure its trouble's end.
type ClusterRemoved struct{ Cluster string }

func (e ClusterRemoved) apply(m *move) {
	if m.state.Gathers() {
		m.dropGathered(func(cluster string, _ Subject) bool { return cluster == e.Cluster })
		return
	}

	if !m.state.isOver() && !m.state.Hidden {
		m.reply(Say{Line: LineClusterRemoved})
	}

	m.closeIncident()
}
