package groups

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOnlyMembersFromBeforeALossAreItsSurvivors(t *testing.T) {
	list := func(ids ...string) listing {
		var members []diagnose.RecordMember
		for _, id := range ids {
			members = append(members, diagnose.RecordMember{ID: id})
		}
		return newListing(members...)
	}
	for name, tc := range map[string]struct {
		listings []listing
		want     bool
	}{
		"another member stayed":         {[]listing{list("a", "b"), list("b")}, true},
		"it stayed, and a new one came": {[]listing{list("a", "b"), list("b"), list("b", "c")}, true},
		"the only member was replaced":  {[]listing{list("a"), list(), list("c")}, false},
		"the other was replaced later":  {[]listing{list("a", "b"), list("b"), list("c")}, false},
	} {
		if got := (&loss{history: &groupHistory{listings: tc.listings}}).hasSurvivors(); got != tc.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
