package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// placement holds what one delivery, or one report of the watcher, brings to one incident.
type placement struct {
	state      incident.State
	deliveries incident.Deliveries
	// first is the alert that opens the incident, if this delivery opens it.
	first *incident.Alert
}

// placements are those of one event, in the order of their first alerts.
type placements []*placement

// arrival is an alert, or the watcher's report in the same form, on its way to a case.
type arrival struct {
	incident.Alert
	isReport bool
	why      incident.Reason
}

// key returns that of the case which waits for the arrival's first verdict.
func (a arrival) key() incident.Key {
	return incident.Key{Cluster: a.Cluster, Subject: a.Subject, Fault: incident.FaultUnchecked}
}

// mayBeOutage is true for a critical alert, and for whatever the bot has found itself.
func (a arrival) mayBeOutage() bool { return a.isReport || a.IsOwn() || a.Rank() == incident.WorstRank }

// add gives an arrival to a case of an incident.
func (all *placements) add(state incident.State, key incident.Key, arrived arrival) {
	i := slices.IndexFunc(*all, func(p *placement) bool { return p.state.ID == state.ID })
	if i < 0 {
		i = len(*all)
		*all = append(*all, &placement{state: state})
	}

	target := (*all)[i]
	if state.Phase == "" && target.first == nil {
		target.first = &arrived.Alert
	}

	n := slices.IndexFunc(target.deliveries, func(d incident.Delivered) bool { return d.Key == key })
	if n < 0 {
		n = len(target.deliveries)
		target.deliveries = append(target.deliveries, incident.Delivered{Key: key})
	}

	if delivered := &target.deliveries[n]; arrived.isReport {
		delivered.Report = &arrived.Alert
	} else {
		delivered.Alerts = append(delivered.Alerts, incident.Placed{Alert: arrived.Alert, Why: arrived.why})
	}
}

// takeAlerts finds a case for each alert of a delivery, and then steps their incidents.
func (b *Batch) takeAlerts(delivery alertmanager.Delivery) {
	var all placements

	for _, received := range delivery.Alerts {
		if routing.IsPage(received.Labels) { // the bot's own page would keep its incident open
			page := incident.Alert{Fingerprint: received.Fingerprint, Name: routing.PageAlert, Cluster: received.Labels["cluster"]}
			b.logIgnored(page, incident.WhyOwnPage)
			continue
		}

		mapped := b.w.Config().Mapping.Map(received)

		// The open incidents were routed by these settings. Config may have been reloaded since.
		alert := b.w.applied.Route(mapped.Cluster, b.w.convertAlert(received, mapped))
		alert.Grafana = delivery.Grafana

		// Neither time may be in the future. Such an end would make each later start look old.
		alert.StartsAt = timeline.Earlier(alert.StartsAt, b.Now)
		alert.EndsAt = timeline.Earlier(alert.EndsAt, b.Now)

		if mapped.Ignored {
			b.logIgnored(alert, incident.WhyConfigured)
			continue
		}

		b.takeOffUnknownClusters(alert)

		_, isKnown := b.w.index.Known(alert.Fingerprint)
		if test := testID(received.Labels); test != "" && alert.Firing && !isKnown {
			b.placeTestAlert(&all, test, alert)
		} else {
			b.placeAlert(&all, alert)
		}
	}

	b.deliver(all, delivery)
	b.countCutAlerts(delivery.Cut)
}

// takeOffUnknownClusters takes an alert's case off the list of unknown clusters once its cluster is configured.
func (b *Batch) takeOffUnknownClusters(alert incident.Alert) {
	place, isKnown := b.w.index.Known(alert.Fingerprint)
	holder, _ := b.Incident(place.ID)

	if isKnown && holder.List == incident.KindUnknownCluster && b.w.Config().Knows(alert.Cluster) {
		b.Step(holder, incident.TakenOff{Key: place.Key})
	}
}

func (b *Batch) placeAlert(all *placements, alert incident.Alert) {
	place, why, found := b.w.index.Place(alert, b.Now)
	state, _ := b.Incident(place.ID)
	arrived := arrival{Alert: alert, why: why}

	switch {
	case found:
		all.add(state, place.Key, arrived)
	case why == incident.WhyNeverFired:
		b.logIgnored(alert, why)
	case why == incident.WhyLater && !state.IsList() && !b.hasRoomForThread(*all, alert):
		all.add(state, arrived.key(), arrived) // it waits in its old thread, to which it will probably return
	default:
		b.openIncident(all, arrived)
	}
}

