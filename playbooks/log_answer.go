package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// logSign is what a lost consumer's log shows, by an answer or by the evidence.
type logSign string

const (
	signUnknown        = logSign("unknown")
	signPollTimeout    = logSign(eviction.SignPollTimeout)
	signSyncRejected   = logSign(eviction.SignSyncRejected)
	signRestart        = logSign(eviction.SignRestart)
	signFailedRequests = logSign(eviction.SignFailedRequests)
	signGap            = logSign(eviction.SignGap)
)

// logSigns has the signs in the order in which they count: a crash leaves a gap too.
var logSigns = []logSign{signPollTimeout, signSyncRejected, signRestart, signFailedRequests, signGap}

func (sign logSign) toChoice() richtext.Choice {
	choice, _ := wording.LookupChoice(logQuestionID + richtext.ChoiceMark + string(sign))

	return choice
}

// isOfSession reports whether the sign is one of the reasons for which a session runs out.
func (sign logSign) isOfSession() bool {
	return sign == signRestart || sign == signFailedRequests || sign == signGap
}

// contradicts reports whether a class's steps are the wrong ones after this sign, and a session timeout's the right
// ones. Trouble in a rebalance keeps its steps, since it leaves starts, failed requests and gaps in a log itself.
func (sign logSign) contradicts(class diagnose.Class) bool {
	switch {
	case !sign.isOfSession():
		return false
	case class == diagnose.ProcessGone, class == diagnose.ProcessReplaced:
		return sign != signRestart
	case class == diagnose.ClientUnreachable:
		return sign != signFailedRequests
	default:
		return lacksSessionSteps(class)
	}
}

// logAnswer is what is known of a lost consumer's log.
type logAnswer struct {
	sign logSign
	// isChosen says that the sign is a person's choice, and isNeeded that the question is still to be asked.
	isChosen, isNeeded bool
	// possible are the signs that the evidence and earlier answers leave.
	possible []logSign
	// deniesPollTimeout says that a log or a person has shown that there is no such line.
	deniesPollTimeout bool
}

// readLogAnswer returns the answer of a given log, and else that of a person, unless the evidence excludes it.
func readLogAnswer(facts values, finding diagnose.Finding, given map[string]diagnose.Answer) logAnswer {
	toPollCheck := richtext.FindAnswer(given, formerPollCheckID, []string{confirmPollID})
	isDenied := facts.has("poll_timeout_not_logged") || toPollCheck == diagnose.No
	answer := logAnswer{deniesPollTimeout: isDenied && !facts.has("poll_timeout_logged")}

	isOwnPollTimeout := finding.Class.Trigger() == diagnose.PollInterval
	wasPollTimeoutOpen := facts.isPollTimeoutOpen() || isOwnPollTimeout
	mayBePollTimeout := wasPollTimeoutOpen && !answer.deniesPollTimeout

	var isDecided bool
	if answer.sign, isDecided = facts.findSignInEvidence(finding, mayBePollTimeout); isDecided {
		return answer
	}

	fate := findProcessFate(facts)
	answer.possible = listPossibleSigns(mayBePollTimeout, mayHaveMissedSync(finding, facts), fate)

	isChosen := func(sign logSign) bool { return given[sign.toChoice().ID] == diagnose.Yes }
	chosen := slices.IndexFunc(answer.possible, isChosen)
	hasNoCauseLeft := wasPollTimeoutOpen && lacksSessionSteps(finding.Class)

	switch {
	case chosen >= 0:
		answer.sign = answer.possible[chosen]
		answer.isChosen = true
	case mayBePollTimeout && toPollCheck == diagnose.Yes:
		answer.sign = signPollTimeout
	case mayBePollTimeout:
		answer.isNeeded = true
	case hasAnswerAboutProcess(given): // the steps go on from that
	case hasNoCauseLeft && fate == fateEnded:
		answer.sign = signRestart
	case hasNoCauseLeft:
		answer.isNeeded = true
	default:
		isLogRead := facts.has("poll_timeout_not_logged")
		isCauseOpen := fate == fateUnknown || (fate == fateLived && leavesLivingProcessOpen(finding, facts))
		answer.isNeeded = mayHaveLostSession(finding, facts) && isCauseOpen && !isLogRead
	}

	return answer
}

