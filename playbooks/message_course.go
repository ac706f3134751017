package playbooks

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Course is what a card knows of an incident over time, which no single diagnosis tells.
type Course struct {
	// Ailed says that trouble was measured. Stopped is when the group stopped consuming, and
	// Recovered when the trouble was over; each is zero otherwise.
	Ailed              bool
	Stopped, Recovered time.Time
	// Well says that the latest check found all its subjects healthy, Blind that it could measure nothing.
	Well, Blind bool
	// Kept says that of the diagnosis only the cause is current. Sign tells the present then.
	Kept bool
	Sign diagnose.Sign
	// Flapping says that it keeps coming back.
	Flapping bool
	// Retired says that it ended because the group is abandoned or deleted. RetiredBy silenced
	// it until the group has members again.
	Retired   bool
	RetiredBy string
	// BrokersBack of Brokers have been restarted in a rolling restart.
	BrokersBack, Brokers int
	// Groups stopped together, and have Shared in common.
	Groups []StoppedGroup
	Shared Shared
	Fix    Fix
}

// StoppedGroup is one group of a common outage.
type StoppedGroup struct {
	Name         string
	Since        time.Time
	Well, Urgent bool
	// Trigger stands for the timer that evicted its members, if one did.
	Trigger diagnose.Class
}

// Shared is what all groups of a common outage have in common; "" where they don't.
type Shared struct{ Topic, Host, Client, Coordinator string }

// Fix is an advised setting that was read to have changed, or the end of a loop of evictions.
type Fix struct {
	Setting, Was, Now string
	Mended            time.Time
	// Before and After are observations. Confirmed says that the fault has stayed away.
	Before, After string
	Confirmed     bool
}

func (f Fix) wasMade() bool { return f.Setting != "" || !f.Mended.IsZero() }

// grey marks what is neither a problem nor known to be healthy.
const grey = "⚫"

// tellCourse rewrites the headline and summary of a card where its course says more than its diagnosis.
func tellCourse(m *Message, v View, f diagnose.Finding) {
	c, who := v.Course, say.Upper(Clean(f.Subject, maxName))
	urgency, over := urgencyOf(v, f), !c.Recovered.IsZero()
	cause := sentence(Clean(cmp.Or(f.Past, f.Headline), maxHeadline))
	if !over && !c.Kept {
		cause = sentence(Clean(f.Headline, maxHeadline))
	}
	switch {
	case c.Fix.Confirmed:
		m.Title, m.Summary = headed(mark{urgency.symbol, ""}, "Fixed: "+describeFixed(c, f)), describeFix(c.Fix)
		listGroups(m, c)
	case c.Retired:
		m.Title, m.Summary = headed(urgency, who+" is no longer in use"), T("It was deleted or replaced, or nobody has read it for days. Nothing was fixed.")
	case len(c.Groups) > 0:
		tellCommon(m, v, urgency, cause)
	case c.Brokers > 0 && Urgency(f) != diagnose.ActNow:
		tellRollingRestart(m, v)
	case over && !c.Stopped.IsZero():
		m.Title = headed(urgency, who+" is reading again, after "+say.Ago(c.Recovered.Sub(c.Stopped)))
		m.Summary = joinSentences(markTerms(describePast(f)), HarmOf(f).worst())
	case over && f.Past == "":
		m.Title, m.Summary = headed(urgency, who+" has recovered"), markTerms(describePast(f))
	case over:
		m.Summary = joinSentences(T("It has recovered."), HarmOf(f).worst())
	case c.Kept:
		m.Title, m.Summary = headed(urgency, Clean(cmp.Or(f.Past, f.Headline), maxHeadline)), describePresent(v)
	}
	switch {
	case c.Blind:
		m.Summary = T("I can't see how it is doing now, so this is what I saw last.")
	case c.Flapping:
		m.Summary = joinSentences(T(fmt.Sprintf("It is flapping: %d times so far. This stays open until it has been well for an hour.", v.Occurrence)), m.Summary)
	}
	if over || c.Kept {
		m.Also = nil
	}
}

