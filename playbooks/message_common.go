package playbooks

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// How many groups of a common outage the headline names, and how many the card.
const groupsInHeadline, groupsOnCard = 3, 40

// tellCommonOutage writes the card of groups that stopped together. The diagnosis is that of one of them.
func tellCommonOutage(m *Message, v View, urgency mark) {
	c, f := v.Course, primary(v)
	since := slices.MinFunc(c.Groups, func(a, b StoppedGroup) int { return a.Since.Compare(b.Since) }).Since
	count, trigger, when := say.Count(len(c.Groups))+" groups", c.describeTrigger(), " at "

	if slices.ContainsFunc(c.Groups, func(g StoppedGroup) bool { return g.Since.Sub(since) >= time.Minute }) {
		when = " from "
	}

	sayStopped := func(verb string) []string {
		stopped := count + verb + " committing"
		return []string{stopped + when + say.Clock(since) + trigger, stopped + trigger, stopped}
	}

	unwell := c.selectGroups(func(g StoppedGroup) bool { return !g.Well })
	var heads []string
	switch {
	case !c.Recovered.IsZero():
		resumed := count + " are reading again"
		if readers.Of(f.Reader.Kind).Standby {
			resumed = count + " get offsets again"
		}

		heads = []string{resumed}
		m.Summary = describeAftermath(v, "They had stopped together; for example, "+asSentence(namePast(f)))
		if needsFollowUp(v) {
			extendStep(m, v, v.isOtherToFollowUp)
		}
	case len(unwell) == 0:
		heads = sayStopped(" had stopped")
		m.Summary = T("They look healthy now. I'm checking that they stay so, and will update this card.")
	default:
		heads = sayStopped(" stopped")
		m.Summary = markTerms(Clean(describeShared(c, v.Diagnosis)+c.describeGroups(), maxSummary))
		if !v.isPlanned() && slices.ContainsFunc(c.Groups, func(g StoppedGroup) bool { return g.Urgent }) {
			urgency = v.markMuted(marks[diagnose.ActNow])
		}

		if !slices.Contains(unwell, nameLead(v)) {
			m.Next = nil
		}
		if len(m.Next) > 0 && !c.Kept {
			m.Summary = joinSentences(m.Summary, markTerms("For example, "+asSentence(headlineInSentence(f))))
		}
		if !v.isPlanned() {
			extendStep(m, v, func(g StoppedGroup) bool { return !g.Well })
		}
	}

	headline, named := fitGroups(heads, c.listGroupNames(), urgency.measureRoom()-replyPrefixWidth)
	m.Title = makeTitle(urgency, headline)
	m.Also = nil

	if named < len(c.Groups) {
		m.Details = describeGroupList(c)
	}
}

// Company is what went with the trouble of a card.
type Company struct {
	// Rebalances counts its group's, where the card's diagnosis doesn't.
	Rebalances int
	// Slowed and Stopped are groups with cards of their own. Recovered were on this one.
	Slowed, Stopped, Recovered []string
}

func (c Company) describeRebalances() Rich {
	if c.Rebalances == 0 {
		return nil
	}
	return T("It has rebalanced " + say.Count(c.Rebalances) + " times lately.")
}

func (c Company) describeGroups() Rich {
	var sentences []string
	add := func(groups []string, one, many string) {
		if len(groups) == 0 {
			return
		}

		names := make([]string, len(groups))
		for i, g := range groups {
			names[i] = Clean(g, maxName)
		}

		slices.Sort(names)
		sentences = append(sentences, say.Fitting(len(names), "Group ", "Groups ")+listNames(names, groupsInHeadline)+say.Fitting(len(names), one, many))
	}

	const slowed, stopped = " slowed down in the same minute: look for a shared dependency.", " stopped in the same minute."
	add(c.Slowed, slowed, slowed)
	add(c.Stopped, stopped, stopped)
	add(c.Recovered, " had stopped too, and has recovered.", " had stopped too, and have recovered.")

	if len(sentences) == 0 {
		return nil
	}

	return T(strings.Join(sentences, " "))
}

// replyPrefixWidth is the width that a reply may put before the card's headline, as in "It is back: ".
const replyPrefixWidth = 14

// fitGroups returns the first of heads that has room for a name, with as many names as fit, and how
// many of them stand there whole. The others are counted.
func fitGroups(heads, names []string, room int) (headline string, named int) {
	most := groupsInHeadline
	if len(names) <= most+1 {
		most = len(names)
	}

	for _, head := range heads {
		for named = most; named > 0; named-- {
			if headline = head + ": " + countRest(names, named); measureWidth(headline) <= room {
				return headline, named
			}
		}
	}

	return headline, 0
}

// describeGroups says which groups are still stopped, once that isn't all of them.
func (c Course) describeGroups() string {
	stopped := c.selectGroups(func(g StoppedGroup) bool { return !g.Well && !g.Unsettled })
	unsettled := c.selectGroups(func(g StoppedGroup) bool { return g.Unsettled })
	words := ""

	if len(stopped) > 0 && len(stopped) < len(c.Groups) {
		words = " Still stopped: " + listNames(stopped, groupsInHeadline) + "."
	}
	if len(unsettled) > 0 {
		words += " Not confirmed healthy yet: " + listNames(unsettled, groupsInHeadline) + "."
	}

	return words
}

