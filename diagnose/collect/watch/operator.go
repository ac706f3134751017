package watch

import (
	"reflect"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// SetPolicies replaces the configuration's policies while the watcher runs, and returns the groups for which that
// changes something. Samples and schedules stay.
func (w *Watcher) SetPolicies(groups GroupPolicies, topics TopicPolicies) (changed []string) {
	w.mu.Lock()
	defer w.mu.Unlock()

	before := w.overrides.groups
	w.overrides.setPolicies(groups, topics)

	if slices.Equal(before, groups) {
		return nil
	}

	withChangedOverride := w.overrides.applyGiven()
	w.groups.excuseByOverrides(withChangedOverride)

	return w.groups.comparePolicies(before)
}

// SetOverrides replaces what people have said of the groups and topics of its cluster, and returns the groups for which
// that changes something. An override about a group that the configuration matches has no effect.
func (w *Watcher) SetOverrides(all []ledger.Override) (changed []string) {
	w.mu.Lock()
	defer w.mu.Unlock()

	answers := w.overrides.answers
	changed = w.overrides.setGiven(all)
	w.groups.excuseByOverrides(changed)

	if !reflect.DeepEqual(answers, w.overrides.answers) {
		for id, learner := range w.groups.schedules {
			learner.answers = w.overrides.listAnswers(id)
		}
		w.groups.noteEndedGroups(w.cfg.Now())
	}

	return changed
}

// SetPlans replaces the planned work, which should include work that has just ended. With it, a group's planned stop
// isn't learned as a job's pause.
func (w *Watcher) SetPlans(all []ledger.Plan) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.overrides.setPlans(all)
}

// Override returns what people have said of a group, zero if nothing.
func (w *Watcher) Override(group string) ledger.Override {
	if w == nil {
		return ledger.Override{}
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	return w.overrides.byGroup[group]
}

// IsConfigured reports whether one of the configuration's group policies matches a group.
func (w *Watcher) IsConfigured(group string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.overrides.groups.Find(group).beatsOverrides()
}

// IsTopicConfigured reports whether one of the configuration's topic policies matches a topic.
func (w *Watcher) IsTopicConfigured(topic string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.overrides.topics.find(topic).Match != ""
}

// IsIgnored reports whether the configuration or an override ignores a group.
func (w *Watcher) IsIgnored(group string) bool {
	if w == nil {
		return false
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	return w.overrides.isIgnored(group, w.cfg.Now())
}

// IsTopicIgnored reports whether the configuration or an override ignores a topic.
func (w *Watcher) IsTopicIgnored(topic string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.overrides.isTopicIgnored(topic, w.cfg.Now())
}
