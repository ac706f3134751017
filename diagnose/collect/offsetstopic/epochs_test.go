package offsetstopic

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAnElectionLiesBetweenTheRecordsOfTwoEpochs(t *testing.T) {
	at := func(seconds int) time.Time { return time.Unix(int64(seconds), 0) }

	// A tail grows at both ends, so records come in any order.
	epochs := epochSpans{}
	for _, record := range [][2]int{{2, 100}, {2, 105}, {0, 30}, {0, 35}, {4, 300}, {2, 95}} {
		epochs.add(int32(record[0]), Span{at(record[1]), at(record[1])})
	}

	want := []diagnose.CoordinatorElection{{After: at(35), By: at(95)}, {After: at(105), By: at(300)}}
	if got := epochs.listElections(at(0)); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := epochs.listElections(at(40)); !slices.Equal(got, want[1:]) {
		t.Errorf("after compaction up to 40 s: got %v, want %v", got, want[1:])
	}
}