// nameLead names the group whose diagnosis the card has.
func nameLead(v View) string { return Clean(subjects.Parse(primary(v).Subject).Name, maxLine) }

func (v View) isOtherToFollowUp(g StoppedGroup) bool {
	return g.FollowUp && Clean(g.Name, maxLine) != nameLead(v)
}

// needsFollowUp reports whether a card that has ended leaves a step, for any of its groups.
func needsFollowUp(v View) bool {
	c := v.Course
	others := slices.ContainsFunc(c.Groups, v.isOtherToFollowUp)
	return shownStep(v) != nil || ((others || c.Missing > 0) && !c.Recovered.IsZero() && c.Closure.As == "" && !c.Retired && !c.Fix.wasMade())
}

// extendStep says which group the step is for, and what to do about the others that need one.
func extendStep(m *Message, v View, needsStep func(StoppedGroup) bool) {
	c, f, lead := v.Course, primary(v), nameLead(v)
	if len(m.Next) == 0 {
		m.Next = referToCommand(c.selectGroups(needsStep))
		m.Command = ""
		m.Avoid = nil
		return
	}

	m.Next = append(T("for group "+lead+", "), m.Next...)
	isOther := func(g StoppedGroup) bool { return needsStep(g) && Clean(g.Name, maxLine) != lead }
	leadsTogether := slices.ContainsFunc(c.Groups, func(g StoppedGroup) bool { return Clean(g.Name, maxLine) == lead && g.Together })
	isLeadsOwn := v.Step != nil && isAboutChange(v.Step.ID)
	hasSameSteps := func(kind diagnose.ReaderKind) bool {
		return kind == f.Reader.Kind || (readers.Of(kind).TakesPlainSteps() && readers.Of(f.Reader.Kind).TakesPlainSteps())
	}
	isAlike := func(g StoppedGroup) bool {
		return g.Class == f.Class && g.Together == leadsTogether && hasSameSteps(g.Reader) && !isLeadsOwn
	}

	if alike := c.selectGroups(func(g StoppedGroup) bool { return isOther(g) && isAlike(g) }); len(alike) > 0 {
		m.Next = append(m.Next, Span{Text: " Do the same for " + listNames(alike, groupsInHeadline) + "."})
	}
	if unlike := c.selectGroups(func(g StoppedGroup) bool { return isOther(g) && !isAlike(g) }); len(unlike) > 0 {
		m.Next = slices.Concat(m.Next, T(" Then "), referToCommand(unlike))
	}
}

// referToCommand is the step for groups whose own diagnosis the card doesn't have.
func referToCommand(groups []string) Rich {
	rest := " for that group's step."
	if len(groups) > 1 {
		rest = " for that group's step, and likewise for " + listNames(groups[1:], groupsInHeadline) + "."
	}
	return Rich{{Text: "ask "}, {Text: "/kafka-diagnose group " + groups[0], Style: Code}, {Text: rest}}
}

func (c Course) listGroupNames() []string {
	return c.selectGroups(func(StoppedGroup) bool { return true })
}

// selectGroups returns names, sorted.
func (c Course) selectGroups(keep func(StoppedGroup) bool) (names []string) {
	for _, g := range c.Groups {
		if keep(g) {
			names = append(names, Clean(g.Name, maxLine))
		}
	}
	slices.Sort(names)
	return names
}

// listGroups adds the groups of a common outage where the headline has no room for them.
func listGroups(m *Message, c Course) {
	names := c.listGroupNames()
	if len(names) > groupsInHeadline+1 || (len(names) > 0 && measureWidth(say.List(names)) > maxHeader/2) {
		m.Details = describeGroupList(c)
	}
}

func describeGroupList(c Course) []Detail {
	return []Detail{{Title: "Groups:", Text: T(listNames(c.listGroupNames(), groupsOnCard))}}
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

	return " (" + say.Count(counts[most]) + " " + triggerWords[most] + ")"
}

// listNames counts those beyond most, unless that is only one.
func listNames(names []string, most int) string {
	if len(names) > most+1 {
		return countRest(names, most)
	}
	return say.List(names)
}

// countRest lists the first n names and counts the others.
func countRest(names []string, n int) string {
	if len(names) > n {
		names = append(names[:n:n], say.Count(len(names)-n)+" more")
	}
	return say.List(names)
}

func describeShared(c Course, d *diagnose.Diagnosis) string {
	var shared []string
	s, haveOwnChanges := c.Shared, slices.ContainsFunc(c.Groups, func(g StoppedGroup) bool { return g.AfterLikeChange })
	for _, x := range [][2]string{{"topic", s.Topic}, {"host", s.Host}, {"client id", s.Client}, {"coordinator", s.Coordinator}} {
		if x[1] != "" {
			shared = append(shared, x[0]+" "+Clean(x[1], maxName))
		}
	}

	words := "They share no topic." // behind a sidecar, or without members, their hosts aren't known
	if len(shared) > 0 {
		words = "They share " + say.List(shared) + "."
	}

	unwell := slices.ContainsFunc(d.Health, func(h diagnose.Health) bool { return subjects.Parse(h.Subject).Kind != subjects.Group && !h.Healthy() })
	if !unwell && !haveOwnChanges && s.Topic == "" && s.Host == "" {
		words += " Kafka is healthy; they may share a dependency."
	}

	return words
}
