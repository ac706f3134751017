package mixed

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// namesGroup doesn't take a topic's name for that of its group, nor a remark for a place on the card.
func namesGroup(v stage.Version, g Group) bool {
	return slices.ContainsFunc(v.Lines, func(line string) bool {
		return !strings.HasPrefix(line, stage.SmallPrint) && !strings.HasPrefix(line, "Also: ") && strings.Contains(strings.ReplaceAll(line, g.topic(), ""), g.Name)
	})
}

// namesFault is false for a card that names a sick group while it was still healthy.
func namesFault(v stage.Version, g Group) bool {
	return g.Sick && v.At >= g.FaultAt && namesGroup(v, g)
}

// findWorstCard gives the most urgent card that names a group at a moment, and the newest of equals.
func findWorstCard(threads []*stage.Thread, g Group, at stage.Seconds) (worst stage.Version, found bool) {
	for _, t := range threads {
		if v, posted := t.CardAt(at); posted && !v.Deleted && namesGroup(v, g) && (!found || v.Urgency() >= worst.Urgency()) {
			worst, found = v, true
		}
	}
	return worst, found
}

func isAbout(t *stage.Thread, g Group) bool {
	return slices.ContainsFunc(t.Cards, func(v stage.Version) bool { return namesFault(v, g) })
}

func isAboutAny(t *stage.Thread, groups []Group) bool {
	return slices.ContainsFunc(groups, func(g Group) bool { return isAbout(t, g) })
}
