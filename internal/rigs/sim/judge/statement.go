package judge

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

// This file holds each version of a message against the truth. The claims are in the files beside it.

const (
	// stale is how old a figure may be as it is posted: a check a minute, and Slack's delay.
	stale = 90 * time.Second
	// outdated is how old a figure on an open card may get.
	outdated = 3 * time.Minute
	// rounding is what a time or a duration in whole minutes leaves out.
	rounding = time.Minute
)

// statement is one sentence about a group.
type statement struct {
	*hearing
	Message
	group *truth.Group
	// card is its thread's, and trouble runs from the first fault that the thread is about until the statement.
	card    card
	trouble truth.Span
	// opening is that thread's first card.
	opening Message
	// now is the time in which what it says of the present must have been so.
	now      truth.Span
	sentence string
	// parts are what the claim's pattern has captured.
	parts []string
}

// claim is a kind of statement, and what makes it true.
type claim struct {
	pattern *regexp.Regexp
	holds   func(statement) bool
}

// newClaim takes a pattern in which N stands for a number, D for a duration and T for a time.
func newClaim(pattern string, holds func(statement) bool) claim {
	placeholders := strings.NewReplacer(
		"{N}", `(\d(?:[\d,]*\d)?(?:\.\d+)?|a\b|one\b|twice)`, "{D}", `(\d+ (?:s|seconds?|min|minutes?|h|hours?))\b`,
		"{T}", `(\d\d:\d\d(?::\d\d)?) UTC`, "{P}", `[a-z]+\d+\.v\d+-(\d+)`,
	)
	return claim{regexp.MustCompile(placeholders.Replace(pattern)), holds}
}

func (s statement) number(i int) float64 {
	if n, isWord := map[string]float64{"a": 1, "one": 1, "twice": 2}[s.parts[i]]; isWord {
		return n
	}
	n, _ := strconv.ParseFloat(strings.ReplaceAll(s.parts[i], ",", ""), 64) // the pattern has let only numbers through
	return n
}

func (s statement) duration(i int) time.Duration {
	n, unit, _ := strings.Cut(s.parts[i], " ")
	d, _ := time.ParseDuration(n + unit[:1])
	return d
}

func (s statement) time(i int) time.Duration { return s.parseClock(s.parts[i]) }

// parseClock returns a card's time of day as a time of the run, which is shorter than half a day.
func (h *hearing) parseClock(clock string) time.Duration {
	const day = 24 * time.Hour
	d, _ := time.ParseDuration(strings.Replace(strings.Replace(clock+":00", ":", "h", 1), ":", "m", 1)[:8] + "s")
	return (d-h.StartOfDay+day+day/2)%day - day/2
}

// holdsOnce reports whether something is so at any second of a span.
func holdsOnce(s truth.Span, isSo func(at time.Duration) bool) bool {
	for at := s.To; at >= s.From; at -= time.Second {
		if isSo(at) {
			return true
		}
	}
	return false
}

// isAbout allows a figure to be off by a share of the true one, and by a little more.
func isAbout(said, is, share, little float64) bool { return max(said-is, is-said) <= share*is+little }

var (
	sentenceEnd = regexp.MustCompile(`\.\s+`)
	// isOfThePast marks what tells of an earlier phase, whose figures were judged then.
	isOfThePast = regexp.MustCompile(`^(Earlier,|They had stopped|The step was|Before:|• \d\d:\d\d:\d\d UTC)| did: “`)
)

// checkStatements adds a case for each version of each message.
func (h *hearing) checkStatements(transcript []Message) {
	names := listNames(h.Run)
	for _, m := range transcript {
		if h.answersForeignLog(m) {
			continue
		}
		c := readCard(m, names)
		if !m.IsCard && m.Thread != "" {
			c = h.findCardAt(m.Thread, m.At+editDelay)
		}
		wrong := h.findFalse(m, c, truth.Span{From: m.At - stale, To: m.At})
		if until := h.findCardAt(m.Thread, m.At+1).until; m.IsCard && wrong == "" && c.colour > green && until-m.At > outdated {
			wrong = h.findFalse(m, c, truth.Span{From: until - outdated, To: until})
		}
		h.add(Check{Bar: FalseStatements, Failed: wrong != "", Groups: c.groups, At: m.At, Detail: wrong})
	}
}

// findFalse returns a message's first false sentence.
func (h *hearing) findFalse(m Message, c card, now truth.Span) string {
	names, claims := listNames(h.Run), slices.Concat(lagClaims, readingClaims, memberClaims, triggerClaims, courseClaims, changeClaims)
	if m.IsPostmortem {
		claims = slices.Concat(postmortemClaims, changeClaims)
	}
	groups := c.groups
	if own := findGroups(m.Lines[:1], names); len(own) == 1 && len(groups) != 1 && !m.IsCard {
		groups = own
	}
	for _, line := range m.Lines {
		about := groups
		for _, sentence := range sentenceEnd.Split(line, -1) {
			if named := findGroups([]string{sentence}, names); len(named) == 1 && !strings.HasPrefix(sentence, "Next:") {
				about = named
			}
			if len(about) != 1 || isOfThePast.MatchString(sentence) {
				continue
			}
			s := statement{hearing: h, Message: m, group: h.groups[about[0]], card: c, now: now, sentence: sentence}
			s.opening = h.findOpening(m)
			s.trouble = h.findTrouble(s.group, truth.Span{From: s.opening.At, To: m.At})
			for _, claim := range claims {
				if s.parts = claim.pattern.FindStringSubmatch(sentence); s.parts != nil && !claim.holds(s) {
					return sentence
				}
			}
		}
	}
	return ""
}

// findOpening returns the first card of a message's thread, or the message if it has none.
func (h *hearing) findOpening(m Message) Message {
	if i := slices.IndexFunc(h.threads, func(t *thread) bool { return t.cards[0].Thread == m.Thread }); i >= 0 {
		return h.threads[i].cards[0].Message
	}
	return m
}

// findTrouble extends the time for which a thread has been open to the beginning of the episode that it is about.
func (h *hearing) findTrouble(g *truth.Group, open truth.Span) truth.Span {
	trouble := truth.Span{From: open.From - hindsight, To: open.To}
	for _, e := range h.episodes[g.Name] {
		if e.withHindsight().Overlaps(open) {
			trouble.From = min(trouble.From, e.From)
		}
	}
	return trouble
}