// openIncident makes a new case wait for its verdict in a new incident, or puts it on a list. Cases of one delivery
// wait together if their alerts measure the same thing.
func (b *Batch) openIncident(all *placements, arrived arrival) {
	if card.IsSelfAlert(arrived.Name) {
		b.addToList(all, incident.KindSelf, arrived)
		return
	}
	if !b.w.Config().Knows(arrived.Cluster) {
		b.addToList(all, incident.KindUnknownCluster, arrived)
		return
	}

	if shared, key := all.findShared(arrived); shared != nil {
		all.add(shared.state, key, arrived)
		return
	}

	if !b.makeRoomForThread(*all, arrived.mayBeOutage()) {
		b.addToList(all, incident.KindRest, arrived)
		return
	}
	all.add(incident.New(b.w.NewID(), arrived.Cluster, arrived.Owner), arrived.key(), arrived)
}

// findShared finds the new incident, and the case in it, that also takes another alert of the same delivery. One that
// has the alert's subject wins over one that only has alerts of its sort.
func (all placements) findShared(arrived arrival) (ofSort *placement, key incident.Key) {
	for _, candidate := range all {
		first := candidate.first
		if first == nil || candidate.state.IsList() || first.Cluster != arrived.Cluster || first.Owner != arrived.Owner {
			continue
		}

		for _, delivered := range candidate.deliveries {
			if slices.ContainsFunc(delivered.Alerts, func(p incident.Placed) bool { return sharesDiagnosis(p.Alert, arrived.Alert) }) {
				return candidate, delivered.Key
			}
		}

		isOfSort := first.Kind == arrived.Kind && first.Measure == arrived.Measure &&
			(first.Subject.Kind == incident.SubjectConnector) == (arrived.Subject.Kind == incident.SubjectConnector)
		if !isOfSort {
			continue
		}

		// One diagnosis of the brokers answers all of these alerts.
		ofSort, key = candidate, arrived.key()
		if isAboutBrokers(*first) && isAboutBrokers(arrived.Alert) {
			key = candidate.deliveries[0].Key
		}
	}
	return ofSort, key
}

func isAboutBrokers(alert incident.Alert) bool {
	return alert.Subject.IsOfBrokers() || alert.Kind == incident.KindFetch
}

// sharesDiagnosis reports whether one diagnosis answers two alerts. That of a group answers all its alerts, except those
// on its brokers' fetch session caches.
func sharesDiagnosis(a, b incident.Alert) bool {
	isOnWholeGroup := a.Subject.IsGroup() && a.CountsFetchErrors() == b.CountsFetchErrors()
	return a.Subject == b.Subject && (a.Resembles(b) || isOnWholeGroup)
}

// deliver steps each incident with what was placed in it.
func (b *Batch) deliver(all placements, delivery alertmanager.Delivery) {
	if len(all) > 0 {
		all[0].deliveries[0].Truncated = delivery.Truncated + delivery.Cut.Members()
	}

	for _, target := range all {
		// Placing other alerts may have changed the incident. If it was closed to make room, it goes on as it was.
		state := target.state
		if current, ok := b.Incident(state.ID); ok && current.Phase != incident.Closed {
			state = current
		}

		for i := range target.deliveries {
			target.deliveries[i].Repeat = delivery.Repeat()
		}
		b.stepAndCall(state, target.deliveries)
	}
}

// stepAndCall steps an incident with an event that may bring alerts. Their routes may name people who haven't heard of
// the incident, and are due a mention.
func (b *Batch) stepAndCall(state incident.State, event incident.Event) incident.State {
	called := b.w.Config().ListCalled(state)
	next := b.Step(state, event)

	isNew := func(id string) bool { return !slices.Contains(called, id) }
	if !next.IsList() && !state.Mentions.Last.IsZero() && slices.ContainsFunc(b.w.Config().ListCalled(next), isNew) {
		next = b.Step(next, incident.CalledAnew{})
	}
	return next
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
