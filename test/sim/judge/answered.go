package judge

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// mute is the time in which a responder's act keeps the bot from mentioning.
type mute struct {
	truth.Span
	truth.Action
}

const (
	// closedFor is how long a closed card holds for the same outage, and ackOutlasts how long an acknowledgement does on a green card.
	closedFor, ackOutlasts = time.Hour, 10 * time.Minute
	// planStarts is how long a plan takes to hold: a form is filled in, and an alert may be on its way.
	planStarts = 15 * time.Second
)

// listMutes ends each mute when its time is up, or when somebody takes it back.
func listMutes(actions []truth.Action, threads []*thread) (mutes []mute) {
	for _, a := range actions {
		switch a.Kind {
		case draw.Acknowledge:
			mutes = append(mutes, mute{truth.Span{From: a.At, To: findEndOfAck(a, threads)}, a})
		case draw.Resolve:
			mutes = append(mutes, mute{truth.Span{From: a.At, To: a.At + closedFor}, a})
		case draw.Silence, draw.Ignore, draw.Announce, draw.Expect:
			mutes = append(mutes, mute{truth.Span{From: a.At, To: a.At + a.Lasts}, a})
		case draw.Unacknowledge, draw.Undo:
			for i, m := range mutes {
				isMeant := m.Thread == a.Thread && m.Kind != draw.Ignore && !m.Kind.IsPlan() || m.Group == a.Group
				if isMeant && m.Has(a.At) && (m.Kind == draw.Acknowledge) == (a.Kind == draw.Unacknowledge) {
					mutes[i].To = a.At
				}
			}
		default:
		}
	}
	return mutes
}

// findEndOfAck returns when the acknowledged card has been green for long enough. The bot counts from the first healthy check.
func findEndOfAck(a truth.Action, threads []*thread) time.Duration {
	for _, t := range threads {
		var greenSince time.Duration
		for _, c := range t.cards {
			if c.Thread != a.Thread || c.At < a.At || c.colour != green {
				greenSince = 0
			} else if greenSince = cmp.Or(greenSince, c.At); c.until-greenSince >= ackOutlasts {
				return greenSince + ackOutlasts
			}
		}
	}
	return draw.End
}

// isPlanned reports whether planned work covers a group at some time in a span.
func (h *hearing) isPlanned(group string, s truth.Span) bool {
	return slices.ContainsFunc(h.mutes, func(m mute) bool { return m.Kind.IsPlan() && m.Group == group && m.Overlaps(s) })
}

// isIgnored reports whether a group is ignored at some time in a span.
func (h *hearing) isIgnored(group string, s truth.Span) bool {
	return slices.ContainsFunc(h.mutes, func(m mute) bool { return m.Kind == draw.Ignore && m.Group == group && m.Overlaps(s) })
}

// isClosedByCommand reports whether a card is grey because a responder has said so.
func (h *hearing) isClosedByCommand(c card) bool {
	return c.isClosed && slices.ContainsFunc(h.mutes, func(m mute) bool {
		return (m.Kind == draw.Resolve || m.Kind == draw.Ignore) && m.Thread == c.Thread && m.From <= c.At
	})
}

// isAnswered reports whether an episode's outage needs no mention in a span: its group is ignored or planned, or somebody has
// acknowledged, silenced or closed its card while that was red. An answer to a calmer card was to other trouble.
func (h *hearing) isAnswered(e *episode, s truth.Span) bool {
	return h.isIgnored(e.group.Name, s) || h.isPlanned(e.group.Name, s) || slices.ContainsFunc(h.mutes, func(m mute) bool {
		c := h.findCardAt(m.Thread, m.From)
		// A relapse opens a closed card.
		return m.Overlaps(s) && c.colour == red && e.isOn(c) && m.Kind != draw.Ignore && (m.Kind != draw.Resolve || e.Has(m.From))
	})
}

// findCardAt returns the version that a thread's card had at a moment, or one without a colour.
func (h *hearing) findCardAt(thread string, at time.Duration) card {
	for _, t := range h.threads {
		if t.cards[0].Thread != thread {
			continue
		}
		for _, c := range slices.Backward(t.cards) {
			if c.At < at {
				return c
			}
		}
	}
	return card{}
}
