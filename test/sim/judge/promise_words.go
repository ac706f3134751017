package judge

import (
	"strings"
)

// This file has the wording that the promises depend on.

var (
	saysBetter      = newPattern(`^(🟢|🟡.*Looks better|Over:|Fixed\b|It is better now)`)
	isListedMute    = newPattern(`^• \d+\. .* until `)
	countsGroups    = newPattern(`\b\d+ groups\b`)
	namesBroker     = newPattern(`(?i)\bbrokers? \d`)
	hasPages        = newUnlistedPattern(`Page \d+ of \d+`) // it only excuses, so a new wording fails a promise
	saysCardStays   = newPattern(`The card stays as it is`)
	restsOnLog      = newPattern(`rests on the log`)
	postmortemCause = newPattern(`\bCause: ([a-z][a-z ]*[a-z]) \(`)
)

func (m Message) claimsProgress() bool { return saysBetter.MatchString(m.Lines[0]) }

// isList tells a thread that only lists trouble, and so has no colour of its own.
func (c card) isList() bool {
	return len(c.Lines) > 0 && !strings.ContainsFunc(c.Lines[0], func(r rune) bool { return colours[r] != noCard })
}

// readClaim returns a card's headline without its urgency.
func (c card) readClaim() string {
	claim, _, _ := strings.Cut(c.Lines[0], " — ")
	return claim
}

// readClass returns the class that a card or a postmortem means by these words.
func readClass(words string) class {
	if words == "slow consumers" {
		return "lag-stable-group"
	}
	return class(strings.ReplaceAll(words, " ", "-"))
}

func (m Message) listPostmortemCauses() (classes []class) {
	for _, found := range postmortemCause.FindAllStringSubmatch(strings.Join(m.Lines, "\n"), -1) {
		classes = append(classes, readClass(found[1]))
	}
	return classes
}

// PromisesAnswer tells the private note that a slow answer will follow as a message of its own.
func (m Message) PromisesAnswer() bool {
	return m.OnlyFor != "" && len(m.Lines) == 1 && strings.HasPrefix(m.Lines[0], "I'm looking into ")
}
