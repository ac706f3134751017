package groups

import (
	"regexp"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

var (
	// placeholder matches a name in braces, such as "{session}".
	placeholder = regexp.MustCompile(`\{(\w+)\}`)
	// bracket matches parentheses that hold placeholders, with the space before them.
	bracket = regexp.MustCompile(` \([^()]*\{[^()]*\)`)
)

// fillPlaceholders replaces each {name} in a sentence with this loss's value. For example, "a session timeout
// ({session})" becomes "a session timeout (45 s)", or just "a session timeout" if the value is unknown.
func (l *loss) fillPlaceholders(sentence string) string {
	return bracket.ReplaceAllStringFunc(l.namePollSetting(sentence), func(bracketed string) string {
		allKnown := true
		filled := placeholder.ReplaceAllStringFunc(bracketed, func(braced string) string {
			value := l.formatPlaceholder(braced[1 : len(braced)-1])
			if value == "" {
				allKnown = false
			}

			return value
		})

		if !allKnown {
			return ""
		}

		return filled
	})
}

// formatPlaceholder returns the text that replaces a placeholder in a sentence about this loss. For example, in "its
// session ({session}) can't have run out", the name "session" gives the member's session timeout. The result is empty
// if the value is unknown.
func (l *loss) formatPlaceholder(name string) string {
	switch name {
	case "leaves":
		return l.leave.cite.Value
	case "silence":
		if l.silence.known {
			return l.silence.format()
		}
	case "stall":
		return l.formatStall()
	case "session":
		if l.sessionTimeout() > 0 {
			return say.Seconds(l.sessionTimeout())
		}
	case "limit":
		if l.rebalanceTimeout() > 0 {
			return say.Seconds(l.rebalanceTimeout())
		}
	case "poll":
		if l.pollLimit() > 0 {
			return say.Seconds(l.pollLimit())
		}
	case "listed":
		return say.Seconds(l.measureTimeInRebalance())
	case "still":
		return say.Seconds(l.standstill.length)
	case "polls":
		return say.Seconds(l.client.longestStall())
	case "away":
		return say.Span(l.timeSinceDrop())
	case "joined":
		return say.Seconds(l.timeAsMember())
	case "late":
		return l.formatTimeSinceRebalance()
	case "library":
		return l.describeLibrary()
	case "pod":
		return l.pod.words
	case "coordinator":
		return l.coordinator.why
	case "rebirth":
		return l.history.Rebirth.cite.Value
	}

	return ""
}

// explainAssessment returns the sentence that says why a cause fits this loss or doesn't, with the loss's own times and
// timeouts filled in.
func (l *loss) explainAssessment(v assessment) string { return l.fillPlaceholders(v.because) }

// listAlternatives returns the causes that remain possible for this loss besides the decided one, each with a sentence
// that says why.
func (l *loss) listAlternatives() []diagnose.Alternative {
	alternatives := []diagnose.Alternative{}
	for _, other := range l.decision.alternatives {
		alternatives = append(alternatives, diagnose.Alternative{Class: other.Class, Because: l.explainAssessment(other)})
	}
	return alternatives
}
