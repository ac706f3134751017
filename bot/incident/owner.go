package incident

import (
	"cmp"
	"slices"
	"time"
)

// Owner is the Slack channel and the team that an alert is routed to. Team is empty if no team owns the alert's
// subject.
type Owner struct {
	Channel string `json:"channel"`
	Team    string `json:"team,omitempty"`
}

// Owner returns the Slack channel and the team that the alert is routed to.
func (a Alert) Owner() Owner { return Owner{a.Channel, a.Team} }

// Owner returns the Slack channel and the team that the incident belongs to, which are those of its first alert.
func (s State) Owner() Owner { return s.firstAlert().Owner() }

// RoutedTo returns a copy of the alert that is routed to another Slack channel and team. An alert from the bot's
// watcher gets a new fingerprint, because its fingerprint contains the channel.
func (a Alert) RoutedTo(cluster string, o Owner) Alert {
	a.Channel = o.Channel
	a.Team = o.Team

	if a.Watcher {
		a.Fingerprint = WatcherFingerprint(cluster, a.Channel, a.Subject)
	}
	if a.Watcher && a.Trouble.Kind != "" { // a subject may have several troubles
		a.Fingerprint += " " + string(a.Trouble.Kind)
	}

	return a
}

// Reassigned says that the configuration now routes the alerts differently. Owners has an entry for each of
// [State.Alerts].
type Reassigned struct{ Owners []Owner }

// apply hands the incident over to its new owner after a change of the configuration. If only some groups of a shared
// card have a new owner, those groups get a card of their own.
func (e Reassigned) apply(m *move) {
	state := &m.state
	previous := state.Owner()
	home := e.chooseHome(state)

	if state.isOver() && areKnownToDiffer(previous.Channel, home.Channel) {
		m.closeIncident() // a relapse begins in the new channel
		return
	}

	var leaving []Subject
	for i, alert := range state.Alerts {
		owner := e.Owners[i]

		switch {
		case owner == home, state.Gathers() && owner.Channel == home.Channel: // the alert stays
		case !alert.Subject.Wide() && !e.hasAlertOwnedBy(state, alert.Subject, home):
			leaving = appendNew(leaving, alert.Subject)
		default: // its subject stays, so the alert does too
			owner = home
		}

		state.Alerts[i] = alert.RoutedTo(cmp.Or(alert.Cluster, state.Cluster), owner)
	}

	m.handOverSubjects(leaving)

	onlyLearnsChannel := previous.Channel == "" && home.Team == "" // earlier releases stored none
	if state.Gathers() || home == previous || onlyLearnsChannel {
		return
	}

	m.requestEdit()
	if !state.isOver() && !state.Hidden {
		state.Called = time.Time{}
		state.Unanswered = Call{} // that mention went to the previous owner
		state.Calls = 0
		m.reply(Say{Line: LineReassigned, Owner: home})
	}
}

// chooseHome returns the Slack channel and team that own the card after the routing has changed. The present owner
// keeps the card if its main group, or another of its groups or topics that hasn't recovered, is still routed to that
// owner. Otherwise the card goes to the new owner of its main group, or else of its first alert.
func (e Reassigned) chooseHome(state *State) Owner {
	if state.Gathers() {
		return Owner{Channel: state.Subjects[0].Name}
	}

	home := e.Owners[0]
	for i, alert := range state.Alerts {
		isLead := alert.Subject == state.Lead
		isOwnSubject := !alert.Joined && !alert.Subject.Wide()
		isMain := isLead || (isOwnSubject && !state.HasReleased(alert.Subject))

		if isMain && e.Owners[i] == state.Owner() {
			return state.Owner()
		}
		if isLead {
			home = e.Owners[i]
		}
	}

	return home
}

// hasAlertOwnedBy reports whether, after the configuration has changed which team gets which alerts, at least one of
// the incident's alerts about sub (such as a consumer group) goes to the owner o. If none goes to the card's owner, sub
// leaves the card.
func (e Reassigned) hasAlertOwnedBy(s *State, sub Subject, o Owner) bool {
	for i, a := range s.Alerts {
		if a.Subject == sub && e.Owners[i] == o {
			return true
		}
	}
	return false
}

// handOverSubjects takes groups or other subjects off the card, because their alerts are now routed to another team or
// Slack channel. Those that are still in trouble get a card of their own. Unless the incident is over, a new check
// follows at once, since the card may show the diagnosis of a subject that has left.
func (m *move) handOverSubjects(leaving []Subject) {
	if len(leaving) == 0 {
		return
	}

	state := &m.state
	needsNoCard := func(subject Subject) bool {
		if state.isOver() || state.Kind == KindEarlier || state.HasReleased(subject) {
			return true
		}
		return state.Gathers() && !state.hasFiring(func(a Alert) bool { return a.Subject == subject })
	}

	inTrouble := slices.DeleteFunc(slices.Clone(leaving), needsNoCard)
	m.splitSubjects(inTrouble, nil)
	m.removeSubjects(leaving...)

	m.checkNow = !state.isOver() // the card may show the diagnosis of a subject that has left
}

// OthersTold is the event that the bot has told other Slack channels that this incident holds up their groups. Channels
// are those that still have to be told when it is over.
type OthersTold struct{ Channels []string }

func (e OthersTold) apply(m *move) { m.state.ToldChannels = e.Channels }

// ClusterRemoved says that a cluster was removed from the configuration. Its incidents are closed, because no check
// could ever measure their recovery.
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
