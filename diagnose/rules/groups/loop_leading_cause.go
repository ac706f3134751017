package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// nameLoopAfterLeadingCause gives evictions that repeat each other one cause, so that they make one finding. For
// example, a consumer that keeps missing the rebalance timeout is the group's leader every other time, and then looks
// like a leader that sent no assignment.
//
// The common cause is chosen from all the evictions that earlier checks have stored, so the headline doesn't change as
// old evictions leave the window.
func (s *groupHistory) nameLoopAfterLeadingCause() {
	if len(s.remembered.Losses) == 0 || len(s.losses) == 0 {
		return
	}

	leading := s.listDepartures().FindLeadingCause(s.findShownCause())
	i := slices.IndexFunc(lossCauses[:], func(cause lossCause) bool { return cause.Class == leading.Class && cause.recurs })
	if i < 0 {
		return
	}

	isStated := leading.Basis == diagnose.BasisLogLine || leading.Basis == diagnose.BasisAnswer
	mayOutvote := leading.Votes > 1 && len(s.lossesDecidedFor(leading.Class)) > 0

	for _, l := range s.listLossesOfLoop() {
		own := l.decision.lossCause

		switch {
		case isStated && l.mayBeCausedBy(leading.Class):
			l.favourCause(leading.Class)
		case own == nil:
			l.recallCause(leading.Class)
		case mayOutvote && own.Class != leading.Class:
			l.decision.lossCause, l.decision.outvoted = &lossCauses[i], own
			l.decision.alternatives = nil
		}
	}
}

// listLossesOfLoop returns the window's evictions that repeat another eviction or are repeated by one, and so may be
// reported under a common cause. It leaves out a process that died, and a loss whose cause a log or a person has named.
// Those keep their own findings.
func (s *groupHistory) listLossesOfLoop() (looping []*loss) {
	all := slices.Concat(s.earlier, s.losses)

	for k := len(s.earlier); k < len(all); k++ {
		l := all[k]
		mayRecur := l.decision.lossCause == nil || l.decision.lossCause.recurs
		isStated := l.decision.isStated || l.answer != "" || l.decision.contradiction.isSet()
		if !mayRecur || isStated || !l.countsAsEviction() {
			continue
		}

		isOfLoop := func(other *loss) bool { return !other.wasRestarted() && (l.repeatsLoss(other) || other.repeatsLoss(l)) }
		if slices.ContainsFunc(all[max(0, k-maxEarlier):min(len(all), k+maxEarlier)], isOfLoop) {
			looping = append(looping, l)
		}
	}

	return looping
}

// favourCause makes the given class the decided cause of this loss, because a log or a person has named that cause for
// another of the same repeated evictions. The loss's other candidates remain as alternatives, but rank below it.
func (l *loss) favourCause(class diagnose.Class) {
	l.recallCause(class)

	decided := &l.decision
	for i := range decided.alternatives {
		decided.alternatives[i].fit = min(decided.alternatives[i].fit, possible)
	}
	for i := range decided.assessments {
		if decided.assessments[i].Class == class {
			decided.assessments[i].fit = max(decided.assessments[i].fit, fits)
		}
	}
}
