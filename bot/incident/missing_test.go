package incident

import "testing"

func TestARecoveryRecordsWhoIsStillMissing(t *testing.T) {
	for name, c := range map[string]struct{ members, hungWith, wantMissing, wantHungWith int }{
		"four have died":          {members: 11, wantMissing: 4},
		"all are back":            {members: 15, hungWith: 15},
		"the hang tells of them":  {members: 11, hungWith: 15, wantHungWith: 15},
		"members weren't counted": {},
	} {
		state := State{Standings: []Standing{{
			Traits:  Traits{Members: c.members},
			Missing: Missing{MembersBefore: 15},
			Course:  Course{HungWith: c.hungWith},
		}}}
		state.noteMissingAtEnd()

		if got := state.Standings[0].Course; got.MissingAtEnd != c.wantMissing || got.HungWith != c.wantHungWith {
			t.Errorf("%s: %d are missing, and it hung with %d", name, got.MissingAtEnd, got.HungWith)
		}
	}
}
