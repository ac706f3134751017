package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// mostJudged bounds the entries of an episode, and mostListed those that a diagnosis gets. Older losses are summed up.
	mostJudged = 3
	mostListed = 12
	// sameLoss is how far two dates for one loss may differ, as the watcher dates it by a sample.
	sameLoss = 30 * time.Second
)

// Overlap reports whether two entries share a loss.
func Overlap(a, b diagnose.EarlierLoss) bool {
	return a.First.Sub(b.Last) < sameLoss && b.First.Sub(a.Last) < sameLoss
}

// AddLosses adds a check's losses to those that are known, and counts each only once. All are oldest first.
func AddLosses(known, seen []diagnose.EarlierLoss) []diagnose.EarlierLoss {
	return addJudged(known, seen, len(known)+len(seen))
}

// ListJudged returns the judged losses of one group's episodes. Both are oldest first.
func ListJudged(episodes []Episode) []diagnose.EarlierLoss {
	var all []diagnose.EarlierLoss
	for _, episode := range episodes {
		all = addJudged(all, episode.listJudged(), mostListed)
	}
	return all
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

// addJudged returns a new list. Many checks see the same loss, and the last of them knows most.
func addJudged(known, further []diagnose.EarlierLoss, most int) []diagnose.EarlierLoss {
	all := slices.Clone(known)

	for _, loss := range further {
		loss.Consumer = name(loss.Consumer)

		if i := findSameTime(all, loss); i >= 0 {
			all[i] = revise(all[i], loss)
		} else {
			all = append(all, loss)
		}

		if len(all) > most {
			all = shorten(all)
		}
	}

	return all
}

// findSameTime returns the index of the newest entry that has counted a loss already, or -1.
func findSameTime(all []diagnose.EarlierLoss, loss diagnose.EarlierLoss) int {
	for i, known := range slices.Backward(all) {
		if Overlap(known, loss) && loss.Times == 1 {
			return i
		}
	}
	return -1
}

// revise keeps the known dates, or a fast loop would stretch one entry over all of its losses.
func revise(known, fresh diagnose.EarlierLoss) diagnose.EarlierLoss {
	revised := known
	revised.AtLeast = known.AtLeast || (fresh.AtLeast && known.Class == fresh.Class)
	revised.Lived = cmp.Or(fresh.Lived, known.Lived)

	if known.Times > 1 {
		return revised
	}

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

// shorten sums up the two oldest entries with one cause, or else drops the oldest. The newest may yet be revised.
func shorten(all []diagnose.EarlierLoss) []diagnose.EarlierLoss {
	for later := 1; later < len(all)-1; later++ {
		hasSameClass := func(loss diagnose.EarlierLoss) bool { return loss.Class == all[later].Class }

		if earlier := slices.IndexFunc(all[:later], hasSameClass); earlier >= 0 {
			all[later] = sumUp(all[earlier], all[later])
			return slices.Delete(all, earlier, earlier+1)
		}
	}

	return all[1:]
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

	if earlier.Consumer != later.Consumer || earlier.Host != later.Host {
		sum.Consumer, sum.Host = "", ""
	}

	return sum
}
