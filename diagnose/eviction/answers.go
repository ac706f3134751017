package eviction

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// LogSign is what a person has found in a lost consumer's log. Incidents store it, so its values never change.
type LogSign string

// The signs. All but SignNoPollTimeout are buttons of the question about the log.
const (
	SignPollTimeout    LogSign = "poll-timeout"
	SignNoPollTimeout  LogSign = "no-poll-timeout"
	SignSyncRejected   LogSign = "sync-rejected"
	SignRestart        LogSign = "restart"
	SignFailedRequests LogSign = "failed-requests"
	SignGap            LogSign = "gap"
)

// The ids of the steps that ask about a lost consumer's log.
const (
	// StepLogQuestion has a button for each sign. A choice is stored as a Yes under "ask-about-the-log/SIGN".
	StepLogQuestion = "ask-about-the-log"
	// StepConfirmPoll asks whether the log has a poll timeout. StepFormerPollCheck did so in earlier releases.
	StepConfirmPoll     = "tell-them-apart"
	StepFormerPollCheck = "rule-out-a-poll-timeout"
)

// HangSign is what a person has found of a consumer that didn't poll in time. Incidents store it as they do a [LogSign].
type HangSign string

// The answers to the question about a hang.
const (
	SignHung       HangSign = "hung"
	SignSlow       HangSign = "slow"
	SignNotPolling HangSign = "not-polling"
)

// ListHangSteps returns the ids of the steps that ask that question.
func ListHangSteps() []string { return []string{"find-the-blocked-call", "rule-out-a-hang"} }

// ReadLogSign returns what an answer says of a consumer's log. It is empty for "Can't tell" and for other questions.
func ReadLogSign(given diagnose.GivenAnswer) LogSign {
	step, choice, _ := strings.Cut(given.Step, "/")
	asksForPollTimeout := step == StepConfirmPoll || step == StepFormerPollCheck

	switch {
	case step == StepLogQuestion && given.Answer == diagnose.Yes:
		return LogSign(choice)
	case asksForPollTimeout && given.Answer == diagnose.Yes:
		return SignPollTimeout
	case asksForPollTimeout && given.Answer == diagnose.No:
		return SignNoPollTimeout
	default:
		return ""
	}
}

// Trigger returns the class that stands for the timer which the sign names, or "" if it names none.
func (sign LogSign) Trigger() diagnose.Class {
	switch sign {
	case SignPollTimeout:
		return diagnose.PollInterval
	case SignSyncRejected:
		return diagnose.JoinSyncRace
	case SignRestart, SignFailedRequests, SignGap:
		return diagnose.SessionTimeout
	default:
		return ""
	}
}
