package relay

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// People take the watcher's silence for health, so it says where it has gone blind: on one card for each cluster, of the
// kind that alerts about the bot get.

const (
	// unseenEvery is how often the card's text is renewed. That also lets its mention be repeated.
	unseenEvery = time.Minute
	// unseenConfirmed is how long a loss must have been in sight. After a pause of the whole process, all is overdue until the next round.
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
	Explained bool           `json:"explained,omitempty"`
	Muted     incident.Muted `json:"muted,omitzero"`
}

// unseenRelay remembers what was passed on about a cluster's lost groups.
type unseenRelay struct {
	// next is when the next notice of a loss is due, zero without a loss.
	next time.Time
	// settled says that any card of an earlier process has been ended or taken over.
	firing, settled bool
}

// diff returns the notice that is due, if one is.
func (relay unseenRelay) diff(cfg routing.Config, r Report) (*UnseenNotice, unseenRelay) {
	lost := r.Coverage.ListLost()

	// A new process doesn't know which groups its predecessor had judged.
	ends := relay.firing || (!relay.settled && r.Complete && !r.Coverage.HasPassingGaps())
	soon := r.Coverage
	soon.At = soon.At.Add(unseenConfirmed)

	if relay.next = cmp.Or(relay.next, soon.At); len(lost) == 0 && (ends || len(soon.ListLost()) == 0) {
		relay.next = time.Time{}
	}
	if (len(lost) == 0 && !ends) || r.Coverage.At.Before(relay.next) {
		return nil, relay
	}
	if relay.firing, relay.settled = len(lost) > 0, true; relay.firing {
		relay.next = r.Coverage.At.Add(unseenEvery)
	}

	n := UnseenNotice{Explained: r.Coverage.CountUnexplained() == 0}
	a := incident.Alert{Name: card.UnseenAlert, Kind: incident.KindOther, Subject: card.UnseenGroups, Cluster: r.Cluster, Firing: len(lost) > 0, Severity: "warning", Local: true}
	if r.Coverage.IsMostlyLost() {
		a.Severity = "critical"
	}

	a.Labels = map[string]string{"alertname": a.Name, "cluster": r.Cluster, "severity": a.Severity}
	a.Fingerprint = incident.WatcherFingerprint(r.Cluster, "", a.Subject)
	a = cfg.Route(r.Cluster, a)
	var lines []string

	// One silent broker hides groups for several reasons, none of which names it.
	if silent := describeSilent(r.Coverage); silent != "" && len(lost) > 0 {
		lines = append(lines, silent)
	}
	if refusing := describeRefusing(r.Coverage); refusing != "" && len(lost) > 0 {
		lines = append(lines, refusing)
	}

	for _, reason := range coverage.Reasons {
		if gaps := filterGaps(lost, reason); len(gaps) > 0 {
			since := slices.MinFunc(gaps, func(a, b coverage.Gap) int { return a.Since.Compare(b.Since) }).Since
			lines = append(lines, nameGaps(gaps)+", since "+say.Clock(since)+": "+reason.Why()+". "+reason.Remedy())
		}
	}

	a.Summary = strings.Join(lines, "\n")
	n.Alert, n.Headline = a, "I can't see "+say.Count(len(lost))+" of "+say.Plural(r.Coverage.Groups.Judged+len(r.Coverage.Groups.Unseen), "group", "groups")+" in "+r.Cluster
	if len(filterGaps(lost, coverage.Login)) > 0 {
		n.Headline += ": my login is refused"
	}

	return &n, relay
}

// connectRelay remembers what was passed on about a cluster's Connect.
type connectRelay struct {
	// settled says that any card of an earlier process has been ended or taken over.
	settled bool
	// next is when the next notice of its loss is due, zero without a loss.
	next time.Time
}

