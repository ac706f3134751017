package wording

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The card of a common outage: groups that stopped together. Its diagnosis is that of one of them, the leading group.

// How many groups of a common outage the headline names, and how many the card.
const (
	groupsInHeadline = 3
	groupsOnCard     = 40
)

// replyPrefixWidth is the width that a reply may put before the card's headline, as in "It is back: ".
const replyPrefixWidth = 14

// tellCommonOutage writes the card of groups that stopped together.
func tellCommonOutage(card *richtext.Message, view View, urgency mark) {
	history := view.History

	var headlines []string // the longest wording first
	switch {
	case history.Stage.hasRecovered():
		headlines = []string{describeResumed(view)}
		tellGroupsRecovered(card, view)
	case !slices.ContainsFunc(history.Groups, StoppedGroup.isUnhealthy):
		headlines = history.listStoppedHeadlines("had stopped")
		card.Summary = lines{now: richtext.T("They look healthy. I'm checking that they stay so, and will update this card.")}.label()
	default:
		headlines = history.listStoppedHeadlines("stopped")
		tellGroupsStopped(card, view)

		isUrgent := slices.ContainsFunc(history.Groups, func(g StoppedGroup) bool { return g.Urgent })
		if isUrgent && !view.isPlanned() {
			urgency = view.markMuted(marks[diagnose.ActNow])
		}
	}

	if history.Stage.isHidden() {
		card.Summary = lines{now: describeNow(view, primary(view), headline{})}.label()
	}

	text, named := fitGroups(headlines, history.listGroupNames(), urgency.measureRoom()-replyPrefixWidth)
	card.Title = makeTitle(urgency, text)
	card.Also = nil

	if named < len(history.Groups) {
		card.Details = describeGroupList(history)
	}
}

// tellGroupsRecovered writes the summary and the step for a common outage that is over.
func tellGroupsRecovered(card *richtext.Message, view View) {
	example := richtext.AsSentence(namePast(primary(view)))
	card.Summary = lines{
		why:   markSentences("They had stopped together; for example, " + example),
		now:   markSentences(describeAftermath(view, headline{})),
		soFar: view.History.harmOf(primary(view)).worst(),
	}.label()

	if needsFollowUp(view) {
		extendStep(card, view, view.isOtherToFollowUp)
	}
}

// tellGroupsStopped writes the summary and the step for a common outage in which some group is still unhealthy.
func tellGroupsStopped(card *richtext.Message, view View) {
	history := view.History

	// The card's step is the leading group's, and of no use once that group is well.
	unhealthy := history.selectGroups(StoppedGroup.isUnhealthy)
	if !slices.Contains(unhealthy, nameLead(view)) {
		card.Next, card.Step = nil, nil
		card.Diff = ""
	}

	var example string
	if len(card.Next) > 0 && !history.Past.Kept {
		example = "For example, " + richtext.AsSentence(headlineInSentence(primary(view)))
	}

	card.Summary = lines{
		soFar: markSentences(describeWatch(view, primary(view))),
		why:   markSentences(say.Join(describeShared(history, view.Diagnosis), example)),
		now:   markSentences(say.Join(history.describeGroups())),
	}.label()

	if !view.isPlanned() {
		extendStep(card, view, StoppedGroup.isUnhealthy)
	}
}

// describeResumed is the headline of a common outage that is over, without the groups' names.
func describeResumed(view View) string {
	groups := say.Count(len(view.History.Groups)) + " groups"
	if clients.ReaderProfileOf(primary(view).Reader.Kind).Standby {
		return groups + " get offsets again"
	}
	return groups + " are reading again"
}

// listStoppedHeadlines words "3 groups stopped committing" with the time and the trigger, with the trigger alone, and
// with neither.
func (c History) listStoppedHeadlines(verb string) []string {
	earliest := slices.MinFunc(c.Groups, func(a, b StoppedGroup) int { return a.Since.Compare(b.Since) }).Since
	stoppedLater := func(g StoppedGroup) bool { return g.Since.Sub(earliest) >= time.Minute }

	when := " at " + say.Clock(earliest)
	if slices.ContainsFunc(c.Groups, stoppedLater) {
		when = " from " + say.Clock(earliest)
	}

	stopped := say.Count(len(c.Groups)) + " groups " + verb + " committing"
	trigger := c.describeTrigger()

	return []string{stopped + when + trigger, stopped + trigger, stopped}
}

