package collect

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// listDeparted returns the members of one list that the next lacks. A static member whose instance id is
// still there under another member id was restarted, not lost.
func listDeparted[M any](before, now []M, identify func(M) (id, instance string)) []M {
	ids, instances := map[string]bool{}, map[string]bool{}
	for _, m := range now {
		id, instance := identify(m)
		ids[id], instances[instance] = true, instance != ""
	}
	var out []M
	for _, m := range before {
		if id, instance := identify(m); !ids[id] && !instances[instance] {
			out = append(out, m)
		}
	}
	return out
}

// findLosses lists the members that the records after a moment have lost.
func findLosses(group string, coordinator int32, records []diagnose.GroupRecord, from time.Time) []diagnose.Loss {
	var out []diagnose.Loss
	for i := 1; i < len(records); i++ {
		by := records[i].At
		if !by.After(from) {
			continue
		}
		for _, m := range listDeparted(records[i-1].Members, records[i].Members, func(m diagnose.RecordMember) (string, string) { return m.ID, m.InstanceID }) {
			after := by
			if records[i].Protocol == "" { // a classic group writes its record when the rebalance ends
				after = facts.Latest(records[i-1].At, by.Add(-time.Duration(m.RebalanceTimeoutMS)*time.Millisecond))
			}
			out = append(out, diagnose.Loss{Group: group, Coordinator: coordinator, MemberID: m.ID, ClientID: m.ClientID, Host: m.Host, After: after, By: by})
		}
	}
	return out
}

// findLastDrop is the time of the last record that lacks a member id, zero without one. A static
// member's new id counts: two processes that fence each other show in nothing else.
func findLastDrop(records []diagnose.GroupRecord) time.Time {
	byID := func(m diagnose.RecordMember) (id, instance string) { return m.ID, "" }
	for i := len(records) - 1; i > 0; i-- {
		if len(listDeparted(records[i-1].Members, records[i].Members, byID)) > 0 {
			return records[i].At
		}
	}
	return time.Time{}
}