func describePast(f diagnose.Finding) string {
	if !f.Class.Decides() {
		return "I never saw the cause."
	}
	return "Before: " + sentence(say.Lower(Clean(cmp.Or(f.Past, f.Headline), maxHeadline)))
}

// describePresent says how it stands under a cause that an earlier diagnosis found.
func describePresent(v View) Rich {
	c := v.Course
	switch lag := "lag is " + say.Count(c.Sign.Lag()) + "."; {
	case c.Fix.wasMade():
		return markTerms(describeChange(c.Fix) + " I'm checking whether the problem stays away.")
	case c.Well:
		return T("It looks healthy now. I'm checking that it stays so.")
	case c.Sign.Kind == diagnose.SignUnread:
		return T("Nothing is being consumed; " + lag)
	case c.Sign.Kind == diagnose.SignStalled:
		return T("It has made no progress since " + say.Clock(c.Sign.Since) + "; " + lag)
	case c.Sign.Kind == diagnose.SignBehind:
		return T("It commits again; " + lag + " I'm checking that it catches up.")
	}
	return T("It is too early to tell whether it has recovered.")
}

func describeFixed(c Course, f diagnose.Finding) string {
	if len(c.Groups) > 0 {
		return listNames(c.listGroupNames(), groupsInHeadline) + " keep their consumers"
	}
	if subjects.Parse(f.Subject).Kind == subjects.Group {
		return Clean(f.Subject, maxName) + " keeps its consumers"
	}
	return "the fetch session cache has room for its clients"
}

func describeChange(f Fix) string {
	if f.Setting == "" {
		return "No consumer has been evicted since " + say.Clock(f.Mended) + "."
	}
	return f.Setting + " is now " + Clean(f.Now, maxName) + " (was " + Clean(f.Was, maxName) + ")."
}

func describeFix(f Fix) Rich {
	words := describeChange(f)
	if f.Before != "" {
		words += " Before: " + sentence(f.Before)
	}
	if f.After != "" {
		words += " Now: " + sentence(f.After)
	}
	return markTerms(Clean(words, maxSummary))
}

// FixedReply says that the advised change has worked.
func FixedReply(v View) Message {
	return replied(Message{Title: bold("Fixed: " + describeFixed(v.Course, primary(v))), Summary: describeFix(v.Course.Fix)}, v)
}

func tellRollingRestart(m *Message, v View) {
	c, calm := v.Course, marks[diagnose.NothingToDo]
	if v.Phase == PhaseResolved {
		calm.words = "Over"
	}
	head := fmt.Sprintf("Rolling restart: %d of %d brokers are back", c.BrokersBack, c.Brokers)
	if c.BrokersBack == c.Brokers {
		head = fmt.Sprintf("Rolling restart: all %d brokers are back", c.Brokers)
	}
	m.Title, m.Also, m.Next, m.Command = headed(calm, head), nil, nil, ""
	m.Summary = markTerms("Each consumer may get one harmless FETCH_SESSION_ID_NOT_FOUND from it. I'll say so if a broker stays away or a partition goes offline.")
	if v.Phase == PhaseResolved {
		m.Summary = markTerms("The FETCH_SESSION_ID_NOT_FOUND errors came from it, and were harmless.")
	}
}

// How many groups of a common outage the headline names, and how many the card.
const groupsInHeadline, groupsOnCard = 3, 40

