package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAStaticMemberClosesBeforeItsSessionEnds(t *testing.T) {
	for name, c := range map[string]struct {
		epoch  int32
		silent time.Duration
		want   bool
	}{
		"it closed":                 {diagnose.EpochLeftForNow, 6 * s, true},
		"it left at its poll limit": {diagnose.EpochLeftForNow, 5 * m, false},
		"it died":                   {3, 6 * s, false},
	} {
		left := at(-5 * m)
		dropped := left.Add(45 * s)
		member := diagnose.RecordMember{ID: "a-1", InstanceID: "a-1", Epoch: c.epoch, StateAt: left}

		group := diagnose.Group{ID: "a"}
		group.History.Status = diagnose.StatusOK
		group.History.Records = []diagnose.GroupRecord{
			{At: left, Generation: 3, Members: []diagnose.RecordMember{member}},
			{At: dropped, Generation: 4},
		}

		evidence := diagnose.Evidence{At: start, Target: diagnose.Target{Group: "a"}, Groups: []diagnose.Group{group}}
		evidence.Basics.Unread = []diagnose.UnreadGroup{{Group: "a", LastCommit: left.Add(-c.silent), Left: dropped}}

		if got := ReadTraits(evidence, diagnose.DefaultLimits()).ClosedNormally; got != c.want {
			t.Errorf("%s: closed normally is %t", name, got)
		}
	}
}
