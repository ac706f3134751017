package groups

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// A member can neither heartbeat nor commit while its coordinator is away. It may give up and join under a new id, and
// its old one then expires a session timeout after the coordinator has loaded the group. Neither its silence nor its
// successor says anything about the consumer.

// findCoordinatorOutage finds an outage that lasted long enough to end the member's session, and that it didn't get through.
func (l *loss) findCoordinatorOutage() (coordinatorView, bool) {
	g, session := l.history.group, cmp.Or(l.sessionTimeout(), defaultSession)
	for _, o := range timeline.Of(l.history.facts.Facts, g).ListOutages() {
		wentWithIt := l.droppedBy.After(o.From.Add(session/2)) && l.droppedAfter.Before(o.To.Add(session+groupLoadTime))
		if o.Of == diagnose.OutageOfLeader || o.To.Sub(o.From) < session*2/3 || !wentWithIt || !l.fellSilentWith(o) {
			continue
		}
		why := fmt.Sprintf("%s didn't answer from %s to %s", nameAbsentee(o), say.Clock(o.From), say.Clock(o.To))
		cite := facts.Cite(diagnose.PathOfGroup(g.ID, "outages"), why, l.history.facts.Evidence.Watcher.Reading)
		return coordinatorView{healthy: diagnose.No, sure: true, kind: coordAway, why: why, cite: cite, outage: o}, true
	}
	return coordinatorView{}, false
}

// fellSilentWith reports whether the member had neither hung before an outage, nor joined or gone on working after it.
// The commit that had waited for the coordinator may still get through.
func (l *loss) fellSilentWith(o diagnose.GroupOutage) bool {
	const waitingCommit = 10 * time.Second
	return !l.hadHungBy(o.From) && l.lastActive().Before(o.To.Add(waitingCommit))
}

// hadHungBy reports whether, by a moment, the member had left records waiting for longer than a pause explains.
func (l *loss) hadHungBy(at time.Time) bool {
	longestPause := max(timeline.MinPatience/2, timeline.UsualPauses*l.history.usualCommit)
	return l.silence.known && !l.silence.idle && at.Sub(l.lastActive()) > longestPause
}

// hungWhileCoordinatorAnswered reports whether the member had hung before any freeze that the watcher could have missed.
// It is only asked where the watcher saw no outage that the member fell silent with.
func (l *loss) hungWhileCoordinatorAnswered() bool {
	session := cmp.Or(l.sessionTimeout(), defaultSession)
	return l.history.facts.Evidence.Watcher.Usable() && l.hadHungBy(l.droppedAfter.Add(-session))
}

func (l *loss) wasCutOff() bool { return l.coordinator.kind == coordAway }

// findEvictor returns the broker that the loss is put down to. Another may coordinate the group by now.
func (l *loss) findEvictor() int32 {
	if l.wasCutOff() {
		return l.coordinator.outage.Broker
	}
	return l.history.group.Coordinator
}

func nameAbsentee(o diagnose.GroupOutage) string {
	if o.Of == diagnose.OutageOfCluster {
		return "the cluster"
	}
	return fmt.Sprintf("broker %d, the coordinator,", o.Broker)
}

// countMissing is by how many members their groups are smaller than before the outage. A consumer is back under its
// new id before its old one expires, so no loss is followed by a return.
func countMissing(lost []*loss) (missing int) {
	counted := map[*groupHistory]bool{}
	for _, l := range lost {
		if counted[l.history] {
			continue
		}
		before := 1
		for _, x := range l.history.listings {
			if !x.From.After(l.coordinator.outage.From) {
				before = len(x.IDs)
			}
		}
		counted[l.history], missing = true, missing+max(0, before-l.history.countMembers())
	}
	return missing
}

// describeReturn says whether the consumers are back from an outage. If so, nothing is left of it.
func describeReturn(o *diagnose.Outcome, lost []*loss) {
	if n := countMissing(lost); n > 0 {
		o.Summary = "The brokers are back, but " + say.Plural(n, "consumer hasn't", "consumers haven't") + " rejoined."
		return
	}
	o.Summary, o.Urgency = "Recovered: the brokers and the consumers are back. The consumers did nothing wrong.", diagnose.CanWait
}
