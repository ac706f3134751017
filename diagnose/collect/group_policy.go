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
}

// Validate says what is wrong with a policy, and what to write instead.
func (p GroupPolicy) Validate() error {
	_, err := path.Match(p.Match, "")
	switch {
	case p.Match == "":
		return errors.New(`match is missing: write a group id, or a pattern such as "console-consumer-*"`)
	case err != nil:
		return errors.New(`match is no pattern: close the [, or write \[ for a bracket`)
	case p.Kind != "" && !slices.Contains(readers.ListStatable(), p.Kind):
		return fmt.Errorf("kind %q is not known: write one of %v", p.Kind, readers.ListStatable())
	case p.Ignore && p.MaxLag != 0, !p.Ignore && p.MaxLag == 0 && p.Kind == "":
		return errors.New("write either ignore: true or a max_lag such as 30m, or state a kind")
	case p.MaxLag != 0 && p.MaxLag < time.Minute:
		return errors.New("max_lag is too short: lag is measured by the minute, write 1m or more")
	}

	return nil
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
