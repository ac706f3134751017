package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// Two groups may get into trouble in the same minute by chance. They share a card only if they also have something in
// common, such as a topic or a host. Otherwise each keeps its own card, cause and mention, and the cards name each
// other.

const (
	// minCrowd is how many groups must stop at the same time and in the same way to share a card although they have no
	// topic, host or client id in common.
	minCrowd = 3
	// sameMinute is how far apart two troubles may begin for their cards to name each other.
	sameMinute = time.Minute
	// maxAlongside bounds [State.Alongside].
	maxAlongside = 8
)

// Beginning records when a consumer group stopped or slowed down for a reason that may lie outside the group, such as a
// database that is down. Cards whose groups have Beginnings within the same minute name each other.
type Beginning struct {
	Group   string    `json:"group"`
	At      time.Time `json:"at"`
	Stopped bool      `json:"stopped,omitempty"`
}

// findBeginning returns when the card's group stopped or slowed down, for comparing with the groups of other cards. It
// returns false if the group isn't unwell now, or if its cause can't hit other groups too, as with one stuck partition.
// It also returns false if an outage of brokers already explains the trouble.
func (s *State) findBeginning() (Beginning, bool) {
	if !s.Lead.isGroup() || !s.IsAiling() || s.Hidden {
		return Beginning{}, false
	}

	lead := s.LeadStanding()
	if lead.ByBroker || lead.State != diagnose.Unhealthy {
		return Beginning{}, false
	}
	if lead.HasStopped() && lead.lacksOwnCause() {
		return Beginning{Group: s.Lead.Name, At: lead.Course.Began, Stopped: true}, true
	}

	cause := s.cause()
	slowedAt := changelog.ReadTime(cause, "rates_changed_at")
	if causeOf(cause).Shift.ReadsFell && !slowedAt.IsZero() {
		return Beginning{Group: s.Lead.Name, At: slowedAt}, true
	}

	return Beginning{}, false
}

// ListBeginnings returns when the groups of the cluster's other incidents stopped or slowed down, whichever Slack
// channel their cards are in.
func (b *Index) ListBeginnings(of State) (all []Beginning) {
	for _, other := range b.byID {
		beginning, found := other.findBeginning()
		if found && other.ID != of.ID && other.Cluster == of.Cluster {
			all = append(all, beginning)
		}
	}

	slices.SortFunc(all, func(x, y Beginning) int { return cmp.Compare(x.Group, y.Group) })
	return all
}

// noteAlongside records the groups on other cards whose trouble began within a minute of this card's, so that the card
// can name them.
func (m *move) noteAlongside(others []Beginning) {
	state := &m.state
	own, found := state.findBeginning()
	if !found {
		return
	}

	isLeftOut := func(other Beginning) bool {
		return other.At.Sub(own.At).Abs() > sameMinute || state.About(Subject{SubjectGroup, other.Group})
	}

	alongside := slices.DeleteFunc(slices.Clone(state.Alongside), isLeftOut)
	for _, other := range others {
		isListed := slices.ContainsFunc(alongside, func(b Beginning) bool { return b.Group == other.Group })
		if !isLeftOut(other) && len(alongside) < maxAlongside && !isListed {
			alongside = append(alongside, other)
		}
	}

	if len(alongside) != len(state.Alongside) {
		m.requestEdit()
		m.addEffect(ShowDetails{}) // the first reply names them
	}
	state.Alongside = alongside
}

// sharesWith reports whether two consumer groups have a topic, a host or a client id in common, or both got into
// trouble after a similar change, such as a deploy. If two such groups stop together, the bot takes that for one outage
// rather than chance.
func (s Standing) sharesWith(other Standing) bool {
	overlap := func(a, b []string) bool {
		return slices.ContainsFunc(a, func(name string) bool { return slices.Contains(b, name) })
	}

	sharesTrait := overlap(s.Traits.Topics, other.Traits.Topics) ||
		overlap(s.Traits.Hosts, other.Traits.Hosts) ||
		overlap(s.Traits.Clients, other.Traits.Clients)
	sharesChange := s.After != 0 && s.After == other.After

	return sharesTrait || sharesChange
}

// isTiedTo reports whether the group of the measurement x has a topic, a host, a client id or a recent change in common
// with another group that has stopped on this card.
func (s *State) isTiedTo(x Standing) bool {
	return slices.ContainsFunc(s.Standings, func(o Standing) bool {
		return o.Subject != x.Subject && !o.Course.Stopped.IsZero() && o.sharesWith(x)
	})
}

// countStoppedAlike counts the groups in an incident's cluster and Slack channel that stopped at the same time and in
// the same way as the incident's group, which is counted too. So are groups that were reported at that time and have no
// verdict yet.
func (b *Index) countStoppedAlike(of State) int {
	standing := of.LeadStanding()
	alike := map[Subject]bool{of.Lead: true}
	for _, state := range b.byID {
		if !state.isWithinReach(of.Cluster, of.firstAlert()) || state.isOver() {
			continue
		}
		if state.Diagnosis == nil && state.Lead.isGroup() && state.Opened.Sub(of.Opened).Abs() <= togetherWithin {
			alike[state.Lead] = true
		}

		for _, o := range state.Standings {
			if o.Subject.isGroup() && o.stoppedWith(standing) {
				alike[o.Subject] = true
			}
		}
	}

	return len(alike)
}

// HasReleased reports whether the group sub has recovered while the card stays open for other groups. The card then no
// longer counts as that group's present incident.
func (s State) HasReleased(sub Subject) bool {
	if !s.IsAiling() || !s.Lead.isGroup() || sub == s.Lead {
		return false
	}

	standing := s.standingOf("", sub)
	if !standing.Course.Ailed || !standing.HasRecovered() {
		return false
	}

	keepsCardOpen := func(other Standing) bool {
		isWell := other.State == diagnose.Healthy && !other.Course.WellSince.IsZero()
		return !isWell || other.Course.WellSince.Sub(standing.Course.WellSince) > calmAfterEviction
	}
	return slices.ContainsFunc(s.listAiled(), keepsCardOpen)
}

// countRebalances returns how often a consumer group has rebalanced, according to a diagnosis. Several findings about
// the group may each have a count, so the highest one is taken. The result is 0 if none has a count.
func countRebalances(d diagnose.Diagnosis, group string) (n int) {
	for _, f := range d.Findings {
		if count, _ := f.Fact("rebalances"); f.Subject == group {
			n = max(n, int(count.Number))
		}
	}
	return n
}