// leavesLivingProcessOpen reports whether the question is needed although the process is known to have lived. The session
// of an undecided loss may not have run out at all. A logged session timeout may follow a pause or a network failure,
// unless the library has a likelier reason: a handler that blocks its heartbeats.
func leavesLivingProcessOpen(finding diagnose.Finding, facts values) bool {
	isNetwork := func(other diagnose.Alternative) bool { return other.Class == diagnose.ClientUnreachable }
	mayBeNetwork := finding.Basis == diagnose.BasisLogs && slices.ContainsFunc(finding.Alternatives, isNetwork)

	return finding.Class == diagnose.Undecided || (mayBeNetwork && findSilenceCause(facts) == silencePaused)
}

// lacksSessionSteps reports whether a class's playbook has no cure for any reason for which a session runs out.
func lacksSessionSteps(class diagnose.Class) bool {
	return class == diagnose.Undecided || class.Trigger() == diagnose.PollInterval
}

// findSignInEvidence reports whether the evidence leaves nothing to ask. The sign is unknown where the finding's own
// steps follow from that evidence already.
func (v values) findSignInEvidence(finding diagnose.Finding, mayBePollTimeout bool) (_ logSign, isDecided bool) {
	hasPollLine := v.has("poll_timeout_logged")
	wokeUp := hasPollLine && v.has("session_timeout_logged") // a frozen process logs both as it wakes

	isOwnPollTimeout := finding.Class.Trigger() == diagnose.PollInterval
	isUndisputed := hasPollLine || (mayBePollTimeout && len(finding.Alternatives) == 0)

	// A gap or a restart may also follow a poll timeout whose line is missing from an excerpt.
	logged := v.findLoggedSign(wokeUp)
	logTells := logged != signUnknown && (wokeUp || !mayBePollTimeout)
	wouldAsk := isOwnPollTimeout || v.isPollTimeoutOpen() || mayHaveLostSession(finding, v)

	// Where a log is the only evidence, its lines have named the race, and the question would ask for them again.
	isLoggedRace := finding.Class == diagnose.JoinSyncRace && finding.Basis == diagnose.BasisLogs

	// Why a poll would have been late doesn't show that it was.
	hasSessionReason := v.has("reason") && !isOwnPollTimeout

	switch {
	case isOwnPollTimeout && isUndisputed:
		return signUnknown, true
	case mayBePollTimeout && hasPollLine && !wokeUp:
		return signPollTimeout, true
	case logTells && wouldAsk && lacksSessionSteps(finding.Class):
		return logged, true
	default:
		return signUnknown, logTells || isLoggedRace || hasSessionReason
	}
}

// findLoggedSign returns why a session ran out, by the log that the bot was given.
func (v values) findLoggedSign(wokeUp bool) logSign {
	process := v["process_log"].Text
	whileSilent := v["process_in_log"].Text

	switch {
	case process == "ended", process == "restarted":
		return signRestart
	case whileSilent == "ran":
		return signFailedRequests
	case whileSilent == "froze", wokeUp, v.has("log_gap_seconds"):
		return signGap
	default:
		return signUnknown
	}
}

// mayHaveMissedSync reports whether a finding leaves it open that the member was evicted before its SyncGroup.
func mayHaveMissedSync(finding diagnose.Finding, facts values) bool {
	isRace := func(other diagnose.Alternative) bool { return other.Class == diagnose.JoinSyncRace }
	isOpen := finding.Class == diagnose.JoinSyncRace || slices.ContainsFunc(finding.Alternatives, isRace)

	return isOpen && !facts.kip848()
}

