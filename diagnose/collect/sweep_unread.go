package collect

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

// unread lists the groups without members that are behind, by name.
func (s *sweep) unread() []*sweptGroup {
	var out []*sweptGroup
	for _, g := range s.groups {
		if g.unread() {
			out = append(out, g)
		}
	}
	slices.SortFunc(out, func(a, b *sweptGroup) int { return cmp.Compare(a.id, b.id) })
	return out
}

func (g *sweptGroup) unread() bool {
	isEmpty := groupstate.Of(g.snapshot) == groupstate.Empty && len(g.snapshot.Members) == 0
	return g.reading.OK() && isEmpty && g.lagReading.Usable() && g.lag.Total > 0
}

// assigns tells a group that never had a member: a commit alone makes a group
// without a protocol type.
func (g *sweptGroup) assigns() bool { return g.protocol != protocolConsumer && g.protocolType == "" }
