package judge

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// This file has all that the judge knows of a card's layout.

// colour orders cards by urgency.
type colour int

const (
	noCard colour = iota
	// green includes the grey of a closed card, and yellow includes white.
	green
	yellow
	orange
	red
)

var colours = map[rune]colour{'🟢': green, '⚫': green, '🟡': yellow, '⚪': yellow, '🟠': orange, '🔴': red}

const smallPrint = "· "

var (
	playbookName = newPattern(`(?i)playbook:? ([a-z][a-z -]*[a-z])`)
	ownsToDoubt  = newPattern(`(?i:can't tell)|slow(?:, hung or retrying| or hung)|may be waiting for`)
	// leavesReasonOpen is the headline of a loop whose card only lists the reasons.
	leavesReasonOpen = newPattern(`keeps losing consumers: (?:probably )?a session timeout`)
	isAside          = newPattern(`^(Also|\S* ?Unrelated)\b`)
	namesOthers      = newPattern(`The outage (holds|may hold) up [^.]*|Groups? [^.]* (then too|had stopped too)`)
	manyGroups       = newPattern(`\b\d+ (groups|more)\b`)
	unprovenTitle    = newPattern(`^Has lag, and wasn't seen at work yet`)
	nameLike         = newPattern(`[a-z]+\d+(\.v\d+)?`)
)

var mayBeHarmless = map[Pair]*regexp.Regexp{
	CloseOrCrash: newPattern(`(?i)scale-down|(was|were) restarted`),
	BatchOrHang:  newPattern(`slow(?:, hung or retrying| or hung)|may be waiting for a database`),
}

// card is one version of a thread's first message.
type card struct {
	Message
	// until is when the next version replaced it.
	until  time.Duration
	colour colour
	// class is that of its playbook, and empty where it names no cause.
	class class
	// isUnsure says that it calls the cause unknown, whatever playbook it follows.
	isUnsure bool
	// groups are those that it is about. One about the brokers has none.
	groups []string
	// isClosed says that it is grey.
	isClosed bool
	// isPlanned says that it is grey for planned work. It is still open, so it counts as orange.
	isPlanned bool
	// step is what it says to do next.
	step string
}

func readCard(m Message, names map[string]string) card {
	c := card{Message: m, until: draw.End, colour: yellow, groups: findGroups(m.Lines[:1], names)}
	for _, r := range m.Lines[0] {
		if known, ok := colours[r]; ok {
			c.colour, c.isClosed = known, r == '⚫'
			break
		}
	}
	if c.isClosed && strings.Contains(m.Lines[0], " — Planned work") {
		c.colour, c.isClosed, c.isPlanned = orange, false, true
	}

	c.isUnsure = leavesReasonOpen.MatchString(m.Lines[0])
	for _, line := range m.Lines {
		if step, ok := strings.CutPrefix(line, "Next: "); ok {
			c.step = step
		}
		if added, isOfDiff := strings.CutPrefix(strings.TrimSpace(line), "+ "); isOfDiff {
			c.step += " " + added
		}
		c.isUnsure = c.isUnsure || ownsToDoubt.MatchString(line)
		if found := playbookName.FindStringSubmatch(line); found != nil && strings.HasPrefix(line, smallPrint) {
			c.class = readClass(strings.ToLower(found[1]))
		}
	}
	// A headline that names its groups is about no others, whatever the card remarks on.
	if len(c.groups) == 0 || manyGroups.MatchString(m.Lines[0]) {
		text := namesOthers.ReplaceAllString(strings.Join(slices.DeleteFunc(slices.Clone(m.Lines), isAside.MatchString), "\n"), "")
		c.groups = findGroups([]string{text}, names)
	}
	return c
}

// findGroups returns the groups that are named, or whose topics are.
func findGroups(lines []string, names map[string]string) (groups []string) {
	for _, word := range nameLike.FindAllString(strings.Join(lines, "\n"), -1) {
		if g, ok := names[word]; ok && !slices.Contains(groups, g) {
			groups = append(groups, g)
		}
	}
	return groups
}

// namesLookAlike reports whether the card says that what it shows may be the harmless one of a pair.
func (c card) namesLookAlike(p Pair) bool {
	return slices.ContainsFunc(c.Lines, mayBeHarmless[p].MatchString)
}

func (c card) span() truth.Span { return truth.Span{From: c.At, To: c.until} }

// isAboutBrokers takes in a card that names no group, such as one for an alert that hasn't been diagnosed yet.
func (c card) isAboutBrokers() bool {
	return len(c.groups) == 0 || slices.Contains(brokerClasses, c.class)
}

// thread has the versions of a card, and the messages that mention on-call.
type thread struct {
	cards    []card
	mentions []Message
}

// listNames maps the name of each group, and that of its topic, to the group. A topic with several readers names none.
func listNames(run truth.Run) map[string]string {
	names := map[string]string{}
	for _, g := range run.Groups {
		names[g.Name], names[g.Topic] = g.Name, g.Name
	}
	for _, g := range run.Groups {
		if g.FirstReader != nil {
			delete(names, g.Topic)
		}
	}
	return names
}

func readThreads(run truth.Run, transcript []Message) (threads []*thread) {
	names, byID := listNames(run), map[string]*thread{}
	for _, m := range transcript {
		t := byID[m.Thread]
		if t == nil {
			t = &thread{}
			byID[m.Thread], threads = t, append(threads, t)
		}
		if m.IsCard {
			if n := len(t.cards); n > 0 {
				t.cards[n-1].until = m.At
			}
			t.cards = append(t.cards, readCard(m, names))
		}
		if m.Mentions {
			t.mentions = append(t.mentions, m)
		}
	}
	return slices.DeleteFunc(threads, func(t *thread) bool { return len(t.cards) == 0 || t.isListOfUnproven() })
}

// isListOfUnproven reports whether the thread only lists the groups that the bot hasn't seen work yet. That is no alarm
// about a healthy job, and no card for a fault either.
func (t *thread) isListOfUnproven() bool {
	return unprovenTitle.MatchString(t.cards[0].Lines[0]) && len(t.mentions) == 0
}

// editDelay is how much later than a post the edit that belongs to it may come: Slack limits the two apart.
const editDelay = 10 * time.Second

// findCardOf returns the card that somebody sees who follows a post.
func (t *thread) findCardOf(post Message) card {
	for _, c := range slices.Backward(t.cards) {
		if c.At <= post.At+editDelay {
			return c
		}
	}
	return t.cards[0]
}
