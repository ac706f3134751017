package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// Explain shows how the members that were lost were weighed: the rows of the table that
// matched. Same evidence and limits as rules.Classify.
func Explain(e diagnose.Evidence, l diagnose.Limits) []Weighed {
	e = e.Sorted()
	var losses []*loss
	if text.LogsOnly(&e) {
		s := text.Read(&e)
		for _, id := range s.Asked() {
			losses = append(losses, Losses(s, id)...)
		}
	} else {
		f := NewMembership(facts.New(&e, l))
		for _, g := range f.GroupsAsked() {
			losses = append(losses, f.History(g).losses...)
		}
	}

	var out []Weighed
	for _, x := range losses {
		out = append(out, x.explainDecision())
	}

	return out
}

// explainDecision lists the clues that matched, for people.
func (l *loss) explainDecision() Weighed {
	w := Weighed{Group: l.history.group.ID, Member: l.name(), MemberID: l.member.ID, ClientID: l.member.ClientID, At: l.droppedBy, Class: l.decision.class()}
	for _, i := range l.decision.matched {
		s := Spoken{Says: l.fillPlaceholders(clueTable[i].describeWithAssumption())}
		for _, kind := range clueKinds {
			if of := kind.classes(&clueTable[i]); len(of) > 0 {
				s.Of = append(s.Of, ClassesOf{Means: kind.means, Classes: of})
			}
		}

		w.Clues = append(w.Clues, s)
	}

	return w
}

// Weighed is one lost member and the clues that were seen of it, for people.
type Weighed struct {
	Group, Member string
	// MemberID and ClientID are what logs call it.
	MemberID, ClientID string
	At                 time.Time
	// Class is what it was decided for, empty while it is open.
	Class diagnose.Class
	Clues []Spoken
}

// Spoken is a clue that was seen, with its numbers and what it says.
type Spoken struct {
	Says string
	// Of are the classes that it speaks of, by what it means for them (see [Clue]).
	Of []ClassesOf
}

// ClassesOf joins the classes that a clue says the same of.
type ClassesOf struct {
	Means   string
	Classes []diagnose.Class
}

// Clues is the column of one class in the table that weighs lost members; empty for
// classes that are no way to lose one.
func Clues(c diagnose.Class) []Clue {
	var out []Clue
	for _, kind := range clueKinds {
		for i := range clueTable {
			if slices.Contains(kind.classes(&clueTable[i]), c) {
				out = append(out, Clue{Says: bracket.ReplaceAllString(clueTable[i].describeWithAssumption(), ""), Means: kind.means})
			}
		}
	}

	return out
}

// Clue is an observation about a lost member and what it says of one class.
type Clue struct {
	// Says is the observation in words.
	Says string
	// Means is what it is for the class: "proof of", "for", "a hint at", "doubt about" or
	// "against" it.
	Means string
}

// clueKinds are the words that a clue has for a class, the strongest first.
var clueKinds = [...]struct {
	means   string
	classes func(c *clue) []diagnose.Class
}{
	{"proof of", func(c *clue) []diagnose.Class { return c.only }},
	{"for", func(c *clue) []diagnose.Class { return c.fits }},
	{"a hint at", func(c *clue) []diagnose.Class { return c.opens }},
	{"doubt about", func(c *clue) []diagnose.Class { return c.doubts }},
	{"doubt about", func(c *clue) []diagnose.Class { return c.unlikely }},
	{"against", func(c *clue) []diagnose.Class { return c.excludes }},
}
