package live

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

// worker is a process while its reports are gone through.
type worker struct {
	isBusy bool
	// done is how far it has processed each partition.
	done map[int]int64
	// silentSince is when it took work in hand that it hasn't committed, and 0 without any.
	silentSince time.Duration
}

func (w *worker) hasUncommitted(offsets map[int]int64) bool {
	for partition, offset := range w.done {
		if offset > offsets[partition] {
			return true
		}
	}
	return false
}

// findSilences credits a commit to the process that last worked on its partition.
func findSilences(logs []processLog, commits []report, until time.Duration) (silences []truth.Span) {
	type entry struct {
		report
		by *worker
	}
	var entries []entry
	for _, c := range commits {
		entries = append(entries, entry{report: c})
	}
	for _, l := range logs {
		w := &worker{done: map[int]int64{}}
		for _, r := range append(slices.Clone(l.reports), report{at: until, kind: ended}) {
			entries = append(entries, entry{r, w})
		}
	}
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(a.at, b.at) })
	owners, offsets := map[int]*worker{}, map[int]int64{}
	endSilence := func(w *worker, at time.Duration) {
		if w.silentSince > 0 && at-w.silentSince > time.Minute {
			silences = append(silences, truth.Span{From: w.silentSince, To: at})
		}
		if w.silentSince = 0; w.isBusy {
			w.silentSince = at
		}
	}
	for _, e := range entries {
		switch w := e.by; e.kind {
		case busy:
			owners[e.partition], w.isBusy, w.silentSince = w, true, cmp.Or(w.silentSince, e.at)
		case done:
			owners[e.partition], w.done[e.partition] = w, e.offset
		case idle, ended:
			// The commit of its last batch may have come before it found that there is no other.
			if w.isBusy = false; e.kind == ended || !w.hasUncommitted(offsets) {
				endSilence(w, e.at)
			}
		case committed:
			if offsets[e.partition] = e.offset; owners[e.partition] != nil {
				endSilence(owners[e.partition], e.at)
			}
		default:
		}
	}
	return silences
}
