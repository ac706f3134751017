package judge

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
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
	// isListed says that it stands in a list of recent changes, which blames none of them.
	isListed bool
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
	return claim{newPattern(placeholders.Replace(pattern)), holds}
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

func (s statement) time(i int) time.Duration { return parseClock(s.parts[i]) }

// parseClock returns a card's time of day as a time of the run, which begins at midnight and lasts under half a day.
func parseClock(clock string) time.Duration {
	const day = 24 * time.Hour
	d, _ := time.ParseDuration(strings.Replace(strings.Replace(clock+":00", ":", "h", 1), ":", "m", 1)[:8] + "s")
	return (d+day/2)%day - day/2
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
	sentenceEnd = newPattern(`\.\s+`)
	// isOfThePast marks what tells of an earlier phase, whose figures were judged then.
	isOfThePast = newPattern(`^(Earlier,|Why: (The group|They had stopped)|The step was|Before:|• \d\d:\d\d:\d\d UTC)| did: “`)
)

// falsehood is a false sentence of a message.
type falsehood struct {
	at       time.Duration
	groups   []string
	sentence string
	// misleads says that a responder who believed it would do something else.
	misleads bool
}

// checkStatements adds a case for each thread. One false sentence in any version of any of its messages fails it.
func (h *hearing) checkStatements(transcript []Message) {
	var threads []string
	falsehoods := map[string][]falsehood{}

	for _, m := range transcript {
		if h.answersForeignLog(m) {
			continue
		}

		thread := h.findThreadOf(m)
		if thread != "" && !slices.Contains(threads, thread) {
			threads = append(threads, thread)
		}

		for _, found := range h.listFalsehoods(m) {
			// A list quotes the cards of other groups than its asker's. A false answer about a group without a card
			// counts as a thread.
			thread := cmp.Or(m.Thread, h.findLatestThread(found.groups[0], m.At), thread, m.ID)
			if !slices.Contains(threads, thread) {
				threads = append(threads, thread)
			}
			falsehoods[thread] = append(falsehoods[thread], found)
		}
	}

	for _, thread := range threads {
		all := falsehoods[thread]
		h.add(newStatementCheck(FalseStatements, all))

		misleading := slices.DeleteFunc(slices.Clone(all), func(f falsehood) bool { return !f.misleads })
		if len(misleading) > 0 {
			h.add(newStatementCheck(MisleadingStatements, misleading))
		}
	}
}

// newStatementCheck quotes each false sentence of a thread once, however its figures changed.
func newStatementCheck(bar Bar, all []falsehood) Check {
	if len(all) == 0 {
		return Check{Bar: bar}
	}

	var quotes []string
	isQuoted := map[string]bool{}
	for _, f := range all {
		if words := dropFigures(f.sentence); !isQuoted[words] {
			isQuoted[words] = true
			quotes = append(quotes, formatClock(f.at)+" "+f.sentence)
		}
	}

	return Check{Bar: bar, Failed: true, Groups: all[0].groups, At: all[0].at, Detail: strings.Join(quotes, " | ")}
}

// findThreadOf gives the answer to a slash command to the thread that its asker was looking at.
func (h *hearing) findThreadOf(m Message) string {
	if m.Thread != "" {
		return m.Thread
	}

	for _, a := range h.Actions {
		if a.Answer == m.ID {
			return a.Thread
		}
	}
	return ""
}

// findLatestThread returns the thread whose card about a group changed last before a moment, or "" without one.
func (h *hearing) findLatestThread(group string, at time.Duration) string {
	var latest card
	for _, c := range h.listCards(truth.Span{To: at}, func(c card) bool { return slices.Contains(c.groups, group) }) {
		if c.At >= latest.At {
			latest = c
		}
	}

	return latest.Thread
}

// listFalsehoods holds a message against the time of its post, and a card against the time for which it stayed.
func (h *hearing) listFalsehoods(m Message) []falsehood {
	c := readCard(m, listNames(h.Run))
	if !m.IsCard && m.Thread != "" {
		c = h.findCardAt(m.Thread, m.At+editDelay)
	}

	found := h.findFalse(m, c, truth.Span{From: m.At - stale, To: m.At})

	until := h.findCardAt(m.Thread, m.At+1).until
	if m.IsCard && c.colour > green && until-m.At > outdated {
		found = append(found, h.findFalse(m, c, truth.Span{From: until - outdated, To: until})...)
	}
	return found
}

// findFalse returns a message's false sentences.
func (h *hearing) findFalse(m Message, c card, now truth.Span) (found []falsehood) {
	names := listNames(h.Run)
	claims := slices.Concat(lagClaims, readingClaims, memberClaims, triggerClaims, historyClaims, changeClaims)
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
			named := findGroups([]string{sentence}, names)
			if len(named) > 1 && strings.HasPrefix(sentence, "Also found:") { // it isn't about the card's group
				continue
			}

			if len(named) == 1 && !strings.HasPrefix(sentence, "Next:") {
				about = named
			}
			if len(about) != 1 || isOfThePast.MatchString(sentence) || strings.HasPrefix(sentence, "Expected: ") {
				continue
			}

			s := statement{hearing: h, Message: m, group: h.groups[about[0]], card: c, now: now, sentence: sentence}
			s.isListed = strings.HasPrefix(line, "In the last hour:")
			s.opening = h.findOpening(m)
			s.trouble = h.findTrouble(s.group, truth.Span{From: s.opening.At, To: m.At})

			for _, claim := range claims {
				s.parts = claim.pattern.FindStringSubmatch(sentence)
				if s.parts != nil && !claim.holds(s) {
					found = append(found, falsehood{at: m.At, groups: about, sentence: sentence, misleads: s.misleads()})
				}
			}
		}
	}
	return found
}

var (
	// picksStep are the claims by which a step is chosen: who is a member, who commits, why a consumer was lost, which
	// way the lag goes, and whether a step has helped. The size of a figure and a date choose none.
	picksStep = newPattern(`(?i)consumers?\b|members?\b|commit|stuck|timeout|poll|is catching up|falling behind|keeps? up|Fixed: `)
	// tellsChange is a change that came before the trouble. It picks the step only where that step takes the change back.
	tellsChange  = newPattern(`Just before|^(?:At|From) about |^Between |began (?:as|after) the new consumers came`)
	undoesChange = newPattern(`(?i)roll(ing)? (it |that |the deploy )?back|undo`)
)

// misleads reports whether the false part of a sentence would make a responder do something else.
func (s statement) misleads() bool {
	switch {
	case s.IsPostmortem:
		return false
	case tellsChange.MatchString(s.sentence) && !strings.Contains(s.sentence, "reads fell"):
		return undoesChange.MatchString(s.card.step)
	}
	return picksStep.MatchString(s.parts[0])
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
