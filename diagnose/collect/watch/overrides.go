package watch

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// overrides is what people have said of groups and topics: policies in the configuration, overrides given in Slack
// and planned work. The watcher's lock guards it.
type overrides struct {
	cluster string

	groups GroupPolicies
	topics TopicPolicies

	// given has all overrides from Slack, as one counts again when the policy that beat it is removed.
	given []ledger.Override
	// byGroup has only those about groups that the configuration doesn't match.
	byGroup map[string]ledger.Override
	// byTopic has those about topics.
	byTopic map[string]ledger.Override
	// answers are those about waits, by the stem of the group's id, so that a successor inherits them.
	answers map[string][]ledger.Override

	// plans are the planned work that names groups of this cluster.
	plans []ledger.Plan
}

func (o *overrides) setPolicies(groups GroupPolicies, topics TopicPolicies) {
	o.groups = slices.Clone(groups)
	o.topics = slices.Clone(topics)
}

// setGiven returns the groups for which the new overrides change something.
func (o *overrides) setGiven(all []ledger.Override) (changed []string) {
	o.given = slices.SortedStableFunc(slices.Values(all), func(a, b ledger.Override) int { return a.At.Compare(b.At) })
	return o.applyGiven()
}

// applyGiven picks the overrides that no policy beats. It returns the groups for which that changes something.
func (o *overrides) applyGiven() (changed []string) {
	byGroup := map[string]ledger.Override{}
	byTopic := map[string]ledger.Override{}
	o.answers = map[string][]ledger.Override{}

	for _, override := range o.given {
		if override.Cluster != o.cluster {
			continue
		}

		switch {
		case override.Answer != "":
			stem := ledger.StemOf(override.Group)
			o.answers[stem] = append(o.answers[stem], override)
		case override.Topic != "":
			byTopic[override.Topic] = override
		case !o.groups.Find(override.Group).beatsOverrides():
			byGroup[override.Group] = override
		}
	}

	for id := range o.byGroup {
		if _, remains := byGroup[id]; !remains {
			changed = append(changed, id)
		}
	}

	for id, override := range byGroup {
		previous := o.byGroup[id]
		if !previous.At.Equal(override.At) || previous.Period != override.Period {
			changed = append(changed, id)
		}
	}

	o.byGroup = byGroup
	o.byTopic = byTopic

	return changed
}

func (o *overrides) setPlans(all []ledger.Plan) {
	o.plans = slices.DeleteFunc(slices.Clone(all), func(plan ledger.Plan) bool {
		// Work on the whole cluster says nothing about any one group.
		return plan.Cluster != o.cluster || plan.Whole
	})
}

// listAnswers returns what people have said of the waits of a group, or of one with the same stem.
func (o *overrides) listAnswers(id string) []ledger.Override {
	if len(o.answers) == 0 {
		return nil
	}
	return o.answers[ledger.StemOf(id)]
}

// isIgnored reports whether the configuration or an override ignores a group.
func (o *overrides) isIgnored(id string, now time.Time) bool {
	return o.groups.Find(id).Ignore || o.byGroup[id].Ignores(now)
}

func (o *overrides) isTopicIgnored(topic string, now time.Time) bool {
	return o.topics.find(topic).Ignore || o.byTopic[topic].Ignores(now)
}

// isPlannedSince reports whether a plan that names a group has lasted beyond a moment.
func (o *overrides) isPlannedSince(group string, at time.Time) bool {
	return slices.ContainsFunc(o.plans, func(plan ledger.Plan) bool {
		return plan.Until.After(at) && plan.CoversGroup(group)
	})
}
