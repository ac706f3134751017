package collect

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/watch"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/readers"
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
	case p.Kind != "" && !slices.Contains(readers.ListStatable(), p.Kind):
		return fmt.Errorf("kind %q is not known: write one of %v", p.Kind, readers.ListStatable())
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

// GroupPolicies are tried in order; the first that matches a group holds.
type GroupPolicies []GroupPolicy

func (all GroupPolicies) convert() watch.GroupPolicies {
	return convertEach(all, func(p GroupPolicy) watch.GroupPolicy { return watch.GroupPolicy(p) })
}

// convertEach keeps nil as nil.
func convertEach[From, To any](all []From, convert func(From) To) []To {
	var out []To
	for _, x := range all {
		out = append(out, convert(x))
	}
	return out
}
