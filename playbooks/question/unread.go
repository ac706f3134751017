package question

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// What is left of a clause beside its phrases, and what to offer for it.

// findUnread returns the first word of a clause that some questions don't explain, or "".
func (c clause) findUnread(questions []Question) string {
	var own []*pattern
	for _, q := range questions {
		own = append(own, q.listPatterns(c.text)...)
	}

	for _, word := range strings.Fields(c.text) {
		isOwn := slices.ContainsFunc(own, func(p *pattern) bool { return p.has(word) })
		if !isOwn && !IsPlain(word) && !slices.Contains(c.placed, word) {
			return word
		}
	}

	return ""
}

// listPatterns lists the patterns in whose words a question can be put.
func (q Question) listPatterns(text string) []*pattern {
	var own, possible []*pattern
	for _, p := range slices.Concat(leadingPhrases, lookupPhrases, incidentPhrases, hints, threadHints) {
		if p.kind == q.Kind {
			own = append(own, p.pattern)
		}
	}

	if slices.Contains([]Kind{Suspect, Meaning, Why, Where, Next, Steps, Since, Before, Sure}, q.Kind) {
		for _, s := range suspects {
			possible = append(possible, s.pattern)
		}
		possible = append(possible, asksOfPast)
	}

	if slices.Contains([]Kind{Should, Value, Did, DoIt}, q.Kind) {
		for _, r := range remedies {
			possible = append(possible, r.pattern)
		}
		for _, s := range settings {
			possible = append(possible, s.pattern)
		}

		possible = append(possible, raises, lowers, changes, proposes, asksWhat, atOnce)
	}

	return append(own, slices.DeleteFunc(possible, func(p *pattern) bool { return !p.matches(text) })...)
}

// listAkin lists the questions whose phrases share a telling word with a clause.
func (c clause) listAkin() (akin []Question) {
	const telling = 3 // a word of more phrases says little

	for _, word := range strings.Fields(c.text) {
		var found []Question
		for _, p := range slices.Concat(lookupPhrases, incidentPhrases) {
			if !IsPlain(word) && isAmong(strings.TrimSuffix(word, "ed"), p.pattern.words) && p.kind != Suspect {
				found = append(found, Question{Kind: p.kind})
			}
		}

		if len(found) <= telling {
			akin = append(akin, found...)
		}
	}

	return akin
}

// FillNearest fills the nearest questions up to three with those that are most often asked in a place.
func FillNearest(nearest []Question, place Place) []Question {
	return merge(slices.Concat(nearest, listUsual(place)), maxNearest)
}

func listUsual(place Place) []Question {
	switch {
	case place.InThread:
		return []Question{{Kind: Sleep}, {Kind: Next}, {Kind: Why}}
	case place.About == diagnose.SubjectGroup:
		return []Question{{Kind: Status}, {Kind: Members}, {Kind: Offsets}}
	case place.About == diagnose.SubjectTopic:
		return []Question{{Kind: Status}, {Kind: Groups}, {Kind: Leaders}}
	case place.About == diagnose.SubjectBroker:
		return []Question{{Kind: Status}, {Kind: Disks}, {Kind: SafeRestart}}
	}

	return []Question{{Kind: Status}, {Kind: Incidents}, {Kind: Help}}
}
