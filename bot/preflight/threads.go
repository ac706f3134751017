package preflight

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// delivery is whether Alertmanager sends alerts to the bot.
type delivery int

const (
	// deliveryUnknown: no Alertmanager is configured, yet one, or Grafana, may send.
	deliveryUnknown delivery = iota
	// deliveryNone: its configuration was read, and leads no alert here.
	deliveryNone
	// deliveryPossible: it does, or its own check says what is in doubt.
	deliveryPossible
)

func (s Setup) opensThreads(site Site) bool {
	return slices.ContainsFunc(s.Bot.Clusters, func(c routing.Cluster) bool { return c.Name == site.Name && c.OpenThreads })
}

// expectsAlerts is false for a cluster whose threads are all meant to come from the watcher.
func (s Setup) expectsAlerts(site Site) bool {
	return !s.opensThreads(site) || (site.Prometheus.URL != "" && s.Alertmanager.URL != "")
}

// checkThreads proves that each cluster's trouble can open a thread, and reach somebody.
func (s Setup) checkThreads(alerts delivery) []Result {
	f := &findings{about: "Threads"}
	var watched []string
	for _, site := range s.Sites {
		fix := "Set " + site.Key + ".watch.open_threads to true, or have Alertmanager send me its alerts."
		switch {
		case s.opensThreads(site):
			watched = append(watched, site.Name)
		case alerts == deliveryNone:
			f.add(Fault, "I have no way to speak about "+site.Name+": Alertmanager sends me nothing, and I may not open threads myself", fix)
		case alerts == deliveryUnknown:
			f.add(Warning, "Unless something sends me alerts, I have no way to speak about "+site.Name+": I may not open threads myself", fix)
		}
	}

	if len(watched) > 0 {
		f.fine("I open threads for " + say.List(watched) + " without an alert; fetch sessions need Prometheus, and still come by alert")
		f.checkWatcherRoutes(s.Bot.Routes, watched)
	}

	if len(s.Bot.Audiences()) == 0 && !s.postsIncidents() {
		f.add(Warning, "I have nobody to mention, so not even Act now notifies anybody", "Set call.who to the ids of people or user groups, for example [S0123ABCD].")
	}

	return f.all
}

// checkWatcherRoutes names routes that the watcher's incidents in these clusters can never take.
func (f *findings) checkWatcherRoutes(routes []routing.Route, clusters []string) {
	for i, r := range routes {
		if !acceptsAny(r, "cluster", clusters...) {
			continue // it is meant for other clusters
		}

		if labels := listUnmatchedLabels(r); len(labels) > 0 {
			f.add(Warning, fmt.Sprintf("Threads that I open myself can't match routes[%d], which asks for %s", i, say.List(labels)),
				"Add a route to "+r.Channel+" on cluster, group, topic or severity (critical or warning), if they belong there. Alerts still take this one.")
		}
	}
}

// listUnmatchedLabels returns a route's labels that no incident of the watcher satisfies.
func listUnmatchedLabels(r routing.Route) []string {
	labels := unique(slices.AppendSeq(slices.Collect(maps.Keys(r.Match)), maps.Keys(r.MatchRE)))
	return slices.DeleteFunc(labels, func(label string) bool {
		switch label {
		case "cluster", "group", "topic":
			return true
		case "severity":
			return acceptsAny(r, label, "critical", "warning")
		case "alertname":
			return acceptsAny(r, label, routing.WatcherAlert)
		}

		return acceptsAny(r, label, "")
	})
}

// acceptsAny reports whether a route lets a label have one of these values.
func acceptsAny(r routing.Route, label string, values ...string) bool {
	want, exact := r.Match[label]
	pattern, patterned := r.MatchRE[label]
	return slices.ContainsFunc(values, func(value string) bool {
		return (!exact || value == want) && (!patterned || whole(pattern, value))
	})
}
