package lost

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// group is what the sources read. Its indexes keep the work linear in the number of members.
type group struct {
	*diagnose.Group
	facts    *facts.Facts
	timeline *timeline.Timeline
	listings []timeline.Listing
	commits  timeline.Commits
	reader   clients.ReaderProfile

	// arrivals has the listings in which a member of a client and host came, oldest first.
	arrivals map[clientKey][]int
	// newHosts are the listings that have an address which no earlier one has.
	newHosts []int
}

func newGroup(f *facts.Facts, evidence *diagnose.Group) group {
	past := timeline.Of(f, evidence)
	g := group{
		Group: evidence, facts: f, timeline: past, listings: past.Membership.Listings, commits: past.Commits(),
		reader: clients.ProfileReader(evidence), arrivals: map[clientKey][]int{},
	}

	knownHosts := map[string]bool{}
	for i, listing := range g.listings {
		came := listing.Members
		if i > 0 {
			came = timeline.Step{Before: g.listings[i-1], After: listing}.ListJoined()
		}

		for _, member := range came {
			key := keyOf(member)
			g.arrivals[key] = append(g.arrivals[key], i)

			if !knownHosts[key.address] {
				knownHosts[key.address] = true
				g.newHosts = append(g.newHosts, i)
			}
		}
	}

	return g
}

// isKIP848 reports whether the group uses a protocol without JoinGroup and SyncGroup.
func (g group) isKIP848() bool { return g.Protocol != "" && g.Protocol != "classic" }
