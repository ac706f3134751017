package intent

import (
	"regexp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

var (
	// asksErrorMeaning is what is left of "what does X mean?" or "what is X?" once the error was taken out.
	asksErrorMeaning = regexp.MustCompile(`\b(means?|meaning)\b|^(whats|what is|what are)( an?| the)?( errors?)?( code)?$`)

	unknownMemberWords = regexp.MustCompile(`(?i)unknown.?member|not aware of this member|member is not known`)
	// otherMemberErrors share their kinds of lines with UNKNOWN_MEMBER_ID.
	otherMemberErrors = regexp.MustCompile(`(?i)illegal.?generation|generation id is not|fenced.?member`)
)

// noteErrorName keeps the first term that is an error which a question can be about.
func (r *reader) noteErrorName(term string) {
	if name, err := diagnose.ParseErrorName(term); err == nil && r.ErrorName == "" {
		r.ErrorName = name
	}
}

// FindLoggedError returns the error that log lines ask about, if any. The lines of other groups don't count,
// unless group is empty. Nor does an error that only stands beside a harmful cause which can't produce it.
func FindLoggedError(log diagnose.LogText, group string) diagnose.ErrorName {
	var logged []diagnose.ErrorName
	for _, line := range log.Findings {
		isOthers := group != "" && line.Group != "" && line.Group != group
		if name := readLineError(line); name != "" && !isOthers {
			logged = append(logged, name)
		}
	}
	if len(logged) == 0 {
		return ""
	}

	evidence := logs.Evidence(log, log.To)
	evidence.Target.Group = group
	cause := rules.Classify(evidence, diagnose.DefaultLimits()).Primary()
	isHarmful := cause.Class.Decides() && cause.Urgency.Exceeds(diagnose.UrgencyUnknown)

	// A lost member costs more than a lost session.
	byCost := []diagnose.ErrorName{
		diagnose.UnknownMemberID, diagnose.FetchSessionIDNotFound, diagnose.InvalidFetchSessionEpoch,
	}
	for _, name := range byCost {
		if slices.Contains(logged, name) && (!isHarmful || name.CanComeFrom(cause.Class)) {
			return name
		}
	}
	return ""
}

// readLineError returns the error that a line reports, in any client's words.
func readLineError(line diagnose.LogFinding) diagnose.ErrorName {
	words := line.Sample + " " + line.Detail

	switch line.Kind {
	case diagnose.LogFetchUnknown, diagnose.LogSessionUnknown:
		return diagnose.FetchSessionIDNotFound

	case diagnose.LogFetchEpoch, diagnose.LogDuplicateFetch:
		return diagnose.InvalidFetchSessionEpoch

	case diagnose.LogHeartbeatUnknown, diagnose.LogSyncUnknown, diagnose.LogMemberUnknown:
		if unknownMemberWords.MatchString(words) || !otherMemberErrors.MatchString(words) {
			return diagnose.UnknownMemberID
		}

	case diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogRejoin:
		if unknownMemberWords.MatchString(words) {
			return diagnose.UnknownMemberID
		}

	default:
	}
	return ""
}
