package wording

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// What a card says of several brokers.

// Bounds on the brokers that a card names in one list, and on those that get a sentence of their own.
const (
	maxListedBrokers   = 5
	maxBrokerSentences = 2
)

// tellRollingRestart writes the card of a rolling restart. It is green unless some broker's cache has trouble that
// is on no other card while the alert fires.
func tellRollingRestart(card *richtext.Message, view View) {
	const promise = "I'll say so if a broker stays offline or a partition goes offline."
	const otherThread = "The full fetch session cache has a thread of its own."

	findings := view.History.Brokers.Caches
	trouble := slices.IndexFunc(findings, func(f diagnose.Finding) bool { return Urgency(f) != diagnose.NothingToDo })
	hasTrouble := trouble >= 0

	urgency := marks[diagnose.NothingToDo]
	var summary string

	switch {
	case view.Phase == PhaseResolved && hasTrouble:
		urgency.words = "Over"
		summary = "Its own errors were harmless. It doesn't explain this: " + richtext.AsSentence(nameFinding(findings[trouble]))
	case view.Phase == PhaseResolved && view.History.Brokers.CacheElsewhere:
		urgency.words = "Over"
		summary = "Its own errors were harmless. " + otherThread
	case view.Phase == PhaseResolved:
		urgency.words = "Over"
		summary = "The FETCH_SESSION_ID_NOT_FOUND errors came from it, and were harmless."
	case hasTrouble:
		urgency = marks[Urgency(findings[trouble])]
		summary = promise
	case view.History.Brokers.CacheElsewhere:
		summary = "Its own errors are harmless. " + otherThread + " " + promise
	default:
		summary = "Any FETCH_SESSION_ID_NOT_FOUND errors come from it, and are harmless. " + promise
	}

	card.Title = makeTitle(urgency, "Rolling restart: "+view.History.Brokers.describeRoll())
	card.Summary = richtext.MarkTerms(summary)
	card.Also = nil
	card.Outcomes = nil
	card.Next, card.Step = nil, nil
	card.Command = ""
	card.Diff = ""
}

// describeRoll counts the brokers that have restarted. The others may be up and wait for their turn.
func (b Brokers) describeRoll() string {
	if b.Back == b.Rolling {
		return fmt.Sprintf("all %d brokers are back", b.Rolling)
	}

	verb := say.Fitting(b.Back, "has", "have")
	restarted := fmt.Sprintf("%d of %d brokers %s restarted", b.Back, b.Rolling, verb)

	if len(b.Offline) == 0 {
		return restarted + ", and all are up"
	}
	return restarted + ", and " + b.describeOffline()
}

func (b Brokers) describeOffline() string {
	var offline []string
	for _, id := range b.Offline {
		offline = append(offline, fmt.Sprint(id))
	}
	return nameBrokers(offline) + " " + say.Fitting(len(offline), "is", "are") + " offline"
}

func nameBrokers(ids []string) string {
	return say.Fitting(len(ids), "broker ", "brokers ") + richtext.ListNames(ids, maxListedBrokers)
}

// tellOtherBrokers makes the open card of a restart or a cache say how each of its other brokers is doing.
func tellOtherBrokers(card *richtext.Message, view View, shown diagnose.Finding) {
	brokers := view.History.Brokers
	isOpen := !view.isGone() && !view.History.isClosed()
	isRollingRestart := brokers.Rolling > 0
	hasCacheCause := shown.Class == diagnose.RestartBurst || shown.Class.Is(diagnose.FullCache)
	isOfCaches := isRollingRestart || hasCacheCause || containsFinding(brokers.Caches, shown)

	if !isOpen {
		return
	}
	if !isOfCaches { // worse trouble has the headline for now
		card.Also = richtext.JoinSentences(card.Also, brokers.describeToFix())
		return
	}

	others := richtext.Without(brokers.Caches, func(f diagnose.Finding) bool {
		isCountedInHeadline := isRollingRestart && f.Class == diagnose.RestartBurst
		return isCountedInHeadline || isSameFinding(f, shown)
	})

	brokers.ToFix = listBrokersToFix(view)
	if len(card.Also) > 0 {
		card.Also = buildAlsoLineWithout(view, slices.Concat(others, listToldByRollout(view, shown)))
	}

	// The other causes of these errors warn against the larger cache that such a broker needs.
	isOtherCause := !shown.Class.Is(diagnose.FullCache) && shown.Family != diagnose.FamilyBasics
	if isOtherCause && (brokers.CacheElsewhere || slices.ContainsFunc(others, isFullCache)) {
		card.Avoid = nil
	}

	rollout := brokers.describeRollout()
	others = richtext.Without(others, func(f diagnose.Finding) bool {
		id := diagnose.ParseSubject(f.Subject).Name
		isFixed := slices.Contains(brokers.Fixed, id) && Urgency(f) == diagnose.NothingToDo
		isToFix := slices.Contains(brokers.ToFix, id) && shown.Class.Is(diagnose.FullCache)
		isInRollout := len(rollout) > 0 && (isFixed || isToFix)
		isPastBurst := f.Class == diagnose.RestartBurst && f.IsOver() && view.History.Stage.isMeasured()

		return isInRollout || isPastBurst
	})

	card.Also = richtext.JoinSentences(card.Also, rollout)
	card.Also = richtext.JoinSentences(card.Also, describeBrokers(others, shown.Subject))
}

