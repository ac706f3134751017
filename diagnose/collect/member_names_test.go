package collect

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestLostMembersAreLookedUpFirst(t *testing.T) {
	var members []diagnose.RecordMember
	for n := range 80 {
		members = append(members, diagnose.RecordMember{ID: fmt.Sprint(n), ClientID: fmt.Sprintf("client-%02d", n)})
	}

	var group diagnose.Group
	group.History.Records = []diagnose.GroupRecord{{At: time.Unix(100, 0), Members: members}, {At: time.Unix(200, 0), Members: members[:79]}}

	c := &collection{r: &Runner{metrics: struct{ metricsReader }{}}, groups: []diagnose.Group{group}}
	ids := c.pickClientIDs()

	if !slices.Contains(ids.picked, "client-79") {
		t.Errorf("the lost member isn't among %v", ids.picked)
	}

	reading := ids.noteCut(diagnose.Reading{Status: diagnose.StatusOK}, "client ids")
	if reading.Status != diagnose.StatusPartial || reading.Error != "Asked for 50 of 80 client ids" {
		t.Errorf("the reading hides the cut: %+v", reading)
	}
}
