//go:build long

package draw

import (
	"maps"
	"testing"
)

func TestTwoTeamsShareTheGroups(t *testing.T) {
	owned := map[string]int{}
	for _, g := range New(1).Groups {
		owned[FindOwner(g.Name)]++
	}

	if want := map[string]int{"shop": GroupsPerSeed / 2, "finance": GroupsPerSeed / 2}; !maps.Equal(owned, want) {
		t.Errorf("the teams own %v groups, want %v", owned, want)
	}
}
