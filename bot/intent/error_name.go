package intent

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

var (
	// asksErrorMeaning is what is left of "what does X mean?" or "what is X?" once the error was taken out.
	asksErrorMeaning = regexp.MustCompile(`\b(means?|meaning)\b|^(whats|what is|what are)( an?| the)?( errors?)?( code)?$`)

	cacheWords = regexp.MustCompile(`\b(thrash\w*|fetch.?sessions?|session cache|(restart )?bursts?|cache slots)\b`)
	epochWords = regexp.MustCompile(`\bsession epochs?\b`)
)

// noteErrorName keeps a term that is an error which a question can be about. Of two, one about fetch sessions wins,
// because it only adds the caches to what is read of a group.
func (r *reader) noteErrorName(term string) {
	name, err := diagnose.ParseErrorName(term)
	if err != nil || name == r.ErrorName {
		return
	}

	leftOut := name
	if !r.ErrorName.IsAboutFetchSessions() {
		leftOut = r.ErrorName
		r.ErrorName = name
	}

	if leftOut != "" {
		r.Notes = append(r.Notes, "Ask about "+string(leftOut)+" on its own.")
	}
}

// asksForErrorPage reports whether the words only name an error that no diagnosis looks for, or ask what it means.
func (r *reader) asksForErrorPage() bool {
	isCode := r.Term != "" && r.Term == strings.ToUpper(r.Term)
	isOtherError := r.ErrorName == "" && (isCode || exception.MatchString(r.Term))
	said := r.said()

	return isOtherError && !r.Named() && (said == "" || asksErrorMeaning.MatchString(said))
}

// readErrorWords settles what is asked of an error. Its name is a whole question, whatever stands beside it. A question
// about fetch sessions is one about their error, since only that has the caches lead the answer.
func (r *reader) readErrorWords() {
	said := r.said()
	asks := func(kind question.Kind) bool {
		return slices.ContainsFunc(r.Sure, func(q question.Question) bool { return q.Kind == kind })
	}

	r.AsksMeaning = r.ErrorName != "" && asksErrorMeaning.MatchString(said)

	needsCaches := !slices.ContainsFunc(r.Sure, func(q question.Question) bool {
		verb := r.findVerb(q)
		return verb != Diagnose && verb != FollowUp
	})

	switch {
	case r.ErrorName != "" || !needsCaches:
	case epochWords.MatchString(said):
		r.ErrorName = diagnose.InvalidFetchSessionEpoch
		r.ImpliesError = true
	case cacheWords.MatchString(said):
		r.ErrorName = diagnose.FetchSessionIDNotFound
		r.ImpliesError = true
	}

	if r.ImpliesError && asks(question.Meaning) && !r.IsOfThread {
		r.Term = string(r.ErrorName)
		r.AsksMeaning = true
	}

	namesError := r.Term != "" && !kafkaconfig.HasKey(r.Term)

	switch {
	case r.AsksMeaning || r.asksForErrorPage():
		r.Reading = question.Reading{Sure: []question.Question{{Kind: question.Meaning}}, IsAsked: true}
	case !r.IsOfThread && ((len(r.Sure) == 0 && (namesError || r.ImpliesError)) || (r.ErrorName != "" && needsCaches)):
		r.Reading = question.Reading{Sure: []question.Question{{Kind: question.Status}}}
	}
}

// noteWhereAndWhen says what pasted session errors tell beyond their group: the brokers' counters answer for all of its
// brokers, and for now.
func (r *reader) noteWhereAndWhen(log diagnose.LogText) {
	const recent = 10 * time.Minute

	var nodes []string
	var last time.Time
	for _, line := range log.Findings {
		if readLineError(line) != r.ErrorName {
			continue
		}
		if line.Node != nil && !slices.Contains(nodes, fmt.Sprint(*line.Node)) {
			nodes = append(nodes, fmt.Sprint(*line.Node))
		}
		if line.Last.After(last) {
			last = line.Last
		}
	}

	if len(nodes) == 1 && r.Named() && r.Fits[0].Broker == nil {
		r.Notes = append(r.Notes, "The lines name broker "+nodes[0]+"; ask about it if I answer for another.")
	}
	if !last.IsZero() && r.Now.Sub(last) > recent {
		r.Notes = append(r.Notes, "If their stamps are in UTC, they are older than what I checked.")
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
	switch line.Kind {
	case diagnose.LogFetchUnknown, diagnose.LogSessionUnknown:
		return diagnose.FetchSessionIDNotFound

	case diagnose.LogFetchEpoch, diagnose.LogDuplicateFetch:
		return diagnose.InvalidFetchSessionEpoch

	case diagnose.LogHeartbeatUnknown, diagnose.LogSyncUnknown, diagnose.LogMemberUnknown:
		if line.ErrorName == diagnose.UnknownMemberID || line.ErrorName == "" {
			return diagnose.UnknownMemberID
		}

	case diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogRejoin:
		if line.ErrorName == diagnose.UnknownMemberID {
			return diagnose.UnknownMemberID
		}

	default:
	}

	return ""
}
