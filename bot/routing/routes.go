package routing

import (
	"cmp"
	"maps"
	"regexp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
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

func (r Route) matches(labels map[string]string) bool {
	for label, want := range r.Match {
		if labels[label] != want {
			return false
		}
	}

	for label, pattern := range r.MatchRE {
		fits, err := regexp.MatchString("^(?:"+pattern+")$", labels[label])
		if err != nil || !fits {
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
func (c Config) findRoute(cluster string, alert incident.Alert) destination {
	if team := c.findNamingTeam(cluster, alert.Subject); team.Name != "" {
		return c.newDestination(team)
	}

	if route := c.matchRoutes(cluster, alert); route.Channel != "" {
		return c.newDestination(Team{Channel: route.Channel, Call: route.Call})
	}

	catchAll := c.FindTeam(func(team Team) bool { return team.TakesTheRest() && team.WorksIn(c.NameCluster(cluster)) })
	return c.newDestination(catchAll)
}

// newDestination returns where a team's alerts go. For the zero Team that is the default channel.
func (c Config) newDestination(team Team) destination {
	return destination{
		Owner:   incident.Owner{Channel: c.FindTeamChannel(team), Team: team.Name},
		call:    c.listCalledOf(team),
		isNamed: !team.TakesTheRest(),
	}
}

// listCalledOf returns who is mentioned for a team's incidents.
func (c Config) listCalledOf(team Team) []string {
	if team.Call == nil {
		return c.Call.Who
	}
	return team.Call
}

// Route returns an alert with its owner.
func (c Config) Route(cluster string, alert incident.Alert) incident.Alert {
	alert.Cluster, alert.Owner = cluster, c.findRoute(cluster, alert).Owner
	return alert
}

// WatcherAlert is the alertname of what the watcher reports.
const WatcherAlert = "KafkaWatcherTrouble"

// FindOwner returns who gets an outage that the watcher finds.
func (c Config) FindOwner(cluster string, subject incident.Subject) incident.Owner {
	outage := incident.Alert{
		Subject: subject,
		Labels:  map[string]string{"alertname": WatcherAlert, "cluster": cluster, "severity": "critical"},
	}

	switch subject.Kind {
	case incident.SubjectTopic:
		outage.Topic = subject.Name
	case incident.SubjectConnector:
		outage.Labels["connector"] = subject.Name
	default:
	}

	return c.findRoute(cluster, outage).Owner
}

// matchRoutes returns the first route that fits, or the zero Route.
func (c Config) matchRoutes(cluster string, alert incident.Alert) Route {
	if len(c.Routes) == 0 {
		return Route{}
	}

	labels := map[string]string{}
	maps.Copy(labels, alert.Labels)
	labels["cluster"] = cluster
	labels["group"] = alertmanager.First(alert.Labels, c.Labels.Group)
	labels["topic"] = cmp.Or(alert.Topic, alertmanager.First(alert.Labels, c.Labels.Topic))

	if alert.Subject.Kind == incident.SubjectGroup {
		labels["group"] = alert.Subject.Name
	}

	for _, route := range c.Routes {
		if route.matches(labels) {
			return route
		}
	}

	return Route{}
}

// ChannelFor returns the channel that an alert is routed to.
func (c Config) ChannelFor(cluster string, alert incident.Alert) string {
	return c.findRoute(cluster, alert).Channel
}

// ListCalled returns whom an incident mentions: the people of its owner, and of the routes of its alerts.
func (c Config) ListCalled(state incident.State) (who []string) {
	if c.WithoutSlack {
		return nil
	}

	routesHaveOwnCall := slices.ContainsFunc(c.Routes, func(route Route) bool { return route.Call != nil })
	if len(c.Teams) == 0 && !routesHaveOwnCall {
		return c.Call.Who
	}

	for i := range state.Cases {
		origin := state.Cases[i].Origin()
		if origin.Channel == "" { // a fault that a check has come across
			origin = incident.Alert{Cluster: state.Cluster, Subject: state.Cases[i].Subject, Owner: state.Owner}
		}

		who = append(who, c.ListCalledFor(origin)...)
		for _, alert := range state.Cases[i].Alerts {
			if alert.Labels != nil { // only a case's first alerts keep the labels that routes read
				who = append(who, c.ListCalledFor(alert)...)
			}
		}
	}

	slices.Sort(who)
	return slices.Compact(who)
}

// ListCalledFor returns the people on call for an alert that has been routed.
func (c Config) ListCalledFor(alert incident.Alert) []string {
	if alert.Team != "" {
		return c.listCalledOf(c.FindTeamNamed(alert.Team))
	}
	return c.findRoute(alert.Cluster, alert).call
}

// FindOwnerOf returns whom the configuration gives a case.
func (c Config) FindOwnerOf(of *incident.Case) incident.Owner {
	if origin := of.Origin(); origin.Name != "" {
		return c.findRoute(of.Cluster, origin).Owner
	}
	return c.FindOwner(of.Cluster, of.Subject)
}
