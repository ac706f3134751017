package worker

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// placement holds the alerts of one delivery that go to one incident.
type placement struct {
	state  incident.State
	placed []incident.Placed
	// isNew says that this delivery opens the incident.
	isNew bool
}

// takeAlerts finds an incident for each alert of a delivery, and then steps those incidents. Alerts that no incident
// takes open one together if they are of one cluster, channel and measure. Its first diagnosis splits off the groups that
// have a trouble of their own.
func (b *Batch) takeAlerts(delivery alertmanager.Delivery) {
	var placements []*placement
	for _, received := range delivery.Alerts {
		if routing.IsPage(received.Labels) { // the bot's own page would keep its incident open
			page := incident.Alert{Fingerprint: received.Fingerprint, Name: routing.PageAlert}
			b.logIgnored(received.Labels["cluster"], page, incident.WhyOwnPage)
			continue
		}

		mapped := b.w.Config().Mapping.Map(received)
		alert := b.w.convertAlert(received, mapped)

		// The open incidents were routed by these settings. Config may have been reloaded since.
		alert = b.w.applied.Route(mapped.Cluster, alert)
		alert.Grafana = delivery.Grafana

		// Neither time may be in the future. Such an end would make each later start look old.
		alert.StartsAt = timeline.Earlier(alert.StartsAt, b.Now)
		alert.EndsAt = timeline.Earlier(alert.EndsAt, b.Now)

		if mapped.Ignored {
			b.logIgnored(mapped.Cluster, alert, incident.WhyConfigured)
			continue
		}

		// An alert leaves the card for unknown clusters once its cluster is configured.
		holder, isKnown := b.w.index.Known(alert.Fingerprint)
		if isKnown && holder.Kind == incident.KindUnknownCluster && b.w.Config().Knows(mapped.Cluster) {
			b.Step(holder, incident.MovedOut{Fingerprint: alert.Fingerprint})
		}

		_, isStillKnown := b.w.index.Known(alert.Fingerprint)
		test := testID(received.Labels)
		if test != "" && alert.Firing && !isStillKnown {
			placements = b.placeTestAlert(placements, mapped.Cluster, test, alert)
			continue
		}

		placements = b.placeAlert(placements, mapped.Cluster, alert)
	}

	for _, target := range placements {
		b.deliver(target, delivery)
	}

	b.countCutAlerts(delivery.Cut)
}

// placeAlert adds an alert to the incident that takes it, or to a new one, unless the index says to ignore it.
func (b *Batch) placeAlert(placements []*placement, cluster string, alert incident.Alert) []*placement {
	id, why, isTaken := b.w.index.Place(cluster, alert, "", b.Now)
	switch {
	case isTaken:
		state, _ := b.Incident(id)
		if !isClosedForOtherTopic(state, alert) {
			return b.placeIn(placements, state, alert, why)
		}
	case why != "":
		b.logIgnored(cluster, alert, why)
		return placements
	}

	return b.openIncident(placements, cluster, alert, true)
}

// placeIn adds an alert to an incident. If that has ended, the alert is first diagnosed in a new one, whose verdict
// says whether the trouble is back. Without room for a thread, the ended incident checks for itself.
func (b *Batch) placeIn(placements []*placement, state incident.State, alert incident.Alert, why incident.Reason) []*placement {
	if !state.NeedsDiagnosisOf(alert) {
		return addPlacement(placements, state, alert, why, false)
	}

	if why == incident.WhyKnown {
		why = incident.WhyLater
	}

	for _, target := range placements {
		if target.isNew && target.state.Suspected == state.ID {
			return addPlacement(placements, target.state, alert, why, true)
		}
	}

	open, _ := b.w.index.Threads(b.Now)
	isFull := open+len(placements) >= b.w.Config().MaxOpenIncidents // making room might close this very incident
	if isFull || !b.makeRoomForThread(placements, alert) {
		return addPlacement(placements, state, alert, why, false)
	}

	fresh := incident.New(b.w.NewID(), state.Cluster, alert.Kind)
	fresh.Previous = state.ID
	fresh.Suspected = state.ID

	return addPlacement(placements, fresh, alert, why, true)
}

// splitOff opens incidents for alerts that have another cause than the incident that they were in.
func (b *Batch) splitOff(cluster string, split incident.Split) {
	var placements []*placement
	for _, alert := range split.Alerts {
		alertCluster := cmp.Or(alert.Cluster, cluster)
		alert.Cluster = "" // it is only set on a card that gathers alerts
		placements = b.openIncident(placements, alertCluster, alert, !split.NeedsThread)
	}

	pagesLeft := split.Pages
	for _, target := range placements {
		isOfOtherSubject := func(carried incident.Carried) bool { return !target.hasSubject(carried.Subject) }
		target.state.Carried = slices.DeleteFunc(slices.Clone(split.Carried), isOfOtherSubject)
		b.deliver(target, alertmanager.Delivery{})

		touched := b.touched[target.state.ID]
		touched.isSplit = true
		pagesLeft = b.carryPages(target, pagesLeft)

		if !split.Mentioned.IsZero() {
			b.Step(touched.state, incident.MentionCarried{Subject: target.placed[0].Subject, At: split.Mentioned})
		}
		if split.Dismissal != nil {
			b.Step(touched.state, incident.Dismissed{Dismissal: *split.Dismissal})
		}
	}
}

