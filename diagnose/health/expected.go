package health

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// An expected wait wakes nobody. It is healthy only on a person's word or a day of regular runs, and otherwise open.

// JudgeExpectedWait returns the health of a group whose only trouble is an expected wait.
func JudgeExpectedWait(f *facts.Facts, of *diagnose.Group) (_ diagnose.Health, isExpected bool) {
	measured := f.HealthOf(facts.OfGroup(of.ID))
	expected := of.Schedule.Expected

	isOtherTrouble := func(sign diagnose.Sign) bool {
		return (!FollowsFromPause(sign.Kind) && sign.Kind != diagnose.SignBetweenRuns) || sign.Partial
	}
	if of.MaxLagSeconds > 0 || slices.ContainsFunc(measured.Signs, isOtherTrouble) || len(f.LosingOwners[of.ID]) > 0 {
		return measured, false
	}

	g := newGroup(f, of)
	sign, isBetweenRuns := measured.Sign(diagnose.SignBetweenRuns)
	isOpenToGuess := !expected.IsSure && !isReported(f.Evidence, of.ID)
	isAsked := f.Evidence.Target.Group == of.ID

	switch {
	case g.stallsAsExpected(measured) && (isOpenToGuess || (expected.IsSure && !g.alerted())):
		sign = measured.Signs[0]
	case isOpenToGuess && isAsked && isBetweenRuns:
		sign.Kind = diagnose.SignUnread
	case isOpenToGuess && isAsked && g.awaitsUsualCommit(measured):
		sign = g.newSign(diagnose.SignStalled, diagnose.UrgencyUnknown, g.parts)
		sign.Since = expected.From
	default:
		return measured, false
	}

	sign = withUrgency(sign, diagnose.UrgencyUnknown)
	sign.Expected, sign.Due = expected.Basis, expected.Due
	sign.UsualPauseSeconds = max(sign.UsualPauseSeconds, expected.Seconds)

	switch {
	case expected.IsSure:
		sign.Kind = diagnose.SignBetweenRuns
		sign = withUrgency(sign, diagnose.NothingToDo)
	case expected.Basis == "" || expected.HasReaders != (g.Count > 0): // only the group's history shows its runs
		sign.Expected, sign.Due = diagnose.WaitUsual, g.findEndOfPause(sign.Since, seconds(sign.UsualPauseSeconds))
	case expected.Basis == diagnose.WaitUsual && expected.HasReaders: // its stall timeout decides
		sign.Due = time.Time{}
	}

	return FromSigns(measured.Subject, []diagnose.Sign{sign}, expected.IsSure), true
}

// stallsAsExpected reports whether the consumers of a group that otherwise keeps up have paused as they do at times. The
// watcher goes by sums, so it is checked here that no record is older than that pause allows.
func (g *group) stallsAsExpected(measured diagnose.Health) bool {
	expected := g.Schedule.Expected
	if !expected.HasReaders || expected.Basis == diagnose.WaitUsual || measured.Healthy() || len(measured.Signs) == 0 {
		return false
	}

	hasStopped := measured.Signs[0].Kind != diagnose.SignBehind
	return hasStopped && g.now.Before(expected.Due) && g.MeasureWait() < expected.Due.Sub(expected.From)+time.Minute
}

// allowForExpectedWait leaves the backlog of an expected wait open, until the rates are those of the time after it.
func (g *group) allowForExpectedWait(behind []diagnose.Sign) []diagnose.Sign {
	if len(behind) == 0 || behind[0].State != diagnose.Unhealthy || g.MaxLag > 0 || g.alerted() {
		return behind
	}
	return []diagnose.Sign{g.deferSign(behind[0], g.Schedule.WaitedUntil.Add(timeline.OutageWait+time.Minute))}
}

// awaitsUsualCommit reports whether records wait for a sink that shows no trouble.
func (g *group) awaitsUsualCommit(measured diagnose.Health) bool {
	expected := g.Schedule.Expected
	isWaiting := expected.HasReaders && g.now.Sub(expected.From) >= timeline.MinStallTimeout && g.CountUnread() > 0
	return isWaiting && expected.Basis == diagnose.WaitUsual && measured.State == diagnose.Healthy && len(g.parts) > 0
}

// DescribeMissedExpectation says what was expected of a wait that has lasted too long. It is empty for any other group.
func DescribeMissedExpectation(f *facts.Facts, of *diagnose.Group) string {
	expected := of.Schedule.Expected
	if expected.Seconds == 0 || f.At().Before(expected.Due) || expected.Basis == diagnose.WaitConfirmed {
		return ""
	}

	length := seconds(expected.Seconds)
	if expected.Basis == diagnose.WaitByHour {
		return "I expected this wait to end by about " + say.Clock(expected.From.Add(length)) + "."
	}
	return "I expect pauses of up to " + say.Span(length) + "."
}

// describeExpected words a wait that is expected on a guess.
func describeExpected(who string, sign diagnose.Sign) Words {
	length := say.Span(seconds(sign.UsualPauseSeconds))

	words := Words{Headline: who + " has lag, and has waited like this before", Check: "whether its consumers should be committing now"}
	switch {
	case sign.Expected == diagnose.WaitByHour:
		words.Detail = "It has waited for " + length + " at this time of day."
	case sign.Expected == diagnose.WaitShort:
		words.Detail = "It has had waits of up to " + length + " that ended by themselves."
	case sign.Kind == diagnose.SignStalled:
		words.Detail = "I have seen it wait up to " + length + " between commits."
	default:
		words.Headline = who + " has lag, and may be between runs"
		words.Detail = "I expect pauses of up to " + length + "."
	}

	words.Detail += " Nobody has confirmed that."
	if !sign.Due.IsZero() {
		words.Detail += " I take it for an outage from " + say.Clock(sign.Due) + "."
	}
	return words
}
