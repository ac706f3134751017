package judge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// A card's headline and colour may change when the truth has, or what is known of it.

const (
	// shortestColour is the least that a colour must last, unless something happened meanwhile.
	shortestColour = 45 * time.Second
	// learning is how long the bot may take to learn of something that has happened.
	learning = 3 * time.Minute
)

// figure finds what may change in a headline that still says the same.
var figure = newPattern(`[a-z]+\d+\.v\d+-\d+(?:(?:, | and )(?:[a-z]+\d+\.v\d+-\d+|\d+ more))*| [\d,]+-fold|\d[\d,.:]*(?: (?:seconds?|minutes?|hours?))?|\bprobably `)

// singular takes out the words that only follow a count.
var singular = strings.NewReplacer("a consumer", "consumer", "consumers", "consumer", "partitions", "partition", " have ", " has ")

// gist is a headline without its figures and its urgency.
func (c card) gist() string {
	headline, _, _ := strings.Cut(c.Lines[0], " — ")
	_, headline, _ = strings.Cut(headline, " ")
	return strings.Join(strings.Fields(singular.Replace(figure.ReplaceAllString(headline, ""))), " ")
}

// checkCalm adds a case for each change of a card's headline or colour.
func (h *hearing) checkCalm(t *thread) {
	shown := []card{t.cards[0]}
	coloured := t.cards[0].At
	for _, c := range t.cards[1:] {
		was := shown[len(shown)-1]
		if c.colour == was.colour && c.gist() == was.gist() {
			continue
		}
		fault := ""
		switch {
		case c.colour != was.colour && c.At-coloured < shortestColour && len(shown) > 1 && !h.hasHappened(c, truth.Span{From: coloured - inFlight, To: c.At}):
			fault = fmt.Sprintf("a colour lasted %s", (c.At - coloured).Round(time.Second))
		case !h.hasReason(shown, c):
			fault = "nothing has changed"
		}
		h.add(Check{Bar: NeedlessChanges, Failed: fault != "", Groups: c.groups, At: c.At, Detail: fault + ": " + was.Lines[0] + " → " + c.Lines[0]})
		if shown = append(shown, c); c.colour != was.colour {
			coloured = c.At
		}
	}
}

// hasReason reports whether a card follows the truth or knows more. One that returns to an earlier headline needs
// something to have happened since it left that.
func (h *hearing) hasReason(shown []card, c card) bool {
	was := shown[len(shown)-1]
	since := max(was.At-learning, min(was.At, c.At-2*learning)) // an eviction takes longer to come
	isReturn := slices.ContainsFunc(shown, func(x card) bool { return x.colour == c.colour && x.gist() == c.gist() })
	if isReturn {
		since = was.At - stale
	}
	switch {
	case h.hasHappened(c, truth.Span{From: since, To: c.At}), h.hasTurned(c, since):
		return true
	case c.class == was.class && c.colour == was.colour && h.isInGap(c.At) != h.isInGap(was.At): // only its tense
		return true
	case c.colour == green && (was.colour != green || strings.HasPrefix(c.gist(), "Fixed")): // it has stayed well, which takes time to know
		return true
	case isReturn:
		return false
	case c.colour == yellow && was.colour > yellow:
		return true
	}
	knowsMore := (was.class == "" || was.isUnsure) && c.class != "" && (c.class != was.class || !c.isUnsure)
	hasLasted := c.colour > was.colour && h.hasWaitingRecord(c)
	return knowsMore || hasLasted || h.isRighter(c, was)
}

// hasHappened reports whether a fault began or ended, members came or went, or a responder did something.
func (h *hearing) hasHappened(c card, s truth.Span) bool {
	touches := func(e draw.Event) bool { return s.Has(e.At) || s.Has(e.End()) }
	if slices.ContainsFunc(h.BrokerEvents, func(e draw.Event) bool { return (e.Kind.IsFault() || c.isAboutBrokers()) && touches(e) }) {
		return true
	}
	if slices.ContainsFunc(h.Actions, func(a truth.Action) bool { return a.Thread == c.Thread && s.Has(a.At) && changesCard(a.Kind) }) {
		return true
	}
	beginsOrEndsPlan := func(m mute) bool {
		return m.Kind.IsPlan() && slices.Contains(c.groups, m.Group) && (s.Has(m.From) || s.Has(m.To))
	}
	if slices.ContainsFunc(h.mutes, beginsOrEndsPlan) {
		return true
	}
	return slices.ContainsFunc(c.groups, func(name string) bool {
		g := h.groups[name]
		first, _ := g.MemberCounts.At(s.From)
		isEmptiedOrFilled := holdsOnce(s, func(at time.Duration) bool {
			n, _ := g.MemberCounts.At(at)
			return (n == 0) != (first == 0)
		})
		return isEmptiedOrFilled || slices.ContainsFunc(g.Events, func(e draw.Event) bool { return e.Kind.IsFault() && touches(e) }) ||
			slices.ContainsFunc(g.Losses, func(l truth.Loss) bool { return s.Has(l.At) && l.Reason != truth.ClosedSilently }) ||
			slices.ContainsFunc(g.Acts, func(a draw.Act) bool { return a.Kind == draw.MakeChange && s.Has(a.At) })
	})
}

func changesCard(k draw.ActKind) bool {
	return k == draw.Resolve || k == draw.Ignore || k == draw.Undo || k == draw.PressDone || k == draw.PasteLog
}

// pace is how a group reads.
type pace int

const (
	upToDate pace = iota
	catchingUp
	fallingBehind
	partlyStopped
	stoppedAsWhole
)

// findPace goes by the last minute.
func findPace(g *truth.Group, at time.Duration) pace {
	minute := truth.Span{From: at - time.Minute, To: at}
	switch {
	case g.MeasureWait(at) < recoveredWait:
		return upToDate
	case countRead(g.Partitions, minute) == 0:
		return stoppedAsWhole
	case hasStall(g, truth.Span{From: at, To: at}):
		return partlyStopped
	case countUnprocessed(g, at) < countUnprocessed(g, minute.From):
		return catchingUp
	}
	return fallingBehind
}

func countUnprocessed(g *truth.Group, at time.Duration) (n int64) {
	for _, p := range g.Partitions {
		n += p.Written.At(at) - p.Processed.At(at)
	}
	return n
}

// hasTurned reports whether one of a card's groups reads otherwise now than it has for a minute since a moment.
func (h *hearing) hasTurned(c card, since time.Duration) bool {
	const step = 20 * time.Second
	return slices.ContainsFunc(c.groups, func(name string) bool {
		g, steps := h.groups[name], 0
		now := findPace(g, c.At)
		for at := since; at < c.At && steps < 3; at += step {
			if steps++; findPace(g, at) == now {
				steps = 0
			}
		}
		return steps >= 3
	})
}

// isRighter reports whether a card has gone from a symptom or a wrong cause to the right one.
func (h *hearing) isRighter(c, was card) bool {
	return slices.ContainsFunc(c.groups, func(name string) bool {
		return slices.ContainsFunc(h.episodes[name], func(e *episode) bool {
			return e.withHindsight().Has(c.At) && e.gradeClass(c) == right && e.gradeClass(was) != right
		})
	})
}
