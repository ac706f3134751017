package collect

import (
	"errors"

	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/watch"
)

// TopicPolicy is what the operator says about some topics.
type TopicPolicy struct {
	// Match is a topic's name, in which * stands for any text and ? for one character.
	Match string `yaml:"match"`
	// Ignore keeps the watcher from reporting their silence, or a fall of their writes.
	Ignore bool `yaml:"ignore"`
}

// Validate says what is wrong with a policy, and what to write instead.
func (p TopicPolicy) Validate() error {
	switch {
	case p.Match == "":
		return errors.New(`match is missing: write a topic, or a pattern such as "*-retry"`)
	case !p.Ignore:
		return errors.New("write ignore: true")
	}
	return GroupPolicy{Match: p.Match, Ignore: true}.Validate()
}

// TopicPolicies are tried in order; the first that matches a topic holds.
type TopicPolicies []TopicPolicy

func (all TopicPolicies) convert() watch.TopicPolicies {
	return convertEach(all, func(p TopicPolicy) watch.TopicPolicy { return watch.TopicPolicy(p) })
}
