package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A broker's restart excuses its absence, its catch-up and its burst of errors, for as long as the rules rate those as
// harmless. Restarts in a row are one roll, and share a card.

// isRestart reports whether a finding is only what every restart of a broker brings.
func isRestart(f diagnose.Finding) bool {
	return f.Class == diagnose.RestartBurst || (f.Class.Is(diagnose.BrokerAway) && f.Urgency == diagnose.CanWait)
}

// RollingRestart returns how many brokers are back from a restart, and how many the cluster has. ok says that the card
// shows a restart, and that more than one broker has had one.
func (s State) RollingRestart() (back, all int, ok bool) {
	return len(s.Restarted), s.LeadStanding().Traits.Brokers, s.countRolled() > 1
}

// countRolled counts the brokers that are back or away, where the card shows a restart.
func (s *State) countRolled() int {
	if !isRestart(s.cause()) {
		return 0
	}
	return len(s.Restarted) + len(s.LeadStanding().Traits.Offline)
}

// countRestarts updates the brokers that are back from a restart. They stay listed when their start is no longer
// recent.
func (m *move) countRestarts(traits Traits) {
	isOffline := func(id int32) bool { return slices.Contains(traits.Offline, id) }

	restarted := slices.Concat(m.state.Restarted, traits.Restarted)
	restarted = slices.DeleteFunc(restarted, isOffline)
	slices.Sort(restarted)
	restarted = slices.Compact(restarted)

	m.requestEditIf(len(restarted) != len(m.state.Restarted))
	m.state.Restarted = restarted
}

// coversRestart reports whether a finding is a restart that belongs to the card's story: the next of its roll, the fix
// of its full cache, or the return from its outage.
func (s *State) coversRestart(finding diagnose.Finding, now time.Time) bool {
	isLongOver := s.hasRecovered() && now.Sub(cmp.Or(s.Gone, s.Ended)) >= recentRestart
	if !isRestart(finding) || isLongOver {
		return false
	}

	return isOutage(s.cause()) || s.holdsKind(troubleCache)
}

// isRollBrokenBy reports whether the card shows a restart, and a finding is what a restart excuses only for a while, or
// not at all: a broker that stays away or keeps restarting, replicas that stay behind, partitions without a leader.
func (s *State) isRollBrokenBy(finding diagnose.Finding) bool {
	isUnderWay := isRestart(s.cause()) && !s.Lead.isGroup() && !s.hasRecovered()
	return isUnderWay && isTrouble(finding) && kindOf(finding).isPartOfOutage() && !isUnreachable(finding)
}

// isAmidRestart reports whether the card shows a restart, and a broker is still away or catching up. The card has to
// see how that ends, whatever its alerts do.
func (s *State) isAmidRestart(diagnosis diagnose.Diagnosis) bool {
	return isRestart(s.cause()) && slices.ContainsFunc(diagnosis.Findings, func(f diagnose.Finding) bool {
		return isRestart(f) && f.Class.Is(diagnose.BrokerAway) && f.Confidence == diagnose.Provisional
	})
}
