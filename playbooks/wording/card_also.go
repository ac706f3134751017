package wording

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The findings beside the one that leads a card.

// buildAlsoLine writes the line under the summary: the answer about a named error, unless the card leads with it, and
// one more finding. An incident's card leaves most of the other findings to its thread.
func buildAlsoLine(view View, diagnosis diagnose.Diagnosis) richtext.Rich {
	if view.IncidentID != "" {
		areLossesTold := len(describeSecondTrouble(view, primary(view))) > 0
		diagnosis = dropOtherFindings(diagnosis, func(f diagnose.Finding) bool {
			return !view.isOnCard(f) || (areLossesTold && f.Class.Is(diagnose.TellsLosses))
		})

		if slices.ContainsFunc(diagnosis.Findings[1:], view.givesColour) {
			diagnosis = dropOtherFindings(diagnosis, func(f diagnose.Finding) bool { return !view.givesColour(f) })
		}
	}

	if diagnosis.ErrorNote == "" {
		return nameAnotherFinding(diagnosis)
	}

	// The note on the error stands for the findings that can cause it.
	rest := dropOtherFindings(diagnosis, func(f diagnose.Finding) bool { return diagnosis.ErrorName.CanComeFrom(f.Class) })
	note := richtext.MarkTerms(richtext.Clean(diagnosis.ErrorNote, maxSummary))

	return richtext.JoinSentences(note, nameAnotherFinding(rest))
}

// dropOtherFindings returns a copy of the diagnosis without the findings that drop selects. The first one always stays.
func dropOtherFindings(diagnosis diagnose.Diagnosis, drop func(diagnose.Finding) bool) diagnose.Diagnosis {
	others := richtext.Without(diagnosis.Findings[1:], drop)
	diagnosis.Findings = slices.Concat(diagnosis.Findings[:1], others)
	return diagnosis
}

// isOnCard reports whether an incident's card names a further finding. One about another subject stands there only if
// it shares the card's cause, gives the card its colour, or is an outage that a calmer card would hide.
func (v View) isOnCard(finding diagnose.Finding) bool {
	cause := primary(v)
	isWorse := finding.Urgency == diagnose.ActNow && Urgency(cause) != diagnose.ActNow

	return v.isOwnSubject(finding) || finding.Class == cause.Class || v.givesColour(finding) || isWorse
}

// givesColour reports whether a card has the urgency of a further finding, as the leading one is calmer.
func (v View) givesColour(finding diagnose.Finding) bool {
	leading := v.Diagnosis.Primary()
	return !isGroupSubject(leading.Subject) && finding.Urgency == v.Urgency && v.Urgency.Exceeds(Urgency(leading))
}

// listOthers returns the findings beside the first that are worth a mention, those to act on now first.
func listOthers(diagnosis diagnose.Diagnosis) []diagnose.Finding {
	var urgent, rest []diagnose.Finding
	for _, other := range diagnosis.Findings[1:] {
		if !isWorthMention(other, diagnosis.Primary()) {
			continue
		}

		if other.Urgency == diagnose.ActNow {
			urgent = append(urgent, other)
		} else {
			rest = append(rest, other)
		}
	}

	return append(urgent, rest...)
}

// isWorthMention reports whether another finding tells the reader something that the verdict doesn't.
func isWorthMention(other, verdict diagnose.Finding) bool {
	if other.Unrelated {
		needsAttention := other.Urgency.Exceeds(diagnose.UrgencyUnknown)
		return needsAttention && (other.Class.Decides() || other.Urgency == diagnose.ActNow)
	}

	switch {
	case !other.Class.Decides():
		return false
	case other.Subject != verdict.Subject:
		return true
	case other.Class == diagnose.GroupWithoutMembers: // the verdict says how the group lost them
		return false
	}

	isHarmless := other.Urgency == diagnose.NothingToDo && isGroupSubject(other.Subject)
	areBothSessionTimeouts := isSessionTimeout(other.Class) && isSessionTimeout(verdict.Class)
	repeatsVerdict := areBothSessionTimeouts || (other.Class == verdict.Class && other.Family == diagnose.FamilyEvictionTrigger)

	return !isHarmless && !repeatsVerdict
}

// isSessionTimeout includes a process that was replaced: in a loop of crashes, only the successor's timing sets it apart.
func isSessionTimeout(class diagnose.Class) bool {
	return class.Trigger() == diagnose.SessionTimeout || class == diagnose.ProcessReplaced
}

// nameAnotherFinding names one more finding in a line, as in "Also: broker 3 is down".
func nameAnotherFinding(diagnosis diagnose.Diagnosis) richtext.Rich {
	verdict := diagnosis.Primary()

	for _, other := range listOthers(diagnosis) {
		// Beside what stops a group now, a less urgent eviction would read as a second cause.
		isOwnEviction := other.Subject == verdict.Subject && other.Family == diagnose.FamilyEvictionTrigger
		if isOwnEviction && verdict.Urgency.Exceeds(other.Urgency) {
			continue
		}

		return richtext.T(labelOtherFinding(other, verdict) + nameFinding(other) + ".")
	}

	return nil
}

// labelOtherFinding returns the words before another finding, which say how it relates to the verdict.
func labelOtherFinding(other, verdict diagnose.Finding) string {
	if !other.Unrelated {
		return "Also: "
	}

	// Unrelated only means that no link is known. On the verdict's own subject there may well be one.
	mayBeRelated := other.Subject == verdict.Subject && diagnose.ParseSubject(other.Subject).Kind != diagnose.SubjectCluster
	isUrgent := other.Urgency == diagnose.ActNow && verdict.Urgency != diagnose.NothingToDo

	switch {
	case mayBeRelated && isUrgent:
		return marks[diagnose.ActNow].symbol + " Urgent, and may be related: "
	case mayBeRelated:
		return "May be related: "
	case isUrgent:
		return marks[diagnose.ActNow].symbol + " Unrelated, but urgent: "
	}

	return "Unrelated: "
}

// nameFinding returns a finding's headline up to its first semicolon, and its subject if the headline lacks it.
func nameFinding(finding diagnose.Finding) string {
	words, _, _ := strings.Cut(headlineInSentence(finding), ";")

	hasOwnSubject := finding.Subject != "" && diagnose.ParseSubject(finding.Subject).Kind != diagnose.SubjectCluster
	if hasOwnSubject && !isInHeadline(finding, finding.Subject) {
		words += " (" + richtext.Clean(finding.Subject, richtext.MaxName) + ")"
	}

	return words
}

// headlineInSentence returns a headline in lower case, to follow other words. One that begins with its subject's name
// keeps its case.
func headlineInSentence(finding diagnose.Finding) string {
	headline := richtext.Clean(finding.Headline, maxHeadline)
	name := diagnose.ParseSubject(finding.Subject).Name

	if name != "" && strings.HasPrefix(headline, name) {
		return headline
	}
	return say.Lower(headline)
}

// nameRemaining names the findings beside the first, and skips as many as were named already. It is empty for an
// answer about all groups, which has a list of its own.
func nameRemaining(diagnosis diagnose.Diagnosis, named int) richtext.Rich {
	others := listOthers(diagnosis)
	if len(others) == 0 || diagnosis.Survey.Groups > 0 {
		return nil
	}

	var line dottedLine
	for _, other := range richtext.First(maxOthers, others[named:]) {
		line.addText(nameFinding(other))
	}

	return line.spans
}

// isGroupSubject reports whether a subject, such as "group orders", is a group.
func isGroupSubject(subject string) bool {
	return diagnose.ParseSubject(subject).Kind == diagnose.SubjectGroup
}
