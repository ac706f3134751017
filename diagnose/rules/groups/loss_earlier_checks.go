package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// The evidence of a loss fades: its counters leave the window, and other groups' later losses make them ambiguous. So a
// check takes over what earlier ones have measured, and hands its own losses on to the next.

// maxListedLosses is more than a loop has between two checks.
const maxListedLosses = 20

// recallVerdicts gives each loss the cause that an earlier check found for it, unless this check shows another.
func (s *groupHistory) recallVerdicts() {
	earlier := s.facts.Evidence.EarlierOf(s.group.ID)
	if len(earlier.Losses) == 0 || s.facts.Evidence.Basics.Past {
		return
	}

	for _, l := range slices.Concat(s.earlier, s.losses) {
		i := slices.IndexFunc(earlier.Losses, l.isCountedIn)
		if i < 0 || l.decision.contradiction.isSet() || len(l.logLines) > 0 {
			continue
		}

		verdict := earlier.Losses[i]
		isOver := earlier.Recovered.After(l.droppedBy)
		isInWindow := !l.droppedBy.Before(s.facts.From()) // an older one would only stretch a loop
		if isInWindow && (verdict.Confirmed || isOver) {
			l.recallCause(verdict.Class)
		}

		if verdict.Confirmed && l.decision.is(verdict.Class) {
			l.decision.alternatives = nil
			l.decision.contested = false
			l.decision.wasConfirmed = true
		}
	}
}

func (l *loss) isCountedIn(entry diagnose.EarlierLoss) bool {
	own := l.toEarlierLoss()
	mayBeSameConsumer := entry.Consumer == "" || (entry.Consumer == own.Consumer && entry.Host == own.Host)

	return mayBeSameConsumer && ledger.Overlap(entry, own)
}

// recallCause decides an undecided loss for a class that is still among its candidates.
func (l *loss) recallCause(class diagnose.Class) {
	decided := &l.decision

	i := slices.IndexFunc(decided.alternatives, func(a assessment) bool { return a.Class == class })
	if decided.lossCause != nil || i < 0 || l.didNoHarm() {
		return
	}

	decided.lossCause = decided.alternatives[i].lossCause
	decided.alternatives = slices.Concat(decided.alternatives[:i], decided.alternatives[i+1:])
}

// wereConfirmed reports whether earlier checks have confirmed the cause of all these losses.
func (lost lossScope) wereConfirmed() bool {
	return !slices.ContainsFunc(lost, func(l *loss) bool { return !l.decision.wasConfirmed })
}

// hasRecentEviction reports whether earlier checks have seen an eviction within the last hour.
func (s *groupHistory) hasRecentEviction() bool {
	return slices.ContainsFunc(s.facts.Evidence.EarlierOf(s.group.ID).Losses, func(entry diagnose.EarlierLoss) bool {
		return s.facts.At().Sub(entry.Last) < time.Hour
	})
}

func (l *loss) toEarlierLoss() diagnose.EarlierLoss {
	return diagnose.EarlierLoss{
		Times:    1,
		First:    l.droppedBy,
		Last:     l.droppedBy,
		Consumer: l.shortName(),
		Host:     diagnose.MemberAddress(hostOf(l.member)),
	}
}

// listMoments returns [diagnose.Finding.Losses]. In a loop, a member that a deploy has closed may pass for one more
// loss, so those that fit a deploy as well aren't counted.
func (lost lossScope) listMoments() []diagnose.EarlierLoss {
	sorted := slices.SortedStableFunc(slices.Values(lost), compareLossesByDroppedBy)
	newest := sorted[len(sorted)-1]
	counted := newest.history.facts.Evidence.EarlierOf(newest.history.group.ID).Losses

	var moments []diagnose.EarlierLoss
	var first *loss
	hasDoubtful := false

	for _, l := range sorted {
		own := l.toEarlierLoss()

		switch {
		case l != newest && l.fitsDeployAsWell():
			hasDoubtful = hasDoubtful || !slices.ContainsFunc(counted, l.isCountedIn)
		case first != nil && l.stoppedTogetherWith(first):
			together := &moments[len(moments)-1]
			together.Last = own.Last
			together.Consumer, together.Host = "", ""
		default:
			first = l
			moments = append(moments, own)
		}
	}

	moments[len(moments)-1].AtLeast = hasDoubtful || len(moments) > maxListedLosses

	return moments[max(0, len(moments)-maxListedLosses):]
}

func (l *loss) fitsDeployAsWell() bool {
	deploy := l.decision.assessmentOf(diagnose.RollingDeploy).fit
	return deploy > unlikely && deploy >= l.decision.assessmentOf(l.decision.class()).fit
}
