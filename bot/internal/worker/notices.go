package worker

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/relay"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// SilencedTrouble is what the watcher found and a silence in Alertmanager keeps from getting a thread.
type SilencedTrouble struct {
	Cluster string
	Subject incident.Subject
}

// takeNotices takes in the troubles that no incident covers yet.
func (b *Batch) takeNotices(e relay.Event) {
	var groups []*placement
	for _, n := range e.Notices {
		n.Alert = b.w.applied.Route(e.Cluster, n.Alert) // it may have waited through a reload
		a := n.Alert
		muted := n.Muted.Until.After(b.Now)
		holder, held := b.w.index.Known(a.Fingerprint)

		if held && a.Fall.Topic != "" { // it may have begun as a silence, whose card has ended since
			a.StartsAt = n.At
		}

		if held = held && holder.Fires(a.Fingerprint); held && holder.Kind == incident.KindEarlier && !n.Earlier {
			b.Step(holder, incident.MovedOut{Fingerprint: a.Fingerprint})
			held = false
		}

		if t := (SilencedTrouble{e.Cluster, a.Subject}); muted && !held {
			b.w.silencedTroubles[t] = n.Muted
		} else {
			delete(b.w.silencedTroubles, t)
		}

		switch {
		case held && (!holder.Gathers() || holder.Kind == incident.KindRest):
			b.updateNotice(holder, n)
		case held, muted, b.w.index.Covers(e.Cluster, a, cmp.Or(unwellAt(n), n.Evicted)):
		case n.Earlier:
			groups = b.gather(groups, incident.KindEarlier, e.Cluster, a)
		default:
			groups = b.placeAlert(groups, e.Cluster, a)
		}
	}

	for _, g := range groups {
		b.deliver(g, alertmanager.Delivery{})
	}

	for _, sub := range e.Ended {
		delete(b.w.silencedTroubles, SilencedTrouble{e.Cluster, sub})
	}

	b.endEarlier(e)
	for _, n := range e.ListUnseen() {
		b.followUnseen(e.Cluster, *n)
	}
}

func unwellAt(n relay.Notice) time.Time {
	if n.Unwell {
		return n.At
	}
	return time.Time{}
}

// updateNotice passes on a new severity, and a silence that began or ended.
func (b *Batch) updateNotice(st incident.State, n relay.Notice) {
	a := st.Alerts[slices.IndexFunc(st.Alerts, func(a incident.Alert) bool { return a.Fingerprint == n.Alert.Fingerprint })]
	if a.Severity != n.Alert.Severity {
		st = b.Step(st, incident.Delivered{Alerts: []incident.Placed{{Alert: n.Alert, Why: incident.WhyKnown}}})
		st = b.Step(st, incident.LookAsked{})
	}

	if muted := n.Muted.Until.After(b.Now); muted || a.AtSender == incident.SenderSilences {
		n.Muted.Fingerprint = a.Fingerprint
		b.Step(st, incident.WatcherMuted{Muted: n.Muted})
	}
}

// endEarlier takes what has recovered off the lists of earlier trouble. Nothing diagnoses those.
func (b *Batch) endEarlier(e relay.Event) {
	if len(e.Ended) == 0 && !e.All {
		return
	}

	for _, st := range b.w.index.All() {
		var ended []incident.Placed
		for _, a := range st.Alerts {
			over := slices.Contains(e.Ended, a.Subject) || (e.All && !slices.ContainsFunc(e.Notices, func(n relay.Notice) bool { return n.Alert.Subject == a.Subject }))
			if st.Kind == incident.KindEarlier && a.Firing && a.Cluster == e.Cluster && over {
				a.Firing = false
				a.EndsAt = b.Now
				ended = append(ended, incident.Placed{Alert: a, Why: incident.WhyKnown})
			}
		}

		if len(ended) > 0 {
			b.Step(st, incident.Delivered{Alerts: ended})
		}
	}
}

// ListSilencedTroubles yields what the watcher found and a silence keeps from getting a thread.
func (b *Batch) ListSilencedTroubles() iter.Seq2[SilencedTrouble, incident.Muted] {
	return maps.All(b.w.silencedTroubles)
}

// followUnseen opens, renews or ends the card. What is lost counts as measured trouble, so that the usual rules decide on mentions.
func (b *Batch) followUnseen(cluster string, n relay.UnseenNotice) {
	a := n.Alert
	muted := n.Muted.Until.After(b.Now)
	st, known := b.w.index.Known(a.Fingerprint)
	open := known && st.Fires(a.Fingerprint)

	if t := (SilencedTrouble{cluster, a.Subject}); muted && a.Firing && !n.Explained {
		b.w.silencedTroubles[t] = n.Muted
	} else {
		delete(b.w.silencedTroubles, t)
	}

	if !open && (!a.Firing || n.Explained || muted) {
		return
	}

	why := incident.WhyKnown
	if !known {
		st = incident.NewGathering(b.w.NewID(), a.Channel, incident.KindSelf)
		why = incident.WhyNew
	}

	x := incident.Standing{Cluster: cluster, Subject: a.Subject, State: diagnose.Unwell, Urgency: diagnose.Today, Headline: n.Headline}
	if a.Rank() == incident.WorstRank && !muted {
		x.Urgency = diagnose.ActNow
	}

	if a.StartsAt = b.Now; !a.Firing {
		x.State = diagnose.Well
		x.Urgency = diagnose.NothingToDo
		x.Settled = true
	}

	st = b.Step(st, incident.Delivered{Alerts: []incident.Placed{{Alert: a, Why: why}}})
	b.Step(st, incident.Examined{Diagnosed: incident.Diagnosed{Seq: st.SeenSeq + 1}, Others: []incident.Standing{x}})
}