func (p *placement) hasSubject(subject incident.Subject) bool {
	return slices.ContainsFunc(p.placed, func(alert incident.Placed) bool { return alert.Subject == subject })
}

// carryPages gives an incident the pages of its subjects, and returns the others.
func (b *Batch) carryPages(target *placement, pages []incident.Page) (others []incident.Page) {
	var own []incident.Page
	for _, page := range pages {
		if target.hasSubject(page.Subject) {
			own = append(own, page)
		} else {
			others = append(others, page)
		}
	}

	if len(own) > 0 {
		b.Step(b.touched[target.state.ID].state, incident.PagesCarried{Pages: own})
	}

	return others
}

// openIncident puts an alert that no incident takes into a new one, or onto a card that gathers such alerts. Unless
// isBounded is set, the limits on threads don't apply.
func (b *Batch) openIncident(placements []*placement, cluster string, alert incident.Alert, isBounded bool) []*placement {
	if _, isAboutBot := card.SelfAlerts[alert.Name]; isAboutBot {
		return b.gather(placements, incident.KindSelf, cluster, alert)
	}
	if !b.w.Config().Knows(cluster) {
		return b.gather(placements, incident.KindUnknownCluster, cluster, alert)
	}

	if shared := findSharedPlacement(placements, cluster, alert); shared != nil {
		shared.placed = append(shared.placed, incident.Placed{Alert: alert, Why: incident.WhyNew})
		return placements
	}

	if isBounded {
		hasRoom := b.makeRoomForThread(placements, alert)
		if !hasRoom {
			return b.gather(placements, incident.KindRest, cluster, alert)
		}
	}

	state := incident.New(b.w.NewID(), cluster, alert.Kind)
	if previous, ok := b.w.index.About(cluster, alert.Subject); ok {
		state.Previous = previous.ID
	}

	return addPlacement(placements, state, alert, incident.WhyNew, true)
}

// findSharedPlacement finds the new incident that also takes another alert of the same delivery, or nil. One that has
// the alert's subject wins over the last that only has alerts of its sort.
func findSharedPlacement(placements []*placement, cluster string, alert incident.Alert) *placement {
	var lastOfSort *placement
	for _, candidate := range placements {
		if !candidate.isNew || candidate.state.Gathers() || candidate.state.Cluster != cluster {
			continue
		}

		first := candidate.placed[0]
		if !first.SharesChannel(alert) || candidate.state.Suspected != "" {
			continue
		}

		for _, placed := range candidate.placed {
			if sharesDiagnosis(placed.Alert, alert) {
				return candidate
			}
		}

		hasSameMeasure := candidate.state.Kind == alert.Kind && first.Measure == alert.Measure
		if hasSameMeasure && isOfConnector(first.Alert) == isOfConnector(alert) {
			lastOfSort = candidate
		}
	}

	return lastOfSort
}

// sharesDiagnosis reports whether two alerts have the same subject, and one diagnosis answers both.
func sharesDiagnosis(placed, alert incident.Alert) bool {
	if placed.Subject != alert.Subject {
		return false
	}

	// One diagnosis of a group answers all its alerts, except those on its brokers' fetch session caches.
	isGroup := alert.Subject.Kind == incident.SubjectGroup
	return placed.Resembles(alert) || (isGroup && placed.CountsFetchErrors() == alert.CountsFetchErrors())
}

// addPlacement adds an alert to an incident's placement, which it makes if there is none yet.
func addPlacement(
	placements []*placement, state incident.State, alert incident.Alert, why incident.Reason, isNew bool,
) []*placement {
	placed := incident.Placed{Alert: alert, Why: why}
	for _, existing := range placements {
		if existing.state.ID == state.ID {
			existing.placed = append(existing.placed, placed)
			return placements
		}
	}

	return append(placements, &placement{state: state, placed: []incident.Placed{placed}, isNew: isNew})
}

// deliver steps an incident with the alerts that were placed in it.
func (b *Batch) deliver(target *placement, delivery alertmanager.Delivery) {
	// Placing other alerts may have changed the incident. If it was closed to make room, it goes on as it was before.
	if current, ok := b.Incident(target.state.ID); ok && current.Phase != incident.Closed {
		target.state = current
	}

	// Alerts that join may be routed to people who haven't heard of the card, and are due a mention.
	joining := incident.State{Cluster: target.state.Cluster}
	for _, placed := range target.placed {
		if placed.Firing && placed.Why != incident.WhyKnown && !target.state.Gathers() {
			joining.Alerts = append(joining.Alerts, placed.Alert)
		}
	}
	state := b.w.Config().CallAnew(target.state, joining)

	b.Step(state, incident.Delivered{
		Alerts:    target.placed,
		GroupKey:  delivery.GroupKey,
		Truncated: delivery.Truncated + delivery.Cut.Members(),
		Repeat:    delivery.Repeat(),
	})
}

// countCutAlerts logs and counts the alerts that were cut off a delivery that was too large, so that none is dropped
// unnoticed.
func (b *Batch) countCutAlerts(cut alertmanager.Cut) {
	count := cut.Members()
	if count == 0 {
		return
	}

	decision := string(incident.Dropped)
	reason := string(incident.WhyOverLimit)
	b.AfterCommit(func() {
		b.w.Metrics.Alerts.WithLabelValues(decision, reason).Add(float64(count))
		b.w.Log.Warn("alerts decided", "decision", decision, "reason", reason, "alerts", count)
	})
}
