package routing

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// Route sends alerts with these labels to a channel. "cluster", "group" and "topic" are
// what the mapping found, since that is what gets diagnosed.
type Route struct {
	Match   map[string]string
	Channel string
	// MatchRE holds regular expressions that have to match a whole value.
	MatchRE map[string]string
	// Call replaces Call.Who, unless it is nil.
	Call []string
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

// destination is where an alert goes, and who is mentioned there.
type destination struct {
	incident.Owner
	call []string
	// isNamed says that a team's pattern names its subject.
	isNamed bool
}

// findRoute tries the teams' patterns, then the routes, then a team that takes the rest.
func (c Config) findRoute(cluster string, a incident.Alert) destination {
	t := c.findNamingTeam(cluster, a.Subject)
	if t.Name == "" {
		if r := c.matchRoutes(cluster, a); r.Channel != "" {
			t = Team{Channel: r.Channel, Call: r.Call}
		} else {
			t = c.FindTeam(func(t Team) bool { return t.TakesTheRest() && t.WorksIn(c.NameCluster(cluster)) })
		}
	}

	return destination{incident.Owner{Channel: c.FindTeamChannel(t), Team: t.Name}, c.listCalledOf(t), !t.TakesTheRest()}
}

func (c Config) listCalledOf(t Team) []string {
	if t.Call == nil {
		return c.Call.Who
	}
	return t.Call
}

// Route returns an alert with its owner.
func (c Config) Route(cluster string, a incident.Alert) incident.Alert {
	return a.RoutedTo(cluster, c.findRoute(cluster, a).Owner)
}

// WatcherAlert is the alertname of what the watcher reports.
const WatcherAlert = "KafkaWatcherTrouble"

// FindOwner returns who gets an outage that the watcher finds.
func (c Config) FindOwner(cluster string, sub incident.Subject) incident.Owner {
	outage := incident.Alert{
		Subject: sub,
		Labels:  map[string]string{"alertname": WatcherAlert, "cluster": cluster, "severity": "critical"},
	}

	switch sub.Kind {
	case incident.SubjectTopic:
		outage.Topic = sub.Name
	case incident.SubjectConnector:
		outage.Labels["connector"] = sub.Name
	default:
	}

	return c.findRoute(cluster, outage).Owner
}

// matchRoutes returns the first route that fits, or the zero Route.
func (c Config) matchRoutes(cluster string, a incident.Alert) Route {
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

// ChannelFor returns the channel that an alert is routed to.
func (c Config) ChannelFor(cluster string, a incident.Alert) string {
	return c.findRoute(cluster, a).Channel
}

// ChannelOf is where a new incident's root goes.
func (c Config) ChannelOf(st incident.State) string {
	switch {
	case st.Gathers():
		return st.Subjects[0].Name
	case len(st.Alerts) > 0:
		return cmp.Or(st.Alerts[0].Channel, c.ChannelFor(st.Cluster, st.Alerts[0]))
	}
	return c.Channel
}

// ListCalled returns whom the routes of an incident's alerts mention.
func (c Config) ListCalled(st incident.State) (who []string) {
	if c.WithoutSlack {
		return nil
	}
	if len(c.Teams) == 0 && !slices.ContainsFunc(c.Routes, func(r Route) bool { return r.Call != nil }) {
		return c.Call.Who
	}

	for i, a := range st.Alerts {
		if a.Labels == nil && i > 0 {
			continue // only the first alerts keep theirs
		}

		ids := c.findRoute(cmp.Or(a.Cluster, st.Cluster), a).call
		if a.Team != "" { // an alert may have moved with its card
			ids = c.listCalledOf(c.FindTeamNamed(a.Team))
		}

		who = append(who, ids...)
	}

	slices.Sort(who)
	return slices.Compact(who)
}

// CallAnew makes a mention due if the alerts that join an incident are routed to people who
// haven't heard of its card.
func (c Config) CallAnew(st, joining incident.State) incident.State {
	called := c.ListCalled(st)
	if st.Silence == nil && slices.ContainsFunc(c.ListCalled(joining), func(id string) bool { return !slices.Contains(called, id) }) {
		st.Called = time.Time{}
	}
	return st
}

// ListOwners routes each of an incident's alerts anew, and reports whether any has another owner.
func (c Config) ListOwners(st incident.State) (owners []incident.Owner, differ bool) {
	for i, a := range st.Alerts {
		to := c.findRoute(cmp.Or(a.Cluster, st.Cluster), a)
		if a.Labels == nil && i > 0 && !to.isNamed { // only the first alerts keep the labels that routes read
			to.Owner = owners[0]
		}
		owners, differ = append(owners, to.Owner), differ || (to.Owner != a.Owner() && a.Channel+to.Team != "")
	}

	return owners, differ
}
