package progress

import (
	"fmt"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// findOldOffsets reports the offsets that a service left behind when it got a group id of its own. They only need a
// clean-up, so any trouble of the group goes first.
func (t *table) findOldOffsets() (_ diagnose.Outcome, found bool) {
	moved := t.filterRows(func(r row) bool { return r.measured.Moved && r.Committed >= 0 })
	if len(moved) == 0 || !t.health.Healthy() {
		return diagnose.Outcome{}, false
	}

	topic := moved[0].Topic
	successor := timeline.FindTopic(t.g, topic).MovedTo
	rows := t.filterRows(func(r row) bool { return r.Topic == topic })

	o := t.newOutcome(rows, func(r row) string { return "unassigned, at offset " + say.Count(r.Committed) })
	o.Urgency = diagnose.CanWait
	o.Headline = fmt.Sprintf("Group %s still has old offsets for topic %s", t.g.ID, topic)
	o.Past = fmt.Sprintf("Group %s had old offsets for topic %s", t.g.ID, topic)
	o.Summary = fmt.Sprintf("The new group %s reads that topic now. Other tools count the old offsets as lag.", successor)
	o.Missing = []string{"whether group " + successor + " is the same service"}

	o.Facts = append(o.Facts,
		t.countUnread(topic),
		diagnose.FactText("moved_to", successor),
		diagnose.FactCount("members", float64(len(t.st.Members))))

	if len(t.st.Members) == 0 || t.countSubscribers(topic) == 0 {
		o.Facts = append(o.Facts, diagnose.FactCount("subscribers", 0))
	}

	return o, true
}
