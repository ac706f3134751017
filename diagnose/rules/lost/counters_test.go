package lost

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// A broker counts requests for all its groups together. The member is dropped 135 s before the check, and is back 17 s
// later.
func TestWhoseRequestsABrokerCounted(t *testing.T) {
	type events = map[diagnose.Signal][]synthetic.Event
	const unknown = diagnose.Unknown

	rejectedOnReturn := synthetic.Stalled().Events
	leaves := func(at ...float64) events {
		counted := events{}
		for _, secondsAgo := range at {
			counted[diagnose.SignalLeaveRequests] = append(counted[diagnose.SignalLeaveRequests], synthetic.Event{At: ago(secondsAgo), N: 1})
		}

		return counted
	}
	rejected := func(commits ...synthetic.Event) events { return events{diagnose.SignalOffsetCommit25: commits} }
	otherLoss := func(coordinator int32, secondsAgo float64) []diagnose.Loss {
		return []diagnose.Loss{{Group: "billing", Coordinator: coordinator, MemberID: "x", After: ago(secondsAgo + 10), By: ago(secondsAgo)}}
	}
	undate := func(e *diagnose.Evidence) {
		synthetic.NoOffsets(e)
		synthetic.NoWatcher(e)
		e.Groups[0].Snapshots[0].Until = ago(300)
	}

	for name, c := range map[string]struct {
		events               events
		others               []diagnose.Loss
		change               func(*diagnose.Evidence)
		sentLeave, usedOldID diagnose.Answer
	}{
		"nothing":                             {nil, nil, nil, no, no},
		"no metrics":                          {rejectedOnReturn, nil, synthetic.NoBrokerMetrics, unknown, unknown},
		"a leave at the drop":                 {leaves(135), nil, nil, yes, no},
		"a leave, and the drop isn't dated":   {leaves(200), nil, undate, unknown, no},
		"leaves long before":                  {leaves(300, 300), nil, nil, no, no},
		"one leave for two losses":            {leaves(135), otherLoss(2, 130), nil, unknown, no},
		"two leaves for two losses":           {leaves(135, 135), otherLoss(2, 130), nil, yes, no},
		"a rejection at its return":           {rejectedOnReturn, nil, nil, no, yes},
		"and a loss at another coordinator":   {rejectedOnReturn, otherLoss(3, 300), nil, no, yes},
		"a rejection before the drop":         {rejected(synthetic.Event{At: ago(300), N: 3}), nil, nil, no, no},
		"a rejection long after it came back": {rejected(synthetic.Event{At: ago(10), N: 3}), nil, nil, no, no},
	} {
		tale := synthetic.Stalled()
		tale.Events, tale.Strangers, tale.Change = c.events, c.others, c.change

		if l := judgeLosses(t, tale.Evidence())[0]; l.SentLeave != c.sentLeave || l.UsedOldID != c.usedOldID {
			t.Errorf("%s: sent a LeaveGroup: %v, used its old id: %v; want %v and %v", name, l.SentLeave, l.UsedOldID, c.sentLeave, c.usedOldID)
		}
	}
}
