package offsetstopic

import (
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// maxEpochs bounds the leader epochs that a tail remembers.
const maxEpochs = 8

// epochSpans has the time from the first to the last record of each leader epoch of a partition. The epoch rises when
// a coordinator restarts or moves, so it shows an outage that nobody watched.
type epochSpans map[int32]Span

func (e epochSpans) add(epoch int32, written Span) {
	if known, found := e[epoch]; found {
		written = Span{timeline.Earlier(known.From, written.From), timeline.Later(known.To, written.To)}
	}

	e[epoch] = written

	if len(e) > maxEpochs {
		delete(e, slices.Min(slices.Collect(maps.Keys(e))))
	}
}

// listElections returns the pauses between two epochs that began after a moment, oldest first.
func (e epochSpans) listElections(since time.Time) []diagnose.CoordinatorElection {
	var elections []diagnose.CoordinatorElection

	epochs := slices.Sorted(maps.Keys(e))
	for i := 1; i < len(epochs); i++ {
		election := diagnose.CoordinatorElection{After: e[epochs[i-1]].To, By: e[epochs[i]].From}
		if !election.After.Before(since) {
			elections = append(elections, election)
		}
	}

	return elections
}
