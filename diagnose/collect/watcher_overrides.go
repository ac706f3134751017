package collect

import (
	"slices"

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

// setLessons returns the groups for which the new lessons change something.
func (o *overrides) setLessons(all []ledger.Lesson) (changed []string) {
	o.taught = slices.Clone(all)
	return o.applyLessons()
}

func (o *overrides) setPolicies(groups GroupPolicies, topics TopicPolicies) {
	o.groups = slices.Clone(groups)
	o.topics = slices.Clone(topics)
}
