package watch

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

// sampledGroup plays the rounds of a watcher on a group of the topic orders.
type sampledGroup struct {
	group watchedGroup
	logs  memberLogs
	now   time.Time
}

type assignment map[string][]int32

func newSampledGroup() *sampledGroup { return &sampledGroup{now: time.Unix(1_800_000_000, 0).UTC()} }

// sample takes a round 10 s after the last one. Partition i stands at committed[i] and ends at ends[i].
func (s *sampledGroup) sample(state string, members assignment, committed, ends []int64) {
	s.now = s.now.Add(10 * time.Second)

	snapshot := diagnose.GroupSnapshot{At: s.now, State: state}
	for id, numbers := range members {
		member := diagnose.Member{ID: id}
		for _, number := range numbers {
			member.Partitions = append(member.Partitions, kafkatest.TP("orders", number))
		}

		snapshot.Members = append(snapshot.Members, member)
	}

	var commits []sweep.Commit
	for i := range committed {
		commits = append(commits, sweep.Commit{TopicPartition: kafkatest.TP("orders", int32(i)), Offset: committed[i], End: ends[i]})
	}

	s.group.addSnapshot(snapshot)
	s.group.noteRestingOffsets(commits, s.now)
	s.logs.noteSample(&s.group, commits, s.now)
}

func (s *sampledGroup) listLost() []diagnose.MemberOffsets {
	return s.logs.listLost(*s.group.last(), s.now)
}

func wantSamples(t *testing.T, member diagnose.MemberOffsets, read, lag []int64) {
	t.Helper()

	var gotRead, gotLag []int64
	for _, sample := range member.Samples {
		gotRead = append(gotRead, sample.Read)
		gotLag = append(gotLag, sample.Lag)
	}

	if !slices.Equal(gotRead, read) || !slices.Equal(gotLag, lag) {
		t.Errorf("%s read %v with lag %v, want %v with lag %v", member.ID, gotRead, gotLag, read, lag)
	}
}

func TestAMoveInTheIntervalOfALossIsNotTheLostMembers(t *testing.T) {
	s := newSampledGroup()
	both := assignment{"a": {0}, "b": {1}}

	s.sample("Stable", both, []int64{10, 10}, []int64{10, 10})
	s.sample("Stable", both, []int64{15, 15}, []int64{15, 15})
	s.sample("Stable", both, []int64{15, 20}, []int64{20, 20})
	stalled := s.now
	s.sample("Stable", assignment{"b": {0, 1}}, []int64{25, 25}, []int64{25, 25})
	s.sample("Empty", nil, []int64{25, 25}, []int64{30, 30})

	lost := s.listLost()
	if len(lost) != 2 {
		t.Fatalf("%d members are lost, want 2", len(lost))
	}

	wantSamples(t, lost[0], []int64{0, 5, 0}, []int64{0, 0, 5})
	wantSamples(t, lost[1], []int64{0, 5, 5, 5}, []int64{0, 0, 0, 0})

	if !lost[0].RestingSince.Equal(stalled) {
		t.Errorf("its partition rests since %s, want %s", lost[0].RestingSince, stalled)
	}
}

func TestAMemberKeepsItsPartitionsThroughARebalance(t *testing.T) {
	s := newSampledGroup()

	s.sample("Stable", assignment{"a": {0}}, []int64{10}, []int64{10})
	s.sample("PreparingRebalance", assignment{"a": nil, "new": nil}, []int64{10}, []int64{14})
	s.sample("Empty", nil, []int64{10}, []int64{18})

	lost := s.listLost()
	if len(lost) != 1 {
		t.Fatalf("%d members have samples, want only the one that had a partition", len(lost))
	}

	wantSamples(t, lost[0], []int64{0, 0}, []int64{0, 4})
}

func TestALongPauseKeepsItsStartAndItsEnd(t *testing.T) {
	s := newSampledGroup()
	alone := assignment{"a": {0}}

	s.sample("Stable", alone, []int64{5}, []int64{5})
	s.sample("Stable", alone, []int64{10}, []int64{10})

	for range 100 { // idle
		s.sample("Stable", alone, []int64{10}, []int64{10})
	}
	lastIdle := s.now

	for i := range int64(100) { // stalled
		s.sample("Stable", alone, []int64{10}, []int64{12 + 2*i})
	}
	lastListed := s.now

	s.sample("Empty", nil, []int64{10}, []int64{300})

	member := s.listLost()[0]
	wantSamples(t, member, []int64{0, 5, 0, 0, 0, 0, 0}, []int64{0, 0, 0, 2, 4, 6, 200})

	if !member.Samples[2].At.Equal(lastIdle) || !member.SampledUntil().Equal(lastListed) {
		t.Errorf("the samples are %v, want one at %s and the last at %s", member.Samples, lastIdle, lastListed)
	}
}

func TestOffsetsThatWereNotReadAreNoSample(t *testing.T) {
	s := newSampledGroup()
	alone := assignment{"a": {0}}

	s.sample("Stable", alone, nil, nil) // nothing was committed yet
	s.sample("Stable", alone, []int64{10}, []int64{13})
	s.sample("Stable", alone, []int64{12}, []int64{0}) // its leader didn't answer
	s.sample("Empty", nil, []int64{12}, []int64{20})

	wantSamples(t, s.listLost()[0], []int64{0}, []int64{3})
}

func TestADiagnosisGetsTheOffsetsOfALossThatOnlyItHasSeen(t *testing.T) {
	s := newSampledGroup()
	s.sample("Stable", assignment{"a": {0}, "b": {1}}, []int64{10, 10}, []int64{17, 10})

	withoutA := diagnose.GroupSnapshot{Members: []diagnose.Member{{ID: "b"}}}

	lost := s.logs.listLost(withoutA, s.now)
	if len(lost) != 1 || lost[0].ID != "a" {
		t.Errorf("the lost members are %v, want a", lost)
	}
}

func TestTheSamplesOfABusyMemberAreBounded(t *testing.T) {
	s := newSampledGroup()
	for i := range int64(500) {
		s.sample("Stable", assignment{"a": {0}}, []int64{i + 1}, []int64{i + 1})
	}

	if room := cap(s.logs.present[0].samples); room != maxMemberSamples {
		t.Errorf("it has room for %d samples, want %d", room, maxMemberSamples)
	}

	if isEmpty := s.logs.forget(s.now.Add(time.Second)); !isEmpty {
		t.Error("a member that is sampled no more isn't forgotten")
	}
}
