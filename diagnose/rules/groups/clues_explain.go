package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// Explain shows how the cause of each lost member was chosen, for debugging a diagnosis with the replay command. For
// each member it returns when its timeouts would have run out, and which clues spoke for or against each cause. It
// takes the same evidence and limits as rules.Classify.
func Explain(e diagnose.Evidence, l diagnose.Limits) []Weighed {
	e = e.Sorted()

	var losses []*loss
	if text.LogsOnly(&e) {
		log := text.Read(&e)
		for _, id := range log.Asked() {
			losses = append(losses, Losses(log, id)...)
		}
	} else {
		membership := NewMembership(facts.New(&e, l))
		for _, group := range membership.GroupsAsked() {
			losses = append(losses, membership.History(group).losses...)
		}
	}

	var explained []Weighed
	for _, lost := range losses {
		explained = append(explained, lost.explainDecision())
	}

	return explained
}

// explainDecision returns the reasoning about one lost member in a form that people can read: when each of its timeouts
// would have run out, which clues hold, and what each clue says about the possible causes.
func (l *loss) explainDecision() Weighed {
	weighed := Weighed{
		Group:    l.history.group.ID,
		Member:   l.name(),
		MemberID: l.member.ID,
		ClientID: l.member.ClientID,
		At:       l.droppedBy,
		Class:    l.decision.class(),
	}

	if !l.isFromLogOnly() {
		weighed.Deadlines = []Deadline{
			l.joinDeadline().describe("join"),
			l.rebalanceDeadline().describe("rebalance"),
			l.sessionDeadline().describe("session"),
			l.pollDeadline().describe("poll"),
		}
	}

	for _, i := range l.decision.matched {
		row := &clueTable[i]
		spoken := Spoken{Says: l.fillPlaceholders(row.describeWithAssumption())}

		for _, kind := range clueKinds {
			if classes := kind.classes(row); len(classes) > 0 {
				spoken.Of = append(spoken.Of, ClassesOf{Means: kind.means, Classes: classes})
			}
		}

		weighed.Clues = append(weighed.Clues, spoken)
	}

	return weighed
}

// Weighed describes, for people, one lost member and the clues that hold for it.
type Weighed struct {
	Group, Member string
	// MemberID and ClientID are what logs call it.
	MemberID, ClientID string
	At                 time.Time
	// Class is the cause that was decided. It is empty if the loss is undecided.
	Class diagnose.Class
	Clues []Spoken
	// Deadlines say when each of the four timers that can evict a member was due. There are none if a log is the only
	// evidence.
	Deadlines []Deadline
}

// Deadline says when one of a lost member's timeouts would have run out, and how its drop compares. It is for showing
// to people.
type Deadline struct {
	// Timer is "join", "rebalance", "session" or "poll".
	Timer string
	// From and To are the earliest and the latest moment. They are zero if the timer's start or length isn't known.
	From, To time.Time
	// Drop says when the member was dropped, compared with the deadline: "too early", "due", "outlived" or "unknown".
	Drop string
}

func (d deadline) describe(timer string) Deadline {
	words := [...]string{timingUnknown: "unknown", tooEarly: "too early", due: "due", outlived: "outlived"}

	return Deadline{Timer: timer, From: d.From, To: d.To, Drop: words[d.timing]}
}

// Spoken is a clue that holds for a lost member, in words for people, with the member's values filled in.
type Spoken struct {
	Says string
	// Of lists the classes that the clue is about, grouped by what it means for them (see [Clue]).
	Of []ClassesOf
}

// ClassesOf lists the causes about which a clue says the same thing. For example, Means is "against", and Classes are
// all the causes that the clue rules out.
type ClassesOf struct {
	Means   string
	Classes []diagnose.Class
}

// Clues lists the observations that the bot counts for or against one cause of a member's loss, such as a poll timeout.
// The list is shown where the bot's rules are explained to people. It is empty if c isn't a cause for which a group
// loses members.
func Clues(c diagnose.Class) []Clue {
	var clues []Clue
	for _, kind := range clueKinds {
		for i := range clueTable {
			row := &clueTable[i]
			if slices.Contains(kind.classes(row), c) {
				withoutPlaceholders := bracket.ReplaceAllString(row.describeWithAssumption(), "")
				clues = append(clues, Clue{Says: withoutPlaceholders, Means: kind.means})
			}
		}
	}

	return clues
}

// Clue is an observation about a lost member and what it says of one class.
type Clue struct {
	// Says is the observation in words.
	Says string
	// Means says how the observation bears on the class: "proof of", "for", "a hint at", "doubt about" or "against" it.
	Means string
}

// clueKinds lists what a clue can say about a class, from proof down to exclusion. Each entry has the words that people
// are shown, and a function that returns the classes about which a clue says that.
var clueKinds = [...]struct {
	means   string
	classes func(c *clue) []diagnose.Class
}{
	{"proof of", func(c *clue) []diagnose.Class { return c.only }},
	{"for", func(c *clue) []diagnose.Class { return c.fits }},
	{"a hint at", func(c *clue) []diagnose.Class { return c.opens }},
	{"doubt about", func(c *clue) []diagnose.Class { return c.doubts }},
	{"doubt about", func(c *clue) []diagnose.Class { return c.unlikely }},
	{"doubt about", func(c *clue) []diagnose.Class { return c.misses }},
	{"against", func(c *clue) []diagnose.Class { return c.excludes }},
}
