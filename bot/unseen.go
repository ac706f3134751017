package bot

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// People take the watcher's silence for health, so it says where it has gone blind: on one card for each cluster, of the
// kind that alerts about the bot get.

const (
	// unseenAlert is the alertname of that card, and of the shipped rule that says the same.
	unseenAlert = "KafkaOncallGroupsUnseen"
	// unseenConnectAlert is that of the card on Kafka Connect.
	unseenConnectAlert = "KafkaOncallConnectUnseen"
	// unseenEvery is how often the card's text is renewed. That also lets its mention be repeated.
	unseenEvery = time.Minute
	// unseenConfirmed is how long a loss must have been in sight. After a pause of the whole process, all is overdue until the next round.
	unseenConfirmed = 20 * time.Second
	// unseenNamed is how many groups are named for one reason.
	unseenNamed = 10

	subjectUnseen incident.SubjectKind = "unseen"
)

var (
	unseenGroups  = incident.Subject{Kind: subjectUnseen, Name: "groups"}
	unseenConnect = incident.Subject{Kind: subjectUnseen, Name: "Connect"}
)

// unseenWords are a card's texts while something is unseen, and afterwards. The cluster's name ends each headline.
var unseenWords = map[incident.Subject]struct{ headline, summary, over, afterwards string }{
	unseenGroups: {
		"I can't see some groups in ", "They may be fine or not. I may notice their trouble late, or not at all.",
		"I no longer miss any group in ", "If one has stopped meanwhile, it gets a card of its own.",
	},
	unseenConnect: {
		"I can't see Kafka Connect in ", "Its connectors may run or not. I won't notice a failed source, and a failed sink only by its lag.",
		"I no longer miss Kafka Connect in ", "If a connector has failed meanwhile, it gets a card of its own.",
	},
}

