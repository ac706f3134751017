package playbooks

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// What a card says of several brokers.

// Bounds on the brokers that a card names in one list, and on those that get a sentence of their own.
const (
	maxListedBrokers   = 5
	maxBrokerSentences = 2
)

func tellRollingRestart(m *Message, v View) {
	c := v.Course
	trouble := slices.IndexFunc(c.BrokerFindings, func(f diagnose.Finding) bool { return Urgency(f) != diagnose.NothingToDo })
	urgency := marks[diagnose.NothingToDo]
	summary := "I'll say so if a broker stays offline or a partition goes offline."

	switch {
	case v.Phase == PhaseResolved && trouble >= 0:
		urgency.words = "Over"
		summary = "Its own errors were harmless. It doesn't explain this: " + asSentence(nameFinding(c.BrokerFindings[trouble]))
	case v.Phase == PhaseResolved:
		urgency.words = "Over"
		summary = "The FETCH_SESSION_ID_NOT_FOUND errors came from it, and were harmless."
	case trouble >= 0:
		urgency = marks[Urgency(c.BrokerFindings[trouble])]
	default:
		summary = "Any FETCH_SESSION_ID_NOT_FOUND errors come from it, and are harmless. " + summary
	}

	m.Title = makeTitle(urgency, "Rolling restart: "+c.describeRoll())
	m.Summary = markTerms(summary)
	m.Also = nil
	m.Next = nil
	m.Command = ""
}

// describeRoll counts the brokers that have restarted. The others may be up and wait for their turn.
func (c Course) describeRoll() string {
	if c.BrokersBack == c.Brokers {
		return fmt.Sprintf("all %d brokers are back", c.Brokers)
	}

	restarted := fmt.Sprintf("%d of %d brokers %s restarted", c.BrokersBack, c.Brokers, say.Fitting(c.BrokersBack, "has", "have"))
	if len(c.BrokersOffline) == 0 {
		return restarted + ", and all are up"
	}

	return restarted + ", and " + c.describeOffline()
}

func (c Course) describeOffline() string {
	var offline []string
	for _, id := range c.BrokersOffline {
		offline = append(offline, fmt.Sprint(id))
	}
	return nameBrokers(offline) + " " + say.Fitting(len(offline), "is", "are") + " offline"
}

func nameBrokers(ids []string) string {
	return say.Fitting(len(ids), "broker ", "brokers ") + listNames(ids, maxListedBrokers)
}

// tellOtherBrokers makes the open card of a restart or a cache say how each of its other brokers is doing.
func tellOtherBrokers(m *Message, v View, shown diagnose.Finding) {
	c := v.Course
	isOpen := v.Phase != PhaseResolved && !v.Gone && c.Closure.As == ""
	isOfCaches := shown.Class == diagnose.RestartBurst || shown.Class.Is(diagnose.FullCache) || c.Brokers > 0 ||
		slices.ContainsFunc(c.BrokerFindings, func(f diagnose.Finding) bool { return isSameFinding(f, shown) })

	if !isOpen || !isOfCaches {
		return
	}

	others := slices.DeleteFunc(slices.Clone(c.BrokerFindings), func(f diagnose.Finding) bool {
		isCounted := c.Brokers > 0 && f.Class == diagnose.RestartBurst
		return isCounted || isSameFinding(f, shown)
	})

	if len(others) == 0 {
		return
	}

	if len(m.Also) > 0 { // it must not name one of them again
		rest := *v.Diagnosis
		rest.Findings = slices.DeleteFunc(slices.Clone(rest.Findings), func(f diagnose.Finding) bool {
			return slices.ContainsFunc(others, func(o diagnose.Finding) bool { return isSameFinding(o, f) })
		})

		if slices.ContainsFunc(others, func(o diagnose.Finding) bool { return rest.ErrorName.CanComeFrom(o.Class) }) {
			rest.ErrorNote = "" // they are the answer about the error
		}

		m.Also = buildAlsoLine(v, rest)
	}

	m.Also = joinSentences(m.Also, describeBrokers(others, shown.Subject))
}

func isSameFinding(a, b diagnose.Finding) bool { return a.Class == b.Class && a.Subject == b.Subject }

// describeBrokers tells the trouble that goes on, then who only restarted, then where it is over. The card's own broker
// has not only restarted.
func describeBrokers(all []diagnose.Finding, own string) Rich {
	var line Rich
	var more, restarted, restartedEarlier, over []string
	add := func(words string) { line = joinSentences(line, T(asSentence(say.Upper(words)))) }

	told := 0
	for _, f := range all {
		id := Clean(subjects.Parse(f.Subject).Name, maxName)
		switch {
		case f.Class == diagnose.RestartBurst && f.IsOver():
			restartedEarlier = append(restartedEarlier, id)
		case f.Class == diagnose.RestartBurst && f.Subject != own:
			restarted = append(restarted, id)
		case f.Class != diagnose.RestartBurst && f.IsOver():
			over = append(over, id)
		case told < maxBrokerSentences:
			add(nameFinding(f))
			told++
		default:
			more = append(more, id)
		}
	}

	if len(more) > 0 {
		add("there are findings on " + nameBrokers(more) + " too")
	}
	if len(restarted) > 0 {
		add(nameBrokers(restarted) + " only restarted")
	}
	if len(restartedEarlier) > 0 {
		add("the restart burst on " + nameBrokers(restartedEarlier) + " is over")
	}

	if len(over) > 0 {
		add("the trouble on " + nameBrokers(over) + " is over")
	}

	return line
}
