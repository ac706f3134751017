package collect

import (
	"slices"
)

// SetPolicies replaces the configuration's policies while the watcher runs, and returns the groups for which that changes
// something. Samples and habits stay.
func (w *Watcher) SetPolicies(groups GroupPolicies, topics TopicPolicies) (changed []string) {
	w.mu.Lock()
	defer w.mu.Unlock()

	before := w.overrides.groups
	w.overrides.setPolicies(groups, topics)
	if slices.Equal(before, groups) {
		return nil
	}

	w.groups.excuseByLessons(w.overrides.applyLessons())
	return w.groups.comparePolicies(before)
}

// IsConfigured reports whether one of the configuration's group policies matches a group.
func (w *Watcher) IsConfigured(group string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.overrides.groups.match(group).overridesLessons()
}

// IsTopicConfigured reports whether one of the configuration's topic policies matches a topic.
func (w *Watcher) IsTopicConfigured(topic string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.overrides.topics.match(topic).Match != ""
}

// IsIgnored reports whether the configuration or a lesson ignores a group.
func (w *Watcher) IsIgnored(group string) bool {
	if w == nil {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.overrides.isIgnored(group, w.cfg.Now())
}
