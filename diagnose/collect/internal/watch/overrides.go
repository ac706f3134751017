package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// overrides is what people have said of groups and topics: policies in the configuration, lessons and planned work.
// The watcher's lock guards it.
type overrides struct {
	cluster string

	groups GroupPolicies
	topics TopicPolicies

	// allLessons include the overridden ones, as a lesson counts again when the policy that overrode it is removed.
	allLessons []ledger.Lesson
	// lessons are by group, and only about those that the configuration doesn't match.
	lessons map[string]ledger.Lesson
	// topicLessons are by topic.
	topicLessons map[string]ledger.Lesson

	// plans are the planned work that names groups of this cluster.
	plans []ledger.Plan
}

func (o *overrides) setPolicies(groups GroupPolicies, topics TopicPolicies) {
	o.groups = slices.Clone(groups)
	o.topics = slices.Clone(topics)
}

// setLessons returns the groups for which the new lessons change something.
func (o *overrides) setLessons(all []ledger.Lesson) (changed []string) {
	o.allLessons = slices.Clone(all)
	return o.applyLessons()
}

// applyLessons picks the lessons that no policy overrides. It returns the groups for which that changes something.
func (o *overrides) applyLessons() (changed []string) {
	byGroup := map[string]ledger.Lesson{}
	byTopic := map[string]ledger.Lesson{}

	for _, lesson := range o.allLessons {
		if lesson.Cluster != o.cluster {
			continue
		}

		switch {
		case lesson.Topic != "":
			byTopic[lesson.Topic] = lesson
		case !o.groups.Find(lesson.Group).overridesLessons():
			byGroup[lesson.Group] = lesson
		}
	}

	for id := range o.lessons {
		if _, remains := byGroup[id]; !remains {
			changed = append(changed, id)
		}
	}

	for id, lesson := range byGroup {
		previous := o.lessons[id]
		if !previous.At.Equal(lesson.At) || previous.Period != lesson.Period {
			changed = append(changed, id)
		}
	}

	o.lessons = byGroup
	o.topicLessons = byTopic

	return changed
}

func (o *overrides) setPlans(all []ledger.Plan) {
	o.plans = slices.DeleteFunc(slices.Clone(all), func(plan ledger.Plan) bool {
		// Work on the whole cluster says nothing about any one group.
		return plan.Cluster != o.cluster || plan.Whole
	})
}

// isIgnored reports whether the configuration or a lesson ignores a group.
func (o *overrides) isIgnored(id string, now time.Time) bool {
	return o.groups.Find(id).Ignore || o.lessons[id].Ignores(now)
}

func (o *overrides) isTopicIgnored(topic string, now time.Time) bool {
	return o.topics.find(topic).Ignore || o.topicLessons[topic].Ignores(now)
}

// isPlannedSince reports whether a plan that names a group has lasted beyond a moment.
func (o *overrides) isPlannedSince(group string, at time.Time) bool {
	return slices.ContainsFunc(o.plans, func(plan ledger.Plan) bool {
		return plan.Until.After(at) && plan.CoversGroup(group)
	})
}
