package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A group's departures form one list, in which each member that went has one entry. Many checks see the same departure,
// and a later check replaces that entry. Old entries are summed up, so that a loop of days stays small.

const (
	// mostSingle is how many departures keep an entry of their own, and singleFor how long before the newest departure
	// they may lie. A check sees no member from before that, so it has nothing to revise there.
	mostSingle = 24
	singleFor  = 30 * time.Minute
	// sameLoss is how far two dates for one loss may differ, as the watcher dates it by a sample.
	sameLoss = 30 * time.Second
)

// Overlap reports whether two entries share a loss.
func Overlap(a, b diagnose.EarlierLoss) bool {
	return a.First.Sub(b.Last) < sameLoss && b.First.Sub(a.Last) < sameLoss
}

// AddLosses adds a check's departures to those that are known, and counts each only once. The result is a new list,
// oldest first.
func AddLosses(known, seen []diagnose.EarlierLoss) []diagnose.EarlierLoss {
	all := slices.Grow(slices.Clone(known), len(seen))

	for _, departure := range seen {
		departure.Consumer = name(departure.Consumer)

		// Members that went together don't stand for each other, so only the known entries are searched.
		switch i := findEntry(all[:len(known)], departure); {
		case i < 0:
			all = append(all, departure)
		case all[i].Times == 1:
			all[i] = revise(all[i], departure)
		}
	}

	slices.SortStableFunc(all, func(a, b diagnose.EarlierLoss) int { return a.Last.Compare(b.Last) })

	return all
}

// findEntry returns the index of the entry that has counted a departure already, or -1.
func findEntry(known []diagnose.EarlierLoss, departure diagnose.EarlierLoss) int {
	if departure.Times > 1 {
		return -1
	}

	isSameMember := func(entry diagnose.EarlierLoss) bool {
		return entry.Member != "" && entry.Member == departure.Member && Overlap(entry, departure)
	}
	if i := slices.IndexFunc(known, isSameMember); i >= 0 {
		return i
	}

	for i, entry := range slices.Backward(known) {
		hasTwoIDs := entry.Member != "" && departure.Member != ""
		followsSum := entry.Times > 1 && entry.Kind != "" && departure.First.After(entry.Last)

		if Overlap(entry, departure) && !hasTwoIDs && !followsSum {
			return i
		}
	}

	return -1
}

// revise returns what is known of a departure after a further check. The rules have weighed the known entry before they
// name a member, so their entry replaces it.
func revise(known, fresh diagnose.EarlierLoss) diagnose.EarlierLoss {
	if fresh.Member != "" {
		return fresh
	}

	// The known dates stay, or a fast loop would stretch one entry over all of its losses.
	revised := known
	revised.AtLeast = known.AtLeast || (fresh.AtLeast && known.Class == fresh.Class)
	revised.Lived = cmp.Or(fresh.Lived, known.Lived)

	if known.Consumer != fresh.Consumer || known.Host != fresh.Host {
		revised.Consumer, revised.Host = "", ""
	}

	switch {
	case known.Class == fresh.Class:
		revised.Confirmed = known.Confirmed || fresh.Confirmed
	case fresh.Class.Decides(): // a cause also becomes undecided when its evidence leaves the window
		revised.Class, revised.Confirmed, revised.AtLeast = fresh.Class, fresh.Confirmed, fresh.AtLeast
	}

	return revised
}

// ListJudged returns the departures in one group's episodes. Both are oldest first.
func ListJudged(episodes []Episode) []diagnose.EarlierLoss {
	var all []diagnose.EarlierLoss
	for _, episode := range episodes {
		all = AddLosses(all, episode.listJudged())
	}
	return shorten(all)
}

// listJudged falls back on the class, which is all that earlier releases stored of a diagnosis.
func (s Episode) listJudged() []diagnose.EarlierLoss {
	if len(s.Judged) > 0 || len(s.Lost) == 0 || !s.Class.Is(diagnose.Recurs) {
		return s.Judged
	}

	loss := diagnose.EarlierLoss{Class: s.Class, Times: 1, First: s.Lost[0].At, Last: s.To, AtLeast: s.Losses > 1}
	if len(s.Lost) == 1 {
		loss.Consumer, loss.Host = s.Lost[0].Client, s.Lost[0].Host
	}

	return []diagnose.EarlierLoss{loss}
}

// shorten sums up the old entries of a list: the evictions by their cause, and the members that a restart stopped by
// that restart. Of the old restarts only the last one stays.
func shorten(all []diagnose.EarlierLoss) []diagnose.EarlierLoss {
	if len(all) == 0 {
		return all
	}

	newest := all[len(all)-1].Last
	isRecent := func(entry diagnose.EarlierLoss) bool { return newest.Sub(entry.Last) < singleFor }
	firstKept := max(len(all)-mostSingle, slices.IndexFunc(all, isRecent))

	var sums []diagnose.EarlierLoss
	for _, entry := range all[:firstKept] {
		i := slices.IndexFunc(sums, func(sum diagnose.EarlierLoss) bool {
			return sum.Class == entry.Class && sum.IsEviction() == entry.IsEviction()
		})

		switch {
		case entry.Kind == diagnose.DepartureLeft: // nothing counts it
			continue
		case i < 0:
		case entry.IsEviction(), Overlap(sums[i], entry):
			entry = sumUp(sums[i], entry)
			fallthrough
		default:
			sums = slices.Delete(sums, i, i+1)
		}

		sums = append(sums, entry)
	}

	return append(sums, all[firstKept:]...)
}

// SumUp makes one entry of losses with the same cause, which are oldest first. There must be at least one.
func SumUp(losses []diagnose.EarlierLoss) diagnose.EarlierLoss {
	sum := losses[0]
	for _, loss := range losses[1:] {
		sum = sumUp(sum, loss)
	}
	return sum
}

func sumUp(earlier, later diagnose.EarlierLoss) diagnose.EarlierLoss {
	sum := earlier
	sum.Times += later.Times
	sum.First = slices.MinFunc([]time.Time{earlier.First, later.First}, time.Time.Compare)
	sum.Last = slices.MaxFunc([]time.Time{earlier.Last, later.Last}, time.Time.Compare)
	sum.Lived = cmp.Or(later.Lived, earlier.Lived)
	sum.AtLeast = earlier.AtLeast || later.AtLeast
	sum.Confirmed = earlier.Confirmed && later.Confirmed

	sum.Member = ""
	sum.Kind = cmp.Or(later.Kind, earlier.Kind)
	sum.SentNoLeave = earlier.SentNoLeave && later.SentNoLeave

	if earlier.Consumer != later.Consumer || earlier.Host != later.Host {
		sum.Consumer, sum.Host = "", ""
	}

	return sum
}
