package judge

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has what a card must not lack: a second fault, and a step while it is red.

// twoChecks is how long the bot may take to tell of a fault that shows.
const twoChecks = 2*time.Minute + editDelay

const (
	saysStopped = `committed nothing|No commit|stuck|hangs|makes no progress|stopped committing`
	saysEmpty   = `no consumers?\b|no members`
	saysLost    = `lost|losing|evicted|crash|froze|freez|exceed|rebalancing|consumers? fewer|left the group`
	saysBehind  = `behind|[Ll]ag is|catching up`
)

// tellsFault has, for each fault, the words by which a card tells of it or of what it does.
var tellsFault = map[draw.Kind]*regexp.Regexp{
	draw.AllDead:          anyOf(saysEmpty, saysLost),
	draw.OneDead:          anyOf(saysLost),
	draw.OneHung:          anyOf(saysStopped, saysLost),
	draw.LongRecord:       anyOf(saysStopped, saysLost),
	draw.DependencyDown:   anyOf(saysStopped, saysLost),
	draw.PartitionBlocked: anyOf(saysStopped),
	draw.TooSlow:          anyOf(saysBehind, saysStopped, saysLost),
	draw.LongBatches:      anyOf(saysBehind, saysStopped, saysLost),
	draw.WritesRise:       anyOf(saysBehind),
	draw.CrashLoop:        anyOf(saysLost, saysEmpty, saysStopped),
	draw.Freezes:          anyOf(saysLost),
	draw.MissingSync:      anyOf(saysLost, saysStopped),
}

func anyOf(patterns ...string) *regexp.Regexp { return newPattern(strings.Join(patterns, "|")) }

// checkSecondFaults looks at each fault that begins while its group still has a card for an earlier one.
func (h *hearing) checkSecondFaults(e *episode) {
	if !commitsEveryMinute(e.group) {
		return
	}

	for _, fault := range e.faults[1:] {
		tells, isOfGroup := tellsFault[fault.Kind]
		due := statement{group: e.group}.findShowing(fault).To + twoChecks
		if !isOfGroup || due >= min(fault.End(), draw.End) || h.isDelayed(truth.Span{From: fault.At, To: due}) {
			continue
		}

		cards := h.listOpenCards(e.group.Name, due)
		if len(cards) == 0 || len(h.listOpenCards(e.group.Name, fault.At)) == 0 {
			continue // other rows count a fault without a card
		}

		isTold := slices.ContainsFunc(cards, func(c card) bool { return tells.MatchString(c.readPresent()) })
		h.addCase(e, MissingFaults, isTold, due, cards[0].Lines[0])
	}
}

// listOpenCards returns the cards that are about one group alone at a moment, and aren't green.
func (h *hearing) listOpenCards(group string, at time.Duration) (cards []card) {
	for _, t := range h.threads {
		c := h.findCardAt(t.cards[0].Thread, at)
		if c.colour > green && slices.Equal(c.groups, []string{group}) {
			cards = append(cards, c)
		}
	}
	return cards
}

// readPresent returns what a card says of the present: all but its step, its small print and what came earlier.
func (c card) readPresent() string {
	var sentences []string
	for _, line := range c.Lines {
		if strings.HasPrefix(line, "Next: ") || strings.HasPrefix(line, smallPrint) || strings.HasPrefix(line, "Just before") {
			continue
		}
		sentences = append(sentences, slices.DeleteFunc(sentenceEnd.Split(line, -1), isOfThePast.MatchString)...)
	}
	return strings.Join(sentences, "\n")
}

// checkSteps finds a thread's first red card that doesn't say what to do.
func (h *hearing) checkSteps(t *thread) {
	for _, c := range t.cards {
		if c.colour == red && c.step == "" {
			h.add(Check{Bar: RedWithoutStep, Failed: true, Groups: c.groups, At: c.At, Detail: c.Lines[0]})
			return
		}
	}
}
