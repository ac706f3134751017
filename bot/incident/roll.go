package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// When a broker restarts, it is away for a while, its replicas catch up, and clients log a burst of errors. None of
// that is trouble for as long as the rules rate it as harmless. Restarts of several brokers in a row are one rolling
// restart (a roll), and share a card.

// isRestart reports whether a finding shows only the normal effects of restarting a broker: the short burst of errors
// around a restart, or a broker whose absence isn't urgent. Such a finding doesn't count as a fault of the cluster.
func isRestart(f diagnose.Finding) bool {
	return f.Class == diagnose.RestartBurst || (f.Class.Is(diagnose.BrokerAway) && f.Urgency == diagnose.CanWait)
}

// RollingRestart returns the progress of a rolling restart: back is how many brokers have restarted, and all is how
// many the cluster has. ok is false unless the card shows a restart, and at least two brokers have restarted or are
// offline.
func (s State) RollingRestart() (back, all int, ok bool) {
	return len(s.Restarted), s.LeadStanding().Traits.Brokers, s.countRolled() > 1
}

// countRolled returns how many brokers a rolling restart has reached: those that have restarted, and those that are
// offline now. It is 0 unless the cause on the card is a broker's restart.
func (s *State) countRolled() int {
	if !isRestart(s.cause()) {
		return 0
	}
	return len(s.Restarted) + len(s.LeadStanding().Traits.Offline)
}

// countRestarts updates the list of brokers that are back from a restart, from which the card shows the progress of a
// rolling restart. A check reports only recent restarts, so brokers from earlier checks stay listed, unless they are
// offline again. The card is edited if the count has changed.
func (m *move) countRestarts(traits Traits) {
	isOffline := func(id int32) bool { return slices.Contains(traits.Offline, id) }

	restarted := slices.Concat(m.state.Restarted, traits.Restarted)
	restarted = slices.DeleteFunc(restarted, isOffline)
	slices.Sort(restarted)
	restarted = slices.Compact(restarted)

	m.requestEditIf(len(restarted) != len(m.state.Restarted))
	m.state.Restarted = restarted
}

// coversRestart reports whether a finding is a broker's restart that this card expects, so that it needs no card of its
// own: the next broker of a rolling restart, a restart that gives a full cache more slots, or a broker's return from
// the card's outage.
func (s *State) coversRestart(finding diagnose.Finding, now time.Time) bool {
	isLongOver := s.hasRecovered() && now.Sub(cmp.Or(s.Gone, s.Ended)) >= recentRestart
	if !isRestart(finding) || isLongOver {
		return false
	}

	return isBrokerFaultOrRestart(s.cause()) || s.holdsKind(troubleCache)
}

// isRollBrokenBy reports whether the card shows a restart of brokers, and a finding shows that the restart has gone
// wrong: a broker stays away or keeps restarting, replicas stay behind, or partitions have no leader.
func (s *State) isRollBrokenBy(finding diagnose.Finding) bool {
	isUnderWay := isRestart(s.cause()) && !s.Lead.isGroup() && !s.hasRecovered()
	return isUnderWay && isTrouble(finding) && kindOf(finding).isPartOfOutage() && !isUnreachable(finding)
}

// isAmidRestart reports whether the card shows a restart, and a broker is still away or catching up. The card then
// stays open to see whether the broker comes back, even if its alerts resolve.
func (s *State) isAmidRestart(diagnosis diagnose.Diagnosis) bool {
	return isRestart(s.cause()) && slices.ContainsFunc(diagnosis.Findings, func(f diagnose.Finding) bool {
		return isRestart(f) && f.Class.Is(diagnose.BrokerAway) && f.Confidence == diagnose.Provisional
	})
}