var triggerWords = map[diagnose.Class]string{
	diagnose.PollInterval:   "exceeded max.poll.interval.ms",
	diagnose.SessionTimeout: "ran into the session timeout",
	diagnose.JoinSyncRace:   "stalled before SyncGroup",
}

// describeTrigger continues a common outage's headline with the timer that evicted most of its groups.
func (c History) describeTrigger() string {
	var commonest diagnose.Class
	counts := map[diagnose.Class]int{}

	for _, group := range c.Groups {
		if group.Trigger == "" {
			continue
		}

		counts[group.Trigger]++
		if counts[group.Trigger] > counts[commonest] {
			commonest = group.Trigger
		}
	}

	switch counts[commonest] {
	case 0:
		return ""
	case len(c.Groups):
		return " and " + triggerWords[commonest]
	}

	return " (" + say.Count(counts[commonest]) + " " + triggerWords[commonest] + ")"
}

// fitGroups returns the first of the wordings that has room for a name, with as many names as fit and a count of the
// others. named is how many stand there whole.
func fitGroups(wordings, names []string, room int) (headline string, named int) {
	limit := groupsInHeadline
	if len(names) <= limit+1 {
		limit = len(names)
	}

	for _, wording := range wordings {
		for n := limit; n > 0; n-- {
			headline = wording + ": " + richtext.CountRest(names, n)
			if measureWidth(headline) <= room {
				return headline, n
			}
		}
	}

	return headline, 0 // the shortest, which the title will cut
}

// describeShared says what the groups have in common, and where to look if that is nothing in Kafka.
func describeShared(history History, diagnosis *diagnose.Diagnosis) string {
	shared := history.Shared

	var traits []string
	add := func(label, name string) {
		if name != "" {
			traits = append(traits, label+" "+richtext.Clean(name, richtext.MaxName))
		}
	}

	add("topic", shared.Topic)
	add("host", shared.Host)
	add("client id", shared.Client)
	add("coordinator", shared.Coordinator)

	// Only the topic is denied: behind a sidecar, or without members, the groups' hosts aren't known.
	words := "They share no topic."
	if len(traits) > 0 {
		words = "They share " + say.List(traits) + "."
	}

	isKafkaUnhealthy := slices.ContainsFunc(diagnosis.Health, func(h diagnose.Health) bool {
		return !isGroupSubject(h.Subject) && !h.Healthy()
	})
	haveOwnChanges := slices.ContainsFunc(history.Groups, func(g StoppedGroup) bool { return g.AfterLikeChange })
	shareTopicOrHost := shared.Topic != "" || shared.Host != ""

	if !isKafkaUnhealthy && !haveOwnChanges && !shareTopicOrHost {
		words += " Kafka is healthy; they may share a dependency."
	}

	return words
}

// describeGroups says which groups are still stopped, once that isn't all of them, and which aren't confirmed healthy.
func (c History) describeGroups() string {
	stopped := c.selectGroups(func(g StoppedGroup) bool { return !g.Well && !g.Unsettled })
	unsettled := c.selectGroups(func(g StoppedGroup) bool { return g.Unsettled })

	words := ""
	if len(stopped) > 0 && len(stopped) < len(c.Groups) {
		words = " Still stopped: " + richtext.ListNames(stopped, groupsInHeadline) + "."
	}
	if len(unsettled) > 0 {
		words += " Not confirmed healthy yet: " + richtext.ListNames(unsettled, groupsInHeadline) + "."
	}

	return words
}

// extendStep says which group the card's step is for, and what to do about the others that need one.
func extendStep(card *richtext.Message, view View, needsStep func(StoppedGroup) bool) {
	history := view.History
	if len(card.Next) == 0 {
		if waiting := history.selectGroups(needsStep); len(waiting) > 0 {
			card.Next, card.Step = referToCommand(waiting), nil
		}
		card.Command = ""
		card.Diff = ""
		card.Avoid = nil
		card.Outcomes = nil
		return
	}

	card.Next = append(richtext.T("for group "+nameLead(view)+", "), card.Next...)

	isOther := func(g StoppedGroup) bool { return needsStep(g) && !view.isLead(g) }
	alike := history.selectGroups(func(g StoppedGroup) bool { return isOther(g) && view.takesLeadsStep(g) })
	unlike := history.selectGroups(func(g StoppedGroup) bool { return isOther(g) && !view.takesLeadsStep(g) })

	if len(alike) > 0 {
		card.Next = append(card.Next, richtext.Span{Text: " Do the same for " + richtext.ListNames(alike, groupsInHeadline) + "."})
	}
	if len(unlike) > 0 {
		card.Next = slices.Concat(card.Next, richtext.T(" Then "), referToCommand(unlike))
	}
}

