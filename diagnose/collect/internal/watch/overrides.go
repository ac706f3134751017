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

	// taught are all lessons, as one counts again when the policy that overrode it is removed.
	taught []ledger.Lesson
	// lessons are by group, and only about those that the configuration doesn't match.
	lessons map[string]ledger.Lesson
	// topicLessons are by topic.
	topicLessons map[string]ledger.Lesson

	// plans are those that name groups of its cluster.
	plans []ledger.Plan
}

func (o *overrides) setPolicies(groups GroupPolicies, topics TopicPolicies) {
	o.groups = slices.Clone(groups)
	o.topics = slices.Clone(topics)
}

// setLessons returns the groups for which the new lessons change something.
func (o *overrides) setLessons(all []ledger.Lesson) (changed []string) {
	o.taught = slices.Clone(all)
	return o.applyLessons()
}

// applyLessons picks those that the policies leave room for.
func (o *overrides) applyLessons() (changed []string) {
	fresh := map[string]ledger.Lesson{}
	topics := map[string]ledger.Lesson{}
	for _, l := range o.taught {
		switch {
		case l.Cluster != o.cluster:
		case l.Topic != "":
			topics[l.Topic] = l
		case !o.groups.Find(l.Group).overridesLessons():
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

func (o *overrides) setPlans(all []ledger.Plan) {
	// Work on the whole cluster says nothing about any one group.
	o.plans = slices.DeleteFunc(slices.Clone(all), func(p ledger.Plan) bool { return p.Cluster != o.cluster || p.Whole })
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
	return slices.ContainsFunc(o.plans, func(p ledger.Plan) bool { return p.Until.After(at) && p.CoversGroup(group) })
}
