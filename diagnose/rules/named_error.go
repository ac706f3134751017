package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// answerError orders the findings of a question that names an error. Where the first of them is about something
// else, note is the answer about the error.
func answerError(f *groups.Membership, all []diagnose.Finding) (_ []diagnose.Finding, note string) {
	if f.Evidence.ErrorName == "" {
		return all, ""
	}

	var causes, others []diagnose.Finding
	for _, finding := range all {
		if tie := describeTie(f.Facts, finding); tie != "" {
			finding.Summary = tie + " " + finding.Summary
		}

		if isCauseOfError(f.Facts, finding) && !cannotExplainRejections(f, finding) {
			finding.Unrelated = false
			causes = append(causes, finding)
		} else {
			others = append(others, finding)
		}
	}

	if len(causes) == 0 {
		return answerWithoutCause(f, others)
	}

	if f.Evidence.ErrorName == diagnose.UnknownMemberID && causes[0].Urgency != diagnose.ActNow {
		causes = leadWithRejectedGroup(f, causes)
	}

	return leadWithCauses(f.Facts, causes, others)
}

// isCauseOfError reports whether a finding was measured, and can have produced the error that was asked about.
func isCauseOfError(f *facts.Facts, finding diagnose.Finding) bool {
	name := f.Evidence.ErrorName
	if name == "" || finding.Basis == diagnose.BasisLogs || isBlindAnswer(finding) {
		return false
	}

	if name.IsAboutFetchSessions() {
		broker := f.SubjectBroker(finding.Subject)
		if broker == nil {
			return false
		}

		if count := countError(broker); count.visible && count.errors == 0 {
			return false
		}
	}

	if finding.Class == diagnose.CacheSaturated {
		_, hasEvicted := finding.Fact("errors")
		return hasEvicted && name == diagnose.FetchSessionIDNotFound
	}

	if finding.Class == diagnose.Undecided {
		return slices.ContainsFunc(finding.Alternatives, func(a diagnose.Alternative) bool {
			return name.CanComeFrom(a.Class)
		})
	}

	return name.CanComeFrom(finding.Class)
}

// isBlindAnswer reports whether a finding only says that too little could be read.
func isBlindAnswer(finding diagnose.Finding) bool {
	blind, _ := finding.Fact("blind")
	return blind.Text == "yes"
}

// leadWithCauses puts the error's causes first, or second behind a finding that outweighs them.
func leadWithCauses(f *facts.Facts, causes, others []diagnose.Finding) (_ []diagnose.Finding, note string) {
	others = slices.DeleteFunc(others, func(finding diagnose.Finding) bool {
		return finding.Class == diagnose.UnexplainedAlert || finding.Class == diagnose.Quiet
	})

	cause := causes[0]
	i := slices.IndexFunc(others, func(other diagnose.Finding) bool { return outweighsCause(f, other, cause) })
	if i < 0 {
		return append(causes, others...), ""
	}

	lead := others[i]
	lead.Unrelated = false

	note = fmt.Sprintf("About %s: %s", f.Evidence.ErrorName, say.Sentence(cause.Headline))
	if tie := describeTie(f, cause); tie != describeTie(f, lead) {
		note += " " + tie
	}

	return slices.Concat([]diagnose.Finding{lead}, causes, others[:i], others[i+1:]), strings.TrimSpace(note)
}

// outweighsCause reports whether a finding comes before the error's cause. An outage of the subject does. So does
// its lesser trouble where the cause is harmless, is ending or has yielded, since its card would hide that trouble.
func outweighsCause(f *facts.Facts, other, cause diagnose.Finding) bool {
	switch {
	case !troublesSubject(f, other):
		return false
	case cause.Aside, cause.IsEnding(), cause.Urgency == diagnose.NothingToDo:
		return other.Urgency.Exceeds(diagnose.UrgencyUnknown)
	case cause.Urgency == diagnose.ActNow:
		return other.Urgency == diagnose.ActNow && tierOf(other) < tierOf(cause)
	}

	return other.Urgency == diagnose.ActNow
}

