package watch

import (
	"path"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// GroupPolicy is what the configuration says about some groups.
type GroupPolicy struct {
	// Match is a group id, in which * stands for any text and ? for one character.
	Match  string
	Ignore bool
	MaxLag time.Duration
	Kind   diagnose.ReaderKind

	SessionTimeout, MaxPollInterval time.Duration
}

// beatsOverrides reports whether overrides about the policy's groups have no effect. A policy that only states a kind
// or timers leaves them in force.
func (p GroupPolicy) beatsOverrides() bool { return p.Ignore || p.MaxLag != 0 }

// GroupPolicies are tried in order.
type GroupPolicies []GroupPolicy

// Find returns the first policy that matches a group, the zero one if none does.
func (all GroupPolicies) Find(id string) GroupPolicy {
	// A slash means nothing in a group id, and path.Match would stop at it.
	flatten := func(s string) string { return strings.ReplaceAll(s, "/", "\x00") }

	for _, policy := range all {
		if matches, _ := path.Match(flatten(policy.Match), flatten(id)); matches {
			return policy
		}
	}

	return GroupPolicy{}
}

// TopicPolicy is what the configuration says about some topics.
type TopicPolicy struct {
	// Match is a topic's name, in which * stands for any text and ? for one character.
	Match  string
	Ignore bool
}

// TopicPolicies are tried in order.
type TopicPolicies []TopicPolicy

// find returns the first policy that matches a topic, the zero one if none does.
func (all TopicPolicies) find(topic string) TopicPolicy {
	for _, policy := range all {
		if matches, _ := path.Match(policy.Match, topic); matches {
			return policy
		}
	}

	return TopicPolicy{}
}
