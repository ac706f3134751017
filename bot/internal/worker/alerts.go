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

// placement are the members of a delivery that go to one incident.
type placement struct {
	state  incident.State
	placed []incident.Placed
	isNew  bool
}

// takeAlerts places the members of a delivery. Those that no incident takes open one together if
// they are of one cluster, channel and measure. Its first diagnosis splits off the groups that
// have a trouble of their own.
func (b *Batch) takeAlerts(d alertmanager.Delivery) {
	var groups []*placement
	for _, a := range d.Alerts {
		if routing.IsPage(a.Labels) { // it would keep its own incident open
			b.logDecision(incident.State{Cluster: a.Labels["cluster"]}, incident.Decided{Fingerprint: a.Fingerprint, Name: routing.PageAlert, Decision: incident.Ignored, Reason: incident.WhyOwnPage})
			continue
		}

		m := b.w.Config().Mapping.Map(a)
		in := b.w.applied.Route(m.Cluster, b.w.convertAlert(a, m))
		in.Grafana = d.Grafana

		// An end in the future would make each later start look old.
		in.StartsAt, in.EndsAt = inspect.Earlier(in.StartsAt, b.Now), inspect.Earlier(in.EndsAt, b.Now)
		if m.Ignored {
			b.logDecision(incident.State{Cluster: m.Cluster}, incident.Decided{Fingerprint: in.Fingerprint, Name: in.Name, Decision: incident.Ignored, Reason: incident.WhyConfigured})
			continue
		}

		if st, ok := b.w.index.Known(in.Fingerprint); ok && st.Kind == incident.KindUnknownCluster && b.w.Config().Knows(m.Cluster) {
			b.Step(st, incident.MovedOut{Fingerprint: in.Fingerprint})
		}

		if _, known := b.w.index.Known(in.Fingerprint); !known && in.Firing && testID(a.Labels) != "" {
			groups = b.placeTestAlert(groups, m.Cluster, testID(a.Labels), in)
			continue
		}

		groups = b.placeAlert(groups, m.Cluster, in)
	}

	for _, g := range groups {
		b.deliver(g, d)
	}

	b.countCutAlerts(d.Cut)
}

func (b *Batch) placeAlert(groups []*placement, cluster string, in incident.Alert) []*placement {
	id, why, ok := b.w.index.Place(cluster, in, "", b.Now)
	switch {
	case ok:
		st, _ := b.Incident(id)
		if isClosedForOtherTopic(st, in) {
			break
		}
		return addPlacement(groups, st, in, why, false)
	case why != "":
		b.logDecision(incident.State{Cluster: cluster}, incident.Decided{Fingerprint: in.Fingerprint, Name: in.Name, Decision: incident.Ignored, Reason: why})
		return groups
	}

	return b.openIncident(groups, cluster, in)
}

// splitOff opens an incident for alerts that have another cause than the one they were in.
func (b *Batch) splitOff(cluster string, f incident.Split) {
	var groups []*placement
	for _, a := range f.Alerts {
		of := cmp.Or(a.Cluster, cluster)
		a.Cluster = "" // only a card that gathers has it
		groups = b.openWithin(groups, of, a, !f.NeedsThread)
	}

	pages := f.Pages
	for _, g := range groups {
		g.state.Carried = slices.DeleteFunc(slices.Clone(f.Carried), func(c incident.Carried) bool { return !g.hasSubject(c.Subject) })
		b.deliver(g, alertmanager.Delivery{})

		t := b.touched[g.state.ID]
		t.isSplit = true
		pages = b.carryPages(g, pages)

		if !f.Mentioned.IsZero() {
			b.Step(t.state, incident.MentionCarried{Subject: g.placed[0].Subject, At: f.Mentioned})
		}
		if f.Dismissal != nil {
			b.Step(t.state, incident.Dismissed{Dismissal: *f.Dismissal})
		}
	}
}

func (g *placement) hasSubject(sub incident.Subject) bool {
	return slices.ContainsFunc(g.placed, func(p incident.Placed) bool { return p.Subject == sub })
}

// carryPages gives an incident the pages of its subjects, and returns the others.
func (b *Batch) carryPages(to *placement, pages []incident.Page) (others []incident.Page) {
	var own []incident.Page
	for _, page := range pages {
		if to.hasSubject(page.Subject) {
			own = append(own, page)
		} else {
			others = append(others, page)
		}
	}

	if len(own) > 0 {
		b.Step(b.touched[to.state.ID].state, incident.PagesCarried{Pages: own})
	}

	return others
}

// openIncident puts an alert that no incident takes into a new one.
func (b *Batch) openIncident(groups []*placement, cluster string, in incident.Alert) []*placement {
	return b.openWithin(groups, cluster, in, true)
}

// openWithin is open where the bounds on threads may not hold.
func (b *Batch) openWithin(groups []*placement, cluster string, in incident.Alert, isBounded bool) []*placement {
	if _, own := card.SelfAlerts[in.Name]; own {
		return b.gather(groups, incident.KindSelf, cluster, in)
	}
	if !b.w.Config().Knows(cluster) {
		return b.gather(groups, incident.KindUnknownCluster, cluster, in)
	}

	if g := findSharedPlacement(groups, cluster, in); g != nil {
		g.placed = append(g.placed, incident.Placed{Alert: in, Why: incident.WhyNew})
		return groups
	}

	if isBounded && !b.makeRoomForThread(groups, in) {
		return b.gather(groups, incident.KindRest, cluster, in)
	}

	st := incident.New(b.w.NewID(), cluster, in.Kind)
	if prev, ok := b.w.index.About(cluster, in.Subject); ok {
		st.Previous = prev.ID
	}

	return addPlacement(groups, st, in, incident.WhyNew, true)
}

