package eviction

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// The facts that the rules add to a loss from its group's past.
const (
	FactOver         = "over"
	FactRecoveredAt  = "recovered_at"
	FactCatchingUp   = "catching_up"
	FactRedeployedAt = "redeployed_at"
	FactFixed        = "fixed"
	FactTimes        = "times"
	FactLivedBefore  = "lived_before"
)

// IsLoss reports whether a finding is about consumers that dropped out, whether or not that did harm.
func IsLoss(finding diagnose.Finding) bool {
	isUndecidedLoss := finding.Class == diagnose.Undecided && !finding.Dropout().At.IsZero()
	return isUndecidedLoss || finding.Class.Is(diagnose.TellsLosses)
}

// HasRecovered reports whether a finding is a loss after which its group's incident has ended.
func HasRecovered(finding diagnose.Finding) bool { return finding.IsOver() && IsLoss(finding) }

// ReadTime returns a finding's fact that is a time, zero without it.
func ReadTime(finding diagnose.Finding, name string) time.Time {
	fact, _ := finding.Fact(name)
	at, _ := time.Parse(time.RFC3339, fact.Text) // FactTime wrote it
	return at
}

// Describe sums a finding up as one loss, however often that came, of the consumer that its steps name. Unless the
// finding dates a loss, it is only the class.
func Describe(finding diagnose.Finding) diagnose.EarlierLoss {
	dropped := finding.Dropout().At
	if dropped.IsZero() || !IsLoss(finding) {
		return diagnose.EarlierLoss{Class: finding.Class}
	}

	consumer, _ := finding.Fact("who")
	host, _ := finding.Fact("host")

	loss := diagnose.EarlierLoss{
		Class:    finding.Class,
		Times:    1,
		First:    dropped,
		Last:     dropped,
		Consumer: consumer.Text,
		Host:     diagnose.MemberAddress(host.Text),
		Lived:    findFate(finding),
	}
	if first := ReadTime(finding, "first_at"); !first.IsZero() && first.Before(dropped) {
		loss.First = first
	}

	return loss
}

// DescribeLast is like [Describe] for the last time alone. It names no consumer if the finding is about several.
func DescribeLast(finding diagnose.Finding) diagnose.EarlierLoss {
	last := Describe(finding)
	last.First = last.Last

	if hasSeveralConsumers(finding.Scope) {
		last.Consumer, last.Host = "", ""
	}

	return last
}

func hasSeveralConsumers(scope diagnose.Scope) bool {
	for _, member := range scope.Members {
		if member.Name != scope.Members[0].Name || member.Host != scope.Members[0].Host {
			return true
		}
	}
	return false
}

// findFate reports whether metrics or a log show that the evicted process went on. A return alone doesn't, because a
// liveness probe brings a hung consumer back too.
func findFate(finding diagnose.Finding) diagnose.Answer {
	inLog, _ := finding.Fact("process_log")
	isSame, _ := finding.Fact("same_process")
	_, isBack := finding.Fact("return_seconds")
	_, pollEnded := finding.Fact("longest_poll_seconds")
	_, workEnded := finding.Fact("late_work_ended")

	switch {
	case pollEnded, workEnded:
		return diagnose.Yes
	case inLog.Text == "ended", inLog.Text == "restarted", isSame.Text == "no":
		return diagnose.No
	case isBack && (inLog.Text == "lived" || isSame.Text == "yes"):
		return diagnose.Yes
	}

	return diagnose.Unknown
}

// IsSameLoss reports whether two descriptions are of one loss or one loop, whichever classes checks have given it.
func IsSameLoss(a, b diagnose.EarlierLoss) bool {
	return a.Times > 0 && b.Times > 0 && ledger.Overlap(a, b)
}

// HitsOthers reports whether a loop has gone on to a consumer that an earlier loss says nothing about. A pause belongs to
// one process, while slow work or a crash moves on with its partition.
func HitsOthers(loss, earlier diagnose.EarlierLoss) bool {
	isOther := earlier.Consumer != "" && (loss.Consumer != earlier.Consumer || loss.Host != earlier.Host)
	isSlowWork := loss.Class.Trigger() == diagnose.PollInterval || loss.Class == diagnose.RebalanceTimeout
	movesOn := isSlowWork || loss.Class == diagnose.CrashLoop

	return isOther && EndsLater(loss, earlier) && !movesOn
}

// EndsLater reports whether a loss or a loop has come again since an earlier one.
func EndsLater(loss, earlier diagnose.EarlierLoss) bool {
	last := diagnose.EarlierLoss{First: loss.Last, Last: loss.Last}
	return loss.Last.After(earlier.Last) && !ledger.Overlap(earlier, last)
}

// Repeats reports whether a loss looks like an earlier one: the same consumer has gone for the same cause.
func Repeats(loss, earlier diagnose.EarlierLoss) bool {
	isSameConsumer := loss.Consumer != "" && loss.Consumer == earlier.Consumer && loss.Host == earlier.Host
	isLater := loss.First.After(earlier.Last) && !IsSameLoss(loss, earlier)

	return isSameConsumer && isLater && loss.Class == earlier.Class
}
