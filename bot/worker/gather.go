package worker

import (
	"context"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// threadsWithin is the time in which Settings.MaxNewThreads may be opened. Slack takes one message a second in each
// channel, and an alert that matters must not wait behind hundreds of others.
const threadsWithin = 10 * time.Minute

// RetakeUnknownClusters puts firing alerts into the inbox again if their cluster was unknown before the restart, and
// has been configured since.
func (w *Worker) RetakeUnknownClusters(ctx context.Context) error {
	for _, state := range w.index.All() {
		if state.List != incident.KindUnknownCluster {
			continue
		}

		alerts := w.listAlertsToRetake(state)
		if len(alerts) == 0 {
			continue
		}

		if err := w.Inbox.Append(ctx, env.EventAlerts, alertmanager.Delivery{Alerts: alerts}); err != nil {
			return fmt.Errorf("taking alerts up again: %w", err)
		}
	}

	return nil
}

// listAlertsToRetake returns an incident's firing alerts whose cluster is known now, as Alertmanager would send them.
func (w *Worker) listAlertsToRetake(state incident.State) (alerts []alertmanager.Alert) {
	for _, kept := range state.ListAlerts() {
		if !kept.Firing || kept.Labels == nil {
			continue
		}

		alert := alertmanager.Alert{
			Fingerprint:  kept.Fingerprint,
			Firing:       true,
			Labels:       kept.Labels,
			StartsAt:     kept.StartsAt,
			Annotations:  map[string]string{"summary": kept.Summary, "runbook_url": kept.RunbookURL},
			GeneratorURL: kept.SourceURL,
		}

		cluster := w.Config().Mapping.Map(alert).Cluster
		if w.Config().Knows(cluster) {
			alerts = append(alerts, alert)
		}
	}

	return alerts
}

// hasRoomForThread reports whether an alert may open a thread without another being closed for it.
func (b *Batch) hasRoomForThread(all placements, alert incident.Alert) bool {
	open, _ := b.w.index.Threads(b.Now)
	return open+len(all) < b.w.Config().MaxOpenIncidents && b.makeRoomForThread(all, arrival{Alert: alert}.mayBeOutage())
}

// makeRoomForThread reports whether a case may open a thread of its own. If too many incidents are open, it closes
// the one that has been over for longest.
func (b *Batch) makeRoomForThread(all placements, mayBeOutage bool) bool {
	// A quarter of the new threads is kept for outages, which may come last.
	maxNew := b.w.Config().MaxNewThreads
	if !mayBeOutage {
		maxNew -= maxNew / 4
	}

	// The incidents that this delivery opens aren't in the index yet.
	opening := 0
	for _, target := range all {
		if target.first != nil && !target.state.IsList() {
			opening++
		}
	}

	open, young := b.w.index.Threads(b.Now.Add(-threadsWithin))
	if young+opening >= maxNew {
		return false
	}
	if open+opening < b.w.Config().MaxOpenIncidents {
		return true
	}

	ended, found := b.w.index.Ended()
	if found {
		b.Step(ended, incident.Expired{})
	}
	return found
}

// whyListed is the reason that the log and the metrics give for an alert on each kind of list.
var whyListed = map[incident.Kind]incident.Reason{
	incident.KindUnknownCluster: incident.WhyUnknown,
	incident.KindEarlier:        incident.WhyEarlier,
	incident.KindRest:           incident.WhyNoThread,
	incident.KindSelf:           incident.WhyNoThread,
}

// addToList puts a subject that gets no thread onto its channel's list of that kind.
func (b *Batch) addToList(all *placements, kind incident.Kind, arrived arrival) {
	// From here on these fields are only shown on the card, so they are cut to fit it.
	arrived.why, arrived.Topic = whyListed[kind], ""
	arrived.Name = richtext.Clean(arrived.Name, card.MaxName)
	arrived.Severity = richtext.Clean(arrived.Severity, card.MaxName)

	if arrived.isReport { // its case logs no decision, as it is no alert
		decided := incident.Decided{Fingerprint: arrived.Fingerprint, Name: arrived.Name, Decision: incident.JoinedIt, Reason: arrived.why}
		b.logDecision(incident.State{Cluster: arrived.Cluster}, decided)
	}

	if kind == incident.KindUnknownCluster {
		arrived.Cluster = richtext.Clean(arrived.Cluster, card.MaxName)
		arrived.Subject.Name = richtext.Clean(arrived.Subject.Name, card.MaxName)
	}

	for _, target := range *all {
		if target.state.List == kind && target.state.Owner.Channel == arrived.Channel {
			all.add(target.state, arrived.key(), arrived)
			return
		}
	}
	all.add(b.findList(arrived.Channel, kind), arrived.key(), arrived)
}

// findList returns a channel's current list of a kind, which may be a new one.
func (b *Batch) findList(channel string, kind incident.Kind) incident.State {
	if list, exists := b.w.index.FindList(channel, kind, b.Now); exists {
		return list
	}
	return incident.NewList(b.w.NewID(), channel, kind)
}

// GiveThread takes a case off a list, and opens a thread for it whatever the limits. It returns that thread.
func (b *Batch) GiveThread(list incident.State, c incident.Case) incident.State {
	var mentioned time.Time
	if c.Episode.Told > incident.Calm {
		mentioned = list.Mentions.Last
	}

	b.Step(list, incident.TakenOff{Key: c.Key})
	thread := incident.New(b.w.NewID(), c.Cluster, b.w.Config().FindOwnerOf(&c))
	return b.Step(thread, incident.Adopted{Case: c, Mentioned: mentioned})
}
