package groups

import (
	"regexp"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

var (
	// placeholder matches a name in braces, bracket the parentheses around such names.
	placeholder = regexp.MustCompile(`\{(\w+)\}`)
	bracket     = regexp.MustCompile(` \([^()]*\{[^()]*\)`)
)

// fillPlaceholders replaces each {name} in a sentence with this loss's value. It drops the parentheses around a
// value that is unknown.
func (l *loss) fillPlaceholders(says string) string {
	return bracket.ReplaceAllStringFunc(says, func(s string) string {
		known := true
		s = placeholder.ReplaceAllStringFunc(s, func(name string) string {
			v := l.formatPlaceholder(name[1 : len(name)-1])
			known = known && v != ""
			return v
		})

		if !known {
			return ""
		}

		return s
	})
}

// formatPlaceholder returns the value of a placeholder, empty if it is unknown.
func (l *loss) formatPlaceholder(name string) string {
	switch name {
	case "leaves":
		return l.leave.cite.Value
	case "silence":
		if l.silence.known {
			return l.silence.format()
		}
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

// explainAssessment returns the deciding clue's sentence with this loss's numbers.
func (l *loss) explainAssessment(v assessment) string { return l.fillPlaceholders(v.because) }

// listAlternatives returns the other classes that the clues leave open, each with its reason.
func (l *loss) listAlternatives() []diagnose.Alternative {
	out := []diagnose.Alternative{}
	for _, v := range l.decision.alternatives {
		out = append(out, diagnose.Alternative{Class: v.Class, Because: l.explainAssessment(v)})
	}
	return out
}
