package health

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// allowForOutage leaves open what an outage of the brokers accounts for, until the group has had time to reconnect.
func (g *group) allowForOutage(s diagnose.Sign) diagnose.Sign {
	if s.State != diagnose.Unwell {
		return s
	}

	patience := timeline.Partition{Pause: time.Duration(s.HabitSeconds) * time.Second}.Patience()
	if o, found := g.FindOutageBehind(s.Since, patience); found && (s.Kind == diagnose.SignStalled || s.Kind == diagnose.SignUnread) {
		return g.deferSign(s, o.To.Add(timeline.MinPatience))
	}

	// A backlog has no date, and a group empties only when the sessions expire.
	o, found := g.FindReconnection()
	if found && o.Of != diagnose.OutageOfLeader && (s.Kind == diagnose.SignBehind || (s.Kind == diagnose.SignUnread && s.Since.After(o.To))) {
		return g.deferSign(s, o.To.Add(timeline.MinPatience))
	}

	return s
}
