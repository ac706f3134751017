package question

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// readRemedy finds what somebody proposes in the rest of a clause, or which setting's value they ask for.
func (c clause) readRemedy(rest string, before []Question) (Question, bool) {
	if asksOfPast.matches(c.text) && !proposes.matches(c.text) {
		return Question{}, false
	}

	q, isFound := c.readSetting(rest, before)
	for i := 0; !isFound && i < len(remedies); i++ {
		q = Question{Kind: Should, Remedy: diagnose.Remedy{Action: remedies[i].action}}
		isFound = remedies[i].pattern.matches(rest)
	}

	if q.Remedy.Action == "" {
		q.Remedy.Action = diagnose.RemedyRestartConsumer
		if c.About == diagnose.SubjectBroker {
			q.Remedy.Action = diagnose.RemedyRestartBroker
		}
	}

	q.AllAtOnce = atOnce.matches(c.text)
	if isFound && c.isWhole(c.listProposing()) {
		q.Form = Direct
	}

	return q, isFound
}

// listProposing lists the words of a clause that propose a remedy.
func (c clause) listProposing() []string {
	words := slices.Concat([]string{"help", "up"}, raises.listMatched(c.text), lowers.listMatched(c.text))
	for _, r := range remedies {
		words = append(words, r.pattern.listMatched(c.text)...)
	}
	for _, s := range settings {
		words = append(words, s.pattern.listMatched(c.text)...)
	}

	return words
}

func (c clause) readSetting(rest string, before []Question) (Question, bool) {
	for _, s := range settings {
		said := s.pattern.regexp().FindString(rest)
		if said == "" {
			continue
		}

		var last Question
		if len(before) > 0 {
			last = before[len(before)-1]
		}

		q := Question{Kind: Should, Remedy: diagnose.Remedy{Action: diagnose.RemedyChange, Setting: cmp.Or(s.name, said)}}
		switch others := strings.Replace(rest, said, "", 1); {
		case lowers.matches(others):
			q.Remedy.Action = diagnose.RemedyLower
		case raises.matches(others):
			q.Remedy.Action = diagnose.RemedyRaise
		case asksWhat.matches(c.text) && !proposes.matches(c.text):
			q.Kind = Value
		case changes.matches(others):
		case last.Remedy.Setting != "": // "raise this or that?"
			q.Kind = last.Kind
			q.Remedy.Action = last.Remedy.Action
		case last.Kind.IsLookup() && s.name != diagnose.AnyTimeout: // "what is its replication factor and min ISR?"
			q.Kind = Value
		case len(strings.Fields(others)) > 2, !c.InThread:
			return Question{}, false
		}

		return q, true
	}

	return Question{}, false
}
