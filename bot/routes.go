package bot

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
)

// Route sends alerts with these labels to a channel. "cluster", "group" and "topic" are
// what the mapping found, since that is what gets diagnosed.
type Route struct {
	Match   map[string]string `yaml:"match"`
	Channel string            `yaml:"channel"`
	// MatchRE holds regular expressions that have to match a whole value.
	MatchRE map[string]string `yaml:"match_re"`
	// Call replaces Call.Who, unless it is nil.
	Call []string `yaml:"call"`
}

func (r Route) validate(key string) []error {
	errs := validateCall(key+".call", r.Call)
	if r.Channel == "" || len(r.Match)+len(r.MatchRE) == 0 {
		errs = append(errs, fmt.Errorf("%s: needs match and channel; match_re may replace match", key))
	}
	for _, label := range slices.Sorted(maps.Keys(r.MatchRE)) {
		if _, err := regexp.Compile(r.MatchRE[label]); err != nil {
			errs = append(errs, fmt.Errorf("%s.match_re.%s: write a regular expression such as payments-.*: %w", key, label, err))
		}
	}
	return errs
}

func validateCall(key string, who []string) (errs []error) {
	for i, id := range who {
		if !slack.Callable(id) {
			errs = append(errs, fmt.Errorf("%s[%d]: %q is not the id of a person or a user group, for example S0123ABCD (in Slack: the group's menu, Copy group ID)", key, i, id))
		}
	}
	return errs
}

func (r Route) matches(labels map[string]string) bool {
	for label, want := range r.Match {
		if labels[label] != want {
			return false
		}
	}
	for label, pattern := range r.MatchRE {
		if fits, err := regexp.MatchString("^(?:"+pattern+")$", labels[label]); err != nil || !fits {
			return false
		}
	}
	return true
}

// findRoute returns the first route that fits, or the zero Route.
func (c Config) findRoute(cluster string, a incident.Alert) Route {
	if len(c.Routes) == 0 {
		return Route{}
	}
	labels := map[string]string{}
	maps.Copy(labels, a.Labels)
	labels["cluster"] = cluster
	labels["group"] = alertmanager.First(a.Labels, c.Labels.Group)
	labels["topic"] = cmp.Or(a.Topic, alertmanager.First(a.Labels, c.Labels.Topic))
	if a.Subject.Kind == incident.SubjectGroup {
		labels["group"] = a.Subject.Name
	}
	for _, r := range c.Routes {
		if r.matches(labels) {
			return r
		}
	}
	return Route{}
}

func (c Config) channelFor(cluster string, a incident.Alert) string {
	return cmp.Or(c.findRoute(cluster, a).Channel, c.Channel)
}

// channelOf is where a new incident's root goes.
func (c Config) channelOf(st incident.State) string {
	switch {
	case st.Gathers():
		return st.Subjects[0].Name
	case len(st.Alerts) > 0:
		return cmp.Or(st.Alerts[0].Channel, c.channelFor(st.Cluster, st.Alerts[0]))
	}
	return c.Channel
}

// listCalled returns whom the routes of an incident's alerts mention.
func (c Config) listCalled(st incident.State) (who []string) {
	if !slices.ContainsFunc(c.Routes, func(r Route) bool { return r.Call != nil }) {
		return c.Call.Who
	}
	for i, a := range st.Alerts {
		if a.Labels == nil && i > 0 {
			continue // only the first alerts keep theirs
		}
		ids := c.findRoute(cmp.Or(a.Cluster, st.Cluster), a).Call
		if ids == nil {
			ids = c.Call.Who
		}
		who = append(who, ids...)
	}
	slices.Sort(who)
	return slices.Compact(who)
}

// callAnew makes a mention due if the alerts that join an incident are routed to people who
// haven't heard of its card.
func (c Config) callAnew(st, joining incident.State) incident.State {
	called := c.listCalled(st)
	if st.Silence == nil && slices.ContainsFunc(c.listCalled(joining), func(id string) bool { return !slices.Contains(called, id) }) {
		st.Called = time.Time{}
	}
	return st
}
