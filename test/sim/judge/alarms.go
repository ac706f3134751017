package judge

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// inFlight is the age up to which an unprocessed record is being worked on, and doesn't wait.
const inFlight = 10 * time.Second

// checkAlarms finds what a thread said without a fault.
func (h *hearing) checkAlarms(t *thread) {
	// A card for an alert is posted before its diagnosis, so the first one that has a subject says what it is about.
	if first := t.cards[max(0, slices.IndexFunc(t.cards, func(c card) bool { return len(c.groups) > 0 || c.class != "" }))]; !h.hasFault(first, t.cards[0].At) {
		h.addAlarm(FalseThreads, first, t.cards[0].At)
	}
	for _, m := range t.mentions {
		if c := t.findCardOf(m); !h.hasFault(c, m.At) {
			h.addAlarm(FalseMentions, c, m.At)
		}
	}
	for i, c := range t.cards {
		// A relapse takes the old thread in place of a new one.
		if i > 0 && t.cards[i-1].colour == green && c.colour >= orange && !h.hasFault(c, c.At) {
			h.addAlarm(FalseThreads, c, c.At)
		}
		turnsRed := c.colour == red && (i == 0 || t.cards[i-1].colour != red)
		if turnsRed && !h.hasFault(c, c.At) && !h.hasWaitingRecord(c) {
			h.addAlarm(RedWithoutHarm, c, c.At)
		}
	}
}

func (h *hearing) hasFault(c card, at time.Duration) bool {
	for _, name := range c.groups {
		if slices.ContainsFunc(h.episodes[name], func(e *episode) bool { return e.withHindsight().Has(at) }) {
			return true
		}
	}
	if h.comesOfBotFailure(c, at) || h.isOfAlertedJob(c, at) {
		return true
	}

	return c.isAboutBrokers() && slices.ContainsFunc(h.BrokerEvents, func(e draw.Event) bool {
		return e.Kind.IsFault() && truth.Span{From: e.At, To: e.End() + hindsight}.Has(at)
	})
}

func (h *hearing) hasWaitingRecord(c card) bool {
	return slices.ContainsFunc(h.Groups, func(g truth.Group) bool {
		return (len(c.groups) == 0 && !g.IsJob || slices.Contains(c.groups, g.Name)) && g.MeasureWait(c.At) > inFlight
	})
}

func (h *hearing) addAlarm(bar Bar, c card, at time.Duration) {
	check := Check{Bar: bar, Failed: true, Groups: c.groups, At: at, Detail: c.Lines[0]}
	for _, name := range c.groups {
		for _, a := range h.lookAlikes[name] {
			if a.Has(at) && c.namesLookAlike(a.pair) {
				check.Pair = a.pair
			}
		}
	}
	h.add(check)
}
