package worker

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/shippedrule"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// group are the members of a delivery that go to one incident.
type group struct {
	st     incident.State
	placed []incident.Placed
	fresh  bool
}

// alerts places the members of a delivery. Those that no incident takes open one together if
// they are of one cluster, channel and measure. Its first diagnosis splits off the groups that
// have a trouble of their own.
func (b *Batch) alerts(d alertmanager.Delivery) {
	var groups []*group
	for _, a := range d.Alerts {
		if routing.IsPage(a.Labels) { // it would keep its own incident open
			b.decided(incident.State{Cluster: a.Labels["cluster"]}, incident.Decided{Fingerprint: a.Fingerprint, Name: routing.PageAlert, Decision: incident.Ignored, Reason: incident.WhyOwnPage})
			continue
		}

		m := b.w.Config().Mapping.Map(a)
		in := b.w.applied.Route(m.Cluster, b.w.alert(a, m))
		in.Grafana = d.Grafana

		// An end in the future would make each later start look old.
		in.StartsAt, in.EndsAt = inspect.Earlier(in.StartsAt, b.Now), inspect.Earlier(in.EndsAt, b.Now)
		if m.Ignored {
			b.decided(incident.State{Cluster: m.Cluster}, incident.Decided{Fingerprint: in.Fingerprint, Name: in.Name, Decision: incident.Ignored, Reason: incident.WhyConfigured})
			continue
		}

		if st, ok := b.w.index.Known(in.Fingerprint); ok && st.Kind == incident.KindUnknownCluster && b.w.Config().Knows(m.Cluster) {
			b.Step(st, incident.MovedOut{Fingerprint: in.Fingerprint})
		}

		if _, known := b.w.index.Known(in.Fingerprint); !known && in.Firing && testID(a.Labels) != "" {
			groups = b.test(groups, m.Cluster, testID(a.Labels), in)
			continue
		}

		groups = b.place(groups, m.Cluster, in)
	}

	for _, g := range groups {
		b.deliver(g, d)
	}

	b.cutMembers(d.Cut)
}

func (b *Batch) place(groups []*group, cluster string, in incident.Alert) []*group {
	id, why, ok := b.w.index.Place(cluster, in, "", b.Now)
	switch {
	case ok:
		st, _ := b.Incident(id)
		if isClosedForOtherTopic(st, in) {
			break
		}
		return add(groups, st, in, why, false)
	case why != "":
		b.decided(incident.State{Cluster: cluster}, incident.Decided{Fingerprint: in.Fingerprint, Name: in.Name, Decision: incident.Ignored, Reason: why})
		return groups
	}

	return b.open(groups, cluster, in)
}

// split opens an incident for alerts that have another cause than the one they were in.
func (b *Batch) split(cluster string, f incident.Split) {
	var groups []*group
	for _, a := range f.Alerts {
		of := cmp.Or(a.Cluster, cluster)
		a.Cluster = "" // only a card that gathers has it
		groups = b.openWithin(groups, of, a, !f.NeedsThread)
	}

	pages := f.Pages
	for _, g := range groups {
		g.st.Carried = slices.DeleteFunc(slices.Clone(f.Carried), func(c incident.Carried) bool { return !g.has(c.Subject) })
		b.deliver(g, alertmanager.Delivery{})

		t := b.state[g.st.ID]
		t.split = true
		pages = b.carryPages(g, pages)

		if !f.Mentioned.IsZero() {
			b.Step(t.st, incident.MentionCarried{Subject: g.placed[0].Subject, At: f.Mentioned})
		}
		if f.Dismissal != nil {
			b.Step(t.st, incident.Dismissed{Dismissal: *f.Dismissal})
		}
	}
}

func (g *group) has(sub incident.Subject) bool {
	return slices.ContainsFunc(g.placed, func(p incident.Placed) bool { return p.Subject == sub })
}

// carryPages gives an incident the pages of its subjects, and returns the others.
func (b *Batch) carryPages(to *group, pages []incident.Page) (others []incident.Page) {
	var own []incident.Page
	for _, page := range pages {
		if to.has(page.Subject) {
			own = append(own, page)
		} else {
			others = append(others, page)
		}
	}

	if len(own) > 0 {
		b.Step(b.state[to.st.ID].st, incident.PagesCarried{Pages: own})
	}

	return others
}

// open puts an alert that no incident takes into a new one.
func (b *Batch) open(groups []*group, cluster string, in incident.Alert) []*group {
	return b.openWithin(groups, cluster, in, true)
}

// openWithin is open where the bounds on threads may not hold.
func (b *Batch) openWithin(groups []*group, cluster string, in incident.Alert, isBounded bool) []*group {
	if _, own := card.SelfAlerts[in.Name]; own {
		return b.gather(groups, incident.KindSelf, cluster, in)
	}
	if !b.w.Config().Knows(cluster) {
		return b.gather(groups, incident.KindUnknownCluster, cluster, in)
	}

	if g := sharing(groups, cluster, in); g != nil {
		g.placed = append(g.placed, incident.Placed{Alert: in, Why: incident.WhyNew})
		return groups
	}

	if isBounded && !b.room(groups, in) {
		return b.gather(groups, incident.KindRest, cluster, in)
	}

	st := incident.New(b.w.NewID(), cluster, in.Kind)
	if prev, ok := b.w.index.About(cluster, in.Subject); ok {
		st.Previous = prev.ID
	}

	return add(groups, st, in, incident.WhyNew, true)
}

