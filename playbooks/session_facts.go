package playbooks

import (
	"cmp"
	"math"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The typed facts about a member whose session ran out.

// The bounds of an advised session, in seconds.
const (
	defaultSession = 45.0
	// shortestJoinSession is longer, because a client that gives up on its SyncGroup is back before the stall has ended.
	shortestJoinSession = 60.0
	longestSession      = 300.0
)

// usualPause stands in for a pause that wasn't measured, in seconds.
const usualPause = 60.0

// The values of process_fate.
const (
	fateLived   = "lived"
	fateEnded   = "ended"
	fateUnknown = "unknown"
)

// The values of silence_cause.
const (
	silencePaused    = "paused"
	silenceHandler   = "blocked-handler"
	silenceNetwork   = "network"
	silenceRestarted = "restarted"
)

func listSessionFacts() []typedFact {
	silent := []diagnose.Class{
		diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.ProcessReplaced,
		diagnose.JoinSyncRace, diagnose.SickLeader, diagnose.RebalanceTimeout, diagnose.Undecided,
	}

	return []typedFact{
		{
			name: logSignFact,
			words: []string{
				string(signPollTimeout), string(signSyncRejected), string(signRestart), string(signFailedRequests), string(signGap), string(signUnknown),
			},
			meaning: "The answer to the card's question about the evicted consumer's log.",
			classes: []diagnose.Class{diagnose.SessionTimeout},
			derive:  deriveWord(func(facts values) string { return cmp.Or(string(facts.logSign()), string(signUnknown)) }),
		},
		{
			name:    "process_fate",
			words:   []string{fateLived, fateEnded, fateUnknown},
			meaning: "Whether the evicted consumer's process lived through its eviction.",
			classes: silent,
			derive:  deriveWord(findProcessFate),
		},
		{
			name:    "silence_cause",
			words:   []string{silencePaused, silenceHandler, silenceNetwork, silenceRestarted},
			meaning: "Why the heartbeats stopped. Without evidence, it is the usual reason in the client's library.",
			classes: []diagnose.Class{diagnose.SessionTimeout},
			derive:  deriveWord(findSilenceCause),
		},
		{
			name:    "evictions_go_on",
			words:   yesAndNo,
			meaning: "Whether the evictions repeat, and the next one is to be expected.",
			classes: silent,
			derive: func(facts values, _ diagnose.Diagnosis) (value, bool) {
				return yesOrNo(facts.has("loop_seconds") && !facts.has(recoveredFact)), true
			},
		},
		{
			name:    "session_now_ms",
			unit:    diagnose.UnitMillis,
			meaning: "The session timeout, from the group's records or the consumer's log.",
			classes: silent,
			derive:  deriveTimeout(findPresentSession),
		},
		{
			name:    "session_needed_ms",
			unit:    diagnose.UnitMillis,
			meaning: "A session timeout that outlasts the silence. It is missing where none would help, or be accepted.",
			classes: silent,
			derive: func(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
				return toTimeout(adviseSession(facts, diagnosis.Primary().Class))
			},
		},
		{
			name:    "session_other_names",
			unit:    diagnose.UnitText,
			meaning: "What other libraries than Java call the session timeout. It is missing where the library is known.",
			classes: silent,
			derive:  deriveOtherNames(func(words clients.Words) string { return words.Name(clients.SessionTimeout) }),
		},
		{
			name:    "session_needed_by",
			unit:    diagnose.UnitText,
			meaning: "The reason for that timeout, as a sentence.",
			classes: silent,
			derive: func(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
				reason := explainSession(facts, diagnosis.Primary().Class)

				return literal(reason), reason != ""
			},
		},
	}
}

// deriveWord makes a fact of a text, which is empty where it is unknown.
func deriveWord(find func(values) string) func(values, diagnose.Diagnosis) (value, bool) {
	return func(facts values, _ diagnose.Diagnosis) (value, bool) {
		word := find(facts)

		return literal(word), word != ""
	}
}

// deriveTimeout makes a fact in milliseconds of seconds, which are zero where they are unknown.
func deriveTimeout(find func(values) float64) func(values, diagnose.Diagnosis) (value, bool) {
	return func(facts values, _ diagnose.Diagnosis) (value, bool) { return toTimeout(find(facts)) }
}

func deriveOtherNames(nameIn func(clients.Words) string) func(values, diagnose.Diagnosis) (value, bool) {
	return deriveWord(func(facts values) string { return facts.listOtherNames(nameIn) })
}

func toTimeout(inSeconds float64) (value, bool) {
	return number(diagnose.UnitMillis, math.Round(inSeconds*1000)), inSeconds > 0
}

func roundUpToTen(n float64) float64 { return math.Ceil(n/10) * 10 }

// findProcessFate lets an end outrank a sign of life: a JVM that runs out of memory often pauses before it dies.
func findProcessFate(facts values) string {
	inLog := facts["process_log"].Text
	isSameProcess := facts["same_process"].Text
	sign := facts.logSign()

	// The log of a process that was killed just stops too.
	nobodyReturned := facts.has("away_seconds") && !facts.has("longest_silence_seconds") && !facts.has("loop_seconds")
	isBack := facts.has("return_seconds") || facts.has("longest_silence_seconds")
	isSaidToHaveEnded := facts["is_running"].Text == "no" || facts["restarted"].Text == "yes"

	switch {
	case inLog == "ended", inLog == "restarted", isSameProcess == "no", facts["reason"].Text == "crash":
		return fateEnded
	case inLog == "lived", isSameProcess == "yes", facts.has("session_timeout_logged"), facts.has("process_in_log"):
		return fateLived
	case sign == signRestart:
		return fateEnded
	case sign == signSyncRejected, sign == signFailedRequests, sign == signGap && !nobodyReturned:
		return fateLived
	case isBack && facts["is_running"].Text == "yes":
		return fateLived
	case isBack && facts.has(eviction.FactLivedBefore) && !isSaidToHaveEnded:
		return fateLived
	default:
		return fateUnknown
	}
}

func findSilenceCause(facts values) string {
	switch facts["reason"].Text {
	case "froze", "gc", "throttled":
		return silencePaused
	case "blocked":
		return silenceHandler
	case "network":
		return silenceNetwork
	}

	profile := clients.ProfileOf(libraryOf(facts))
	keptPolling := facts.has("metrics_cover_drop") && facts["stall_seconds"].Number < findShortestEvictingPause(facts)

	switch sign := facts.logSign(); {
	case sign == signFailedRequests:
		return silenceNetwork
	case facts["process_fate"].Text == fateEnded && !facts.has("session_timeout_logged"):
		return silenceRestarted
	case profile.IsKnown() && profile.HandlerCanBlockHeartbeats():
		return silenceHandler
	case keptPolling && sign != signGap, facts["process_in_log"].Text == "ran":
		return silenceNetwork
	default:
		return silencePaused
	}
}

func findPresentSession(facts values) float64 {
	if facts.kip848() { // its client logs a session timeout that it doesn't use
		return facts["session_timeout_seconds"].Number
	}

	return cmp.Or(facts["session_timeout_seconds"].Number, facts["logged_session_seconds"].Number)
}

func findShortestEvictingPause(facts values) float64 {
	return kafkaconfig.PauseNeeded(findPresentSession(facts), facts["heartbeat_interval_seconds"].Number)
}

// measureSilence returns the longest time without a heartbeat, or zero if no silence was seen to end. The client's own
// metrics come first, since the time until its return may include a restart.
func measureSilence(facts values, class diagnose.Class) float64 {
	session := findPresentSession(facts)
	stall := facts["stall_seconds"].Number

	// The member of an undecided loss may have left by itself, so the time until its return measures no silence.
	hasSessionExpired := class != diagnose.Undecided

	switch {
	case session > 0 && stall > 0 && stall >= findShortestEvictingPause(facts):
		return max(session, stall)
	case hasSessionExpired && facts.has("longest_silence_seconds"):
		return max(session, facts["longest_silence_seconds"].Number)
	case facts["log_gap_seconds"].Number > session:
		return facts["log_gap_seconds"].Number
	case hasSessionExpired && facts.has("return_seconds"):
		return cmp.Or(session, defaultSession) + facts["return_seconds"].Number
	default:
		return 0
	}
}

// guessSilence returns a minute, or the session if that is longer, where a silence ended but wasn't measured: a log alone
// shows that the process paused and lived, or the member of an undecided loss is back. Otherwise it returns zero.
func guessSilence(facts values, class diagnose.Class) float64 {
	usual := max(usualPause, findPresentSession(facts))
	isLoggedPause := facts.has("session_timeout_logged") && facts["silence_cause"].Text == silencePaused

	switch {
	case class == diagnose.Undecided: // a silence can't have outlasted the member's return
		return min(usual, facts["longest_silence_seconds"].Number)
	case class == diagnose.SessionTimeout && isLoggedPause && facts["basis"].Text == diagnose.BasisLogs:
		return usual
	default:
		return 0
	}
}

// adviseSession returns 1.5 times the silence within the bounds, or zero where a longer session is no advice.
func adviseSession(facts values, class diagnose.Class) float64 {
	hasNoWayBack := facts.kip848() && findPresentSession(facts) == 0
	if hasNoWayBack || facts.has("raised_session_seconds") {
		return 0
	}
	if mayRefuseGuess(facts) || wouldOnlyDelayFailover(facts) {
		return 0
	}

	shortest := defaultSession
	longest := min(longestSession, cmp.Or(facts["session_max_seconds"].Number, longestSession))

	isInJoin := class == diagnose.JoinSyncRace || class == diagnose.SickLeader
	if isInJoin {
		shortest = shortestJoinSession
	}

	// The rebalance timeout ends the wait for a SyncGroup too.
	if isInJoin || isBoundByPollLimit(facts) {
		longest = min(longest, cmp.Or(facts["rebalance_timeout_seconds"].Number, longest))
	}

	silence := cmp.Or(measureSilence(facts, class), guessSilence(facts, class))
	if round := math.Floor(longest/5) * 5; round > silence {
		longest = round
	}

	needed := min(longest, max(shortest, roundUpToTen(1.5*silence)))
	if silence == 0 || needed <= silence {
		return 0
	}

	// Kafka's default is worth having anyway, and a static member will restart again.
	isStopgap := needed > defaultSession && facts["process_fate"].Text != fateEnded
	if isStopgap && facts.has(recoveredFact) {
		return 0
	}

	return needed
}

// mayRefuseGuess reports whether the client doesn't start with a session above its poll limit, and neither is known.
func mayRefuseGuess(facts values) bool {
	profile := clients.ProfileOf(libraryOf(facts))

	return profile.IsKnown() && profile.Constraints.SessionWithinPollLimit && !facts.has("session_timeout_seconds")
}

// wouldOnlyDelayFailover reports whether the process ended, other than in a static member's orderly restart.
func wouldOnlyDelayFailover(facts values) bool {
	podFailed := facts.has("end_reason") && facts["end_reason"].Text != "Completed"
	hasCrashed := podFailed || facts["process_log"].Text == "ended" || facts["reason"].Text == "crash"

	return facts["process_fate"].Text == fateEnded && (hasCrashed || !facts.has("instance_id"))
}

// isBoundByPollLimit reports whether the client leaves after a pause beyond its poll limit, and the step can't raise
// that limit along with the session.
func isBoundByPollLimit(facts values) bool {
	library := libraryOf(facts)
	leavesAfterPause := library == diagnose.LibraryJava || library == diagnose.LibraryKafkaPython

	return leavesAfterPause && (facts.kip848() || !facts.has("poll_limit_seconds"))
}

// guessedTimeout explains a timeout that rests on a default.
const guessedTimeout = "The value is a starting point, not measured; keep yours if it is longer."

func explainSession(facts values, class diagnose.Class) string {
	silence := measureSilence(facts, class)

	switch {
	case !facts.has("session_needed_ms"):
		return ""
	case !facts.has("session_now_ms"), silence == 0:
		return guessedTimeout
	default:
		return "Heartbeats stopped for " + richtext.Seconds(math.Round(silence)) + "."
	}
}
