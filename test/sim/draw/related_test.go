//go:build long

package draw

import (
	"reflect"
	"slices"
	"testing"
)

func listFaults(g Group) []Event {
	return slices.DeleteFunc(slices.Clone(g.Events), func(e Event) bool { return !e.Kind.IsFault() })
}

func TestRelatedGroupsLeaveTheOthersAlone(t *testing.T) {
	plain, related := New(5), New(5).WithRelatedGroups()

	if len(related.Groups) != MostGroups || !reflect.DeepEqual(related.Groups[:GroupsPerSeed], plain.Groups) {
		t.Errorf("it has %d groups, or the first %d differ", len(related.Groups), GroupsPerSeed)
	}
}

func TestReadersOfOneTopicMeetTheSameRecords(t *testing.T) {
	for seed := range uint64(20) {
		readers := New(seed).WithRelatedGroups().Groups[GroupsPerSeed:][:readersOfOneTopic]
		first := readers[0]

		listWrites := func(g Group) []Event {
			return slices.DeleteFunc(slices.Clone(g.Events), func(e Event) bool { return e.Kind != Backlog && e.Kind != WritesRise })
		}
		for _, g := range readers[1:] {
			sharesFault := slices.ContainsFunc(listFaults(g), func(e Event) bool { return slices.Contains(first.Events, e) })
			if g.Topic != first.Topic || !sharesFault || !slices.Equal(listWrites(g), listWrites(first)) {
				t.Errorf("seed %d: %s reads %s with %v, and %s has %v", seed, g.Name, g.Topic, g.Events, first.Name, first.Events)
			}
			if !reflect.DeepEqual(g.ListEnds(), first.ListEnds()) || !slices.Equal(g.ListReplicas(0), first.ListReplicas(0)) {
				t.Errorf("seed %d: %s has other records or replicas than %s", seed, g.Name, first.Name)
			}
		}
	}
}

func TestADependencyStopsAllItsUsersAtOnce(t *testing.T) {
	for seed := range uint64(manySeeds) {
		users := New(seed).WithRelatedGroups().Groups[GroupsPerSeed+readersOfOneTopic:][:usersOfOneDependency]

		for _, g := range users {
			if faults := listFaults(g); len(faults) != 1 || faults[0].Kind != DependencyDown || faults[0] != listFaults(users[0])[0] {
				t.Errorf("seed %d, %s: the faults are %v", seed, g.Name, faults)
			}
		}
	}
}

func TestAFlappingGroupRepeatsOneFault(t *testing.T) {
	for seed := range uint64(manySeeds) {
		for _, g := range New(seed).WithRelatedGroups().Groups[MostGroups-flappingGroups:] {
			faults := listFaults(g)
			if len(faults) < 3 || faults[len(faults)-1].End() > End {
				t.Fatalf("seed %d, %s: the faults are %v", seed, g.Name, faults)
			}

			for i, fault := range faults[1:] {
				if fault.Kind != faults[0].Kind || fault.At <= faults[i].End() {
					t.Errorf("seed %d, %s: %s at %s follows %s at %s", seed, g.Name, fault, fault.At, faults[i], faults[i].At)
				}
			}
		}
	}
}
