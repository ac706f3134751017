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
		if state.Kind != incident.KindUnknownCluster {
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
	for _, kept := range state.Alerts {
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

// makeRoomForThread reports whether an alert may open a thread of its own. If too many incidents are open, it closes
// the one that has been over for longest.
func (b *Batch) makeRoomForThread(placements []*placement, alert incident.Alert) bool {
	// A quarter of the new threads is kept for critical alerts and the bot's own, which may come last.
	maxNew := b.w.Config().MaxNewThreads
	if alert.Rank() < incident.WorstRank && !alert.IsOwn() {
		maxNew -= maxNew / 4
	}

	// The incidents that this delivery opens aren't in the index yet.
	opening := 0
	for _, target := range placements {
		if target.isNew && !target.state.Gathers() {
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
	if !found {
		return false
	}

	b.Step(ended, incident.TimerDue{Timer: incident.TimerClose, Seq: ended.Timers.Close})
	return true
}

// gather puts an alert that gets no thread of its own onto the card that counts such alerts. Each channel has one card
// of each kind.
func (b *Batch) gather(placements []*placement, kind incident.Kind, cluster string, alert incident.Alert) []*placement {
	channel := b.w.Config().ChannelFor(cluster, alert)

	var why incident.Reason
	switch kind {
	case incident.KindUnknownCluster:
		why = incident.WhyUnknown
	case incident.KindEarlier:
		why = incident.WhyEarlier
	default:
		why = incident.WhyNoThread
	}

	// From here on these fields are only shown on the card, so they are cut to fit it.
	alert.Cluster = richtext.Clean(cluster, card.MaxName)
	alert.Name = richtext.Clean(alert.Name, card.MaxName)
	alert.Severity = richtext.Clean(alert.Severity, card.MaxName)
	alert.Topic = ""
	if kind == incident.KindUnknownCluster {
		alert.Subject.Name = richtext.Clean(alert.Subject.Name, card.MaxName)
	}

	for _, target := range placements {
		if target.state.Kind == kind && target.state.Subjects[0].Name == channel {
			target.placed = append(target.placed, incident.Placed{Alert: alert, Why: why})
			return placements
		}
	}

	state, exists := b.w.index.Gathering(channel, kind, b.Now)
	if !exists {
		state = incident.NewGathering(b.w.NewID(), channel, kind)
	}

	return addPlacement(placements, state, alert, why, !exists)
}