// findSharedPlacement finds the fresh incident that takes an alert of the same delivery.
func findSharedPlacement(groups []*placement, cluster string, in incident.Alert) *placement {
	var last *placement
	for _, g := range groups {
		if !g.isNew || g.state.Gathers() || g.state.Cluster != cluster || !g.placed[0].SharesChannel(in) {
			continue
		}

		for _, p := range g.placed {
			// One diagnosis of a group answers all alerts but those on its brokers' caches.
			isOfSameGroup := in.Subject.Kind == incident.SubjectGroup && p.CountsFetchErrors() == in.CountsFetchErrors()
			if p.Subject == in.Subject && (p.Resembles(in) || isOfSameGroup) {
				return g
			}
		}

		if g.state.Kind == in.Kind && g.placed[0].Measure == in.Measure && isOfConnector(g.placed[0].Alert) == isOfConnector(in) {
			last = g
		}
	}

	return last
}

func addPlacement(groups []*placement, st incident.State, in incident.Alert, why incident.Reason, fresh bool) []*placement {
	p := incident.Placed{Alert: in, Why: why}
	for _, g := range groups {
		if g.state.ID == st.ID {
			g.placed = append(g.placed, p)
			return groups
		}
	}

	return append(groups, &placement{state: st, placed: []incident.Placed{p}, isNew: fresh})
}

func (b *Batch) deliver(g *placement, d alertmanager.Delivery) {
	// Placing other alerts may have changed it. If it was closed to make room, it
	// goes on as it was.
	if now, ok := b.Incident(g.state.ID); ok && now.Phase != incident.Closed {
		g.state = now
	}

	joining := incident.State{Cluster: g.state.Cluster}
	for _, p := range g.placed {
		if p.Firing && p.Why != incident.WhyKnown && !g.state.Gathers() {
			joining.Alerts = append(joining.Alerts, p.Alert)
		}
	}

	b.Step(b.w.Config().CallAnew(g.state, joining), incident.Delivered{Alerts: g.placed, GroupKey: d.GroupKey, Truncated: d.Truncated + d.Cut.Members(), Repeat: d.Repeat()})
}

// countCutAlerts accounts for members beyond the bound: none goes without a word.
func (b *Batch) countCutAlerts(c alertmanager.Cut) {
	if c.Members() == 0 {
		return
	}

	n := c.Members()
	b.AfterCommit(func() {
		b.w.Metrics.Alerts.WithLabelValues(string(incident.Dropped), string(incident.WhyOverLimit)).Add(float64(n))
		b.w.Log.Warn("alerts decided", "decision", string(incident.Dropped), "reason", string(incident.WhyOverLimit), "alerts", n)
	})
}

// convertAlert turns a member into what the incident keeps of it.
func (w *Worker) convertAlert(a alertmanager.Alert, m alertmanager.Mapped) incident.Alert {
	return incident.Alert{
		Fingerprint: a.Fingerprint, Name: a.Name(), Kind: m.Kind, Firing: a.Firing,
		StartsAt: a.StartsAt, EndsAt: a.EndsAt, Severity: m.Severity,
		Subject: m.Subject(), Topic: m.Topic, Labels: w.limitLabels(a.Labels),
		Summary:    playbooks.Clean(firstAnnotation(a.Annotations, "summary", "message", "description"), card.MaxText),
		RunbookURL: w.rewriteLink(firstAnnotation(a.Annotations, "runbook_url", "runbook")),
		Shipped:    isShipped(a),
		ReadsBot:   a.Labels[shippedrule.Label] == shippedrule.ReadsBot,
		SourceURL:  w.rewriteLink(a.GeneratorURL),
		Expression: m.Expression, Measure: m.Measure, ClusterAdvice: playbooks.Clean(m.ClusterAdvice, card.MaxText),
		ErrorName: m.ErrorName,
	}
}

// isShipped also knows the rules of earlier releases, which have no label.
func isShipped(a alertmanager.Alert) bool {
	return a.Labels[shippedrule.Label] != "" || strings.HasPrefix(a.Annotations[paging.AnnotationRunbook], paging.ClassPages)
}

// maxLabelBytes is how many bytes an incident keeps of an alert's labels: more than a card shows, and too little to fill
// memory.
const maxLabelBytes = 2048

// limitLabels keeps the labels that the bot reads, then others by name.
func (w *Worker) limitLabels(labels map[string]string) map[string]string {
	out := map[string]string{}
	room := maxLabelBytes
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

func firstAnnotation(m map[string]string, keys ...string) string {
	for _, k := range keys {
		if v := strings.TrimSpace(m[k]); v != "" {
			return v
		}
	}
	return ""
}

// rewriteLink rewrites a URL as configured and drops one that leads anywhere else than
// the configuration says.
func (w *Worker) rewriteLink(raw string) string {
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
