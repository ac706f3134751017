package relay

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// People assume that all is well while the watcher reports nothing, so it has to say what it can no longer see. That
// goes on one card for each cluster, of the kind that alerts about the bot get.

const (
	// unseenEvery is how often the card's text is renewed. That also lets its mention be repeated.
	unseenEvery = time.Minute
	// unseenConfirmed is how long a loss must have been foreseen before it is reported. After a pause of the whole
	// process, every group looks overdue until the watcher's next round.
	unseenConfirmed = 20 * time.Second
	// unseenNamed is how many groups are named for one reason.
	unseenNamed = 10
)

// UnseenNotice says which groups of a cluster are lost from view; none if its alert doesn't fire.
type UnseenNotice struct {
	// Alert's summary has a line for each reason.
	Alert    incident.Alert `json:"alert"`
	Headline string         `json:"headline,omitempty"`
	// Explained says that an outage's own card accounts for all of them.
	Explained bool                `json:"explained,omitempty"`
	Muted     incident.Suppressed `json:"muted,omitzero"`
}

// unseenRelay remembers what was passed on about a cluster's lost groups.
type unseenRelay struct {
	// next is when the next notice of a loss is due, zero without a loss.
	next time.Time
	// firing says that the last notice named lost groups.
	firing bool
	// settled says that any card of an earlier process has been ended or taken over.
	settled bool
}

// diff returns the notice that is due, if one is, and the relay that has passed it on.
func (relay unseenRelay) diff(cfg routing.Config, report Report) (*UnseenNotice, unseenRelay) {
	lost := report.Coverage.ListLost()
	hasLoss := len(lost) > 0

	// A new process doesn't know which groups its predecessor had judged. So it ends a card that may be left only once
	// it has seen all that it can.
	mayEndCard := relay.firing || (!relay.settled && report.Complete && !report.Coverage.HasPassingGaps())

	// The wait for the first notice begins when a loss is foreseen, and is called off if that doesn't come.
	soon := report.Coverage
	soon.At = soon.At.Add(unseenConfirmed)
	relay.next = cmp.Or(relay.next, soon.At)
	if !hasLoss && (mayEndCard || len(soon.ListLost()) == 0) {
		relay.next = time.Time{}
	}

	hasNews := hasLoss || mayEndCard
	if !hasNews || report.Coverage.At.Before(relay.next) {
		return nil, relay
	}

	relay.firing = hasLoss
	relay.settled = true
	if hasLoss {
		relay.next = report.Coverage.At.Add(unseenEvery)
	}

	return makeUnseenNotice(cfg, report, lost), relay
}

// makeUnseenNotice words the notice of a cluster's lost groups. Without any, its alert doesn't fire.
func makeUnseenNotice(cfg routing.Config, report Report, lost []diagnose.CoverageGap) *UnseenNotice {
	alert := incident.Alert{Name: card.UnseenAlert, Subject: card.UnseenGroups, Firing: len(lost) > 0, Severity: "warning"}
	if report.Coverage.IsMostlyLost() {
		alert.Severity = "critical"
	}

	alert = routeUnseenAlert(cfg, report.Cluster, alert)
	alert.Summary = describeLost(report.Coverage, lost)

	groups := report.Coverage.Groups
	allGroups := say.Plural(groups.Judged+len(groups.Unseen), "group", "groups")
	headline := "I can't see " + say.Count(len(lost)) + " of " + allGroups + " in " + report.Cluster
	if len(filterGaps(lost, diagnose.GapLogin)) > 0 {
		headline += ": my login is refused"
	}

	return &UnseenNotice{Alert: alert, Headline: headline, Explained: report.Coverage.CountUnexplained() == 0}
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

// connectRelay remembers what was passed on about a cluster's Connect.
type connectRelay struct {
	// settled says that any card of an earlier process has been ended or taken over.
	settled bool
	// next is when the next notice of its loss is due, zero without a loss.
	next time.Time
}

// diff returns the notice that is due, if one is, and the relay that has passed it on.
func (relay connectRelay) diff(cfg routing.Config, report Report) (*UnseenNotice, connectRelay) {
	gap := report.Coverage.Connect
	isLost := report.Coverage.HasLostConnect()

	mayHaveCard := !relay.next.IsZero() || (!relay.settled && report.Complete)
	endsCard := gap.Reason == "" && mayHaveCard
	isLossDue := isLost && !report.Coverage.At.Before(relay.next)
	if !endsCard && !isLossDue {
		return nil, relay
	}

	alert := incident.Alert{Name: card.UnseenConnectAlert, Subject: card.UnseenConnect, Firing: isLost, Severity: "warning"}
	alert = routeUnseenAlert(cfg, report.Cluster, alert)

	relay = connectRelay{settled: true}
	if isLost {
		relay.next = report.Coverage.At.Add(unseenEvery)
		alert.Summary = "Since " + say.Clock(gap.Since) + ": " + gap.Reason.WhyOfConnect() +
			". Check that the worker at connect.url runs; kafka-oncall check says more."
	}

	headline := card.UnseenWords[card.UnseenConnect].Headline + report.Cluster
	return &UnseenNotice{Alert: alert, Headline: headline}, relay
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

// listNeverSeen returns a notice for each lasting reason that has hidden groups from the beginning. They go into the
// list of earlier trouble.
func listNeverSeen(cfg routing.Config, report Report) (notices []Notice) {
	wasOnceSeen := func(gap diagnose.CoverageGap) bool { return !gap.Since.IsZero() }

	for _, reason := range diagnose.GapReasons {
		gaps := filterGaps(report.Coverage.Groups.Unseen, reason)
		gaps = slices.DeleteFunc(gaps, wasOnceSeen)
		if len(gaps) == 0 || !reason.IsPermanent() {
			continue
		}

		trouble := Trouble{Reading: incident.Reading{
			Subject:  incident.Subject{Kind: card.SubjectUnseen, Name: string(reason)},
			At:       report.Completed,
			Headline: nameGaps(gaps) + " can't be watched: " + reason.Why(),
		}}
		notices = append(notices, Notice{Alert: trouble.AsAlert(cfg, report.Cluster), At: trouble.At, Earlier: true})
	}

	return notices
}

// DescribeCoverage returns a line for each cluster whose report fits.
func (s *Service) DescribeCoverage(fits func(Report) bool) (lines []string) {
	if s.Reporter == nil {
		return nil
	}

	for _, report := range s.Reporter.Reports() {
		if fits(report) {
			lines = append(lines, "cluster "+report.Cluster+": "+report.Coverage.Describe())
		}
	}

	return lines
}
