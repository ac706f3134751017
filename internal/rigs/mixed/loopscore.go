package mixed

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

const (
	// triggerBar is how long after the first eviction a card has to name its trigger.
	triggerBar stage.Seconds = 120
	// fixBar is the time that a plan leaves for "Fixed": the old consumers' last batch, a loop's period and a check.
	fixBar stage.Seconds = 630
)

// triggerWords are what a headline says of each trigger.
var triggerWords = map[stage.Trigger]*regexp.Regexp{
	stage.PollInterval:   regexp.MustCompile(`max\.poll\.interval\.ms`),
	stage.SessionTimeout: regexp.MustCompile(`session timeout|froze|network (probably )?failed|garbage collection`),
	stage.JoinSync:       regexp.MustCompile(`SyncGroup|no assignment`),
}

func leadsWith(v stage.Version, t stage.Trigger) bool { return triggerWords[t].MatchString(v.Lines[0]) }

func isConfirmed(v stage.Version) bool {
	return slices.ContainsFunc(v.Lines, func(line string) bool {
		return strings.HasPrefix(line, stage.SmallPrint) && strings.Contains(strings.ToLower(line), "confirmed")
	})
}

// listEvictions gives the members that the broker logged as lost while the fault lasted.
func (r ChannelRun) listEvictions(g Group) []stage.Seconds {
	return slices.DeleteFunc(slices.Clone(r.Losses[g.Name]), func(at stage.Seconds) bool { return at < g.ScoredFrom-5 || at >= g.mendedAt() })
}

func (c reading) cardsNaming(g Group, at stage.Seconds) (cards []stage.Version) {
	for _, t := range c.threads {
		if v, posted := t.CardAt(at); posted && namesFault(v, g) && !v.Deleted {
			cards = append(cards, v)
		}
	}
	return cards
}

func (c reading) scoreLoops() []*stage.Bar {
	leads := &stage.Bar{Demand: fmt.Sprintf("the true trigger leads within %d s of the first eviction, and stays: 90 %%", triggerBar), Tolerated: 10}
	green, wrong := &stage.Bar{Demand: "seconds of a loop with only green cards: 0"}, &stage.Bar{Demand: "no other cause is confirmed during a loop"}
	fixed := &stage.Bar{Demand: `after the change the thread says "Fixed"`}
	for _, g := range c.faults {
		evictions := c.listEvictions(g)
		if g.Trigger == "" || len(evictions) == 0 {
			continue
		}
		since, greenFor, confirmed := evictions[0], 0, ""
		for at := evictions[0]; at < c.endOfFault(g); at++ {
			cards := c.cardsNaming(g, at)
			if !slices.ContainsFunc(cards, func(v stage.Version) bool { return leadsWith(v, g.Trigger) }) {
				since = at + 1
			}
			if len(cards) > 0 && !slices.ContainsFunc(cards, stage.Version.ShowsTrouble) {
				greenFor++
			}
			// A card from before the eviction has until the bar to catch up.
			if i := slices.IndexFunc(cards, func(v stage.Version) bool {
				return isConfirmed(v) && !leadsWith(v, g.Trigger) && (v.At > evictions[0]+editLag || at > evictions[0]+triggerBar)
			}); i >= 0 {
				confirmed = cards[i].Lines[0]
			}
		}
		leads.Limit(int(since-evictions[0]), int(triggerBar), g.label())
		green.Limit(greenFor, 0, g.label())
		wrong.Judge(confirmed == "", g.label()+": "+confirmed)
		if c.Until >= g.mendedAt()+fixBar {
			fixed.Judge(slices.ContainsFunc(c.cardsNaming(g, c.Until), func(v stage.Version) bool { return strings.Contains(v.Lines[0], "Fixed") }), g.label())
		}
	}
	return []*stage.Bar{leads, green, wrong, fixed}
}
