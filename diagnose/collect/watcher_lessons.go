package collect

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// SetLessons replaces what people have said of the groups of its cluster, and returns the groups for which that changes
// something. A lesson about a group that the configuration matches has no effect.
func (w *Watcher) SetLessons(all []ledger.Lesson) (changed []string) {
	fresh := map[string]ledger.Lesson{}
	for _, l := range all {
		if l.Cluster == w.cfg.Cluster && !w.IsConfigured(l.Group) {
			fresh[l.Group] = l
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for id := range w.lessons {
		if _, still := fresh[id]; !still {
			changed = append(changed, id)
		}
	}
	for id, l := range fresh {
		if old := w.lessons[id]; !old.At.Equal(l.At) || old.Period != l.Period {
			changed = append(changed, id)
		}
	}
	w.lessons = fresh
	for _, id := range changed {
		// Its health is measured only with the next sample of its lag.
		if l, r := fresh[id], w.groups[id]; r != nil && (l.Ignores(w.cfg.Now()) || l.IsJob() && !r.hasMembers()) {
			r.health = &diagnose.Health{State: diagnose.Well}
		}
	}
	return changed
}

// IsConfigured reports whether one of the configuration's group policies matches a group.
func (w *Watcher) IsConfigured(group string) bool { return w.cfg.Groups.match(group).Match != "" }

// Lesson returns what people have said of a group, zero if nothing.
func (w *Watcher) Lesson(group string) ledger.Lesson {
	if w == nil {
		return ledger.Lesson{}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.lessons[group]
}

// isIgnored reports whether the configuration or a lesson ignores a group. The watcher is locked.
func (w *Watcher) isIgnored(id string, now time.Time) bool {
	return w.cfg.Groups.match(id).Ignore || w.lessons[id].Ignores(now)
}

// habitOf is a group's learned habit, with the period that somebody gave it. The watcher is locked.
func (w *Watcher) habitOf(id string) diagnose.Habit {
	learned, lesson := w.habits[id], w.lessons[id]
	h := learned.evidence()
	if !lesson.IsJob() {
		return h
	}
	h.Brief = false
	// Whoever called it a job has seen its last run, but not a later one that fell short.
	if learned == nil || !learned.Failed || learned.IdleSince.Before(lesson.At) {
		h.RunPauseSeconds = max(h.RunPauseSeconds, int(lesson.Period.Seconds())) // it may have learned a weekend
	}
	return h
}