func listPossibleSigns(mayBePollTimeout, mayBeRace bool, fate string) []logSign {
	return richtext.Without(logSigns, func(sign logSign) bool {
		switch sign {
		case signPollTimeout:
			return !mayBePollTimeout
		case signSyncRejected:
			return !mayBeRace || fate == fateEnded
		case signRestart:
			return fate == fateLived
		default: // the end of a process counts before these
			return fate == fateEnded
		}
	})
}

// hasAnswerAboutProcess reports whether somebody has already answered a step that tells the same reasons apart.
func hasAnswerAboutProcess(given map[string]diagnose.Answer) bool {
	return given[restartQuestionID] != diagnose.Unknown || given[processQuestionID] != diagnose.Unknown
}

// mayHaveLostSession reports whether a finding is a session timeout that is still to be fixed, or a loss that may be one.
func mayHaveLostSession(finding diagnose.Finding, facts values) bool {
	if finding.Class == diagnose.Undecided {
		isSessionTimeout := func(other diagnose.Alternative) bool { return other.Class == diagnose.SessionTimeout }
		isOfLiveMember := facts.has("came_back") && finding.Basis != diagnose.BasisLogs

		return isOfLiveMember && slices.ContainsFunc(finding.Alternatives, isSessionTimeout)
	}

	return finding.Class == diagnose.SessionTimeout && !facts.has("raised_session_seconds")
}

// isPollTimeoutOpen reports whether the lost member may have had a poll timeout, although another class leads.
func (v values) isPollTimeoutOpen() bool {
	return v["poll_timeout_open"].Text == "yes" && clients.ProfileOf(libraryOf(v)).MayHavePollTimer()
}

// takeLogAnswer turns the answer into facts. A log without a poll timeout closes that only if the library is sure to
// log one.
func (v values) takeLogAnswer(diagnosis diagnose.Diagnosis, situation wording.Situation) {
	finding := diagnosis.Primary()
	answer := readLogAnswer(v, finding, situation.Answers)
	v[logSignFact] = literal(string(answer.sign))

	showsOtherSign := answer.sign.isOfSession() || answer.sign == signSyncRejected

	switch {
	case answer.sign == signPollTimeout:
		v["poll_timeout_logged"] = literal("yes")
	case showsOtherSign && !v.has("poll_timeout_logged"), answer.deniesPollTimeout && v.isPollTimeoutOpen():
		v["poll_timeout_not_logged"] = literal("yes")

		if clients.ProfileOf(libraryOf(v)).Log.PollTimeout.OwnTimer {
			delete(v, "poll_timeout_open")
		}
	}

	// An undecided finding says in other words that its consumer is away. A log alone doesn't show that.
	isPresent := situation.Now == nil && finding.Basis != diagnose.BasisLogs
	if answer.sign.isOfSession() && isPresent && v["came_back"].Text == "no" {
		v["away_seconds"] = number(diagnose.UnitSeconds, diagnosis.At.Sub(finding.Dropout().At).Seconds())
	}
}

// logSignFact hands the answer to the playbooks, and to their other typed facts.
const logSignFact = "log_shows"

func (v values) logSign() logSign { return logSign(v[logSignFact].Text) }

// findImpliedAnswer returns what the log's sign says of one of a playbook's own questions, by its name.
func (v values) findImpliedAnswer(name string) diagnose.Answer {
	sign := v.logSign()
	if !sign.isOfSession() {
		return diagnose.Unknown
	}

	switch fate := findProcessFate(v); {
	case name == "restarted" && fate == fateEnded, name == "log_has_gap" && sign == signGap:
		return diagnose.Yes
	case name == "restarted" && fate == fateLived, name == "log_has_gap" && sign == signFailedRequests:
		return diagnose.No
	default:
		return diagnose.Unknown
	}
}
