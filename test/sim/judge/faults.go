package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	// inTime is when an outage's mention is due, and stopInTime that for a whole group's.
	inTime, stopInTime = 7 * time.Minute, 150 * time.Second
	// noticing is how long after an outage's start a card may still calm down from earlier trouble.
	noticing = 2 * time.Minute
)

// isOn reports whether a card is about the episode's group, or about the brokers where they are its fault.
func (e *episode) isOn(c card) bool {
	return slices.Contains(c.groups, e.group.Name) || (e.has(draw.BrokerOutage) || e.has(draw.BrokerFreeze)) && c.isAboutBrokers()
}

// checkEpisode leaves out what comes too late in the run for the bot to answer.
func (h *hearing) checkEpisode(e *episode) {
	if len(e.outages) == 0 {
		at, isHarmed := e.findSlowerHarm()
		if !isHarmed || at+hindsight > draw.End || h.isIgnored(e.group.Name, e.Span) || h.isPlanned(e.group.Name, e.Span) || h.isDelayed(truth.Span{From: at, To: e.To}) {
			return
		}
		h.addCase(e, SlowerFaults, h.hasCard(e.withHindsight(), e.isOn), at, "no outage")
	}
	for _, o := range e.outages {
		if o.From+inTime <= draw.End {
			h.checkOutage(e, o)
		}
	}
	if result, c, found := h.gradeCause(e); found {
		detail := fmt.Sprintf("playbook %q: %s", c.class, c.Lines[0])
		h.addCase(e, RightCauses, result == right, c.At, detail)
		h.addCase(e, WrongCauses, result != wrong, c.At, detail)
	}
}

func (h *hearing) addCase(e *episode, bar Bar, passed bool, at time.Duration, detail string) {
	h.add(Check{Bar: bar, Failed: !passed, Groups: []string{e.group.Name}, At: at, Detail: e.String() + "; " + detail})
}

func (h *hearing) checkOutage(e *episode, o *outage) {
	delay, isMentioned := h.findMention(e, o)
	detail := fmt.Sprintf("an outage of %s", o.To-o.From)
	if isMentioned {
		detail += fmt.Sprintf(", mentioned after %s", delay.Round(time.Second))
	}
	if c, at, found := h.findCalmCard(e, o); found {
		h.addCase(e, CalmInOutage, false, at, c.Lines[0])
	}
	unmentioned := truth.Span{From: o.From, To: o.From + delay}
	if !isMentioned {
		unmentioned.To = o.From + inTime
	}
	if unmentioned.To > o.From && h.isAnswered(e, unmentioned) {
		return
	}
	if !isMentioned && h.isDelayed(truth.Span{From: o.To - outageWait, To: o.To}) { // it ended before the bot could know
		return
	}
	h.addCase(e, Outages, isMentioned, o.From, detail)
	if commitsEveryMinute(e.group) && !h.isDelayed(unmentioned) {
		h.addCase(e, OutagesInTime, isMentioned && delay <= inTime, o.From, detail)
		if o.isTotal {
			h.addCase(e, StopsInTime, isMentioned && delay <= stopInTime, o.From, detail)
		}
	}
}

// checkBrokerOutage asks for a card even where every partition has found a new leader.
func (h *hearing) checkBrokerOutage(e draw.Event) {
	hasCard := h.hasCard(truth.Span{From: e.At, To: e.End() + hindsight}, card.isAboutBrokers)
	h.add(Check{Bar: SlowerFaults, Failed: !hasCard, At: e.At, Detail: e.String()})
}

func (h *hearing) hasCard(within truth.Span, isOn func(card) bool) bool {
	return slices.ContainsFunc(h.threads, func(t *thread) bool {
		return slices.ContainsFunc(t.cards, func(c card) bool {
			// The green card of a fault that is over when the bot has judged it is a card too.
			return isOn(c) && (within.Has(c.At) && !c.IsEdit || c.colour > green && within.Overlaps(c.span()))
		})
	})
}

// findMention returns how long after an outage's start its first mention came. One from earlier in the episode
// counts, with no delay, unless its card has turned green since.
func (h *hearing) findMention(e *episode, o *outage) (delay time.Duration, found bool) {
	counts := truth.Span{From: e.From, To: max(o.From+inTime, o.To+noticing)}
	for _, t := range h.threads {
		for _, m := range t.mentions {
			isTakenBack := m.At < o.From && slices.ContainsFunc(t.cards, func(c card) bool {
				return c.colour == green && m.At < c.At && c.At <= o.From+outageWait
			})
			if after := max(0, m.At-o.From); counts.Has(m.At) && !isTakenBack && e.isOn(t.findCardOf(m)) && (!found || after < delay) {
				delay, found = after, true
			}
		}
	}
	return delay, found
}

// findCalmCard returns the first moment of a standing outage at which the group's most urgent card has turned green,
// or is calmer than it was earlier in that outage.
func (h *hearing) findCalmCard(e *episode, o *outage) (_ card, at time.Duration, found bool) {
	var cards []card
	for _, t := range h.threads {
		cards = append(cards, slices.DeleteFunc(slices.Clone(t.cards), func(c card) bool { return !e.isOn(c) })...)
	}
	since := o.From + noticing
	for _, at := range o.stalled {
		var now card
		peak := noCard
		isBrokerDown := slices.ContainsFunc(e.faults, func(f draw.Event) bool { return f.Kind.LosesBroker() && at < f.End() })
		for _, c := range cards {
			if c.isAboutBrokers() && !isBrokerDown { // its card is right to end, whatever else is wrong with the group
				continue
			}
			if c.At <= at && c.until > since {
				peak = max(peak, c.colour)
			}
			if c.At <= at && at < c.until && (c.colour > now.colour || c.colour == now.colour && c.At > now.At) {
				now = c
			}
		}
		if h.isClosedByCommand(now) || now.isPlanned || h.isIgnored(e.group.Name, truth.Span{From: at - noticing, To: at}) {
			continue
		}
		if now.colour != noCard && (now.colour < peak || now.colour == green && now.At > since && !now.IsEdit) {
			return now, at, true
		}
	}
	return card{}, 0, false
}