// takesLeadsStep reports whether the card's step fits another group of the outage too.
func (v View) takesLeadsStep(group StoppedGroup) bool {
	if v.Step != nil && IsAboutChange(v.Step.ID) { // that change was the leading group's own
		return false
	}

	finding := primary(v)
	leadHangsTogether := slices.ContainsFunc(v.History.Groups, func(g StoppedGroup) bool { return g.Together && v.isLead(g) })
	if group.Class != finding.Class || group.Together != leadHangsTogether {
		return false
	}

	if group.Reader == finding.Reader.Kind {
		return true
	}
	return takesPlainSteps(group.Reader) && takesPlainSteps(finding.Reader.Kind)
}

// referToCommand is the step for groups whose own diagnosis the card doesn't have.
func referToCommand(groups []string) richtext.Rich {
	rest := " for that group's step."
	if len(groups) > 1 {
		rest = " for that group's step, and likewise for " + richtext.ListNames(groups[1:], groupsInHeadline) + "."
	}
	return richtext.Rich{{Text: "ask "}, {Text: "/kafka-diagnose group " + groups[0], Style: richtext.Code}, {Text: rest}}
}

// nameLead names the group whose diagnosis the card has.
func nameLead(view View) string {
	return richtext.Clean(diagnose.ParseSubject(primary(view).Subject).Name, richtext.MaxLine)
}

func (v View) isLead(group StoppedGroup) bool {
	return richtext.Clean(group.Name, richtext.MaxLine) == nameLead(v)
}

// isOtherToFollowUp reports whether a group beside the leading one has a step left after its recovery.
func (v View) isOtherToFollowUp(group StoppedGroup) bool { return group.FollowUp && !v.isLead(group) }

func (g StoppedGroup) isUnhealthy() bool { return !g.Well }

func (c History) listGroupNames() []string {
	return c.selectGroups(func(StoppedGroup) bool { return true })
}

// selectGroups returns the cleaned names of the groups that keep selects, sorted.
func (c History) selectGroups(keep func(StoppedGroup) bool) []string {
	var names []string
	for _, group := range c.Groups {
		if keep(group) {
			names = append(names, richtext.Clean(group.Name, richtext.MaxLine))
		}
	}

	slices.Sort(names)
	return names
}

// listGroups adds the groups of a common outage as a detail, where the headline has no room for them.
func listGroups(card *richtext.Message, history History) {
	names := history.listGroupNames()
	areTooMany := len(names) > groupsInHeadline+1
	areTooWide := len(names) > 0 && measureWidth(say.List(names)) > maxHeader/2

	if areTooMany || areTooWide {
		card.Details = describeGroupList(history)
	}
}

func describeGroupList(history History) []richtext.Detail {
	names := richtext.ListNames(history.listGroupNames(), groupsOnCard)
	return []richtext.Detail{{Title: "Groups:", Text: richtext.T(names)}}
}

// ConcurrentEvents is what else happened at the time of a card's trouble.
type ConcurrentEvents struct {
	// Rebalances counts those of the card's group, where its diagnosis doesn't.
	Rebalances int
	// Slowed and Stopped are groups with cards of their own. Recovered were on this card.
	Slowed, Stopped, Recovered []string
}

// describeGroups says in a sentence each which other groups slowed down, stopped and recovered; nil without any.
func (c ConcurrentEvents) describeGroups() richtext.Rich {
	var sentences []string
	add := func(groups []string, singular, plural string) {
		if len(groups) == 0 {
			return
		}

		names := make([]string, len(groups))
		for i, group := range groups {
			names[i] = richtext.Clean(group, richtext.MaxName)
		}
		slices.Sort(names)

		who := say.Fitting(len(names), "Group ", "Groups ") + richtext.ListNames(names, groupsInHeadline)
		sentences = append(sentences, who+say.Fitting(len(names), singular, plural))
	}

	const (
		slowed  = " slowed down then too, perhaps by chance."
		stopped = " stopped then too, perhaps by chance."
	)

	add(c.Slowed, slowed, slowed)
	add(c.Stopped, stopped, stopped)
	add(c.Recovered, " had stopped too, and has recovered.", " had stopped too, and have recovered.")

	if len(sentences) == 0 {
		return nil
	}
	return richtext.T(strings.Join(sentences, " "))
}
