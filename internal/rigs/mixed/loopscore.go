package mixed

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const (
	// triggerBar is how long after the first eviction a card has to name its trigger.
	triggerBar Seconds = 120
	// fixBar is the time that a plan leaves for "Fixed": the old consumers' last batch, a loop's period and a check.
	fixBar Seconds = 630
)

// triggerWords are what a headline says of each trigger.
var triggerWords = map[Trigger]*regexp.Regexp{
	pollInterval:   regexp.MustCompile(`max\.poll\.interval\.ms`),
	sessionTimeout: regexp.MustCompile(`session timeout|froze|network (probably )?failed|garbage collection`),
	joinSync:       regexp.MustCompile(`SyncGroup|no assignment`),
}

func (v version) leadsWith(t Trigger) bool { return triggerWords[t].MatchString(v.Lines[0]) }

func (v version) isConfirmed() bool {
	return slices.ContainsFunc(v.Lines, func(line string) bool {
		return strings.HasPrefix(line, smallPrint) && strings.Contains(strings.ToLower(line), "confirmed")
	})
}

// listEvictions gives the members that the broker logged as lost while the fault lasted.
func (r ChannelRun) listEvictions(g Group) []Seconds {
	return slices.DeleteFunc(slices.Clone(r.Losses[g.Name]), func(at Seconds) bool { return at < g.ScoredFrom-5 || at >= g.mendedAt() })
}

func (c reading) cardsNaming(g Group, at Seconds) (cards []version) {
	for _, t := range c.threads {
		if v, posted := t.cardAt(at); posted && v.namesFault(g) && !v.Deleted {
			cards = append(cards, v)
		}
	}
	return cards
}

func (c reading) scoreLoops() []*Bar {
	leads := &Bar{Demand: fmt.Sprintf("the true trigger leads within %d s of the first eviction, and stays: 90 %%", triggerBar), Tolerated: 10}
	green, wrong := &Bar{Demand: "seconds of a loop with only green cards: 0"}, &Bar{Demand: "no other cause is confirmed during a loop"}
	fixed := &Bar{Demand: `after the change the thread says "Fixed"`}
	for _, g := range c.faults {
		evictions := c.listEvictions(g)
		if g.Trigger == "" || len(evictions) == 0 {
			continue
		}
		since, greenFor, confirmed := evictions[0], 0, ""
		for at := evictions[0]; at < c.endOfFault(g); at++ {
			cards := c.cardsNaming(g, at)
			if !slices.ContainsFunc(cards, func(v version) bool { return v.leadsWith(g.Trigger) }) {
				since = at + 1
			}
			if len(cards) > 0 && !slices.ContainsFunc(cards, version.showsTrouble) {
				greenFor++
			}
			// A card from before the eviction has until the bar to catch up.
			if i := slices.IndexFunc(cards, func(v version) bool {
				return v.isConfirmed() && !v.leadsWith(g.Trigger) && (v.At > evictions[0]+editLag || at > evictions[0]+triggerBar)
			}); i >= 0 {
				confirmed = cards[i].Lines[0]
			}
		}
		leads.limit(int(since-evictions[0]), int(triggerBar), g.label())
		green.limit(greenFor, 0, g.label())
		wrong.judge(confirmed == "", g.label()+": "+confirmed)
		if c.Until >= g.mendedAt()+fixBar {
			fixed.judge(slices.ContainsFunc(c.cardsNaming(g, c.Until), func(v version) bool { return strings.Contains(v.Lines[0], "Fixed") }), g.label())
		}
	}
	return []*Bar{leads, green, wrong, fixed}
}
