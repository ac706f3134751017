package preflight

import (
	"context"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func (s Setup) postsIncidents() bool { return s.Bot.Incident.Paging != incident.PageNone }

// checkPaging proves that each team's outage reaches a receiver, by itself and only once.
func (s Setup) checkPaging(ctx context.Context, alerts []Alert) []Result {
	if !s.postsIncidents() || s.Alertmanager.URL == "" {
		return nil
	}

	f := &findings{about: "Paging"}
	for i, url := range s.MoreAlertmanagers {
		other := s
		other.Alertmanager.URL = url
		if _, t := other.routing(ctx, f); t != nil {
			f.add(Fault, fmt.Sprintf("Instance %d: %s", i+2, t.what), t.fix)
		}
	}

	to, t := s.routing(ctx, &findings{})
	if t != nil {
		return f.all // the check of Alertmanager says so
	}

	if to.Route.containsRoute((*route).hasUnreadableMatcher) {
		f.add(Warning, "I can't read a matcher of the routes, so I can't tell where incidents go", "Try: amtool config routes test alertname="+routing.PageAlert+" severity=critical")
		return f.all
	}

	hooks, _ := to.findBotWebhooks(&findings{})
	var pagers []string
	var owners []pageOwner

	for _, site := range s.Sites {
		teams := slices.DeleteFunc(slices.Clone(s.Bot.Teams), func(t routing.Team) bool { return !t.WorksIn(site.Name) })
		if !slices.ContainsFunc(teams, routing.Team.TakesTheRest) {
			teams = append(teams, routing.Team{})
		}

		for _, team := range teams {
			pagers = append(pagers, f.followPage(to, hooks, site.Name, team.Name)...)
			owners = append(owners, pageOwner{cluster: site.Name, team: team.Name})
		}
	}

	f.reportDoublePages(to, alerts, pagers)
	f.reportInhibitions(to.Inhibitions, owners)

	return f.all
}

// followPage returns the receivers of a team's outage.
func (f *findings) followPage(to routeTree, hooks []botWebhook, cluster, team string) []string {
	labels := map[string]string{"alertname": routing.PageAlert, routing.PageLabel: "any", "cluster": cluster, "team": team, "severity": "critical"}
	whose := "outages without a team in " + cluster
	if team != "" {
		whose = "team " + team + "'s outages in " + cluster
	}

	const fix = "Put the first route of deploy/alertmanager/receiver.yaml at the top of your routes, with your pagers below it."
	var receivers []string
	for _, r := range to.Route.listLeaves(labels, route{}) {
		if len(dropBot([]string{r.Receiver}, hooks)) == 0 {
			continue
		}

		receivers = append(receivers, r.Receiver)
		f.checkPageGrouping(r.GroupBy, whose)
	}

	receivers = unique(receivers)
	notifying := to.dropEmpty(receivers)
	const addPager = "Give it one, such as pagerduty_configs, or route " + routing.PageAlert + " to your pager. docs/paging.md has examples."

	switch {
	case len(receivers) == 0:
		f.add(Fault, say.Upper(whose)+" page nobody: Alertmanager only sends them back to me", fix)
	case !to.showsIntegrations():
		f.add(Warning, say.Upper(whose)+" may page nobody: I see no integration in receiver "+say.List(receivers)+", or in any other",
			addPager+" If it has one already, ignore this: some versions of Mimir hide them.")
		return receivers
	case len(notifying) == 0:
		f.add(Fault, say.Upper(whose)+" page nobody: there is no integration in receiver "+say.List(receivers), addPager)
	default:
		f.fine(whose + " go to receiver " + say.List(notifying))
	}

	return notifying
}

// checkPageGrouping warns of a group_by that puts a new page into a notification which somebody has acknowledged.
func (f *findings) checkPageGrouping(groupBy []string, whose string) {
	needed := []string{routing.PageLabel, "severity", "escalation"}
	missing := slices.DeleteFunc(needed, func(label string) bool { return slices.Contains(groupBy, label) })
	if len(missing) == 0 || slices.Contains(groupBy, "...") {
		return
	}

	risk := " may not ring again when they get worse or come back"
	if slices.Contains(missing, routing.PageLabel) {
		risk = " can merge into one page"
	}

	f.add(Warning, say.Upper(whose)+risk+": their route's group_by lacks "+say.List(missing),
		"Give "+routing.PageAlert+" a route with group_by: [incident, team, severity, escalation], as in deploy/alertmanager/receiver.yaml.")
}

// reportDoublePages names the rules on the bot's own judgement that reach a receiver of its incidents.
func (f *findings) reportDoublePages(to routeTree, alerts []Alert, pagers []string) {
	var twice []string
	for _, a := range alerts {
		if a.repeatsIncident && slices.ContainsFunc(to.Route.receivers(a.labels, ""), func(name string) bool { return slices.Contains(pagers, name) }) {
			twice = append(twice, a.Name)
		}
	}

	if twice = unique(twice); len(twice) > 0 {
		f.add(Warning, "One outage can page twice: the receiver of "+routing.PageAlert+" also gets "+say.List(twice),
			"Route those alerts only to me, with a route that has no continue: true.")
	}
}
