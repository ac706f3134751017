package eviction

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Departures is a group's list of departures, oldest first.
type Departures []diagnose.EarlierLoss

// betweenPods is the longest pause between two pods of one rollout.
const betweenPods = 5 * time.Minute

// SumUp counts the evictions of the group's latest trouble, whatever their causes, and the earlier ones by the same
// timer. Yesterday's crash is thus no part of today's poll timeouts, while an eviction each hour adds up. present is the
// cause that the card shows, if it shows one.
func (d Departures) SumUp(present diagnose.Class) diagnose.Evictions {
	latest := d.ListLatestEvictions()
	if len(latest) == 0 {
		return diagnose.Evictions{}
	}

	leading := d.FindLeadingCause(present)
	counted := d.keep(func(entry diagnose.EarlierLoss) bool {
		isOtherTrouble := entry.Last.Before(latest[0].Last) && entry.Class.Timeout() != leading.Class.Timeout()
		return entry.IsEviction() && !isOtherTrouble
	})

	sum := ledger.SumUp(counted)

	return diagnose.Evictions{
		Count:     sum.Times,
		AtLeast:   sum.AtLeast,
		First:     sum.First,
		Last:      sum.Last,
		Class:     leading.Class,
		Basis:     leading.Basis,
		Consumer:  sum.Consumer,
		Host:      sum.Host,
		LoopUntil: d.FindLoopEnd(),
	}
}

// ListLatestEvictions returns the last eviction, and those that led up to it without a pause of [ledger.Pause].
func (d Departures) ListLatestEvictions() Departures {
	evictions := d.keep(diagnose.EarlierLoss.IsEviction)

	for i := len(evictions) - 1; i > 0; i-- {
		if evictions[i].First.Sub(evictions[i-1].Last) >= ledger.Pause {
			return evictions[i:]
		}
	}

	return evictions
}

// FindQuietNeeded returns how long a loop must go without an eviction to be over: two must have been due.
func FindQuietNeeded(longestPause time.Duration) time.Duration { return min(2*longestPause, time.Hour) }

// FindLoopEnd returns when a loop of evictions counts as over unless another eviction follows. That time is at least
// five minutes after the last eviction, and only an eviction or a restart moves it. The result is zero without a loop,
// and once a restart has followed.
func (d Departures) FindLoopEnd() time.Time {
	const shortestWatch = 5 * time.Minute

	evictions := d.ListLatestEvictions()
	if len(evictions) == 0 {
		return time.Time{}
	}

	last := evictions[len(evictions)-1].Last
	restart := d.FindRestart()
	wasRestarted := len(restart) > 0 && restart[len(restart)-1].Last.After(last)
	if wasRestarted || last.Sub(evictions[0].First) <= together {
		return time.Time{}
	}

	var longestPause time.Duration
	for i := 1; i < len(evictions); i++ {
		longestPause = max(longestPause, evictions[i].First.Sub(evictions[i-1].Last))
	}

	return last.Add(max(shortestWatch, FindQuietNeeded(longestPause)))
}

// Cause is the cause that names a loop of evictions.
type Cause struct {
	Class diagnose.Class
	// Basis is a log or an answer if one states the cause, and Votes counts the evictions by its timer.
	Basis diagnose.DepartureBasis
	Votes int
}

// FindLeadingCause returns the cause of most of the latest evictions. A fix may only change which timer runs out, so
// evictions from before a restart count only while none has followed. What a log or a person states outranks any number
// of guesses, and a tie keeps the present cause.
func (d Departures) FindLeadingCause(present diagnose.Class) Cause {
	voters := d.ListLatestEvictions()

	if restart := d.FindRestart(); len(restart) > 0 {
		voters = voters.preferThose(func(entry diagnose.EarlierLoss) bool { return entry.Last.After(restart[0].First) })
	}

	voters = voters.preferThose(func(entry diagnose.EarlierLoss) bool { return entry.Class.Decides() })
	voters = voters.preferThose(func(entry diagnose.EarlierLoss) bool {
		return entry.Basis == diagnose.BasisLogLine || entry.Basis == diagnose.BasisAnswer
	})

	// A line outranks an answer. For example, a consumer that sends no SyncGroup also leaves a gap in its log.
	voters = voters.preferThose(func(entry diagnose.EarlierLoss) bool { return entry.Basis == diagnose.BasisLogLine })

	byTimer := map[diagnose.Class]Cause{}
	var leading Cause

	for _, entry := range voters {
		timer := entry.Class.Timeout()
		cause := Cause{Class: entry.Class, Basis: entry.Basis, Votes: byTimer[timer].Votes + entry.Times}
		byTimer[timer] = cause

		if cause.Votes > leading.Votes {
			leading = cause
		}
	}

	if shown := byTimer[present.Timeout()]; shown.Votes == leading.Votes {
		return shown
	}

	return leading
}

// preferThose returns the entries that fit, or all entries if none does.
func (d Departures) preferThose(fits func(diagnose.EarlierLoss) bool) Departures {
	if kept := d.keep(fits); len(kept) > 0 {
		return kept
	}

	return d
}

func (d Departures) keep(fits func(diagnose.EarlierLoss) bool) (kept Departures) {
	for _, entry := range d {
		if fits(entry) {
			kept = append(kept, entry)
		}
	}

	return kept
}

// FindRestart returns the members that the last restart stopped. An eviction amid a rollout parts it in two, so that no
// eviction lies between the first and the last of these members.
func (d Departures) FindRestart() Departures {
	var stopped Departures

	for _, entry := range slices.Backward(d.addRestartsWhileAway()) {
		if len(stopped) > 0 && (entry.IsEviction() || stopped[len(stopped)-1].First.Sub(entry.Last) > betweenPods) {
			break
		}
		if entry.Kind == diagnose.DepartureRestarted {
			stopped = append(stopped, entry)
		}
	}

	slices.Reverse(stopped)

	return stopped
}

// addRestartsWhileAway returns the list with an entry of no members for each restart of a consumer that was out of its
// group.
func (d Departures) addRestartsWhileAway() Departures {
	var restarts Departures
	for _, entry := range d {
		if at := entry.RestartedAt; !at.IsZero() {
			restarts = append(restarts, diagnose.EarlierLoss{Kind: diagnose.DepartureRestarted, First: at, Last: at, Host: entry.Host})
		}
	}
	if len(restarts) == 0 {
		return d
	}

	all := slices.Concat(d, restarts)
	slices.SortStableFunc(all, func(a, b diagnose.EarlierLoss) int { return a.Last.Compare(b.Last) })

	return all
}

// CountTimes counts how often the group lost consumers for a cause. Consumers that went together are one time.
func (d Departures) CountTimes(class diagnose.Class) (times int) {
	var previous diagnose.EarlierLoss

	for _, entry := range d {
		if !entry.IsEviction() || entry.Class != class {
			continue
		}

		wentTogether := entry.First.Sub(previous.Last) <= together
		if !wentTogether {
			times += cmp.Or(entry.Times, 1)
		}

		previous = entry
	}

	return times
}

// together is how far apart members drop out that stopped at once: the watcher samples a group every 10 seconds.
const together = 12 * time.Second
