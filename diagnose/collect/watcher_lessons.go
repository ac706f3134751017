package collect

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// SetLessons replaces what people have said of the groups and topics of its cluster, and returns the groups for which that changes
// something. A lesson about a group that the configuration matches has no effect.
func (w *Watcher) SetLessons(all []ledger.Lesson) (changed []string) {
	w.mu.Lock()
	defer w.mu.Unlock()

	changed = w.overrides.setLessons(all)
	w.groups.excuseByLessons(changed)
	return changed
}

// applyLessons picks those that the policies leave room for.
func (o *overrides) applyLessons() (changed []string) {
	fresh, topics := map[string]ledger.Lesson{}, map[string]ledger.Lesson{}
	for _, l := range o.taught {
		switch {
		case l.Cluster != o.cluster:
		case l.Topic != "":
			topics[l.Topic] = l
		case !o.groups.match(l.Group).overridesLessons():
			fresh[l.Group] = l
		}
	}
	o.topicLessons = topics
	for id := range o.lessons {
		if _, still := fresh[id]; !still {
			changed = append(changed, id)
		}
	}
	for id, l := range fresh {
		if old := o.lessons[id]; !old.At.Equal(l.At) || old.Period != l.Period {
			changed = append(changed, id)
		}
	}
	o.lessons = fresh
	return changed
}

// LastRead returns when a group was last seen with a member, or to commit. It is zero for one that never was.
func (w *Watcher) LastRead(group string) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	if r := w.groups.rings[group]; r != nil {
		return r.read
	}
	return time.Time{}
}

// SetPlans replaces the planned work, with that which has just ended. A group's planned stop doesn't make it a job.
func (w *Watcher) SetPlans(all []ledger.Plan) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.overrides.setPlans(all)
}

func (o *overrides) setPlans(all []ledger.Plan) {
	// Work on the whole cluster says nothing about any one group.
	o.plans = slices.DeleteFunc(slices.Clone(all), func(p ledger.Plan) bool { return p.Cluster != o.cluster || p.Whole })
}

// isPlannedSince reports whether a plan that names a group has lasted beyond a moment.
func (o *overrides) isPlannedSince(group string, at time.Time) bool {
	return slices.ContainsFunc(o.plans, func(p ledger.Plan) bool { return p.Until.After(at) && p.CoversGroup(group) })
}