func tellCommon(m *Message, v View, urgency mark, cause string) {
	c := v.Course
	var well, stopped []string
	all, since := c.listGroupNames(), c.Groups[0].Since
	for _, g := range c.Groups {
		name := Clean(g.Name, maxName)
		if g.Well {
			well = append(well, name)
		} else {
			stopped = append(stopped, name)
		}
		if g.Since.Before(since) {
			since = g.Since
		}
		if g.Urgent && c.Recovered.IsZero() && v.quiet() == "" {
			urgency = marks[diagnose.ActNow]
		}
	}
	head, words := say.Count(len(all))+" groups stopped committing at "+say.Clock(since)+c.describeTrigger(), describeShared(c.Shared, v.Diagnosis)+" "+cause
	switch {
	case !c.Recovered.IsZero():
		head, words = say.Count(len(all))+" groups are reading again, after "+say.Ago(c.Recovered.Sub(since)), "They had stopped together. "+cause
	case len(stopped) == 0:
		words = "They look healthy now. I'm checking that they stay so."
	case len(well) > 0:
		words += " Still stopped: " + listNames(stopped, groupsInHeadline) + "."
	}
	m.Title, m.Summary, m.Also = headed(urgency, head+": "+listNames(all, groupsInHeadline)), markTerms(Clean(words, maxSummary)), nil
	listGroups(m, c)
}

func (c Course) listGroupNames() (names []string) {
	for _, g := range c.Groups {
		names = append(names, Clean(g.Name, maxName))
	}
	slices.Sort(names)
	return names
}

// listGroups adds the groups of a common outage where the headline has no room for them.
func listGroups(m *Message, c Course) {
	if len(c.Groups) > groupsInHeadline {
		m.Details = []Detail{{Title: "Groups:", Text: T(listNames(c.listGroupNames(), groupsOnCard))}}
	}
}

var triggerWords = map[diagnose.Class]string{
	diagnose.PollInterval:   "exceeded max.poll.interval.ms",
	diagnose.SessionTimeout: "ran into the session timeout",
	diagnose.JoinSyncRace:   "stalled before SyncGroup",
}

// describeTrigger continues a common headline with the timer that evicted most of its groups.
func (c Course) describeTrigger() string {
	var most diagnose.Class
	counts := map[diagnose.Class]int{}
	for _, g := range c.Groups {
		if g.Trigger != "" {
			if counts[g.Trigger]++; counts[g.Trigger] > counts[most] {
				most = g.Trigger
			}
		}
	}
	switch counts[most] {
	case 0:
		return ""
	case len(c.Groups):
		return " and " + triggerWords[most]
	}
	return ", and " + say.Count(counts[most]) + " " + triggerWords[most]
}

func listNames(names []string, most int) string {
	if len(names) > most {
		names = append(names[:most:most], say.Count(len(names)-most)+" more")
	}
	return say.List(names)
}

func describeShared(s Shared, d *diagnose.Diagnosis) string {
	var shared []string
	for _, x := range [][2]string{{"topic", s.Topic}, {"host", s.Host}, {"client id", s.Client}, {"coordinator", s.Coordinator}} {
		if x[1] != "" {
			shared = append(shared, x[0]+" "+Clean(x[1], maxName))
		}
	}
	words := "They share no topic or host."
	if len(shared) > 0 {
		words = "They share " + say.List(shared) + "."
	}
	unwell := slices.ContainsFunc(d.Health, func(h diagnose.Health) bool { return subjects.Parse(h.Subject).Kind != subjects.Group && !h.Healthy() })
	if !unwell && s.Topic == "" && s.Host == "" {
		words += " Kafka is healthy, so look for something that they all depend on."
	}
	return words
}

// CallReply is the mention of those who have to act now.
func CallReply(v View) Message {
	card := root(v)
	return replied(Message{Title: append(bold("Act now: "), card.Title[1]), Summary: T("Press Acknowledge above if you are on it.")}, v)
}

// BackReply says that the trouble is back, and as what.
func BackReply(v View) Message {
	card := root(v)
	return replied(Message{Title: append(bold("It is back: "), card.Title[1]), Summary: card.Summary}, v)
}

// Marked is a headline with its urgency.
func Marked(u diagnose.Urgency, headline string) Rich {
	return headed(cmp.Or(marks[u], marks[diagnose.UrgencyUnknown]), Clean(headline, maxHeadline))
}