// listBrokersToFix returns the ids of the brokers that need more cache slots. An incident knows them through their
// restarts, and a single diagnosis has only its findings.
func listBrokersToFix(view View) (ids []string) {
	if view.History.Stage.isMeasured() {
		return view.History.Brokers.ToFix
	}

	for _, finding := range view.Diagnosis.Findings {
		subject := diagnose.ParseSubject(finding.Subject)
		if subject.Kind == diagnose.SubjectBroker && diagnose.NeedsMoreCacheSlots(finding) {
			ids = append(ids, subject.Name)
		}
	}

	byNumber := func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) }
	slices.SortFunc(ids, byNumber)

	return slices.Compact(ids)
}

// countOtherBrokersToFix continues the headline of a cache that is too small. It is empty if no other broker's is.
func countOtherBrokersToFix(view View, shown diagnose.Finding) string {
	ids := listBrokersToFix(view)
	isOneOfSeveral := len(ids) > 1 && slices.Contains(ids, diagnose.ParseSubject(shown.Subject).Name)
	if !isOneOfSeveral || !shown.Class.Is(diagnose.FullCache) {
		return ""
	}

	return ", and " + say.Plural(len(ids)-1, "other broker needs", "other brokers need") + " more slots too"
}

// listToldByRollout returns the findings that need no sentence beside a cache that is too small: the other such caches,
// and on an incident's card the restarts that come with the fix.
func listToldByRollout(view View, shown diagnose.Finding) (told []diagnose.Finding) {
	if !diagnose.NeedsMoreCacheSlots(shown) {
		return nil
	}

	for _, finding := range view.Diagnosis.Findings[1:] {
		isRestart := finding.Class == diagnose.RestartBurst && view.History.Stage.isMeasured()
		isOtherCache := diagnose.NeedsMoreCacheSlots(finding) && finding.Subject != shown.Subject
		if isRestart || isOtherCache {
			told = append(told, finding)
		}
	}

	return told
}

func isFullCache(f diagnose.Finding) bool {
	return f.Class.Is(diagnose.FullCache) && Urgency(f) != diagnose.NothingToDo
}

// describeRollout says which brokers have got more cache slots, and which need them. It is nil where the headline's
// broker is the only one that needs them, and none has got them.
func (b Brokers) describeRollout() richtext.Rich {
	fixed := len(b.Fixed)
	left := len(b.ToFix)

	switch {
	case fixed == 0 && left < 2:
		return nil
	case fixed == 0:
		return richtext.T(say.Upper(nameBrokers(b.ToFix)) + " need more slots.")
	case left == 0:
		return richtext.T("The fix is live on " + nameBrokers(b.Fixed) + ".")
	}

	return richtext.T(fmt.Sprintf("The fix is live on %s (%d of %d), and %s still %s it.",
		nameBrokers(b.Fixed), fixed, fixed+left, nameBrokers(b.ToFix), say.Fitting(left, "needs", "need")))
}

// describeToFix keeps full caches on a card whose headline is about something else. It is nil without any.
func (b Brokers) describeToFix() richtext.Rich {
	if len(b.ToFix) == 0 {
		return nil
	}

	needs := say.Fitting(len(b.ToFix), "needs", "need")
	return richtext.T(say.Upper(nameBrokers(b.ToFix)) + " still " + needs + " more fetch session slots.")
}

// buildAlsoLineWithout is [buildAlsoLine] without findings that the card tells elsewhere.
func buildAlsoLineWithout(view View, told []diagnose.Finding) richtext.Rich {
	rest := *view.Diagnosis
	rest.Findings = richtext.Without(rest.Findings, func(f diagnose.Finding) bool { return containsFinding(told, f) })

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
func describeBrokers(findings []diagnose.Finding, cardSubject string) richtext.Rich {
	var sentences []string
	var untold, restarted, restartedEarlier, over []string // brokers' ids

	for _, finding := range findings {
		id := richtext.Clean(diagnose.ParseSubject(finding.Subject).Name, richtext.MaxName)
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

	var line richtext.Rich
	for _, sentence := range sentences {
		line = richtext.JoinSentences(line, richtext.T(richtext.AsSentence(say.Upper(sentence))))
	}

	return line
}