// sharing finds the fresh incident that takes an alert of the same delivery.
func sharing(groups []*group, cluster string, in incident.Alert) *group {
	var last *group
	for _, g := range groups {
		if !g.fresh || g.st.Gathers() || g.st.Cluster != cluster || !g.placed[0].SharesChannel(in) {
			continue
		}

		for _, p := range g.placed {
			// One diagnosis of a group answers all alerts but those on its brokers' caches.
			isOfSameGroup := in.Subject.Kind == incident.SubjectGroup && p.CountsFetchErrors() == in.CountsFetchErrors()
			if p.Subject == in.Subject && (p.Resembles(in) || isOfSameGroup) {
				return g
			}
		}

		if g.st.Kind == in.Kind && g.placed[0].Measure == in.Measure && isOfConnector(g.placed[0].Alert) == isOfConnector(in) {
			last = g
		}
	}

	return last
}

func add(groups []*group, st incident.State, in incident.Alert, why incident.Reason, fresh bool) []*group {
	p := incident.Placed{Alert: in, Why: why}
	for _, g := range groups {
		if g.st.ID == st.ID {
			g.placed = append(g.placed, p)
			return groups
		}
	}

	return append(groups, &group{st: st, placed: []incident.Placed{p}, fresh: fresh})
}

func (b *Batch) deliver(g *group, d alertmanager.Delivery) {
	// Placing other alerts may have changed it. If it was closed to make room, it
	// goes on as it was.
	if now, ok := b.Incident(g.st.ID); ok && now.Phase != incident.Closed {
		g.st = now
	}

	joining := incident.State{Cluster: g.st.Cluster}
	for _, p := range g.placed {
		if p.Firing && p.Why != incident.WhyKnown && !g.st.Gathers() {
			joining.Alerts = append(joining.Alerts, p.Alert)
		}
	}

	b.Step(b.w.Config().CallAnew(g.st, joining), incident.Delivered{Alerts: g.placed, GroupKey: d.GroupKey, Truncated: d.Truncated + d.Cut.Members(), Repeat: d.Repeat()})
}

// cutMembers accounts for members beyond the bound: none goes without a word.
func (b *Batch) cutMembers(c alertmanager.Cut) {
	if c.Members() == 0 {
		return
	}

	n := c.Members()
	b.AfterCommit(func() {
		b.w.Metrics.Alerts.WithLabelValues(string(incident.Dropped), string(incident.WhyOverLimit)).Add(float64(n))
		b.w.Log.Warn("alerts decided", "decision", string(incident.Dropped), "reason", string(incident.WhyOverLimit), "alerts", n)
	})
}

// alert turns a member into what the incident keeps of it.
func (w *Worker) alert(a alertmanager.Alert, m alertmanager.Mapped) incident.Alert {
	return incident.Alert{
		Fingerprint: a.Fingerprint, Name: a.Name(), Kind: m.Kind, Firing: a.Firing,
		StartsAt: a.StartsAt, EndsAt: a.EndsAt, Severity: m.Severity,
		Subject: m.Subject(), Topic: m.Topic, Labels: w.shownLabels(a.Labels),
		Summary:    playbooks.Clean(text(a.Annotations, "summary", "message", "description"), card.MaxText),
		RunbookURL: w.link(text(a.Annotations, "runbook_url", "runbook")),
		Shipped:    isShipped(a),
		ReadsBot:   a.Labels[shippedrule.Label] == shippedrule.ReadsBot,
		SourceURL:  w.link(a.GeneratorURL),
		Expression: m.Expression, Measure: m.Measure, ClusterAdvice: playbooks.Clean(m.ClusterAdvice, card.MaxText),
		ErrorName: m.ErrorName,
	}
}

// isShipped also knows the rules of earlier releases, which have no label.
func isShipped(a alertmanager.Alert) bool {
	return a.Labels[shippedrule.Label] != "" || strings.HasPrefix(a.Annotations[paging.AnnotationRunbook], paging.ClassPages)
}

// labelsShown is how many bytes an incident keeps of an alert's labels: more than a card shows, and too little to fill
// memory.
const labelsShown = 2048

// shownLabels keeps the labels that the bot reads, then others by name.
func (w *Worker) shownLabels(labels map[string]string) map[string]string {
	out := map[string]string{}
	room := labelsShown
	keep := func(name string) {
		value, there := labels[name]
		if _, kept := out[name]; there && !kept && len(name)+len(value) <= room {
			out[name], room = value, room-len(name)-len(value)
		}
	}

	for _, name := range w.Config().LabelsRead() {
		keep(name)
	}

	for _, name := range slices.Sorted(maps.Keys(labels)) {
		keep(name)
	}

	return out
}

func text(m map[string]string, keys ...string) string {
	for _, k := range keys {
		if v := strings.TrimSpace(m[k]); v != "" {
			return v
		}
	}
	return ""
}

// link rewrites a URL as configured and drops one that leads anywhere else than
// the configuration says.
func (w *Worker) link(raw string) string {
	best := ""
	for from := range w.Config().Links {
		if strings.HasPrefix(raw, from) && len(from) > len(best) {
			best = from
		}
	}

	raw = w.Config().Links[best] + strings.TrimPrefix(raw, best)
	u, err := url.Parse(raw)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || len(raw) > 2048 || u.User != nil {
		return ""
	}

	if !w.Config().LinksTo(u.Hostname()) {
		w.Log.Debug("a link was left out; link_hosts can allow its host", "host", u.Hostname())
		return ""
	}

	return u.String()
}
