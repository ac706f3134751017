package worker

import (
	"context"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// threadsWithin is the time in which Settings.MaxNewThreads may be opened. Slack
// takes one message a second and channel: a real alert must not wait behind
// hundreds.
const threadsWithin = 10 * time.Minute

// RetakeUnknownClusters hands over again what fires in clusters that were unknown before the
// restart: somebody has configured them since.
func (w *Worker) RetakeUnknownClusters(ctx context.Context) error {
	for _, st := range w.index.All() {
		var d alertmanager.Delivery
		for _, a := range st.Alerts {
			again := alertmanager.Alert{
				Fingerprint: a.Fingerprint, Firing: true, Labels: a.Labels, StartsAt: a.StartsAt,
				Annotations: map[string]string{"summary": a.Summary, "runbook_url": a.RunbookURL}, GeneratorURL: a.SourceURL,
			}

			if st.Kind == incident.KindUnknownCluster && a.Firing && a.Labels != nil && w.Config().Knows(w.Config().Mapping.Map(again).Cluster) {
				d.Alerts = append(d.Alerts, again)
			}
		}

		if len(d.Alerts) == 0 {
			continue
		}
		if err := w.Inbox.Append(ctx, inbox.Alerts, d); err != nil {
			return fmt.Errorf("taking alerts up again: %w", err)
		}
	}

	return nil
}

// makeRoomForThread reports whether an alert may open a thread of its own. A quarter of the threads
// is kept for the worst alerts, which may come last. What has been over for longest makes
// room.
func (b *Batch) makeRoomForThread(groups []*placement, in incident.Alert) bool {
	most := b.w.Config().MaxNewThreads
	if in.Rank() < incident.WorstRank && !in.IsOwn() {
		most -= most / 4
	}

	fresh := 0
	for _, g := range groups {
		if g.isNew && !g.state.Gathers() {
			fresh++
		}
	}

	open, young := b.w.index.Threads(b.Now.Add(-threadsWithin))
	if young+fresh >= most {
		return false
	}

	if open+fresh < b.w.Config().MaxOpenIncidents {
		return true
	}

	old, ok := b.w.index.Ended()
	if ok {
		b.Step(old, incident.TimerDue{Timer: incident.TimerClose, Seq: old.Timers.Close})
	}

	return ok
}

// gather puts an alert into the one thread of its channel that counts those
// without a thread of their own.
func (b *Batch) gather(groups []*placement, kind incident.Kind, cluster string, in incident.Alert) []*placement {
	channel := b.w.Config().ChannelFor(cluster, in)
	why := incident.WhyNoThread
	switch kind {
	case incident.KindUnknownCluster:
		why = incident.WhyUnknown
	case incident.KindEarlier:
		why = incident.WhyEarlier
	default:
	}

	// Only a card reads these any more.
	in.Cluster, in.Name, in.Severity, in.Topic = playbooks.Clean(cluster, card.MaxName), playbooks.Clean(in.Name, card.MaxName), playbooks.Clean(in.Severity, card.MaxName), ""
	if kind == incident.KindUnknownCluster {
		in.Subject.Name = playbooks.Clean(in.Subject.Name, card.MaxName)
	}

	for _, g := range groups {
		if g.state.Kind == kind && g.state.Subjects[0].Name == channel {
			g.placed = append(g.placed, incident.Placed{Alert: in, Why: why})
			return groups
		}
	}

	st, there := b.w.index.Gathering(channel, kind, b.Now)
	if !there {
		st = incident.NewGathering(b.w.NewID(), channel, kind)
	}

	return addPlacement(groups, st, in, why, !there)
}
