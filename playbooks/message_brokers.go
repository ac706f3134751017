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

// tellRollingRestart writes the card of a rolling restart. It is green unless some broker's cache has trouble of its
// own while the alert fires.
func tellRollingRestart(card *Message, view View) {
	const promise = "I'll say so if a broker stays offline or a partition goes offline."

	findings := view.Course.BrokerFindings
	trouble := slices.IndexFunc(findings, func(f diagnose.Finding) bool { return Urgency(f) != diagnose.NothingToDo })
	hasTrouble := trouble >= 0

	urgency := marks[diagnose.NothingToDo]
	var summary string

	switch {
	case view.Phase == PhaseResolved && hasTrouble:
		urgency.words = "Over"
		summary = "Its own errors were harmless. It doesn't explain this: " + asSentence(nameFinding(findings[trouble]))
	case view.Phase == PhaseResolved:
		urgency.words = "Over"
		summary = "The FETCH_SESSION_ID_NOT_FOUND errors came from it, and were harmless."
	case hasTrouble:
		urgency = marks[Urgency(findings[trouble])]
		summary = promise
	default:
		summary = "Any FETCH_SESSION_ID_NOT_FOUND errors come from it, and are harmless. " + promise
	}

	card.Title = makeTitle(urgency, "Rolling restart: "+view.Course.describeRoll())
	card.Summary = markTerms(summary)
	card.Also = nil
	card.Outcomes = nil
	card.Next = nil
	card.Command = ""
	card.Diff = ""
}

// describeRoll counts the brokers that have restarted. The others may be up and wait for their turn.
func (c Course) describeRoll() string {
	if c.BrokersBack == c.Brokers {
		return fmt.Sprintf("all %d brokers are back", c.Brokers)
	}

	verb := say.Fitting(c.BrokersBack, "has", "have")
	restarted := fmt.Sprintf("%d of %d brokers %s restarted", c.BrokersBack, c.Brokers, verb)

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
func tellOtherBrokers(card *Message, view View, shown diagnose.Finding) {
	course := view.Course
	isOpen := view.Phase != PhaseResolved && !view.Gone && !course.isClosed()
	isRollingRestart := course.Brokers > 0
	hasCacheCause := shown.Class == diagnose.RestartBurst || shown.Class.Is(diagnose.FullCache)
	isOfCaches := isRollingRestart || hasCacheCause || containsFinding(course.BrokerFindings, shown)

	if !isOpen || !isOfCaches {
		return
	}

	others := without(course.BrokerFindings, func(f diagnose.Finding) bool {
		isCountedInHeadline := isRollingRestart && f.Class == diagnose.RestartBurst
		return isCountedInHeadline || isSameFinding(f, shown)
	})

	if len(others) > 0 && len(card.Also) > 0 {
		card.Also = buildAlsoLineWithout(view, others)
	}

	// The other causes of these errors warn against the larger cache that such a broker needs.
	if !shown.Class.Is(diagnose.FullCache) && slices.ContainsFunc(others, isFullCache) {
		card.Avoid = nil
	}

	others = without(others, func(f diagnose.Finding) bool {
		isFixed := slices.Contains(course.BrokersFixed, subjects.Parse(f.Subject).Name)
		return isFixed && Urgency(f) == diagnose.NothingToDo
	})

	card.Also = joinSentences(card.Also, course.describeRollout())
	card.Also = joinSentences(card.Also, describeBrokers(others, shown.Subject))
}

func isFullCache(f diagnose.Finding) bool {
	return f.Class.Is(diagnose.FullCache) && Urgency(f) != diagnose.NothingToDo
}

// describeRollout says which brokers have got more cache slots, and which need them. It is nil where the headline's
// broker is the only one.
func (c Course) describeRollout() Rich {
	fixed := len(c.BrokersFixed)
	left := len(c.BrokersToFix)

	switch {
	case fixed+left < 2:
		return nil
	case fixed == 0:
		return T(say.Upper(nameBrokers(c.BrokersToFix)) + " need more slots.")
	case left == 0:
		return T("The fix is in on " + nameBrokers(c.BrokersFixed) + ".")
	}

	return T(fmt.Sprintf("The fix is in on %s (%d of %d), and %s still %s it.",
		nameBrokers(c.BrokersFixed), fixed, fixed+left, nameBrokers(c.BrokersToFix), say.Fitting(left, "needs", "need")))
}

// buildAlsoLineWithout is [buildAlsoLine] without findings that the card tells elsewhere.
func buildAlsoLineWithout(view View, told []diagnose.Finding) Rich {
	rest := *view.Diagnosis
	rest.Findings = without(rest.Findings, func(f diagnose.Finding) bool { return containsFinding(told, f) })

	explainsError := func(f diagnose.Finding) bool { return rest.ErrorName.CanComeFrom(f.Class) }
	if slices.ContainsFunc(told, explainsError) {
		rest.ErrorNote = "" // the told findings are the answer about the error
	}

	return buildAlsoLine(view, rest)
}

func isSameFinding(a, b diagnose.Finding) bool { return a.Class == b.Class && a.Subject == b.Subject }

func containsFinding(findings []diagnose.Finding, finding diagnose.Finding) bool {
	return slices.ContainsFunc(findings, func(other diagnose.Finding) bool { return isSameFinding(other, finding) })
}

// describeBrokers tells the trouble that goes on, then which brokers only restarted, then where it is over. The card's
// own subject has other trouble, so it is never said to have only restarted.
func describeBrokers(findings []diagnose.Finding, cardSubject string) Rich {
	var sentences []string
	var untold, restarted, restartedEarlier, over []string // brokers' ids

	for _, finding := range findings {
		id := Clean(subjects.Parse(finding.Subject).Name, maxName)
		isRestart := finding.Class == diagnose.RestartBurst

		switch {
		case isRestart && finding.IsOver():
			restartedEarlier = append(restartedEarlier, id)
		case isRestart && finding.Subject != cardSubject:
			restarted = append(restarted, id)
		case finding.IsOver():
			over = append(over, id)
		case len(sentences) < maxBrokerSentences:
			sentences = append(sentences, nameFinding(finding))
		default:
			untold = append(untold, id)
		}
	}

	if len(untold) > 0 {
		sentences = append(sentences, "there are findings on "+nameBrokers(untold)+" too")
	}
	if len(restarted) > 0 {
		sentences = append(sentences, nameBrokers(restarted)+" only restarted")
	}
	if len(restartedEarlier) > 0 {
		sentences = append(sentences, "the restart burst on "+nameBrokers(restartedEarlier)+" is over")
	}
	if len(over) > 0 {
		sentences = append(sentences, "the trouble on "+nameBrokers(over)+" is over")
	}

	var line Rich
	for _, sentence := range sentences {
		line = joinSentences(line, T(asSentence(say.Upper(sentence))))
	}

	return line
}
