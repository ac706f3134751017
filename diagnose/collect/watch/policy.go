package watch

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// GroupPolicy is what the operator says about some groups.
type GroupPolicy struct {
	// Match is a group id, in which * stands for any text and ? for one character.
	Match string `yaml:"match"`
	// Ignore leaves them out of answers about the whole cluster and of the metrics on lag.
	Ignore bool `yaml:"ignore"`
	// MaxLag is how far behind they may be. It replaces their learned schedule.
	MaxLag time.Duration `yaml:"max_lag"`
	// Kind is their software, where its signs are missing or mislead.
	Kind diagnose.ReaderKind `yaml:"kind"`
	// SessionTimeout and MaxPollInterval are their consumers' timers, for where Kafka doesn't show them.
	SessionTimeout  time.Duration `yaml:"session_timeout"`
	MaxPollInterval time.Duration `yaml:"max_poll_interval"`
}

// Validate says what is wrong with a policy, and what to write instead.
func (p GroupPolicy) Validate() error {
	_, err := path.Match(p.Match, "")
	statesNothing := p == GroupPolicy{Match: p.Match}

	switch {
	case p.Match == "":
		return errors.New(`match is missing: write a group id, or a pattern such as "console-consumer-*"`)
	case err != nil:
		return errors.New(`match is no pattern: close the [, or write \[ for a bracket`)
	case p.Kind != "" && !slices.Contains(clients.ListStatableReaders(), p.Kind):
		return fmt.Errorf("kind %q is not known: write one of %v", p.Kind, clients.ListStatableReaders())
	case p.Ignore && p.MaxLag != 0, statesNothing:
		return errors.New("write either ignore: true or a max_lag such as 30m, or state a kind, session_timeout or max_poll_interval")
	case !isTimer(p.SessionTimeout):
		return fmt.Errorf("session_timeout %s is out of range: write 1s to 24h, such as 45s", p.SessionTimeout)
	case !isTimer(p.MaxPollInterval):
		return fmt.Errorf("max_poll_interval %s is out of range: write 1s to 24h, such as 5m", p.MaxPollInterval)
	case p.MaxLag != 0 && p.MaxLag < time.Minute:
		return errors.New("max_lag is too short: lag is measured by the minute, write 1m or more")
	}

	return nil
}

// isTimer reports whether a duration is unset, or can be a consumer's timeout.
func isTimer(timeout time.Duration) bool {
	return timeout == 0 || (timeout >= time.Second && timeout <= 24*time.Hour)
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