// diff returns the notice that is due, if one is.
func (relay connectRelay) diff(cfg routing.Config, r Report) (*UnseenNotice, connectRelay) {
	gap, lost := r.Coverage.Connect, r.Coverage.HasLostConnect()
	ends := gap.Reason == "" && (!relay.next.IsZero() || (!relay.settled && r.Complete))
	if !ends && (!lost || r.Coverage.At.Before(relay.next)) {
		return nil, relay
	}

	a := incident.Alert{Name: card.UnseenConnectAlert, Kind: incident.KindOther, Subject: card.UnseenConnect, Cluster: r.Cluster, Firing: lost, Severity: "warning", Local: true}
	a.Labels = map[string]string{"alertname": a.Name, "cluster": r.Cluster, "severity": a.Severity}
	a.Fingerprint = incident.WatcherFingerprint(r.Cluster, "", a.Subject)
	a = cfg.Route(r.Cluster, a)

	if relay = (connectRelay{settled: true}); lost {
		relay.next = r.Coverage.At.Add(unseenEvery)
		a.Summary = "Since " + say.Clock(gap.Since) + ": " + gap.Reason.WhyOfConnect() + ". Check that the worker at connect.url runs; kafka-oncall check says more."
	}

	return &UnseenNotice{Alert: a, Headline: card.UnseenWords[card.UnseenConnect].Headline + r.Cluster}, relay
}

// describeSilent names the brokers that don't answer the bot; "" if all do.
func describeSilent(c coverage.Cluster) string {
	var ids []string
	servesOthers := true
	for _, g := range c.Brokers.Unseen {
		if g.Name != "" && (g.Reason == coverage.Unreachable || g.Reason == coverage.Timeout) {
			ids = append(ids, g.Name)
			servesOthers = servesOthers && g.ServesOthers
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

	return text + ". " + coverage.Unreachable.Remedy()
}

// describeRefusing names the brokers that refuse the bot's login; "" if none does.
func describeRefusing(c coverage.Cluster) string {
	var ids []string
	for _, g := range filterGaps(c.Brokers.Unseen, coverage.Login) {
		ids = append(ids, g.Name)
	}

	if len(ids) == 0 {
		return ""
	}

	slices.Sort(ids)
	text := say.Fitting(len(ids), "Broker ", "Brokers ") + say.List(ids) + say.Fitting(len(ids), " refuses", " refuse") + " my login."
	if c.Brokers.Judged > 0 {
		text += " The others may answer only because my connections to them are older."
	}

	return text
}

func filterGaps(all []coverage.Gap, reason coverage.Reason) []coverage.Gap {
	return slices.DeleteFunc(slices.Clone(all), func(g coverage.Gap) bool { return g.Reason != reason })
}

// nameGaps is "Groups a, b and 3 more".
func nameGaps(gaps []coverage.Gap) string {
	if gaps[0].Name == "" {
		return say.Plural(len(gaps), "group", "groups")
	}

	var names []string
	for _, g := range gaps[:min(len(gaps), unseenNamed)] {
		names = append(names, playbooks.Clean(g.Name, card.MaxName))
	}

	if more := len(gaps) - len(names); more > 0 {
		names = append(names, say.Count(more)+" more")
	}

	return say.Fitting(len(gaps), "Group ", "Groups ") + say.List(names)
}

// listNeverSeen has a line for the first start's list for each reason that has hidden groups from the beginning.
func listNeverSeen(cfg routing.Config, r Report) (all []Notice) {
	for _, reason := range coverage.Reasons {
		gaps := slices.DeleteFunc(filterGaps(r.Coverage.Groups.Unseen, reason), func(g coverage.Gap) bool { return !g.Since.IsZero() })
		if len(gaps) == 0 || !reason.IsPermanent() {
			continue
		}

		t := Trouble{Standing: incident.Standing{Subject: incident.Subject{Kind: card.SubjectUnseen, Name: string(reason)}, At: r.Completed}}
		t.Headline = nameGaps(gaps) + " can't be watched: " + reason.Why()
		all = append(all, Notice{Alert: t.asAlert(cfg, r.Cluster), At: t.At, Earlier: true})
	}

	return all
}

// DescribeCoverage has a line for each cluster whose report fits.
func (s *Service) DescribeCoverage(fits func(Report) bool) (lines []string) {
	if s.Reporter != nil {
		for _, r := range s.Reporter.Reports() {
			if fits(r) {
				lines = append(lines, "cluster "+r.Cluster+": "+r.Coverage.Describe())
			}
		}
	}

	return lines
}