// unseenNotice says which groups of a cluster are lost from view; none if its alert doesn't fire.
type unseenNotice struct {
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
func (relay unseenRelay) diff(cfg Config, r Report) (*unseenNotice, unseenRelay) {
	lost := r.Coverage.ListLost()
	// A new process doesn't know which groups its predecessor had judged.
	ends := relay.firing || !relay.settled && r.Complete && !r.Coverage.HasPassingGaps()
	soon := r.Coverage
	soon.At = soon.At.Add(unseenConfirmed)
	if relay.next = cmp.Or(relay.next, soon.At); len(lost) == 0 && (ends || len(soon.ListLost()) == 0) {
		relay.next = time.Time{}
	}
	if len(lost) == 0 && !ends || r.Coverage.At.Before(relay.next) {
		return nil, relay
	}
	if relay.firing, relay.settled = len(lost) > 0, true; relay.firing {
		relay.next = r.Coverage.At.Add(unseenEvery)
	}
	n := unseenNotice{Explained: r.Coverage.CountUnexplained() == 0}
	a := incident.Alert{Name: unseenAlert, Kind: incident.KindOther, Subject: unseenGroups, Cluster: r.Cluster, Firing: len(lost) > 0, Severity: "warning", Local: true}
	if r.Coverage.IsMostlyLost() {
		a.Severity = "critical"
	}
	a.Labels = map[string]string{"alertname": a.Name, "cluster": r.Cluster, "severity": a.Severity}
	a.Fingerprint = incident.WatcherFingerprint(r.Cluster, "", a.Subject)
	a = cfg.route(r.Cluster, a)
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
func (relay connectRelay) diff(cfg Config, r Report) (*unseenNotice, connectRelay) {
	gap, lost := r.Coverage.Connect, r.Coverage.HasLostConnect()
	ends := gap.Reason == "" && (!relay.next.IsZero() || !relay.settled && r.Complete)
	if !ends && (!lost || r.Coverage.At.Before(relay.next)) {
		return nil, relay
	}
	a := incident.Alert{Name: unseenConnectAlert, Kind: incident.KindOther, Subject: unseenConnect, Cluster: r.Cluster, Firing: lost, Severity: "warning", Local: true}
	a.Labels = map[string]string{"alertname": a.Name, "cluster": r.Cluster, "severity": a.Severity}
	a.Fingerprint = incident.WatcherFingerprint(r.Cluster, "", a.Subject)
	a = cfg.route(r.Cluster, a)
	if relay = (connectRelay{settled: true}); lost {
		relay.next = r.Coverage.At.Add(unseenEvery)
		a.Summary = "Since " + say.Clock(gap.Since) + ": " + gap.Reason.WhyOfConnect() + ". Check that the worker at connect.url runs; kafka-oncall check says more."
	}
	return &unseenNotice{Alert: a, Headline: unseenWords[unseenConnect].headline + r.Cluster}, relay
}

// describeSilent names the brokers that don't answer the bot; "" if all do.
func describeSilent(c coverage.Cluster) string {
	var ids []string
	servesOthers := true
	for _, g := range c.Brokers.Unseen {
		if g.Name != "" && (g.Reason == coverage.Unreachable || g.Reason == coverage.Timeout) {
			ids, servesOthers = append(ids, g.Name), servesOthers && g.ServesOthers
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
		names = append(names, playbooks.Clean(g.Name, nameShown))
	}
	if more := len(gaps) - len(names); more > 0 {
		names = append(names, say.Count(more)+" more")
	}
	return say.Fitting(len(gaps), "Group ", "Groups ") + say.List(names)
}

// listNeverSeen has a line for the first start's list for each reason that has hidden groups from the beginning.
func listNeverSeen(cfg Config, r Report) (all []notice) {
	for _, reason := range coverage.Reasons {
		gaps := slices.DeleteFunc(filterGaps(r.Coverage.Groups.Unseen, reason), func(g coverage.Gap) bool { return !g.Since.IsZero() })
		if len(gaps) == 0 || !reason.IsPermanent() {
			continue
		}
		t := Trouble{Standing: incident.Standing{Subject: incident.Subject{Kind: subjectUnseen, Name: string(reason)}, At: r.Completed}}
		t.Headline = nameGaps(gaps) + " can't be watched: " + reason.Why()
		all = append(all, notice{Alert: t.asAlert(cfg, r.Cluster), At: t.At, Earlier: true})
	}
	return all
}

// followUnseen opens, renews or ends the card. What is lost counts as measured trouble, so that the usual rules decide on mentions.
func (b *batch) followUnseen(cluster string, n unseenNotice) {
	a, muted := n.Alert, n.Muted.Until.After(b.now)
	st, known := b.s.index.Known(a.Fingerprint)
	open := known && st.Fires(a.Fingerprint)
	if t := (silencedTrouble{cluster, a.Subject}); muted && a.Firing && !n.Explained {
		b.s.silencedTroubles[t] = n.Muted
	} else {
		delete(b.s.silencedTroubles, t)
	}
	if !open && (!a.Firing || n.Explained || muted) {
		return
	}
	why := incident.WhyKnown
	if !known {
		st, why = incident.NewGathering(b.s.deps.NewID(), a.Channel, incident.KindSelf), incident.WhyNew
	}
	x := incident.Standing{Cluster: cluster, Subject: a.Subject, State: diagnose.Unwell, Urgency: diagnose.Today, Headline: n.Headline}
	if a.Rank() == incident.WorstRank && !muted {
		x.Urgency = diagnose.ActNow
	}
	if a.StartsAt = b.now; !a.Firing {
		x.State, x.Urgency, x.Settled = diagnose.Well, diagnose.NothingToDo, true
	}
	st = b.step(st, incident.Delivered{Alerts: []incident.Placed{{Alert: a, Why: why}}})
	b.step(st, incident.Examined{Diagnosed: incident.Diagnosed{Seq: st.SeenSeq + 1}, Others: []incident.Standing{x}})
}

// wordUnseen makes the card of alerts about the bot tell of what is unseen, unless other alerts outlast that.
func wordUnseen(m *playbooks.Message, st incident.State) {
	i := slices.IndexFunc(st.Alerts, func(a incident.Alert) bool { return a.Subject == unseenGroups || a.Subject == unseenConnect })
	others := slices.DeleteFunc(slices.Clone(st.Alerts), func(a incident.Alert) bool {
		return !a.Firing || a.Name == unseenAlert || a.Name == "KafkaOncallSeesNothing" || a.Name == unseenConnectAlert
	})
	if i < 0 || !st.Alerts[i].Firing && len(others) > 0 {
		return
	}
	a := st.Alerts[i]
	words := unseenWords[a.Subject]
	x := incident.Standing{Urgency: diagnose.Today, Headline: words.headline + a.Cluster}
	if n := slices.IndexFunc(st.Standings, func(x incident.Standing) bool { return x.Subject == a.Subject }); n >= 0 {
		x = st.Standings[n]
	}
	lines := playbooks.Detail{Title: "Not visible"}
	for line := range strings.SplitSeq(a.Summary, "\n") {
		lines.Lines = append(lines.Lines, playbooks.Parted(line))
	}
	for _, o := range others {
		lines.Lines = append(lines.Lines, playbooks.T(alertWords(o)+": "+selfAlerts[o.Name]))
	}
	m.Summary, m.Details = playbooks.T(words.summary), []playbooks.Detail{lines}
	if !a.Firing {
		x.Urgency, x.Headline = diagnose.NothingToDo, words.over+a.Cluster
		m.Summary, m.Details = playbooks.T(words.afterwards), nil
	}
	m.Title, m.Text = playbooks.Marked(cmp.Or(x.Urgency, diagnose.Today), x.Headline), x.Headline+"."
}

// describeCoverage has a line for each cluster whose report fits.
func (s *Server) describeCoverage(fits func(Report) bool) (lines []string) {
	if from, ok := s.deps.Collector.(Reporter); ok {
		for _, r := range from.Reports() {
			if fits(r) {
				lines = append(lines, "cluster "+r.Cluster+": "+r.Coverage.Describe())
			}
		}
	}
	return lines
}
