package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
)

// Groups whose troubles begin together share a card only where more than the time ties them. Otherwise each keeps its
// own card, cause and mention, and names the others.

const (
	// minCrowd is how many groups must stop alike for that alone to show one origin.
	minCrowd = 3
	// sameMinute is how far apart troubles may begin and name each other.
	sameMinute = time.Minute
	// maxAlongside bounds those that an incident keeps.
	maxAlongside = 8
)

// Beginning is when a group stopped, or slowed down, in a way that something outside it could explain.
type Beginning struct {
	Group   string    `json:"group"`
	At      time.Time `json:"at"`
	Stopped bool      `json:"stopped,omitempty"`
}

// findBeginning returns that of the card's group, while its trouble lasts.
func (s *State) findBeginning() (Beginning, bool) {
	x := s.LeadStanding()
	f := s.cause()
	switch slowed := journal.ReadTime(f, "rates_changed_at"); {
	case !s.Lead.isGroup(), !s.IsAiling(), s.Hidden, x.ByBroker, x.State != diagnose.Unwell:
	case x.HasStopped() && x.lacksOwnCause():
		return Beginning{s.Lead.Name, x.Course.Began, true}, true
	case causeOf(f).Shift.ReadsFell && !slowed.IsZero():
		return Beginning{s.Lead.Name, slowed, false}, true
	}

	return Beginning{}, false
}

// ListBeginnings returns those of the other incidents of a cluster, in whichever channel.
func (b *Index) ListBeginnings(of State) (all []Beginning) {
	for _, s := range b.byID {
		if x, found := s.findBeginning(); found && s.ID != of.ID && s.Cluster == of.Cluster {
			all = append(all, x)
		}
	}
	slices.SortFunc(all, func(x, y Beginning) int { return cmp.Compare(x.Group, y.Group) })
	return all
}

// noteAlongside keeps the troubles of other cards that began in the same minute as this one's.
func (m *move) noteAlongside(others []Beginning) {
	s := &m.state
	own, found := s.findBeginning()
	isApart := func(x Beginning) bool {
		return x.At.Sub(own.At).Abs() > sameMinute || s.About(Subject{SubjectGroup, x.Group})
	}

	if !found {
		return
	}

	all := slices.DeleteFunc(slices.Clone(s.Alongside), isApart)
	for _, x := range others {
		if !isApart(x) && len(all) < maxAlongside && !slices.ContainsFunc(all, func(k Beginning) bool { return k.Group == x.Group }) {
			all = append(all, x)
		}
	}

	m.requestEditIf(len(all) != len(s.Alongside))
	s.Alongside = all
}

// sharesWith reports whether two groups have a topic, a host or a client id in common, or came after a like change.
func (s Standing) sharesWith(o Standing) bool {
	overlap := func(a, b []string) bool {
		return slices.ContainsFunc(a, func(name string) bool { return slices.Contains(b, name) })
	}
	a := s.Traits
	b := o.Traits
	return overlap(a.Topics, b.Topics) || overlap(a.Hosts, b.Hosts) || overlap(a.Clients, b.Clients) || (s.After != 0 && s.After == o.After)
}

// isTiedTo reports whether a group shares something with another that has stopped on the card.
func (s *State) isTiedTo(x Standing) bool {
	return slices.ContainsFunc(s.Standings, func(o Standing) bool {
		return o.Subject != x.Subject && !o.Course.Stopped.IsZero() && o.sharesWith(x)
	})
}

// countStoppedAlike counts the groups of an incident's channel that have stopped like its own, that one included. Those
// that were reported with it and wait for their first verdict count too.
func (b *Index) countStoppedAlike(of State) int {
	x := of.LeadStanding()
	alike := map[Subject]bool{of.Lead: true}
	for _, s := range b.byID {
		if !s.isWithinReach(of.Cluster, of.firstAlert()) || s.isOver() {
			continue
		}
		if s.Diagnosis == nil && s.Lead.isGroup() && s.Opened.Sub(of.Opened).Abs() <= togetherWithin {
			alike[s.Lead] = true
		}

		for _, o := range s.Standings {
			if o.Subject.isGroup() && o.stoppedWith(x) {
				alike[o.Subject] = true
			}
		}
	}

	return len(alike)
}

// HasReleased reports whether a group has recovered on a card that stays open for other groups.
func (s State) HasReleased(sub Subject) bool {
	x := s.standingOf("", sub)
	return s.IsAiling() && s.Lead.isGroup() && sub != s.Lead && x.Course.Ailed && x.HasRecovered() &&
		slices.ContainsFunc(s.listAiled(), func(o Standing) bool {
			return o.State != diagnose.Well || o.Course.WellSince.IsZero() || o.Course.WellSince.Sub(x.Course.WellSince) > calmAfterEviction
		})
}

// countRebalances returns how often a group has rebalanced, by the finding that says most of it.
func countRebalances(d diagnose.Diagnosis, group string) (n int) {
	for _, f := range d.Findings {
		if count, _ := f.Fact("rebalances"); f.Subject == group {
			n = max(n, int(count.Number))
		}
	}
	return n
}
