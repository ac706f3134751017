package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A case stays in the thread where it began. If another thread turns out to belong with it, the two are linked.

// Link names a case of another thread.
type Link struct {
	ID      string   `json:"id"`
	Subject Subject  `json:"subject"`
	Kind    LinkKind `json:"kind"`
}

// LinkKind says what two cases have in common.
type LinkKind string

// The kinds of links. Groups that merely stopped or slowed down at the same time may have done so by chance.
const (
	LinkCause   LinkKind = "cause"
	LinkStopped LinkKind = "stopped"
	LinkSlowed  LinkKind = "slowed"
)

// maxLinks bounds [State.Links].
const maxLinks = 20

// Linked gives an incident links that it lacks.
type Linked []Link

func (e Linked) apply(m *move) {
	m.state.Links = slices.Concat(m.state.Links, e)
	if slices.ContainsFunc(e, func(link Link) bool { return link.Kind != LinkCause }) {
		m.addEffect(ShowDetails{})
	}
}

// ListNewLinks returns the links to other threads that an incident in trouble lacks.
func (x *Index) ListNewLinks(state State) (links Linked) {
	lead := state.Lead()
	if !lead.IsInTrouble() || state.IsList() {
		return nil
	}

	for _, thread := range x.byID {
		if thread.ID == state.ID || thread.Cluster != state.Cluster || thread.HasEnded() {
			continue
		}

		other := thread.Lead()
		link := Link{ID: thread.ID, Subject: other.Subject, Kind: lead.relateTo(other)}
		isAllowed := link.Kind == LinkCause || (link.Kind != "" && thread.Owner == state.Owner)
		isKnown := slices.Contains(state.Links, link) || (link.Kind == LinkCause && thread.linksTo(state.ID))

		if isAllowed && !isKnown {
			links = append(links, link)
		}
	}

	slices.SortFunc(links, func(a, b Link) int { return compareByAge(x.byID[a.ID], x.byID[b.ID]) })
	return links[:min(len(links), maxLinks-len(state.Links))]
}

func (s State) linksTo(id string) bool {
	return slices.ContainsFunc(s.Links, func(link Link) bool { return link.ID == id && link.Kind == LinkCause })
}

// relateTo returns what a case has in common with another, and "" if nothing.
func (c *Case) relateTo(other *Case) LinkKind {
	cause := c.Cause()
	isHeldUpByOther := c.Blind == BlindBrokers && other.Subject.IsOfBrokers() && isOutageOfBrokers(other.Cause())
	beganTogether := c.Subject.IsGroup() && other.Subject.IsGroup() && c.Episode.Began.Sub(other.Episode.Began).Abs() <= togetherWithin

	switch {
	case !other.IsInTrouble():
		return ""
	case isHeldUpByOther, c.Subject.IsOfBrokers() && other.Subject.IsOfBrokers() && c.Fault == other.Fault:
		return LinkCause
	case !beganTogether:
		return ""
	case cause.Class.Decides() && cause.Class == other.Cause().Class && other.stoppedWith(c) && other.isTiedTo(c):
		return LinkCause
	case !c.Episode.Stopped.IsZero() && !other.Episode.Stopped.IsZero():
		return LinkStopped
	case cause.Class.Is(diagnose.Lags) && other.Cause().Class.Is(diagnose.Lags):
		return LinkSlowed
	}
	return ""
}
