package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// SumUpEvictions returns, for each consumer group that the check was asked about, how many members were evicted, when,
// and mostly for which cause. A group is included only if it has lately had an eviction, or was restarted while it was
// in trouble.
func (f *Membership) SumUpEvictions() (sums []diagnose.Evictions) {
	for _, group := range f.GroupsAsked() {
		sum := f.History(group).sumUpEvictions()
		if sum.Count > 0 || !sum.Restart.At.IsZero() {
			sums = append(sums, sum)
		}
	}

	return sums
}

// ListDepartures returns the record, kept from check to check, of which members went from a consumer group, when and
// why. all is the whole record, including what earlier checks stored. revised are only the entries that this check has
// added or changed.
func (f *Membership) ListDepartures(group *diagnose.Group) (all, revised []diagnose.EarlierLoss) {
	past := f.History(group)

	return past.listDepartures(), past.listRevisedDepartures()
}

func (s *groupHistory) sumUpEvictions() diagnose.Evictions {
	departures := s.listDepartures()
	recentFrom := timeline.EarliestKnown(s.facts.At().Add(-time.Hour), s.facts.From(), s.findTroubleStart())

	sum := departures.SumUp(s.findShownCause())
	if sum.Last.Before(recentFrom) {
		sum = diagnose.Evictions{}
	}

	sum.Group = s.group.ID
	sum.AtLeast = sum.Count > 0 && (sum.AtLeast || s.group.History.RecordsCut)

	isCauseStated := sum.Basis == diagnose.BasisLogLine || sum.Basis == diagnose.BasisAnswer
	sum.MayBeRestarts = sum.Count > 0 && s.mayKeepRestarting && !isCauseStated

	if stopped := departures.FindRestart(); len(stopped) > 0 && s.isOfPresentTrouble(stopped[0]) {
		sum.Restart = s.describeRestart(stopped)
	}

	return sum
}

// findShownCause returns the cause that the bot has last named on its Slack card about this group, or "" if there is no
// such card.
func (s *groupHistory) findShownCause() diagnose.Class {
	earlier := s.facts.Evidence.Earlier
	if earlier == nil || len(earlier.Causes) == 0 || s.facts.Evidence.Target.Group != s.group.ID {
		return ""
	}

	return earlier.Causes[len(earlier.Causes)-1].Class
}

func (s *groupHistory) isOfPresentTrouble(departure diagnose.EarlierLoss) bool {
	began := s.findTroubleStart()

	return !began.IsZero() && departure.Last.After(began)
}

// describeRestart sums up a restart that somebody made as a fix, and whether it helped. stopped are the members that
// the restart stopped. The result says how many those were, and whether consumers have been evicted again since.
func (s *groupHistory) describeRestart(stopped eviction.Departures) diagnose.GroupRestart {
	restart := diagnose.GroupRestart{At: stopped[0].First}
	restart.IsAnnounced = slices.ContainsFunc(s.remembered.RestartsDone, func(done time.Time) bool { return isNearDone(restart.At, done) })
	restart.IsCalm = s.group.Usable() && s.facts.Evidence.GroupsReading.Usable() && len(s.open) == 0

	if waited := s.membership.MeasureLongestRebalance(restart.At); waited >= timeline.MinStallTimeout {
		restart.WaitedSeconds = int(waited.Seconds())
	}

	for _, entry := range stopped {
		restart.Stopped += entry.Times
		if entry.SentNoLeave {
			restart.WithoutLeave += entry.Times
		}
	}

	// A consumer that crashes may close normally too, but it does so again and again. So a host's second close means
	// that the group isn't calm.
	closings := map[string]int{}

	for _, entry := range s.listDepartures() {
		if !entry.Last.After(restart.At) || entry.Kind == diagnose.DepartureRestarted {
			continue
		}

		closings[entry.Host] += entry.Times
		restart.IsCalm = restart.IsCalm && entry.Class == diagnose.RollingDeploy && closings[entry.Host] == 1

		if entry.IsEviction() && entry.First.After(restart.At) && !s.awaitsRestart(entry.Host, restart.At) {
			restart.Relapses += entry.Times
		}
	}

	return restart
}

// awaitsRestart reports whether a rolling restart, which began at restartedAt, hasn't reached a host yet. The host was
// in the group before, and none of its consumers was stopped by that restart. An eviction there doesn't show that the
// restart failed to help.
func (s *groupHistory) awaitsRestart(address string, restartedAt time.Time) bool {
	wasRestarted := slices.ContainsFunc(s.listDepartures(), func(entry diagnose.EarlierLoss) bool {
		return entry.Kind == diagnose.DepartureRestarted && entry.Host == address && isNearDone(entry.Last, restartedAt)
	})
	if wasRestarted {
		return false
	}

	for host, first := range s.indexHosts().firstListing {
		if diagnose.MemberAddress(host) == address {
			return s.listings[first].From.Before(restartedAt.Add(-successorLead))
		}
	}

	return false
}
