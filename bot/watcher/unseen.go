package watcher

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// unseenNamed is how many groups are named for one reason.
const unseenNamed = 10

// Unseen says what the watcher has lost from view in a cluster: nothing, if its alert doesn't fire.
type Unseen struct {
	// Alert's summary has a line for each reason.
	Alert    incident.Alert
	Headline string
	// Explained says that an outage's own card accounts for all of it.
	Explained bool
}

// HasFindings reports whether there is trouble, or something that the watcher can't see.
func (r Report) HasFindings() bool {
	return len(r.Troubles) > 0 || len(r.Coverage.Groups.Unseen) > 0 || r.Coverage.HasLostConnect()
}

// DescribeUnseenGroups words the groups that were in view, and have been lost.
func (r Report) DescribeUnseenGroups(cfg routing.Config) Unseen {
	lost := r.Coverage.ListLost()
	alert := incident.Alert{Name: card.UnseenAlert, Subject: card.UnseenGroups, Firing: len(lost) > 0, Severity: "warning"}
	if r.Coverage.IsMostlyLost() {
		alert.Severity = "critical"
	}

	alert = routeUnseenAlert(cfg, r.Cluster, alert)
	alert.Summary = describeLost(r.Coverage, lost)

	groups := r.Coverage.Groups
	allGroups := say.Plural(groups.Judged+len(groups.Unseen), "group", "groups")
	headline := "I can't see " + say.Count(len(lost)) + " of " + allGroups + " in " + r.Cluster
	if len(filterGaps(lost, diagnose.GapLogin)) > 0 {
		headline += ": my login is refused"
	}

	return Unseen{Alert: alert, Headline: headline, Explained: r.Coverage.CountUnexplained() == 0}
}

// DescribeUnseenConnect words the loss of the cluster's Connect.
func (r Report) DescribeUnseenConnect(cfg routing.Config) Unseen {
	isLost := r.Coverage.HasLostConnect()
	alert := incident.Alert{Name: card.UnseenConnectAlert, Subject: card.UnseenConnect, Firing: isLost, Severity: "warning"}
	alert = routeUnseenAlert(cfg, r.Cluster, alert)

	if gap := r.Coverage.Connect; isLost {
		alert.Summary = "Since " + say.Clock(gap.Since) + ": " + gap.Reason.WhyOfConnect() +
			". Check that the worker at connect.url runs; kafka-oncall check says more."
	}

	return Unseen{Alert: alert, Headline: card.UnseenWords[card.UnseenConnect].Headline + r.Cluster}
}

// routeUnseenAlert fills in what all alerts about unseen things share, and routes the alert to its owner.
func routeUnseenAlert(cfg routing.Config, cluster string, alert incident.Alert) incident.Alert {
	alert.Kind = incident.KindOther
	alert.Local = true
	alert.Labels = map[string]string{"alertname": alert.Name, "cluster": cluster, "severity": alert.Severity}
	alert.Fingerprint = "watcher " + strconv.Quote(cluster) + "  " + alert.Subject.String()

	return cfg.Route(cluster, alert)
}

// describeLost has a line for each reason why groups are lost from view.
func describeLost(cluster diagnose.Coverage, lost []diagnose.CoverageGap) string {
	var lines []string

	// One silent broker hides groups for several reasons, none of which names it.
	if silent := describeSilent(cluster); silent != "" && len(lost) > 0 {
		lines = append(lines, silent)
	}
	if refusing := describeRefusing(cluster); refusing != "" && len(lost) > 0 {
		lines = append(lines, refusing)
	}

	for _, reason := range diagnose.GapReasons {
		gaps := filterGaps(lost, reason)
		if len(gaps) == 0 {
			continue
		}

		oldest := slices.MinFunc(gaps, func(a, b diagnose.CoverageGap) int { return a.Since.Compare(b.Since) })
		lines = append(lines, nameGaps(gaps)+", since "+say.Clock(oldest.Since)+": "+reason.Why()+". "+reason.Remedy())
	}

	return strings.Join(lines, "\n")
}

// describeSilent names the brokers that don't answer the bot; "" if all do.
func describeSilent(cluster diagnose.Coverage) string {
	var ids []string
	servesOthers := true
	for _, gap := range cluster.Brokers.Unseen {
		if gap.Name != "" && (gap.Reason == diagnose.GapUnreachable || gap.Reason == diagnose.GapTimeout) {
			ids = append(ids, gap.Name)
			servesOthers = servesOthers && gap.ServesOthers
		}
	}

	if len(ids) == 0 {
		return ""
	}

	slices.Sort(ids)
	text := "I get no answer from " + say.Fitting(len(ids), "broker ", "brokers ") + say.List(ids)
	if servesOthers {
		text += ", though consumers go on reading from " + say.Fitting(len(ids), "it", "them")
	}

	return text + ". " + diagnose.GapUnreachable.Remedy()
}

// describeRefusing names the brokers that refuse the bot's login; "" if none does.
func describeRefusing(cluster diagnose.Coverage) string {
	var ids []string
	for _, gap := range filterGaps(cluster.Brokers.Unseen, diagnose.GapLogin) {
		ids = append(ids, gap.Name)
	}

	if len(ids) == 0 {
		return ""
	}

	slices.Sort(ids)
	text := say.Fitting(len(ids), "Broker ", "Brokers ") + say.List(ids) +
		say.Fitting(len(ids), " refuses", " refuse") + " my login."
	if cluster.Brokers.Judged > 0 {
		text += " The others may answer only because my connections to them are older."
	}

	return text
}

func filterGaps(all []diagnose.CoverageGap, reason diagnose.GapReason) []diagnose.CoverageGap {
	return slices.DeleteFunc(slices.Clone(all), func(g diagnose.CoverageGap) bool { return g.Reason != reason })
}

// nameGaps names the groups of some gaps, as in "Groups a, b and 3 more". It only counts groups without names.
func nameGaps(gaps []diagnose.CoverageGap) string {
	if gaps[0].Name == "" {
		return say.Plural(len(gaps), "group", "groups")
	}

	var names []string
	for _, gap := range gaps[:min(len(gaps), unseenNamed)] {
		names = append(names, richtext.Clean(gap.Name, card.MaxName))
	}

	if more := len(gaps) - len(names); more > 0 {
		names = append(names, say.Count(more)+" more")
	}

	return say.Fitting(len(gaps), "Group ", "Groups ") + say.List(names)
}

// ListNeverSeen returns a trouble for each lasting reason that has hidden groups from the beginning.
func (r Report) ListNeverSeen() (all []Trouble) {
	wasOnceSeen := func(gap diagnose.CoverageGap) bool { return !gap.Since.IsZero() }

	for _, reason := range diagnose.GapReasons {
		if !reason.IsPermanent() {
			continue
		}

		if gaps := slices.DeleteFunc(filterGaps(r.Coverage.Groups.Unseen, reason), wasOnceSeen); len(gaps) > 0 {
			all = append(all, Trouble{Reading: incident.Reading{
				Subject:  incident.Subject{Kind: card.SubjectUnseen, Name: string(reason)},
				At:       r.Completed,
				Headline: nameGaps(gaps) + " can't be watched: " + reason.Why(),
			}})
		}
	}

	return all
}