// troublesSubject reports whether a finding is about what was asked about, or about what that depends on.
func troublesSubject(f *facts.Facts, finding diagnose.Finding) bool {
	switch {
	case finding.Aside, finding.Class == diagnose.CacheNearLimit: // the latter has hurt nobody yet
		return false
	case finding.Subject == f.TargetSubject(), finding.Class.Is(diagnose.FullCache): // only the caches that it uses are judged
		return true
	case diagnose.ParseSubject(finding.Subject).Kind == diagnose.SubjectGroup:
		return false
	case finding.Class == diagnose.Anomaly && f.SubjectBroker(finding.Subject) == nil: // such as another topic's writes
		return false
	}

	return f.Evidence.Target.Group == "" || finding.Family == diagnose.FamilyBasics
}

// describeTie says what the group or topic that was asked about has to do with a broker's cache. It is empty for
// findings about anything else.
func describeTie(f *facts.Facts, finding diagnose.Finding) string {
	target := f.Evidence.Target
	broker := f.SubjectBroker(finding.Subject)
	if broker == nil || !f.Evidence.ErrorName.IsAboutFetchSessions() || !isAboutCache(f, finding) {
		return ""
	}

	led := f.Evidence.FetchedFrom[broker.ID]
	partitions := say.Plural(led, "partition", "partitions")

	switch {
	case target.Group == "" && target.Topic == "":
		return ""
	case led == 0:
		return fmt.Sprintf("I can't tell whether broker %d leads partitions of %s.", broker.ID, f.TargetSubject())
	case target.Group != "":
		return fmt.Sprintf("Group %s fetches %s from broker %d.", target.Group, partitions, broker.ID)
	}

	return fmt.Sprintf("Broker %d leads %s of topic %s.", broker.ID, partitions, target.Topic)
}

// isAboutCache reports whether a finding was measured in a broker's fetch session cache.
func isAboutCache(f *facts.Facts, finding diagnose.Finding) bool {
	if finding.Basis == diagnose.BasisLogs {
		return false
	}

	lacksSlots := finding.Class.Is(diagnose.FullCache) || finding.Class == diagnose.SessionsDisabled
	return lacksSlots || isCauseOfError(f, finding)
}

// answerWithoutCause says where the error was looked for: as the first finding, or in a note if another one has
// more to tell.
func answerWithoutCause(f *groups.Membership, all []diagnose.Finding) (_ []diagnose.Finding, note string) {
	search := searchError(f.Facts)
	answer := search.describe(f)

	lead := all[0]
	if !yieldsToSearch(f.Facts, lead, search) {
		return all, say.Sentence(answer.Headline) + " " + answer.Summary
	}

	if group := describeGroup(f); group != "" {
		answer.Summary += " As for " + f.TargetSubject() + ", " + say.Sentence(group)
	}

	class := diagnose.Undecided
	if answer.Answer == diagnose.Yes {
		class = diagnose.Quiet
		keepDoubts(&answer, all)
	}

	others := slices.DeleteFunc(all, func(finding diagnose.Finding) bool {
		return finding.Class == diagnose.Quiet || isBlindAnswer(finding)
	})

	return slices.Insert(others, 0, diagnose.NewFinding(class, answer, nil)), ""
}

// yieldsToSearch reports whether the first finding tells less than the search for the error does.
func yieldsToSearch(f *facts.Facts, lead diagnose.Finding, search errorSearch) bool {
	switch {
	case f.Evidence.Trigger != nil: // the first finding answers the alert
		return false
	case lead.Class == diagnose.Quiet, lead.Urgency == diagnose.NothingToDo:
		return true
	case lead.Basis == diagnose.BasisLogs:
		brokersKnowBetter := f.Evidence.ErrorName.IsAboutFetchSessions() && !search.isBlind()
		return brokersKnowBetter && !lead.Urgency.Exceeds(diagnose.UrgencyUnknown)
	}

	return isBlindAnswer(lead) && search.isBlind()
}

// keepDoubts gives the answer that the error wasn't found what the measured findings behind it left open.
func keepDoubts(answer *diagnose.Outcome, all []diagnose.Finding) {
	for _, finding := range all {
		if finding.Basis == diagnose.BasisLogs {
			continue
		}

		if finding.Class == diagnose.Quiet {
			answer.Missing = finding.Missing
			answer.Alternatives = finding.Alternatives
		}

		if finding.Urgency == diagnose.UrgencyUnknown {
			answer.Urgency = diagnose.UrgencyUnknown
		}

		if finding.Confidence == diagnose.Provisional {
			answer.Provisional = true
			answer.Decides = finding.Decides
		}
	}
}
